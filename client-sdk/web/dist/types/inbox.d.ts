import type { Conversations } from "./conversations.js";
import { type MentionMarks } from "./mention_marks.js";
import type { Own } from "./own.js";
import type { Session } from "./session.js";
import type { ThreadMarks } from "./thread_marks.js";
import type { Message } from "./view.js";
export interface InboxItem {
    /** Id of the group. */
    readonly group: string;
    /**
     * Why the item is in the inbox. `thread` is a followed thread in which no unread reply mentions or answers the user.
     */
    readonly kind: "mention" | "answer" | "thread";
    /** Seq of the mention or answer, or of the latest reply. */
    readonly seq: number;
    /** The message with this seq; undefined in a thread if the user has deleted it. */
    readonly message: Message | undefined;
    /**
     * If the item is a followed thread: the seq of its first message. `group.threads.markRead` marks such an item as
     * read.
     */
    readonly thread: number | undefined;
    /** The first message of the followed thread, unless it has expired or the user cannot see it. */
    readonly first: Message | undefined;
    /**
     * For a thread, the number of unread replies, or of unread mentions if that is higher. Otherwise 1 while the mention
     * is unread, and then 0.
     */
    readonly unread: number;
}
export interface InboxPage {
    /** The items, the newest first. */
    readonly items: readonly InboxItem[];
    /** Ids of the groups that the server cannot read now. */
    readonly unknown: readonly string[];
}
interface Sources {
    readonly session: Session;
    readonly threadMarks: ThreadMarks;
    readonly mentionMarks: MentionMarks;
    readonly own: Own;
    readonly conversations: Conversations;
    /** Whether a server has just said that the group has nothing for the user. */
    isEmpty(group: string): Promise<boolean> | undefined;
}
export declare function readInbox(sources: Sources): Promise<InboxPage>;
export {};
