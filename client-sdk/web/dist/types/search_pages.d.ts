import type { Reply, RequestShape } from "./session.js";
import type { Store } from "./store/store.js";
import type { Message } from "./view.js";
/** Narrows a search. All conditions must hold. */
export interface SearchOptions {
    /** Only in the group with this id. */
    readonly group?: string | undefined;
    /** Only from the user with this id. */
    readonly sender?: string | undefined;
    /** Only messages with at least one of these. `media` are pictures, videos and sounds. */
    readonly has?: readonly ("media" | "file" | "link" | "poll")[] | undefined;
    /** Both are exclusive, in milliseconds since 1970. */
    readonly before?: number | undefined;
    readonly after?: number | undefined;
    /** Only messages that mention this user by name. */
    readonly mentionsMe?: boolean | undefined;
    /**
     * Asks no server, and searches only the store. It is the default when a client with `encryption` looks for words in all
     * groups: they may be from an encrypted one. Ask the user before you pass `false`. A search in one encrypted `group`
     * never sends its words anyway.
     */
    readonly onDevice?: boolean | undefined;
    /** Number of hits in a page, at most 100. Default: 50. */
    readonly limit?: number | undefined;
    /** `next` of the previous page. */
    readonly page?: string | undefined;
    /** Gets the hits of the store before the server has answered. The first page has them too. */
    readonly onLocal?: ((hits: readonly SearchHit[]) => void) | undefined;
    /** An `AbortSignal`. It ends the reading of the store, which can take long; the page has the hits up to then. */
    readonly signal?: {
        readonly aborted: boolean;
    } | undefined;
}
/** A message that a search has found, without its reactions. */
export interface SearchHit extends Message {
    readonly group: string;
    /** The message has a word that differs by a letter or two. Such hits follow the others, if there are fewer than 10 of those. */
    readonly similar: boolean;
    /**
     * 0: it has the words as they were typed. 1: these words, but apart. 2: a word with a short ending. 3: another form.
     * 4: a part of a longer word. 5: `similar`.
     */
    readonly rank: number;
    /** What matched, in lower case and without accents. */
    readonly words: readonly string[];
}
/** Some hits: the best rank first, and in it the newest. */
export interface SearchPage {
    /** May be fewer than `limit` although more follow. */
    readonly hits: readonly SearchHit[];
    /** Selects the next page; undefined after the last one. */
    readonly next: string | undefined;
    /** Messages of groups with a home in these regions may be missing. */
    readonly incompleteRegions: readonly string[];
    /** Old messages of these groups are in the archive, which no search covers. */
    readonly archived?: boolean | undefined;
    /** No server has answered: these are only the hits of the store. */
    readonly isLocal: boolean;
}
interface Searcher {
    readonly store: Store | undefined;
    request(request: RequestShape, expect: "searchResults"): Promise<Reply<"searchResults">>;
}
export declare const HOLDS: {
    readonly media: 1;
    readonly file: 2;
    readonly link: 4;
    readonly poll: 8;
};
/** What a message contains. The header of an encrypted one cannot say it. */
export declare function holdsIn({ signer, entry, attachments, text, poll }: Message): number;
export declare function search(client: Searcher, query: string, options: SearchOptions): Promise<SearchPage>;
export {};
