/**
 * How far the user has read threads, and which ones they follow, on the way to a server. With a store, the marks survive
 * a reload, and leave with the next session even if their group is not open. Tabs share the store, which thus has the
 * last decision and the highest position: a tab looks there before it sends a mark.
 */
import { create } from "@bufbuild/protobuf";
import { fullJitter } from "./backoff.ts";
import { asError, type FolkmootError } from "./errors.ts";
import { MarkThreadSchema, type ThreadState } from "./gen/folkmoot/v1/threads_pb.ts";
import { groupIdBytes } from "./ids.ts";
import { THREAD_MARKS_MAX } from "./limits.ts";
import type { Session } from "./session.ts";
import type { Store } from "./store/store.ts";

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

/** What the list of conversations shows of these threads. */
export function threadCounts(followed: Iterable<FollowedThread>): { threads: number; threadMentions: number } {
  const unread = [...followed].filter((thread) => thread.unread > 0);
  return { threads: unread.length, threadMentions: unread.filter(({ mention }) => mention !== undefined).length };
}

/** As `root`, it stands for all followed threads of a group. */
export const ALL_THREADS = 0;

export interface Mark {
  readonly group: string;
  readonly root: number;
  readonly read: number;
  readonly follow?: boolean | undefined;
}

const keyOf = (group: string, root: number): string => `${group} ${root}`;

function merge(earlier: Mark | undefined, later: Mark): Mark {
  return { ...later, read: Math.max(later.read, earlier?.read ?? 0), follow: later.follow ?? earlier?.follow };
}

const parse = (text: string): Mark => JSON.parse(text) as Mark;
const mergeTexts = (earlier: string, later: string): string => JSON.stringify(merge(parse(earlier), parse(later)));

export class ThreadMarks {
  readonly #store: Store | undefined;
  readonly #random: () => number;
  readonly #accepted: (group: string) => void;
  readonly #waiting = new Map<string, Mark>();
  readonly #callers = new Map<string, ((error?: FolkmootError) => void)[]>();
  /** Positions that this client has marked. Answers of a server can be older. */
  readonly #read = new Map<string, number>();
  #session: Session | undefined;
  #sending: Promise<void> | undefined;
  #closed: FolkmootError | undefined;

  /** `Folkmoot` makes it. `accepted` gets the id of a group whose threads have changed on the server. */
  constructor(store: Store | undefined, random: () => number, accepted: (group: string) => void) {
    this.#store = store;
    this.#random = random;
    this.#accepted = accepted;
  }

  /** Takes over the marks of earlier visits. */
  async restore(): Promise<void> {
    for (const text of (await this.#store?.waiting("threadMark")) ?? []) {
      const mark = parse(text);
      this.#setWaiting(merge(mark, this.#waiting.get(keyOf(mark.group, mark.root)) ?? mark));
    }
  }

  /** Resolves when a server has accepted the mark, or another tab has sent it or a later one. Rejects on a refusal. */
  add(mark: Mark): Promise<void> {
    if (this.#closed !== undefined) return Promise.reject(this.#closed);
    const key = keyOf(mark.group, mark.root);
    const merged = merge(this.#waiting.get(key), mark);
    const addition = { added: JSON.stringify(mark), merge: mergeTexts };
    this.#setWaiting(merged);
    void this.#store?.keepWaiting("threadMark", key, JSON.stringify(merged), addition);
    return new Promise((resolve, reject) => {
      this.#callers.set(key, [...(this.#callers.get(key) ?? []), (error) => (error ? reject(error) : resolve())]);
      this.#kick();
    });
  }

  /** A thread of the server's answer, after the marks of this client. */
  apply(group: string, state: Omit<ThreadState, "$typeName">): FollowedThread {
    const [root, last, named] = [Number(state.root), Number(state.last), Number(state.named)];
    const marked = [root, ALL_THREADS].map((one) => this.#read.get(keyOf(group, one)) ?? 0);
    const read = Math.max(Number(state.read), ...marked);
    const isFollowed = this.#waiting.get(keyOf(group, root))?.follow ?? !state.off;
    const unread = isFollowed && read < last ? state.unread : 0;
    const mention = unread > 0 && named > read ? named : undefined;
    return { root, isFollowed, read, unread, mention, lastReply: last || undefined };
  }

  /** Call it before you ask a server, and its result with the answer: that has the marks which are accepted now. */
  asking(group: string): () => void {
    const accepted = [...this.#read].filter(([key]) => key.startsWith(`${group} `) && !this.#waiting.has(key));
    return () => {
      for (const [key, read] of accepted) {
        if (this.#read.get(key) === read && !this.#waiting.has(key)) this.#read.delete(key);
      }
    };
  }

  /** The threads of a group for which a decision to follow still waits. */
  newlyFollowed(group: string): number[] {
    return [...this.#waiting.values()].filter((mark) => mark.group === group && mark.follow).map(({ root }) => root);
  }

  /** Gives up the marks of a group: in another history, their seqs name other entries. */
  discard(group: string): void {
    for (const key of this.#read.keys()) if (key.startsWith(`${group} `)) this.#read.delete(key);
    for (const [key, mark] of this.#waiting) {
      if (mark.group !== group) continue;
      this.#settle(key);
      void this.#store?.deleteWaiting("threadMark", key); // also what other tabs have added
    }
  }

  attach(session: Session): void {
    this.#session = session;
    this.#kick();
  }

  /** Resolves when the current session has sent what it can. */
  async flush(): Promise<void> {
    await this.#sending;
  }

  /** Fails the open calls, and all further ones. The store keeps the marks for the next client. */
  close(why: FolkmootError): void {
    this.#closed = why;
    for (const settle of [...this.#callers.values()].flat()) settle(why);
    this.#callers.clear();
  }

  #setWaiting(mark: Mark): void {
    const key = keyOf(mark.group, mark.root);
    const read = Math.max(mark.read, this.#read.get(key) ?? 0);
    this.#waiting.set(key, mark);
    this.#read.delete(key);
    this.#read.set(key, read);
    for (const oldest of this.#read.keys()) {
      if (this.#read.size <= THREAD_MARKS_MAX) break;
      this.#read.delete(oldest);
      this.#settle(oldest);
    }
  }

  #settle(key: string, error?: FolkmootError): void {
    const mark = this.#waiting.get(key);
    if (mark === undefined) return;
    this.#waiting.delete(key);
    if (error !== undefined) this.#read.delete(key);
    void this.#store?.deleteWaiting("threadMark", key, JSON.stringify(mark));
    for (const settle of this.#callers.get(key) ?? []) settle(error);
    this.#callers.delete(key);
  }

  /** Follows what other tabs have done with a mark. It takes over what they have added, because they may be closed. */
  async #followOtherTabs(store: Store, key: string): Promise<void> {
    const own = this.#waiting.get(key);
    if (own === undefined) return;
    const latest = await store.latestWaiting("threadMark", key, JSON.stringify(own));
    if (this.#waiting.get(key) !== own) return this.#followOtherTabs(store, key);
    if (latest !== undefined) return this.#setWaiting(parse(latest));
    this.#settle(key);
    this.#accepted(own.group);
  }

  #kick(): void {
    if (this.#sending !== undefined || this.#waiting.size === 0 || !this.#session?.alive) return;
    this.#sending = this.#send(this.#session).finally(() => {
      this.#sending = undefined;
      this.#kick();
    });
  }

  async #send(session: Session): Promise<void> {
    let attempt = 0;
    for (const key of this.#waiting.keys()) {
      if (this.#store !== undefined) await this.#followOtherTabs(this.#store, key);
      const mark = this.#waiting.get(key);
      if (mark === undefined) continue;
      const { group, root, read, follow } = mark;
      try {
        const fields = { group: groupIdBytes(group), root: BigInt(root), read: BigInt(read) };
        const value = create(MarkThreadSchema, follow === undefined ? fields : { ...fields, follow });
        await session.request({ case: "markThread", value }, "ok");
        if (this.#waiting.get(key) === mark) this.#settle(key);
        this.#accepted(group);
      } catch (thrown) {
        const error = asError(thrown);
        if (!session.alive) return; // the next session continues
        if (!error.temporary) {
          if (this.#waiting.get(key) === mark) this.#settle(key, error);
          continue;
        }
        // It goes to the end: the homes of other groups may be reachable.
        const latest = this.#waiting.get(key);
        if (this.#waiting.delete(key) && latest !== undefined) this.#waiting.set(key, latest);
        const wait = Math.max(error.retryAfterMs, fullJitter(attempt++, this.#random));
        await new Promise((resolve) => setTimeout(resolve, wait));
      }
    }
  }
}
