/** Answers a search in one encrypted conversation: it reads the log backwards, so the words stay on the device. */
import { create } from "@bufbuild/protobuf";
import { readEntry } from "../entry.ts";
import { Code, FolkmootError, refusalError } from "../errors.ts";
import {
  type Search,
  type SearchHit,
  SearchHitSchema,
  type SearchResults,
  SearchResultsSchema,
} from "../gen/folkmoot/v1/search_pb.ts";
import { groupIdText, userIdText } from "../ids.ts";
import { LARGE_PAGE, MESSAGES_AT_ONCE, PAGE_MESSAGES } from "../limits.ts";
import { messagesOf } from "../messages.ts";
import { findIn, parseQuery, searchForm, tokens, unquoted } from "../search.ts";
import { HOLDS, holdsIn } from "../search_pages.ts";
import { type Message, messageOf } from "../view.ts";
import type { Found } from "../words/query.ts";
import { fetchEntries, headerOf } from "./entries.ts";
import { ask, type Context, needSession } from "./host.ts";
import type { Opener } from "./opener.ts";

/** Maximum number of log pages that are read for one page of hits. */
const LOG_PAGES = 4;
const DAY_MS = 86_400_000;

type Test = (message: Message) => boolean;

/** Returns a function that says how a message matches the search, if it does. */
function parse(search: Search, me: string): (message: Message) => Found | undefined {
  const words: string[] = [];
  const tests: Test[] = [];
  let { holds, mentionsMe } = search;
  for (const word of tokens(searchForm(search.query))) {
    const [, filter, quoted = ""] = /^(from|has|before|after):(.+)$/.exec(word) ?? [];
    const value = unquoted(quoted);
    const day = Date.parse(`${value}T00:00:00`);
    if (word === "mentions:me") mentionsMe = true;
    else if (filter === "from")
      tests.push(({ nick, sender }) => (value === "me" ? sender === me : searchForm(nick).includes(value)));
    else if (filter === "has" && Object.hasOwn(HOLDS, value)) holds |= HOLDS[value as keyof typeof HOLDS];
    else if (filter === "before" && day >= 0) tests.push(({ time }) => time < day);
    else if (filter === "after" && day >= 0) tests.push(({ time }) => time >= day + DAY_MS);
    else words.push(word);
  }
  if (holds !== 0) tests.push((message) => (holdsIn(message) & holds) !== 0);
  if (mentionsMe) tests.push(({ mentions }) => mentions.includes(me));
  if (search.sender.length > 0) tests.push(({ sender }) => sender === userIdText(search.sender));
  tests.push(({ time }) => time > search.afterMs && time < (search.beforeMs || Infinity));
  tests.push(({ signer, recalled }) => signer !== undefined && !recalled);
  const query = parseQuery(words.join(" "));
  if (query.isEmpty && words.length > 0) return () => undefined;
  return (message) => {
    if (!tests.every((test) => test(message))) return undefined;
    return query.isEmpty ? { rank: 0, words: [] } : findIn(message, query);
  };
}

export async function searchLog(context: Context, opener: Opener, search: Search): Promise<SearchResults> {
  const group = groupIdText(search.group);
  const find = parse(search, userIdText(needSession(context).welcome.user));
  const limit = Math.min(search.limit || PAGE_MESSAGES, MESSAGES_AT_ONCE);
  let before = Number(new TextDecoder().decode(search.page));
  if (!Number.isSafeInteger(before) || before < 0)
    throw refusalError(Code.Invalid, "page: must be `next` of the previous page");
  const hits: SearchHit[] = [];
  for (let pages = 0; pages < LOG_PAGES && hits.length < limit && before !== 1; pages++) {
    const value = { group: search.group, before: BigInt(before), limit: LARGE_PAGE, backward: true };
    const page = await ask(context, { case: "history", value }, "log");
    await opener.open(group, page.entries);
    const entries = page.entries.map(readEntry);
    if (entries.some(({ unreadable }) => unreadable && unreadable.next !== "ask_sender"))
      throw FolkmootError.of(Code.Unavailable);
    before = entries[0]?.seq ?? 1;
    // A message is found at its latest version, and so only once.
    const candidates = entries.filter((entry) => entry.kind === "edit" || find(messageOf(entry))).reverse();
    const current = await fetchEntries(
      context,
      group,
      candidates.map(({ header }) => header.target || header.seq),
    );
    await opener.open(group, [...current.entries, ...current.changes]);
    const originals = new Map(current.entries.map((entry) => [headerOf(entry).seq, entry]));
    const changes = new Map(current.changes.map((entry) => [headerOf(entry).target, entry]));
    for (const { seq, header } of candidates) {
      const [entry, change] = [originals, changes].map((bySeq) => bySeq.get(header.target || header.seq));
      const [message] = messagesOf({ entries: entry ? [entry] : [], changes: change ? [change] : [] });
      const found = message && find(message);
      if (!message || !found || (message.edited ?? message.seq) !== seq || context.host.hides(group, message.seq))
        continue;
      if (hits.push(create(SearchHitSchema, { group: search.group, entry, change, ...found })) < limit) continue;
      before = seq;
      break;
    }
  }
  return create(SearchResultsSchema, { hits, next: new TextEncoder().encode(before > 1 ? `${before}` : "") });
}
