import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/erasure.proto.
 */
export declare const file_folkmoot_v1_erasure: GenFile;
/**
 * The latest sweep of a person. Stored in the person's self group. The value with the higher
 * `change` wins.
 *
 * @generated from message folkmoot.v1.SweepValue
 */
export type SweepValue = Message<"folkmoot.v1.SweepValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * rises whenever the sweep must begin again
     *
     * @generated from field: uint64 run = 2;
     */
    run: bigint;
    /**
     * otherwise it only recalls messages
     *
     * @generated from field: bool erases = 3;
     */
    erases: boolean;
    /**
     * it also reads the groups that the self group does not name
     *
     * @generated from field: bool all_groups = 4;
     */
    allGroups: boolean;
    /**
     * Messages from before this time are kept. An erasure respects this only while a legal hold names
     * the person, and sets it to the maximum value unless a moderator has also requested a sweep.
     *
     * @generated from field: uint64 since_ms = 5;
     */
    sinceMs: bigint;
    /**
     * @generated from field: uint64 begun_ms = 6;
     */
    begunMs: bigint;
    /**
     * 0: not yet
     *
     * @generated from field: uint64 ended_ms = 7;
     */
    endedMs: bigint;
    /**
     * @generated from field: folkmoot.v1.SweepProgress progress = 8;
     */
    progress?: SweepProgress | undefined;
    /**
     * its seq in the audit log of the person's region; 0: none yet
     *
     * @generated from field: uint64 certificate = 9;
     */
    certificate: bigint;
    /**
     * the erasure keeps the messages before `since_ms`, without their nicks
     *
     * @generated from field: bool keeps_messages = 640;
     */
    keepsMessages: boolean;
};
/**
 * Describes the message folkmoot.v1.SweepValue.
 * Use `create(SweepValueSchema)` to create a new message.
 */
export declare const SweepValueSchema: GenMessage<SweepValue>;
/**
 * @generated from message folkmoot.v1.SweepProgress
 */
export type SweepProgress = Message<"folkmoot.v1.SweepProgress"> & {
    /**
     * @generated from field: uint64 groups = 1;
     */
    groups: bigint;
    /**
     * @generated from field: uint64 groups_done = 2;
     */
    groupsDone: bigint;
    /**
     * messages; too few if a leader has failed
     *
     * @generated from field: uint64 recalled = 3;
     */
    recalled: bigint;
    /**
     * @generated from field: folkmoot.v1.SweepWait waits_for = 4;
     */
    waitsFor: SweepWait;
    /**
     * @generated from field: string detail = 5;
     */
    detail: string;
};
/**
 * Describes the message folkmoot.v1.SweepProgress.
 * Use `create(SweepProgressSchema)` to create a new message.
 */
export declare const SweepProgressSchema: GenMessage<SweepProgress>;
/**
 * Marks the user in the row's key as erased, so that the group accepts nothing more from them.
 *
 * @generated from message folkmoot.v1.ForgottenValue
 */
export type ForgottenValue = Message<"folkmoot.v1.ForgottenValue"> & {};
/**
 * Describes the message folkmoot.v1.ForgottenValue.
 * Use `create(ForgottenValueSchema)` to create a new message.
 */
export declare const ForgottenValueSchema: GenMessage<ForgottenValue>;
/**
 * Records that the user of this self group has left a text outside of any log. The row's key has a
 * group and a user: this user for a request to join, otherwise the receiver of a private notice.
 *
 * @generated from message folkmoot.v1.TraceValue
 */
export type TraceValue = Message<"folkmoot.v1.TraceValue"> & {};
/**
 * Describes the message folkmoot.v1.TraceValue.
 * Use `create(TraceValueSchema)` to create a new message.
 */
export declare const TraceValueSchema: GenMessage<TraceValue>;
/**
 * @generated from enum folkmoot.v1.SweepWait
 */
export declare enum SweepWait {
    /**
     * @generated from enum value: SWEEP_WAIT_NOTHING = 0;
     */
    NOTHING = 0,
    /**
     * @generated from enum value: SWEEP_WAIT_HOLD = 1;
     */
    HOLD = 1,
    /**
     * and for nothing else
     *
     * @generated from enum value: SWEEP_WAIT_PACKETS = 2;
     */
    PACKETS = 2,
    /**
     * @generated from enum value: SWEEP_WAIT_REGION = 3;
     */
    REGION = 3
}
/**
 * Describes the enum folkmoot.v1.SweepWait.
 */
export declare const SweepWaitSchema: GenEnum<SweepWait>;
