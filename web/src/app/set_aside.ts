/**
 * Keeps a user's local store when the server answers as another cluster, as it can after starting without its disk. The
 * user then gets a second store, and returns to the first one, with its unsent messages, when the server has its data
 * back.
 */
import { type Account, read, storeName, write } from "./account.ts";
import { BrowserStore } from "./sdk.ts";

/** Prefix of the `localStorage` key. The user's subject is appended. */
const SET_ASIDE = "folkmoot stores by cluster of ";

/** The generation of the user's store for each cluster id. */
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

/** Deletes all stores of this user but the present one, with their drafts and unsent files. */
export async function deleteSetAside({ subject, generation: present = 0 }: Account): Promise<void> {
  for (const generation of Object.values(generationsOf(subject))) {
    if (generation === present) continue;
    const name = storeName({ subject, generation });
    write(`drafts in ${name}`, undefined);
    indexedDB.deleteDatabase(`${name} files`);
    await new BrowserStore({ name }).delete();
  }
  write(SET_ASIDE + subject, undefined);
}
