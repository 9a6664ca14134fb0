/**
 * Finds messages that this device cannot decrypt yet, but may later. Such a message stays unread, also on the user's
 * other devices.
 */
import type { Message } from "../sdk.ts";

export const mayDecryptLater = ({ unreadable, recalled }: Message): boolean =>
  !recalled && unreadable !== undefined && unreadable.next !== "ask_sender";

/**
 * Whether moving the read cursor beyond `read` would skip a message that can only be decrypted later. The newest
 * message always counts, because it also stands for entries that the timeline does not show.
 */
export function hasUnopened(messages: readonly Message[], read: number): boolean {
  const newest = messages.findLast(({ kind, recalled }) => kind === "message" && !recalled);
  return messages.some((message) => (message.seq > read || message === newest) && mayDecryptLater(message));
}
