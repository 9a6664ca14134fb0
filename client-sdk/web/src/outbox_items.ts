/**
 * The items of the outbox, shared by all tabs of a store. Each tab has all items in memory. A tab that changes a record
 * stores it, and then tells the others.
 */
import { dataFromWire } from "./app_data.ts";
import { closedError, FolkmootError, LocalCode } from "./errors.ts";
import { OUTBOX_MAX } from "./limits.ts";
import {
  decode,
  type ErrorFields,
  encode,
  errorFields,
  errorOf,
  inOrder,
  NOT_UPLOADED,
  type Outgoing,
  outranks,
  type SendState,
  subjectOf,
  type Waiting,
} from "./outbox_records.ts";
import type { Session } from "./session.ts";
import { deleteFiles } from "./store/files.ts";
import type { Store } from "./store/store.ts";
import type { Upload } from "./upload.ts";

/** A record of the outbox with its state and result. The item of a message also serves as its `Outgoing`. */
export interface Item {
  record: Waiting;
  readonly key: number;
  readonly subject: string | undefined;
  /** Whether a call of this client has made the item, rather than another tab or an earlier visit. */
  readonly isOwn: boolean;
  state: SendState;
  clientMsgId?: Uint8Array | undefined;
  seq?: number | undefined;
  error?: FolkmootError | undefined;
  delayedBy?: FolkmootError | undefined;
  done: Promise<number>;
  resolve(result: number | Promise<number>): void;
  reject(error: FolkmootError): void;
  isStored?: boolean;
  /** Whether the store had the item when this client started. */
  isLeftOver?: boolean;
  /** Whether the item waits behind an unprepared one. `Outgoing` describes this field, `isKept` and `uploads`. */
  isHeldUp: boolean;
  isKept: boolean | undefined;
  uploads?: readonly Upload[] | undefined;
  /** The uploads of the item's files, if a call of this client has created the item. */
  sources?: readonly Promise<Upload>[] | undefined;
  /** Resolves when `isKept` is known. */
  kept?: Promise<void>;
  /** Whether this tab has a request for the item in flight. */
  isSending?: boolean;
  /** The number of this client's attempts that the group's home has not refused. Any of them may have succeeded. */
  unrefusedAttempts: number;
  /** The session whose server is known to have the same history of the group as the record refers to. */
  checkedIn?: Session | undefined;
  /** For a read mark: whether the tab that made it is connected, and so sends it itself. */
  isLeftToWriter?: boolean;
  /** For a read mark: whether it skips the pause that the server has asked for. */
  isUrgent?: boolean;
  /** Whether this tab was offline when it learned of the item, or has waited for its answer for some time. */
  isSlow?: boolean;
  /**
   * The final result of a tentative message, if that arrives before the response which says that the message was
   * accepted.
   */
  became?: number | FolkmootError | undefined;
}

/** A message between tabs about one record. If it has a `result`, the record has left the outbox. */
export interface Note {
  readonly record: Waiting;
  readonly result?: number | ErrorFields;
  readonly isStored?: boolean | undefined;
  /** Whether the sending tab is connected, and its server has the history that the record refers to. */
  readonly isChecked?: boolean;
}

export interface ItemsHooks {
  /** The newest seq that the timeline of a group has; Infinity if the group is not open. */
  tip(group: string): number;
  /** Whether this client can send to a group. It leaves the records of other groups to the clients that can. */
  serves(group: string): boolean;
  /** Called when an item enters the outbox, where it waits until its `done` settles. */
  added(item: Item): void;
  /** Called when an item is new, has another state, or has left the outbox. */
  changed(item: Item): void;
}

function newResult(): Pick<Item, "done" | "resolve" | "reject"> {
  let resolve!: Item["resolve"];
  let reject!: Item["reject"];
  const done = new Promise<number>((yes, no) => ([resolve, reject] = [yes, no]));
  done.catch(() => {}); // applications can read `state` instead
  return { done, resolve, reject };
}

/** Identifies a record also after it has left the outbox. It includes `order`, because a program can reuse a `handoverId`. */
export const recordKey = ({ id, order }: Waiting): string => `${id} ${order}`;

/** Whether an item is a message that has been sent, and for which no answer of a server is known. */
const isUnanswered = ({ record, state }: Item): boolean =>
  record.kind === "message" && state === "sending" && record.clientMsgId !== undefined && !record.isAccepted;

export abstract class OutboxItems {
  protected session: Session | undefined;
  protected closed: FolkmootError | undefined;
  protected readonly store: Store | undefined;
  /** The items that have no result yet, and failed messages, by id. */
  protected readonly waiting: Map<string, Item> = new Map();
  readonly #hooks: ItemsHooks;
  /** The items of each group, in order. They include committed items whose entries are not in the timeline yet. */
  readonly #groups = new Map<string, Item[]>();
  /**
   * The records that have recently left the outbox, so that a late note or an old read of the store does not bring them
   * back.
   */
  readonly #ended = new Set<string>();
  /** The results that wait for the answer to an earlier message, by group and in the order of writing. */
  readonly #heldResults = new Map<string, { readonly record: Waiting; settle(): void }[]>();
  #channel: BroadcastChannel | undefined;
  #nextKey = 1;
  #lastOrder = 0;

  constructor(store: Store | undefined, hooks: ItemsHooks) {
    this.store = store;
    this.#hooks = hooks;
    if (!store?.isLocked) this.#joinTabs(); // otherwise the other tabs may be another user's
  }

  #joinTabs(): void {
    const name = this.store?.channel;
    if (name === undefined || this.#channel || this.isClosed || !("BroadcastChannel" in globalThis)) return;
    this.#channel = new BroadcastChannel(`${name} outbox`);
    this.#channel.onmessage = ({ data }: MessageEvent<string>) => this.#onNote(decode(data));
  }

  /** Sends those items of a group that are ready to be sent. */
  protected abstract kick(group: string): void;
  /** Called before the listeners learn that an item is new, has another state, or is gone. */
  protected abstract changing(item: Item): void;
  /** Called after this tab has received a `Note` from another tab. */
  protected abstract heard(note: Note): void;

  of(group: string): readonly Item[] {
    return this.#groups.get(group) ?? [];
  }

  get isClosed(): boolean {
    return this.closed !== undefined;
  }

  get groups(): string[] {
    return [...this.#groups.keys()];
  }

  /** The messages of a group that are not in its timeline yet, oldest first. */
  messages(group: string): readonly Outgoing[] {
    return this.of(group).filter(({ record }) => record.kind === "message") as unknown as Outgoing[];
  }

  /** Loads the records that earlier visits have left in the store. */
  async open(): Promise<void> {
    this.#joinTabs();
    await this.load();
    const items = [...this.waiting.values()];
    // The clock may have been set back since the earlier visit.
    const isEarly = items.some(({ isOwn, record }) => !isOwn && record.order > (Date.now() + 1) * 1_000);
    for (const item of items) {
      item.isLeftOver = !item.isOwn;
      this.changing(item);
      if (item.isOwn && isEarly) void this.update(item, { order: this.nextOrder() });
      // A tab may have been closed between its write and its note.
      else if (item.isStored) this.tell({ record: item.record, isStored: true });
    }
    for (const group of this.groups) this.kick(group);
  }

  /** Removes the committed items that the timeline of a group has now. */
  covered(group: string): void {
    const tip = this.#hooks.tip(group);
    for (const item of this.of(group).filter(({ seq = Infinity, state }) => state === "committed" && seq <= tip))
      this.#unlist(item);
  }

  /**
   * Rejects the pending calls, and all further ones. The store keeps the waiting records, for other tabs and the next
   * client.
   */
  close(why: FolkmootError): void {
    if (this.closed !== undefined) return;
    this.closed = why;
    const open = [...this.waiting.values()].filter(({ state }) => state !== "failed");
    for (const item of open) {
      this.fail(item, why);
      if (item.record.kind === "mark" && item.isStored) this.tell({ record: item.record, isStored: true });
    }
    // Notify only once for each group and kind, because there can be thousands of items.
    for (const item of new Map(open.map((one) => [one.record.kind + one.record.group, one])).values())
      this.#hooks.changed(item);
    // Close the channel later, so that the notes about the last writes are still sent.
    void this.store?.written.then(() =>
      setTimeout(() => {
        this.#channel?.close();
        this.#channel = undefined;
      }),
    );
  }

  /**
   * Closes the outbox because the store belongs to another user. Deletes the records that this client has added, and
   * hides the rest.
   */
  async abandon(why: FolkmootError): Promise<void> {
    this.close(why);
    for (const { isOwn, record } of this.waiting.values()) if (isOwn) this.#forget(record, why);
    for (const item of [...this.waiting.values()]) this.#unlist(item);
    await this.store?.written;
  }

  protected changed(item: Item): void {
    this.changing(item);
    this.#hooks.changed(item);
  }

  protected nextOrder(): number {
    this.#lastOrder = Math.max(this.#lastOrder + 1, Date.now() * 1_000);
    return this.#lastOrder;
  }

  protected itemOf(record: Waiting, isOwn: boolean): Item {
    const item = {
      record,
      key: this.#nextKey++,
      subject: subjectOf(record),
      isOwn,
      state: "sending" as const,
      seq: undefined,
      isHeldUp: false,
      unrefusedAttempts: 0,
      isKept: isOwn && record.files !== undefined ? undefined : true,
      ...newResult(),
    };
    const content = record.kind === "message" && { ...record, data: dataFromWire(record.data ?? ""), error: undefined };
    return Object.assign({}, content, item, { delayedBy: undefined });
  }

  protected insert(item: Item): void {
    const { id, group, order } = item.record;
    const items = this.#groups.get(group) ?? [];
    items.splice(items.findLastIndex(({ record }) => inOrder(record, item.record) < 0) + 1, 0, item);
    this.#groups.set(group, items);
    this.waiting.set(id, item);
    this.#lastOrder = Math.max(this.#lastOrder, order);
    item.isSlow = !this.session?.alive;
    this.#hooks.added(item);
    this.dropReplaced(item);
  }

  /**
   * Drops the items that are superseded by another with the same subject as this one. They get the result of the item
   * that stays.
   */
  protected dropReplaced({ subject, record: { group } }: Item): void {
    if (subject === undefined) return;
    const same = this.of(group).filter((item) => item.subject === subject && this.waits(item));
    const last = same.reduce((best, item) => (outranks(item.record, best.record) ? item : best), same[0] as Item);
    for (const item of same) {
      if (item === last || item.isSending) continue;
      last.isUrgent ||= item.isUrgent === true;
      item.resolve(last.done);
      this.#forget(item.record);
      this.#unlist(item);
    }
  }

  /** Whether an item still needs a result. */
  protected waits(item: Item): boolean {
    return this.waiting.get(item.record.id) === item && item.state !== "failed";
  }

  /** Changes a record. Resolves when it is stored, and the other tabs are told. */
  protected async update(item: Item, change: Partial<Waiting>): Promise<void> {
    if (this.waiting.get(item.record.id) !== item) return;
    const record = { ...item.record, ...change, version: item.record.version + 1 } as Waiting;
    // Start the write before calling listeners: they may end the item, and its deletion must follow this write.
    const written = this.store?.keepUnsent(record);
    this.#applyRecord(item, record);
    if (written === undefined) return;
    await written;
    item.isStored = this.store?.problem === undefined;
    const isChecked = item.checkedIn?.alive === true && this.closed === undefined;
    // Tell the other tabs even if the item has ended: the tab that has cancelled it needs its client message id.
    this.tell({ record, isStored: item.isStored, isChecked });
  }

  /** Takes an item out of the outbox of all tabs. `isHeard` means that the other tabs already know. */
  protected end(item: Item, result: number | FolkmootError, isHeard = false): void {
    const { record } = item;
    if (this.waiting.get(record.id) !== item) return;
    this.#forget(record, isHeard ? undefined : result);
    if (typeof result === "number") {
      Object.assign(item, { state: "committed", seq: result, error: undefined });
      this.#settleInOrder(item, result);
    } else if (item.state !== "failed") this.fail(item, result);
    // The item stays listed in place of its entry, until that entry arrives.
    const awaitsEntry =
      ["message", "edit", "recall"].includes(record.kind) && (item.seq ?? 0) > this.#hooks.tip(record.group);
    if (awaitsEntry) this.changed(item);
    else this.#unlist(item);
    this.kick(record.group);
  }

  protected fail(item: Item, error: FolkmootError): void {
    Object.assign(item, { state: "failed", error });
    this.#settleInOrder(item, error);
  }

  /**
   * Settles `done`, for a sent message only after the messages before it have their answers. Its echo, its answer or
   * the note of another tab can overtake those. The state of the item does not wait, so a view shows the message once.
   */
  #settleInOrder({ record, resolve, reject }: Item, result: number | FolkmootError): void {
    const settle = (): void => (typeof result === "number" ? resolve(result) : reject(result));
    const isCancelled = typeof result !== "number" && result.code === LocalCode.Closed;
    if (record.kind !== "message" || record.clientMsgId === undefined || isCancelled) settle();
    else {
      const held = [...(this.#heldResults.get(record.group) ?? []), { record, settle }];
      held.sort((one, other) => inOrder(one.record, other.record));
      this.#heldResults.set(record.group, held);
    }
    this.#releaseResults(record.group);
  }

  /** Settles the held results that no unanswered message precedes. */
  #releaseResults(group: string): void {
    const held = this.#heldResults.get(group);
    if (held === undefined) return;
    const first = this.of(group).find(isUnanswered)?.record;
    while (held[0] !== undefined && (first === undefined || inOrder(held[0].record, first) < 0)) held.shift()?.settle();
    if (held.length === 0) this.#heldResults.delete(group);
  }

  /**
   * Reloads the record of `only`, or all records, from the store. The store shows the changes of other tabs whose notes
   * have not arrived.
   */
  protected async load(only?: Item): Promise<void> {
    const { store } = this;
    if (store === undefined) return;
    const missing = new Set((only ? [only] : [...this.waiting.values()]).filter(({ isStored }) => isStored));
    for (const record of await store.unsent(only?.record.id)) missing.delete(this.#adopt(record, true) as Item);
    if (store.problem !== undefined || this.closed !== undefined) return;
    for (const item of missing)
      this.end(
        item,
        item.record.kind === "message" ? closedError("another tab has sent or removed the message") : 0,
        true,
      );
  }

  /** Broadcasts a note to the other tabs. */
  protected tell(note: Note): void {
    this.#channel?.postMessage(encode(note));
  }

  #onNote(note: Note): void {
    if (this.closed !== undefined) return;
    const { record, result, isStored = false, isChecked = false } = note;
    const item = this.#adopt(record, isStored);
    if (item !== undefined && result !== undefined)
      this.end(item, typeof result === "number" ? result : errorOf(result), true);
    else if (item !== undefined) {
      item.isLeftToWriter = isChecked;
      if (isChecked) item.checkedIn = this.session;
    }
    this.heard(note);
    this.kick(record.group);
  }

  /** Adopts a record from the store or another tab, unless this tab has a newer version or knows that it has ended. */
  #adopt(record: Waiting, isStored: boolean): Item | undefined {
    if (this.closed !== undefined || this.#ended.has(recordKey(record))) return undefined;
    const known = this.waiting.get(record.id);
    if (known === undefined && !this.#hooks.serves(record.group)) return undefined;
    const item = known ?? this.itemOf(record, false);
    item.isStored ||= isStored;
    if (known !== undefined && record.version <= known.record.version) return item;
    this.store?.holdUnsent(record);
    if (known === undefined) this.insert(item);
    if (this.waiting.has(record.id)) this.#applyRecord(item, record);
    return item;
  }

  /** Gives an item the state of its record. */
  #applyRecord(item: Item, record: Waiting): void {
    const { clientMsgId, delayedBy, error, isAccepted, order, group } = record;
    const asksAgain = record !== item.record && item.record.isAccepted && item.state === "sending";
    const hasMoved = order !== item.record.order;
    Object.assign(item, { record, clientMsgId, delayedBy: delayedBy && errorOf(delayedBy) });
    if (record.kind === "message") {
      // A preparation changes these.
      const { text, mentions, mentionsAll, preview, files } = record;
      const attachments = files
        ? record.attachments.filter(({ object }) => object !== NOT_UPLOADED.object)
        : record.attachments;
      Object.assign(item, { text, mentions, mentionsAll, preview, files, attachments });
    }
    if (hasMoved) this.#groups.get(group)?.sort((one, other) => inOrder(one.record, other.record));
    if (error === undefined) {
      if (item.state === "failed") Object.assign(item, newResult(), { became: undefined });
      Object.assign(item, { state: isAccepted && !asksAgain ? "accepted" : "sending", error: undefined });
    } else if (item.state !== "failed") this.fail(item, errorOf(error));
    this.#releaseResults(group);
    this.changed(item);
  }

  /** Removes a record from memory and from the store. If there is a `result`, tells it to the other tabs. */
  #forget(record: Waiting, result?: number | FolkmootError): void {
    this.waiting.delete(record.id);
    this.#ended.add(recordKey(record));
    if (this.#ended.size > OUTBOX_MAX) this.#ended.delete(this.#ended.values().next().value as string);
    // Each tab deletes the record itself, because its own write may come after another tab's deletion.
    const deleted = this.store?.deleteUnsent(record.id);
    if (record.files !== undefined && this.store !== undefined) void deleteFiles(this.store, record.id);
    if (result === undefined) return;
    const note = { record, result: result instanceof FolkmootError ? errorFields(result) : result };
    // Tell twice: now for a tab that finds the record missing from the store, and after the deletion for a tab that has
    // just started and still found it.
    this.tell(note);
    void deleted?.then(() => this.tell(note));
  }

  #unlist(item: Item): void {
    const { group } = item.record;
    const left = this.of(group).filter((one) => one !== item);
    if (left.length > 0) this.#groups.set(group, left);
    else this.#groups.delete(group);
    this.changed(item);
  }
}
