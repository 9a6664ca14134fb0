/** The session that the browser's cookie stands for: the page cannot read the cookie, only use it. */
import { accountFrom, read, write, type Account } from "../account.ts";
import { call, isRefusal, type SignedIn } from "./api.ts";
import { isConsoleLeft, leaveConsole } from "./console_cookie.ts";

/** The user has signed out without a connection, so the cookie is still valid. */
const UNFINISHED = "folkmoot unfinished sign-out";
const PROVIDER_SIGN_OUT = "folkmoot provider sign-out";

/** Notes a new session, whose cookie has replaced that of any earlier one. */
export function beginSession(answer: SignedIn): Account {
  write(UNFINISHED, undefined);
  write(PROVIDER_SIGN_OUT, answer.signOutUrl ?? undefined);
  return accountFrom(answer);
}

/** Ends the session, and that of the console. Returns the provider's page that ends its session too, if there is one. */
export async function endSession(): Promise<string | undefined> {
  const next = read<string>(PROVIDER_SIGN_OUT);
  write(PROVIDER_SIGN_OUT, undefined);
  write(UNFINISHED, true);
  const ended = call("sign-out", {}).then(() => true, (error: unknown) => !isRefusal(error, "no_answer"));
  const [isAnswered] = await Promise.all([ended, leaveConsole()]);
  if (!isAnswered) return undefined;
  write(UNFINISHED, undefined);
  return next;
}

/** Repeats a sign-out that has not reached the node. Only its answer can remove the cookies. */
export async function finishSignOut(): Promise<void> {
  if (read(UNFINISHED) !== undefined) await endSession();
  else if (isConsoleLeft()) await leaveConsole();
}

/** The account of the cookie, for browsers that have deleted everything else. */
export async function accountOfCookie(): Promise<Account | undefined> {
  if (read(UNFINISHED) === undefined) return call<SignedIn>("sign-in/token", {}).then(accountFrom, () => undefined);
  await endSession();
  return undefined;
}
