/** The advice that is shown with an unreadable message. */
import type { Unreadable } from "../sdk.ts";

/**
 * Whether to advise asking the sender to send the message again. Not for the user's own messages, nor for forged ones,
 * which have their own advice.
 */
export const helpsToAskAgain = ({ reason, next }: Unreadable, isOwn: boolean): boolean =>
  !isOwn && next === "ask_sender" && reason !== "forged";
