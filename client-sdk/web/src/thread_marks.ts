/**
 * Remembers how far the user has read threads, and which ones they follow, until the responses of a server include
 * these changes.
 */
import { remember } from "./collections.ts";
import type { ThreadState } from "./gen/folkmoot/v1/threads_pb.ts";
import { THREAD_MARKS_MAX } from "./limits.ts";
import type { Item } from "./outbox_items.ts";

/** A thread that the user follows, or has stopped following. */
export interface FollowedThread {
  /** Seq of its first message. */
  readonly root: number;
  readonly isFollowed: boolean;
  /** The user has read it up to this seq. */
  readonly read: number;
  /** Number of unread replies, at most 100. */
  readonly unread: number;
  /** Seq of the last unread reply that mentions or answers the user. */
  readonly mention: number | undefined;
  readonly lastReply: number | undefined;
}

/** The number of threads with unread replies. */
export const countUnreadThreads = (followed: Iterable<FollowedThread>): number =>
  [...followed].filter((thread) => thread.unread > 0).length;

/** The value of `root` that stands for all followed threads of a group. */
export const ALL_THREADS = 0;

interface Mark {
  readonly group: string;
  readonly root: number;
  readonly follow: boolean | undefined;
}

const keyOf = (group: string, root: number): string => `${group} ${root}`;

export class ThreadMarks {
  /** For each thread, its latest mark in the outbox, with the latest decision whether to follow it. */
  readonly #waiting = new Map<string, Mark>();
  /** The read positions that the tabs have marked, by thread. A server's response can be older than these. */
  readonly #read = new Map<string, number>();

  /** If this new item of the outbox marks a thread, remembers its read position and whether the user follows it. */
  take({ record, done }: Item): void {
    if (record.kind !== "threadMark") return;
    const { group, root, seq } = record;
    const key = keyOf(group, root);
    const mark = { group, root, follow: record.follow ?? this.#waiting.get(key)?.follow };
    this.#waiting.set(key, mark);
    remember(this.#read, key, Math.max(seq, this.#read.get(key) ?? 0), THREAD_MARKS_MAX);
    const end = (): boolean => this.#waiting.get(key) === mark && this.#waiting.delete(key);
    done.then(end, () => end() && this.#read.delete(key));
  }

  /** Returns a thread from the server's response, with this client's marks applied. */
  apply(group: string, state: Omit<ThreadState, "$typeName">): FollowedThread {
    const [root, last, named] = [Number(state.root), Number(state.last), Number(state.named)];
    const marked = [root, ALL_THREADS].map((one) => this.#read.get(keyOf(group, one)) ?? 0);
    const read = Math.max(Number(state.read), ...marked);
    const isFollowed = this.#waiting.get(keyOf(group, root))?.follow ?? !state.off;
    const unread = isFollowed && read < last ? state.unread : 0;
    const mention = unread > 0 && named > read ? named : undefined;
    return { root, isFollowed, read, unread, mention, lastReply: last || undefined };
  }

  /**
   * Call this before requesting a group's threads, and call the returned function when the response arrives. That
   * forgets the marks which were accepted before the request, because the response includes them.
   */
  asking(group: string): () => void {
    const accepted = [...this.#read].filter(([key]) => key.startsWith(`${group} `) && !this.#waiting.has(key));
    return () => {
      for (const [key, read] of accepted) {
        if (this.#read.get(key) === read && !this.#waiting.has(key)) this.#read.delete(key);
      }
    };
  }

  /** Returns the roots of the group's threads whose request to follow is still in the outbox. */
  newlyFollowed(group: string): number[] {
    return [...this.#waiting.values()].filter((mark) => mark.group === group && mark.follow).map(({ root }) => root);
  }

  /** Forgets the positions in a group: in another history, their seqs name other entries. */
  discard(group: string): void {
    for (const key of this.#read.keys()) if (key.startsWith(`${group} `)) this.#read.delete(key);
  }
}
