/**
 * Decides whether the sender of a message was a reader of its group. Anybody can make a copy of a key for this user, so
 * a node could encrypt a message and sign it with an account of its own. The only proof is a key tree seen by this
 * device, or by the device that linked it.
 */
import { remember } from "../collections.ts";
import { encryptionError } from "../errors.ts";
import { hex, isDirect, userIdBytes } from "../ids.ts";
import { ifRefused } from "./core.ts";
import { handedReaders, type SeenReader } from "./handover.ts";
import type { Context } from "./host.ts";
import { readNotes } from "./tree_update.ts";

const GROUPS_IN_MEMORY = 200;
/** How long messages wait for an update of the key tree, before they are shown as pending. */
const PATIENCE_MS = 2_000;

export interface SignedMessage {
  readonly sender: string;
  /** The number of the group key with which the message is encrypted. */
  readonly key: number;
}

export type Verdict = "reader" | "non_reader" | "key_pending";

interface Known {
  readonly users: ReadonlySet<string>;
  /** The key number up to which `users` is complete: asking the home again would show no further reader. */
  readonly checkedTo: number;
}

/**
 * Returns the readers that this device knows in all groups. Former readers come first, because a new device can find
 * the current ones in the key trees.
 */
export async function seenReaders(context: Context): Promise<SeenReader[]> {
  const former: SeenReader[] = [];
  const present: SeenReader[] = [];
  for (const group of await context.vault.groups()) {
    if (isDirect(group)) continue;
    const { knownReaders, readers } = await readNotes(context, group);
    const inTree = new Set(readers.map((user) => hex(userIdBytes(user))));
    for (const user of new Set([...knownReaders, ...(await handedReaders(context, group))]))
      (inTree.has(user) ? present : former).push({ group, user });
  }
  return [...former, ...present];
}

export class Readers {
  readonly #context: Context;
  readonly #update: (group: string) => Promise<unknown>;
  readonly #groups = new Map<string, Known>();
  readonly #updates = new Map<string, Promise<unknown>>();

  constructor(context: Context, update: (group: string) => Promise<unknown>) {
    this.#context = context;
    this.#update = update;
  }

  /** Returns for each message whether its sender was a reader. Never rejects. */
  async judge(group: string, messages: readonly SignedMessage[]): Promise<Verdict[]> {
    const isReader = ({ sender }: SignedMessage): boolean => this.#groups.get(group)?.users.has(sender) === true;
    const isDecided = (one: SignedMessage): boolean =>
      isReader(one) || one.key <= (this.#groups.get(group)?.checkedTo ?? -1);
    try {
      if (!messages.every(isReader)) await this.#load(group, -1);
      if (!messages.every(isDecided)) {
        // Wait, then update again: an update that is under way may have read the home before these messages were
        // written.
        await this.#updates.get(group);
        await this.#updateOnce(group);
        await this.#load(group, Math.max(...messages.map(({ key }) => key)));
      }
    } catch {
      return messages.map((one) => (isReader(one) ? "reader" : "key_pending"));
    }
    return messages.map((one) => (isReader(one) ? "reader" : "non_reader"));
  }

  forget(): void {
    this.#groups.clear();
  }

  async #load(group: string, askedTo: number): Promise<void> {
    const { knownReaders, number } = await readNotes(this.#context, group);
    const users = new Set([...knownReaders, ...(await handedReaders(this.#context, group))]);
    const checkedTo = Math.max(number, askedTo, this.#groups.get(group)?.checkedTo ?? -1);
    remember(this.#groups, group, { users, checkedTo }, GROUPS_IN_MEMORY);
  }

  /**
   * Updates the key tree, or joins the update that is under way. Rejects after `PATIENCE_MS`, and from then on at once
   * until that update has ended.
   */
  #updateOnce(group: string): Promise<unknown> {
    const update =
      this.#updates.get(group) ??
      new Promise((resolve, reject) => {
        const slow = () => reject(encryptionError("key_pending", "the readers are not known yet", true));
        const timer = setTimeout(slow, PATIENCE_MS);
        const end = (): void => {
          clearTimeout(timer);
          this.#updates.delete(group);
        };
        this.#update(group).catch(ifRefused).finally(end).then(resolve, reject);
      });
    this.#updates.set(group, update);
    return update;
  }
}
