/**
 * Finds the groups with new entries, and fetches their next pages, within one session. The next session reads the list
 * of groups again: meanwhile, the user may have joined or left any group, and the server may have been restored.
 */
import { create } from "@bufbuild/protobuf";
import {
  asError,
  Code,
  canSucceedLater,
  encryptionError,
  FolkmootError,
  protocolError,
  refusalError,
} from "../errors.ts";
import { GetGroupSchema, type GroupSummary, HistorySchema } from "../gen/folkmoot/v1/client_pb.ts";
import { allPages } from "../group_lists.ts";
import { groupIdBytes, groupIdText, hex, selfGroupBytes, userIdText } from "../ids.ts";
import {
  FETCH_TRIES,
  INCOMING_AHEAD,
  INCOMING_GROUPS_MAX,
  INCOMING_LIST_MS,
  INCOMING_PAGE,
  INCOMING_SLOW_MS,
  NAMED_GROUPS,
} from "../limits.ts";
import type { PushBody, Session } from "../session.ts";
import { batchOf, verifyOlder } from "../timeline.ts";
import { type IncomingHost, type NewsListener, retryPause } from "./host.ts";
import type { SavedPositions } from "./positions.ts";
import { advance, BEGINNING, isDue, originOf, resumeAt, type Step, takePage } from "./rules.ts";
import { withEndedMessages } from "./streamed.ts";
import type { IncomingStart, Position } from "./types.ts";

/** The reader's state for one of the user's groups. */
interface Followed {
  readonly id: string;
  /**
   * The seq up to which the stream skips the group's entries. Undefined if the node's version is too old to say where
   * the user joined.
   */
  origin: number | undefined;
  /** The highest seq that a server has named. */
  newest: number;
  /** Number of consecutive fetches that have brought nothing. */
  failures: number;
  /** Whether a page of the group is being fetched or delivered, or the group is waiting to retry after a failure. */
  isBusy: boolean;
  isLost: boolean;
}

/** A fetched page of one group, ready to be delivered to the loop. */
export interface Turn extends Step {
  readonly group: Followed;
  readonly from: Position;
  /** The seqs of this user's entries, by their client message ids in hex. */
  readonly ownIds: ReadonlyMap<string, number>;
}

/** Groups that wait for a fetch, and how many more fetches may begin. */
interface Lane {
  readonly waiting: Set<Followed>;
  free: number;
}

export interface ReaderOptions {
  readonly host: IncomingHost;
  readonly positions: SavedPositions;
  readonly start: IncomingStart;
  /** The id of the only group to read. Undefined if the stream reads all groups. */
  readonly only: string | undefined;
  /** The groups of which the loop is handling a page, even one from an earlier session. */
  readonly taken: ReadonlySet<string>;
  /** Called when `take` may have a result. */
  wake(): void;
}

const isRefusal = ({ code }: FolkmootError): boolean =>
  [Code.NotFound, Code.Forbidden, Code.Banned].some((one) => one === code);

export class Reader implements NewsListener {
  readonly session: Session;
  readonly #options: ReaderOptions;
  /**
   * The id of the user's self group. A saved position for it marks that the first run with `start: "now"` is complete.
   */
  readonly #selfGroup: string;
  readonly #groups = new Map<string, Followed>();
  readonly #dueLane: Lane = { waiting: new Set(), free: INCOMING_AHEAD };
  /**
   * The queue for groups whose fetch has failed or that have no head. However many they are, they take no fetch slots
   * from the other groups.
   */
  readonly #retryLane: Lane = { waiting: new Set(), free: 1 };
  readonly #turns: Turn[] = [];
  /**
   * The groups to look up in the user's list of groups, with the number of attempts so far. The list shows a join only
   * after a short delay.
   */
  readonly #lookups = new Map<string, number>();
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();
  #needsList = true;
  #isListing = false;
  #isClosed = false;
  #saving: Promise<void> | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(session: Session, options: ReaderOptions) {
    this.session = session;
    this.#options = options;
    this.#selfGroup = groupIdText(selfGroupBytes(session.welcome.user));
    void this.#readGroupList();
  }

  get #isActive(): boolean {
    return !this.#isClosed && this.#failure === undefined && this.session.alive;
  }

  get hasTurn(): boolean {
    return this.#turns.length > 0;
  }

  /** Takes the next fetched page, or returns undefined if none is ready. Throws if the stream cannot continue. */
  take(): Turn | undefined {
    if (this.#failure !== undefined) throw this.#failure.error;
    const turn = this.#turns.shift();
    this.#fetchMore();
    return turn?.group.isLost ? this.take() : turn;
  }

  /** Called when the loop has finished a page. If its group has more entries, the group is queued behind the others. */
  finished({ group, from, end, gap }: Turn): void {
    const isBehind = end.seq < group.newest;
    if (isBehind && end.seq === from.seq && gap === undefined) {
      // The replica that answered is behind, or a store has reported a seq from before a restore.
      if (group.failures >= FETCH_TRIES) group.newest = end.seq;
      this.#retry(group);
      return;
    }
    group.isBusy = false;
    group.failures = 0;
    if (isBehind) this.#queue(group, this.#dueLane);
  }

  /**
   * Queues a page's group again, because the loop has left the page unfinished, or the page was from an earlier
   * session.
   */
  readAgain({ group }: Turn): void {
    group.isBusy = false;
    const current = this.#groups.get(group.id);
    if (current !== undefined) this.#queue(current, this.#dueLane);
  }

  heard(id: string, seq?: number): void {
    if (id === this.#selfGroup) return;
    const group = this.#groups.get(id);
    if (group === undefined || seq === undefined) {
      this.#lookUp(id, 0);
      return;
    }
    group.newest = Math.max(group.newest, seq);
    if (seq > this.#position(group).seq) this.#queue(group, this.#dueLane);
  }

  pushed(id: string, body: PushBody): void {
    if (body.case === "accessLost") this.#loseAccess(id, FolkmootError.of(body.value.code));
    if (body.case === "deliver") this.heard(id, Number(body.value.covers?.to) || undefined);
    if (body.case === "bump" || body.case === "gap" || body.case === "activated") {
      this.heard(id, Number(body.value.head?.seq) || undefined);
    }
  }

  /** Stops the reader, and resolves when it has finished saving positions. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const timer of this.#timers) clearTimeout(timer);
    await this.#saving?.catch(() => {});
  }

  #loseAccess(id: string, why: FolkmootError): void {
    if (id === this.#options.only) this.#fail(why);
    this.#drop(id);
  }

  #drop(id: string): void {
    const group = this.#groups.get(id);
    if (group !== undefined) group.isLost = true;
    this.#groups.delete(id);
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#options.wake();
  }

  /** Runs `work` after `ms`. Returns a function that runs it at once instead. */
  #later(ms: number, work: () => void): () => void {
    if (this.#isClosed) return () => {};
    const run = (): void => {
      clearTimeout(timer);
      if (this.#timers.delete(timer)) work();
    };
    const timer = setTimeout(run, ms);
    this.#timers.add(timer);
    return run;
  }

  #position({ id, origin = 0 }: Followed): Position {
    return resumeAt(origin, this.#options.positions.get(id));
  }

  #lookUp(id: string, attempt: number): void {
    this.#lookups.set(id, attempt);
    void this.#readGroupList();
  }

  async #readGroupList(): Promise<void> {
    if (this.#isListing) return;
    this.#isListing = true;
    try {
      while (this.#isActive && (this.#needsList || this.#lookups.size > 0)) {
        await (this.#needsList ? this.#listAll() : this.#listNamed());
      }
    } catch (error) {
      if (this.session.alive || !(error instanceof FolkmootError)) this.#fail(error);
    }
    this.#isListing = false;
  }

  async #listAll(): Promise<void> {
    this.#needsList = false;
    if (this.#options.only === undefined) {
      const pages = await allPages((page) => this.#listPage({ page }));
      const summaries = pages.flatMap(({ groups }) => groups);
      // Drop the groups that the list omits, which the user has left. Only one list is read at a time, so no known
      // group is newer than this list.
      const listed = new Set(summaries.map(({ group }) => groupIdText(group)));
      for (const id of this.#groups.keys()) if (!listed.has(id)) this.#drop(id);
      await this.#trackGroups(summaries);
    } else {
      this.#lookups.set(this.#options.only, 0);
    }
    this.#later(INCOMING_LIST_MS, () => {
      this.#needsList = true;
      void this.#readGroupList();
    });
  }

  async #listNamed(): Promise<void> {
    const asked = [...this.#lookups].slice(0, NAMED_GROUPS);
    for (const [id] of asked) this.#lookups.delete(id);
    await this.#trackGroups((await this.#listPage({ groups: asked.map(([id]) => groupIdBytes(id)) })).groups);
    for (const [id, attempt] of asked) {
      if (this.#groups.has(id)) continue;
      // Only the group itself can say that the user is no member.
      if (id === this.#options.only) await this.#withRetries(() => this.#history(id, 0, 1));
      if (attempt < FETCH_TRIES)
        this.#later(retryPause(this.#options.host, attempt), () => this.#lookUp(id, attempt + 1));
    }
  }

  #listPage(wanted: { page: Uint8Array } | { groups: Uint8Array[] }) {
    return this.#withRetries(() => this.session.request({ case: "listGroups", value: wanted }, "groups"));
  }

  async #withRetries<T>(request: () => Promise<T>): Promise<T> {
    for (let attempt = 0; ; attempt++) {
      try {
        return await request();
      } catch (thrown) {
        const error = asError(thrown);
        if (!this.#isActive || !canSucceedLater(error)) throw error;
        this.#options.host.report(error);
        await new Promise<void>((resolve) => this.#later(retryPause(this.#options.host, attempt, error), resolve));
      }
    }
  }

  async #trackGroups(summaries: readonly GroupSummary[]): Promise<void> {
    const { only, start } = this.#options;
    if (this.#isClosed) return;
    const listed = new Map<string, GroupSummary>();
    for (const summary of summaries) {
      const id = groupIdText(summary.group);
      if (!summary.listed) this.#drop(id);
      else if (id !== this.#selfGroup && id === (only ?? id)) listed.set(id, summary);
    }
    if (this.#groups.size + [...listed.keys()].filter((id) => !this.#groups.has(id)).length > INCOMING_GROUPS_MAX) {
      const help = `a session hears of at most ${INCOMING_GROUPS_MAX} groups: leave finished ones, or receive messages with hooks`;
      throw refusalError(Code.TooLarge, help);
    }
    if (start === "now") {
      this.#saving = this.#saveHeads(listed);
      await this.#saving;
    }
    for (const [id, { joined, head }] of listed) {
      const group = this.#groups.get(id) ?? { id, origin: 0, newest: 0, failures: 0, isBusy: false, isLost: false };
      this.#groups.set(id, group);
      group.origin = joined === undefined && start !== "history" ? undefined : originOf(start, Number(joined));
      group.newest = Math.max(group.newest, Number(head?.seq ?? 0));
      if (isDue(this.#position(group), head)) this.#queue(group, head === undefined ? this.#retryLane : this.#dueLane);
    }
  }

  /**
   * On the first run with `start: "now"`, saves the head of each group as its position. Groups that the user joins
   * later begin at the join.
   */
  async #saveHeads(listed: ReadonlyMap<string, GroupSummary>): Promise<void> {
    const { only, positions } = this.#options;
    if (positions.get(only ?? this.#selfGroup) !== undefined) return;
    for (const [id, { head, joined = 0 }] of listed) {
      // Without a head, the time tells old messages from new ones.
      const position = advance(BEGINNING, head ?? { seq: joined, hlc: this.session.stamp });
      if (positions.get(id) === undefined) await positions.save(id, position);
    }
    if (only === undefined) await positions.save(this.#selfGroup, BEGINNING);
  }

  #queue(group: Followed, lane: Lane): void {
    if (!group.isBusy && !this.#options.taken.has(group.id)) lane.waiting.add(group);
    this.#fetchMore();
  }

  #retry(group: Followed, error?: FolkmootError): void {
    this.#later(retryPause(this.#options.host, group.failures++, error), () => {
      group.isBusy = false;
      this.#queue(group, this.#retryLane);
    });
  }

  #fetchMore(): void {
    for (const lane of [this.#retryLane, this.#dueLane]) {
      for (const group of lane.waiting) {
        if (!this.#isActive || lane.free === 0 || this.#turns.length >= INCOMING_AHEAD) break;
        this.#dueLane.waiting.delete(group);
        this.#retryLane.waiting.delete(group);
        if (!group.isLost) void this.#fetch(group, lane);
      }
    }
  }

  async #fetch(group: Followed, lane: Lane): Promise<void> {
    group.isBusy = true;
    lane.free--;
    const makeRoom = this.#later(INCOMING_SLOW_MS, () => {
      lane.free++;
      this.#fetchMore();
    });
    try {
      const needsGuess = group.origin === undefined && this.#options.positions.get(group.id) === undefined;
      this.#turns.push(await (needsGuess ? this.#guessStart(group) : this.#nextPage(group)));
      this.#options.wake();
    } catch (thrown) {
      if (this.#isActive && !group.isLost) this.#fetchFailed(group, asError(thrown));
    }
    makeRoom();
  }

  #fetchFailed(group: Followed, error: FolkmootError): void {
    if (isRefusal(error)) {
      this.#loseAccess(group.id, error);
      return;
    }
    const text = `cannot read the new messages of ${group.id} for now: ${error.message}`;
    this.#options.host.report(new FolkmootError(error.code, error.name, text, true, error.retryAfterMs));
    this.#retry(group, error);
  }

  /**
   * Guesses where a group begins, from the user's read cursor and member row. Returns a page without messages that only
   * saves this position, because both values move later.
   */
  async #guessStart(group: Followed): Promise<Turn> {
    const value = create(GetGroupSchema, { group: groupIdBytes(group.id) });
    const { cursor, me, head } = await this.session.request({ case: "getGroup", value }, "group");
    const seq = Math.max(Number(cursor?.seq ?? 0), Number(me?.authority?.seq ?? 0));
    group.newest = Math.max(group.newest, Number(head?.seq ?? 0));
    return {
      group,
      from: BEGINNING,
      end: advance(BEGINNING, { seq }),
      gap: undefined,
      messages: [],
      ownIds: new Map(),
    };
  }

  async #nextPage(group: Followed): Promise<Turn> {
    const [from, me] = [this.#position(group), userIdText(this.session.welcome.user)];
    const slice = await this.#history(group.id, from.seq, INCOMING_PAGE);
    const { head } = slice;
    if (head === undefined) throw protocolError("it sent a page without a head");
    const entries = await verifyOlder(batchOf(slice), async () => {});
    const step = takePage(from, group.origin ?? 0, me, { ...slice, head, entries });
    const delay = step.messages.find(({ unreadable }) => unreadable && unreadable.next !== "ask_sender")?.unreadable;
    if (delay !== undefined) throw encryptionError(delay.reason, "this device does not have their key yet", true);
    const messages = await withEndedMessages(this.session, group.id, step.messages);
    group.newest = Math.max(group.newest, Number(head.seq));
    const own = entries.filter(({ sender }) => sender === me);
    const ownIds = new Map(own.map(({ clientMsgId, seq }) => [hex(clientMsgId), seq]));
    return { ...step, messages, group, from, ownIds };
  }

  #history(id: string, after: number, limit: number) {
    const value = create(HistorySchema, { group: groupIdBytes(id), after: BigInt(after), limit });
    return this.session.request({ case: "history", value }, "log");
  }
}
