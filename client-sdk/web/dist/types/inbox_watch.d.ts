import type { Folkmoot } from "./client.js";
import { FolkmootError } from "./errors.js";
import type { InboxPage } from "./inbox.js";
export interface InboxState {
    /** The latest inbox; undefined until a server has answered. It is kept when a later refresh fails. */
    readonly page?: InboxPage | undefined;
    /** Why the last refresh has failed. */
    readonly error?: FolkmootError | undefined;
}
/** The seqs of the unread messages of one group that mention or answer the user, oldest first: at most 100. */
export declare function readUnreadMentions(client: Folkmoot, group: string): Promise<number[]>;
/**
 * Reads `client.inbox()` now, when a count of mentions or threads changes, and every 30 seconds for edits and further
 * replies. Returns the function that stops this.
 */
export declare function watchInbox(client: Folkmoot, listener: (state: InboxState) => void): () => void;
