import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/scheduled.proto.
 */
export declare const file_folkmoot_v1_scheduled: GenFile;
/**
 * The row with one member's scheduled messages, and the answer to GetScheduled. The value with the
 * higher `change` wins.
 *
 * @generated from message folkmoot.v1.ScheduledValue
 */
export type ScheduledValue = Message<"folkmoot.v1.ScheduledValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * the earliest first
     *
     * @generated from field: repeated folkmoot.v1.ScheduledMessage messages = 2;
     */
    messages: ScheduledMessage[];
    /**
     * ids of the last sent or cancelled ones; not in answers
     *
     * @generated from field: repeated fixed64 finished = 3;
     */
    finished: bigint[];
};
/**
 * Describes the message folkmoot.v1.ScheduledValue.
 * Use `create(ScheduledValueSchema)` to create a new message.
 */
export declare const ScheduledValueSchema: GenMessage<ScheduledValue>;
/**
 * @generated from message folkmoot.v1.ScheduledMessage
 */
export type ScheduledMessage = Message<"folkmoot.v1.ScheduledMessage"> & {
    /**
     * the client draws this number; a repeated request changes nothing
     *
     * @generated from field: fixed64 id = 1;
     */
    id: bigint;
    /**
     * milliseconds since 1970; a past time means now
     *
     * @generated from field: uint64 at_ms = 2;
     */
    atMs: bigint;
    /**
     * The fields from `body` to `reply_to` are as in Send, for KIND_MESSAGE. The body cannot contain
     * a poll.
     *
     * @generated from field: bytes body = 3;
     */
    body: Uint8Array;
    /**
     * @generated from field: repeated bytes mentions = 4;
     */
    mentions: Uint8Array[];
    /**
     * @generated from field: bool mentions_all = 5;
     */
    mentionsAll: boolean;
    /**
     * @generated from field: uint64 thread = 6;
     */
    thread: bigint;
    /**
     * @generated from field: uint64 reply_to = 7;
     */
    replyTo: bigint;
    /**
     * the error code if the group refused the message at its time; otherwise 0
     *
     * @generated from field: uint32 refused = 8;
     */
    refused: number;
    /**
     * `holds`, `salt` and `sender_name` are as in Append. The edge sets them.
     *
     * @generated from field: uint32 holds = 9;
     */
    holds: number;
    /**
     * @generated from field: bytes salt = 10;
     */
    salt: Uint8Array;
    /**
     * @generated from field: string sender_name = 11;
     */
    senderName: string;
    /**
     * when it got its time; applying sets it, from apply version 16 on
     *
     * @generated from field: uint64 made_ms = 240;
     */
    madeMs: bigint;
    /**
     * as in Send; from apply version 16 on
     *
     * @generated from field: bool also_in_group = 241;
     */
    alsoInGroup: boolean;
};
/**
 * Describes the message folkmoot.v1.ScheduledMessage.
 * Use `create(ScheduledMessageSchema)` to create a new message.
 */
export declare const ScheduledMessageSchema: GenMessage<ScheduledMessage>;
/**
 * @generated from message folkmoot.v1.GetScheduled
 */
export type GetScheduled = Message<"folkmoot.v1.GetScheduled"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetScheduled.
 * Use `create(GetScheduledSchema)` to create a new message.
 */
export declare const GetScheduledSchema: GenMessage<GetScheduled>;
/**
 * A push: the user's scheduled messages in this group have changed, so ask GetScheduled again.
 *
 * @generated from message folkmoot.v1.ScheduledChanged
 */
export type ScheduledChanged = Message<"folkmoot.v1.ScheduledChanged"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.ScheduledChanged.
 * Use `create(ScheduledChangedSchema)` to create a new message.
 */
export declare const ScheduledChangedSchema: GenMessage<ScheduledChanged>;
/**
 * @generated from message folkmoot.v1.Schedule
 */
export type Schedule = Message<"folkmoot.v1.Schedule"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.ScheduledMessage message = 2;
     */
    message?: ScheduledMessage | undefined;
};
/**
 * Describes the message folkmoot.v1.Schedule.
 * Use `create(ScheduleSchema)` to create a new message.
 */
export declare const ScheduleSchema: GenMessage<Schedule>;
/**
 * Replaces the pending or refused message that has the same `id`. Fails with `target_not_found` if
 * it was already sent. From apply version 16 on.
 *
 * @generated from message folkmoot.v1.EditScheduled
 */
export type EditScheduled = Message<"folkmoot.v1.EditScheduled"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.ScheduledMessage message = 2;
     */
    message?: ScheduledMessage | undefined;
};
/**
 * Describes the message folkmoot.v1.EditScheduled.
 * Use `create(EditScheduledSchema)` to create a new message.
 */
export declare const EditScheduledSchema: GenMessage<EditScheduled>;
/**
 * Changes the time of a pending or refused message. Fails with `target_not_found` if it was already
 * sent.
 *
 * @generated from message folkmoot.v1.Reschedule
 */
export type Reschedule = Message<"folkmoot.v1.Reschedule"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: fixed64 id = 2;
     */
    id: bigint;
    /**
     * missing: cancels the message
     *
     * @generated from field: optional uint64 at_ms = 3;
     */
    atMs?: bigint | undefined;
};
/**
 * Describes the message folkmoot.v1.Reschedule.
 * Use `create(RescheduleSchema)` to create a new message.
 */
export declare const RescheduleSchema: GenMessage<Reschedule>;
