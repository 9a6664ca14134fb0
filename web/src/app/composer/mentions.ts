/** The mentions in a text: the one that the user is writing, and whom the finished ones mean. */
import { isInsideWord } from "../matching.ts";

export const NAME_MOST = 64;

/** A user with one of their names. */
export interface Named {
  readonly user: string;
  readonly nick: string;
}

/** A member whom the user has chosen from the suggestions. */
export interface Picked extends Named {
  /** The position of the @ in the text; -1 after the user has deleted or moved the mention. */
  readonly at: number;
}

/** Matches the signs that can begin a mention. Source code is matched first, so that nothing inside it counts. */
const SIGNS = /(?:^|\n) *(```|~~~)[^`\n]*\n[\s\S]*?(?:\1|$)|(`+)(?!`)(?:(?!\n\n)[\s\S])*?[^`]\2(?!`)|([@＠])/g;

/** The positions of the signs that begin a mention, but not of those in mail addresses or code. Chinese keyboards write ＠. */
export const signsIn = (text: string): number[] =>
  [...text.matchAll(SIGNS)].flatMap(({ index, 3: sign }) => (sign === undefined || isInsideWord(text[index - 1], "a") ? [] : index));

/** The name that the user is writing: what stands between an @ and the caret. */
export function mentionAt(text: string, caret: number): { start: number; prefix: string } | undefined {
  const start = signsIn(text.slice(0, caret)).at(-1);
  if (start === undefined) return undefined;
  const prefix = text.slice(start + 1, caret);
  return prefix.length > NAME_MOST || /^\s|[\n@＠]|\s\s/.test(prefix) ? undefined : { start, prefix };
}

/** The first word after each @: what a text shows of mentioned people whose names are unknown. */
export const firstWords = (text: string): string[] => signsIn(text).flatMap((at) => /^[\p{L}\p{N}_-]+/u.exec(text.slice(at + 1))?.[0] ?? []);

/** Moves the mentions with their text. `caret` stands behind what has changed. */
export function afterEdit(picked: readonly Picked[], before: string, after: string, caret: number): Picked[] {
  const shorter = Math.min(before.length, after.length);
  let [sameStart, sameEnd] = [0, 0];
  while (sameEnd < Math.min(shorter, after.length - caret) && before.at(-1 - sameEnd) === after.at(-1 - sameEnd)) sameEnd++;
  while (sameStart < shorter - sameEnd && before[sameStart] === after[sameStart]) sameStart++;
  return picked.map((mention) => {
    if (mention.at < sameStart) return mention;
    return { ...mention, at: mention.at >= before.length - sameEnd ? mention.at + after.length - before.length : -1 };
  });
}

/** The users whom a text mentions. A name that the user has typed without choosing means all members who have it. */
export function mentionedIn(text: string, members: readonly Named[], picked: readonly Picked[]): string[] {
  const users = signsIn(text).flatMap((at) => {
    const isHere = ({ nick }: Named): boolean => {
      const end = at + 1 + nick.length;
      // `@ann` is no mention of Ann in `@annabel` or `@ann_b`.
      return nick !== "" && text.slice(at + 1, end).toLowerCase() === nick.toLowerCase() && !isInsideWord(nick.at(-1), text[end]?.replace("_", "a"));
    };
    const chosen = picked.filter(isHere);
    const exact = chosen.findLast((mention) => mention.at === at);
    if (exact !== undefined) return [exact.user];
    // `@Ann Lee` is no mention of Ann.
    const named = [...members.filter(isHere), ...chosen];
    const longest = Math.max(...named.map(({ nick }) => nick.length));
    const earlier = chosen.findLast(({ nick }) => nick.length === longest);
    return earlier === undefined ? named.filter(({ nick }) => nick.length === longest).map(({ user }) => user) : [earlier.user];
  });
  return [...new Set(users)];
}

/** The names with which an admin mentions all members, in each language of the app. */
export const ALL_NAMES = ["all", "所有人"];

/** Whether a text mentions all members. A member with a longer name, such as `@All Stars`, comes first. */
export const mentionsEverybody = (text: string, members: readonly Named[], picked: readonly Picked[]): boolean =>
  mentionedIn(text, [...members, ...ALL_NAMES.map((nick) => ({ user: "", nick }))], picked).includes("");

/** The mentions that an edit takes out of a text. One that the text did not show under a name in `named` stays. */
export function removedByEdit(before: string, after: { text: string; mentions: readonly string[] }, named: readonly Named[]) {
  return {
    removedMentions: mentionedIn(before, named, []).filter((user) => !after.mentions.includes(user)),
    removesMentionOfAll: mentionsEverybody(before, named, []) && !mentionsEverybody(after.text, named, []),
  };
}
