/** Finds messages on the server, and joins them with those that the store finds. */
import { create } from "@bufbuild/protobuf";
import { Code, asError } from "./errors.ts";
import { SearchSchema, type SearchHit as WireHit, type SearchResults } from "./gen/folkmoot/v1/search_pb.ts";
import { groupIdBytes, groupIdText, hex, isEncrypted, userIdBytes } from "./ids.ts";
import { messagesOf } from "./messages.ts";
import type { Reply, RequestShape } from "./session.ts";
import type { Store } from "./store/store.ts";
import type { Message } from "./view.ts";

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
  readonly signal?: { readonly aborted: boolean } | undefined;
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

export const HOLDS = { media: 1, file: 2, link: 4, poll: 8 } as const;
/** The request itself is wrong, so the hits of the store would hide a mistake. */
const REFUSALS: readonly number[] = [Code.Invalid, Code.TooLarge, Code.NotFound, Code.Banned];

const holdsOf = ({ has = [] }: SearchOptions): number => has.reduce((bits, what) => bits | HOLDS[what], 0);

/** What a message contains. The header of an encrypted one cannot say it. */
export function holdsIn({ signer, entry, attachments, text, poll }: Message): number {
  if (signer === undefined) return entry.header.holds;
  const others = (/https?:\/\//i.test(text) ? HOLDS.link : 0) | (poll ? HOLDS.poll : 0);
  return attachments.reduce((bits, { type }) => bits | (/^(image|video|audio)\//.test(type) ? HOLDS.media : HOLDS.file), others);
}

const inOrder = (a: SearchHit, b: SearchHit): number => a.rank - b.rank || b.time - a.time;

function hitsOf({ group, entry, change, similar, rank, words }: WireHit): SearchHit[] {
  const messages = messagesOf({ entries: entry ? [entry] : [], changes: change ? [change] : [] });
  return messages.map((message) => ({ ...message, group: groupIdText(group), similar, rank, words }));
}

async function searchStore(store: Store | undefined, query: string, options: SearchOptions, isAnswered: () => boolean): Promise<SearchHit[]> {
  const { group, sender, before = Infinity, after = 0, mentionsMe, limit = 50, page } = options;
  if (store === undefined || page !== undefined || mentionsMe === true) return [];
  const holds = holdsOf(options);
  // No server finds the messages of encrypted conversations.
  const needsAll = group === undefined && store.openEntries !== undefined;
  const isEnough = (): boolean => options.signal?.aborted === true || (isAnswered() && !needsAll);
  if (needsAll) await store.written;
  const found = await store.search(query, { group, limit, isEnough, isAnswered });
  return found
    .filter((message) => (sender ?? message.sender) === message.sender && message.time < before && message.time > after)
    .filter((message) => holds === 0 || (holdsIn(message) & holds) !== 0)
    .map((message) => ({ ...message, similar: false }));
}

async function searchServer(client: Searcher, query: string, options: SearchOptions): Promise<SearchResults> {
  const { group, sender, before = 0, after = 0, mentionsMe = false, limit = 0, page = "" } = options;
  const value = create(SearchSchema, {
    query, limit, mentionsMe, holds: holdsOf(options), beforeMs: BigInt(Math.ceil(before)), afterMs: BigInt(Math.floor(after)),
    group: group === undefined ? new Uint8Array() : groupIdBytes(group),
    sender: sender === undefined ? new Uint8Array() : userIdBytes(sender),
    page: Uint8Array.from(page.match(/../g) ?? [], (pair) => parseInt(pair, 16)),
    utcOffsetMinutes: -new Date().getTimezoneOffset(),
  });
  return client.request({ case: "search", value }, "searchResults");
}

export async function search(client: Searcher, query: string, options: SearchOptions): Promise<SearchPage> {
  // A rare word would take the whole store. Its older part matters only if the server cannot search everywhere.
  let isAnswered = false;
  const [local, answer] = await Promise.all([
    searchStore(client.store, query, options, () => isAnswered).then((hits) => {
      if (hits.length > 0) options.onLocal?.(hits);
      return hits;
    }),
    options.onDevice === true ? undefined : searchServer(client, query, options).then((results) => {
      isAnswered = results.incompleteRegions.length === 0;
      return results;
    }, (thrown: unknown) => {
      isAnswered = options.page !== undefined || thrown instanceof TypeError || REFUSALS.includes(asError(thrown).code);
      if (isAnswered) throw thrown;
      return undefined;
    }),
  ]);
  if (answer === undefined) return { hits: local, next: undefined, incompleteRegions: [], isLocal: true };
  const found = answer.hits.flatMap(hitsOf);
  const next = answer.next.length === 0 ? undefined : hex(answer.next);
  // A later hit of the store would stand before those of the next page. The pages of an encrypted conversation go by time.
  const last = next === undefined ? undefined : found.at(-1);
  const isOnPage = (hit: SearchHit): boolean =>
    last === undefined || (isEncrypted(hit.group) ? options.group === undefined || hit.time > last.time : inOrder(hit, last) < 0);
  const isNew = ({ group, seq }: SearchHit): boolean => !found.some((hit) => hit.group === group && hit.seq === seq);
  const hits = [...local.filter((hit) => isOnPage(hit) && isNew(hit)), ...found].sort(inOrder);
  return { hits, next, incompleteRegions: answer.incompleteRegions, archived: answer.archived, isLocal: false };
}
