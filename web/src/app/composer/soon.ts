/** Longest time that a message waits for something optional from the server. */
export const WAIT_MOST_MS = 3_000;

/** Undefined if the work fails or takes long. */
export function ifSoon<T>(work: Promise<T>, waitMs = WAIT_MOST_MS): Promise<T | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), waitMs);
    work.then(resolve, () => resolve(undefined)).finally(() => clearTimeout(timer));
  });
}
