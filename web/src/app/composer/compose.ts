/** Makes a message of what the user has typed: the same way for sending, editing and scheduling. */
import type { Chat } from "../chat.ts";
import { t } from "../preferences.ts";
import type { Group, LinkPreview, Post } from "../sdk.ts";
import { mentionedIn, mentionsEverybody, type Picked } from "./mentions.ts";

/** Largest text in bytes: the limit of the servers, with room for the rest of the message. */
const TEXT_MOST = 60_000;
export const MENTIONS_MOST = 64;
/** Longest time that a message waits for its emoji, or for its preview. */
const WAIT_MOST_MS = 3_000;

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

/** Undefined if the work fails or takes long. */
const ifSoon = <T>(work: Promise<T>): Promise<T | undefined> =>
  Promise.race([work.catch(() => undefined), new Promise<undefined>((resolve) => setTimeout(resolve, WAIT_MOST_MS))]);

/** Rejects with an error for the user. */
export async function compose(chat: Chat, group: Group, typed: Typed): Promise<Composed> {
  const { picked, before } = typed;
  const action = before === undefined && /^\s*\/me \s*\S/.test(typed.text);
  let text = typed.text.trim().slice(action ? "/me ".length : 0);
  // A bot gets its command as it was typed.
  if (/\*|:\S+:/.test(text) && !/^\/\w+(?:\s|$)/.test(text)) {
    const finished = import("./finish_text.ts").then(({ finishText }) => finishText(chat, group, text, before ?? ""));
    text = (await ifSoon(finished)) ?? text;
  }
  if (new TextEncoder().encode(text).length > TEXT_MOST) throw new RangeError(t.tooLong);
  const preview =
    typed.preview === true
      ? await ifSoon(import("../links/previews.ts").then(({ previewIn }) => previewIn(chat.client, text)))
      : typed.preview || undefined;
  const members = [...group.members.values()].flatMap(({ user, nick }) => [
    { user, nick },
    { user, nick: chat.names.known(user) ?? "" },
  ]);
  return {
    text,
    action,
    preview,
    mentions: mentionedIn(typed.text, members, picked).slice(0, MENTIONS_MOST),
    mentionsAll: typed.mayMentionAll && mentionsEverybody(typed.text, members, picked),
  };
}

/** The mentions of a message that is in the composer again: their names still mean these users, and no namesakes. */
export const pickedAgain = (chat: Chat, group: Group, users: readonly string[]): Picked[] =>
  users.flatMap((user) =>
    [chat.names.known(user), group.members.get(user)?.nick].flatMap((nick) => (nick ? [{ user, nick, at: -1 }] : [])),
  );
