/**
 * Whether any tab of this browser is in a call. A Web Lock records this, because it is released even if its tab
 * crashes.
 */
import { useEffect, useState } from "react";

const LOCK = "folkmoot call";
/** Polling interval for the lock, because no event reports its changes. */
const POLL_MS = 1_000;

export function holdCallLock(until: AbortSignal): void {
  const hold = async (): Promise<void> => {
    if (!until.aborted) await new Promise((resolve) => until.addEventListener("abort", resolve));
  };
  navigator.locks?.request(LOCK, { mode: "shared" }, hold).catch(() => {}); // only the warning is missing then
}

export async function isBrowserInCall(): Promise<boolean> {
  const locks = await navigator.locks?.query().catch(() => undefined);
  return locks?.held?.some(({ name }) => name === LOCK) === true;
}

export function useBrowserInCall(): boolean {
  const [isInCall, set] = useState(false);
  useEffect(() => {
    const look = (): void => void isBrowserInCall().then(set);
    look();
    const timer = setInterval(look, POLL_MS);
    return () => clearInterval(timer);
  }, []);
  return isInCall;
}
