/** Repeats a request that creates something, so that a lost answer neither looks like a refusal nor creates it twice. */
import { fullJitter } from "./backoff.ts";
import { asError, Code, FolkmootError, LocalCode } from "./errors.ts";

const UNKNOWN_OUTCOME: readonly number[] = [LocalCode.Disconnected, Code.Deadline, Code.Unavailable];

/**
 * Each `attempt` must send the same id, and the first one needs a connection. Once an attempt has had no answer, this
 * waits through lost connections, and rejects only with a final refusal, or when the client stops. If the cluster has
 * forgotten the id by then, it rejects with `outcome_unknown`.
 */
export async function untilAnswered<T>(attempt: () => Promise<T>): Promise<T> {
  for (let failures = 0; ; failures++) {
    try {
      return await attempt();
    } catch (thrown) {
      const { code, temporary, retryAfterMs } = asError(thrown);
      // `expired` would advise the caller to repeat the call with a new id.
      if (failures > 0 && code === Code.Expired) {
        const message = "the answer is lost, and the request may have succeeded: check before you repeat it";
        throw new FolkmootError(LocalCode.OutcomeUnknown, "outcome_unknown", message, false, 0, { cause: thrown });
      }
      const isUnknown = failures > 0 || UNKNOWN_OUTCOME.includes(code);
      if (!isUnknown || !temporary) throw thrown;
      await new Promise((resolve) => setTimeout(resolve, Math.max(retryAfterMs, fullJitter(failures))));
    }
  }
}
