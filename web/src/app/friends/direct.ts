/** Opens direct chats. Two people can have a normal one and an encrypted one. */
import type { EncryptionMode } from "../../../../client-sdk/web/src/gen/folkmoot/v1/keys_pb.ts";
import type { Chat } from "../chat.ts";
import { explainLoading, words } from "../encryption/texts.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { Code, type Folkmoot, FolkmootError, isEncrypted } from "../sdk.ts";

/** Repeats the enum's value, because importing it would pull the schema of the keys into the bundle. */
const MODE_DIRECT: EncryptionMode.DIRECT = 3;
/** Longest wait for the list of conversations. */
const LIST_MS = 10_000;
const LIST_PAUSE_MS = 100;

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
 * Opens a direct chat where the user has no "Encrypted" switch. An existing chat is used, the encrypted one first. A
 * new one is encrypted if the server or `prefersEncrypted` asks for that; if somebody lacks keys then, the user is told
 * that it is not.
 */
export async function openDirect({ client, keys }: Chat, user: string, prefersEncrypted = false): Promise<string> {
  if (keys.isMissing) return openWithoutEncryption(client, user);
  // Waits for the encryption and the list, so that "not loaded yet" is not mistaken for "no encrypted chat".
  const encryption = await client.encryption().catch(explainLoading);
  await listLoaded(client);
  const known = client.conversations.list.filter(({ peer }) => peer === user);
  const existing = known.find(({ group }) => isEncrypted(group));
  if (existing !== undefined) return existing.group;
  const { mode } = encryption;
  if (mode === undefined) throw new Error(t.needsConnection);
  const isWanted = mode === "direct" || (prefersEncrypted && mode === "offer");
  if (!isWanted || known.length > 0) return openChosenDirect(client, user, false);
  const isPossible = (await encryption.refresh().catch(explainLoading)) === "ready" && (await encryption.hasKeys(user));
  const group = await openChosenDirect(client, user, isPossible);
  if (!isPossible) tell(words().notEncrypted);
  return group;
}

async function openWithoutEncryption(client: Folkmoot, user: string): Promise<string> {
  const isExpected = client.welcome?.encryption === MODE_DIRECT || client.conversations.withheld > 0;
  const group = await openChosenDirect(client, user, false);
  if (isExpected) tell(words().notEncryptedHere);
  return group;
}

/** Waits until the list of conversations has loaded. A new device has no stored list. */
async function listLoaded({ conversations }: Folkmoot): Promise<void> {
  for (let waited = 0; !conversations.loaded; waited += LIST_PAUSE_MS) {
    if (waited >= LIST_MS) throw new Error(t.needsConnection);
    await new Promise((resolve) => setTimeout(resolve, LIST_PAUSE_MS));
  }
}
