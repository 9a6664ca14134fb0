import { reason, t } from "../preferences.ts";
import { tell } from "./toasts.tsx";

/** Runs work, and tells the user why it failed. */
export function attempt(work: () => Promise<unknown>): void {
  work().catch((error: unknown) => tell(t.somethingFailed(reason(error))));
}
