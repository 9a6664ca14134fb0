import { FolkmootError } from "./errors.js";
import { type Item, type ItemsHooks, type Note, OutboxItems } from "./outbox_items.js";
import { type PreparationHost } from "./outbox_preparation.js";
import { type Action, type Anchor, type Finisher, type Waiting } from "./outbox_records.js";
import type { Session } from "./session.js";
import type { Store } from "./store/store.js";
export type { Outgoing } from "./outbox_records.js";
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
/** A read mark of another history needs no request, so its call succeeds. */
export declare const OTHER_HISTORY: FolkmootError;
export declare function unlessOtherHistory(error: FolkmootError): void;
export declare class Outbox extends OutboxItems {
    #private;
    /** `Folkmoot` makes it. */
    constructor(store: Store | undefined, hooks: OutboxHooks);
    /** Sets the function that completes unfinished messages and edits, also those that wait already. */
    finishWith(finisher: Finisher): void;
    /** The item fails at once if the outbox is closed, and with `queue_full` if too much waits in the group. */
    add(group: string, action: Action, { id, anchor, checkedIn, refusal, sources }?: Origin): Item;
    /** Sends a failed message again. */
    retry(item: Item): void;
    /** Lets a message pass those that hold it up. */
    sendNow(item: Item): void;
    /** Removes a failed message. */
    discard(item: Item): void;
    /** As `Group.cancel`. */
    cancel(item: Item): boolean;
    /** A message of this user is in the log. */
    committed(group: string, clientMsgId: Uint8Array, seq: number, anchor?: Anchor): void;
    /** Takes the result of an accepted message: its seq or an error. */
    settled(group: string, clientMsgId: Uint8Array, result: number | FolkmootError): void;
    /** The groups in which a cancelled message may still show up. */
    get watchedGroups(): string[];
    /** The furthest read mark that waits in a group. */
    markOf(group: string): (Item & {
        record: {
            kind: "mark";
        };
    }) | undefined;
    /** Ends the pause for a group's read mark. `isAtOnce`: it leaves in this call, also beside an open request or after a failed one. */
    hurry(group: string, isAtOnce: boolean): void;
    /** The server has another history of a group. What has an anchor may be from before the two differ. */
    replaced(group: string): void;
    /** Resolves when nothing waits for a server in a group. Without a connection, that can take long. */
    flush(group: string): Promise<void>;
    /** Uses a new session. */
    attach(session: Session): void;
    close(why: FolkmootError): void;
    protected changing(item: Item): void;
    protected heard({ record, result }: Note): void;
    protected kick(group: string, most?: number): void;
}
