/** What lists show of a note. */
import type { NoteState } from "../gen/folkmoot/v1/notes_pb.js";
export interface NoteWriter {
    readonly user: string;
    /** The member counts as writing until `Date.now()` reaches this time. */
    readonly until: number;
}
export interface NoteSummary {
    readonly id: string;
    /** The first line. */
    readonly title: string;
    /** The beginning of the text after the title. */
    readonly preview: string;
    /** User id. Empty while only this device has the note. */
    readonly creator: string;
    /** Of the last change, in milliseconds since 1970. */
    readonly time: number;
    /** The last members who have written, the latest first. */
    readonly writers: readonly NoteWriter[];
    /** This device has edits that the group lacks. */
    readonly isUnsent: boolean;
}
export declare const idText: (id: bigint) => string;
/** `nowMs` is the time of the server, because the clock of the device may be wrong. */
export declare const writerOf: ({ user, atMs }: {
    user: Uint8Array;
    atMs: bigint;
}, nowMs: bigint) => NoteWriter;
/** Undefined for a deleted note. */
export declare function summaryOf({ id, value }: NoteState, nowMs: bigint): NoteSummary | undefined;
