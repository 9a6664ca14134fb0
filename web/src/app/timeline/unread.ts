/** What the user has not read yet in a group, and in its threads. */
import type { Entry, Message } from "../sdk.ts";

/** Up to where nothing is unread: what the user has read, and what was written before they joined. */
export function readOrJoined(read: number, joined: number, entries: readonly Entry[], me: string | undefined): number {
  const known = Math.max(read, joined);
  // The row of a member says when they joined only in some groups. The log always does.
  const found = entries.findLast(({ seq, kind, subject, sender }) => seq <= known || (kind === "join" && (subject || sender) === me));
  return Math.max(known, found?.seq ?? 0);
}

/** What this device knows of the threads of a group. The server has only one read position for all of the group. */
export interface ThreadMarks {
  /** The latest reply that the user has seen, by the first message of its thread. */
  readonly seen?: Readonly<Record<number, number>> | undefined;
  /** Replies after this seq are unread although the read position has passed them: an own message moves it. */
  readonly unreadAfter?: number | undefined;
}

/** The replies of others after the seq `after` whose thread the user has not opened since, oldest first. */
export function unreadReplies(messages: readonly Message[], after: number, seen: ThreadMarks["seen"], me: string | undefined): Message[] {
  return messages.slice(messages.findLastIndex(({ seq }) => seq <= after) + 1)
    .filter(({ seq, thread, sender, recalled }) => thread !== undefined && sender !== me && !recalled && seq > (seen?.[thread] ?? 0));
}

/** The number of these replies in each thread, and the latest one, by the first message of the thread. */
export type Threads = ReadonlyMap<number, { readonly count: number; readonly latest: Message }>;

export function byThread(replies: readonly Message[]): Threads {
  const threads = new Map<number, { count: number; latest: Message }>();
  for (const latest of replies) threads.set(latest.thread ?? 0, { count: (threads.get(latest.thread ?? 0)?.count ?? 0) + 1, latest });
  return threads;
}
