/**
 * Who may have written in a group. Anybody can make a copy of a key, so a node can encrypt a message for this user and
 * sign it with an account of its own. Only the trees that this device has seen, or the one that has linked it, show that
 * a sender was a reader.
 */
import { encryptionError } from "../errors.ts";
import { hex, isDirect, userIdBytes } from "../ids.ts";
import { ifRefused } from "./core.ts";
import { handedReaders, type SeenReader } from "./handover.ts";
import { type Context, remember } from "./host.ts";
import { readNotes } from "./tree_update.ts";

const GROUPS_IN_MEMORY = 200;
/** Messages wait this long for the tree. Then they are shown as pending. */
const PATIENCE_MS = 2_000;

export interface Written {
  readonly sender: string;
  /** The number of the key. */
  readonly key: number;
}

export type Verdict = "reader" | "non_reader" | "key_pending";

interface Known {
  readonly users: ReadonlySet<string>;
  /** Up to this key, asking the home again would show no further reader. */
  readonly checkedTo: number;
}

/** In all groups. Former readers come first: a new device finds the others in the trees. */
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

  /** A verdict for each message. It never rejects. */
  async judge(group: string, messages: readonly Written[]): Promise<Verdict[]> {
    const isReader = ({ sender }: Written): boolean => this.#groups.get(group)?.users.has(sender) === true;
    const isDecided = (one: Written): boolean => isReader(one) || one.key <= (this.#groups.get(group)?.checkedTo ?? -1);
    try {
      if (!messages.every(isReader)) await this.#load(group, -1);
      if (!messages.every(isDecided)) {
        // One that is under way may have read the home before these messages were written.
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

  /** While a slow update goes on, this rejects at once. */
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
