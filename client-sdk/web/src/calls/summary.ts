/** What the message of a call says about it. This module does no I/O. */
import type { Entry } from "../entry.ts";
import type { CallValue } from "../gen/folkmoot/v1/entry_pb.ts";
import { CALL_TEXT, HOLDS_CALL } from "../limits.ts";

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

/** By their numbers in the protocol. */
const ANSWERS = [undefined, "accepted", "declined"] as const;

/** No signature covers the bit, so an encrypted message also needs the text. */
export const beginsCall = ({ header, text }: Entry): boolean =>
  (header.holds & HOLDS_CALL) !== 0 && (!header.cipher || text === CALL_TEXT);

/** `own` is a `RingAnswer`. */
export const summaryOf = (told?: CallValue, own = 0): CallSummary => ({
  camera: told?.camera ?? false,
  answeredAt: Number(told?.answeredMs ?? 0),
  endedAt: Number(told?.endedMs ?? 0),
  people: told?.people ?? 0,
  declined: told?.declined ?? false,
  ...(told?.busy && { busy: true }),
  ...(told?.failed && { failed: true }),
  own: ANSWERS[own],
});

export const answerToWire = (call: CallSummary | undefined): number => ANSWERS.indexOf(call?.own);
