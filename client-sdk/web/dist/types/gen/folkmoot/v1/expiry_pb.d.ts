import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/expiry.proto.
 */
export declare const file_folkmoot_v1_expiry: GenFile;
/**
 * Marks what had already expired at the last change of a group's retention period, or at its last
 * import. Those entries stay expired.
 *
 * @generated from message folkmoot.v1.ExpiredMark
 */
export type ExpiredMark = Message<"folkmoot.v1.ExpiredMark"> & {
    /**
     * the entries up to this one
     *
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * the imported messages behind newer entries that were said up to this time
     *
     * @generated from field: uint64 said_ms = 2;
     */
    saidMs: bigint;
    /**
     * The times of the FormerLimits that this mark already accounts for. Only later times hide
     * further entries.
     *
     * @generated from field: uint64 expired_until_ms = 3;
     */
    expiredUntilMs: bigint;
    /**
     * @generated from field: uint64 minimum_until_ms = 4;
     */
    minimumUntilMs: bigint;
};
/**
 * Describes the message folkmoot.v1.ExpiredMark.
 * Use `create(ExpiredMarkSchema)` to create a new message.
 */
export declare const ExpiredMarkSchema: GenMessage<ExpiredMark>;
/**
 * Marks a message that has a timer. The row's key contains the time and the seq.
 *
 * @generated from message folkmoot.v1.TimerValue
 */
export type TimerValue = Message<"folkmoot.v1.TimerValue"> & {};
/**
 * Describes the message folkmoot.v1.TimerValue.
 * Use `create(TimerValueSchema)` to create a new message.
 */
export declare const TimerValueSchema: GenMessage<TimerValue>;
/**
 * Marks an imported message that was appended after newer entries. The row's key contains its time
 * and its seq.
 *
 * @generated from message folkmoot.v1.LateImportValue
 */
export type LateImportValue = Message<"folkmoot.v1.LateImportValue"> & {};
/**
 * Describes the message folkmoot.v1.LateImportValue.
 * Use `create(LateImportValueSchema)` to create a new message.
 */
export declare const LateImportValueSchema: GenMessage<LateImportValue>;
/**
 * Marks a file that an entry referred to in the last few days. The row's key contains the day and
 * the file. The row outlasts a recall or a cut of the entry, and so distinguishes a removed file
 * from one that was never sent.
 *
 * @generated from message folkmoot.v1.SentFileValue
 */
export type SentFileValue = Message<"folkmoot.v1.SentFileValue"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
};
/**
 * Describes the message folkmoot.v1.SentFileValue.
 * Use `create(SentFileValueSchema)` to create a new message.
 */
export declare const SentFileValueSchema: GenMessage<SentFileValue>;
