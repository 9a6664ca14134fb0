/**
 * Turns what the user has typed into Markdown that all clients render the same. This module loads only when a text
 * needs it.
 */
import type { Chat } from "../chat.ts";
import { starsToBold } from "../markup_parser.ts";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { shareOwnEmoji } from "../stickers/share.ts";
import { emojiCodesIn, replaceEmojiCodes } from "./emoji_codes.ts";
import { withinTime } from "./soon.ts";

const CODES_MOST = 50;

/**
 * Returns the final Markdown for `typed`. In an edit, `before` is the previous text, whose stars and emoji codes keep
 * their meaning.
 */
export async function finishText(chat: Chat, group: Group, typed: string, before: string): Promise<string> {
  const text = starsToBold(typed, before);
  const names = emojiCodesIn(text)
    .filter((name) => !before.includes(`:${name}:`))
    .slice(0, CODES_MOST);
  if (names.length === 0) return text;
  const [own, { emojiNamed }] = await Promise.all([
    withinTime(shareOwnEmoji(chat, group, names)),
    import("./picker.ts"),
  ]);
  const usual = names.filter((name) => !own?.has(name));
  const found = await Promise.all(usual.map((name) => emojiNamed(t.language, name).catch(() => undefined)));
  return replaceEmojiCodes(text, (name) => found[usual.indexOf(name)]);
}
