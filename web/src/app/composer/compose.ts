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

/** Largest text in bytes: the limit of the servers, with room for the rest of the message. */
const TEXT_MOST = 60_000;
/** The first emoji code on a device loads and indexes all emoji, which takes a slow phone many seconds. */
const EMOJI_WAIT_MS = 20_000;

export interface Typed extends TypedNames {
  /** The text before the user began to edit it. */
  readonly before: string | undefined;
  /** True: the user wants one, and it is not there yet. */
  readonly preview: LinkPreview | boolean;
}

export type Composed = Post & { readonly text: string; readonly mentions: readonly string[] };

/**
 * Returns the message at once. If its emoji or the parser have to load, `finalText` resolves with its text, and never
 * rejects. With `unchosen`, the server has to find the members whom it mentions. Throws an error for the user.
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

/** Waits for the emoji, the mentions and the preview. Rejects with an error for the user. */
export async function compose(chat: Chat, group: Group, typed: Typed): Promise<Composed> {
  const now = composeNow(chat, group, typed);
  // An edit waits for a connection, and so does its search.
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

/** The mentions of a message that is in the composer again: their names still mean these users, and no namesakes. */
export function pickedAgain(chat: Chat, group: Group, users: readonly string[]): Picked[] {
  const members = knownMembers(group);
  return users.flatMap((user) =>
    [chat.names.known(user), members.get(user)?.nick].flatMap((nick) => (nick ? [{ user, nick, at: -1 }] : [])),
  );
}
