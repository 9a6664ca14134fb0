/** Gets a token from the application, and the next one before it expires. */
import { claimsOf } from "./claims.ts";
import type { ConnectOptions } from "./client_types.ts";
import { asError, Code, deadlineError, FolkmootError, LocalCode } from "./errors.ts";
import { hlcMillis } from "./ids.ts";
import { STAY_MS, TOKEN_DEADLINE_MS, TOKEN_LEAD_MS, TOKEN_PAUSE_MS } from "./limits.ts";
import type { Session } from "./session.ts";

export async function newToken(source: ConnectOptions["token"]): Promise<string> {
  if (typeof source === "string") return source;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(deadlineError()), TOKEN_DEADLINE_MS);
  });
  try {
    const token = await Promise.race([source(), late]);
    if (token !== null) return token;
  } catch (cause) {
    // The usual reason is the network, so the client tries again.
    const message = `cannot get a token: ${asError(cause).message}`;
    throw new FolkmootError(LocalCode.Disconnected, "no_token", message, true, 0, { cause });
  } finally {
    clearTimeout(timer);
  }
  throw new FolkmootError(Code.Forbidden, "no_token", "the application gives this user no token", false);
}

/** Returns when a token expires, in milliseconds since 1970. NaN if the token does not tell. */
const expiryOf = (token: string): number => Number(claimsOf(token).exp) * 1000;

/**
 * Returns a function that waits until the token of a session is about to expire, and then gets one that lasts longer.
 * It stays pending if there will be none: the session then ends with its token.
 */
export function laterTokens(
  session: Session,
  getToken: () => Promise<string>,
  random: () => number,
): () => Promise<string> {
  const expiry = expiryOf(session.token);
  /** When the token expires, by the clock of this device. */
  const end = expiry - hlcMillis(session.stamp) + Date.now();
  // Add jitter, because the tokens of many users expire at the same time.
  const lead = TOKEN_LEAD_MS * (1 - random() / 2);
  return async () => {
    while (session.alive && expiry > 0) {
      // Retry at shrinking intervals: the application may be down, or return the old token until its last seconds.
      const left = end - Date.now();
      const wait = Math.max(left - lead, left / 2, TOKEN_PAUSE_MS);
      await session.pause(Math.min(wait, STAY_MS));
      if (!session.alive || wait > STAY_MS) continue;
      try {
        const token = await getToken();
        if (expiryOf(token) > expiry) return token;
      } catch (error) {
        if (!asError(error).temporary) break;
      }
    }
    return new Promise(() => {});
  };
}
