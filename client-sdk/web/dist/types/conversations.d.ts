import { type Conversation, type LastLine } from "./conversation_types.js";
import { Emitter } from "./emitter.js";
import { MentionMarks } from "./mention_marks.js";
import type { OpenLog } from "./open_row.js";
import type { Own } from "./own.js";
import type { Session } from "./session.js";
import type { Store } from "./store/store.js";
export type { Conversation, LastLine };
export type ConversationsEvents = {
    /** The list changed, or is loaded now: it is a new array. */
    change: readonly Conversation[];
};
export declare class Conversations extends Emitter<ConversationsEvents> {
    #private;
    /** `Folkmoot` makes it. */
    constructor(session: () => Session | undefined, store: Store | undefined, own: Own, logOf?: (group: string) => OpenLog | undefined, mentions?: MentionMarks);
    /** The conversations: the pinned ones first, and then the one with the newest message. */
    get list(): readonly Conversation[];
    /** Whether the client has the list up to its limit, from the store or from a server. Until then, `list` is empty or has its top. */
    get loaded(): boolean;
    /** Number of encrypted conversations that the list lacks, because this client has no `encryption`. 0 until a server has answered. */
    get withheld(): number;
}
