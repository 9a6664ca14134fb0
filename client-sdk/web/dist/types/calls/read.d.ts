/** Reads calls without joining them, and without opening their groups. */
import type { Folkmoot } from "../client.js";
import type { CallPerson as WirePerson } from "../gen/folkmoot/v1/calls_pb.js";
import { type CallSummary } from "./summary.js";
import type { CallPerson } from "./types.js";
/** The running call of a group. */
export interface CallInfo {
    /** The group's id, as text. */
    readonly group: string;
    /** Seq of the message that started the call. */
    readonly seq: number;
    /** Seq of the last message that has rung people into the call. */
    readonly rangSeq?: number;
    /** Whether it is a video call. */
    readonly camera: boolean;
    /** The first 50 devices in the call. */
    readonly people: readonly CallPerson[];
    /** Number of devices in the call. It is also 0 if the call's node does not answer. */
    readonly seats: number;
    /** For how many more milliseconds this user's devices ring; 0 if they do not ring. */
    readonly ringMs: number;
    /** The caller's user id. This field and `callerName` are set only while `ringMs` is above 0. */
    readonly caller: string;
    readonly callerName: string;
}
export declare function personOf({ seat, user, name, microphone, camera, screen, hand, reconnecting }: WirePerson): CallPerson;
/** Reads the running call of a group. Resolves with undefined if there is none. */
export declare function readCall(client: Folkmoot, group: string): Promise<CallInfo | undefined>;
/**
 * Fetches the field `call` of one message, such as the last line of a conversation. Resolves with undefined if the
 * message did not start a call.
 */
export declare function readCallSummary(client: Folkmoot, group: string, seq: number): Promise<CallSummary | undefined>;
