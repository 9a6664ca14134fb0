import { tellFailure } from "./toasts.tsx";

/** Runs work, and tells the user why it failed. */
export function attempt(work: () => Promise<unknown>): void {
  work().catch(tellFailure);
}
