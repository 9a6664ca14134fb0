/** Calls to the node that serves the console. */
import { t } from "./texts/common.ts";
import { errorText } from "./texts/errors.ts";

/** A preview asks every node, and a change waits for a majority. Neither takes this long. */
const DEADLINE_MS = 40_000;
/** These calls read all groups, or wait for each node to try a bucket. A locked dialog may wait for them. */
const SLOW = /^(GET \S+\/v1\/retention|POST \S+\/v1\/(retention|holds|backup))$/;
const SLOW_DEADLINE_MS = 10 * 60_000;
/** These calls read the whole backup, and have no deadline. */
const UNLIMITED = /\/v1\/backup\/(periods|check)$/;

/** The body of a request. JSON leaves out what is `undefined`, and each change takes a reason for the audit log. */
export type Body<T> = { [K in keyof T]: undefined extends T[K] ? T[K] | undefined : T[K] } & { reason?: string | undefined };

/** The node refused a call. The status is 0 if it did not answer. `original` is its own message, for code that looks into it. */
export class Refusal extends Error {
  constructor(readonly status: number, message: string, readonly original = "") {
    super(message);
  }
}

/** Sends a GET, or a POST if there is a body. */
export async function call<T>(path: string, body?: object): Promise<T> {
  const sent = body === undefined ? {} : { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const request = `${sent.method ?? "GET"} ${path}`;
  const signal = UNLIMITED.test(request) ? null : AbortSignal.timeout(SLOW.test(request) ? SLOW_DEADLINE_MS : DEADLINE_MS);
  let response: Response;
  try {
    response = await fetch(path, { ...sent, cache: "no-store", signal });
  } catch {
    throw new Refusal(0, body === undefined ? t.noAnswer : t.noAnswerToChange);
  }
  const answer: unknown = await response.json().catch(() => undefined);
  if (response.ok && answer !== undefined) return answer as T;
  const message = (answer as { error?: { message?: string } } | undefined)?.error?.message;
  throw new Refusal(response.status, message === undefined ? t.unexpectedAnswer(response.status) : errorText(message, response.status), message);
}

export const statusOf = (error: unknown): number | undefined => (error instanceof Refusal ? error.status : undefined);
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
