/** Gets a token from the application. */
import type { ConnectOptions } from "./client_types.ts";
import { asError, deadlineError, FolkmootError, LocalCode } from "./errors.ts";
import { TOKEN_DEADLINE_MS } from "./limits.ts";

export async function newToken(token: ConnectOptions["token"]): Promise<string> {
  if (typeof token === "string") return token;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(deadlineError()), TOKEN_DEADLINE_MS);
  });
  try {
    return await Promise.race([token(), late]);
  } catch (thrown) {
    // The usual reason is the network, so the client tries again.
    throw new FolkmootError(LocalCode.Disconnected, "no_token", `cannot get a token: ${asError(thrown).message}`, true);
  } finally {
    clearTimeout(timer);
  }
}
