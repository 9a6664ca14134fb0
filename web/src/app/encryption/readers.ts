/** Who can read an encrypted group. */
import type { ConversationKeys, Message } from "../sdk.ts";

/** The limit of the servers. */
export const ENCRYPTED_MEMBERS_MOST = 200;

/** A node can show a signed message of somebody who has no key. Who has left since is known to have had one. */
export function isFromOutsider(
  { access, readers, changes }: ConversationKeys,
  { sender, seq }: Pick<Message, "sender" | "seq">,
): boolean {
  if (access !== "ready" || readers.includes(sender)) return false;
  return !changes.some(({ kind, user, behind }) => kind === "left" && user === sender && behind >= seq);
}
