/** Longest time that a message waits for something optional from the server. */
export const WAIT_MOST_MS = 3_000;

/** Resolves with the result of `work`, or with undefined if it fails or takes longer than `waitMs`. */
export function withinTime<T>(work: Promise<T>, waitMs = WAIT_MOST_MS): Promise<T | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), waitMs);
    work.then(resolve, () => resolve(undefined)).finally(() => clearTimeout(timer));
  });
}
