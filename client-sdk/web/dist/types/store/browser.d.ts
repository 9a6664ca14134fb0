import { Store, type StoreLimits } from "./store.js";
export interface StoreOptions extends StoreLimits {
    /**
     * Name of the database. Use another one for each user who signs in on this device. A store serves one user until
     * `client.signOut`. Without a name, it never opens before a token or a node has shown that this user is back.
     */
    name?: string;
    /** Seals texts and names with this key of 32 bytes. Always open the store with the same key. */
    key?: Uint8Array;
}
export declare class BrowserStore extends Store {
    #private;
    readonly name: string;
    constructor(options?: StoreOptions);
    /**
     * Closes the store, and deletes all but the keys of encrypted conversations: for a session that has ended while this
     * device may have the user's last keys. The next client with a store of this name is the same device.
     */
    closeKeepingKeys(): Promise<void>;
    /**
     * The same, but unsent messages, their files and the drafts stay too, for the next client of this user. Of a note, only the
     * text of unsent edits stays, which `Notebook.resume` adds to the group's draft. Resolves with whether there are any.
     */
    closeKeepingUnsent(): Promise<boolean>;
}
