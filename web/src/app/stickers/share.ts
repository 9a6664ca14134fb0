/**
 * Copies stickers and emoji between conversations. The user's own ones are stored in the group of their saved messages.
 * A file belongs to one group, so each group gets a copy. Encrypted conversations have none, because the server would
 * see them.
 */
import type { Chat } from "../chat.ts";
import { emojiCodesIn } from "../composer/emoji_codes.ts";
import { findNotesToSelf, findOrCreate } from "../own/to_self.tsx";
import { tell, tellFailure } from "../parts/popover.tsx";
import { reason } from "../preferences.ts";
import { type Group, isEncrypted, type Message } from "../sdk.ts";
import { copySticker, type Sticker } from "../sdk_extras.ts";
import { type KnownStickers, stickersOf } from "./known.ts";
import { words } from "./texts.ts";

/** Maximum number of custom emoji that are copied for one message. */
const SHARED_MOST = 20;

/**
 * The id of the saved-messages group if this page has just created it. The list of conversations learns of it a moment
 * later.
 */
const made = new WeakMap<Chat, string>();

/** The user's own stickers and emoji; undefined if the user has no group of saved messages yet. */
export async function ownStickers(chat: Chat): Promise<KnownStickers | undefined> {
  const id = (await findNotesToSelf(chat)) ?? made.get(chat);
  const group = id === undefined ? undefined : await chat.ready(id);
  return group === undefined || group.lost !== undefined ? undefined : stickersOf(chat.client, group);
}

/** Like `ownStickers`, but creates the group of saved messages if it is missing. */
export async function makeOwnStickers(chat: Chat): Promise<KnownStickers> {
  const found = await ownStickers(chat);
  if (found !== undefined) return found;
  const id = await findOrCreate(chat);
  made.set(chat, id);
  return stickersOf(chat.client, await chat.ready(id));
}

const emojiIn = (all: readonly Sticker[], names: readonly string[]): Sticker[] =>
  all.filter(({ isEmoji, name }) => isEmoji && names.includes(name));

/**
 * Copies emoji to a group, where everybody can then see and use them. If the group already has a name, its picture
 * stays.
 */
export async function shareEmoji(from: KnownStickers, to: KnownStickers, names: readonly string[]): Promise<void> {
  const wanted = emojiIn(await from.list(), names).slice(0, SHARED_MOST);
  if (wanted.length === 0 || from === to) return;
  await to.refresh();
  for (const emoji of wanted.filter(({ name }) => !to.all?.some((one) => one.name === name))) {
    await to.requests.add(await copySticker(emoji, from.group, to.group));
  }
  await to.refresh();
}

/** Makes the user's own emoji with these names work in a group. Returns the names that the group then has. Never rejects. */
export async function shareOwnEmoji(chat: Chat, group: Group, names: readonly string[]): Promise<ReadonlySet<string>> {
  if (isEncrypted(group.id)) return new Set();
  const here = stickersOf(chat.client, group);
  const known = (): Set<string> => new Set(emojiIn(here.all ?? [], names).map(({ name }) => name));
  await here.list().catch(() => {});
  const own = known().size < names.length ? await ownStickers(chat).catch(() => undefined) : undefined;
  await (own && shareEmoji(own, here, names))?.catch((error: unknown) => {
    if (emojiIn(own?.all ?? [], names).length > 0) tell(words().notShared(reason(error)));
  });
  return known();
}

/**
 * Copies the emoji of a forwarded text to the target groups. Never rejects: after a failure, the emoji show as their
 * names.
 */
export async function shareEmojiIn(chat: Chat, text: string, from: Group, to: readonly Group[]): Promise<void> {
  const names = emojiCodesIn(text);
  if (names.length === 0 || isEncrypted(from.id)) return;
  const source = stickersOf(chat.client, from);
  const targets = to.filter(({ id }) => !isEncrypted(id));
  await Promise.allSettled(targets.map((group) => shareEmoji(source, stickersOf(chat.client, group), names)));
}

/** Adds the sticker of a message to the user's own ones, and tells the result. */
export async function keepSticker(chat: Chat, group: Group, { text, attachments: [file] }: Message): Promise<void> {
  if (file === undefined) return;
  try {
    const own = await makeOwnStickers(chat);
    await own.refresh();
    const all = own.all ?? [];
    const stem = /^:([\p{Ll}\p{Lo}\p{N}_-]{1,14})/u.exec(text)?.[1] ?? "sticker";
    if (!all.some((one) => !one.isEmoji && one.name.startsWith(stem) && one.file.size === file.size)) {
      let name = stem;
      for (let number = 2; all.some((one) => one.name === name); number++) name = `${stem}_${number}`;
      await own.requests.add(await copySticker({ name, isEmoji: false, file }, group, own.group));
      await own.refresh();
    }
    tell(words().kept);
  } catch (error) {
    tellFailure(error);
  }
}

/** The emoji of the group and of the user whose names contain this word. */
export async function findOwnEmoji(
  chat: Chat,
  group: Group,
  word: string,
): Promise<readonly { name: string; group: Group }[]> {
  const found = new Map<string, { name: string; group: Group }>();
  for (const stickers of [stickersOf(chat.client, group), await ownStickers(chat).catch(() => undefined)]) {
    if (stickers === undefined) continue;
    for (const { isEmoji, name } of await stickers.list()) {
      if (isEmoji && name.includes(word.toLowerCase()) && !found.has(name))
        found.set(name, { name, group: stickers.group });
    }
  }
  return [...found.values()];
}
