import { Store, type StoreLimits } from "./store.js";
export interface StoreOptions extends StoreLimits {
    /** Name of the database. Use another one for each user who signs in on this device. Default: `folkmoot`. */
    name?: string;
    /** Seals texts and names with this key of 32 bytes. Always open the store with the same key. */
    key?: Uint8Array;
}
export declare class BrowserStore extends Store {
    readonly name: string;
    constructor(options?: StoreOptions);
}
