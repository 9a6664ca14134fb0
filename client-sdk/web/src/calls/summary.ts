/** The state of a call, as shown on the message that started it. This module does no I/O. */
import type { Entry } from "../entry.ts";
import type { CallValue } from "../gen/folkmoot/v1/call_state_pb.ts";
import { CALL_TEXT, HOLDS_CALL } from "../limits.ts";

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

/** The answers to a ring, indexed by their numbers in the protocol. */
const ANSWERS = [undefined, "accepted", "declined"] as const;

/**
 * Whether an entry starts a call. No signature covers the bit `HOLDS_CALL`, so an encrypted message must also have the
 * text `CALL_TEXT`.
 */
export const beginsCall = ({ header, text }: Entry): boolean =>
  (header.holds & HOLDS_CALL) !== 0 && (!header.cipher || text === CALL_TEXT);

/** Converts the protocol's state of a call into a `CallSummary`. `own` is this user's `RingAnswer`. */
export const summaryOf = (value?: CallValue, own = 0): CallSummary => ({
  camera: value?.camera ?? false,
  answeredAt: Number(value?.answeredMs ?? 0),
  endedAt: Number(value?.endedMs ?? 0),
  people: value?.people ?? 0,
  declined: value?.declined ?? false,
  ...(value?.busy && { busy: true }),
  ...(value?.failed && { failed: true }),
  own: ANSWERS[own],
});

export const answerToWire = (call: CallSummary | undefined): number => ANSWERS.indexOf(call?.own);
