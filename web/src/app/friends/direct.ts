/** Opens direct chats. Two people can have a normal one and an encrypted one. */
import type { Chat } from "../chat.ts";
import { words } from "../encryption/texts.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { Code, type Folkmoot, FolkmootError, isEncrypted } from "../sdk.ts";

export const isWithoutKeys = (error: unknown): boolean =>
  error instanceof FolkmootError && error.name === "without_keys";

/** Opens the chat of the kind that the user has chosen, and returns its id. */
export async function openChosenDirect(client: Folkmoot, user: string, encrypted: boolean): Promise<string> {
  try {
    return (await client.openDirect(user, { threadsApart: true, encrypted })).id;
  } catch (error) {
    if (error instanceof FolkmootError && error.code === Code.Forbidden) throw new Error(t.friends.onlyFriends);
    throw error;
  }
}

/**
 * For places without the switch. It opens the chat that the two have, and of two the encrypted one. A new one is
 * encrypted if the server or the place prefers that; if somebody lacks keys then, it tells the user.
 */
export async function openDirect({ client, keys }: Chat, user: string, prefersEncrypted = false): Promise<string> {
  const known = client.conversations.list.filter(({ peer }) => peer === user);
  const encrypted = known.find(({ group }) => isEncrypted(group));
  if (encrypted !== undefined) return encrypted.group;
  const { encryption } = keys;
  const isWanted = encryption?.mode === "direct" || (prefersEncrypted && encryption?.mode === "offer");
  if (encryption === undefined || !isWanted || known.length > 0) return openChosenDirect(client, user, false);
  const isPossible = (await encryption.refresh()) === "ready" && (await encryption.hasKeys(user));
  const group = await openChosenDirect(client, user, isPossible);
  if (!isPossible) tell(words().notEncrypted);
  return group;
}
