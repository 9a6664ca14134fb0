import type { ConnectOptions } from "../client_types.js";
import { FolkmootError } from "../errors.js";
import type { PushBody, Session } from "../session.js";
import type { IncomingOptions } from "./types.js";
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
export declare const retryPause: (host: IncomingHost, attempt: number, error?: FolkmootError) => number;
/**
 * Retries `work` until it succeeds, a server refuses it for good, or the client stops. Once `signal` is aborted, there
 * is no further retry.
 */
export declare function persist<T>(host: IncomingHost, work: (session: Session) => Promise<T>, signal: IncomingOptions["signal"]): Promise<T>;
