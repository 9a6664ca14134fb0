/** Reads calls without joining them, and without opening their groups. */
import type { Folkmoot } from "../client.js";
import type { CallPerson as WirePerson } from "../gen/folkmoot/v1/calls_pb.js";
import { type CallSummary } from "./summary.js";
import type { CallPerson } from "./types.js";
/** The running call of a group. */
export interface CallInfo {
    /** Text of the group's id. */
    readonly group: string;
    /** Seq of its message. */
    readonly seq: number;
    /** Seq of the last message that has rung people into the call. */
    readonly rangSeq?: number;
    /** A video call. */
    readonly camera: boolean;
    /** The first 50 who are in it. */
    readonly people: readonly CallPerson[];
    /** Number of devices in it; 0 also if its node does not answer. */
    readonly seats: number;
    /** The devices of this user ring for so many more milliseconds; 0: not at all. */
    readonly ringMs: number;
    /** These two: only with `ringMs`. */
    readonly caller: string;
    readonly callerName: string;
}
export declare function personOf({ seat, user, name, microphone, camera, screen, hand, reconnecting }: WirePerson): CallPerson;
/** Resolves with undefined if no call is running in the group. */
export declare function readCall(client: Folkmoot, group: string): Promise<CallInfo | undefined>;
/** Reads `call` of a message, such as the last line of a conversation. Undefined if the message has begun none. */
export declare function readCallSummary(client: Folkmoot, group: string, seq: number): Promise<CallSummary | undefined>;
