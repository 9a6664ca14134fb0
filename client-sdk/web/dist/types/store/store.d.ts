import type { Bearer } from "../claims.js";
import { type Message } from "../view.js";
export interface StoreLimits {
    /** Size above which the store deletes the oldest messages. Default: 500 MB. */
    maxBytes?: number;
    /** Age in milliseconds above which the store deletes messages. Default: a year. */
    maxAge?: number;
}
/** A stored message that a search has found. `SearchHit` explains the fields. */
type StoredHit = Message & {
    readonly group: string;
    readonly rank: number;
    readonly words: readonly string[];
};
/** Encrypts and decrypts with the key of a store. */
export interface Cipher {
    seal(bytes: Uint8Array): Promise<Uint8Array>;
    unseal(bytes: Uint8Array): Promise<Uint8Array>;
}
/** Whose store it is. */
export interface Owner {
    readonly cluster: string;
    readonly user: string;
}
/** What lets a client tell without a connection whether its user owns the store. */
export interface Claim {
    /** Whom the owner's last token has named. */
    readonly bearer?: Bearer;
    /** Whether the last user who was seen with this store was not its owner. */
    readonly isContested?: boolean;
}
/** Starts of the keys of what the user has written or decided, and no server has. Never a whole note: others write in it too. */
export declare const UNSENT_VALUES: readonly string[];
/** A `BrowserStore` or a `SqliteStore`. They differ only in their database. */
export declare abstract class Store {
    #private;
    /** Identifies this tab, or this run of the app. */
    get tab(): string;
    /** Why the client works without this store, or why the store lacks something. Undefined again when this is over. */
    get problem(): string | undefined;
    /** Resolves when the writes until now have ended. */
    get written(): Promise<void>;
    /**
     * Whether the message with this `handoverId` is in the outbox of any tab, or has left it. Delete a posted message from
     * your own queue after `written`. If the app ends before that, ask this before you post it again.
     */
    hasTaken(handoverId: string): Promise<boolean>;
    /**
     * Returns the messages with these words, in one group or in all. It finds what the server finds, in the same order,
     * but knows no filters and no typos. Once `isEnough` returns true, it ends with what it has found so far. Once `isAnswered`
     * does, it looks only into encrypted conversations.
     */
    search(text: string, { group, limit, isEnough, isAnswered }?: {
        group?: string | undefined;
        limit?: number;
        isEnough?: () => boolean;
        isAnswered?: () => boolean;
    }): Promise<StoredHit[]>;
    /** Finishes the writes and closes the database. Close the client first. When it resolves, you can delete the database. */
    close(): Promise<void>;
    /** Closes the database at once, and drops the queued writes: for data that you are about to delete. */
    abandon(): void;
    /** Closes the store and deletes all in it, also unsent messages and keys. Close the client first, or use `client.signOut`. */
    delete(): Promise<void>;
}
export {};
