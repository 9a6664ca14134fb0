/** Completes what the user is writing: names after an @, emoji after a colon, and commands after a slash. */
import { useEffect, useState, type ReactNode } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon } from "../parts/icon.tsx";
import { useFoundMembers } from "../people/members.ts";
import { t } from "../preferences.ts";
import { isEncrypted, type Group, type SlashCommand } from "../sdk.ts";
import { withOwnEmoji } from "../stickers/emoji.tsx";
import { emojiWordAt } from "./emoji_codes.ts";
import { ALL_NAMES, mentionAt, type Named } from "./mentions.ts";

export interface Suggestion {
  readonly key: string;
  readonly picture: ReactNode;
  readonly text: string;
  readonly hint?: string;
  /** What replaces the text from `start` to the caret. */
  readonly insert: string;
  readonly start: number;
  readonly member?: Named;
}

const MEMBERS_SHOWN = 6;
const EMOJI_SHOWN = 6;
const COMMANDS_SHOWN = 8;

/** `members` is undefined until the search has begun. */
function useMembers(group: Group, prefix: string | undefined, me: string | undefined) {
  const { names } = useChat();
  const { members, isPending } = useFoundMembers(group, prefix, MEMBERS_SHOWN + 1);
  const found = members?.filter(({ user }) => user !== me && !names.isDisabled(user, false));
  // A pushed face does not tell who is disabled, so this asks for the few that show.
  return { members: found?.slice(0, MEMBERS_SHOWN).filter(({ user }) => !names.isDisabled(user)), isPending };
}

/** Until the emoji of this word are there, the result has those of the one before. */
function useEmoji(word: string | undefined) {
  const [found, setFound] = useState<{ word: string; emoji: readonly { unicode: string; name: string }[] }>();
  useEffect(() => {
    if (word === undefined) return;
    let isCurrent = true;
    void import("./picker.ts").then(({ findEmoji }) => findEmoji(t.language, word)).catch(() => []).then((emoji) => isCurrent && setFound({ word, emoji }));
    return () => void (isCurrent = false);
  }, [word]);
  return { found: found?.emoji.slice(0, EMOJI_SHOWN) ?? [], isStale: found?.word !== word };
}

/** The emoji of the group and of the user that contain the word, each with the group that has its picture. */
function useOwnEmoji(group: Group, word: string | undefined): readonly { name: string; group: Group }[] {
  const chat = useChat();
  const find = async () => (word === undefined || isEncrypted(group.id) ? [] : (await import("../stickers/share.ts")).findOwnEmoji(chat, group, word));
  // Until the answer for this word is there, that for the one before is.
  const found = useLoaded(find, word).value ?? [];
  return found.filter(({ name }) => name.includes(word?.toLowerCase() ?? "")).slice(0, EMOJI_SHOWN);
}

/** The commands of the group's bots, if the text begins with a slash and the caret follows the first word. Undefined while they load. */
function useCommands(group: Group, text: string, caret: number): readonly SlashCommand[] | undefined {
  const [commands, setCommands] = useState<readonly SlashCommand[]>();
  const word = /^\/([\p{L}\p{N}_-]*)$/u.exec(text.slice(0, caret))?.[1]?.toLowerCase();
  const isCommand = word !== undefined && !isEncrypted(group.id);
  useEffect(() => {
    if (!isCommand) return;
    let isCurrent = true;
    void group.commands().then((all) => isCurrent && setCommands(all), () => setCommands((known) => known ?? []));
    return () => void (isCurrent = false);
  }, [group, isCommand]);
  return !isCommand ? [] : commands?.filter(({ name }) => name.startsWith(word)).slice(0, COMMANDS_SHOWN);
}

export interface Suggested {
  readonly list: readonly Suggestion[];
  /** The list has nothing for this text yet, but may get something. */
  readonly isPending: boolean;
}

export function useSuggestions(group: Group, text: string, caret: number, me: string | undefined, mayMentionAll: boolean): Suggested {
  const mention = mentionAt(text, caret);
  const { members, isPending } = useMembers(group, mention?.prefix, me);
  const emoji = emojiWordAt(text, caret);
  const { found, isStale } = useEmoji(emoji?.word);
  const ownEmoji = useOwnEmoji(group, emoji?.word);
  const commands = useCommands(group, text, caret);
  const offersAll = mayMentionAll && mention !== undefined && ALL_NAMES.some((name) => name.startsWith(mention.prefix.toLowerCase()));
  if (commands?.length) {
    const list = commands.map(({ name, hint, bot }) => (
      { key: `${bot}/${name}`, picture: <Avatar id={bot} name={bot} size={28} />, text: `/${name}`, hint, insert: `/${name} `, start: 0 }
    ));
    return { list, isPending: false };
  }
  if (mention !== undefined && members !== undefined && (members.length > 0 || offersAll)) {
    const picture = <span className="emoji-picture"><Icon name="announcement" /></span>;
    const all = offersAll ? [{ key: "all", picture, text: `@${t.all}`, hint: t.allHelp, insert: `@${t.all} `, start: mention.start }] : [];
    // It comes last, so that Enter after a bare @ never notifies everybody.
    const list = members.map(({ user, name, hint }): Suggestion => ({
      key: user, picture: <Avatar id={user} name={name} size={28} />, text: name, hint,
      insert: `@${name} `, start: mention.start, member: { user, nick: name },
    })).concat(all);
    return { list, isPending: false };
  }
  if (emoji === undefined) return { list: [], isPending: isPending || commands === undefined };
  const list = [...ownEmoji.map((one) => ({ ...one, unicode: `:${one.name}:` })), ...found.map((one) => ({ ...one, group }))].map(({ unicode, name, group: from }) => (
    { key: unicode, picture: <span className="emoji-picture">{withOwnEmoji(from, unicode)}</span>, text: name, insert: `${unicode} `, start: emoji.start }
  ));
  // Custom emoji come first, so they need not wait for the others, whose first load can take many seconds.
  return { list, isPending: isStale && ownEmoji.length === 0 };
}

export function Suggestions({ list, chosen, onPick }: { list: readonly Suggestion[]; chosen: number; onPick: (one: Suggestion) => void }) {
  return (
    <div className="suggestions" role="listbox" id="suggestions" aria-label={t.suggestions}>
      {list.map((one, at) => (
        <div
          key={one.key} id={`suggestion-${at}`} role="option" aria-selected={at === chosen} className="suggestion"
          onPointerDown={(event) => { event.preventDefault(); onPick(one); }}
        >
          {one.picture}<span dir="auto">{one.text}</span>{one.hint !== undefined && <small className="quiet" dir="auto">{one.hint}</small>}
        </div>
      ))}
    </div>
  );
}
