import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/migration.proto.
 */
export declare const file_folkmoot_v1_migration: GenFile;
/**
 * Says where a migrated message is. The row's key contains the hash of the message's id in the
 * other system. The row outlasts the message, so that a repeated migration does not bring it back.
 *
 * @generated from message folkmoot.v1.SourceIdValue
 */
export type SourceIdValue = Message<"folkmoot.v1.SourceIdValue"> & {
    /**
     * 0: the message had expired when it arrived, and was left out
     *
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: uint64 said_ms = 2;
     */
    saidMs: bigint;
    /**
     * the seq of the first message of its thread; 0: it is no reply in a thread
     *
     * @generated from field: uint64 thread = 3;
     */
    thread: bigint;
};
/**
 * Describes the message folkmoot.v1.SourceIdValue.
 * Use `create(SourceIdValueSchema)` to create a new message.
 */
export declare const SourceIdValueSchema: GenMessage<SourceIdValue>;
/**
 * The answer to MigrateMessages.
 *
 * @generated from message folkmoot.v1.MigratedSeqs
 */
export type MigratedSeqs = Message<"folkmoot.v1.MigratedSeqs"> & {
    /**
     * as in SourceIdValue, for each message in the order of the command
     *
     * @generated from field: repeated uint64 seqs = 1;
     */
    seqs: bigint[];
    /**
     * the command has added the messages whose seqs are above this one
     *
     * @generated from field: uint64 after = 2;
     */
    after: bigint;
};
/**
 * Describes the message folkmoot.v1.MigratedSeqs.
 * Use `create(MigratedSeqsSchema)` to create a new message.
 */
export declare const MigratedSeqsSchema: GenMessage<MigratedSeqs>;
