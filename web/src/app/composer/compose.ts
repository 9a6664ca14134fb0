/** Makes a message of what the user has typed: the same way for sending, editing and scheduling. */
import type { Chat } from "../chat.ts";
import { withBoldStars } from "../markup.ts";
import { t } from "../preferences.ts";
import type { Group, LinkPreview, Post } from "../sdk.ts";
import { emojiCodesIn } from "./emoji_codes.ts";
import { mentionedIn, mentionsEverybody, type Picked } from "./mentions.ts";
import { ifSoon } from "./soon.ts";

/** Largest text in bytes: the limit of the servers, with room for the rest of the message. */
const TEXT_MOST = 60_000;
export const MENTIONS_MOST = 64;
/** The first emoji code on a device loads and indexes all emoji, which takes a slow phone many seconds. */
const EMOJI_WAIT_MS = 20_000;

export interface Typed {
  readonly text: string;
  readonly picked: readonly Picked[];
  readonly mayMentionAll: boolean;
  /** The text before the user began to edit it. */
  readonly before: string | undefined;
  /** True: the user wants one, and it is not there yet. */
  readonly preview: LinkPreview | boolean;
}

export type Composed = Post & { readonly text: string; readonly mentions: readonly string[] };

/**
 * Returns the message at once. If its emoji or the parser have to load, `finalText` resolves with the text to send, and
 * never rejects. Throws an error for the user.
 */
export function composeNow(chat: Chat, group: Group, typed: Typed): { post: Composed; finalText?: Promise<string> } {
  const { picked, before } = typed;
  const action = before === undefined && /^\s*\/me \s*\S/.test(typed.text);
  const written = typed.text.trim().slice(action ? "/me ".length : 0);
  // A bot gets its command as it was typed.
  const isCommand = /^\/\w+(?:\s|$)/.test(written);
  const bold = isCommand ? written : withBoldStars(written, before ?? "");
  const text = bold ?? written;
  if (new TextEncoder().encode(text).length > TEXT_MOST) throw new RangeError(t.tooLong);
  const members = [...group.members.values()].flatMap(({ user, nick }) => [
    { user, nick },
    { user, nick: chat.names.known(user) ?? "" },
  ]);
  const post = {
    text,
    action,
    preview: typeof typed.preview === "boolean" ? undefined : typed.preview,
    mentions: mentionedIn(typed.text, members, picked).slice(0, MENTIONS_MOST),
    mentionsAll: typed.mayMentionAll && mentionsEverybody(typed.text, members, picked),
  };
  if (isCommand || (bold !== undefined && emojiCodesIn(text).length === 0)) return { post };
  const finished = import("./finish_text.ts").then(({ finishText }) => finishText(chat, group, written, before ?? ""));
  return { post, finalText: ifSoon(finished, EMOJI_WAIT_MS).then((final) => final ?? text) };
}

/** Waits for the emoji and the preview. Rejects with an error for the user. */
export async function compose(chat: Chat, group: Group, typed: Typed): Promise<Composed> {
  const { post, finalText } = composeNow(chat, group, typed);
  const text = (await finalText) ?? post.text;
  if (typed.preview !== true) return { ...post, text };
  const preview = await ifSoon(import("../links/previews.ts").then(({ previewIn }) => previewIn(chat.client, text)));
  return { ...post, text, preview };
}

/** The mentions of a message that is in the composer again: their names still mean these users, and no namesakes. */
export const pickedAgain = (chat: Chat, group: Group, users: readonly string[]): Picked[] =>
  users.flatMap((user) =>
    [chat.names.known(user), group.members.get(user)?.nick].flatMap((nick) => (nick ? [{ user, nick, at: -1 }] : [])),
  );
