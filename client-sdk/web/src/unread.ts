/** The unread messages of an open group. */
import type { Entry } from "./entry.ts";
import { EXPIRED_UNREAD_MAX } from "./limits.ts";
import { hiddenUnread, isHidden, type Kept } from "./own_values.ts";

/**
 * Counts the unread messages. It caches its last result, because a view asks in each frame, and thousands of entries
 * can be unread.
 */
export class UnreadCount {
  #inputs: readonly unknown[] = [];
  #expiredOrRecalled = 0;
  /** The running count up to which all messages have expired. */
  #floor = 0;
  /** The running counts of later messages whose timers have ended, by seq. */
  readonly #expired = new Map<number, number>();

  /** Records that the `entries` with these seqs have expired, and are leaving the timeline. */
  expire(entries: readonly Entry[], seqs: ReadonlySet<number>): void {
    this.#inputs = [];
    for (const { seq, count, header } of entries) {
      if (!seqs.has(seq)) continue;
      // Without a timer, the group's retention period has ended, and so all earlier messages have expired too, even
      // those before the timeline.
      if (header.eraseAtMs === 0n) this.#floor = Math.max(this.#floor, count);
      else if (header.countable && this.#expired.size < EXPIRED_UNREAD_MAX) this.#expired.set(seq, count);
    }
  }

  /**
   * Returns the number of messages between two running counts. It excludes expired messages, those that the user has
   * deleted, and the recalled ones in `entries`.
   */
  between(cursor: number, head: number, entries: readonly Entry[], kept: Kept): number {
    const read = Math.max(cursor, this.#floor);
    const inputs = [read, entries[0], entries.at(-1), kept];
    if (inputs.some((input, at) => input !== this.#inputs[at])) {
      this.#inputs = inputs;
      for (const [seq, count] of this.#expired) if (count <= read) this.#expired.delete(seq);
      const gone = new Set([...this.#expired.keys(), ...recalledSeqs(read, entries)]);
      this.#expiredOrRecalled = [...gone].filter((seq) => !isHidden(kept, seq)).length;
    }
    return Math.max(0, head - read - hiddenUnread(kept, read) - this.#expiredOrRecalled);
  }
}

function recalledSeqs(read: number, entries: readonly Entry[]): number[] {
  const targets = new Set<number>();
  const recalled: number[] = [];
  for (let at = entries.length - 1; ; at--) {
    const entry = entries[at];
    if (entry === undefined || entry.count <= read) return recalled;
    if (entry.kind === "recall") targets.add(Number(entry.header.target));
    if (!entry.erased && !targets.has(entry.seq)) continue;
    // As on the server, messages from before apply version 16 keep counting.
    if (entry.header.countable && entry.header.hlcInEventId) recalled.push(entry.seq);
  }
}
