/** Finds out how many messages of a group come before the one that the user has marked as unread. */
import { asError } from "./errors.ts";
import { groupIdBytes } from "./ids.ts";
import { readMessages } from "./messages.ts";
import type { Session } from "./session.ts";

/** Groups that are asked at the same time. */
const PARALLEL_GROUPS = 4;

export class MarkedCounts {
  readonly #session: () => Session | undefined;
  readonly #changed: () => void;
  readonly #marks = new Map<string, { readonly seq: number; before?: number }>();
  #asking = 0;

  constructor(session: () => Session | undefined, changed: () => void) {
    this.#session = session;
    this.#changed = changed;
  }

  /** The count of the entry before the marked `seq`. If it is not known yet, this asks a server. */
  before(group: string, seq: number | undefined): number | undefined {
    const known = this.#marks.get(group);
    if (known?.seq === seq) return known?.before;
    this.#marks.delete(group);
    const session = this.#session();
    if (seq !== undefined && session !== undefined && this.#asking < PARALLEL_GROUPS)
      void this.#ask(session, group, seq);
    return undefined;
  }

  async #ask(session: Session, group: string, seq: number): Promise<void> {
    const mark: { seq: number; before?: number } = { seq };
    this.#marks.set(group, mark);
    this.#asking++;
    try {
      const entry = (await readMessages(session, groupIdBytes(group), [seq]))[0]?.entry;
      if (entry !== undefined) mark.before = entry.count - Number(entry.header.countable);
    } catch (error) {
      // The next change of the list asks again.
      if (asError(error).temporary || !session.alive) this.#marks.delete(group);
      return;
    } finally {
      this.#asking--;
    }
    this.#changed();
  }
}
