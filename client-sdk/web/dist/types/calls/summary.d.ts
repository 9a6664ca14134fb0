/** The state of a call, as shown on the message that started it. This module does no I/O. */
import type { Entry } from "../entry.js";
import type { CallValue } from "../gen/folkmoot/v1/call_state_pb.js";
/** The call that a message has begun. Times are in milliseconds since 1970. */
export interface CallSummary {
    /** Whether it is a video call. */
    readonly camera: boolean;
    /** When the first other member accepted; 0: nobody has. */
    readonly answeredAt: number;
    /** When the call ended; 0 while it is running. */
    readonly endedAt: number;
    /**
     * Number of people: the caller, and all who have accepted. 0 means that no server has reported the state yet or, if
     * `endedAt` is set, that the message only rings people into another call.
     */
    readonly people: number;
    /** Whether this is a direct call that the other person has declined. */
    readonly declined: boolean;
    /** Whether the other person declined because they were in another call. */
    readonly busy?: boolean;
    /** Whether this is a direct call that was accepted, but never connected both people. */
    readonly failed?: boolean;
    /** How this user has answered, on any device. The caller counts as having accepted. */
    readonly own: "accepted" | "declined" | undefined;
}
/**
 * Whether an entry starts a call. No signature covers the bit `HOLDS_CALL`, so an encrypted message must also have the
 * text `CALL_TEXT`.
 */
export declare const beginsCall: ({ header, text }: Entry) => boolean;
/** Converts the protocol's state of a call into a `CallSummary`. `own` is this user's `RingAnswer`. */
export declare const summaryOf: (value?: CallValue, own?: number) => CallSummary;
export declare const answerToWire: (call: CallSummary | undefined) => number;
