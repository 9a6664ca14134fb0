/**
 * What the user has decided, and what waits for a connection however long that takes: reactions, and the recalls of
 * cancelled messages. With a store they survive a reload, and they leave even if their group is not open. Tabs share the
 * store, which thus has the user's last decision: a tab looks there before it sends a reaction. The read marks of
 * closed groups and of earlier visits wait here too. An open group sends its own, and only stores it here.
 */
import { create } from "@bufbuild/protobuf";
import { act } from "./act.ts";
import { fullJitter } from "./backoff.ts";
import type { Entry } from "./entry.ts";
import { asError, canSucceedLater, closedError, FolkmootError, LocalCode } from "./errors.ts";
import { MarkReadSchema } from "./gen/folkmoot/v1/client_pb.ts";
import { Kind } from "./gen/folkmoot/v1/entry_pb.ts";
import { ReactToSchema } from "./gen/folkmoot/v1/responses_pb.ts";
import { clientMsgIdText, groupIdBytes } from "./ids.ts";
import { CANCELLED_LAST_LOOK_MS, CANCELLED_WATCH_MS, DEFERRED_MAX } from "./limits.ts";
import type { Session } from "./session.ts";
import type { Store } from "./store/store.ts";

export interface DeferredReaction {
  readonly kind: "reaction";
  readonly group: string;
  readonly seq: number;
  readonly emoji: string;
  readonly on: boolean;
}

interface Recall {
  readonly kind: "recall";
  readonly group: string;
  readonly clientMsgId: string;
  /** When the user cancelled the message. */
  readonly time: number;
  /** 0 until the message shows up in the log. It may never do so. */
  readonly seq: number;
}

interface Mark {
  readonly kind: "mark";
  readonly group: string;
  readonly seq: number;
}

type Change = DeferredReaction | Recall | Mark;

interface Item {
  readonly change: Change;
  /** An earlier client or another tab has made it. */
  readonly isRestored: boolean;
  readonly done: Promise<void>;
  settle(error?: FolkmootError): void;
}

export interface DeferredHooks {
  /** A reaction waits from now on, until `done` settles. */
  reacted(reaction: DeferredReaction, done: Promise<void>): void;
  /** A server has refused to recall a cancelled message. */
  notRecalled(group: string, error: FolkmootError): void;
  random(): number;
}

const recallKey = (group: string, clientMsgId: string): string => `${group} recall ${clientMsgId}`;
const keyOf = (change: Change): string =>
  change.kind === "recall"
    ? recallKey(change.group, change.clientMsgId)
    : `${change.group} ${change.seq} ${change.kind === "mark" ? "" : change.emoji}`;
const markText = (group: string, seq: number): string => JSON.stringify({ kind: "mark", group, seq } satisfies Mark);
const furtherMark = (one: string, other: string): string => (JSON.parse(one).seq > JSON.parse(other).seq ? one : other);

export class Deferred {
  readonly #store: Store | undefined;
  readonly #hooks: DeferredHooks;
  readonly #items = new Map<string, Item>();
  /** The read positions that this client has stored, by group. */
  readonly #keptMarks = new Map<string, number>();
  #session: Session | undefined;
  #sending: Promise<void> | undefined;
  #failures = 0;
  #closed: FolkmootError | undefined;

  /** `Folkmoot` makes it. */
  constructor(store: Store | undefined, hooks: DeferredHooks) {
    this.#store = store;
    this.#hooks = hooks;
  }

  /** Takes over what earlier visits have left. */
  async restore(): Promise<void> {
    // Marks have keys of their own, because an older client with the same store would take them for reactions.
    const kept = await Promise.all([this.#store?.waiting("deferred"), this.#store?.waiting("mark")]);
    for (const text of kept.flatMap((texts) => texts ?? [])) {
      const change = JSON.parse(text) as Change;
      if (!this.#items.has(keyOf(change))) void this.#add(change, true);
    }
  }

  /** Resolves when a server has accepted the reaction, or a later call has replaced it. */
  react(group: string, seq: number, emoji: string, on: boolean): Promise<void> {
    if (!Number.isSafeInteger(seq) || seq < 1) return Promise.reject(new TypeError("a message is named by its seq"));
    return this.#add({ kind: "reaction", group, seq, emoji, on });
  }

  /** Resolves when a server has accepted this read position. */
  markRead(group: string, seq: number): Promise<void> {
    return this.#add({ kind: "mark", group, seq });
  }

  /** Stores a read position for the next visit, unless another tab has stored a further one. */
  keepMark(group: string, seq: number): void {
    const text = markText(group, seq);
    this.#keptMarks.set(group, seq);
    void this.#store?.keepWaiting("mark", group, text, { added: text, merge: furtherMark });
  }

  /** Deletes it from the store, unless a further one waits there. */
  forgetMark(group: string, seq: number): void {
    if (this.#keptMarks.get(group) === seq) this.#keptMarks.delete(group);
    void this.#store?.deleteWaiting("mark", group, markText(group, seq));
  }

  /** The furthest read position that waits here; otherwise 0. */
  waitingMark(group: string): number {
    const seqOf = ({ change }: Item): number => (change.kind === "mark" && change.group === group ? change.seq : 0);
    return Math.max(0, ...[...this.#items.values()].map(seqOf));
  }

  /** The reactions that wait in a group. */
  reactions(group: string): [DeferredReaction, Promise<void>][] {
    return [...this.#items.values()].flatMap(({ change, done }) =>
      change.kind === "reaction" && change.group === group ? [[change, done]] : [],
    );
  }

  /** Recalls the message with this id if it shows up in the log. */
  recall(group: string, id: Uint8Array): void {
    const change: Recall = { kind: "recall", group, clientMsgId: clientMsgIdText(id), time: Date.now(), seq: 0 };
    this.#addRecall(change);
  }

  /** The groups in which a cancelled message may still show up. */
  get watchedGroups(): ReadonlySet<string> {
    return new Set([...this.#items.values()].flatMap(({ change }) => (change.seq === 0 ? [change.group] : [])));
  }

  /** Looks for cancelled messages among entries of a group. */
  findCancelled(group: string, me: string | undefined, entries: readonly Entry[]): void {
    if (this.#items.size === 0) return;
    for (const { sender, clientMsgId, seq } of entries) {
      if (sender === me && clientMsgId.length > 0) this.committed(group, clientMsgId, seq);
    }
  }

  /** A message of this user is in the log. If it was cancelled, its recall can leave. */
  committed(group: string, clientMsgId: Uint8Array, seq: number): void {
    const change = this.#items.get(recallKey(group, clientMsgIdText(clientMsgId)))?.change;
    if (change?.kind === "recall" && change.seq === 0 && seq > 0) this.#addRecall({ ...change, seq });
  }

  attach(session: Session): void {
    this.#session = session;
    for (const [key, { change }] of this.#items) {
      if (change.kind !== "recall" || change.seq > 0) continue;
      // Only a session that began after that time ends the watch: the device may have been off for long.
      if (Date.now() - change.time < CANCELLED_WATCH_MS) continue;
      (setTimeout(() => this.#endWatch(key, session), CANCELLED_LAST_LOOK_MS) as { unref?: () => void }).unref?.();
    }
    this.#kick();
  }

  /** Resolves when the current session has sent what it can. */
  async flush(): Promise<void> {
    await this.#sending;
  }

  /** In another history of a group, the seqs name other entries. */
  discard(group: string): void {
    const error = closedError("the server has another history of this group");
    for (const [key, { change }] of this.#items) if (change.group === group && change.seq > 0) this.#end(key, error);
  }

  /** Gives up what this client has added: the store is another user's. */
  discardNew(why: FolkmootError): void {
    for (const [key, { isRestored }] of this.#items) if (!isRestored) this.#end(key, why);
    for (const [group, seq] of this.#keptMarks) this.forgetMark(group, seq);
  }

  /** Fails the open calls, and all further ones. The store keeps what waits for the next client. */
  close(why: FolkmootError): void {
    this.#closed = why;
    for (const item of this.#items.values()) item.settle(why);
    this.#items.clear();
  }

  #addRecall(recall: Recall): void {
    if (this.#closed === undefined) void this.#add(recall).catch((error) => this.#notRecalled(recall, asError(error)));
  }

  #notRecalled({ group }: Change, error: FolkmootError): void {
    if (error.code !== LocalCode.Closed) this.#hooks.notRecalled(group, error);
  }

  #endWatch(key: string, session: Session): void {
    if (session.alive && this.#items.get(key)?.change.seq === 0) this.#end(key);
  }

  #add(change: Change, isRestored = false): Promise<void> {
    const key = keyOf(change);
    const replaced = this.#items.get(key);
    let settle!: Item["settle"];
    const done = new Promise<void>((resolve, reject) => {
      settle = (error) => (error ? reject(error) : resolve());
    });
    if (isRestored) done.catch((error) => change.kind === "recall" && this.#notRecalled(change, asError(error)));
    if (this.#closed !== undefined) settle(this.#closed);
    else if (replaced === undefined && !isRestored && this.#items.size >= DEFERRED_MAX) {
      settle(new FolkmootError(LocalCode.QueueFull, "queue_full", `${DEFERRED_MAX} changes are already waiting`, true));
    } else {
      replaced?.settle();
      this.#items.set(key, { change, isRestored, done, settle });
      // Its group has stored a mark.
      if (!isRestored && change.kind !== "mark") void this.#store?.keepWaiting("deferred", key, JSON.stringify(change));
      if (change.kind === "reaction") this.#hooks.reacted(change, done);
      this.#kick();
    }
    return done;
  }

  #end(key: string, error?: FolkmootError): void {
    const item = this.#items.get(key);
    if (item === undefined) return;
    item.settle(error);
    this.#items.delete(key);
    const { change } = item;
    if (change.kind === "mark") this.forgetMark(change.group, change.seq);
    else void this.#store?.deleteWaiting("deferred", key, JSON.stringify(change));
  }

  /** Follows what other tabs have done with a reaction. It takes over a later one, because that tab may be closed. */
  async #followOtherTabs(key: string, item: Item): Promise<void> {
    if (this.#store === undefined || item.change.kind !== "reaction") return;
    const own = JSON.stringify(item.change);
    const latest = await this.#store.latestWaiting("deferred", key, own);
    if (latest === own || this.#items.get(key) !== item) return;
    if (latest === undefined) this.#end(key);
    else void this.#add(JSON.parse(latest) as Change, true);
  }

  #kick(): void {
    const ready = [...this.#items].filter(([, { change }]) => change.seq > 0);
    if (this.#sending !== undefined || ready.length === 0 || !this.#session?.alive) return;
    this.#sending = this.#send(this.#session, ready).finally(() => {
      this.#sending = undefined;
      this.#kick();
    });
  }

  /** Tries each item once, so that a group whose home is unreachable holds up no other. */
  async #send(session: Session, items: readonly [string, Item][]): Promise<void> {
    let wait: number | undefined;
    for (const [key, item] of items) {
      await this.#followOtherTabs(key, item);
      if (this.#items.get(key) !== item) continue;
      const error = await transmit(session, item.change).then(() => undefined, asError);
      if (error !== undefined && !session.alive) return; // the next session continues
      if (error !== undefined && canSucceedLater(error)) wait = Math.max(wait ?? 0, error.retryAfterMs);
      else if (this.#items.get(key) === item) this.#end(key, error);
    }
    this.#failures = wait === undefined ? 0 : this.#failures + 1;
    if (wait === undefined) return;
    const pause = Math.max(wait, fullJitter(this.#failures, this.#hooks.random));
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

async function transmit(session: Session, change: Change): Promise<unknown> {
  const group = groupIdBytes(change.group);
  if (change.kind === "recall") return act(session, group, Kind.RECALL, { target: change.seq });
  const seq = BigInt(change.seq);
  if (change.kind === "mark")
    return session.request({ case: "markRead", value: create(MarkReadSchema, { group, seq }) }, "ok");
  const value = create(ReactToSchema, { group, seq, emoji: change.emoji, remove: !change.on });
  return session.request({ case: "reactTo", value }, "ok");
}
