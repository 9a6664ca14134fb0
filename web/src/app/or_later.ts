import { tellFailure } from "./parts/toasts.tsx";
import type { Folkmoot } from "./sdk.ts";

/** Maximum time that an online user waits for the response to a change. */
const ANSWER_MS = 10_000;

/**
 * Waits for a change in the outbox, but for at most `ANSWER_MS`, and not at all while offline. A later failure is shown
 * as a toast.
 */
export function orLater(client: Folkmoot, done: Promise<unknown>): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const goOn = (): void => {
      resolve(undefined);
      done.catch((error: unknown) => client.state === "closed" || tellFailure(error));
    };
    const timer = setTimeout(goOn, client.state === "online" ? ANSWER_MS : 0);
    done.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
