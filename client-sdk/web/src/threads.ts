/** The threads of one group that the user follows. Only the server counts their unread replies. */
import { create } from "@bufbuild/protobuf";
import { Emitter } from "./emitter.ts";
import type { Entry } from "./entry.ts";
import { asError } from "./errors.ts";
import type { Opening } from "./gen/folkmoot/v1/client_pb.ts";
import { GetInboxSchema, type Inbox, type ThreadState, ThreadStateSchema } from "./gen/folkmoot/v1/threads_pb.ts";
import type { GroupOutbox } from "./group_outbox.ts";
import { groupIdBytes } from "./ids.ts";
import { LIST_PAUSE_MS, LIST_RETRY_MS } from "./limits.ts";
import { unlessOtherHistory } from "./outbox.ts";
import type { Item } from "./outbox_items.ts";
import type { Session } from "./session.ts";
import { ALL_THREADS, type FollowedThread, type ThreadMarks } from "./thread_marks.ts";

export type ThreadsEvents = {
  /** `followed` is a new map. */
  change: ReadonlyMap<number, FollowedThread>;
};

export class Threads extends Emitter<ThreadsEvents> {
  readonly #group: string;
  readonly #marks: ThreadMarks;
  readonly #outbox: GroupOutbox;
  /** Returns the newest seq that the timeline has. */
  readonly #tip: () => number;
  readonly #mayWatch: () => boolean;
  #states = new Map<number, ThreadState>();
  #followed: ReadonlyMap<number, FollowedThread> = new Map();
  #session: Session | undefined;
  /**
   * Whether `followed` has been read. Until then no request is made, so that programs that ignore threads cause none.
   */
  #isUsed = false;
  #isLoaded = false;
  #isStale = false;
  #isFetching = false;
  /** The server's last response. Undefined while a newer one is needed or in flight. */
  #answer: Inbox | undefined;
  /** The entries up to this seq were counted in an `Opening`. */
  #countedTo = 0;
  /**
   * Forgets the marks that the requested `Opening` includes. It is set when the `Opening` is requested, and cleared
   * when the threads change.
   */
  #forgetMarks: (() => void) | undefined;

  /** Only `Group` calls this constructor. */
  constructor(group: string, marks: ThreadMarks, outbox: GroupOutbox, tip: () => number, mayWatch: () => boolean) {
    super();
    this.#group = group;
    this.#marks = marks;
    this.#outbox = outbox;
    this.#tip = tip;
    this.#mayWatch = mayWatch;
  }

  /**
   * The followed threads, at most 500, by the seq of their first message. After the first read of this property, they
   * stay up to date.
   */
  get followed(): ReadonlyMap<number, FollowedThread> {
    if (!this.#isUsed) {
      this.#isUsed = true;
      void this.#fetch();
    }
    return this.#followed;
  }

  /** Whether the followed threads have been loaded from a server. Until then, `followed` is empty. */
  get loaded(): boolean {
    return this.#isLoaded;
  }

  /**
   * Marks a thread as read up to `seq`, by default the newest entry of the group. This does not make the user follow
   * the thread. Resolves when a server has accepted this, even if the client has to reconnect first. The mentions up to
   * `seq` are read too; with `keepMentions`, only once `group.markMentionsSeen` names them.
   */
  markRead(
    root: number,
    seq: number = this.#tip(),
    { keepMentions = false }: { keepMentions?: boolean } = {},
  ): Promise<void> {
    return this.#mark(root, seq, undefined, keepMentions);
  }

  /** As `markRead`, for all followed threads. */
  markAllRead(): Promise<void> {
    const lastReplies = [...this.#followed.values()].map(({ lastReply = 0 }) => lastReply);
    return this.#mark(ALL_THREADS, Math.max(this.#tip(), ...lastReplies), undefined);
  }

  /**
   * Follows a thread from now on. If `on` is false, unfollows it until the user writes or is mentioned there. Resolves
   * like `markRead`.
   */
  async follow(root: number, on = true): Promise<void> {
    await this.#mark(root, on && !this.#followed.get(root)?.isFollowed ? this.#tip() : 0, on, true);
  }

  async #mark(root: number, read: number, follow: boolean | undefined, keepsMentions = false): Promise<void> {
    if (!Number.isSafeInteger(root) || root < 0 || !Number.isSafeInteger(read) || read < 0) {
      throw new TypeError("a thread and a position in it are seqs of the group");
    }
    if (follow === undefined && this.#mayWatch()) return; // a watcher has no read position
    await this.#outbox
      .add({ kind: "threadMark", root, seq: read, follow, keepsMentions }, true)
      .done.catch(unlessOtherHistory);
  }

  /** @internal Shows a new item of the outbox, from any tab. */
  marked({ record, done }: Item): void {
    if (record.kind !== "threadMark") return;
    const { root, follow } = record;
    const accepted = (): void => {
      if (follow !== undefined) this.#states.set(root, { ...this.#stateOf(root), off: !follow });
      this.#publish();
    };
    this.#publish();
    done.then(accepted, () => this.#publish());
  }

  /** @internal Whether the server's latest answer has neither threads nor mentions. */
  get hasEmptyInbox(): boolean {
    return this.#answer?.groups.length === 0;
  }

  /** @internal Called when the client requests an `Opening`, the data that comes with a group's activation. */
  asking(): void {
    this.#forgetMarks = this.#marks.asking(this.#group);
  }

  /**
   * @internal Sets the session in which the group is active, if any. Takes the threads from `opening` if possible, and
   * otherwise refreshes them.
   */
  attach(session: Session | undefined, opening?: Opening): void {
    const [inbox, forgetMarks] = [opening?.inbox, this.#forgetMarks];
    this.#session = session;
    this.#countedTo = 0;
    if (inbox?.unknown.length !== 0 || forgetMarks === undefined) {
      this.refresh();
      return;
    }
    this.#countedTo = Number(opening?.info?.head?.seq ?? 0);
    this.#isStale = false;
    this.#applyInbox(inbox, forgetMarks);
  }

  /**
   * @internal Refreshes the threads if these new entries can change a count. If they make the user follow a thread, the
   * server reports that itself.
   */
  appended(entries: readonly Entry[]): void {
    const changesCount = ({ seq, header: { thread, target } }: Entry): boolean => {
      if (seq <= this.#countedTo || thread + target === 0n) return false;
      return this.#answer === undefined || (target > 0n ? this.#states.size > 0 : this.#states.has(Number(thread)));
    };
    if (entries.some(changesCount)) this.refresh();
  }

  /** @internal Marks the threads as outdated, and fetches them again if they are in use. */
  refresh(): void {
    this.#isStale = true;
    this.#answer = this.#forgetMarks = undefined;
    if (this.#isUsed) void this.#fetch();
    else this.#isLoaded = false;
  }

  async #fetch(): Promise<void> {
    if (this.#isFetching) return;
    this.#isFetching = true;
    while (this.#isStale && this.#session?.alive) {
      this.#isStale = false;
      let pause = LIST_PAUSE_MS;
      try {
        const value = create(GetInboxSchema, { groups: [groupIdBytes(this.#group)] });
        const forgetMarks = this.#marks.asking(this.#group);
        const inbox = await this.#session.request({ case: "getInbox", value }, "inbox");
        if (inbox.unknown.length > 0) [this.#isStale, pause] = [true, LIST_RETRY_MS];
        else this.#applyInbox(inbox, forgetMarks);
      } catch (thrown) {
        if (asError(thrown).temporary) this.#isStale = true;
        if (this.#session?.alive) pause = LIST_RETRY_MS;
      }
      await new Promise((resolve) => setTimeout(resolve, pause));
    }
    this.#isFetching = false;
  }

  #applyInbox(inbox: Inbox, forgetMarks: () => void): void {
    if (!this.#isStale) this.#answer = inbox;
    this.#states = new Map(inbox.groups[0]?.threads.map((state) => [Number(state.root), state]));
    this.#isLoaded = true;
    forgetMarks();
    this.#publish();
  }

  #stateOf(root: number): ThreadState {
    return this.#states.get(root) ?? create(ThreadStateSchema, { root: BigInt(root) });
  }

  #publish(): void {
    const roots = [...this.#states.keys(), ...this.#marks.newlyFollowed(this.#group)];
    this.#followed = new Map(roots.map((root) => [root, this.#marks.apply(this.#group, this.#stateOf(root))]));
    this.emit("change", this.#followed);
  }
}
