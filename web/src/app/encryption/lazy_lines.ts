/** The parts of `lines.tsx`, which loads with the first encrypted conversation. */
import { optionalPart } from "../parts/lazy.ts";

const lines = () => import("./lines.tsx");

export const KeyLine = optionalPart(lines, "KeyLine");
export const UnreadableLine = optionalPart(lines, "UnreadableLine");
export const Doubt = optionalPart(lines, "Doubt");
