/**
 * Keeps a user's local store when the server answers as another cluster, as it can after starting without its disk. The
 * user then gets a second store, and returns to the first one, with its unsent messages, when the server has its data
 * back. The same happens to a store that is encrypted with a key that the account no longer has.
 */
import { type Account, read, storeName, write } from "./account.ts";
import { forgetEncryption, isStoreEncrypted } from "./accounts/encrypted_store.ts";
import { BrowserStore } from "./sdk.ts";

/** Prefix of the `localStorage` key. The user's subject is appended. */
const SET_ASIDE = "folkmoot stores by cluster of ";

/** The generation of the user's store for each id of a cluster or of an account's key. */
type Generations = Record<string, number>;

const generationsOf = (subject: string): Generations => read<Generations>(SET_ASIDE + subject) ?? {};

/**
 * Returns the generation of the store that replaces the account's current one. With `clusters`, the current store is
 * set aside for its cluster; without, the caller deletes it. All tabs of the user get the same result.
 */
export function nextGeneration(
  { subject, generation = 0 }: Account,
  clusters: { ofStore: string; ofNode: string } | undefined,
): number {
  const others = Object.entries(generationsOf(subject)).filter(([, kept]) => kept !== generation);
  const generations: Generations = Object.fromEntries(others);
  if (clusters !== undefined) generations[clusters.ofStore] = generation;
  write(SET_ASIDE + subject, Object.keys(generations).length > 0 ? generations : undefined);
  const earlier = clusters && generations[clusters.ofNode];
  return earlier ?? Math.max(generation, ...Object.values(generations)) + 1;
}

/** Deletes the user's stores that are set aside, with their drafts and unsent files. `sparesEncrypted`: only readable ones. */
export async function deleteSetAside(
  { subject, generation: present = 0 }: Account,
  sparesEncrypted: boolean,
): Promise<void> {
  const spared: Generations = {};
  for (const [id, generation] of Object.entries(generationsOf(subject))) {
    if (generation === present) continue;
    const name = storeName({ subject, generation });
    if (sparesEncrypted && isStoreEncrypted(name)) {
      spared[id] = generation;
      continue;
    }
    forgetEncryption(name);
    write(`keys in ${name}`, undefined);
    write(`drafts in ${name}`, undefined);
    await new BrowserStore({ name }).delete();
  }
  write(SET_ASIDE + subject, Object.keys(spared).length > 0 ? spared : undefined);
}
