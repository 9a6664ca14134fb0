import { FolkmootError } from "./errors.js";
import { type ErrorFields, type Outgoing, type SendState, type Waiting } from "./outbox_records.js";
import type { Session } from "./session.js";
import type { Store } from "./store/store.js";
import type { Upload } from "./upload.js";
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
/** Identifies a record also after it has left the outbox. It includes `order`, because a program can reuse a `handoverId`. */
export declare const recordKey: ({ id, order }: Waiting) => string;
export declare abstract class OutboxItems {
    #private;
    protected session: Session | undefined;
    protected closed: FolkmootError | undefined;
    protected readonly store: Store | undefined;
    /** The items that have no result yet, and failed messages, by id. */
    protected readonly waiting: Map<string, Item>;
    constructor(store: Store | undefined, hooks: ItemsHooks);
    /** Sends those items of a group that are ready to be sent. */
    protected abstract kick(group: string): void;
    /** Called before the listeners learn that an item is new, has another state, or is gone. */
    protected abstract changing(item: Item): void;
    /** Called after this tab has received a `Note` from another tab. */
    protected abstract heard(note: Note): void;
    of(group: string): readonly Item[];
    get isClosed(): boolean;
    get groups(): string[];
    /** The messages of a group that are not in its timeline yet, oldest first. */
    messages(group: string): readonly Outgoing[];
    /** Loads the records that earlier visits have left in the store. */
    open(): Promise<void>;
    /** Removes the committed items that the timeline of a group has now. */
    covered(group: string): void;
    /**
     * Rejects the pending calls, and all further ones. The store keeps the waiting records, for other tabs and the next
     * client.
     */
    close(why: FolkmootError): void;
    /**
     * Closes the outbox because the store belongs to another user. Deletes the records that this client has added, and
     * hides the rest.
     */
    abandon(why: FolkmootError): Promise<void>;
    protected changed(item: Item): void;
    protected nextOrder(): number;
    protected itemOf(record: Waiting, isOwn: boolean): Item;
    protected insert(item: Item): void;
    /**
     * Drops the items that are superseded by another with the same subject as this one. They get the result of the item
     * that stays.
     */
    protected dropReplaced({ subject, record: { group } }: Item): void;
    /** Whether an item still needs a result. */
    protected waits(item: Item): boolean;
    /** Changes a record. Resolves when it is stored, and the other tabs are told. */
    protected update(item: Item, change: Partial<Waiting>): Promise<void>;
    /** Takes an item out of the outbox of all tabs. `isHeard` means that the other tabs already know. */
    protected end(item: Item, result: number | FolkmootError, isHeard?: boolean): void;
    protected fail(item: Item, error: FolkmootError): void;
    /**
     * Reloads the record of `only`, or all records, from the store. The store shows the changes of other tabs whose notes
     * have not arrived.
     */
    protected load(only?: Item): Promise<void>;
    /** Broadcasts a note to the other tabs. */
    protected tell(note: Note): void;
}
