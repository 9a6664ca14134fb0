/**
 * Signs the browser out of the console when the user signs out of the app, because others may use the browser next. The
 * console uses this module too.
 */

const DEADLINE_MS = 5_000;
/**
 * The `localStorage` key that is set while the node has not confirmed a sign-out, so the console's cookie may still be
 * valid.
 */
const PENDING_SIGN_OUT = "folkmoot unfinished console sign-out";

function setPending(isUnfinished: boolean): void {
  try {
    if (isUnfinished) localStorage.setItem(PENDING_SIGN_OUT, "true");
    else localStorage.removeItem(PENDING_SIGN_OUT);
  } catch {
    // The browser has no storage, so the sign-out depends on the request alone.
  }
}

export function isSignOutPending(): boolean {
  try {
    return localStorage.getItem(PENDING_SIGN_OUT) !== null;
  } catch {
    return false;
  }
}

/** Clears the record of an unfinished sign-out. Call it when the console's cookie has been replaced or removed. */
export const clearPendingSignOut = (): void => setPending(false);

/** Signs this browser out of the console, unless the console's session belongs to the user `stays`. */
export async function signOutOfConsole(stays?: string): Promise<void> {
  const wasPending = isSignOutPending();
  const query = stays === undefined || wasPending ? "" : `?unless=${stays}`;
  if (query === "") setPending(true);
  const sent = fetch(`/admin/v1/sign-out${query}`, { method: "POST", signal: AbortSignal.timeout(DEADLINE_MS) });
  const isDone = await sent.then(
    ({ ok }) => ok,
    () => false,
  );
  setPending(!isDone);
}
