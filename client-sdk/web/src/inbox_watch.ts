/** Keeps the inbox up to date. */
import type { Folkmoot } from "./client.ts";
import { asError, type FolkmootError } from "./errors.ts";
import type { InboxPage } from "./inbox.ts";
import { INBOX_REFRESH_MS, LIST_PAUSE_MS } from "./limits.ts";

export interface InboxState {
  /** Undefined until a server has answered. It stays while later readings fail. */
  readonly page?: InboxPage | undefined;
  /** Why the last reading has failed. */
  readonly error?: FolkmootError | undefined;
}

/**
 * Reads `client.inbox()` now, when a count of mentions or threads changes, and every 30 seconds for edits and further
 * replies. Returns the function that stops this.
 */
export function watchInbox(client: Folkmoot, listener: (state: InboxState) => void): () => void {
  const version = (): string => {
    const counts = client.conversations.list.map((one) => [one.group, one.mentions, one.threads, one.threadMentions]);
    return `${client.state} ${counts.sort()}`;
  };
  let state: InboxState = {};
  let last = { version: "", time: 0 };
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isStopped = false;
  const check = async (): Promise<void> => {
    if (last.version !== version() || (!client.away && Date.now() - last.time >= INBOX_REFRESH_MS)) {
      last = { version: version(), time: Date.now() };
      state = await client.inbox().then(
        (page) => ({ page }),
        (error: unknown) => ({ page: state.page, error: asError(error) }),
      );
      if (!isStopped) listener(state);
    }
    if (!isStopped && client.state !== "closed" && client.state !== "refused") timer = setTimeout(check, LIST_PAUSE_MS);
  };
  void check();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
