import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/archive.proto.
 */
export declare const file_folkmoot_v1_archive: GenFile;
/**
 * Consecutive entries in one object. The key of the row has the seq of the last one.
 *
 * @generated from message folkmoot.v1.PartValue
 */
export type PartValue = Message<"folkmoot.v1.PartValue"> & {
    /**
     * timestamp of the home when the part got this object
     *
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * random, 16 bytes: no name is used twice
     *
     * @generated from field: bytes object = 2;
     */
    object: Uint8Array;
    /**
     * BLAKE3 of the object
     *
     * @generated from field: bytes hash = 3;
     */
    hash: Uint8Array;
    /**
     * of the object, in bytes
     *
     * @generated from field: uint32 size = 4;
     */
    size: number;
    /**
     * `count`, `at_all` and `chain` are those of the part's last entry.
     *
     * @generated from field: uint64 count = 5;
     */
    count: bigint;
    /**
     * @generated from field: uint64 at_all = 6;
     */
    atAll: bigint;
    /**
     * @generated from field: bytes chain = 7;
     */
    chain: Uint8Array;
    /**
     * For each entry: 16 times the milliseconds since the entry before it (the first: since 1970),
     * plus 1 if it is countable, 2 if it mentions all, 4 if it can begin a thread, and 8 if it is an imported message.
     * The first step can have 1 and 2 because of entries before the part.
     *
     * @generated from field: repeated uint64 steps = 8;
     */
    steps: bigint[];
    /**
     * the messages that have a row of links for this part
     *
     * @generated from field: repeated uint64 targets = 9;
     */
    targets: bigint[];
    /**
     * for backups, which do not read the object
     *
     * @generated from field: repeated folkmoot.v1.EntryFiles files = 10;
     */
    files: EntryFiles[];
    /**
     * `recalled` and `mentions` let nodes compute unread counts without reading the object. From
     * apply version 18 on.
     *
     * the messages whose texts the object lacks, ascending
     *
     * @generated from field: repeated uint64 recalled = 11;
     */
    recalled: bigint[];
    /**
     * in the order of the entries
     *
     * @generated from field: repeated folkmoot.v1.ArchivedMention mentions = 12;
     */
    mentions: ArchivedMention[];
};
/**
 * Describes the message folkmoot.v1.PartValue.
 * Use `create(PartValueSchema)` to create a new message.
 */
export declare const PartValueSchema: GenMessage<PartValue>;
/**
 * An entry that mentions a user by name, or answers them.
 *
 * @generated from message folkmoot.v1.ArchivedMention
 */
export type ArchivedMention = Message<"folkmoot.v1.ArchivedMention"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: bytes user = 2;
     */
    user: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.ArchivedMention.
 * Use `create(ArchivedMentionSchema)` to create a new message.
 */
export declare const ArchivedMentionSchema: GenMessage<ArchivedMention>;
/**
 * The uploaded files that one entry names.
 *
 * @generated from message folkmoot.v1.EntryFiles
 */
export type EntryFiles = Message<"folkmoot.v1.EntryFiles"> & {
    /**
     * the seq of the entry; for an edit, that of its message
     *
     * @generated from field: uint64 message = 1;
     */
    message: bigint;
    /**
     * object ids of 20 bytes, one after the other
     *
     * @generated from field: bytes ids = 2;
     */
    ids: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.EntryFiles.
 * Use `create(EntryFilesSchema)` to create a new message.
 */
export declare const EntryFilesSchema: GenMessage<EntryFiles>;
/**
 * The entries of one archive part that refer to one message. The row's key contains the seqs of the
 * part and of the message.
 *
 * @generated from message folkmoot.v1.LinksValue
 */
export type LinksValue = Message<"folkmoot.v1.LinksValue"> & {
    /**
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * in its thread, unless they are recalled
     *
     * @generated from field: repeated uint64 replies = 2;
     */
    replies: bigint[];
    /**
     * the last users who have replied, the latest first
     *
     * @generated from field: repeated folkmoot.v1.Replier repliers = 3;
     */
    repliers: Replier[];
    /**
     * the seq of the latest edit; 0: none
     *
     * @generated from field: uint64 edit = 4;
     */
    edit: bigint;
    /**
     * the seq of the latest recall; 0: none
     *
     * @generated from field: uint64 recall = 5;
     */
    recall: bigint;
};
/**
 * Describes the message folkmoot.v1.LinksValue.
 * Use `create(LinksValueSchema)` to create a new message.
 */
export declare const LinksValueSchema: GenMessage<LinksValue>;
/**
 * @generated from message folkmoot.v1.Replier
 */
export type Replier = Message<"folkmoot.v1.Replier"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: bytes user = 2;
     */
    user: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.Replier.
 * Use `create(ReplierSchema)` to create a new message.
 */
export declare const ReplierSchema: GenMessage<Replier>;
/**
 * Content that a part's object still contains, but that readers must not get. The row's key is that
 * of the part.
 *
 * @generated from message folkmoot.v1.StalePartValue
 */
export type StalePartValue = Message<"folkmoot.v1.StalePartValue"> & {
    /**
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * these messages and their edits lose their texts
     *
     * @generated from field: repeated uint64 recalled = 2;
     */
    recalled: bigint[];
    /**
     * these entries and their edits become blank
     *
     * @generated from field: repeated uint64 forgotten = 3;
     */
    forgotten: bigint[];
    /**
     * these messages and their edits lose their nicks
     *
     * @generated from field: repeated uint64 anonymized = 640;
     */
    anonymized: bigint[];
};
/**
 * Describes the message folkmoot.v1.StalePartValue.
 * Use `create(StalePartValueSchema)` to create a new message.
 */
export declare const StalePartValueSchema: GenMessage<StalePartValue>;
