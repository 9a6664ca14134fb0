/** Finds the own emoji of a group in texts and reactions. What shows them loads only if there are any. */
import { Suspense, type ReactNode } from "react";
import { optionalPart } from "../parts/lazy.ts";
import { isEncrypted, type Group } from "../sdk.ts";

const NamedEmoji = optionalPart(() => import("./picture.tsx"), "NamedEmoji");
export const StickerPicture = optionalPart(() => import("./picture.tsx"), "StickerPicture");

/** Not the middle of a time such as 12:30:45. */
const NAME = /((?<!\d):[\p{L}\p{N}_-]{1,32}:)/u;

/** `rest` shows the parts between the emoji. */
export function withOwnEmoji(group: Group, text: string, rest: (text: string) => ReactNode = String): ReactNode {
  const parts = text.split(NAME);
  if (parts.length === 1 || isEncrypted(group.id)) return rest(text);
  return parts.map((part, at) => <Suspense key={at} fallback={part}>{at % 2 === 0 ? rest(part) : <NamedEmoji group={group} text={part} fallback={part} />}</Suspense>);
}
