import type { Folkmoot } from "./client.js";
import { Emitter } from "./emitter.js";
import type { Group } from "./group.js";
import { type Message } from "./view.js";
export type HistoryWindowEvents = {
    /** The window's messages or its range have changed. */
    change: undefined;
};
/**
 * A range of a group's history, from the seq `first` to `last`. Its edits, recalls, reactions, votes and numbers of
 * replies stay up to date until `close`, or the group's event "reset". Its entries are not verified against the hash
 * chain, and not saved in the store.
 */
export declare class HistoryWindow extends Emitter<HistoryWindowEvents> {
    #private;
    /** Opens a window around `seq`, which lies before `group.entries`. Rejects with a FolkmootError. */
    static open(client: Folkmoot, group: Group, seq: number): Promise<HistoryWindow>;
    private constructor();
    get first(): number;
    get last(): number;
    get hasOlder(): boolean;
    /** Whether entries are missing between the window and `group.entries`. */
    get hasNewer(): boolean;
    /** The window's messages, oldest first. If `hasNewer` is false, the messages of `group.view` follow them. */
    get messages(): readonly Message[];
    /** Adds up to 100 older entries at the start of the window. Rejects with a FolkmootError. */
    loadOlder(): Promise<void>;
    /** Adds up to 100 newer entries at the end of the window. Rejects with a FolkmootError. */
    loadNewer(): Promise<void>;
    close(): void;
}
