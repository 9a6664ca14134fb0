import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { RunningCall } from "./call_state_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/calls.proto.
 */
export declare const file_folkmoot_v1_calls: GenFile;
/**
 * Starts a call by posting a message that mentions the members to ring. Answered with Sent, whose
 * seq identifies the call. The caller then joins it. Fails with `already_exists` if a call is
 * running: join that one instead.
 *
 * @generated from message folkmoot.v1.StartCall
 */
export type StartCall = Message<"folkmoot.v1.StartCall"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * a video call
     *
     * @generated from field: bool camera = 3;
     */
    camera: boolean;
    /**
     * at most 50 members; a direct conversation always rings the other one
     *
     * @generated from field: repeated bytes ring = 4;
     */
    ring: Uint8Array[];
    /**
     * `body`, `key` and `key_check` are the call's message, as in Send. They are required in an
     * encrypted conversation, and not used elsewhere. The body is bound to the users whom it
     * mentions: `ring` without the caller, or the other user of a direct conversation.
     *
     * @generated from field: bytes body = 5;
     */
    body: Uint8Array;
    /**
     * @generated from field: uint64 key = 6;
     */
    key: bigint;
    /**
     * @generated from field: fixed64 key_check = 7;
     */
    keyCheck: bigint;
    /**
     * To ring people into a running call instead of starting a new one: the seq of that call.
     *
     * @generated from field: uint64 running = 33;
     */
    running: bigint;
};
/**
 * Describes the message folkmoot.v1.StartCall.
 * Use `create(StartCallSchema)` to create a new message.
 */
export declare const StartCallSchema: GenMessage<StartCall>;
/**
 * Accepts or declines a call, which ends the ringing on all devices of this user. Fails with
 * `already_exists` if another device answered first, and with `target_not_found` if the call has
 * ended.
 *
 * @generated from message folkmoot.v1.AnswerRing
 */
export type AnswerRing = Message<"folkmoot.v1.AnswerRing"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * the device then joins; declining ends a direct call
     *
     * @generated from field: bool accept = 3;
     */
    accept: boolean;
    /**
     * as in JoinCall; only to accept
     *
     * @generated from field: bool seals = 4;
     */
    seals: boolean;
    /**
     * only to decline: the user is in another call
     *
     * @generated from field: bool busy = 30;
     */
    busy: boolean;
};
/**
 * Describes the message folkmoot.v1.AnswerRing.
 * Use `create(AnswerRingSchema)` to create a new message.
 */
export declare const AnswerRingSchema: GenMessage<AnswerRing>;
/**
 * Connects to a call. Answered with CallSeat. `target_not_found`: the call has ended.
 *
 * @generated from message folkmoot.v1.JoinCall
 */
export type JoinCall = Message<"folkmoot.v1.JoinCall"> & {
    /**
     * empty: a connection without other people, for some seconds, to test the network
     *
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * SDP, at most 64 KiB; empty: renews `seat` for a new session
     *
     * @generated from field: string offer = 3;
     */
    offer: string;
    /**
     * after a broken connection: CallSeat.seat
     *
     * @generated from field: fixed64 seat = 4;
     */
    seat: bigint;
    /**
     * the device seals each frame. Without it, an encrypted conversation: `forbidden`
     *
     * @generated from field: bool seals = 5;
     */
    seals: boolean;
};
/**
 * Describes the message folkmoot.v1.JoinCall.
 * Use `create(JoinCallSchema)` to create a new message.
 */
export declare const JoinCallSchema: GenMessage<JoinCall>;
/**
 * @generated from message folkmoot.v1.CallSeat
 */
export type CallSeat = Message<"folkmoot.v1.CallSeat"> & {
    /**
     * @generated from field: fixed64 seat = 1;
     */
    seat: bigint;
    /**
     * SDP
     *
     * @generated from field: string answer = 2;
     */
    answer: string;
    /**
     * A TURN server that leads only to this call, for networks without UDP.
     *
     * @generated from field: string relay_url = 3;
     */
    relayUrl: string;
    /**
     * @generated from field: string relay_user = 4;
     */
    relayUser: string;
    /**
     * @generated from field: string relay_password = 5;
     */
    relayPassword: string;
};
/**
 * Describes the message folkmoot.v1.CallSeat.
 * Use `create(CallSeatSchema)` to create a new message.
 */
export declare const CallSeatSchema: GenMessage<CallSeat>;
/**
 * Hangs up. This ends a direct call; a group call ends when its last person leaves.
 *
 * @generated from message folkmoot.v1.LeaveCall
 */
export type LeaveCall = Message<"folkmoot.v1.LeaveCall"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * 0: the caller gives up without a seat
     *
     * @generated from field: fixed64 seat = 3;
     */
    seat: bigint;
};
/**
 * Describes the message folkmoot.v1.LeaveCall.
 * Use `create(LeaveCallSchema)` to create a new message.
 */
export declare const LeaveCallSchema: GenMessage<LeaveCall>;
/**
 * Asks for the running call of a group. Answered with CallInfo.
 *
 * @generated from message folkmoot.v1.GetCall
 */
export type GetCall = Message<"folkmoot.v1.GetCall"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetCall.
 * Use `create(GetCallSchema)` to create a new message.
 */
export declare const GetCallSchema: GenMessage<GetCall>;
/**
 * @generated from message folkmoot.v1.CallInfo
 */
export type CallInfo = Message<"folkmoot.v1.CallInfo"> & {
    /**
     * missing: no call is running
     *
     * @generated from field: folkmoot.v1.RunningCall call = 1;
     */
    call?: RunningCall | undefined;
    /**
     * this user's devices ring for so much longer; 0: not at all
     *
     * @generated from field: uint32 ring_ms = 2;
     */
    ringMs: number;
    /**
     * set only with `ring_ms`
     *
     * @generated from field: bytes caller = 3;
     */
    caller: Uint8Array;
    /**
     * set only with `ring_ms`
     *
     * @generated from field: string caller_name = 4;
     */
    callerName: string;
    /**
     * the first 50
     *
     * @generated from field: repeated folkmoot.v1.CallPerson people = 5;
     */
    people: CallPerson[];
    /**
     * how many are in it; 0 also if its node does not answer
     *
     * @generated from field: uint32 seats = 6;
     */
    seats: number;
};
/**
 * Describes the message folkmoot.v1.CallInfo.
 * Use `create(CallInfoSchema)` to create a new message.
 */
export declare const CallInfoSchema: GenMessage<CallInfo>;
/**
 * One seat in a call. A user can have one on each of several devices.
 *
 * @generated from message folkmoot.v1.CallPerson
 */
export type CallPerson = Message<"folkmoot.v1.CallPerson"> & {
    /**
     * @generated from field: fixed64 seat = 1;
     */
    seat: bigint;
    /**
     * @generated from field: bytes user = 2;
     */
    user: Uint8Array;
    /**
     * @generated from field: string name = 3;
     */
    name: string;
    /**
     * the others in the call get this person's sound
     *
     * @generated from field: bool microphone = 4;
     */
    microphone: boolean;
    /**
     * the others in the call get this person's video
     *
     * @generated from field: bool camera = 5;
     */
    camera: boolean;
    /**
     * the others in the call get this person's screen
     *
     * @generated from field: bool screen = 6;
     */
    screen: boolean;
    /**
     * @generated from field: bool hand = 7;
     */
    hand: boolean;
    /**
     * no packet for 3 seconds, or none yet
     *
     * @generated from field: bool reconnecting = 8;
     */
    reconnecting: boolean;
};
/**
 * Describes the message folkmoot.v1.CallPerson.
 * Use `create(CallPersonSchema)` to create a new message.
 */
export declare const CallPersonSchema: GenMessage<CallPerson>;
