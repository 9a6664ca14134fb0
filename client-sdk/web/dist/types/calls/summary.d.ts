/** What the message of a call says about it. This module does no I/O. */
import type { Entry } from "../entry.js";
import type { CallValue } from "../gen/folkmoot/v1/entry_pb.js";
/** The call that a message has begun. Times are in milliseconds since 1970. */
export interface CallSummary {
    /** A video call. */
    readonly camera: boolean;
    /** When the first other member accepted; 0: nobody has. */
    readonly answeredAt: number;
    /** 0: it is running. */
    readonly endedAt: number;
    /** The caller, and all who have accepted. 0: no server has told the state yet, or, with `endedAt`, the message only rings into a call. */
    readonly people: number;
    /** A direct call that the other person has declined. */
    readonly declined: boolean;
    /** With `declined`: they were in another call. */
    readonly busy?: boolean;
    /** A direct call that was accepted, and never connected both people. */
    readonly failed?: boolean;
    /** What this user has done, on any device. The caller has accepted. */
    readonly own: "accepted" | "declined" | undefined;
}
/** No signature covers the bit, so an encrypted message also needs the text. */
export declare const beginsCall: ({ header, text }: Entry) => boolean;
/** `own` is a `RingAnswer`. */
export declare const summaryOf: (told?: CallValue, own?: number) => CallSummary;
export declare const answerToWire: (call: CallSummary | undefined) => number;
