/** The unread messages of an open group. */
import type { Entry } from "./entry.ts";
import { hiddenUnread, isHidden, type Kept } from "./own_values.ts";

/** Keeps its last result: a view asks in each frame, and thousands of entries can be unread. */
export class UnreadCount {
  #inputs: readonly unknown[] = [];
  #recalled = 0;

  /** The messages between two running counts, without those that the user has deleted, and the recalled ones in `entries`. */
  between(read: number, head: number, entries: readonly Entry[], kept: Kept): number {
    const inputs = [read, entries[0], entries.at(-1), kept];
    if (inputs.some((input, at) => input !== this.#inputs[at])) {
      this.#inputs = inputs;
      this.#recalled = countRecalled(read, entries, kept);
    }
    return Math.max(0, head - read - hiddenUnread(kept, read) - this.#recalled);
  }
}

function countRecalled(read: number, entries: readonly Entry[], kept: Kept): number {
  const targets = new Set<number>();
  let recalled = 0;
  for (let at = entries.length - 1; ; at--) {
    const entry = entries[at];
    if (entry === undefined || entry.count <= read) return recalled;
    if (entry.kind === "recall") targets.add(Number(entry.header.target));
    if (!entry.erased && !targets.has(entry.seq)) continue;
    // As on the server, messages from before apply version 16 keep counting.
    if (entry.header.countable && entry.header.hlcInEventId && !isHidden(kept, entry.seq)) recalled++;
  }
}
