/** Gives components the state of the keys. */
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { type ConversationKeys, type Encryption, type Group, isEncrypted } from "../sdk.ts";

/** Renders again after each change of its fields. Undefined until it has loaded, and if the client has none. */
export function useEncryption(): Encryption | undefined {
  const { keys, client } = useChat();
  useEvents(keys, "change");
  useEvents(client, "state"); // `mode` comes with the session
  return keys.encryption;
}

/** Undefined until `KeyBar` has asked for them, and in other conversations than encrypted ones. */
export function useConversationKeys(group: Group): ConversationKeys | undefined {
  const { keys } = useChat();
  useEvents(isEncrypted(group.id) ? keys : undefined, "status");
  return keys.statuses.get(group.id);
}
