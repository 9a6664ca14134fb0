import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { SealedEntry } from "./entry_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/search.proto.
 */
export declare const file_folkmoot_v1_search: GenFile;
/**
 * Finds messages that the user can read: the best rank first, and in it the newest. All conditions
 * must hold. Without words, the other conditions list messages.
 *
 * @generated from message folkmoot.v1.Search
 */
export type Search = Message<"folkmoot.v1.Search"> & {
    /**
     * At most 1,000 characters: words, "phrases", and the filters from:NAME, in:NAME, has:media,
     * has:file, has:link, has:poll, before:2026-01-31, after:2026-01-31 and mentions:me.
     *
     * @generated from field: string query = 1;
     */
    query: string;
    /**
     * empty: all groups of the user
     *
     * @generated from field: bytes group = 2;
     */
    group: Uint8Array;
    /**
     * a user; empty: anybody
     *
     * @generated from field: bytes sender = 3;
     */
    sender: Uint8Array;
    /**
     * at least one of these bits of EntryHeader.holds; 0: any message
     *
     * @generated from field: uint32 holds = 4;
     */
    holds: number;
    /**
     * exclusive, in milliseconds since 1970; 0: no limit
     *
     * @generated from field: uint64 before_ms = 5;
     */
    beforeMs: bigint;
    /**
     * exclusive, in milliseconds since 1970; 0: no limit
     *
     * @generated from field: uint64 after_ms = 6;
     */
    afterMs: bigint;
    /**
     * by name
     *
     * @generated from field: bool mentions_me = 7;
     */
    mentionsMe: boolean;
    /**
     * `next` of the last answer to the same request; empty: the first page
     *
     * @generated from field: bytes page = 8;
     */
    page: Uint8Array;
    /**
     * at most 100; 0: 50
     *
     * @generated from field: uint32 limit = 9;
     */
    limit: number;
    /**
     * time zone of the dates in `query`
     *
     * @generated from field: sint32 utc_offset_minutes = 10;
     */
    utcOffsetMinutes: number;
};
/**
 * Describes the message folkmoot.v1.Search.
 * Use `create(SearchSchema)` to create a new message.
 */
export declare const SearchSchema: GenMessage<Search>;
/**
 * @generated from message folkmoot.v1.SearchResults
 */
export type SearchResults = Message<"folkmoot.v1.SearchResults"> & {
    /**
     * may be fewer than `limit` although more follow
     *
     * @generated from field: repeated folkmoot.v1.SearchHit hits = 1;
     */
    hits: SearchHit[];
    /**
     * empty after the last page
     *
     * @generated from field: bytes next = 2;
     */
    next: Uint8Array;
    /**
     * Messages of groups with a home in these regions may be missing: no node with a complete index
     * has answered.
     *
     * @generated from field: repeated string incomplete_regions = 3;
     */
    incompleteRegions: string[];
    /**
     * True if the user can read archived messages, which the search does not cover.
     *
     * @generated from field: bool archived = 330;
     */
    archived: boolean;
};
/**
 * Describes the message folkmoot.v1.SearchResults.
 * Use `create(SearchResultsSchema)` to create a new message.
 */
export declare const SearchResultsSchema: GenMessage<SearchResults>;
/**
 * @generated from message folkmoot.v1.SearchHit
 */
export type SearchHit = Message<"folkmoot.v1.SearchHit"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.SealedEntry entry = 2;
     */
    entry?: SealedEntry | undefined;
    /**
     * the latest edit
     *
     * @generated from field: folkmoot.v1.SealedEntry change = 3;
     */
    change?: SealedEntry | undefined;
    /**
     * True for a fuzzy match: the message has a word that differs by a letter or two. Fuzzy hits
     * follow the others, if there are fewer than 10 of those.
     *
     * @generated from field: bool similar = 4;
     */
    similar: boolean;
    /**
     * what matched, in lower case and without accents
     *
     * @generated from field: repeated string words = 5;
     */
    words: string[];
    /**
     * 0: the words as they were typed. 1: these words, but apart. 2: a word with a short ending.
     * 3: another form. 4: a part of a longer word. 5: `similar`.
     *
     * @generated from field: uint32 rank = 6;
     */
    rank: number;
};
/**
 * Describes the message folkmoot.v1.SearchHit.
 * Use `create(SearchHitSchema)` to create a new message.
 */
export declare const SearchHitSchema: GenMessage<SearchHit>;
