/**
 * The one way of all that a user can do without a connection: messages, edits, recalls, reactions, votes, read marks,
 * joins and leaves. The tab that leads sends for all tabs: in each group one round at a time, in the order of writing,
 * and again with the same client message id until a server answers. A group need not be open for that.
 *
 * A round is one request, or several messages. Each of these names the one before it, which the node does not let it
 * overtake. Rounds double while all succeed, so a client at its rate limit sends little in vain.
 *
 * A message that waits for its files or its final text keeps its place, and holds up the later ones: see `Preparation`.
 *
 * An accepted message is stored in the region of the node, so the next one can follow. It is sent again in the next
 * session, or if its result takes too long. The read mark of a group goes beside the rest: in a large group, the server
 * names a pause in which it would pass on no further mark.
 */
import { fullJitter, backgroundTimeout } from "./backoff.ts";
import { remember } from "./collections.ts";
import { asError, canSucceedLater, closedError, Code, FolkmootError, LocalCode } from "./errors.ts";
import { clientMsgIdText, hex, isEncrypted, newClientMsgId, randomBytes } from "./ids.ts";
import {
  ACCEPTED_ASK_MS, CANCELLED_LAST_LOOK_MS, CANCELLED_WATCH_MS, MARK_PAUSE_MAX_MS, OUTBOX_MAX, QUEUED_REQUEST_MS, SENDS_AT_ONCE,
} from "./limits.ts";
import { type Item, type ItemsHooks, type Note, OutboxItems, recordKey } from "./outbox_items.ts";
import { markHeldUp, Preparation, type PreparationHost } from "./outbox_preparation.ts";
import { type Action, type Anchor, CHANGE, errorFields, type Finisher, isMark, isUnprepared, type Waiting } from "./outbox_records.ts";
import type { Session } from "./session.ts";
import type { Store } from "./store/store.ts";

export type { Outgoing } from "./outbox_records.ts";

/** What a server has answered. */
export interface Answer {
  readonly seq?: number | bigint;
  readonly accepted?: boolean;
  readonly pauseMs?: number;
}

export interface OutboxHooks extends ItemsHooks, Pick<PreparationHost, "upload"> {
  /** Whether this tab sends for all. */
  leads(): boolean;
  /** Sends a record once. `follows`: the client message id before it in its round. Rejects with a FolkmootError. */
  transmit(session: Session, record: Waiting, follows?: Uint8Array): Promise<Answer>;
  /** Whether the server has the history in which the user did it. Rejects with a FolkmootError. */
  hasHistory(session: Session, record: Waiting): Promise<boolean>;
  random(): number;
}

export interface Origin {
  readonly id?: string | undefined;
  readonly anchor?: Anchor | undefined;
  /** The session in which the group is active. */
  readonly checkedIn?: Session | undefined;
  /** The group is closed. */
  readonly refusal?: FolkmootError | undefined;
  /** The uploads of the `files` of a message. */
  readonly sources?: Item["sources"];
}

type Timer = ReturnType<typeof setTimeout>;

/** A read mark of another history needs no request, so its call succeeds. */
export const OTHER_HISTORY: FolkmootError = closedError("the server has another history of this group");

export function unlessOtherHistory(error: FolkmootError): void {
  if (error.message !== OTHER_HISTORY.message) throw error;
}

const outcomeUnknown = (record: Waiting): FolkmootError => {
  const message = isPacket(record) ? "the red packet may have been sent and paid" : "a bot may have received the command";
  return new FolkmootError(LocalCode.OutcomeUnknown, "outcome_unknown", message, false);
};
const isPacket = (record: Waiting): boolean => record.kind === "message" && record.packet !== undefined;
/** Whether a message may be a command for a bot. Only the node knows the commands. */
const mayBeCommand = (record: Waiting): boolean => record.kind === "message" && record.text.startsWith("/");
/** Whether the group's home has refused a request for good. It remembers the client message id of that request. */
const isRefusedByHome = (code: number): boolean => code >= 300 && code < 500;
const cancelId = (clientMsgId: Uint8Array): string => `${CHANGE}cancel ${clientMsgIdText(clientMsgId)}`;
const isWatch = (record: Waiting): record is Waiting & { kind: "cancel" } => record.kind === "cancel" && record.seq === 0;
const makesEntry = ({ kind }: Waiting): boolean => ["message", "edit", "recall", "cancel", "join", "leave"].includes(kind);
const isReady = ({ record, state, isHeldUp }: Item): boolean => state === "sending" && !isHeldUp && !isUnprepared(record);
/**
 * Only a first attempt shares a round: the home can put off an older id alone, if a wrong clock has dated it in the future.
 * A command for a bot and a red packet do not either, because the node runs them without waiting for the messages before them.
 */
const canShareRound = (item: Item): boolean => {
  const { record, clientMsgId } = item;
  return record.kind === "message" && isReady(item) && clientMsgId === undefined && !mayBeCommand(record) && !isPacket(record);
};

export class Outbox extends OutboxItems {
  readonly #hooks: OutboxHooks;
  readonly #preparation: Preparation;
  /** The groups with unprepared items. In the others, a change need not look at the whole queue. */
  readonly #preparing = new Set<string>();
  /** The groups with a request under way, other than a read mark. */
  readonly #busy = new Set<string>();
  /** By group and kind. A kind that the server puts off holds up no other. */
  readonly #pauses = new Map<string, Timer>();
  readonly #failures = new Map<string, number>();
  /** The messages that this tab has cancelled, by `recordKey`, each with the ids of its watches. Another tab may make a further attempt. */
  readonly #cancelled = new Map<string, Set<string>>();
  /** Wake the calls of `flush`. */
  readonly #flushes: (() => void)[] = [];
  #isLoading = false;
  #ask: Timer | undefined;

  /** `Folkmoot` makes it. */
  constructor(store: Store | undefined, hooks: OutboxHooks) {
    super(store, hooks);
    this.#hooks = hooks;
    this.#preparation = new Preparation({
      store, waiting: this.waiting, upload: hooks.upload, update: (item, change) => this.update(item, change), load: (item) => this.load(item),
      end: (item, error) => this.end(item, error), changed: (item) => this.changed(item), kick: (group) => this.kick(group),
    });
  }

  /** Sets the function that completes unfinished messages and edits, also those that wait already. */
  finishWith(finisher: Finisher): void {
    this.#preparation.finisher = finisher;
    for (const item of this.waiting.values()) this.#preparation.follow(item);
  }

  /** The item fails at once if the outbox is closed, and with `queue_full` if too much waits in the group. */
  add(group: string, action: Action, { id, anchor, checkedIn, refusal, sources }: Origin = {}): Item {
    id ??= (action.kind === "message" ? "" : `${CHANGE}${action.kind} `) + hex(randomBytes(8));
    const known = this.waiting.get(id);
    if (known !== undefined) return known;
    const item = this.itemOf({ ...action, id, group, anchor, order: this.nextOrder(), version: 0 }, true);
    item.checkedIn = checkedIn;
    item.sources = sources;
    const { closed } = this;
    const why = closed ?? refusal ?? this.#refusalOf(item);
    if (why === undefined) this.#enter(item);
    else this.fail(item, why);
    // No later call can send them, and without a session they would try for ever.
    if (why?.code === LocalCode.Closed) for (const source of sources ?? []) source.then((upload) => upload.cancel()).catch(() => {});
    if (closed !== undefined && action.kind === "message" && this.#refusalOf(item) === undefined) {
      this.insert(item);
      // After a refused token, the next visit shows the message as failed. The store of a closed client may be another user's.
      if (closed.code === LocalCode.Closed) this.#hooks.changed(item);
      else void this.update(item, { error: errorFields(closed) });
    }
    return item;
  }

  /** Sends a failed message again. */
  retry(item: Item): void {
    if (item.state !== "failed" || this.closed !== undefined) return;
    const code = item.error?.code ?? 0;
    if (code === LocalCode.QueueFull && this.#refusalOf(item) === undefined) {
      item.record = { ...item.record, order: this.nextOrder() };
      this.#enter(item);
      return;
    }
    const clientMsgId = isRefusedByHome(code) ? undefined : item.clientMsgId;
    void this.update(item, { clientMsgId, error: undefined, isAccepted: false });
    this.kick(item.record.group);
  }

  /** Lets a message pass those that hold it up. */
  sendNow(item: Item): void {
    if (!item.isHeldUp) return;
    void this.update(item, { goesAhead: true });
    this.kick(item.record.group);
  }

  /** Removes a failed message. */
  discard(item: Item): void {
    if (item.error !== undefined) this.end(item, item.error);
  }

  /** As `Group.cancel`. */
  cancel(item: Item): boolean {
    const { id, group, isAccepted } = item.record;
    if (this.waiting.get(id) !== item || (isAccepted && item.state !== "failed")) return false;
    // Later messages do not wait for the backoff of this one.
    if (item.delayedBy !== undefined) this.#pause(`${group} message`, group, 0);
    // The home does not recall a red packet that holds money.
    if (!isPacket(item.record)) {
      remember(this.#cancelled, recordKey(item.record), new Set(), OUTBOX_MAX);
      this.#watchCancelled(item.record);
    }
    const isUncertain = (isPacket(item.record) || mayBeCommand(item.record)) && this.#mayArrive(item);
    const error = isUncertain ? outcomeUnknown(item.record) : closedError("the message was cancelled");
    if (isUncertain) item.error = error; // replaces an earlier refusal
    this.end(item, error);
    return !isUncertain;
  }

  /** A message of this user is in the log. */
  committed(group: string, clientMsgId: Uint8Array, seq: number, anchor?: Anchor): void {
    if (this.waiting.size === 0 || clientMsgId.length === 0 || this.closed !== undefined) return;
    const sent = this.#sentWith(group, clientMsgId);
    if (sent !== undefined) this.end(sent, seq);
    const cancelled = this.waiting.get(cancelId(clientMsgId));
    if (cancelled === undefined || !isWatch(cancelled.record) || seq === 0) return;
    void this.update(cancelled, { seq, anchor });
    this.kick(group);
  }

  /** Takes the result of an accepted message: its seq or an error. */
  settled(group: string, clientMsgId: Uint8Array, result: number | FolkmootError): void {
    const item = this.#sentWith(group, clientMsgId);
    if (item?.isSending) item.became = result;
    else if (item?.state === "accepted" && this.#hooks.leads()) this.#settle(item, result);
  }

  /** The groups in which a cancelled message may still show up. */
  get watchedGroups(): string[] {
    return this.groups.filter((group) => this.of(group).some(({ record }) => isWatch(record)));
  }

  /** The furthest read mark that waits in a group. */
  markOf(group: string): (Item & { record: { kind: "mark" } }) | undefined {
    return this.of(group).findLast((item): item is Item & { record: { kind: "mark" } } => item.record.kind === "mark" && this.waits(item));
  }

  /** Ends the pause for a group's read mark. `isAtOnce`: it leaves in this call, also beside an open request or after a failed one. */
  hurry(group: string, isAtOnce: boolean): void {
    const mark = this.markOf(group);
    if (mark !== undefined && (mark.isOwn || !isAtOnce)) mark.isUrgent = true;
    this.#kickMark(group, isAtOnce);
  }

  /** The server has another history of a group. What has an anchor may be from before the two differ. */
  replaced(group: string): void {
    for (const item of [...this.of(group)]) {
      const { record } = item;
      item.checkedIn = undefined;
      if ("seq" in record && !isWatch(record) && (isMark(record) || record.anchor === undefined)) this.end(item, OTHER_HISTORY);
    }
  }

  /** Resolves when nothing waits for a server in a group. Without a connection, that can take long. */
  async flush(group: string): Promise<void> {
    for (;;) {
      this.hurry(group, true);
      const isOpen = ({ state, record, isOwn }: Item): boolean => state === "sending" && !isWatch(record) && (isOwn || record.kind !== "mark");
      const isStuck = this.#isStuck(group);
      if (!this.of(group).some((item) => isOpen(item) && !(isStuck && item.isHeldUp))) return;
      await new Promise<void>((resolve) => this.#flushes.push(resolve));
    }
  }

  /** Uses a new session. */
  attach(session: Session): void {
    this.session = session;
    this.#endPauses();
    this.#preparation.reconnected();
    for (const item of this.waiting.values()) {
      const { record } = item;
      item.isLeftToWriter = false;
      // The tab that leads now may have been opened after the note, and cannot read what the store has failed to keep.
      if (!item.isStored && this.store?.problem !== undefined && this.waits(item)) this.tell({ record });
      // Only a session that began after that time ends the watch: the device may have been off for long.
      if (!isWatch(record) || Date.now() - record.time < CANCELLED_WATCH_MS) continue;
      const endWatch = (): unknown => session.alive && isWatch(item.record) && this.end(item, 0);
      backgroundTimeout(endWatch, CANCELLED_LAST_LOOK_MS);
    }
    // The tab that has led until now may have sent some of it.
    this.#isLoading = true;
    const begin = (): void => {
      if (this.session !== session) return;
      this.#isLoading = false;
      this.#askAgain();
    };
    if (this.store === undefined) begin();
    else void this.load().then(begin);
  }

  override close(why: FolkmootError): void {
    this.#preparation.close();
    super.close(why);
    this.#endPauses();
    clearTimeout(this.#ask);
    this.#wakeFlushes();
  }

  protected changing(item: Item): void {
    const { group } = item.record;
    if (isUnprepared(item.record)) this.#preparing.add(group);
    if (this.#preparing.has(group) && !markHeldUp(this.of(group))) this.#preparing.delete(group);
    this.#preparation.follow(item);
  }

  protected heard({ record, result }: Note): void {
    if (record.kind !== "message" || record.clientMsgId === undefined) return;
    this.#watchCancelled(record);
    if (typeof result === "number") this.committed(record.group, record.clientMsgId, result);
  }

  protected kick(group: string, most = 1): void {
    this.#wakeFlushes();
    const { session } = this;
    if (!session?.alive || this.#isLoading || this.closed !== undefined) return;
    this.#kickMark(group, false);
    const item = this.#busy.has(group) || !this.#hooks.leads() ? undefined : this.#next(group);
    if (item === undefined) return;
    this.#busy.add(group);
    void this.#attempt(session, item, most > 1 ? this.#behind(session, item, most - 1) : []);
  }

  #wakeFlushes(): void {
    for (const wake of this.#flushes.splice(0)) wake();
  }

  #refusalOf({ record: { group, kind } }: Item): FolkmootError | undefined {
    if (this.of(group).length < OUTBOX_MAX || kind === "mark" || kind === "cancel") return undefined;
    return new FolkmootError(LocalCode.QueueFull, "queue_full", `${OUTBOX_MAX} messages and changes are already waiting`, true);
  }

  #enter(item: Item): void {
    this.insert(item);
    void this.update(item, {});
    this.kick(item.record.group);
  }

  /**
   * Whether a message may have reached a server, or may still do so. With a store, this client cannot rule that out:
   * another client may have read the record and sent it, or may read it before it is deleted.
   */
  #mayArrive(item: Item): boolean {
    return this.store !== undefined || item.unrefusedAttempts > 0;
  }

  /** If this tab has cancelled the message, adds a watch that recalls this attempt when it appears in the log. */
  #watchCancelled(record: Waiting): void {
    const { group, clientMsgId } = record;
    const watches = this.#cancelled.get(recordKey(record));
    const watchId = clientMsgId && cancelId(clientMsgId);
    if (watches === undefined || watchId === undefined || watches.has(watchId)) return;
    watches.add(watchId);
    this.add(group, { kind: "cancel", seq: 0, time: Date.now() }, { id: watchId });
  }

  #sentWith(group: string, clientMsgId: Uint8Array): Item | undefined {
    const text = clientMsgIdText(clientMsgId);
    return this.of(group).find((item) => item.record.kind === "message" && item.clientMsgId && clientMsgIdText(item.clientMsgId) === text);
  }

  /** Whether the held-up messages of a group wait for the user, because a file was refused. */
  #isStuck(group: string): boolean {
    return this.#preparing.has(group) && this.of(group).some(({ state, record }) => state === "failed" && isUnprepared(record));
  }

  /** The first item that can leave. A join or a leave overtakes only what waits for the user, and nothing overtakes it. */
  #next(group: string): Item | undefined {
    const isStuck = this.#isStuck(group);
    let isBehind = false;
    for (const item of this.of(group)) {
      const { kind } = item.record;
      if (kind === "mark" || isWatch(item.record) || !this.waits(item) || (isStuck && item.isHeldUp)) continue;
      const canLeave = isReady(item) && !this.#pauses.has(`${group} ${kind}`);
      if (kind === "join" || kind === "leave") return canLeave && !isBehind ? item : undefined;
      if (canLeave) return item;
      isBehind = true;
    }
    return undefined;
  }

  /** The messages that can leave in one round with this item. An encrypted one with a newer key could overtake a refused one. */
  #behind(session: Session, first: Item, most: number): Item[] {
    const { group } = first.record;
    if (!canShareRound(first) || isEncrypted(group) || !session.welcome.features.includes("follows")) return [];
    const items = this.of(group);
    const later = items.slice(items.indexOf(first) + 1).filter((item) => item.record.kind !== "mark" && this.waits(item));
    const end = later.findIndex((item, at) => at === most || !canShareRound(item));
    return end < 0 ? later : later.slice(0, end);
  }

  /** Each tab sends its own marks: only it can do so while its page closes. */
  #kickMark(group: string, isAtOnce: boolean): void {
    const [{ session }, mark, items] = [this, this.markOf(group), this.of(group)];
    if (!session?.alive || mark === undefined || mark.isSending || items.some(({ record }) => record.kind === "join")) return;
    if (!mark.isOwn && !mark.isUrgent && (mark.isLeftToWriter || !this.#hooks.leads())) return;
    const key = `${group} mark`;
    const isPaused = this.#pauses.has(key) && (!mark.isUrgent || this.#failures.has(key));
    if (isAtOnce || !(isPaused || items.some((item) => item.record.kind === "mark" && item.isSending))) void this.#attempt(session, mark);
  }

  async #attempt(session: Session, first: Item, behind: readonly Item[] = []): Promise<void> {
    const { group, kind } = first.record;
    const key = `${group} ${kind}`;
    const round = [first, ...behind];
    let most = Math.min(2 * round.length, SENDS_AT_ONCE);
    const failed = (item: Item, thrown: unknown): void => {
      most = 1;
      const error = asError(thrown);
      // It may have failed because of the one before it. It begins a later round.
      if (item !== first && canSucceedLater(error) && error.code !== Code.Muted) return;
      // Without a session, the next one continues.
      if (session.alive && this.waits(item)) this.#failed(item, key, error);
    };
    const send = async (item: Item, follows: Uint8Array | undefined): Promise<void> => {
      item.unrefusedAttempts++;
      try {
        this.#answered(item, key, await this.#hooks.transmit(session, item.record, follows));
      } catch (thrown) {
        failed(item, thrown);
      }
      item.isSending = false;
    };
    for (const item of round) item.isSending = true;
    try {
      if ("seq" in first.record && first.checkedIn !== session) {
        if (!(await this.#hooks.hasHistory(session, first.record))) throw OTHER_HISTORY;
        first.checkedIn = session;
      }
      const unnamed = round.filter((item) => makesEntry(item.record) && item.clientMsgId === undefined);
      if (unnamed.length > 0) await Promise.all(unnamed.map((item) => this.#giveId(session, item)));
      const leaving = round.filter((item) => this.waits(item));
      await Promise.all(leaving.map((item, at) => send(item, leaving[at - 1]?.clientMsgId)));
    } catch (thrown) {
      failed(first, thrown);
    }
    for (const item of round) item.isSending = false;
    if (kind !== "mark") this.#busy.delete(group);
    this.dropReplaced(first);
    this.kick(group, most);
  }

  /** Stores the id before the first attempt. Clients that share the store and no session agree on it there. */
  async #giveId(session: Session, item: Item): Promise<void> {
    const give = async (): Promise<void> => {
      if (item.isStored) await this.load(item);
      if (this.waits(item) && item.clientMsgId === undefined) await this.update(item, { clientMsgId: newClientMsgId(session.stamp) });
    };
    await (this.store?.alone(item.record.id, give) ?? give());
  }

  #answered(item: Item, key: string, { seq = 0, accepted, pauseMs = 0 }: Answer): void {
    if (this.closed !== undefined) return;
    const { record, became } = item;
    this.#failures.delete(key);
    if (record.kind === "mark") this.#pause(key, record.group, Math.min(pauseMs, MARK_PAUSE_MAX_MS));
    if (record.kind !== "message") this.end(item, Number(seq));
    else if (!accepted) {
      // If a tab has cancelled the message meanwhile, its recall needs the seq.
      if (!this.waits(item)) this.tell({ record, result: Number(seq) });
      this.committed(record.group, record.clientMsgId as Uint8Array, Number(seq));
    } else if (!this.waits(item)) return;
    else if (became !== undefined) this.#settle(item, became);
    else {
      item.state = "accepted";
      void this.update(item, { isAccepted: true });
      this.#ask ??= setTimeout(() => this.#askAgain(), ACCEPTED_ASK_MS);
    }
  }

  #failed(item: Item, key: string, error: FolkmootError): void {
    const { kind, group } = item.record;
    const isMessage = kind === "message";
    if (error.name === "earlier_first") this.#askAgain();
    // A mute or a daily limit lasts long, and the user has to know. Only a message can show why it waits.
    const lastsLong = error.code === Code.Muted || (!isMessage && !isMark(item.record) && error.retryAfterMs > QUEUED_REQUEST_MS);
    const failures = this.#failures.get(key) ?? 0;
    // A change that has waited for a week does no harm if it arrives twice.
    const needsNewId = !isMessage && error.code === Code.Expired && failures === 0;
    if (needsNewId || (canSucceedLater(error) && !lastsLong)) {
      if (needsNewId) void this.update(item, { clientMsgId: undefined });
      if (isMessage && error.code !== LocalCode.Disconnected) void this.update(item, { delayedBy: errorFields(error) });
      this.#failures.set(key, failures + 1);
      this.#pause(key, group, Math.max(1, error.retryAfterMs, fullJitter(failures, this.#hooks.random)));
      return;
    }
    this.#failures.delete(key);
    if (isRefusedByHome(error.code) && error.code !== Code.Expired) item.unrefusedAttempts--;
    // The home has forgotten the id, so it cannot tell whether an earlier attempt was paid.
    if (isMessage) this.#refuse(item, isPacket(item.record) && error.code === Code.Expired ? outcomeUnknown(item.record) : error);
    else this.end(item, error);
  }

  /** The message stays, so that the user can try again. */
  #refuse(item: Item, error: FolkmootError): void {
    this.fail(item, error);
    void this.update(item, { error: errorFields(error) });
    this.kick(item.record.group);
  }

  #settle(item: Item, result: number | FolkmootError): void {
    item.became = undefined;
    if (typeof result === "number") this.end(item, result);
    // The members have changed while the region was cut off. Each attempt is encrypted anew.
    else if (result.code === Code.RekeyFirst || result.code === Code.OldKey) this.#askAgain();
    else this.#refuse(item, result);
  }

  /** Sends the accepted messages again, before any new message, to learn their results. */
  #askAgain(): void {
    clearTimeout(this.#ask);
    this.#ask = undefined;
    for (const item of this.waiting.values()) if (item.state === "accepted" && this.#hooks.leads()) item.state = "sending";
    for (const group of this.groups) this.kick(group);
  }

  #pause(key: string, group: string, ms: number): void {
    clearTimeout(this.#pauses.get(key));
    this.#pauses.delete(key);
    if (ms === 0) return;
    const end = (): void => {
      this.#pauses.delete(key);
      this.kick(group);
    };
    this.#pauses.set(key, setTimeout(end, ms));
  }

  #endPauses(): void {
    for (const timer of this.#pauses.values()) clearTimeout(timer);
    this.#pauses.clear();
    this.#failures.clear();
  }
}
