/** Finds which messages of a group do not count as unread after the user has marked a message as unread. */
import { asError } from "./errors.ts";
import { groupIdBytes, userIdText } from "./ids.ts";
import { MESSAGES_AT_ONCE } from "./limits.ts";
import { readMessages } from "./messages.ts";
import type { Session } from "./session.ts";

/** Maximum number of groups that are queried at the same time. */
const PARALLEL_GROUPS = 4;

interface Uncounted {
  /** The running count of messages at the entry before the marked one. */
  readonly before: number;
  /**
   * Seqs of the user's own and of recalled messages among the `MESSAGES_AT_ONCE` entries from the mark on, at the time
   * of the request.
   */
  readonly skipped: readonly number[];
}

export class MarkedCounts {
  readonly #session: () => Session | undefined;
  readonly #changed: () => void;
  readonly #marks = new Map<string, { readonly seq: number; uncounted?: Uncounted }>();
  #requestsInFlight = 0;

  constructor(session: () => Session | undefined, changed: () => void) {
    this.#session = session;
    this.#changed = changed;
  }

  /**
   * Returns which messages do not count as unread from the marked `seq` on. If that is not known yet, it returns
   * undefined and asks a server.
   */
  uncounted(group: string, seq: number | undefined): Uncounted | undefined {
    const known = this.#marks.get(group);
    if (known?.seq === seq) return known?.uncounted;
    this.#marks.delete(group);
    const session = this.#session();
    if (seq !== undefined && session !== undefined && this.#requestsInFlight < PARALLEL_GROUPS)
      void this.#fetchUncounted(session, group, seq);
    return undefined;
  }

  async #fetchUncounted(session: Session, group: string, seq: number): Promise<void> {
    const mark: { seq: number; uncounted?: Uncounted } = { seq };
    this.#marks.set(group, mark);
    this.#requestsInFlight++;
    try {
      const seqs = Array.from({ length: MESSAGES_AT_ONCE }, (_, at) => seq + at);
      const messages = await readMessages(session, groupIdBytes(group), seqs);
      const me = userIdText(session.welcome.user);
      const skipped = messages
        .filter(({ entry, sender, recalled }) => entry.header.countable && (sender === me || recalled))
        .map((message) => message.seq);
      const entry = messages[0]?.entry;
      // A mark on a reply in a thread says nothing about the later messages outside that thread.
      const isReply = messages[0]?.thread !== undefined && !messages[0].alsoInGroup;
      if (entry?.seq === seq && !isReply)
        mark.uncounted = { before: entry.count - Number(entry.header.countable), skipped };
    } catch (error) {
      // The next change of the list asks again.
      if (asError(error).temporary || !session.alive) this.#marks.delete(group);
      return;
    } finally {
      this.#requestsInFlight--;
    }
    this.#changed();
  }
}
