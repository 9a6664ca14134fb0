/** Repeats a request that creates something, so that a lost answer neither looks like a refusal nor creates it twice. */
import { fullJitter } from "./backoff.ts";
import { asError, Code, LocalCode } from "./errors.ts";

const UNKNOWN_OUTCOME: readonly number[] = [LocalCode.Disconnected, Code.Deadline, Code.Unavailable];

/**
 * Each `attempt` must send the same id, and the first one needs a connection. Once an attempt has had no answer, this
 * waits through lost connections, and rejects only with a final refusal, or when the client stops.
 */
export async function untilAnswered<T>(attempt: () => Promise<T>): Promise<T> {
  for (let failures = 0; ; failures++) {
    try {
      return await attempt();
    } catch (thrown) {
      const { code, temporary, retryAfterMs } = asError(thrown);
      const isUnknown = failures > 0 || UNKNOWN_OUTCOME.includes(code);
      if (!isUnknown || !temporary) throw thrown;
      await new Promise((resolve) => setTimeout(resolve, Math.max(retryAfterMs, fullJitter(failures))));
    }
  }
}
