/** One group: its timeline, outgoing messages, read cursors and members. */
import { dataToWire, type AppData } from "./app_data.ts";
import { Bots, type SlashCommand } from "./bots.ts";
import { forgetIfDeleted } from "./deleted_groups.ts";
import type { Entry } from "./entry.ts";
import { Code, FolkmootError, ignorable } from "./errors.ts";
import { whenOpen } from "./first_session.ts";
import type { Activated, Bump, Deliver, Gap, GroupInfo, GroupProfile, Opening, Resume, RowsChanged, Tentative } from "./gen/folkmoot/v1/client_pb.ts";
import type { Presences } from "./gen/folkmoot/v1/watch_pb.ts";
import type { Signals } from "./gen/folkmoot/v1/live_pb.ts";
import type { Responses } from "./gen/folkmoot/v1/responses_pb.ts";
import { Role, type Head } from "./gen/folkmoot/v1/entry_pb.ts";
import { isEncrypted, userIdText } from "./ids.ts";
import { DELIVERY_GROUP, FIRST_PAGE, STAY_AT_END_ENTRIES } from "./limits.ts";
import { Media } from "./media.ts";
import { keepResponses } from "./kept_responses.ts";
import { GroupOutbox } from "./group_outbox.ts";
import { changeOwn, leaveOutHidden } from "./group_own.ts";
import { GroupLive } from "./group_live.ts";
import type { LiveOptions } from "./group_requests.ts";
import { GroupRows } from "./group_rows.ts";
import { LiveSettings, changeToWire, type GroupSettings, type SettingsChange } from "./group_settings.ts";
import type { GroupHead, OpenOptions, OwnChange, QueuedPost, TextEdit } from "./group_types.ts";
import type { IncomingMessage, IncomingOptions } from "./incoming/types.ts";
import { Invites } from "./invites.ts";
import { Moderation } from "./moderation.ts";
import type { OpenLog } from "./open_row.ts";
import { GroupOpening } from "./opening.ts";
import type { Item } from "./outbox_items.ts";
import type { Outgoing } from "./outbox_records.ts";
import type { NewPacket } from "./packets.ts";
import { checkPost, forwardedCopies, newMessageOf, toForward, withUploads, type Forwarded } from "./posts.ts";
import { ReadPosition } from "./read_position.ts";
import { ResponseRequests } from "./response_requests.ts";
import { Roster, type Cursor, type Member } from "./roster.ts";
import { clearedTo, type Notice } from "./own_values.ts";
import { PresenceWatch } from "./presence.ts";
import type { Session } from "./session.ts";
import { Settings } from "./settings.ts";
import type { Store } from "./store/store.ts";
import { Sync } from "./sync.ts";
import { TentativeMessages } from "./tentative.ts";
import { Threads } from "./threads.ts";
import { UnreadCount } from "./unread.ts";
import { Timeline } from "./timeline.ts";
import { View, type Message } from "./view.ts";

export class Group extends GroupLive {
  /** Shows which members are online or typing. */
  readonly presence: PresenceWatch;
  readonly moderation: Moderation;
  /** Links and other invitations, and users who ask to join. */
  readonly invites: Invites;
  /** Webhooks that post into the group, and the commands of its bots. */
  readonly bots: Bots;
  /** Uploads files and reads those of messages. */
  readonly media: Media;
  /** The threads that this user follows, in a group that counts them apart. */
  readonly threads: Threads;
  /** As `client.incoming`, for this group. It throws if the user is no member, or no longer one. */
  readonly incoming: (options?: IncomingOptions) => AsyncGenerator<IncomingMessage, void>;
  /** @internal */
  readonly opening: GroupOpening;
  /** @internal */
  readonly outbox: GroupOutbox;
  readonly #timeline: Timeline;
  readonly #sync: Sync;
  readonly #position: ReadPosition;
  readonly #responses: ResponseRequests;
  readonly #settings: Settings;
  readonly #live: LiveSettings;
  #unread = new UnreadCount();
  /** The draft and the notices that the application knows. */
  #draft = "";
  #notices: readonly Notice[] = [];
  readonly #roster = new Roster(() => this.me);
  readonly #rows: GroupRows;
  readonly #tentative = new TentativeMessages();
  readonly #store: Store | undefined;
  readonly #changed: () => void;
  readonly #advanced: () => void;
  /** Resolves when the group has its messages and its draft from the store. */
  readonly restored: Promise<void>;
  #view: View | undefined;
  #session: Session | undefined;
  /** Why this group will have no further session. */
  #stopped: FolkmootError | undefined;
  #head: GroupHead = { seq: 0, count: 0, atAll: 0 };
  #lost: FolkmootError | undefined;
  /** The server does not send the entries of this group in this session. */
  #outside = false;

  /** Use `Folkmoot.group` instead. */
  constructor(bytes: Uint8Array, options: LiveOptions, incoming: Group["incoming"]) {
    super(bytes, options);
    this.incoming = incoming;
    this.#store = options.store;
    this.#timeline = new Timeline(options.maxEntries);
    this.outbox = new GroupOutbox(this.id, options.outbox, this.#timeline);
    // The list of conversations has no row for a watched group.
    this.#changed = () => this.watching || options.changed();
    this.#advanced = () => this.watching || options.advanced();
    this.presence = new PresenceWatch(bytes, options.random, () => this.emit("presence", this.presence.people));
    this.media = new Media(this.id, options.media);
    // A caller expects its own change in the next `settings()`, and the push can be later.
    const changing = (): Session => (this.opening.outdate("settings"), this.need());
    this.moderation = new Moderation(bytes, changing, this.outbox);
    this.invites = new Invites(bytes, changing, options.changed);
    this.bots = new Bots(bytes, () => this.need(), (path) => new URL(options.media.access.base() ?? "").origin + path);
    this.threads = new Threads(this.id, options.threadMarks, this.outbox, () => this.#timeline.tip, () => this.mayWatch);
    this.#sync = new Sync(bytes, this.#timeline, {
      appended: (entries) => this.#appended(entries),
      prepended: (entries) => {
        this.#view?.prepend(entries);
        this.#sync.expire(entries);
        if (this.#view !== undefined) this.#responses.ask(entries[0]?.seq ?? 1, entries.at(-1)?.seq ?? 0);
        this.outbox.saw(entries, this.me);
        this.emit("older", entries);
      },
      foundEdits: (edits) => this.#view?.prepend(edits),
      reset: () => {
        this.#responses.forgetOpening();
        this.#view?.restart();
        this.emit("reset", undefined);
      },
      replaced: () => {
        this.#forgetHistory();
        options.replaced();
      },
      opening: () => (isEncrypted(bytes) ? undefined : this.opening.asking()),
      activated: options.activated,
      wanted: () => this.wanted,
      periodChanged: options.changed,
      head: (head) => this.#sawHead(head),
      keep: (entries) => void (this.watching || this.#store?.keep(this.id, entries)),
      kept: async (before, limit) => (await this.#store?.page(this.id, before, limit)) ?? [],
      keptChanges: async (from, to) => (await this.#store?.latestChanges(this.id, from, to)) ?? [],
      error: (error) => this.emit("error", error),
      refused: (error) => this.#setLost(error),
      expiring: {
        id: this.id, store: this.#store, now: () => this.options.own.now(), entries: () => this.entries,
        drop: (seqs) => (this.#unread.expire(this.entries, seqs), this.#timeline.drop(seqs), this.#view?.drop(seqs), this.threads.refresh()),
      },
      random: options.random,
    });
    this.#rows = new GroupRows(bytes, this.#roster, {
      session: () => this.need(),
      info: ({ me, head }) => {
        if (this.me !== undefined) this.#roster.member(this.me, me); // the member list of a large group may lack it
        this.#settings.saw(me?.self);
        if (head !== undefined) this.#sawHead(head);
      },
      membersChanged: () => this.emit("members", this.members),
      cursorsChanged: () => this.emit("cursors", this.cursors),
    });
    this.#position = new ReadPosition(this.id, this.outbox, this.#roster, this.#timeline, options.mentionMarks, {
      me: () => this.me, moved: () => this.emit("cursors", this.cursors), isAway: options.isAway,
      accepted: (hasCount) => (hasCount ? options.accepted() : options.advanced()),
      mayWatch: () => this.mayWatch, row: options.row,
      refused: (me) => void this.#rows.cursors([me]).catch(() => {}),
    });
    this.#responses = new ResponseRequests(bytes, options.random, this.#timeline, () => this.#view);
    this.#settings = new Settings(bytes, { session: () => this.need(), read: () => this.info(), changed: options.set });
    this.#live = new LiveSettings(bytes, (settings) => this.emit("settings", settings));
    this.opening = new GroupOpening(this.#live, this.threads, this.#responses);
    this.on("cursors", (cursors) => {
      const own = cursors.get(this.me ?? "");
      if (own !== undefined) options.read(own);
    });
    this.on("members", () => this.#rows.readIfShrunk());
    let tried: number | undefined;
    // A watcher was added, or has joined elsewhere. That news can overtake the answer which says that it is a watcher.
    const activateAsMember = (): void => {
      const joined = this.members.get(this.me ?? "")?.joined;
      if (joined === undefined) tried = undefined;
      if (!this.watching || joined === tried || this.#session === undefined) return;
      tried = joined;
      this.attach(this.#session);
    };
    this.on("members", activateAsMember);
    this.on("watching", (watching) => (watching ? activateAsMember() : options.changed()));
    this.restored = Promise.all([this.#restore(), this.options.own.restored]).then(() => {});
  }

  /** The loaded messages as users see them, with edits and recalls applied. */
  get view(): View {
    if (this.#view === undefined) {
      this.#view = new View();
      if (!this.options.own.isKnown || this.options.own.get(this.id).hidden.length > 0) leaveOutHidden(this.options.own, this.id, this.#view);
      this.#view.append(this.#timeline.entries, this.#timeline.first);
      this.outbox.fill(this.#view);
      void this.restored.then(() => this.#store && keepResponses(this.#store, this.id, this.view)); // they need their messages
      this.#responses.askNewest(this.#head.seq);
      this.growIn(this.#view);
    }
    return this.#view;
  }
  /** The loaded part of the log, oldest first. It lacks only expired entries, and overwritten edits if there are hundreds. */
  get entries(): readonly Entry[] {
    return this.#timeline.entries;
  }
  /** Seq and chain value of the newest entry in the timeline; undefined before the first page. */
  get tip(): { readonly seq: number; readonly chain: Uint8Array } | undefined {
    return this.#timeline.resume;
  }
  /** Whether the timeline includes the oldest entry that this user can read. */
  get complete(): boolean {
    return this.#sync.complete || (this.#timeline.started && clearedTo(this.options.own.get(this.id)) >= this.#timeline.first - 1);
  }
  /** Whether a message is in the archive, where it takes no reaction and no pin. */
  isArchived(seq: number): boolean {
    return seq <= this.#sync.archived;
  }
  /** @internal The first seq that this user can read, and the age at which entries expire. */
  readonly bounds: () => [number, number | undefined] = () => [Math.max(this.#sync.start, clearedTo(this.options.own.get(this.id)) + 1), this.#sync.keepFor];
  get head(): GroupHead {
    return this.#head;
  }
  /** Messages of this client and its other tabs that are not in the timeline yet, oldest first. */
  get outgoing(): readonly Outgoing[] {
    return this.outbox.messages;
  }
  /** Messages of other users in this region that are not committed yet, ordered by time. They have no seq. */
  get tentative(): readonly Entry[] {
    return this.#tentative.list;
  }
  /** How far users have read, by user id. */
  get cursors(): ReadonlyMap<string, Cursor> {
    return this.#roster.cursors;
  }
  /** The last message that has reached a device of each user, in groups of up to 20. `cursors` can be further. */
  get delivered(): ReadonlyMap<string, number> {
    return this.#roster.delivered;
  }
  /** Members by user id. Unless `hasAllMembers`, these are only some of them: use `findMembers`. */
  get members(): ReadonlyMap<string, Member> {
    return this.#roster.members;
  }
  /** False until `members` is read. Above 200 members, only `refreshMembers` reads them, and at most 2,000. */
  get hasAllMembers(): boolean {
    return this.members.size >= (this.memberCount ?? Infinity);
  }
  /** Number of members; undefined until the client knows it. */
  get memberCount(): number | undefined {
    return this.#roster.count;
  }
  /** Why the server does not send this group: the user is no member, or 1,000 others are open (`invalid`). It clears when that changes; for a watcher, within five minutes. */
  get lost(): FolkmootError | undefined {
    return this.#lost;
  }
  /** Id of this user; undefined before the first connection. */
  get me(): string | undefined {
    const user = this.#session?.welcome.user;
    return user === undefined || user.length === 0 ? this.options.user() : userIdText(user);
  }
  /** Seq up to which this user has read on any device; undefined until a server has told it, or a read mark has moved it. */
  get readTo(): number | undefined {
    return this.#position.isKnown || this.#position.isMarked ? this.#position.cursor?.seq ?? 0 : undefined;
  }
  /** Number of unread messages. Unlike `client.conversations`, it counts recalled ones that are older than `entries`. */
  get unread(): number {
    if (this.watching) return 0;
    const read = Math.max(this.#position.cursor?.count ?? 0, Number(this.#sync.deleted?.count ?? 0));
    return this.#unread.between(read, this.#head.count, this.entries, this.options.own.get(this.id));
  }

  /** What the user has written and not sent, on any device. It survives a reload if the client has a store. */
  get draft(): string {
    return this.options.own.draft(this.id);
  }

  /** The lines that only this user sees, oldest first. */
  get notices(): readonly Notice[] {
    return this.options.own.get(this.id).notices.filter((notice) => notice.until > this.options.own.now());
  }

  /**
   * Queues a message. The messages are sent in the order of the calls, in all tabs. `mentions` are user ids, `replyTo` is the seq of
   * the message that this one answers, and `thread` that of the first message of its thread. If the client has stopped,
   * or too many messages wait, the result has the state `failed`.
   */
  send(text: string, options: Omit<QueuedPost, "text"> = {}): Outgoing {
    const [message, uploads] = withUploads(newMessageOf(text, options), options.files, this.media);
    return this.outbox.send(message, options.handoverId, uploads);
  }
  /** The commands of the bots that serve this group. Sending `/` and the name of one runs it: nobody sees that message. */
  commands(): Promise<readonly SlashCommand[]> {
    return this.bots.commands();
  }
  /** As `send`, but the text is optional. Throws a TypeError if no server would take the message. */
  post(message: QueuedPost): Outgoing {
    checkPost(message);
    return this.send(message.text ?? "", message);
  }

  /**
   * Sends a red packet with money from the account of this user. It waits for a connection like a message, and is paid
   * once. Resolves with the seq of its message. Rejects with `too_large` if the account contains less.
   */
  async sendPacket(packet: NewPacket): Promise<number> {
    return this.outbox.resultOf(this.post({ packet }));
  }

  /**
   * Changes the text of any message of this user, and keeps its kind, data and files. It waits for a connection like a message.
   * Resolves with the seq of the edit, or with that of a later one with the same options, which replaces it while it waits.
   */
  async editText(seq: number, text: string, { unfinished, ...options }: TextEdit & Pick<QueuedPost, "unfinished"> = {}): Promise<number> {
    return this.outbox.add({ kind: "edit", seq, text, options, unfinished }).done;
  }

  /**
   * Forwards a message with its files to up to 5 groups, but only to one if it was forwarded 5 times before. The copy
   * does not name this group, and the author only if you add `author` with a name. A poll begins again there. An encrypted
   * conversation needs the message that the user saw, not its seq.
   */
  async forward(message: Forwarded, ...to: readonly Group[]): Promise<readonly Outgoing[]> {
    const copies = await forwardedCopies(await toForward(this, message), this.media, to, typeof message === "number" ? undefined : message.author);
    return copies.map(({ group, post }) => group.post(post));
  }

  /**
   * Resolves when this group has nothing left to send: no message, reaction or read position waits for a server.
   * Without a connection, that can take long.
   */
  async flush(): Promise<void> {
    await Promise.all([this.outbox.flush(), this.requestQueue.flush()]);
  }

  /** Sends a failed message again. */
  retry(outgoing: Outgoing): void {
    this.outbox.with("retry", outgoing);
  }
  /** Lets a message that `isHeldUp` pass the earlier ones. */
  sendNow(outgoing: Outgoing): void {
    this.outbox.with("sendNow", outgoing);
  }
  /** Removes a failed message. */
  discard(outgoing: Outgoing): void {
    this.outbox.with("discard", outgoing);
  }
  /**
   * Removes a message that waits or has failed, and recalls it if an attempt has arrived. Returns false if a server has
   * confirmed it. A red packet or a command for a bot (a text that begins with "/") cannot be recalled. If it may have been
   * sent, which a client with a store can never rule out, it is removed and fails with `outcome_unknown`, and the result is false.
   */
  cancel(outgoing: Outgoing): boolean {
    return this.outbox.with("cancel", outgoing);
  }

  /**
   * Keeps what the user is writing. The other devices get it some seconds after the last change, if it has at most 4 KiB.
   * If the user writes on two devices at once, both texts are kept. Sending a message does not delete it: set an empty
   * text then.
   */
  setDraft(text: string): void {
    this.#draft = text;
    this.options.own.write(this.id, text);
  }

  /** Deletes all current messages for this user, on all devices. Nobody else notices. */
  async clear(): Promise<void> {
    if (this.#head.seq === 0) await this.info();
    this.options.own.take(await this.requestQueue.keep({ clearTo: BigInt(this.#head.seq) }));
  }

  /** @internal The user keeps something else about this group. */
  kept(hidden: boolean): void {
    if (hidden && this.#view !== undefined) leaveOutHidden(this.options.own, this.id, this.#view);
    if (this.#draft !== this.draft) this.emit("draft", (this.#draft = this.draft));
    const { notices } = this.options.own.get(this.id);
    if (this.#notices === notices) return;
    this.#notices = notices;
    this.emit("notices", this.notices);
  }

  /**
   * Adds a reaction of this user to a message, or removes it if `on` is false. Resolves when a server has accepted this,
   * however long a connection takes. With a store, it survives a reload. The view shows it at once, and takes it back if it fails.
   */
  async react(seq: number, emoji: string, on: boolean = true): Promise<void> {
    await this.outbox.add({ kind: "reaction", seq, emoji, on }).done;
  }
  /** As `react`, but also after `closeGroup`. */
  async queueReaction(seq: number, emoji: string, on: boolean = true): Promise<void> {
    await this.outbox.add({ kind: "reaction", seq, emoji, on }, true).done;
  }

  /**
   * Votes in the poll of a message: `choices` replace the earlier vote of this user, and an empty list withdraws it.
   * Resolves and rejects like `react`.
   */
  async vote(seq: number, choices: readonly number[]): Promise<void> {
    await this.outbox.add({ kind: "vote", seq, choices: [...choices] }).done;
  }

  /**
   * Reads the settings that are the same for all members. While the group is open, "settings" reports changes.
   * With `cached`, the first call just after the opening needs no request. A change that it misses follows as that event.
   */
  async settings({ cached = false }: { cached?: boolean } = {}): Promise<GroupSettings> {
    if (this.#session === undefined) await whenOpen(this.need()); // its activation can bring them
    return (cached ? await this.opening.settings() : undefined) ?? this.#live.read(this.need());
  }

  /** The settings as this client knows them; undefined before `settings()`. */
  get knownSettings(): GroupSettings | undefined {
    return this.#live.known;
  }

  /** Changes settings of the group. Resolves when a server has accepted this. Rejects after 30 seconds without success. */
  async set(change: SettingsChange): Promise<void> {
    await this.#refreshSettings(this.requestQueue.add({ case: "changeSettings", value: { group: this.idBytes, change: changeToWire(change) } }, "sent"));
  }

  /** Replaces your own data of the group: at most 1 KiB as JSON; null removes it. For admins. Resolves and rejects like `set`. */
  async setData(data: AppData | null): Promise<void> {
    await this.#refreshSettings(this.requestQueue.add({ case: "setGroupData", value: { group: this.idBytes, data: dataToWire(data) } }, "sent"));
  }

  async #refreshSettings(change?: Promise<unknown>): Promise<void> {
    await change?.finally(() => this.opening.outdate("settings")); // also after a failure, the change may have arrived
    this.#changed();
    // A group that is not open gets no news of the change.
    if (this.#live.known !== undefined && this.#session !== undefined) await this.#live.read(this.#session).catch(() => {});
  }

  /**
   * Changes settings of this user for the group. Those that you leave out stay as they are. `mutedFor` turns off
   * notifications for this time, in milliseconds; `muted` does it without an end, or turns them on again.
   * `folder` has at most 32 characters; an empty one takes the group out of its folder. `unreadFrom` goes with `markedUnread`.
   */
  setOwn(change: OwnChange): Promise<void> {
    return changeOwn(this.options.own, this.requestQueue, this.#settings, this.id, change);
  }

  /** Loads `limit` older entries, and more until 50 are messages outside of threads, at most 5,000. Returns whether there may be more. Rejects with a FolkmootError. */
  loadOlder(limit?: number): Promise<boolean> {
    return this.complete ? Promise.resolve(false) : this.#sync.loadOlder(limit);
  }

  /**
   * Marks the entries up to `seq` and their mentions as read, by default all of the timeline. `readTo`, `unread` and the conversations change at once.
   * Resolves when a server has accepted this, even if the client has to reconnect first. With a store, the mark survives a reload.
   */
  markRead(seq: number = this.tip?.seq ?? 0): Promise<void> {
    return ignorable(this.#position.mark(seq));
  }

  /**
   * As `markRead`, for a screen that shows new messages. In a large group,
   * the server learns it some seconds later, or when the user turns away or the group is closed.
   * With `keepMentions`, the mentions stay unread until `markMentionsSeen` names them.
   */
  markSeen(seq: number = this.tip?.seq ?? 0, { keepMentions = false }: { keepMentions?: boolean } = {}): void {
    void ignorable(this.#position.mark(seq, { canWait: true, keepsMentions: keepMentions }));
  }

  /**
   * Marks the mentions in these messages or replies as read, and moves no read position. Pass all that are on the screen:
   * only unread mentions cause a request. It finds those of edits and of older messages in `client.conversations`.
   */
  markMentionsSeen(seqs: readonly number[]): void {
    this.#position.seenMentions(seqs);
  }

  /** Reads how far these users have read. Without `users`, it reads the cursors of all members of a small group. */
  async refreshCursors(users: readonly string[] = []): Promise<ReadonlyMap<string, Cursor>> {
    await this.#rows.cursors(users);
    return this.#roster.cursors;
  }

  /** Reads the member list again, up to 2,000 members. */
  async refreshMembers(): Promise<ReadonlyMap<string, Member>> {
    await this.info();
    await this.#rows.members();
    return this.#roster.members;
  }

  /** Reads the name, kind, number of members and home region of the group. */
  info(): Promise<GroupInfo> {
    return this.#rows.info();
  }

  /** @internal */
  addedToOutbox(item: Item): void {
    this.outbox.added(item, this.#view);
    this.threads.marked(item);
    if (item.record.kind === "mark") this.#position.showWaiting();
  }

  /** @internal */
  changedInOutbox(item: Item): void {
    this.outbox.changed(item, this.#view);
    if (item.record.kind === "message") this.emit("outbox", this.outgoing);
  }

  /** Begins the timeline with the newest entries of the store. */
  async #restore(): Promise<void> {
    if (this.#store === undefined) return;
    await this.#store.open();
    // If they are damaged, the server has all of them.
    if (!this.#sync.restore(await this.#store.page(this.id, undefined, FIRST_PAGE))) void this.#store.forget(this.id);
  }

  /** Forgets all positions in the log: the server's log may be shorter, and each of them only grows. */
  #forgetHistory(): void {
    void this.#store?.forget(this.id);
    this.#unread = new UnreadCount();
    this.#head = { seq: 0, count: 0, atAll: 0 };
    this.#roster.clear();
    this.#position.forget();
    this.#live.forgetVersion();
  }

  /** @internal Tries again if the session had too many groups for this one. Returns whether it does. */
  takeFreePlace(): boolean {
    if (!this.#outside || this.#lost?.code !== Code.Invalid || this.#session === undefined) return false;
    this.#outside = false;
    this.attach(this.#session);
    return true;
  }

  /** @internal The user has been let in, or messages of the timeline can be opened now. */
  gotKeys(readsAgain: boolean): void {
    if (this.#sync.waitsForKeys && this.#session !== undefined) this.attach(this.#session);
    if (readsAgain) this.#sync.readAgain();
  }

  /** @internal Forgets what the store of another user had. */
  forget(): void {
    this.#sync.reset();
  }

  /** @internal */
  report(error: FolkmootError): void {
    this.emit("error", error);
  }

  /** @internal */
  resumePoint(withOpening: boolean): Resume {
    return this.#sync.resume(withOpening);
  }

  /** @internal What the list of conversations needs to compute the row of this group. Undefined: it has to ask. */
  openLog(isBlocked: OpenLog["isBlocked"]): OpenLog | undefined {
    const own = this.members.get(this.me ?? "");
    if (!this.#computesRow || own === undefined || this.#session === undefined || this.#outside || !this.#position.isKnown) return undefined;
    const { followed, loaded } = this.threads;
    return {
      ...this.#live.current, me: own.user, isAdmin: own.role >= Role.ADMIN, entries: this.entries, threads: loaded ? followed.values() : undefined,
      after: this.#sync.complete ? 0 : this.#timeline.first - 1, tip: this.#timeline.tip, readTo: this.readTo ?? 0, keepFor: this.#sync.keepFor ?? 0,
      refreshThreads: () => this.threads.refresh(), isBlocked,
    };
  }

  /** @internal */
  override want(options: OpenOptions): void {
    const retries = options.watch && !this.wanted.watch && this.#outside;
    super.want(options);
    if (options.stayAtEnd) this.#timeline.limit(STAY_AT_END_ENTRIES);
    if (retries && this.#session !== undefined) this.attach(this.#session);
  }

  /** @internal Uses a new session. */
  attach(session: Session, activated?: Activated): void {
    super.want({ watch: session.welcome.visitor });
    // While the home is unreachable, the attempts go on, and the questions of the application must not wait for them.
    let stop = (): void => {};
    const failed = new Promise((resolve) => (stop = this.on("error", resolve)));
    this.opening.activating(Promise.race([this.#attach(session, activated), failed]).finally(stop));
  }

  async #attach(session: Session, activated: Activated | undefined): Promise<void> {
    if (this.#store !== undefined) await this.restored;
    if (this.#stopped) return;
    this.#session = session;
    this.#outside = false;
    this.requestQueue.attach(session);
    this.#tentative.clear(); // the server sends them again
    const answer = await this.#sync.attach(session, activated);
    if (this.#session !== session) return;
    this.outbox.checkedIn = answer && session;
    this.#outside = answer === undefined;
    // A node could put plain texts into the `Opening` of an encrypted conversation.
    if (answer !== undefined) void this.#readState(session, answer, isEncrypted(this.idBytes) ? undefined : answer.opening);
  }

  /** Reads what the log and the `Opening` do not contain, after the server has activated the group. */
  async #readState(session: Session, answer: Activated, opening?: Opening): Promise<void> {
    const { started } = this.#timeline;
    this.setActive(session, answer);
    this.#setLost(undefined);
    if (this.#sync.waitsForKeys) this.#changed(); // no entry tells the list of this group
    if (!answer.watching) this.presence.attach(session);
    this.opening.take(session, this.#head.seq, opening, answer.watching);
    if (this.me !== undefined) this.#roster.cursor(this.me, answer.cursor);
    this.#position.isKnown = !answer.watching;
    this.#position.showWaiting(); // until now, the user may have been a watcher
    const read = this.#rows.activated(opening?.info, opening?.admins ?? [], started, answer.watching);
    this.emit("cursors", this.#roster.cursors);
    if (started && this.#computesRow) this.#advanced();
    await read;
    this.emit("cursors", this.#roster.cursors);
  }

  /** A request for the row notes a delivery in a small group. Only the gate knows which line an encrypted one may show. */
  get #computesRow(): boolean {
    return (this.memberCount ?? 0) > DELIVERY_GROUP && !isEncrypted(this.idBytes);
  }

  /** @internal Stops using the session, which has ended. */
  detach(): void {
    this.#session = undefined;
    this.setActive();
    this.opening.doubt();
    this.outbox.checkedIn = undefined;
    this.requestQueue.detach();
    this.#responses.detach();
    this.threads.attach(undefined);
    this.presence.detach();
    this.#sync.detach();
  }

  /** @internal Handles a message that the server sent for this group without a request. */
  push(body: { case: string; value: unknown }): void {
    switch (body.case) {
      case "activated": {
        const answer = body.value as Activated;
        this.#sync.activated(answer);
        if ((!answer.resumed || answer.watching !== this.watching) && answer.error === undefined && this.#session !== undefined) void this.#readState(this.#session, answer);
        return;
      }
      case "deliver":
        return this.#sync.deliver(body.value as Deliver);
      case "gap":
        this.opening.doubt();
        this.threads.refresh();
        this.missedPieces(Number((body.value as Gap).head?.seq ?? 0));
        void this.#refreshSettings(); // a Gap also stands for a dropped ProfileChanged
        return this.#sync.behind((body.value as Gap).head);
      case "bump":
        // Only members receive bumps, so this user has become a member.
        if ((this.#outside || this.watching) && this.#session !== undefined) return this.attach(this.#session);
        return this.#sync.behind((body.value as Bump).head);
      case "rowsChanged": {
        const { rows } = body.value as RowsChanged;
        const changed = this.#roster.rows(rows);
        this.#settings.rows(rows, this.me);
        const applicants = this.#live.current.value?.applicants;
        this.#live.rows(rows);
        // A request to join makes no entry, and an open group gets no bump.
        const mayBeAdmin = (this.members.get(this.me ?? "")?.role ?? Role.ADMIN) >= Role.ADMIN;
        if (mayBeAdmin && this.#live.current.value?.applicants !== applicants) this.#advanced();
        if (changed.cursors) this.emit("cursors", this.#roster.cursors);
        if (changed.members && this.#computesRow) this.#advanced();
        if (changed.members) this.emit("members", this.#roster.members);
        return;
      }
      case "responsesChanged":
        return this.#responses.pushed(body.value as Responses);
      case "scheduledChanged":
        this.opening.outdate("nothingScheduled");
        return this.emit("scheduled", undefined);
      case "threadsChanged":
        return this.threads.refresh();
      case "profileChanged":
        this.#live.profile(body.value as GroupProfile);
        return this.#computesRow ? this.#advanced() : undefined;
      case "presenceChanged":
        return this.presence.told(body.value as Presences);
      case "signals":
        return this.takeSignals(body.value as Signals);
      case "tentative":
        this.#tentative.take(body.value as Tentative, this.outgoing);
        return this.emit("tentative", this.tentative);
      case "accessLost":
        this.#setLost(FolkmootError.of((body.value as { code: number }).code));
    }
  }

  #setLost(why: FolkmootError | undefined): void {
    this.#outside = why !== undefined;
    if (why?.code === Code.NotFound && this.#session && (this.#store || this.entries.length > 0)) {
      forgetIfDeleted(this.#session, [this.id], () => {
        this.#forgetHistory();
        this.#sync.reset();
      });
    }
    if (why !== undefined) this.loseAccess(why, () => this.#outside && this.#session && this.attach(this.#session));
    if (why?.code !== this.#lost?.code) this.emit("lost", (this.#lost = why));
    if (why !== undefined) this.emit("error", why);
  }

  /** @internal Stops this group for good. The outbox goes on, and all else that waits for a session fails with `why`. */
  shut(why: FolkmootError): void {
    this.#stopped = this.outbox.refusal = why;
    this.outbox.hurry(true);
    this.detach();
    this.requestQueue.close(why);
  }

  /** @internal */
  protected loaded(seq: number): Message | undefined {
    return this.#view?.get(seq);
  }

  /** @internal */
  protected need(): Session {
    if (this.#stopped !== undefined) throw this.#stopped;
    return this.#session ?? this.options.need();
  }

  #appended(entries: readonly Entry[]): void {
    let members = false;
    let told = false;
    let read = false;
    for (const entry of entries) {
      told = this.#tentative.committed(entry) || told;
      members = this.#roster.entry(entry) || members;
      const own = entry.sender !== "" && entry.sender === this.me;
      if (entry.mentions.includes(this.me ?? "") || entry.answers === this.me) this.opening.outdate("inbox");
      // A sender has read everything before the message. The server sends no cursor for this.
      if (entry.header.countable && !entry.header.scheduled && (own || this.#roster.cursors.has(entry.sender))) {
        read = this.#roster.cursor(entry.sender, entry) || read;
      }
    }
    const last = entries.at(-1);
    if (last !== undefined && last.seq > this.#head.seq) {
      this.#head = { seq: last.seq, count: last.count, atAll: last.atAll };
    }
    this.outbox.saw(entries, this.me);
    const begins = this.#view?.messages.length === 0;
    this.#view?.append(entries, this.#timeline.first);
    this.#sync.expire(entries);
    if (begins) this.#responses.askNewest(this.#head.seq);
    this.threads.appended(entries);
    this.#position.showWaiting();
    this.#advanced();
    this.emit("entries", entries);
    if (told) this.emit("tentative", this.tentative);
    this.emit("head", this.#head);
    if (members) this.emit("members", this.#roster.members);
    if (read) this.emit("cursors", this.#roster.cursors);
  }

  #sawHead(head: Head): void {
    if (Number(head.seq) <= this.#head.seq) return;
    this.#head = { seq: Number(head.seq), count: Number(head.count), atAll: Number(head.atAll) };
    this.emit("head", this.#head);
  }
}
