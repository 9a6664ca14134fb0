/** Completes a message or an edit that waits in the outbox for its emoji, its mentions or its link preview. */
import type { Chat } from "../chat.ts";
import { knownMembers } from "../group/members.ts";
import type { Finisher, Folkmoot, Group, LinkPreview } from "../sdk.ts";
import { emojiCodesIn } from "./emoji_codes.ts";
import { type Picked, removedByEdit } from "./mentions.ts";
import { withinTime } from "./soon.ts";
import { findMentions, type TypedNames, whenOnline } from "./typed_names.ts";

/**
 * Maximum wait for emoji codes to be replaced. The first one on a device loads and indexes all emoji, which takes a
 * slow phone many seconds.
 */
const EMOJI_WAIT_MS = 20_000;

interface Markup {
  readonly written: string;
  /** The text before the user began to edit it. */
  readonly before: string;
}

/** What is still missing. The outbox stores it, so later versions of the app must be able to read it. */
export interface Unfinished {
  /** A text whose emoji or parser had not loaded. */
  readonly markup?: Markup | undefined;
  /** A text with names whose members the server has to find. */
  readonly unchosen?: TypedNames | undefined;
  /** With `unchosen`, in an edit: the message as it was. Only a known name shows that the edit removes its mention. */
  readonly edited?: { readonly text: string; readonly mentions: readonly string[] } | undefined;
  /** In an edit: a text whose link preview had not loaded. */
  readonly linked?: string | undefined;
}

/**
 * Restores the chosen mentions of a message that is back in the composer, so that the names still mean these users, not
 * their namesakes.
 */
export function restorePicked(chat: Chat, group: Group, users: readonly string[]): Picked[] {
  const members = knownMembers(group);
  return users.flatMap((user) =>
    [chat.names.known(user), members.get(user)?.nick].flatMap((nick) => (nick ? [{ user, nick, at: -1 }] : [])),
  );
}

/** Resolves with the final text, or with undefined if the emoji do not load. */
export function tryMarkup(chat: Chat, group: Group, { written, before }: Markup): Promise<string | undefined> {
  const finished = import("./finish_text.ts").then(({ finishText }) => finishText(chat, group, written, before));
  return withinTime(finished, EMOJI_WAIT_MS);
}

export const tryPreview = (client: Folkmoot, text: string): Promise<LinkPreview | undefined> =>
  withinTime(import("../links/previews.ts").then(({ previewIn }) => previewIn(client, text)));

/** Returns the final text. An unknown emoji code is retried until a reachable server was asked for it. */
async function finishMarkup(chat: Chat, open: () => Group, markup: Markup): Promise<string | undefined> {
  const { client } = chat;
  for (;;) {
    const { welcome } = client;
    const text = await tryMarkup(chat, open(), markup);
    if (text !== undefined && emojiCodesIn(text).length === 0) return text;
    // The client may not have noticed yet that its connection is lost.
    await (welcome && client.request({ case: "ping", value: {} }, "pong").catch(() => {}));
    if (welcome !== undefined && client.welcome === welcome) return text;
    await whenOnline(client);
  }
}

/** Computes the missing parts of a message. Waits for a connection if it needs one, as sending does. */
export async function finish(chat: Chat, open: () => Group, unfinished: Unfinished): ReturnType<Finisher> {
  const { markup, unchosen, edited, linked } = unfinished;
  const [text, found] = await Promise.all([
    markup && finishMarkup(chat, open, markup),
    unchosen && findMentions(chat, open, unchosen),
    edited && findMentions(chat, open, { text: edited.text, picked: [], mayMentionAll: false }),
  ]);
  const removed =
    edited &&
    unchosen &&
    found &&
    removedByEdit(edited.text, { ...unchosen, ...found }, restorePicked(chat, open(), edited.mentions));
  const preview = linked === undefined ? undefined : await tryPreview(chat.client, linked);
  return { ...(text !== undefined && { text }), ...found, ...removed, ...(preview && { preview }) };
}
