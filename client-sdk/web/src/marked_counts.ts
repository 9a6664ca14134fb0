/** Finds out which messages of a group do not count after the user has marked one as unread. */
import { asError } from "./errors.ts";
import { groupIdBytes, userIdText } from "./ids.ts";
import { MESSAGES_AT_ONCE } from "./limits.ts";
import { readMessages } from "./messages.ts";
import type { Session } from "./session.ts";

/** Groups that are asked at the same time. */
const PARALLEL_GROUPS = 4;

interface Uncounted {
  /** The count of the entry before the marked one. */
  readonly before: number;
  /** Seqs of own and recalled messages among the `MESSAGES_AT_ONCE` entries from the mark on, when the server was asked. */
  readonly skipped: readonly number[];
}

export class MarkedCounts {
  readonly #session: () => Session | undefined;
  readonly #changed: () => void;
  readonly #marks = new Map<string, { readonly seq: number; uncounted?: Uncounted }>();
  #asking = 0;

  constructor(session: () => Session | undefined, changed: () => void) {
    this.#session = session;
    this.#changed = changed;
  }

  /** What does not count for the marked `seq`. If it is not known yet, this asks a server. */
  uncounted(group: string, seq: number | undefined): Uncounted | undefined {
    const known = this.#marks.get(group);
    if (known?.seq === seq) return known?.uncounted;
    this.#marks.delete(group);
    const session = this.#session();
    if (seq !== undefined && session !== undefined && this.#asking < PARALLEL_GROUPS)
      void this.#ask(session, group, seq);
    return undefined;
  }

  async #ask(session: Session, group: string, seq: number): Promise<void> {
    const mark: { seq: number; uncounted?: Uncounted } = { seq };
    this.#marks.set(group, mark);
    this.#asking++;
    try {
      const seqs = Array.from({ length: MESSAGES_AT_ONCE }, (_, at) => seq + at);
      const messages = await readMessages(session, groupIdBytes(group), seqs);
      const me = userIdText(session.welcome.user);
      const skipped = messages
        .filter(({ entry, sender, recalled }) => entry.header.countable && (sender === me || recalled))
        .map((message) => message.seq);
      const entry = messages[0]?.entry;
      // The mark at a reply says nothing about the later messages outside its thread.
      const isReply = messages[0]?.thread !== undefined && !messages[0].alsoInGroup;
      if (entry?.seq === seq && !isReply)
        mark.uncounted = { before: entry.count - Number(entry.header.countable), skipped };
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
