import type { Folkmoot } from "./client.js";
import { Emitter } from "./emitter.js";
import type { Group } from "./group.js";
import { type Message } from "./view.js";
export type HistoryWindowEvents = {
    /** The window has other messages, or other ends. */
    change: undefined;
};
/**
 * The entries from `first` to `last`. Their edits, recalls, reactions, votes and numbers of replies stay up to date until
 * `close`, or the group's "reset". The chain does not prove them, and the store does not keep them.
 */
export declare class HistoryWindow extends Emitter<HistoryWindowEvents> {
    #private;
    /** Reads the messages around a seq before `group.entries`. Rejects with a FolkmootError. */
    static open(client: Folkmoot, group: Group, seq: number): Promise<HistoryWindow>;
    private constructor();
    get first(): number;
    get last(): number;
    get hasOlder(): boolean;
    /** Whether entries are missing between the window and `group.entries`. */
    get hasNewer(): boolean;
    /** Oldest first. Unless `hasNewer`, those of `group.view` follow. */
    get messages(): readonly Message[];
    /** Adds up to 100 entries at the start. Rejects with a FolkmootError. */
    loadOlder(): Promise<void>;
    /** The same at the end. */
    loadNewer(): Promise<void>;
    close(): void;
}
