/**
 * Prepares the items of the outbox that cannot leave as they were written: uploads their files, and lets the application
 * finish their texts. They keep their places meanwhile. The tab that wrote an item does this under a lock, for which
 * the other tabs wait: when that tab closes, one of them continues with the files in the store.
 */
import { FolkmootError } from "./errors.js";
import type { Item } from "./outbox_items.js";
import { type Finisher, type Waiting } from "./outbox_records.js";
import type { FileData } from "./platform/platform.js";
import type { Store } from "./store/store.js";
import type { Upload, UploadOptions } from "./upload.js";
export interface PreparationHost {
    readonly store: Store | undefined;
    /** The items that have no result yet, and failed messages, by id. */
    readonly waiting: ReadonlyMap<string, Item>;
    upload(group: string, file: FileData, options: UploadOptions): Upload;
    update(item: Item, change: Partial<Waiting>): Promise<void>;
    /** Reads the record of the item from the store again. */
    load(item: Item): Promise<void>;
    end(item: Item, error: FolkmootError): void;
    changed(item: Item): void;
    kick(group: string): void;
}
export declare class Preparation {
    #private;
    finisher: Finisher | undefined;
    constructor(host: PreparationHost);
    /** Begins, continues or ends the work for an item, as its state demands. */
    follow(item: Item): void;
    /** Ends the pauses of the uploads that have lost their connection. */
    reconnected(): void;
    /** Leaves the items to other clients. Without a session, a cancelled upload stays at the server, so they can continue it. */
    close(): void;
}
/**
 * Sets `isHeldUp` for the items of a group, and returns whether any is unprepared. Threads do not wait for each other,
 * nor do messages and edits.
 */
export declare function markHeldUp(items: readonly Item[]): boolean;
