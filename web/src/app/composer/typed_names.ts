/** Finds the members whose names the user has typed or pasted, without choosing them. The page may know only a few. */
import { fullJitter } from "../../../../client-sdk/web/src/backoff.ts";
import { findMembers, knownMembers, needsSearch } from "../group/members.ts";
import { isInsideWord } from "../matching.ts";
import type { NameCache } from "../name_cache.ts";
import { type Folkmoot, type FolkmootError, type Group, isDirect } from "../sdk.ts";
import { mentionedIn, mentionsEverybody, NAME_MOST, type Picked, signsIn } from "./mentions.ts";

export const MENTIONS_MOST = 64;
/** Maximum number of search requests for each typed name. */
const REQUESTS_MOST = 6;

/** The inputs that determine whom a message mentions. The outbox stores them with a message that waits to be sent. */
export interface TypedNames {
  readonly text: string;
  readonly picked: readonly Picked[];
  readonly mayMentionAll: boolean;
}

export interface Mentions {
  readonly mentions: readonly string[];
  readonly mentionsAll: boolean;
}

/** The names that can follow the @ at this position, the shortest first. */
export function possibleNames(text: string, sign: number): string[] {
  const signs = [...(/^(?!\s)[^\n@＠]*/.exec(text.slice(sign + 1))?.[0] ?? "")];
  return signs
    .slice(0, NAME_MOST)
    .flatMap((last, at) =>
      /\s/.test(last) || isInsideWord(last, signs[at + 1]) ? [] : [signs.slice(0, at + 1).join("")],
    );
}

/** For each mention that needs a search, its possible names. */
export function namesToFind(group: Group, text: string, picked: readonly Picked[]): string[][] {
  if (!needsSearch(group) || isDirect(group.id)) return [];
  return signsIn(text)
    .filter((sign) => !picked.some(({ at }) => at === sign))
    .slice(0, MENTIONS_MOST)
    .map((sign) => possibleNames(text, sign).slice(0, REQUESTS_MOST))
    .filter(({ length }) => length > 0);
}

/**
 * Searches for the members whom a text may mention, so that `knownMembers` has them. Rejects only if a retry can help.
 * A retry skips the prefixes in `answered`, because the server may never allow all searches at once.
 */
export async function searchTypedNames(
  group: Group,
  text: string,
  picked: readonly Picked[],
  answered = new Map<string, { readonly group: Group; readonly isAll: boolean }>(),
): Promise<void> {
  // A longer name is asked for only if too many nicks begin with the shorter one.
  const find = async (names: readonly string[]): Promise<void> => {
    try {
      for (const prefix of names) {
        if (answered.get(prefix)?.group !== group) {
          answered.set(prefix, { group, isAll: (await findMembers(group, { prefix })).next === undefined });
        }
        if (answered.get(prefix)?.isAll) return;
      }
    } catch (error) {
      if ((error as FolkmootError).temporary) throw error;
    }
  };
  await Promise.all(namesToFind(group, text, picked).map(find));
}

/** Whom a text mentions, among the members whom the page knows now. */
export function mentionsIn(names: NameCache, group: Group, { text, picked, mayMentionAll }: TypedNames): Mentions {
  const members = [...knownMembers(group).values()].flatMap(({ user, nick }) => [
    { user, nick },
    { user, nick: names.known(user) ?? "" },
  ]);
  return {
    mentions: mentionedIn(text, members, picked).slice(0, MENTIONS_MOST),
    mentionsAll: mayMentionAll && mentionsEverybody(text, members, picked),
  };
}

/** Resolves when the client is online, and never if the client has stopped. */
export async function whenOnline(client: Folkmoot): Promise<void> {
  if (client.state === "online") return;
  await new Promise((resolve) => {
    const stop = client.on("welcome", () => resolve(stop()));
  });
}

/**
 * Resolves the mentions of a text, and retries until the server answers: the message could not be sent earlier anyway.
 */
export async function findMentions(
  { client, names }: { readonly client: Folkmoot; readonly names: NameCache },
  open: () => Group,
  typed: TypedNames,
): Promise<Mentions> {
  const answered = new Map();
  for (let attempt = 0; ; attempt++) {
    await whenOnline(client);
    const group = open();
    try {
      await searchTypedNames(group, typed.text, typed.picked, answered);
      // A client that is stopping fails its requests permanently. That is no result, because the next visit can still
      // ask.
      if (client.state === "online") return mentionsIn(names, group, typed);
    } catch {
      await new Promise((resolve) => setTimeout(resolve, fullJitter(attempt)));
    }
  }
}
