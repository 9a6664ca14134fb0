/** What this device cannot open yet stays unread, also for the user's other devices. */
import type { Message } from "../sdk.ts";

const opensLater = ({ unreadable, recalled }: Message): boolean =>
  !recalled && unreadable !== undefined && unreadable.next !== "ask_sender";

/** Whether a read mark behind `read` would pass such a message. The newest one also stands for entries without a row. */
export function hasUnopened(messages: readonly Message[], read: number): boolean {
  const newest = messages.findLast(({ kind, recalled }) => kind === "message" && !recalled);
  return messages.some((message) => (message.seq > read || message === newest) && opensLater(message));
}
