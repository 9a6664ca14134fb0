/** The session that the browser's cookie stands for: the page cannot read the cookie, only use it. */
import { accountFrom, read, storeName, withKeptStore, write, type Account } from "../account.ts";
import { call, isRefusal, type Refusal, type SignedIn } from "./api.ts";
import { isSignOutPending, signOutOfConsole } from "./console_cookie.ts";

/** The user has signed out without a connection, so the cookie is still valid. */
const UNFINISHED = "folkmoot unfinished sign-out";
const PROVIDER_SIGN_OUT = "folkmoot provider sign-out";
/** In this tab, a node has removed the cookie, but could not end the session yet. */
const DELAYED = "folkmoot delayed sign-out";
/** The window gets this event when `waitingSignOut` may have changed. */
export const SIGN_OUT_EVENT = "folkmoot-sign-out";

/** Why the last sign-out has not ended its session yet. */
export function waitingSignOut(): "unsent" | "delayed" | undefined {
  return read(UNFINISHED) ? "unsent" : read(DELAYED, sessionStorage) ? "delayed" : undefined;
}

/** Notes a new session, whose cookie has replaced that of any earlier one. */
export function beginSession(answer: SignedIn): Account {
  write(UNFINISHED, undefined);
  write(DELAYED, undefined, sessionStorage);
  write(PROVIDER_SIGN_OUT, answer.signOutUrl ?? undefined);
  return accountFrom(answer);
}

/** Ends the session, and that of the console. Returns the provider's page that ends its session too, if there is one. */
export async function endSession(): Promise<string | undefined> {
  const next = read<string>(PROVIDER_SIGN_OUT);
  write(PROVIDER_SIGN_OUT, undefined);
  write(UNFINISHED, true);
  const ended = call("sign-out", {}).then(() => undefined, (error: unknown) => error);
  const [refusal] = await Promise.all([ended, signOutOfConsole()]);
  if (isRefusal(refusal, "no_answer")) return undefined;
  write(UNFINISHED, undefined);
  write(DELAYED, refusal && true, sessionStorage);
  dispatchEvent(new Event(SIGN_OUT_EVENT));
  return next;
}

/** Repeats a sign-out that has not reached the node. Only its answer can remove the cookies. */
export async function finishSignOut(): Promise<void> {
  if (read(UNFINISHED) !== undefined) await endSession();
  else if (isSignOutPending()) await signOutOfConsole();
}

/** The account of the cookie, for browsers that have deleted everything else. */
export async function accountOfCookie(): Promise<Account | undefined> {
  if (read(UNFINISHED) === undefined) return call<SignedIn>("sign-in/token", {}).then(accountFrom, forgetIfDeleted);
  await endSession();
  return undefined;
}

/** A browser keeps the keys of a user whose session has ended. If the account was deleted since, they go too. */
async function forgetIfDeleted({ deletedUser: subject }: Refusal): Promise<undefined> {
  if (!subject) return;
  try {
    indexedDB.deleteDatabase(storeName(withKeptStore({ subject })));
    for (const key of Object.keys(localStorage)) if (key.includes(subject)) localStorage.removeItem(key);
    for (const { name } of await indexedDB.databases()) if (name?.includes(subject)) indexedDB.deleteDatabase(name);
  } catch {
    // The browser keeps nothing, or is too old to list its databases.
  }
}
