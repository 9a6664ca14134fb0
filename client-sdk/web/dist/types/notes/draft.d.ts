import type { NoteValue } from "../gen/folkmoot/v1/notes_pb.js";
import type { Automerge } from "./automerge.js";
import { type Splice } from "./splice.js";
/** It stays the same until its answer is known. */
interface Write {
    /** Numbers of 64 bits are in hex. */
    readonly write: string;
    readonly previous: string;
    readonly generation: number;
    readonly changes: Uint8Array[];
    readonly caret: string;
}
export declare const newId: () => string;
export declare const idNumber: (id: string) => bigint;
export declare class NoteDraft {
    #private;
    /** `kept`: a result of `save`. */
    constructor(automerge: Automerge, kept?: string);
    save(): string;
    get text(): string;
    /** What the unconfirmed edits insert, each piece in a line of its own. It has nothing of the note around them. */
    get unsentText(): string;
    /** Whether the home has accepted the note. */
    get exists(): boolean;
    get isSaved(): boolean;
    edit(splice: Splice): void;
    /** Where the caret of a writer is in the text. Undefined if the draft lacks the character before it. */
    positionOf(caret: string): number | undefined;
    /** The next write. Undefined: there is none, or the note must be read first. */
    nextWrite(): Write | undefined;
    /** The home has accepted the write. */
    accepted(): void;
    /** The home has refused the write for good. Its edits stay. */
    refused(code: number): void;
    /** What the draft has, for the next `GetNote`. */
    nextRead(): {
        generation: bigint;
        known: number;
    };
    /** Takes the answer. Returns how the text has changed; undefined if the note must be read again after the open write. */
    read(skipped: number, value: NoteValue): readonly Splice[] | undefined;
}
export {};
