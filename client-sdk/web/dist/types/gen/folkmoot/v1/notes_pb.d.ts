import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/notes.proto.
 */
export declare const file_folkmoot_v1_notes: GenFile;
/**
 * The row of a note. The value with the higher `change` wins.
 *
 * @generated from message folkmoot.v1.NoteValue
 */
export type NoteValue = Message<"folkmoot.v1.NoteValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * Starts at 1. When the history is full, the home begins the next generation, which keeps only
     * the text.
     *
     * @generated from field: uint64 generation = 2;
     */
    generation: bigint;
    /**
     * uncompressed automerge changes, in the order of their arrival
     *
     * @generated from field: repeated bytes changes = 3;
     */
    changes: Uint8Array[];
    /**
     * @generated from field: string title = 4;
     */
    title: string;
    /**
     * the beginning of the text after the title
     *
     * @generated from field: string preview = 5;
     */
    preview: string;
    /**
     * @generated from field: bytes creator = 6;
     */
    creator: Uint8Array;
    /**
     * @generated from field: bool deleted = 7;
     */
    deleted: boolean;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 changed_ms = 8;
     */
    changedMs: bigint;
    /**
     * the last ones, the latest first
     *
     * @generated from field: repeated folkmoot.v1.NoteWriter writers = 9;
     */
    writers: NoteWriter[];
    /**
     * WriteNote.write of the last accepted write of each device
     *
     * @generated from field: repeated fixed64 writes = 10;
     */
    writes: bigint[];
    /**
     * the writes until now have used the time of the note up to here
     *
     * @generated from field: uint64 busy_until_ms = 11;
     */
    busyUntilMs: bigint;
    /**
     * The first write of this generation; from apply version 16 on. Not in answers.
     *
     * @generated from field: folkmoot.v1.NoteMoment first_write = 12;
     */
    firstWrite?: NoteMoment | undefined;
};
/**
 * Describes the message folkmoot.v1.NoteValue.
 * Use `create(NoteValueSchema)` to create a new message.
 */
export declare const NoteValueSchema: GenMessage<NoteValue>;
/**
 * The position of a write, for comparing it with a join. `seq` and `quiet` are as in
 * MemberAuthority.
 *
 * @generated from message folkmoot.v1.NoteMoment
 */
export type NoteMoment = Message<"folkmoot.v1.NoteMoment"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: uint64 quiet = 2;
     */
    quiet: bigint;
};
/**
 * Describes the message folkmoot.v1.NoteMoment.
 * Use `create(NoteMomentSchema)` to create a new message.
 */
export declare const NoteMomentSchema: GenMessage<NoteMoment>;
/**
 * The row with the earlier texts of a note; from apply version 16 on. The higher `change` wins.
 *
 * @generated from message folkmoot.v1.NoteVersionsValue
 */
export type NoteVersionsValue = Message<"folkmoot.v1.NoteVersionsValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * the newest first
     *
     * @generated from field: repeated folkmoot.v1.NoteVersion versions = 2;
     */
    versions: NoteVersion[];
};
/**
 * Describes the message folkmoot.v1.NoteVersionsValue.
 * Use `create(NoteVersionsValueSchema)` to create a new message.
 */
export declare const NoteVersionsValueSchema: GenMessage<NoteVersionsValue>;
/**
 * @generated from message folkmoot.v1.NoteVersion
 */
export type NoteVersion = Message<"folkmoot.v1.NoteVersion"> & {
    /**
     * @generated from field: string text = 1;
     */
    text: string;
    /**
     * when a write deleted some of it, in milliseconds since 1970
     *
     * @generated from field: uint64 replaced_ms = 2;
     */
    replacedMs: bigint;
    /**
     * of that write
     *
     * @generated from field: folkmoot.v1.NoteMoment replaced = 3;
     */
    replaced?: NoteMoment | undefined;
};
/**
 * Describes the message folkmoot.v1.NoteVersion.
 * Use `create(NoteVersionSchema)` to create a new message.
 */
export declare const NoteVersionSchema: GenMessage<NoteVersion>;
/**
 * @generated from message folkmoot.v1.NoteWriter
 */
export type NoteWriter = Message<"folkmoot.v1.NoteWriter"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * as in WriteNote; empty after the generation has changed
     *
     * @generated from field: string caret = 2;
     */
    caret: string;
    /**
     * milliseconds since 1970; 0 after a generation has begun for a new member
     *
     * @generated from field: uint64 at_ms = 3;
     */
    atMs: bigint;
};
/**
 * Describes the message folkmoot.v1.NoteWriter.
 * Use `create(NoteWriterSchema)` to create a new message.
 */
export declare const NoteWriterSchema: GenMessage<NoteWriter>;
/**
 * Lists the notes of a group, without their changes. Answered with Notes.
 *
 * @generated from message folkmoot.v1.GetNotes
 */
export type GetNotes = Message<"folkmoot.v1.GetNotes"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetNotes.
 * Use `create(GetNotesSchema)` to create a new message.
 */
export declare const GetNotesSchema: GenMessage<GetNotes>;
/**
 * Reads a note. Answered with Notes.
 *
 * @generated from message folkmoot.v1.GetNote
 */
export type GetNote = Message<"folkmoot.v1.GetNote"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: fixed64 id = 2;
     */
    id: bigint;
    /**
     * The client has the first `known` changes of this generation, and gets only the others.
     *
     * @generated from field: uint64 generation = 3;
     */
    generation: bigint;
    /**
     * @generated from field: uint32 known = 4;
     */
    known: number;
    /**
     * also asks for the earlier versions
     *
     * @generated from field: bool versions = 5;
     */
    versions: boolean;
};
/**
 * Describes the message folkmoot.v1.GetNote.
 * Use `create(GetNoteSchema)` to create a new message.
 */
export declare const GetNoteSchema: GenMessage<GetNote>;
/**
 * Adds changes to a note. Fails with `conflict` if they do not fit its history: read the note from
 * its beginning, and redo the edits there. Fails with `busy` if many members write at once.
 *
 * @generated from message folkmoot.v1.WriteNote
 */
export type WriteNote = Message<"folkmoot.v1.WriteNote"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * the creator draws this number
     *
     * @generated from field: fixed64 id = 2;
     */
    id: bigint;
    /**
     * of the changes; 0 creates the note
     *
     * @generated from field: uint64 generation = 3;
     */
    generation: bigint;
    /**
     * @generated from field: repeated bytes changes = 4;
     */
    changes: Uint8Array[];
    /**
     * A random idempotency key. Retry a write unchanged until you have its answer.
     *
     * @generated from field: fixed64 write = 5;
     */
    write: bigint;
    /**
     * `write` of this device's last accepted write to the note; 0: none
     *
     * @generated from field: fixed64 previous = 6;
     */
    previous: bigint;
    /**
     * automerge cursor of the character before the caret; empty: none
     *
     * @generated from field: string caret = 7;
     */
    caret: string;
};
/**
 * Describes the message folkmoot.v1.WriteNote.
 * Use `create(WriteNoteSchema)` to create a new message.
 */
export declare const WriteNoteSchema: GenMessage<WriteNote>;
/**
 * Deletes a note. Allowed only for its creator, admins, and both members of a direct chat.
 *
 * @generated from message folkmoot.v1.DeleteNote
 */
export type DeleteNote = Message<"folkmoot.v1.DeleteNote"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: fixed64 id = 2;
     */
    id: bigint;
};
/**
 * Describes the message folkmoot.v1.DeleteNote.
 * Use `create(DeleteNoteSchema)` to create a new message.
 */
export declare const DeleteNoteSchema: GenMessage<DeleteNote>;
/**
 * The answer to requests for notes. Also a push, without `changes`, when notes of an active group
 * change. Pushes are only for sessions with the feature "chat". In large groups, they are sent once
 * a second.
 *
 * @generated from message folkmoot.v1.Notes
 */
export type Notes = Message<"folkmoot.v1.Notes"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: repeated folkmoot.v1.NoteState notes = 2;
     */
    notes: NoteState[];
    /**
     * the time with which to compare `at_ms` of the writers
     *
     * @generated from field: uint64 now_ms = 3;
     */
    nowMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Notes.
 * Use `create(NotesSchema)` to create a new message.
 */
export declare const NotesSchema: GenMessage<Notes>;
/**
 * @generated from message folkmoot.v1.NoteState
 */
export type NoteState = Message<"folkmoot.v1.NoteState"> & {
    /**
     * @generated from field: fixed64 id = 1;
     */
    id: bigint;
    /**
     * The note's row, without `writes` and `busy_until_ms`. An answer can be older than a push, so
     * compare `change`.
     *
     * @generated from field: folkmoot.v1.NoteValue value = 2;
     */
    value?: NoteValue | undefined;
    /**
     * number of changes before those in `value`
     *
     * @generated from field: uint32 skipped = 3;
     */
    skipped: number;
    /**
     * on request: those that the user may see, the newest first
     *
     * @generated from field: repeated folkmoot.v1.NoteVersion versions = 4;
     */
    versions: NoteVersion[];
};
/**
 * Describes the message folkmoot.v1.NoteState.
 * Use `create(NoteStateSchema)` to create a new message.
 */
export declare const NoteStateSchema: GenMessage<NoteState>;
