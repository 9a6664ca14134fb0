/** Keeps a timeline complete: it resumes after a disconnect, takes new entries, and fetches the missing ones. */
import { create } from "@bufbuild/protobuf";
import { fullJitter, sleep } from "./backoff.ts";
import { isMessage, readEntry, type Entry } from "./entry.ts";
import { Code, FolkmootError, LocalCode, asError, protocolError } from "./errors.ts";
import type { ExpiringGroup } from "./expiry.ts";
import { ResumeSchema, type Activated, type Deliver, type GetOpening, type LogSlice, type Resume } from "./gen/folkmoot/v1/client_pb.ts";
import type { Floor, Head, SealedEntry } from "./gen/folkmoot/v1/entry_pb.ts";
import type { OpenOptions } from "./group_types.ts";
import { CATCH_UP_ENTRIES, CHAIN_TRIES, FETCH_TRIES, FIRST_PAGE, LARGE_PAGE, MESSAGES_AT_ONCE, PAGE, PAGE_MESSAGES, PUSHES_AHEAD, SCANNED_ENTRIES } from "./limits.ts";
import { pause } from "./platform/platform.ts";
import type { Session } from "./session.ts";
import { Timeline, batchOf, verifyOlder, type Batch } from "./timeline.ts";
import { fillsPage, isEvent } from "./view.ts";

/** `visibleFrom` of a member who has not been let into an encrypted conversation. */
const WAITING = 2 ** 52;

export interface SyncHooks {
  /** Called before each request for an `Opening`. Undefined: the group wants none. */
  opening(): Omit<GetOpening, "$typeName"> | undefined;
  activated(isResumed: boolean): void;
  wanted(): OpenOptions;
  /** Entries expire at another age than before. */
  periodChanged(): void;
  /** The timeline has new entries at its end. */
  appended(entries: readonly Entry[]): void;
  /** The timeline has older entries at its start. */
  prepended(entries: readonly Entry[]): void;
  /** The timeline has the latest edits from a run that it has skipped. `prepended` follows with their messages. */
  foundEdits(edits: readonly Entry[]): void;
  /** The timeline was cleared and is read again. */
  reset(): void;
  /** The server's log does not contain the timeline, for example after a restored backup. `reset` follows. */
  replaced(): void;
  /** The timeline has these entries now, as the server sent them. */
  keep(entries: readonly SealedEntry[]): void;
  /** Returns the entries before this seq from the local store. */
  kept(before: number, limit: number): Promise<readonly SealedEntry[]>;
  /** Returns the latest change of each of these messages from the local store. */
  keptChanges(from: number, to: number): Promise<readonly SealedEntry[]>;
  head(head: Head): void;
  error(error: FolkmootError): void;
  /** The server will not send this group. */
  refused(error: FolkmootError): void;
  random(): number;
  /** The group, for dropping the entries that expire. */
  readonly expiring: ExpiringGroup;
}

export class Sync {
  readonly timeline: Timeline;
  readonly #group: Uint8Array;
  readonly #hooks: SyncHooks;
  #session: Session | undefined;
  #target = 0;
  #visibleFrom = 1;
  #floor = 0;
  /** The last entry in the archive of the cluster. */
  archived = 0;
  /** The last entry that the server has deleted. */
  deleted: Floor | undefined;
  /** The age at which entries expire, in milliseconds; 0: at none. Undefined until a server has named it. */
  keepFor: number | undefined;
  /** The last entry that an earlier period has ended. The server may not have deleted it yet. */
  #expired = 0;
  #canExpire = false;
  #fetching = false;
  #older: Promise<boolean> | undefined;
  /** The timeline has got its first messages, or the client has given up looking for them. */
  #isFilled = false;
  #broken = 0;
  #askedToWatch = false;
  /** Pushed entries that wait for the page before them. */
  #ahead: Batch[] = [];

  constructor(group: Uint8Array, timeline: Timeline, hooks: SyncHooks) {
    this.#group = group;
    this.timeline = timeline;
    this.#hooks = hooks;
  }

  /** Returns the point from which the server continues to send entries. */
  resume(withOpening: boolean): Resume {
    const point = this.timeline.resume;
    const opening = withOpening ? this.#hooks.opening() : undefined;
    this.#askedToWatch = this.#hooks.wanted().watch === true;
    return create(ResumeSchema, {
      watch: this.#askedToWatch,
      group: this.#group,
      seq: BigInt(point?.seq ?? 0),
      chain: point?.chain ?? new Uint8Array(),
      ...(opening && { opening }),
    });
  }

  /** The seq of the oldest entry that this user can read. */
  get start(): number {
    return Math.max(1, this.#visibleFrom, this.#floor + 1);
  }

  /** Whether the timeline includes the oldest entry that this user can read. */
  get complete(): boolean {
    return this.timeline.started && this.timeline.first <= this.start;
  }

  get waitsForKeys(): boolean {
    return this.#visibleFrom >= WAITING;
  }

  /** Begins the timeline with the newest entries of the store. Returns false if they are damaged. */
  restore(entries: readonly SealedEntry[]): boolean {
    const [first] = entries;
    if (first === undefined || this.timeline.started) return true;
    try {
      const from = readEntry(first).seq;
      this.#hooks.appended(this.timeline.start({ from, to: from + entries.length - 1, entries, proven: true }));
      void this.fill();
      return true;
    } catch {
      return false;
    }
  }

  /** Begins the timeline again with the newest page. */
  readAgain(): void {
    const { tip } = this.timeline;
    this.reset();
    this.#want(tip);
  }

  /** Uses a new session. `activated` is the answer for this group in its Welcome, if there is one. */
  async attach(session: Session, activated?: Activated, withOpening = true): Promise<Activated | undefined> {
    this.#session = session;
    for (let attempt = 0; this.#session === session; attempt++) {
      try {
        activated ??= await session.request(
          { case: "activate", value: { groups: [this.resume(withOpening)] } }, "activated",
        );
        if (activated.error !== undefined) throw FolkmootError.fromWire(activated.error);
        break;
      } catch (thrown) {
        const error = asError(thrown);
        activated = undefined;
        if (error.code === LocalCode.Disconnected) return undefined;
        if (!this.#askedToWatch && this.#hooks.wanted().watch) continue; // the wish is newer than the request
        // A session ends its requests with its own error, such as an expired token.
        if (!error.temporary && session.alive) return void this.#hooks.refused(error);
        this.#hooks.error(error);
        if (!error.temporary) return undefined;
        await this.#wait(attempt, error);
      }
    }
    if (this.#session !== session || activated === undefined) return undefined;
    this.activated(activated);
    return activated;
  }

  /** Takes the server's position in the log. The server also sends it when it has lost the position of this client. */
  activated(activated: Activated): void {
    if (activated.error !== undefined) return this.#hooks.error(FolkmootError.fromWire(activated.error));
    if (!activated.resumed && this.timeline.resume !== undefined) {
      this.#target = this.#floor = 0;
      this.deleted = undefined;
      this.#ahead = [];
      this.#hooks.replaced();
      this.reset();
    }
    this.#visibleFrom = Number(activated.visibleFrom);
    const before = this.keepFor;
    this.keepFor = Number(activated.keepMs);
    this.#expired = Number(activated.expiredSeq);
    if (before !== undefined && before !== this.keepFor) this.#hooks.periodChanged();
    this.#see(activated.head);
    this.#hooks.activated(activated.resumed);
    this.#want(Number(activated.liveFrom));
  }

  /** Stops using the session, which has ended. */
  detach(): void {
    this.#session = undefined;
  }

  /** Takes pushed entries. */
  deliver(push: Deliver): void {
    if (this.waitsForKeys) return; // the next activation names the position
    const batch: Batch = {
      from: Number(push.covers?.from ?? 0n), to: Number(push.covers?.to ?? 0n), entries: push.entries,
    };
    if (this.#append(batch)) return;
    if (this.#ahead.length < PUSHES_AHEAD) this.#ahead.push(batch);
    this.#want(batch.to);
  }

  /** The server skipped entries, or reports a newer head: fetch the missing entries. */
  behind(head: Head | undefined): void {
    this.#see(head);
    this.#want(Number(head?.seq ?? 0n));
  }

  /** Fetches the page before the first entry, and further ones if it has few messages. Returns whether there may be more. */
  loadOlder(limit = PAGE): Promise<boolean> {
    return this.#loadMessages(Math.min(limit, PAGE_MESSAGES), limit, SCANNED_ENTRIES);
  }

  /** Gives a new timeline its first messages, if its newest entries are mostly events, edits, recalls and replies. */
  async fill(): Promise<void> {
    for (let attempt = 0; ; attempt++) {
      while (this.#older !== undefined) await this.#older.catch(() => {});
      const { entries, started, room } = this.timeline;
      if (this.#isFilled || !started) return;
      const session = this.#session;
      // Events may take half of the page, or one leave would cost each viewer of a room a second, larger one.
      const events = Math.min(entries.filter(isEvent).length, PAGE_MESSAGES / 2);
      const wanted = Math.min(PAGE_MESSAGES - entries.filter(fillsPage).length - events, room);
      const most = SCANNED_ENTRIES - entries.length;
      try {
        let hasMore = wanted <= 0 || most <= 0 || (await this.#loadMessages(wanted, Math.min(PAGE, room), most));
        for (let before = Infinity; hasMore && this.timeline.lacksShown && this.timeline.first < before; ) {
          before = this.timeline.first;
          hasMore = await this.#loadMessages(1, LARGE_PAGE, LARGE_PAGE);
        }
        // Without a session, only the store was read. After a reset, the new first page begins again.
        this.#isFilled = (hasMore || this.complete) && this.timeline.started;
        return;
      } catch (thrown) {
        const error = asError(thrown);
        if (session?.alive !== true) return; // the next session continues
        if (!error.temporary) return this.#hooks.error(error);
        await this.#wait(attempt, error);
      }
    }
  }

  /** Loads pages, the first one of `limit` entries, until they have `wanted` messages or `most` entries. */
  #loadMessages(wanted: number, limit: number, most: number): Promise<boolean> {
    const load = async (): Promise<boolean> => {
      const end = this.timeline.first;
      for (let size = limit, left = most; ; size = LARGE_PAGE) {
        const before = this.timeline.first;
        if (!(await this.#loadOlder(Math.min(size, left)))) return false;
        const { entries, first, started } = this.timeline;
        const older = entries.filter(({ seq }) => seq < end);
        left = most - older.length;
        if (!started || first >= before || older.filter(fillsPage).length >= wanted || left <= 0) return true;
      }
    };
    return (this.#older ??= load().finally(() => (this.#older = undefined)));
  }

  async #loadOlder(limit: number): Promise<boolean> {
    if (!this.timeline.started || this.complete) return false;
    const before = this.timeline.first;
    const [oldest] = this.timeline.entries;
    // Replies are not skipped, because applications count the unread ones in the view.
    const run = oldest?.seq === before ? Number(oldest.header.skippableEdits) : 0;
    const end = run < PAGE ? before : Math.max(before - run, this.start + 1);
    const hasSkipped = end < before || this.timeline.skipped.length > 0;
    /** Adds a page that ends before `end`, with the latest changes of its messages. */
    const prepend = (batch: Batch, verified: readonly Entry[], changes: readonly SealedEntry[]): readonly Entry[] => {
      if (this.timeline.first !== before) return [];
      const entries = this.timeline.prepend({ ...batch, to: before - 1 }, verified);
      if (entries.length === 0) return entries;
      if (end < before) this.timeline.skipped.push({ from: end, to: before - 1 });
      if (changes.length > 0) this.#hooks.foundEdits(this.timeline.addSkipped(changes.map((one) => readEntry(one))));
      return entries;
    };
    const kept = await this.#hooks.kept(end, limit);
    if (kept.length > 0 && this.timeline.first === before) {
      try {
        const batch = { from: end - kept.length, to: end - 1, entries: kept, proven: true };
        const changes = hasSkipped ? await this.#hooks.keptChanges(batch.from, batch.to) : [];
        this.#hooks.prepended(prepend(batch, await verifyOlder(batch, pause), changes));
        return !this.complete;
      } catch {
        // The store has another history. The pages of the server replace it.
      }
    }
    const session = this.#session;
    if (session === undefined) return false;
    const slice = await this.#history(session, { before: end, limit, backward: true });
    const batch = batchOf(slice);
    const verified = await verifyOlder(batch, pause);
    const changes = hasSkipped ? await this.#latestChanges(session, verified.filter(isMessage).map(({ header }) => header.seq)) : [];
    if (!this.timeline.started || this.timeline.first !== before) return !this.complete;
    if (slice.gone && slice.entries.length === 0) this.#floor = before - 1;
    if (batch.to !== end - 1) return !this.complete;
    const entries = prepend(batch, verified, changes);
    if (slice.gone || batch.from > batch.to) this.#floor = this.timeline.first - 1;
    if (entries.length > 0) {
      // These come first: the store must not have a message without its latest edit.
      for (const change of changes) if (readEntry(change).seq <= (this.timeline.skipped[0]?.to ?? 0)) this.#hooks.keep([change]);
      this.#hooks.keep(slice.entries);
      this.#hooks.prepended(entries);
    }
    return !this.complete;
  }

  /** The latest edit or the recall of each of these messages. */
  async #latestChanges(session: Session, seqs: readonly bigint[]): Promise<SealedEntry[]> {
    if (seqs.length === 0) return [];
    const asked = seqs.slice(-MESSAGES_AT_ONCE);
    const { entries: [oldest], changes, more } = await session.request({ case: "getMessages", value: { group: this.#group, seqs: asked } }, "messages");
    // Of too many bytes, the server sends the newest messages.
    const missing = more && oldest ? Math.max(0, asked.indexOf(readEntry(oldest).header.seq)) : 0;
    return [...(await this.#latestChanges(session, seqs.slice(0, seqs.length - asked.length + missing))), ...changes];
  }

  /** Drops the entries that have expired, now and later. `added` are new in the timeline. */
  expire(added: readonly Entry[]): void {
    this.#canExpire ||= !!(this.keepFor || this.deleted || this.#expired) || added.some(({ header }) => header.eraseAtMs > 0n);
    if (!this.#canExpire) return;
    // If the module cannot be loaded now, the next entry tries again.
    import("./expiry.ts").then(({ expireGroup }) => expireGroup(this.#hooks.expiring, Math.max(Number(this.deleted?.seq ?? 0), this.#expired), this.keepFor), () => {});
  }

  #see(head: Head | undefined): void {
    if (head === undefined) return;
    if (Number(head.floor?.seq) > Number(this.deleted?.seq ?? 0)) this.deleted = head.floor;
    this.#floor = Math.max(this.#floor, Number(this.deleted?.seq ?? 0));
    this.archived = Number(head.archived?.seq ?? 0);
    this.expire([]);
    this.#hooks.head(head);
  }

  #want(seq: number): void {
    if (this.waitsForKeys) return;
    this.#target = Math.max(this.#target, seq);
    if (!this.#fetching) void this.#catchUp();
  }

  /** Returns false if entries are missing or the chain does not match. Fetching then finds the reason. */
  #append(batch: Batch): boolean {
    try {
      const outcome = this.timeline.append(batch);
      if (outcome.gap) return false;
      this.#appended(batch, outcome.entries);
      return true;
    } catch {
      return false;
    }
  }

  async #catchUp(): Promise<void> {
    this.#fetching = true;
    let tries = 0;
    let refused = 0;
    try {
      for (;;) {
        const session = this.#session;
        if (session === undefined || tries >= FETCH_TRIES) return;
        if (this.timeline.started && this.timeline.tip >= this.#target) return void this.fill();
        const before = this.timeline.started ? this.timeline.tip : -1;
        try {
          await this.#page(session);
          this.#broken = refused = 0;
          // Entries that still do not follow are on the next page.
          const ahead = this.#ahead;
          this.#ahead = [];
          ahead.every((batch) => this.#append(batch));
        } catch (thrown) {
          const error = asError(thrown);
          if (error.code === LocalCode.Disconnected || this.#session !== session) {
            if (this.#session === undefined || this.#session === session) return;
            continue; // there is a new session
          }
          if (error.code === LocalCode.Chain || error.code === Code.Gone) {
            this.#hooks.error(error);
            this.reset();
            if (++this.#broken >= CHAIN_TRIES) return;
            await this.#wait(tries++, error);
          } else if (error.temporary) {
            // New messages do not wait for the archive: begin again with the newest page.
            if (this.timeline.started && this.timeline.tip < this.archived) this.reset();
            // The server is busy, or the group's home is unreachable: try again until it works.
            await this.#wait(refused++, error);
          } else {
            return this.#hooks.error(error);
          }
          continue;
        }
        if (this.timeline.started && this.timeline.tip > before) tries = 0;
        else await this.#wait(tries++);
      }
    } finally {
      this.#fetching = false;
    }
  }

  /** Fetches the newest page for an empty timeline, otherwise the page after its last entry. */
  async #page(session: Session): Promise<void> {
    const missing = this.timeline.started ? this.#target - this.timeline.tip : 0;
    const skips = this.#hooks.wanted().stayAtEnd && missing > FIRST_PAGE;
    if (!skips && missing > CATCH_UP_ENTRIES) this.reset();
    if (skips || !this.timeline.started) {
      if (this.#target === 0) {
        this.timeline.start({ from: 1, to: 0, entries: [] });
        return;
      }
      const slice = await this.#history(session, { before: this.#target + 1, limit: FIRST_PAGE, backward: true });
      if (this.#session !== session) return;
      const batch = batchOf(slice);
      if (batch.from < 1 || batch.to < batch.from) return;
      if (this.timeline.started) this.reset(); // only now, so that the screen is never empty
      if (slice.gone) this.#floor = Math.max(this.#floor, batch.from - 1);
      this.#appended(batch, this.timeline.start(batch));
      return;
    }
    const after = this.timeline.tip;
    // The protocol has no forward page after seq 0: ask for the page that ends before an entry.
    const slice = await (after === 0
      ? this.#history(session, { before: Math.min(this.#target, PAGE) + 1, limit: PAGE, backward: true })
      : this.#history(session, { after, limit: PAGE }));
    // The timeline was cleared while the page was under way, so the page is useless.
    if (this.#session !== session || !this.timeline.started) return;
    if (slice.gone) throw FolkmootError.of(Code.Gone);
    const batch = batchOf(slice);
    if (batch.to < batch.from) return;
    const outcome = this.timeline.append(batch);
    if (outcome.gap) throw protocolError(`it sent a page from ${batch.from} instead of ${after + 1}`);
    this.#appended(batch, outcome.entries);
  }

  #appended(batch: Batch, entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    this.#hooks.keep(batch.entries);
    this.#hooks.appended(entries);
    // Only the answer to an activation has the period within the limits of the operator.
    if (this.#session && entries.some(({ settings }) => (settings?.keepFor ?? settings?.keepMessages) !== undefined)) void this.attach(this.#session, undefined, false);
  }

  async #history(session: Session, { after = 0, before = 0, limit = PAGE, backward = false }): Promise<LogSlice> {
    const value = { group: this.#group, after: BigInt(after), before: BigInt(before), limit, backward };
    const slice = await session.request({ case: "history", value }, "log");
    this.#see(slice.head);
    return slice;
  }

  /** Empties the timeline. */
  reset(): void {
    this.timeline.reset();
    this.#isFilled = false;
    this.#hooks.reset();
  }

  #wait(attempt: number, error?: FolkmootError): Promise<void> {
    const ms = Math.max(error?.retryAfterMs ?? 0, fullJitter(attempt, this.#hooks.random));
    return sleep(ms);
  }
}
