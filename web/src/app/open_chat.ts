/** Makes the `Chat` of a client, and lets it complete the messages that wait in the client's outbox. */
import { Chat, type ChatOptions } from "./chat.ts";
import { finish } from "./composer/unfinished.ts";
import type { Folkmoot } from "./sdk.ts";

export function openChat(client: Folkmoot, options: ChatOptions): Chat {
  const chat = new Chat(client, options);
  client.finishWith((group, unfinished) => finish(chat, () => chat.open(group), unfinished));
  return chat;
}
