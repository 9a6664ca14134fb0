/** The unread messages of an open group. */
import type { Entry } from "./entry.ts";
import { hiddenUnread, isHidden, type Kept } from "./own_values.ts";

/** The messages between two running counts, without those that the user has deleted, and the recalled ones in `entries`. */
export function countUnread(read: number, head: number, entries: readonly Entry[], kept: Kept): number {
  const unread = entries.slice(entries.findLastIndex(({ count }) => count <= read) + 1);
  const targets = new Set(unread.filter(({ kind }) => kind === "recall").map(({ header }) => Number(header.target)));
  const recalled = unread.filter(
    // As on the server, messages from before apply version 16 keep counting.
    ({ seq, header, erased }) =>
      header.countable && header.hlcInEventId && (erased || targets.has(seq)) && !isHidden(kept, seq),
  );
  return Math.max(0, head - read - hiddenUnread(kept, read) - recalled.length);
}
