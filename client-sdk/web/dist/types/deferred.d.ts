import type { Entry } from "./entry.js";
import { FolkmootError } from "./errors.js";
import type { Session } from "./session.js";
import type { Store } from "./store/store.js";
export interface DeferredReaction {
    readonly kind: "reaction";
    readonly group: string;
    readonly seq: number;
    readonly emoji: string;
    readonly on: boolean;
}
export interface DeferredHooks {
    /** A reaction waits from now on, until `done` settles. */
    reacted(reaction: DeferredReaction, done: Promise<void>): void;
    /** A server has refused to recall a cancelled message. */
    notRecalled(group: string, error: FolkmootError): void;
    random(): number;
}
export declare class Deferred {
    #private;
    /** `Folkmoot` makes it. */
    constructor(store: Store | undefined, hooks: DeferredHooks);
    /** Takes over what earlier visits have left. */
    restore(): Promise<void>;
    /** Resolves when a server has accepted the reaction, or a later call has replaced it. */
    react(group: string, seq: number, emoji: string, on: boolean): Promise<void>;
    /** Resolves when a server has accepted this read position. */
    markRead(group: string, seq: number): Promise<void>;
    /** Stores a read position for the next visit, unless another tab has stored a further one. */
    keepMark(group: string, seq: number): void;
    /** Deletes it from the store, unless a further one waits there. */
    forgetMark(group: string, seq: number): void;
    /** The furthest read position that waits here; otherwise 0. */
    waitingMark(group: string): number;
    /** The reactions that wait in a group. */
    reactions(group: string): [DeferredReaction, Promise<void>][];
    /** Recalls the message with this id if it shows up in the log. */
    recall(group: string, id: Uint8Array): void;
    /** The groups in which a cancelled message may still show up. */
    get watchedGroups(): ReadonlySet<string>;
    /** Looks for cancelled messages among entries of a group. */
    findCancelled(group: string, me: string | undefined, entries: readonly Entry[]): void;
    /** A message of this user is in the log. If it was cancelled, its recall can leave. */
    committed(group: string, clientMsgId: Uint8Array, seq: number): void;
    attach(session: Session): void;
    /** Resolves when the current session has sent what it can. */
    flush(): Promise<void>;
    /** In another history of a group, the seqs name other entries. */
    discard(group: string): void;
    /** Gives up what this client has added: the store is another user's. */
    discardNew(why: FolkmootError): void;
    /** Fails the open calls, and all further ones. The store keeps what waits for the next client. */
    close(why: FolkmootError): void;
}
