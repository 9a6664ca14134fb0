/** Makes a message of what the user has typed: the same way for sending, editing and scheduling. */
import type { Chat } from "../chat.ts";
import { knownMembers } from "../group/members.ts";
import { withBoldStars } from "../markup.ts";
import { t } from "../preferences.ts";
import type { Group, LinkPreview, Post } from "../sdk.ts";
import { emojiCodesIn } from "./emoji_codes.ts";
import type { Picked } from "./mentions.ts";
import { ifSoon } from "./soon.ts";
import { findMentions, findUnchosen, mentionsIn, namesToFind, type TypedNames } from "./typed_names.ts";

/** Maximum size of a text in bytes: the servers' limit, minus room for the rest of the message. */
const TEXT_MOST = 60_000;
/**
 * Maximum wait for emoji codes to be replaced. The first one on a device loads and indexes all emoji, which takes a
 * slow phone many seconds.
 */
const EMOJI_WAIT_MS = 20_000;

export interface Typed extends TypedNames {
  /** The text before the user began to edit it. */
  readonly before: string | undefined;
  /** The link preview. `true` means that the user wants one, but it has not loaded yet. */
  readonly preview: LinkPreview | boolean;
}

export type Composed = Post & { readonly text: string; readonly mentions: readonly string[] };

/**
 * Builds the message without waiting. If its emoji or the parser have to load, `finalText` resolves with its text, and
 * never rejects. If `unchosen` is set, the server must still be asked for the mentioned members. Errors that it throws
 * are worded for the user.
 */
export function composeNow(
  chat: Chat,
  group: Group,
  typed: Typed,
): { post: Composed; finalText?: Promise<string>; unchosen: TypedNames | undefined } {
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
  if (isTextFinal) return { post, unchosen };
  const finished = import("./finish_text.ts").then(({ finishText }) => finishText(chat, group, written, before ?? ""));
  return { post, unchosen, finalText: ifSoon(finished, EMOJI_WAIT_MS).then((final) => final ?? text) };
}

/** Builds the message, and waits for its emoji, mentions and link preview. Errors are worded for the user. */
export async function compose(chat: Chat, group: Group, typed: Typed): Promise<Composed> {
  const now = composeNow(chat, group, typed);
  // An edit waits for a connection, and so does the search for the members that it mentions.
  const search =
    typed.before === undefined
      ? findUnchosen(group, typed.text, typed.picked)
      : now.unchosen && findMentions(chat, () => group, now.unchosen);
  const [text = now.post.text] = await Promise.all([now.finalText, search]);
  const post = { ...now.post, text, ...mentionsIn(chat.names, group, typed) };
  if (typed.preview !== true) return post;
  const preview = await ifSoon(
    import("../links/previews.ts").then(({ previewIn }) => previewIn(chat.client, post.text)),
  );
  return { ...post, preview };
}

/**
 * Restores the chosen mentions of a message that is back in the composer, so that the names still mean these users, not
 * their namesakes.
 */
export function pickedAgain(chat: Chat, group: Group, users: readonly string[]): Picked[] {
  const members = knownMembers(group);
  return users.flatMap((user) =>
    [chat.names.known(user), members.get(user)?.nick].flatMap((nick) => (nick ? [{ user, nick, at: -1 }] : [])),
  );
}
