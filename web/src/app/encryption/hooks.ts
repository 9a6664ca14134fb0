/** Gives components the state of the keys. */
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { type ConversationKeys, type Encryption, type Group, isEncrypted } from "../sdk.ts";

/**
 * Returns the client's `Encryption`, and renders again whenever it changes. Undefined until it has loaded, and if the
 * client has no encryption.
 */
export function useEncryption(): Encryption | undefined {
  const { keys, client } = useChat();
  useEvents(keys, "change");
  useEvents(client, "state"); // `mode` comes with the session
  return keys.encryption;
}

/**
 * Returns the key status of a conversation. Undefined until `KeyBar` has requested it, and for unencrypted
 * conversations.
 */
export function useConversationKeys(group: Group): ConversationKeys | undefined {
  const { keys } = useChat();
  useEvents(isEncrypted(group.id) ? keys : undefined, "status");
  return keys.statuses.get(group.id);
}
