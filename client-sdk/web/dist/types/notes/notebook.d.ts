/** The notes of all groups of a client: their lists, the open ones, and what the device keeps of them. */
import type { Folkmoot } from "../client.js";
import { Emitter } from "../emitter.js";
import type { Automerge } from "./automerge.js";
import { Note } from "./note.js";
import { type NoteSummary } from "./summary.js";
export type NotebookEvents = {
    /** The list of this group has changed. */
    list: string;
    /** A sign-out has left only the text of unsent edits. It is now in the draft of this group. */
    returned: string;
};
/**
 * The store has `list GROUP`, `saved GROUP NOTE` for a note as the group has it, and `unsent GROUP NOTE TAB RANDOM` for one
 * with edits. Only one tab uses a key of the last kind, so tabs never overwrite each other's edits. The same key with
 * `unsent-text` has only the text that the edits insert: nothing else outlasts `closeKeepingUnsent`.
 */
export declare class Notebook extends Emitter<NotebookEvents> {
    #private;
    /** Make one for each client. It calls `loadAutomerge` when it opens a note: import `@automerge/automerge` there. */
    constructor(client: Folkmoot, loadAutomerge: () => Promise<Automerge>);
    /** The notes of a group as far as they are known, the last changed one first. `refresh` reads them. */
    list(group: string): readonly NoteSummary[];
    /** Reads the list from the device, and then from the server. It stays up to date while the group is open. */
    refresh(group: string): Promise<void>;
    /** Opens a note, also without a connection if the device has kept it. Close it when the user leaves it. */
    open(group: string, id: string): Promise<Note>;
    /** Opens an empty note. The group has it after the first edit. */
    create(group: string): Promise<Note>;
    /** Deletes a note for all members. Only its creator and admins can do this. */
    delete(group: string, id: string): Promise<void>;
    /** Sends the edits that closed tabs and earlier runs have left in the store, or see `returned`. Call it when the client starts. */
    resume(): Promise<void>;
}
