/** Makes a message of what the user has typed: the same way for sending, editing and scheduling. */
import type { Chat } from "../chat.ts";
import { knownMembers, needsSearch } from "../group/members.ts";
import { isLarge } from "../group/size.ts";
import { withBoldStars } from "../markup.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Group, LinkPreview, Post } from "../sdk.ts";
import { emojiCodesIn } from "./emoji_codes.ts";
import { hasUnknownName, mentionedIn, mentionsEverybody, type Named, type Picked, signsIn } from "./mentions.ts";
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
 * Lets the page know the members whom a text names and the user has not chosen, and resolves with true if the server has
 * answered in time. Undefined if there is nothing to wait for.
 */
export function findUnchosen(
  group: Group,
  text: string,
  picked: readonly Picked[],
): Promise<boolean | undefined> | undefined {
  const signs = signsIn(text).filter((sign) => !picked.some(({ at }) => at === sign));
  if (signs.length === 0 || !isLarge(group) || !needsSearch(group)) return undefined;
  return ifSoon(import("./typed_names.ts").then(({ findTypedNames }) => findTypedNames(group, text, signs)));
}

const namesIn = (chat: Chat, group: Group): Named[] =>
  [...knownMembers(group).values()].flatMap(({ user, nick }) => [
    { user, nick },
    { user, nick: chat.names.known(user) ?? "" },
  ]);

/** Whom a text mentions, among the members whom the page knows now. */
function mentionsIn(
  chat: Chat,
  group: Group,
  { text, picked, mayMentionAll }: Typed,
): Pick<Composed, "mentions" | "mentionsAll"> {
  const members = namesIn(chat, group);
  return {
    mentions: mentionedIn(text, members, picked).slice(0, MENTIONS_MOST),
    mentionsAll: mayMentionAll && mentionsEverybody(text, members, picked),
  };
}

/**
 * Returns the message at once. If its emoji or the parser have to load, or the server has to find the members whom it
 * mentions, `final` resolves with the parts that change, and never rejects. Throws an error for the user.
 */
export function composeNow(
  chat: Chat,
  group: Group,
  typed: Typed,
): { post: Composed; final?: Promise<Partial<Composed>> } {
  const { picked, before } = typed;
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
    ...mentionsIn(chat, group, typed),
  };
  const isTextFinal = isCommand || (bold !== undefined && emojiCodesIn(text).length === 0);
  const search = findUnchosen(group, typed.text, picked)?.then((isAnswered) => {
    if (!isAnswered && hasUnknownName(typed.text, [...namesIn(chat, group), ...picked])) tell(t.nameNotLookedUp);
  });
  if (isTextFinal && search === undefined) return { post };
  const finish = async (): Promise<string> =>
    isTextFinal ? text : (await import("./finish_text.ts")).finishText(chat, group, written, before ?? "");
  const waits = Promise.all([ifSoon(finish(), EMOJI_WAIT_MS), search]);
  return { post, final: waits.then(([finished = text]) => ({ text: finished, ...mentionsIn(chat, group, typed) })) };
}

/** Waits for the emoji, the mentions and the preview. Rejects with an error for the user. */
export async function compose(chat: Chat, group: Group, typed: Typed): Promise<Composed> {
  const now = composeNow(chat, group, typed);
  const post = { ...now.post, ...(await now.final) };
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
