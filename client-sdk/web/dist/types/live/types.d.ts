/** The options and results of live rooms and streamed messages. */
import type { Post } from "../group_types.js";
import type { Signal } from "../platform/platform.js";
/** `text` is the placeholder that readers see until the first piece. Default: "…". */
export type StreamPost = string | Omit<Post, "handoverId" | "poll" | "forwarded">;
export interface StreamOptions {
    /**
     * Aborting it ends the wait for a connection, and `stream` then rejects. It has no effect on a writer that was
     * already returned.
     */
    readonly signal?: Signal;
}
/**
 * Writes a message whose text grows on the screens of its readers. After 60 KiB, the text continues in a next
 * message. The writer outlasts a lost connection. If it is disconnected for a minute, has no new text for an hour, or
 * its program ends before `end`, the message is marked as interrupted.
 */
export interface StreamWriter {
    /**
     * The seq of the message. It changes when a long text continues in a next message. It is 0 if the incoming message
     * that it answers was postponed before the writer could begin.
     */
    readonly seq: number;
    /** What was written so far, also by an earlier run. Never the placeholder. */
    readonly text: string;
    /** Whether an earlier run has begun this message. If so, continue its `text`, or `replace` it. */
    readonly repeated: boolean;
    /**
     * Aborts when further text is useless, so pass it to your language model. Its `reason` is a FolkmootError, named
     * `stopped` after a stop or a recall, `finished` if the message is complete, `superseded` if this client has a newer
     * writer for it, or `postponed` if the message that it answers will be delivered again. In these four cases, `end`
     * resolves and changes nothing. With any other reason, `end()` rejects.
     */
    readonly signal: Signal;
    /** Adds text, unless `signal` is aborted. Throws `too_large` if this one piece has more than 60 KiB. */
    append(text: string): void;
    /**
     * Replaces all earlier text with a text of any length. The finished messages of a long text stay: a text that does
     * not begin with them starts in the current message.
     */
    replace(text: string): void;
    /**
     * Finishes the message. If given, `text` replaces what was written. If there is no text at all, the placeholder
     * stays. Resolves when a server has stored the message, even if the client has to reconnect first. After a rejection,
     * you can call it again with another text.
     */
    end(text?: string): Promise<void>;
}
