/** What the stream of new messages needs from its client, and helpers that retry requests across reconnects. */
import { fullJitter, Sleeper } from "../backoff.ts";
import type { ConnectOptions } from "../client_types.ts";
import { Code, canSucceedLater, closedError, FolkmootError } from "../errors.ts";
import type { PushBody, Session } from "../session.ts";
import type { IncomingOptions } from "./types.ts";

export interface NewsListener {
  /** Reports that the group may have new entries: up to `seq`, if that is known. */
  heard(group: string, seq?: number): void;
  pushed(group: string, body: PushBody): void;
}

export interface IncomingHost {
  readonly options: ConnectOptions;
  /** The running streams, by their group. The key undefined is for the stream of all groups. */
  readonly streams: Map<string | undefined, NewsListener>;
  session(): Session | undefined;
  /** Returns why the client will never connect again, or undefined while it still can. */
  stopped(): FolkmootError | undefined;
  isClosed(): boolean;
  on(event: "state" | "welcome", listener: () => void): () => void;
  /** Whether the user has deleted this message for themselves. */
  hides(group: string, seq: number): boolean;
  report(error: FolkmootError): void;
}

/** Milliseconds until the next attempt. */
export const retryPause = (host: IncomingHost, attempt: number, error?: FolkmootError): number =>
  Math.max(error?.retryAfterMs ?? 0, fullJitter(attempt, host.options.random));

/** Waits until the connection changes, or `ms` have passed. Rejects instead once `signal` is aborted. */
async function connectionChange(host: IncomingHost, signal: IncomingOptions["signal"], ms?: number): Promise<void> {
  const sleeper = new Sleeper();
  const wake = (): void => sleeper.wake();
  const stops = [host.on("state", wake), host.on("welcome", wake)];
  signal?.addEventListener("abort", wake);
  if (!signal?.aborted) await sleeper.sleep(ms);
  for (const stop of stops) stop();
  signal?.removeEventListener("abort", wake);
  if (signal?.aborted) throw closedError("the signal was aborted");
}

/**
 * Retries `work` until it succeeds, a server refuses it for good, or the client stops. Once `signal` is aborted, there
 * is no further retry.
 */
export async function persist<T>(
  host: IncomingHost,
  work: (session: Session) => Promise<T>,
  signal: IncomingOptions["signal"],
): Promise<T> {
  for (let attempt = 0; ;) {
    const [stopped, session] = [host.stopped(), host.session()];
    if (stopped !== undefined) throw stopped;
    if (!session?.alive) {
      await connectionChange(host, signal);
      continue;
    }
    try {
      return await work(session);
    } catch (error) {
      if (!(error instanceof FolkmootError)) throw error;
      if (!session.alive) continue;
      // A mute can last for days, and the home remembers the refusal.
      if (!canSucceedLater(error) || error.code === Code.Muted) throw error;
      await connectionChange(host, signal, retryPause(host, attempt++, error));
    }
  }
}
