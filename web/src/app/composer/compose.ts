/** Makes a message of what the user has typed: the same way for sending, editing and scheduling. */
import type { Chat } from "../chat.ts";
import { withBoldStars } from "../markup.ts";
import { t } from "../preferences.ts";
import type { Group, LinkPreview, Message, Post } from "../sdk.ts";
import { emojiCodesIn } from "./emoji_codes.ts";
import { removedByEdit } from "./mentions.ts";
import { mentionsIn, namesToFind, searchTypedNames, type TypedNames } from "./typed_names.ts";
import { restorePicked, tryMarkup, tryPreview, type Unfinished } from "./unfinished.ts";

/** Maximum size of a text in bytes: the servers' limit, minus room for the rest of the message. */
const TEXT_MOST = 60_000;

export interface Typed extends TypedNames {
  /** The text before the user began to edit it. */
  readonly before: string | undefined;
  /** The link preview. `true` means that the user wants one, but it has not loaded yet. */
  readonly preview: LinkPreview | boolean;
}

export type Composed = Post & { readonly text: string; readonly mentions: readonly string[] };

const unlessEmpty = (unfinished: Unfinished): Unfinished | undefined =>
  Object.values(unfinished).some((part) => part !== undefined) ? unfinished : undefined;

/** Builds the message without waiting. `unfinished` says what it still lacks. Errors are worded for the user. */
export function composeNow(
  chat: Chat,
  group: Group,
  typed: Typed,
): { post: Composed; unfinished: Unfinished | undefined } {
  const { picked, mayMentionAll, before } = typed;
  const action = before === undefined && /^\s*\/me \s*\S/.test(typed.text);
  const written = typed.text.trim().slice(action ? "/me ".length : 0);
  // A bot gets its command as it was typed.
  const isCommand = /^\/\w+(?:\s|$)/.test(written);
  const bold = isCommand ? written : withBoldStars(written, before ?? "");
  const text = bold ?? written;
  if (new TextEncoder().encode(text).length > TEXT_MOST) throw new RangeError(t.tooLong);
  const post = {
    text,
    action,
    preview: typeof typed.preview === "boolean" ? undefined : typed.preview,
    ...mentionsIn(chat.names, group, typed),
  };
  const isTextFinal = isCommand || (bold !== undefined && emojiCodesIn(text).length === 0);
  const needsNames = namesToFind(group, typed.text, picked).length > 0;
  const unchosen = needsNames ? { text: typed.text, picked, mayMentionAll } : undefined;
  const markup = isTextFinal ? undefined : { written, before: before ?? "" };
  return { post, unfinished: unlessEmpty({ markup, unchosen }) };
}

/** Puts an edit into the outbox without waiting, unless it changes nothing. Throws like `composeNow`. */
export function queueEdit(chat: Chat, group: Group, message: Message, typed: Typed): Promise<number> | undefined {
  const { post, unfinished } = composeNow(chat, group, typed);
  const { text, mentions, preview = null } = post;
  if (text === message.text && preview?.url === message.preview?.url) return undefined;
  const needsNames = unfinished?.unchosen !== undefined || namesToFind(group, message.text, []).length > 0;
  const names = needsNames && {
    unchosen: { text: typed.text, picked: typed.picked, mayMentionAll: typed.mayMentionAll },
    edited: { text: message.text, mentions: message.mentions },
  };
  return group.editText(message.seq, text, {
    ...{ preview, mentions, ...removedByEdit(message.text, post, restorePicked(chat, group, message.mentions)) },
    unfinished: unlessEmpty({ ...unfinished, ...names, linked: typed.preview === true ? text : undefined }),
  });
}

/** Builds a message to schedule, and waits for its emoji, mentions and link preview. Errors are worded for the user. */
export async function compose(chat: Chat, group: Group, typed: Typed): Promise<Composed> {
  const now = composeNow(chat, group, typed);
  const markup = now.unfinished?.markup;
  const [text = now.post.text] = await Promise.all([
    markup && tryMarkup(chat, group, markup),
    searchTypedNames(group, typed.text, typed.picked),
  ]);
  const post = { ...now.post, text, ...mentionsIn(chat.names, group, typed) };
  return typed.preview === true ? { ...post, preview: await tryPreview(chat.client, text) } : post;
}
