/** What the line of an unreadable message advises. */
import type { Unreadable } from "../sdk.ts";

/** Users cannot ask themselves. The line of a forged message has advice of its own. */
export const helpsToAskAgain = ({ reason, next }: Unreadable, isOwn: boolean): boolean =>
  !isOwn && next === "ask_sender" && reason !== "forged";
