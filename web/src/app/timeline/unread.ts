/** What the user has not read yet in a group, and in its threads. */
import type { Entry, FollowedThread, Message } from "../sdk.ts";

/** Up to where nothing is unread: what the user has read, and what was written before they joined. */
export function readOrJoined(read: number, joined: number, entries: readonly Entry[], me: string | undefined): number {
  const known = Math.max(read, joined);
  // The row of a member says when they joined only in some groups. The log always does.
  const found = entries.findLast(({ seq, kind, subject, sender }) => seq <= known || (kind === "join" && (subject || sender) === me));
  return Math.max(known, found?.seq ?? 0);
}

export interface UnreadThread {
  /** Seq of its first message. */
  readonly root: number;
  /** The user has read it up to this seq. */
  readonly read: number;
  readonly count: number;
  /** Seq of the latest reply. */
  readonly last: number;
  /** An unread reply mentions or answers the user. */
  readonly hasMention: boolean;
}

/** By the first message of the thread. */
export type UnreadThreads = ReadonlyMap<number, UnreadThread>;

/**
 * The followed threads as the server counts them. Replies that count in the group instead are added if others have written
 * them after the seq `after`, and after what the user has `seen` of their thread.
 */
export function unreadThreads(
  followed: Iterable<FollowedThread>, messages: readonly Message[], after: number, seen: ReadonlyMap<number, number>, me: string | undefined,
  isBlocked: (user: string) => boolean,
): UnreadThreads {
  const threads = new Map<number, UnreadThread>();
  for (const { seq, thread: root, sender, recalled, alsoInGroup, mentions, entry } of messages.slice(messages.findLastIndex(({ seq }) => seq <= after) + 1)) {
    if (root === undefined || entry.header.inThread || alsoInGroup || recalled || sender === me || isBlocked(sender)) continue;
    const read = Math.max(after, seen.get(root) ?? 0);
    const { count = 0, hasMention = false } = threads.get(root) ?? {};
    if (seq > read) threads.set(root, { root, read, count: count + 1, last: seq, hasMention: hasMention || mentions.includes(me ?? "") });
  }
  for (const { root, read, unread, mention, lastReply = 0 } of followed) {
    if (unread > 0) threads.set(root, { root, read, count: unread, last: lastReply, hasMention: mention !== undefined });
  }
  return threads;
}
