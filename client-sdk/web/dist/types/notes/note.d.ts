import type { Folkmoot } from "../client.js";
import { Emitter } from "../emitter.js";
import { FolkmootError } from "../errors.js";
import { type NoteDraft } from "./draft.js";
import { type Splice } from "./splice.js";
import { type NoteWriter } from "./summary.js";
/** `waiting`: the home of the group is unreachable or busy. `refused`: see `error`. In both states, the device keeps the edits. */
export type NoteStatus = "loading" | "saved" | "saving" | "waiting" | "refused";
export type NoteEvents = {
    /** Other members have edited the text. The application must show it before the next edit. */
    text: readonly Splice[];
    /** The status, the error or the writers have changed. */
    change: undefined;
};
/** An earlier text of a note. */
export interface NoteVersion {
    readonly text: string;
    /** When an edit deleted some of it, in milliseconds since 1970. */
    readonly time: number;
}
export interface NoteHost {
    readonly client: Folkmoot;
    /** Keeps the draft on the device. Without one, it deletes what it has kept. */
    keep(draft: NoteDraft | undefined): Promise<void>;
    /** The note is closed and has nothing left to send. */
    ended(): void;
}
export declare class Note extends Emitter<NoteEvents> {
    #private;
    readonly group: string;
    readonly id: string;
    /** With the edits that are not sent yet. The first line is the title. */
    get text(): string;
    get status(): NoteStatus;
    /** Whether the home of the group has all edits. */
    get isSaved(): boolean;
    /** Why the group refuses the note: `too_large` beyond 16 KiB, `target_not_found` if it was deleted. The next edit tries again. */
    get error(): FolkmootError | undefined;
    /** The members who are writing, this user too, with the position of each one's caret in the text. */
    get writers(): readonly (NoteWriter & {
        readonly position: number | undefined;
    })[];
    /** Replaces a part of the text. Needs no connection, but throws until the note is loaded. */
    edit(splice: Splice): void;
    /** Replaces the part between the first and the last difference. */
    setText(text: string): void;
    /** Asks for the other texts that the note has had and this user may see, the newest first. `setText` restores one. */
    versions(): Promise<readonly NoteVersion[]>;
    /** Delays the edits of others, which would end the composition of an input method. */
    hold(isHeld: boolean): void;
    /** Call it once for each `open`. The note still sends its edits. */
    close(): void;
    /** Closes the note for all who have opened it, and forgets the edits that the group lacks. */
    discard(): Promise<void>;
}
