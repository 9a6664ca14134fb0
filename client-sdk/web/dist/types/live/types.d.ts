/** What live rooms and streamed messages take and give. */
import type { Post } from "../group_types.js";
import type { Signal } from "../platform/platform.js";
/** `text` is the placeholder that readers see until the first piece. Default: "…". */
export type StreamPost = string | Omit<Post, "handoverId" | "poll" | "forwarded">;
export interface StreamOptions {
    /** Ends the wait for a connection: `stream` then rejects. It does not concern the writer. */
    readonly signal?: Signal;
}
/**
 * Writes a message whose text grows on the screens of its readers. It continues after a lost connection. If it is
 * silent for a minute, or its program ends before `end`, the message is marked as interrupted.
 */
export interface StreamWriter {
    /** 0 if the question was postponed before the writer could begin. */
    readonly seq: number;
    /** What was written so far, also by an earlier run. Never the placeholder. */
    readonly text: string;
    /** An earlier run has begun this message. Continue its `text`, or `replace` it. */
    readonly repeated: boolean;
    /**
     * Aborts when further text is useless: pass it to your model. Its `reason` is a FolkmootError. It has the name
     * `stopped` after a stop or a recall, `finished` if the message is complete, `superseded` if this client has a newer
     * writer for it, and `postponed` if its question comes again; `end` then resolves and changes nothing. With any other
     * reason, `end()` rejects.
     */
    readonly signal: Signal;
    /** Adds text, unless `signal` is aborted. Throws `too_large` beyond 60 KiB, and keeps the earlier text. */
    append(text: string): void;
    /** As `append`, in place of all earlier text. */
    replace(text: string): void;
    /**
     * Finishes the message, with `text` in place of what was written. Without any text, the placeholder stays. Resolves
     * when a server has stored it, even if the client has to reconnect first. After a rejection, you can pass another text.
     */
    end(text?: string): Promise<void>;
}
