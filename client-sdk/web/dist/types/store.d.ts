import { type Extras } from "./attachments.js";
import { type Message } from "./view.js";
export interface StoreOptions {
    /** Name of the database. Use another one for each user who signs in on this device. Default: `folkmoot`. */
    name?: string;
    /** Seals texts and names with this key of 32 bytes. Always open the store with the same key. */
    key?: Uint8Array;
    /** Size above which the store deletes the oldest messages. Default: 500 MB. */
    maxBytes?: number;
    /** Age in milliseconds above which the store deletes messages. Default: a year. */
    maxAge?: number;
}
/** Whose store it is. */
export interface Owner {
    readonly cluster: string;
    readonly user: string;
}
/** A message that is not in the log yet. */
export interface KeptMessage extends Extras {
    /** Identifies the message in the store. */
    readonly id: string;
    readonly group: string;
    readonly text: string;
    readonly action: boolean;
    readonly mentions: readonly string[];
    readonly replyTo: number | undefined;
    readonly thread: number | undefined;
    readonly clientMsgId: Uint8Array | undefined;
    /** Why a server refused the message. */
    readonly error: {
        code: number;
        name: string;
        message: string;
        temporary: boolean;
    } | undefined;
}
export declare class BrowserStore {
    #private;
    readonly name: string;
    /** Identifies this tab. */
    readonly tab: string;
    constructor(options?: StoreOptions);
    /** Why the client works without this store, or why the store lacks something. Undefined again when this is over. */
    get problem(): string | undefined;
    /**
     * Returns the newest messages with this text, in one group or in all. It also looks into file names and polls, and
     * ignores case and accents.
     */
    search(text: string, { group, limit }?: {
        group?: string;
        limit?: number;
    }): Promise<(Message & {
        readonly group: string;
    })[]>;
    /** Closes the database, so that this page can delete it. */
    close(): void;
}
