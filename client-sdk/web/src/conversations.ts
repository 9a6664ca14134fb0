/** The list of the user's conversations, with their last lines and unread counts. */
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { backgroundTimeout, sleep } from "./backoff.ts";
import { conversationOf, inOrder, knownOf, readCount, withNames } from "./conversation_rows.ts";
import { HIDDEN_CHANGED, type Conversation, type Known, type LastLine, type Unsent } from "./conversation_types.ts";
import { Emitter } from "./emitter.ts";
import { asError, LocalCode } from "./errors.ts";
import type { Face } from "./faces.ts";
import { GroupsSchema, type Groups, type GroupSummary } from "./gen/folkmoot/v1/client_pb.ts";
import type { ListGroupsSchema } from "./gen/folkmoot/v1/conversations_pb.ts";
import { allPages } from "./group_lists.ts";
import { groupIdBytes, groupIdText } from "./ids.ts";
import { LIST_PAGE_GROUPS, LIST_PAGES, LIST_PAUSE_MS, LIST_RETRY_MS, NAMED_GROUPS } from "./limits.ts";
import { MarkedCounts } from "./marked_counts.ts";
import { MentionMarks } from "./mention_marks.ts";
import type { OpenLog, advanced } from "./open_row.ts";
import type { Outgoing } from "./outbox_records.ts";
import type { Own } from "./own.ts";
import { hiddenUnread, isHidden } from "./own_values.ts";
import type { Session } from "./session.ts";
import type { OwnSettings } from "./settings.ts";
import type { Cursor } from "./roster.ts";
import type { Store } from "./store/store.ts";
import { forgetIfDeleted } from "./deleted_groups.ts";
import { countUnreadThreads, type FollowedThread } from "./thread_marks.ts";

export type { Conversation, LastLine };

export type ConversationsEvents = {
  /** The list changed, or is loaded now: it is a new array. */
  change: readonly Conversation[];
};

/** The home of a group counts from a new read position at most this much later. */
const CURSOR_LAG_MS = 3_000;

export class Conversations extends Emitter<ConversationsEvents> {
  readonly #session: () => Session | undefined;
  readonly #store: Store | undefined;
  readonly #own: Own;
  /** Returns what an open group knows, if the client can compute its row. */
  readonly #logOf: (group: string) => OpenLog | undefined;
  readonly #mentions: MentionMarks;
  readonly #groups = new Map<string, Known>();
  /** How far the user has read, in any tab. Answers of the server can be older. */
  readonly #read = new Map<string, Cursor>();
  /** The timers of `#recount`. */
  readonly #recounts = new Map<string, ReturnType<typeof setTimeout>>();
  readonly #unsent = new Map<string, Unsent>();
  readonly #marked = new MarkedCounts(() => this.#session(), () => this.#show());
  /** The names that a server has pushed since the current update of the list began. Its answers can be older. */
  readonly #pushedNames = new Map<string, string>();
  #list: readonly Conversation[] = [];
  /** The groups to ask for. */
  #stale = new Set<string>();
  /** The open groups whose rows to compute, and whether the user has deleted other messages there. */
  readonly #news = new Map<string, boolean>();
  #advanced: typeof advanced | undefined;
  readonly #restored: Promise<void>;
  #allStale = true;
  /** How many of the newest conversations to load. */
  #limit = Infinity;
  /** Whether a server has failed to answer. The order by id may still work, because it costs less. */
  #hasFailed = false;
  #running = false;
  #loaded = false;
  #withheld = 0;
  #blocked: readonly string[] = [];
  #answered: Promise<void> | undefined;
  #expiry: ReturnType<typeof setTimeout> | undefined;

  /** `Folkmoot` makes it. */
  constructor(session: () => Session | undefined, store: Store | undefined, own: Own, logOf: (group: string) => OpenLog | undefined = () => undefined, mentions: MentionMarks = new MentionMarks()) {
    super();
    this.#mentions = mentions;
    this.#logOf = logOf;
    this.#session = session;
    this.#store = store;
    this.#own = own;
    this.#restored = this.#restore().then(() => void this.#run());
  }

  /** The conversations: the pinned ones first, and then the one with the newest message. */
  get list(): readonly Conversation[] {
    return this.#list;
  }

  /** Whether the client has the list up to its limit, from the store or from a server. Until then, `list` is empty or has its top. */
  get loaded(): boolean {
    return this.#loaded;
  }

  /** Number of encrypted conversations that the list lacks, because this client has no `encryption`. 0 until a server has answered. */
  get withheld(): number {
    return this.#withheld;
  }

  /** @internal The server has another history of a group: the last line and the read position may no longer exist. */
  replaced(group: string): void {
    const known = this.#groups.get(group);
    if (known !== undefined) this.#groups.set(group, { ...known, shown: { ...known.shown, last: undefined, unreadMentions: [] } });
    this.dropRead(group);
  }

  /** @internal The server does not have the read position that the list shows. */
  dropRead(group: string): void {
    this.#read.delete(group);
    this.touch(group);
  }

  /** @internal Forgets what the store of another user had. */
  forget(): void {
    this.#groups.clear();
    this.#show();
  }

  /** @internal Asks for the whole list again, because changes may have been missed. */
  refresh(): void {
    this.#allStale = true;
    void this.#run();
  }

  /** @internal Loads only this many of the newest conversations from now on. */
  setLimit(limit: number): void {
    if (limit === this.#limit) return;
    this.#limit = limit;
    if (!this.#allStale) this.refresh();
  }

  /** @internal A server has pushed these names. */
  renamed(faces: ReadonlyMap<string, Face>): void {
    if (this.#running) for (const [user, { name }] of faces) this.#pushedNames.set(user, name);
    let isChanged = false;
    for (const [group, known] of this.#groups) {
      const renamed = withNames(known, (user) => faces.get(user)?.name);
      if (renamed === known) continue;
      this.#groups.set(group, renamed);
      isChanged = true;
    }
    if (!isChanged) return;
    if (this.#loaded) this.#keep();
    this.#show();
  }

  /** @internal The user blocks these users now. That changes which mentions and replies count. */
  blocked(users: readonly string[]): void {
    const before = this.#blocked;
    this.#blocked = users;
    // After an unblock, any group can have more.
    if (before.some((user) => !users.includes(user))) this.refresh();
    if (users.length === before.length) return;
    for (const { group, mentions, unreadMentions, threads } of this.#list) if (mentions > 0 || unreadMentions?.length || threads) this.touch(group);
  }

  /** @internal Resolves when the list that the client is reading has ended: the store keeps only a whole one. */
  async flush(): Promise<void> {
    await this.#answered?.catch(() => {});
  }

  /** @internal A group has news. */
  touch(group: string): void {
    this.#stale.add(group);
    void this.#run();
  }

  /** @internal An open group has news. The client asks only if it cannot compute the row. */
  advance(group: string, hidden = false): void {
    this.#news.set(group, hidden || this.#news.get(group) === true);
    void this.#run();
  }

  /** Returns false if only a server knows the row. */
  #compute(group: string): boolean {
    const known = this.#groups.get(group);
    const log = known && this.#logOf(group);
    const now = log && this.#advanced?.(known, log, this.#own.get(group), this.#own.now());
    if (now !== undefined) this.#groups.set(group, now);
    return now !== undefined;
  }

  #takeNews(): void {
    let isChanged = false;
    for (const [group, hidden] of this.#news) {
      const known = this.#groups.get(group);
      if (hidden && known?.readTo !== undefined) this.#groups.set(group, { ...known, readTo: HIDDEN_CHANGED });
      if (this.#compute(group)) isChanged = true;
      else this.#stale.add(group);
    }
    this.#news.clear();
    if (isChanged) this.#show();
  }

  /** @internal The user is in an encrypted conversation. `readsAgain`: its last line may open now. */
  gotKeys(group: string, readsAgain: boolean): void {
    if (readsAgain || this.#groups.get(group)?.shown.waits) this.touch(group);
  }

  /** @internal The user has read a group up to here. */
  read(group: string, cursor: Cursor): void {
    if ((this.#read.get(group)?.seq ?? 0) >= cursor.seq) return;
    this.#read.set(group, cursor);
    const hadUnread = this.#groups.get(group)?.shown.unread;
    this.#compute(group);
    if (this.#loaded && hadUnread) this.#keep();
    if (this.#groups.has(group)) this.#show();
    const unlisted = this.#groups.get(group)?.shown;
    if (unlisted?.mentions || unlisted?.mentionsAll) this.#recount(group);
  }

  /** @internal A server has accepted the position of `read`. A plain row needs no request: its count is a subtraction. */
  accepted(group: string): void {
    if (!this.#groups.get(group)?.isPlain) this.advance(group);
  }

  /** @internal The seq up to which the list counts a group as read. A server can be behind. */
  readTo(group: string): number {
    return Math.max(this.#read.get(group)?.seq ?? 0, this.#groups.get(group)?.readTo ?? 0);
  }

  /** @internal A mark may have ended mentions of a group. */
  markedMentions(group: string): void {
    const { unreadMentions = [] } = this.#list.find((one) => one.group === group) ?? {};
    if (this.#mentions.unread(group, unreadMentions).length === unreadMentions.length) return;
    if (this.#loaded) this.#keep();
    this.#show();
  }

  /** @internal How many messages of a group the user has read, as far as the list knows. */
  countRead(group: string): number | undefined {
    const known = this.#groups.get(group);
    return known && Math.max(known.count - known.shown.unread, readCount(known, this.#read.get(group)));
  }

  /**
   * Reloads a group's row after a delay in which the home region can store the read position. Only the home region can
   * count the unread mentions that the row does not list.
   */
  #recount(group: string): void {
    clearTimeout(this.#recounts.get(group));
    const timer = backgroundTimeout(() => {
      this.#recounts.delete(group);
      this.advance(group);
    }, CURSOR_LAG_MS);
    this.#recounts.set(group, timer);
  }

  /** @internal An open group has these threads now. Without a connection, only it knows what the user has read. */
  threads(group: string, followed: Iterable<FollowedThread>): void {
    const known = this.#groups.get(group);
    const threads = countUnreadThreads(followed);
    if (known === undefined || known.shown.threads === threads) return;
    this.#groups.set(group, { ...known, shown: { ...known.shown, threads } });
    if (this.#loaded) this.#keep();
    this.#show();
  }

  /** @internal The outbox of a group has these messages. */
  outbox(group: string, outgoing: readonly Outgoing[]): void {
    const has = (wanted: Outgoing["state"]): boolean => outgoing.some(({ state }) => state === wanted);
    const unsent = has("failed") ? "failed" : has("sending") ? "waiting" : undefined;
    if (this.#unsent.get(group) === unsent) return;
    if (unsent === undefined) this.#unsent.delete(group);
    else this.#unsent.set(group, unsent);
    if (this.#groups.has(group)) this.#show();
  }

  /** @internal Resolves when the list is loaded. Rejects if the current attempt fails. */
  async whenLoaded(): Promise<void> {
    await this.#restored;
    if (!this.#loaded) await this.#answered;
  }

  /** @internal The user has other settings in a group. */
  set(group: string, own: OwnSettings): void {
    const known = this.#groups.get(group);
    if (known === undefined) {
      // A limited list has all pinned conversations.
      if (own.pinned && this.#limit < Infinity) setTimeout(() => this.touch(group), LIST_PAUSE_MS);
      return;
    }
    const { shown } = known;
    if (shown.muted === own.muted && shown.notify === own.notify && shown.pinned === own.pinned && shown.hidden === own.hidden) return;
    this.#groups.set(group, { ...known, shown: { ...shown, ...own } });
    this.#show();
    // An answer that is under way can have the old settings.
    setTimeout(() => this.touch(group), LIST_PAUSE_MS);
  }

  /** @internal The user keeps something else about a group. `hidden`: other messages are deleted. */
  kept(group: string, hidden: boolean): void {
    if (hidden) this.advance(group, true); // an earlier message can be the last line now
    if (this.#groups.has(group)) this.#show();
  }

  async #restore(): Promise<void> {
    const kept = await this.#store?.list("conversations");
    if (kept === undefined || this.#loaded || this.#groups.size > 0) return;
    this.#loaded = true;
    for (const known of JSON.parse(kept) as Known[]) this.#groups.set(known.shown.group, known);
    this.#show();
  }

  /** Stores the list without what the user has read since the server's answer: the app may end before the next one. */
  #keep(): void {
    void this.#store?.keepList("conversations", JSON.stringify([...this.#groups.values()].map((known) => {
      const { shown, count } = known;
      const unread = Math.min(shown.unread, Math.max(0, count - readCount(known, this.#read.get(shown.group))));
      return { ...known, readTo: undefined, shown: { ...shown, unread, unreadMentions: this.#mentions.unread(shown.group, shown.unreadMentions) } };
    })));
  }

  async #run(): Promise<void> {
    if (this.#running) return;
    this.#running = true;
    try {
      for (;;) {
        this.#pushedNames.clear();
        const session = this.#session();
        if (session === undefined || (!this.#allStale && this.#stale.size + this.#news.size === 0)) return;
        let pause = LIST_PAUSE_MS;
        try {
          if (this.#advanced === undefined && [...this.#news.keys()].some(this.#logOf)) {
            // If the module cannot be loaded now, the client asks.
            this.#advanced = await import("./open_row.ts").then(({ advanced }) => advanced, () => undefined);
          }
          // Only now: the answer before may have made the row computable.
          if (!this.#allStale) this.#takeNews();
          const before = this.#store && [...this.#groups.keys()];
          if (this.#allStale || this.#stale.size > 0) await (this.#answered = this.#allStale ? this.#askAll(session) : this.#askStale(session));
          this.#keep();
          if (before) forgetIfDeleted(session, before.filter((group) => !this.#groups.has(group)), (group) => void this.#store?.forget(group));
        } catch (error) {
          if (asError(error).code === LocalCode.Disconnected) return; // the next session calls `refresh`
          this.#hasFailed = true;
          pause = LIST_RETRY_MS;
        }
        await sleep(pause);
      }
    } finally {
      this.#running = false;
    }
  }

  /**
   * Reads the list. A server examines all conversations for each page that is sorted by time. So without a limit, only
   * a device that has nothing to show asks for such a page, and then reads all conversations in the order of their ids.
   */
  async #askAll(session: Session): Promise<void> {
    this.#allStale = false;
    this.#stale.clear();
    this.#news.clear();
    const gone = new Set(this.#groups.keys());
    let withheld = 0;
    try {
      const limit = this.#limit;
      let left = limit;
      let newestFirst = left < Infinity || (gone.size === 0 && !this.#hasFailed);
      let page: Uint8Array = new Uint8Array();
      for (let pages = 0; pages < LIST_PAGES; pages++) {
        const answer = await this.#ask(session, { page, newestFirst, limit: newestFirst ? Math.min(left, LIST_PAGE_GROUPS) : 0 });
        // Pinned conversations are on top, however old they are.
        const pinned = pages === 0 && answer.newestFirst && answer.next.length > 0 ? await this.#askPinned(session) : [];
        const groups = [answer, ...pinned].flatMap((one) => one.groups);
        this.#update(groups, this.#groups); // the user need not wait for the other pages
        if (limit !== this.#limit) return; // `setLimit` has asked for another list
        // An older server has answered in the order of ids, so the client needs all of its pages.
        ({ next: page, newestFirst } = answer);
        if (newestFirst && left === Infinity && (page.length > 0 || answer.missing)) {
          [page, newestFirst] = [new Uint8Array(), false];
          continue;
        }
        for (const { group } of groups) gone.delete(groupIdText(group));
        if (answer.missing || pinned.some((one) => one.missing)) gone.clear(); // their home may only be unreachable
        // A server leaves the withheld conversations out before it sorts, but has counted them for the Welcome.
        withheld = newestFirst ? (session.welcome.changed?.withheld ?? 0) : withheld + answer.withheld;
        left -= answer.groups.length;
        if (page.length === 0 || (newestFirst && left <= 0)) break;
      }
    } catch (error) {
      this.#allStale = true;
      throw error;
    }
    if (gone.size === 0 && this.#loaded && withheld === this.#withheld) return;
    this.#withheld = withheld;
    this.#loaded = true;
    for (const group of gone) this.#groups.delete(group);
    this.#show();
  }

  #askPinned(session: Session): Promise<Groups[]> {
    return allPages((page) => this.#ask(session, { page, newestFirst: true, filter: { pinned: true } }));
  }

  async #askStale(session: Session): Promise<void> {
    const asked = [...this.#stale].slice(0, NAMED_GROUPS);
    for (const group of asked) this.#stale.delete(group);
    try {
      const { groups } = await this.#ask(session, { groups: asked.map(groupIdBytes) });
      const before = new Map(this.#groups);
      for (const group of asked) this.#groups.delete(group); // the answer leaves out groups that the user has left
      this.#update(groups, before);
      // An older conversation fills the place of one that the user has left.
      if (before.size >= this.#limit && this.#groups.size < this.#limit) this.#allStale = true;
    } catch (error) {
      for (const group of asked) this.#stale.add(group);
      throw error;
    }
  }

  #ask(session: Session, wanted: MessageInitShape<typeof ListGroupsSchema>): Promise<Groups> {
    if (session.welcome.visitor) return Promise.resolve(create(GroupsSchema));
    return session.request({ case: "listGroups", value: { ...wanted, lastMessages: true, threads: true, unreadMentions: true } }, "groups");
  }

  /**
   * Adds groups. If the last message of one is missing, the one from `before` stays. If its head is missing too, the
   * home is unreachable, and the group's details and the user's settings also stay.
   */
  #update(groups: readonly GroupSummary[], before: ReadonlyMap<string, Known>): void {
    for (const summary of groups) {
      const now = withNames(knownOf(summary), (user) => this.#pushedNames.get(user));
      const { shown } = now;
      const known = before.get(shown.group);
      if (shown.last !== undefined || known === undefined) {
        this.#groups.set(shown.group, now);
        continue;
      }
      const { last, picture, data, key, others, muted, notify, pinned, hidden } = known.shown;
      const kept = summary.head === undefined ? { last, picture, data, key, others, muted, notify, pinned, hidden } : { last };
      const time = last === undefined && summary.head !== undefined ? now.time : known.time;
      this.#groups.set(shown.group, { ...now, shown: { ...shown, ...kept }, time, expires: known.expires ?? 0 });
    }
    for (const { group, head, threads } of groups) {
      const id = groupIdText(group);
      const log = head && this.#logOf(id);
      // A server with a full queue drops ThreadsChanged, and sends no Gap for it.
      if (log?.threads && countUnreadThreads(log.threads) !== threads) log.refreshThreads();
      this.#compute(id); // an open group can be further than the answer
    }
    this.#show();
  }

  /** Drops the last messages that have expired, also from the store, and waits for the next one. */
  #expire(): void {
    const now = this.#own.now();
    let [next, hasDropped] = [Infinity, false];
    for (const [group, known] of this.#groups) {
      if (!known.expires) continue;
      if (known.expires > now) {
        next = Math.min(next, known.expires - now, 60_000);
        continue;
      }
      this.#groups.set(group, { ...known, expires: 0, shown: { ...known.shown, last: undefined } });
      hasDropped = true;
      if (this.#logOf(group) !== undefined) queueMicrotask(() => this.advance(group)); // it may have an earlier one
    }
    if (hasDropped && this.#loaded) this.#keep();
    clearTimeout(this.#expiry);
    if (next < Infinity) this.#expiry = backgroundTimeout(() => this.#show(), next);
  }

  #show(): void {
    this.#expire();
    this.#list = [...this.#groups.values()].sort(inOrder).map((known) => {
      const { group } = known.shown;
      const conversation = conversationOf(known, this.#own, this.#read.get(group), this.#unsent.get(group), this.#mentions);
      const uncounted = this.#marked.uncounted(group, conversation.unreadFrom);
      if (uncounted === undefined) return conversation;
      const kept = this.#own.get(group);
      const skipped = uncounted.skipped.filter((seq) => !isHidden(kept, seq)).length;
      return { ...conversation, markedCount: Math.max(1, known.count - uncounted.before - hiddenUnread(kept, uncounted.before) - skipped) };
    });
    this.emit("change", this.#list);
  }
}
