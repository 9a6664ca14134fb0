/** The requests that begin and answer calls. */
import { create } from "@bufbuild/protobuf";
import { fullJitter, withRetries } from "../backoff.ts";
import type { Folkmoot } from "../client.ts";
import { asError, Code, closedError, FolkmootError, LocalCode } from "../errors.ts";
import { AnswerRingSchema } from "../gen/folkmoot/v1/calls_pb.ts";
import { groupIdBytes, isEncrypted, newClientMsgId, userIdBytes } from "../ids.ts";
import { readCall } from "./read.ts";
import { checkSealing } from "./sealer.ts";

/** Maximum number of attempts for a request. It is low, because a person is waiting. */
const ATTEMPTS = 5;
/** The error codes that are retried. Other temporary errors, such as a mute or slow mode, last too long for a retry. */
const RETRIED_CODES: readonly number[] = [Code.Busy, Code.Unavailable, Code.Deadline, LocalCode.Disconnected];

function retryBriefly<T>(work: () => Promise<T>, random?: () => number): Promise<T> {
  return withRetries(work, ({ code }, failures) =>
    failures < ATTEMPTS && RETRIED_CODES.includes(code) ? fullJitter(failures, random) : undefined,
  );
}

/**
 * Accepts or declines a ringing call. Resolves with false if the call has ended, or another device of this user has
 * answered first.
 */
export async function answerRing(
  client: Folkmoot,
  group: string,
  seq: number,
  accept: boolean,
  busy = false,
): Promise<boolean> {
  const seals = accept && isEncrypted(group);
  const value = create(AnswerRingSchema, { group: groupIdBytes(group), seq: BigInt(seq), accept, seals, busy });
  try {
    if (seals) await retryBriefly(() => checkSealing(client, group));
    await retryBriefly(() => client.request({ case: "answerRing", value }, "ok"));
    return true;
  } catch (error) {
    const { code } = asError(error);
    if (code === Code.AlreadyExists || code === Code.TargetNotFound) return false;
    throw error;
  }
}

async function serverStamp(client: Folkmoot, random?: () => number): Promise<bigint> {
  return (await retryBriefly(() => client.request({ case: "ping", value: {} }, "pong"), random)).stamp;
}

export async function ringInto(client: Folkmoot, group: string, seq: number, users: readonly string[]): Promise<void> {
  const clientMsgId = newClientMsgId(await serverStamp(client));
  const wanted = { group: groupIdBytes(group), running: BigInt(seq), ring: users.map(userIdBytes), clientMsgId };
  await retryBriefly(() => client.request({ case: "startCall", value: wanted }, "sent"));
}

export interface NewCall {
  /** Whether it is a video call. The tracks decide what this device actually sends. */
  readonly camera?: boolean | undefined;
  /** The user ids of at most 50 members to ring. A direct conversation always rings the other person. */
  readonly ring?: readonly string[] | undefined;
  /**
   * An `AbortSignal`. Once it is aborted, no further attempt is sent. An attempt that is under way can still succeed.
   */
  readonly signal?: { readonly aborted: boolean } | undefined;
}

/** Begins a call, or accepts the one that is running: two people may call each other at once. Resolves with its seq. */
export async function startCall(
  client: Folkmoot,
  group: string,
  { camera = false, ring = [], signal }: NewCall,
  random?: () => number,
): Promise<number> {
  const checkWanted = (): void => {
    if (signal?.aborted) throw closedError("the caller has hung up");
  };
  if (isEncrypted(group)) await retryBriefly(() => checkSealing(client, group), random);
  const stamp = await serverStamp(client, random);
  const wanted = { group: groupIdBytes(group), camera, ring: ring.map(userIdBytes) };
  let clientMsgId = newClientMsgId(stamp);
  return retryBriefly(async () => {
    checkWanted();
    try {
      return Number((await client.request({ case: "startCall", value: { ...wanted, clientMsgId } }, "sent")).seq);
    } catch (error) {
      if (asError(error).code !== Code.AlreadyExists) throw error;
    }
    clientMsgId = newClientMsgId(stamp); // a node remembers its refusal of the first id
    const running = await readCall(client, group);
    // That call has just ended, or this node does not know it yet.
    if (running === undefined) throw FolkmootError.of(Code.Unavailable);
    checkWanted();
    await answerRing(client, group, running.seq, true);
    return running.seq;
  }, random);
}
