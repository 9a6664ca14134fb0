/** Sends signals, and stops streamed messages. A client loads this module at its first use. */
import { create } from "@bufbuild/protobuf";
import { asError, Code, type FolkmootError, refusalError } from "../errors.ts";
import { type SendSignal, SendSignalSchema } from "../gen/folkmoot/v1/live_pb.ts";
import { isEncrypted } from "../ids.ts";
import {
  SIGNAL_COUNT_MAX,
  SIGNAL_INTERVAL_MS,
  SIGNAL_NAME_MAX,
  SIGNAL_VALUE_MAX,
  WAITING_COUNT_MAX,
  WAITING_COUNT_NAMES,
} from "../limits.ts";
import type { Session } from "../session.ts";
import { byteLength, tooLarge } from "./text.ts";

/**
 * Throws for an encrypted conversation, which has no signals or streamed messages. A node would refuse them too, but
 * only after it had seen the plain text.
 */
export function refuseEncrypted(group: Uint8Array): void {
  if (!isEncrypted(group)) return;
  const text = "an encrypted conversation has neither signals nor streamed messages: send a message instead";
  throw refusalError(Code.Forbidden, text);
}

async function sendSignal(session: Session, group: Uint8Array, name: string, signal: SendSignal["signal"]) {
  refuseEncrypted(group);
  if (byteLength(name) > SIGNAL_NAME_MAX) throw tooLarge("the name of a signal", SIGNAL_NAME_MAX);
  const request = { case: "sendSignal", value: create(SendSignalSchema, { group, name, signal }) } as const;
  if (signal.case === "count") session.sendUnanswered(request);
  else await session.request(request, "ok");
}

export async function sendValue(
  session: Session,
  group: Uint8Array,
  name: string,
  value: string,
  isWatching: boolean,
): Promise<void> {
  if (typeof value !== "string") throw new TypeError("the value of a signal must be a string, such as JSON");
  if (isWatching) throw refusalError(Code.Forbidden, "only members send values: join first");
  if (byteLength(value) > SIGNAL_VALUE_MAX) throw tooLarge("the value of a signal", SIGNAL_VALUE_MAX);
  await sendSignal(session, group, name, { case: "value", value });
}

export async function stopStream(session: Session, group: Uint8Array, seq: number): Promise<void> {
  await session.request({ case: "stopStream", value: { group, seq: BigInt(seq) } }, "ok");
}

/**
 * Sums up the counts of one group, and sends them at a limited rate. The first count is sent at once; then the names
 * take turns.
 */
export class CountSender {
  readonly #group: Uint8Array;
  readonly #session: () => Session | undefined;
  readonly #refused: (error: FolkmootError) => void;
  readonly #waiting = new Map<string, number>();
  #isPausing = false;

  constructor(group: Uint8Array, session: () => Session | undefined, refused: (error: FolkmootError) => void) {
    this.#group = group;
    this.#session = session;
    this.#refused = refused;
  }

  add(name: string, count: number): void {
    const before = this.#waiting.get(name);
    if (before === undefined && this.#waiting.size >= WAITING_COUNT_NAMES) return;
    this.#waiting.set(name, Math.min((before ?? 0) + count, WAITING_COUNT_MAX));
    if (!this.#isPausing) this.#sendNext();
  }

  #sendNext(): void {
    const session = this.#session();
    if (session === undefined) this.#waiting.clear(); // late applause would mislead
    const [next] = this.#waiting;
    this.#isPausing = next !== undefined;
    if (session === undefined || next === undefined) return;
    const [name, count] = next;
    this.#waiting.delete(name);
    if (count > SIGNAL_COUNT_MAX) this.#waiting.set(name, count - SIGNAL_COUNT_MAX);
    const signal = { case: "count", value: Math.min(count, SIGNAL_COUNT_MAX) } as const;
    sendSignal(session, this.#group, name, signal).catch((thrown) => {
      const error = asError(thrown);
      if (session.alive && (!error.temporary || error.code === Code.Muted)) this.#refused(error);
    });
    setTimeout(() => this.#sendNext(), SIGNAL_INTERVAL_MS);
  }
}
