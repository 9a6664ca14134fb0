import { FolkmootError } from "./errors.js";
import { type ErrorFields, type Outgoing, type SendState, type Waiting } from "./outbox_records.js";
import type { Session } from "./session.js";
import type { Store } from "./store/store.js";
/** A record and its result. That of a message is also its `Outgoing`. */
export interface Item {
    record: Waiting;
    readonly key: number;
    readonly subject: string | undefined;
    /** A call of this client has made it. */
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
    /** This tab has an attempt under way. */
    isSending?: boolean;
    /** The session whose server is known to have the history of the record. */
    checkedIn?: Session | undefined;
    /** Of a read mark: the tab that made it is connected, and sends it. */
    isLeftToWriter?: boolean;
    /** Of a read mark: it does not wait for the pause that the server has named. */
    isUrgent?: boolean;
    /** This tab had no connection when it learned of it. */
    wasOffline?: boolean;
    /** The result of a message, if it arrives before the answer that the message was accepted. */
    became?: number | FolkmootError | undefined;
}
/** A message between tabs. With a result, the record has left the outbox. */
export interface Note {
    readonly record: Waiting;
    readonly result?: number | ErrorFields;
    readonly isStored?: boolean | undefined;
    /** The tab is connected, and the server has the history of the record. */
    readonly isChecked?: boolean;
}
export interface ItemsHooks {
    /** The newest seq that the timeline of a group has; Infinity if the group is not open. */
    tip(group: string): number;
    /** Whether this client can send to a group. It leaves the records of others to the clients that can. */
    serves(group: string): boolean;
    /** An item waits from now on, until its `done` settles. */
    added(item: Item): void;
    /** An item is new, has another state, or is gone. */
    changed(item: Item): void;
}
export declare abstract class OutboxItems {
    #private;
    protected session: Session | undefined;
    protected closed: FolkmootError | undefined;
    protected readonly store: Store | undefined;
    /** The items that have no result yet, and failed messages, by id. */
    protected readonly waiting: Map<string, Item>;
    constructor(store: Store | undefined, hooks: ItemsHooks);
    /** Sends what can leave in a group. */
    protected abstract kick(group: string): void;
    /** Called after each note of another tab. */
    protected abstract heard(note: Note): void;
    of(group: string): readonly Item[];
    get isClosed(): boolean;
    get groups(): string[];
    /** The messages of a group that are not in its timeline yet, oldest first. */
    messages(group: string): readonly Outgoing[];
    /** Takes over what earlier visits have left. */
    open(): Promise<void>;
    /** Removes the committed items that the timeline of a group has now. */
    covered(group: string): void;
    /** Fails the open calls, and all further ones. The store keeps what waits, for other tabs and the next client. */
    close(why: FolkmootError): void;
    /** Closes the outbox, deletes what this client has added, and hides the rest: the store is another user's. */
    abandon(why: FolkmootError): Promise<void>;
    protected nextOrder(): number;
    protected itemOf(record: Waiting, isOwn: boolean): Item;
    protected insert(item: Item): void;
    /** Of the items with this one's subject, only the one that counts stays. The others get its result. */
    protected dropReplaced({ subject, record: { group } }: Item): void;
    /** Whether an item still needs a result. */
    protected waits(item: Item): boolean;
    /** Changes a record. Resolves when it is stored, and the other tabs are told. */
    protected update(item: Item, change: Partial<Waiting>): Promise<void>;
    /** Takes an item out of the outbox of all tabs. */
    protected end(item: Item, result: number | FolkmootError, isHeard?: boolean): void;
    protected fail(item: Item, error: FolkmootError): void;
    /** Follows the store: in one record, or in all. It has what a tab has done whose notes have not arrived. */
    protected load(only?: Item): Promise<void>;
    protected tell(note: Note): void;
}
