/** Reads calls without joining them, and without opening their groups. */
import type { Folkmoot } from "../client.ts";
import type { CallPerson as WirePerson } from "../gen/folkmoot/v1/calls_pb.ts";
import { groupIdBytes, userIdText } from "../ids.ts";
import { type CallSummary, summaryOf } from "./summary.ts";
import type { CallPerson } from "./types.ts";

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

export function personOf({ seat, user, name, microphone, camera, screen, hand, reconnecting }: WirePerson): CallPerson {
  return { seat, user: userIdText(user), name, microphone, camera, screen, hand, reconnecting };
}

/** Resolves with undefined if no call is running in the group. */
export async function readCall(client: Folkmoot, group: string): Promise<CallInfo | undefined> {
  const value = { $typeName: "folkmoot.v1.GetCall", group: groupIdBytes(group) } as const;
  const { call, people, seats, ringMs, caller, callerName } = await client.request({ case: "getCall", value }, "call");
  if (call === undefined) return undefined;
  return {
    ...{ group, seq: Number(call.seq), camera: call.camera, people: people.map(personOf), seats },
    ...{ ringMs, caller: caller.length === 0 ? "" : userIdText(caller), callerName },
    ...(call.rangSeq > 0n && { rangSeq: Number(call.rangSeq) }),
  };
}

/** Reads `call` of a message, such as the last line of a conversation. Undefined if the message has begun none. */
export async function readCallSummary(client: Folkmoot, group: string, seq: number): Promise<CallSummary | undefined> {
  const range = { from: BigInt(seq), to: BigInt(seq) };
  const value = { $typeName: "folkmoot.v1.GetResponses", group: groupIdBytes(group), ...range } as const;
  const [message] = (await client.request({ case: "getResponses", value }, "responses")).messages;
  const told = message?.reactions?.call;
  return told && summaryOf(told, message?.own?.ringAnswer);
}
