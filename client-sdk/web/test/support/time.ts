import type { TestContext } from "node:test";

/** Stops the timers for a test. Returns a function that lets milliseconds pass, in steps between which all else runs. */
export function mockTime(t: TestContext): (ms: number) => Promise<void> {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  return async (ms) => {
    for (let left = ms; left > 0; left -= 50) {
      await new Promise(setImmediate);
      t.mock.timers.tick(Math.min(left, 50));
    }
    await new Promise(setImmediate);
  };
}
