/** The client: it keeps one session open, reconnects after failures, and holds the groups. */
import { Background } from "./background.ts";
import { atMost, fullJitter, Sleeper } from "./backoff.ts";
import { beginsCall } from "./calls/summary.ts";
import { carrierSockets } from "./carriers.ts";
import { fillList, openOutbox, outboxOf } from "./client_outbox.ts";
import { ClientRequests } from "./client_requests.ts";
import type { ClientState, ConnectOptions } from "./client_types.ts";
import { EdgeFinder, EdgeList } from "./edges.ts";
import { Contacts } from "./contacts.ts";
import { Conversations } from "./conversations.ts";
import type { Encryption } from "./encryption/types.ts";
import type { Entry } from "./entry.ts";
import { Code, FolkmootError, LocalCode, asError, canSucceedLater, closedError, disconnected, noEncryption } from "./errors.ts";
import { Faces } from "./faces.ts";
import { FirstSession, whenOpen } from "./first_session.ts";
import { Gate } from "./gate.ts";
import type { Activated, Bump, EdgeInfo, Hello, Welcome } from "./gen/folkmoot/v1/client_pb.ts";
import { Group } from "./group.ts";
import type { OpenOptions } from "./group_types.ts";
import { helloOf, resumePoints, visitHello } from "./hello.ts";
import { groupIdBytes, groupIdText, isDirect, isEncrypted, newDevice, selfGroupBytes, setRandomSource, userIdText } from "./ids.ts";
import type { InboxPage } from "./inbox.ts";
import type { IncomingHost, NewsListener } from "./incoming/host.ts";
import type { IncomingMessage, IncomingOptions } from "./incoming/types.ts";
import { BACKOFF_CAP_MS, CARRIER_DEADLINE_MS, CONNECT_DEADLINE_MS, SIGN_OUT_FLUSH_MS, SIGN_OUT_PUSH_MS, TOKEN_PATIENCE_MS } from "./limits.ts";
import { partsOf } from "./invites.ts";
import { Media, MediaKeys } from "./media.ts";
import { mediaBase } from "./media_http.ts";
import { isSelfGroup } from "./moderator_notice.ts";
import type { GroupOpening } from "./opening.ts";
import type { Outbox } from "./outbox.ts";
import { ASKED, type Finisher } from "./outbox_records.ts";
import { Own } from "./own.ts";
import { isHidden } from "./own_values.ts";
import { People } from "./people.ts";
import { browserPlatform } from "./platform/browser.ts";
import type { Platform } from "./platform/platform.ts";
import { Push } from "./push.ts";
import { Reports } from "./reports.ts";
import { Session, isUnexplained, reachesNode, type PushBody, type Reply, type ReplyCase, type RequestShape, type SocketConstructor } from "./session.ts";
import type { SharedNews } from "./shared_news.ts";
import { OtherClusterError, StoreOwner } from "./store/owner.ts";
import type { Store } from "./store/store.ts";
import { Tabs } from "./tabs.ts";
import { MentionMarks } from "./mention_marks.ts";
import { ThreadMarks } from "./thread_marks.ts";
import { laterTokens, newToken } from "./token.ts";

/** Milliseconds that a session must last before the client reconnects without a longer wait. */
const SETTLED_MS = 5_000;
/** Number of tokens that the server may reject in a row before the client stops. */
const TOKEN_TRIES = 5;
/** A server recognizes a repeated answer by its user, device and id. So all runs of a bot are one device, on any machine. */
const BOT_DEVICE = 0x626f74n;

export class Folkmoot extends ClientRequests {
  /** Resolves when the client is connected for the first time. Rejects if the server refuses this client. */
  readonly ready: Promise<Welcome>;
  /** The best nodes for this client, the best one first, if it finds them by itself (`cluster`). */
  edges: readonly EdgeInfo[] = [];
  /** The names of users, and the friends of this user. */
  readonly people: People;
  /** Notifications for this device while the user has no session in use. */
  readonly push: Push;
  /** Reports to the moderators, and their notices. */
  readonly reports: Reports = new Reports(() => this.need());
  readonly #options: ConnectOptions;
  readonly #platform: Platform;
  readonly #background: Background;
  readonly #random: () => number;
  readonly #edges: EdgeList;
  readonly #finder: EdgeFinder;
  readonly #groups = new Map<string, Group>();
  /** The open groups, the one that `group` has returned last at the end. */
  readonly #used = new Set<Group>();
  readonly #streams: IncomingHost["streams"] = new Map();
  readonly #host: IncomingHost;
  readonly #kept: Own;
  readonly #faces = new Faces((faces) => (this.#conversations?.renamed(faces), this.emit("faces", faces)));
  readonly #marks = { threadMarks: new ThreadMarks(), mentionMarks: new MentionMarks() };
  readonly #outbox: Outbox;
  readonly #first = new FirstSession();
  readonly #gate: Gate | undefined;
  /** Resolves when the outbox has what earlier visits have left. */
  readonly #storeOpened: Promise<void>;
  /** @internal */
  readonly addToDraft = (group: string, text: string): Promise<void> => this.#kept.addToDraft(group, text);
  /** @internal */
  protected readonly ownState = (): Own => this.#kept;
  #device: bigint;
  readonly #owner: StoreOwner;
  /** The latest attempt to unlock the store. */
  #unlocking: Promise<unknown> = Promise.resolve();
  #tabs: Tabs | undefined;
  #sharedNews: Promise<SharedNews> | undefined;
  #conversations: Conversations | undefined;
  #session: Session | undefined;
  /** The session whose handshake began last. */
  #opening: Session | undefined;
  /** The carrier of the last session. */
  #Socket: SocketConstructor | undefined;
  #state: ClientState = "connecting";
  #isAway = false;
  #isVisitor = false;
  #error: FolkmootError | undefined;
  readonly #media: MediaKeys;
  /** Address of the node of the current session. */
  #url: string | undefined;
  /** The token of the last connection. */
  #lastToken: string | undefined;
  #changedSince: Uint8Array = new Uint8Array();
  readonly #sleeper = new Sleeper();

  private constructor(options: ConnectOptions) {
    super(options.random);
    this.#options = options;
    this.#host = {
      options, streams: this.#streams, session: () => this.#session, stopped: () => this.#stopped(),
      isClosed: () => this.#state === "closed", on: (event, listener) => this.on(event, listener),
      hides: (group, seq) => this.hides(group, seq), report: (error) => this.emit("error", error),
    };
    this.#owner = new StoreOwner(options.store, options.user);
    this.#platform = options.platform ?? browserPlatform;
    setRandomSource(this.#platform.fillRandom.bind(this.#platform));
    this.#random = options.random ?? Math.random;
    this.#edges = new EdgeList(options.urls ?? [], options.cluster, this.#platform);
    this.#finder = new EdgeFinder(this.#edges, this.#random, (edges) => this.emit("edges", (this.edges = edges)));
    this.#device = options.device ?? (options.positions === undefined ? newDevice() : BOT_DEVICE);
    this.#gate = options.encryption && new Gate({
      options, platform: this.#platform, session: () => this.#session, device: () => this.#device, leads: () => this.#tabs?.leads !== false,
      report: (error) => this.emit("error", error), readLists: () => (this.#kept.readAgain(), this.people.contacts.readAgain()),
      hides: (group, seq) => this.hides(group, seq),
      gotKeys: (id, readsAgain) => (this.#groups.get(id)?.gotKeys(readsAgain), this.#conversations?.gotKeys(id, readsAgain)),
    });
    this.people = new People(() => this.need(), new Contacts(options.store, this.#random), this.#faces, (group) => this.media(group));
    this.push = new Push(() => this.need());
    this.#kept = new Own(options.store, (group, hidden, joinRefusal) => {
      this.#conversations?.kept(group, hidden);
      this.#groups.get(group)?.kept(hidden);
      if (isSelfGroup(group)) this.#showNotices(group);
      if (joinRefusal) this.emit("joinRefusals", this.joinRefusals);
    }, (body) => this.#gate?.open(body));
    void this.#owner.verdict.then((isOwner) => isOwner || this.#kept.leaveStore());
    this.#outbox = outboxOf(options.store, {
      groups: this.#groups, ...this.#marks, list: () => this.#conversations, random: this.#random,
      leads: () => this.#tabs?.leads !== false, serves: (group) => this.#gate !== undefined || !isEncrypted(group),
      // If the group was open before, the server answered that there is no such group. Ask again.
      joined: (group) => this.#session && this.#groups.get(group)?.attach(this.#session),
      emit: (name, event) => this.emit(name, event), upload: (group, file, about) => this.media(group).upload(file, about),
    });
    this.#media = new MediaKeys({
      base: () => (this.#session === undefined || this.#url === undefined ? undefined : mediaBase(this.#url)),
      // Nodes recognise a visitor only by the token of the session.
      token: async (renew) => (this.#isVisitor && (this.#tabs?.visitorToken ?? this.#session?.token)) || ((renew ? undefined : this.#lastToken) ?? this.#token()),
      random: this.#random,
    });
    this.#background = new Background({
      flush: () => this.#flushAll(),
      sleep: () => {
        this.#session?.goodbye();
        this.#opening?.end(disconnected("the app is in the background"));
        options.store?.pause();
      },
      wake: () => {
        options.store?.resume();
        this.reconnectNow();
        this.#session?.check();
      },
    });
    this.ready = new Promise((resolve, reject) => {
      this.on("welcome", resolve);
      this.on("state", (state) => {
        if (state === "refused" || state === "closed") reject(this.#error ?? closedError());
      });
    });
    this.ready.catch(() => {}); // applications can listen to `state` instead
    this.#storeOpened = this.#openStore();
  }

  /** Makes a client, which connects in the background. You can open groups and send messages at once. */
  static connect(options: ConnectOptions): Folkmoot {
    const client = new Folkmoot(options);
    const stop = client.#platform.watch({
      check() {
        if (client.#mayNotConnect()) return;
        client.reconnectNow();
        client.#session?.check();
        client.#finder.look();
      },
      inFront(isInFront) {
        client.#setAway(!isInFront);
        client.#background.inFront(isInFront);
      },
      away: (isAway) => client.#setAway(isAway),
    });
    void client.#run().finally(stop);
    return client;
  }

  get state(): ClientState {
    return this.#state;
  }
  /**
   * Whether the user has turned away: the page is hidden or has had no input for 3 minutes, or the app is in the background.
   * Mark nothing as read then, or the user gets no push notification about it.
   */
  get away(): boolean {
    return this.#isAway;
  }

  /** The time by the server's clock, in milliseconds since 1970. Before the first connection, by that of the device. */
  now(): number {
    return this.#kept.now();
  }
  /** Id of this device. */
  get device(): bigint {
    return this.#device;
  }
  /** The store that the application has passed. */
  get store(): Store | undefined {
    return this.#options.store;
  }
  /** The last error of the connection. */
  get error(): FolkmootError | undefined {
    return this.#error;
  }
  /** The server's greeting: cluster, region, node and user id. Undefined while disconnected. */
  get welcome(): Welcome | undefined {
    return this.#session?.welcome;
  }

  /** Whether the token names groups to watch, and no user. False before the first connection. */
  get isVisitor(): boolean {
    return this.#isVisitor;
  }

  /** The conversations of this user, with their last lines and unread counts. */
  get conversations(): Conversations {
    if (this.#conversations === undefined) {
      const { contacts } = this.people;
      const logOf = (id: string) => this.#groups.get(id)?.openLog((sender) => !isDirect(id) && contacts.get(sender).blocked);
      this.#conversations = new Conversations(() => this.#session, this.#options.store, this.#kept, logOf, this.#marks.mentionMarks);
      contacts.on("change", (list) => this.#conversations?.blocked(list.filter(({ blocked }) => blocked).map(({ user }) => user)));
      fillList(this.#conversations, this.#outbox);
    }
    return this.#conversations;
  }

  /**
   * Reads the mentions of this user, the answers to their messages and the threads that they follow: all unread ones, and
   * some others of the latest conversations. Call it again when the counts in `conversations` change.
   * With `cached`, it does not ask about a group that had no items when it was opened a moment ago.
   */
  async inbox({ cached = false }: { cached?: boolean } = {}): Promise<InboxPage> {
    const session = await whenOpen(this.need());
    const [{ readInbox }] = await Promise.all([import("./inbox.ts"), this.conversations.whenLoaded()]);
    const isEmpty = (id: string) => (cached ? this.openingOf(id)?.hasEmptyInbox() : undefined);
    return readInbox({ session, ...this.#marks, own: this.#kept, isEmpty, conversations: this.conversations });
  }

  /** The keys of this user, their devices, and who can read a conversation. Rejects without the option `encryption`. */
  async encryption(): Promise<Encryption> {
    if (this.#gate === undefined) throw noEncryption();
    return (await this.#gate.engine()).encryption;
  }

  /** @internal */
  openingOf(group: string): GroupOpening | undefined {
    return this.#groups.get(group)?.opening;
  }

  /** @internal Whether the user has deleted this message for themselves. */
  hides(group: string, seq: number): boolean {
    return isHidden(this.#kept.get(group), seq);
  }

  /**
   * Gives each new message of others, from all groups: at least once, and in the order of its group. It opens no group.
   * A message is finished when the loop asks for the next one. The client needs `positions` or a `store` to remember
   * that. The loop waits through lost connections, ends with `close`, and throws if the server refuses the client.
   */
  incoming(options: IncomingOptions = {}): AsyncGenerator<IncomingMessage, void> {
    return this.#incoming(options);
  }

  async *#incoming(options: IncomingOptions, only?: string): AsyncGenerator<IncomingMessage, void> {
    const { readIncoming } = await import("./incoming.ts");
    yield* readIncoming(this.#host, options, only);
  }

  #showNotices(selfGroup: string): void {
    this.reports.take(this.#kept.get(selfGroup).moderatorNotices ?? [], this.now());
  }

  #streamOf(group: string): NewsListener | undefined {
    if (this.#groups.get(group)?.watching) return undefined; // a stream would search the list after each entry
    return this.#streams.get(group) ?? this.#streams.get(undefined);
  }

  /** Opens a group, whose timeline stays up to date until `closeGroup`. Beyond 1,000, it is `lost` until another one closes. */
  group(id: string, wanted: OpenOptions = {}): Group {
    const bytes = groupIdBytes(id);
    let group = this.#groups.get(id);
    if (group === undefined) {
      const { maxEntries, store } = this.#options;
      group = new Group(bytes, {
        maxEntries, random: this.#random, store, own: this.#kept, media: this.#media, host: this.#host, user: () => this.#owner.user,
        changed: () => this.#conversations?.touch(id), advanced: () => this.#conversations?.advance(id), read: (cursor) => this.#conversations?.read(id, cursor),
        set: (own) => this.#conversations?.set(id, own), replaced: () => this.#replaced(id), ...this.#marks,
        outbox: this.#outbox, need: () => this.need(), activated: (isResumed) => this.#gate?.tell((engine) => engine.activated(id, isResumed)),
        isAway: () => this.#isAway, accepted: () => this.#conversations?.accepted(id), row: () => this.#conversations?.list.find((one) => one.group === id),
      }, (options = {}) => this.#incoming(options, id));
      // No push names the entries from just before an activation.
      group.on("head", ({ seq }) => this.#streamOf(id)?.heard(id, seq));
      group.on("watching", () => this.#streamOf(id)?.heard(id));
      const { threads } = group;
      threads.on("change", (followed) => threads.loaded && this.#conversations?.threads(id, followed.values()));
      const opened = group;
      const rings = (entry: Entry): boolean => beginsCall(entry) && entry.mentions.includes(opened.me ?? "");
      group.on("entries", (entries) => entries.filter(rings).forEach(({ time }) => this.emit("called", { group: id, time })));
      this.#groups.set(id, group);
      group.want(wanted);
      if (this.#session !== undefined) group.attach(this.#session);
      const stopped = this.#stopped();
      if (stopped !== undefined) group.shut(stopped);
      this.emit("opened", id);
    }
    group.want(wanted);
    this.#used.delete(group);
    this.#used.add(group);
    return group;
  }

  /** The server has another history of a group. If an operator has restored a backup, the user's lists are older too. */
  #replaced(group: string): void {
    this.#conversations?.replaced(group);
    for (const marks of Object.values(this.#marks)) marks.discard(group);
    this.#outbox.replaced(group);
    this.#kept.readAgain();
    this.people.contacts.readAgain();
  }

  /** Closes a group, which then receives no more entries. What waits in the outbox still leaves. */
  closeGroup(id: string): void {
    const group = this.#groups.get(id);
    if (group === undefined) return;
    this.#groups.delete(id);
    this.#used.delete(group);
    this.#gate?.tell((engine) => engine.trees.deactivated(id));
    group.shut(closedError("this group was closed"));
    this.#outbox.covered(id);
    if (this.#tabs?.uses(id) === true) return;
    void this.#session?.deactivate([groupIdBytes(id)]).then(() => {
      this.#streamOf(id)?.heard(id); // an entry of this moment causes neither a push nor a bump
      for (const other of this.#groups.values()) if (other.takeFreePlace()) break;
    });
  }

  /** Deactivates the groups that were closed while Hello was under way. Without this, they would cause no bumps. */
  #dropClosed(session: Session, activated: readonly Activated[]): void {
    const isUsed = (group: string): boolean => this.#groups.has(group) || this.#tabs?.uses(group) === true;
    const closed = activated.filter((a) => a.error === undefined && !isUsed(groupIdText(a.group)));
    if (closed.length > 0) session.deactivate(closed.map((a) => a.group));
  }

  /** Joins an open group, and opens it. Existing members can call it too. It waits for a connection like a message. */
  async joinGroup(id: string, nick: string): Promise<Group> {
    groupIdBytes(id); // throws for a wrong id
    await this.#outbox.add(id, { kind: "join", nick }).done;
    return this.group(id);
  }

  /**
   * Joins a group with a link, and opens it. If its admins decide who joins, this asks them with a reason of at most 200
   * bytes, and resolves with undefined. Without a nick, this user has the same name as elsewhere. It waits like `joinGroup`.
   */
  async joinBy(link: string, nick = "", reason = ""): Promise<Group | undefined> {
    const id = groupIdText(partsOf(link).group);
    return (await this.#outbox.add(id, { kind: "join", nick, link, reason }).done) === ASKED ? undefined : this.group(id);
  }

  /** Sets the function that completes what was queued with `unfinished`, in this visit or an earlier one. */
  readonly finishWith = (finisher: Finisher): void => this.#outbox.finishWith(finisher);

  /** Reads files of a group that need not be open, such as its picture. */
  media(group: string): Media {
    return new Media(group, this.#media);
  }

  /** Leaves a group, after all that waits in it, and closes it. It waits for a connection like a message. */
  async leaveGroup(id: string): Promise<void> {
    groupIdBytes(id); // throws for a wrong id
    this.#outbox.hurry(id, true);
    await this.#outbox.add(id, { kind: "leave" }).done;
    this.closeGroup(id);
  }

  /** Sends any request of the protocol, once. Rejects with a FolkmootError. */
  async request<K extends ReplyCase>(request: RequestShape, expect: K): Promise<Reply<K>> {
    // The hits of the store do not wait for a connection.
    if (request.case === "search" && this.store && this.#error) throw this.#stopped() ?? disconnected("not connected now");
    return this.need().request(request, expect);
  }

  /** @internal */
  protected get hasEncryption(): boolean {
    return this.#gate !== undefined;
  }

  /** @internal */
  protected mediaAccess(): MediaKeys["access"] {
    return this.#media.access;
  }

  /** @internal */
  protected need(): Session {
    const stopped = this.#stopped();
    if (stopped !== undefined) throw stopped;
    return this.#session ?? this.#first.standIn();
  }

  /** The reason why this client will never connect again, if there is one. */
  #stopped(): FolkmootError | undefined {
    if (this.#state === "closed") return closedError();
    return this.#state === "refused" ? this.#error : undefined;
  }

  /** Whether this client is closed, or sleeps in the background. */
  #mayNotConnect(): boolean {
    this.#background.checkTime();
    return this.#state === "closed" || this.#background.isAsleep;
  }

  #setAway(isAway: boolean): void {
    if (isAway) for (const group of this.#groups.values()) group.outbox.hurry(true);
    if (isAway === this.#isAway) return;
    this.#isAway = isAway;
    this.#reportAway();
    this.emit("away", isAway);
  }

  /** A session is in use if any of its tabs is. */
  #isSessionAway(): boolean {
    return this.#isAway && this.#tabs?.isInUse !== true;
  }

  #reportAway(): void {
    this.#session?.setAway(this.#isSessionAway());
  }

  /** Reconnects at once if the client is waiting to reconnect. In the background of a phone, it goes on waiting. */
  reconnectNow(): void {
    this.#sleeper.wake();
  }

  /** As `group.flush`, for all that this client has to send. Without a connection, that can take long. */
  async flush(): Promise<void> {
    // A store that the latest attempt has not unlocked has nothing that this client may send.
    if (this.#owner.isAwaited) await Promise.race([this.#storeOpened, this.#unlocking.catch(() => {})]);
    if (!this.#owner.isAwaited || this.#outbox.groups.length > 0) await this.#flushAll();
  }

  async #flushAll(): Promise<void> {
    await this.#storeOpened;
    const groups = [...this.#groups.values()].map((group) => group.flush());
    await Promise.all([this.#kept.saveNow(), this.#conversations?.flush(), ...this.#outbox.groups.map((id) => this.#outbox.flush(id)), ...groups]);
  }

  /**
   * Sends what waits for up to 10 seconds, ends this device's push notifications, closes the client in all tabs, and deletes
   * its store and its keys. It rejects and deletes nothing while `isRecoveryKeyUnsaved`, or if it cannot tell who owns the
   * store. The store of another user stays.
   */
  async signOut(): Promise<void> {
    await atMost(SIGN_OUT_FLUSH_MS, this.#flushAll());
    const { isAwaited, isForeign } = this.#owner;
    if (isForeign && this.#error?.name === "wrong_store") return this.close();
    if (isAwaited || isForeign) throw disconnected("the client cannot tell whose store this is, so it has deleted nothing; `store.delete()` deletes it anyway");
    const engine = await this.#gate?.engine();
    await engine?.checkRecoveryKey();
    await atMost(SIGN_OUT_PUSH_MS, this.push.remove());
    this.#tabs?.signOut();
    this.close();
    await Promise.all([engine?.eraseKeys(), this.store?.delete()]);
  }

  /** Disconnects and closes all groups. The client cannot be used again. */
  close(): void {
    if (this.#state === "closed") return;
    this.#set("closed");
    for (const group of this.#groups.values()) group.shut(closedError());
    this.#outbox.close(closedError());
    this.#first.fail(closedError());
    this.#groups.clear();
    this.#used.clear();
    this.#session?.goodbye();
    this.#session = undefined;
    this.#tabs?.close();
    this.#background.cancel();
    this.#sleeper.wake();
  }

  async #token(): Promise<string> {
    const token = (this.#lastToken = await newToken(this.#options.token));
    await this.#owner.recognize(token);
    return token;
  }

  #hello(token: string): Hello {
    // They may have changed during the absence. At `#begin`, those that came with the Welcome would go too.
    this.#faces.known.clear();
    return helloOf(this.#options, this.#edges.follows, resumePoints(this.#groups.values(), this.#used), {
      token, device: this.#device, changedSince: this.#changedSince, away: this.#isSessionAway(), own: this.#kept.asking(), contacts: this.people.contacts.asking(),
      keys: this.#gate?.asksForKeys() ?? false,
    });
  }

  /** Starts a session over the first carrier that works. Returns undefined if this client was closed or fell asleep meanwhile. */
  async #open(url: string, Sockets: readonly SocketConstructor[], knownToken?: string): Promise<Session | undefined> {
    // Get the token before connecting: the server closes connections that send no Hello in time.
    const token = knownToken ?? (await this.#token());
    // While the store is locked, the session only asks who the user is.
    const onlyAsks = this.#owner.isAwaited;
    // They continue after what the store has.
    if (!onlyAsks) await Promise.all([...this.#groups.values(), this.#kept, this.people.contacts].map(({ restored }) => restored));
    let failure: unknown;
    for (const Socket of Sockets) {
      if (this.#mayNotConnect()) return undefined;
      const deadline = Sockets.length === 1 ? CONNECT_DEADLINE_MS : CARRIER_DEADLINE_MS;
      const hooks = { gate: this.#gate, edges: this.#edges, push: (body: PushBody) => void (onlyAsks || this.#push(body)), opening: (session: Session) => (this.#opening = session) };
      try {
        const session = await Session.open(Socket, url, () => (onlyAsks ? visitHello(token, this.#device) : this.#hello(token)), hooks, deadline);
        if (this.#tabs?.leads === false && Socket !== this.#tabs.Socket && this.#state !== "closed") {
          session.goodbye();
          failure = disconnected("another tab leads now");
          break;
        }
        this.#Socket = Socket;
        this.#url = url;
        this.#owner.check(session);
        if (!this.#mayNotConnect()) return session;
        session.goodbye();
        return undefined;
      } catch (error) {
        const { code } = asError(error);
        if (code !== LocalCode.Disconnected && code !== Code.Deadline) throw error; // the node refuses this client
        // The carriers usually fail for the same reason. Node's WebSocket hides it, but its `fetch` tells it.
        if (failure === undefined || isUnexplained(failure)) failure = error;
      }
    }
    throw failure;
  }

  /** The carriers for the next attempt. Others than the first one are tried only if no node can be reached over it. */
  async #carriers(failures: number): Promise<readonly SocketConstructor[]> {
    if (this.#tabs?.leads === false) return [this.#tabs.Socket];
    const { carriers, WebSocket } = this.#options;
    const wanted = carriers ?? (WebSocket === undefined ? this.#platform.carriers : ["websocket" as const]);
    const all = await carrierSockets(wanted, async () => WebSocket ?? this.#platform.webSocket());
    const isBlocked = failures >= this.#edges.all.length || (this.#Socket !== undefined && this.#Socket !== all[0]);
    return isBlocked ? all : all.slice(0, 1);
  }

  /** Uses a session until it ends, and replaces it without an outage where it can. Returns the last one and why it ended. */
  async #serve(session: Session): Promise<[Session, FolkmootError]> {
    for (;;) {
      this.#begin(session);
      const next = await Promise.race([session.ended, ...this.#replacements(session)]);
      this.#session = undefined;
      if (next instanceof FolkmootError) this.#tabs?.offline();
      for (const group of this.#groups.values()) group.detach();
      this.people.contacts.detach();
      this.#kept.detach();
      if (next instanceof FolkmootError) return [session, next];
      if (next !== session) session.goodbye();
      session = next;
    }
  }

  /** A session at a nearer node, and one with a later token. A tab that follows begins its own again when the leading tab has one. */
  #replacements(session: Session): Promise<Session>[] {
    if (this.#tabs?.leads === false) return [this.#tabs.replaced().then(() => session)];
    const [url, Socket] = [this.#url as string, this.#Socket as SocketConstructor];
    const laterToken = laterTokens(session, () => this.#token(), this.#random);
    return [
      session.replacement(async () => this.#open(await this.#finder.nearer(session, Socket), [Socket])),
      session.replacement(async () => this.#open(url, [Socket], await laterToken())),
    ];
  }

  async #run(): Promise<void> {
    let attempt = 0;
    let refusals = 0;
    /** Attempts without a session since the last one. */
    let failures = 0;
    if (!this.#owner.isAwaited) await this.#storeOpened;
    while (this.#state !== "closed") {
      // In the background too, a token unlocks the store, so that it keeps what the application writes.
      if (this.#mayNotConnect() && !(this.#owner.isAwaited && failures === 0)) {
        const woken = this.#sleeper.sleep(); // first, because a listener of the state may wake it
        this.#set("waiting");
        await woken;
        attempt = 0;
        continue;
      }
      const { sleeps } = this.#background;
      this.#set("connecting");
      let error: FolkmootError;
      let others: readonly EdgeInfo[];
      try {
        const earlier = failures++;
        const token = this.#owner.isAwaited ? await (this.#unlocking = this.#unlockStore(earlier)) : undefined;
        if (this.#owner.isAwaited || this.#owner.isForeign) continue;
        if (token !== undefined) await this.#storeOpened;
        const session = await this.#open(this.#edges.first, await this.#carriers(earlier), token);
        if (session === undefined) continue;
        const since = Date.now();
        refusals = failures = 0;
        const [last, reason] = await this.#serve(session);
        [error, others] = [reason, last.others];
        if (Date.now() - since >= SETTLED_MS) attempt = 0;
      } catch (thrown) {
        [error, others] = [asError(thrown), this.#opening?.others ?? []];
        const tokenFault = error.code >= 200 && error.code < 300 && typeof this.#options.token === "function";
        const local = error.code < 100 && error.code !== LocalCode.Closed;
        if (!canSucceedLater(error) && !local && !(tokenFault && ++refusals < TOKEN_TRIES)) {
          // What the store's own user has written waits there for their cluster.
          const isOwn = error instanceof OtherClusterError && error.hasSameSubject;
          if (error.name === "wrong_store" && !this.#owner.isConfirmed && !isOwn) await this.#leaveStore(error);
          if (this.#state as ClientState !== "closed") this.#refused(error);
          return;
        }
      }
      if (this.#state as ClientState === "closed") return;
      // After an erasure, the next token would make a new account.
      if (error.code === Code.UserDisabled && failures === 0) return this.#refused(error);
      if (this.#background.sleeps !== sleeps) continue; // the node has not failed
      this.#edges.firstFailed();
      this.#edges.recommend(others);
      this.#fail(error);
      this.#set("waiting");
      // Wait as long as the server asks for, but at most a minute.
      const asked = Math.min(error.retryAfterMs, 6 * BACKOFF_CAP_MS);
      await this.#sleeper.sleep(asked + fullJitter(attempt++, this.#random));
    }
  }

  /** Finds out whether the locked store is this user's: by the token, or else in a short visit to a node. Returns the token. */
  async #unlockStore(failures: number): Promise<string> {
    const assumeIfOffline = (): Promise<void> =>
      this.#owner.assumeIfOffline(async () => reachesNode(await this.#carriers(Infinity), this.#edges.all)).catch(() => {});
    const late = setTimeout(assumeIfOffline, TOKEN_PATIENCE_MS);
    try {
      const token = await this.#token();
      if (this.#owner.isAwaited) (await this.#open(this.#edges.first, await this.#carriers(failures), token))?.goodbye();
      return token;
    } catch (error) {
      const { name, temporary } = asError(error);
      // Without a token, no node is of any use.
      if (temporary) await (name === "no_token" ? this.#owner.assumeIfOffline(async () => false) : assumeIfOffline());
      throw error;
    } finally {
      clearTimeout(late);
    }
  }

  /** The store is another user's. Shows nothing more of it, and takes back what the owner's next client would send in their name. */
  async #leaveStore(error: FolkmootError): Promise<void> {
    await this.#owner.saved;
    if (this.#owner.isAwaited) this.store?.abandon();
    this.#kept.leaveStore();
    await this.#outbox.abandon(error);
    await this.store?.close();
    for (const part of [this.#conversations, this.people.contacts, ...this.#groups.values()]) part?.forget();
  }

  /** Opens the store, and takes over what was not sent before. */
  async #openStore(): Promise<void> {
    const { store, device, visit } = this.#options;
    if (device === undefined && store === undefined && this.#gate) this.#device = (await this.#gate.storedDevice()) ?? this.#device;
    if (store === undefined) return;
    await store.open();
    await this.#owner.restored;
    if (this.#owner.isForeign) return;
    if (device === undefined) this.#device = await store.claimDevice(this.#device);
    else await store.rememberDevice(this.#device);
    if (store.channel !== undefined && visit !== true && "BroadcastChannel" in globalThis) {
      // Tabs share a session only if they ask for the same conversations.
      this.#tabs = await Tabs.join(this.#gate ? `${store.channel} encrypted` : store.channel, {
        session: () => this.#session,
        uses: (group) => this.#groups.has(group),
        connect: () => this.reconnectNow(),
        useChanged: () => this.#reportAway(),
        signedOut: () => this.close(),
      });
      if (this.#state === "closed") return this.#tabs.close(); // it would keep the lead
    }
    await openOutbox(this.#outbox, store);
  }

  #begin(session: Session): void {
    const { welcome } = session;
    this.#session = session;
    this.#error = undefined;
    this.#isVisitor = welcome.visitor;
    this.#reportAway(); // it may have changed since Hello
    if (welcome.changed !== undefined) this.#changedSince = welcome.changed.changedSince;
    this.#gate?.tell((engine) => engine.attach());
    this.people.attach(session);
    this.#set("online");
    this.emit("welcome", welcome);
    const active = new Map(welcome.active.map((a) => [groupIdText(a.group), a]));
    for (const group of this.#groups.values()) group.attach(session, active.get(group.id));
    this.#dropClosed(session, welcome.active);
    this.#tabs?.online();
    this.#conversations?.refresh();
    this.people.contacts.attach(session);
    this.#kept.attach(session);
    if (welcome.user.length > 0) this.#showNotices(groupIdText(selfGroupBytes(welcome.user))); // now by the server's clock
    this.#outbox.attach(session);
    for (const id of this.#outbox.watchedGroups) {
      const group = this.group(id);
      group.outbox.saw(group.entries, group.me); // another tab may have stored them
    }
    this.#first.begin(session);
  }

  #push(body: PushBody): void {
    if (body.case === "bumps") return body.value.bumps.forEach((value) => this.#push({ case: "bump", value }));
    this.#background.checkTime();
    this.#tabs?.push(body);
    if (this.#gate === undefined) this.#takePush(body);
    else this.#gate.push(body, () => this.#takePush(body));
  }

  #takePush(body: PushBody): void {
    if (body.case === "notesChanged") return this.emit("notes", body.value);
    if (body.case === "faces") return this.#faces.take(body.value.people);
    if (this.#kept.push(body) || this.people.contacts.push(body)) return;
    const bytes = (body.value as { group?: Uint8Array }).group;
    if (!bytes?.length) return;
    const id = groupIdText(bytes);
    if (body.case === "accessLost" || body.case === "threadsChanged") this.#conversations?.touch(id);
    this.#streamOf(id)?.pushed(id, body);
    for (const { sender, clientMsgId, seq, error } of body.case === "tentative" ? body.value.settled : []) {
      if (userIdText(sender) === this.#owner.user) this.#outbox.settled(id, clientMsgId, error ? FolkmootError.fromWire(error) : Number(seq));
    }
    const group = this.#groups.get(id);
    if (group !== undefined) return group.push(body);
    if (this.#tabs !== undefined && body.case !== "bump" && (!this.#tabs.leads || this.#tabs.uses(id))) {
      this.#sharedNews ??= import("./shared_news.ts").then(({ SharedNews }) => new SharedNews(this.conversations, (news) => this.emit("bump", news)));
      this.#sharedNews.then((news) => news.take(id, body, this.#owner.user), () => (this.#sharedNews = undefined, this.#conversations?.touch(id)));
    }
    if (body.case === "activated" && this.#session !== undefined) {
      this.#dropClosed(this.#session, [body.value as Activated]);
    }
    if (body.case !== "bump") return;
    this.#conversations?.touch(id);
    const { unread, mentioned } = body.value as Bump;
    this.emit("bump", { group: id, unread: Number(unread), mentioned });
  }

  /** Stops this client. What waits for the next session would wait forever, so it fails. */
  #refused(refusal: FolkmootError): void {
    const { code, name, message, temporary } = refusal;
    const isFixed = code === Code.TokenExpired && typeof this.#options.token === "string";
    const hint = "; pass a function as `token`, so that the client can get a new one";
    const error = isFixed ? new FolkmootError(code, name, message + hint, temporary) : refusal;
    this.#fail(error);
    for (const group of this.#groups.values()) group.shut(error);
    this.#outbox.close(error);
    this.#first.fail(error);
    this.#set("refused");
  }

  #fail(error: FolkmootError): void {
    this.#error = error;
    this.emit("error", error);
  }

  #set(state: ClientState): void {
    if (this.#state === state) return;
    this.#state = state;
    if (state === "closed" || state === "refused") {
      void this.#owner.stop(this.#unlocking);
      this.#gate?.tell((engine) => engine.close());
    }
    this.emit("state", state);
  }
}
