/** Repeats a request that creates something, so that a lost answer neither looks like a refusal nor creates it twice. */
import { fullJitter, withRetries } from "./backoff.ts";
import { Code, FolkmootError, LocalCode } from "./errors.ts";

const UNKNOWN_OUTCOME: readonly number[] = [LocalCode.Disconnected, Code.Deadline, Code.Unavailable];

/**
 * Repeats `attempt` until its outcome is known. Each attempt must send the same id, and the first needs a connection.
 * Once an attempt has had no answer, this waits through lost connections, and rejects only with a final refusal, or
 * when the client stops. If the cluster has forgotten the id by then, it rejects with `outcome_unknown`.
 */
export function untilAnswered<T>(attempt: () => Promise<T>): Promise<T> {
  return withRetries(attempt, (error, failures) => {
    // `expired` would advise the caller to repeat the call with a new id.
    if (failures > 1 && error.code === Code.Expired) {
      const message = "the answer is lost, and the request may have succeeded: check before you repeat it";
      throw new FolkmootError(LocalCode.OutcomeUnknown, "outcome_unknown", message, false, 0, { cause: error });
    }
    const isUnknown = failures > 1 || UNKNOWN_OUTCOME.includes(error.code);
    return isUnknown && error.temporary ? Math.max(error.retryAfterMs, fullJitter(failures - 1)) : undefined;
  });
}
