import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/call_state.proto.
 */
export declare const file_folkmoot_v1_call_state: GenFile;
/**
 * The state of a call, as its message in the timeline shows it. Times are in milliseconds since
 * 1970.
 *
 * @generated from message folkmoot.v1.CallValue
 */
export type CallValue = Message<"folkmoot.v1.CallValue"> & {
    /**
     * @generated from field: bool camera = 1;
     */
    camera: boolean;
    /**
     * when the first other member accepted; 0: nobody has
     *
     * @generated from field: uint64 answered_ms = 2;
     */
    answeredMs: bigint;
    /**
     * 0: it is running
     *
     * @generated from field: uint64 ended_ms = 3;
     */
    endedMs: bigint;
    /**
     * the caller, and all who have accepted; 0: the message only rings into a call
     *
     * @generated from field: uint32 people = 4;
     */
    people: number;
    /**
     * a direct call that the other one has ended in this way
     *
     * @generated from field: bool declined = 5;
     */
    declined: boolean;
    /**
     * with `declined`: they were in another call
     *
     * @generated from field: bool busy = 31;
     */
    busy: boolean;
    /**
     * a direct call that was accepted, and never connected both
     *
     * @generated from field: bool failed = 32;
     */
    failed: boolean;
};
/**
 * Describes the message folkmoot.v1.CallValue.
 * Use `create(CallValueSchema)` to create a new message.
 */
export declare const CallValueSchema: GenMessage<CallValue>;
/**
 * The running call of a group. It continues even if its message is recalled or expires.
 *
 * @generated from message folkmoot.v1.RunningCall
 */
export type RunningCall = Message<"folkmoot.v1.RunningCall"> & {
    /**
     * of its message
     *
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: bool camera = 2;
     */
    camera: boolean;
    /**
     * @generated from field: uint64 started_ms = 3;
     */
    startedMs: bigint;
    /**
     * the node that leads devices to their seats, and ends the call
     *
     * @generated from field: uint32 forwarder = 4;
     */
    forwarder: number;
    /**
     * when that node took the call over; 0: it began there
     *
     * @generated from field: uint64 moved_ms = 5;
     */
    movedMs: bigint;
    /**
     * the last message that has rung people into the call; 0: none
     *
     * @generated from field: uint64 rang_seq = 31;
     */
    rangSeq: bigint;
    /**
     * @generated from field: uint64 rang_ms = 32;
     */
    rangMs: bigint;
};
/**
 * Describes the message folkmoot.v1.RunningCall.
 * Use `create(RunningCallSchema)` to create a new message.
 */
export declare const RunningCallSchema: GenMessage<RunningCall>;
/**
 * Counts the latest calls of one member that rang and that nobody accepted.
 *
 * @generated from message folkmoot.v1.UnansweredCalls
 */
export type UnansweredCalls = Message<"folkmoot.v1.UnansweredCalls"> & {
    /**
     * @generated from field: bytes caller = 1;
     */
    caller: Uint8Array;
    /**
     * @generated from field: uint32 count = 2;
     */
    count: number;
    /**
     * @generated from field: uint64 last_ms = 3;
     */
    lastMs: bigint;
};
/**
 * Describes the message folkmoot.v1.UnansweredCalls.
 * Use `create(UnansweredCallsSchema)` to create a new message.
 */
export declare const UnansweredCallsSchema: GenMessage<UnansweredCalls>;
/**
 * Who may start a call in a group, among those who may post.
 *
 * @generated from enum folkmoot.v1.Callers
 */
export declare enum Callers {
    /**
     * @generated from enum value: CALLERS_EVERYBODY = 0;
     */
    EVERYBODY = 0,
    /**
     * @generated from enum value: CALLERS_ADMINS = 1;
     */
    ADMINS = 1,
    /**
     * @generated from enum value: CALLERS_NOBODY = 2;
     */
    NOBODY = 2
}
/**
 * Describes the enum folkmoot.v1.Callers.
 */
export declare const CallersSchema: GenEnum<Callers>;
/**
 * How a member has responded to a call.
 *
 * @generated from enum folkmoot.v1.RingAnswer
 */
export declare enum RingAnswer {
    /**
     * @generated from enum value: RING_ANSWER_NONE = 0;
     */
    NONE = 0,
    /**
     * also the caller, and a member who joins without a ring
     *
     * @generated from enum value: RING_ANSWER_ACCEPTED = 1;
     */
    ACCEPTED = 1,
    /**
     * @generated from enum value: RING_ANSWER_DECLINED = 2;
     */
    DECLINED = 2
}
/**
 * Describes the enum folkmoot.v1.RingAnswer.
 */
export declare const RingAnswerSchema: GenEnum<RingAnswer>;
