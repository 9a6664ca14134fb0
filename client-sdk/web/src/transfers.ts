/** Limits how many uploads and downloads of a client run at once, so that connections stay free for its session. */
import { disconnected } from "./errors.ts";
import { TRANSFERS_AT_ONCE } from "./limits.ts";
import { type MediaAccess, type MediaRequest, type MediaResponse, mediaRequest } from "./media_http.ts";
import type { Signal } from "./platform/platform.ts";

class Semaphore {
  #running = 0;
  /** The functions that start the waiting transfers, in the order of their arrival. */
  readonly #waiting = new Set<() => void>();

  /** Resolves when the transfer may start; call `end` afterwards. Rejects if `signal` is aborted first. */
  begin(signal: Signal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const start = (): void => {
        signal?.removeEventListener("abort", abort);
        this.#waiting.delete(start);
        this.#running++;
        resolve();
      };
      const abort = (): void => {
        this.#waiting.delete(start);
        reject(disconnected("aborted"));
      };
      if (signal?.aborted === true) return abort();
      if (this.#running < TRANSFERS_AT_ONCE) return start();
      this.#waiting.add(start);
      signal?.addEventListener("abort", abort, { once: true });
    });
  }

  end(): void {
    this.#running--;
    const [next] = this.#waiting;
    next?.();
  }
}

const semaphores = new WeakMap<MediaAccess, Semaphore>();

/** Like `mediaRequest`, but waits for its turn among the client's transfers. Use it for requests that can take long. */
export async function transferRequest(
  access: MediaAccess,
  path: string,
  request: MediaRequest,
): Promise<MediaResponse> {
  const semaphore = semaphores.get(access) ?? new Semaphore();
  semaphores.set(access, semaphore);
  await semaphore.begin(request.signal);
  try {
    return await mediaRequest(access, path, request);
  } finally {
    semaphore.end();
  }
}
