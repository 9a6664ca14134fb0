/** What sent and unsent messages have in common. */
import { type ComponentProps, type CSSProperties, type ReactNode, Suspense } from "react";
import { ALL_NAMES, firstWords } from "../composer/mentions.ts";
import { useExcerpts } from "../friends/blocked.tsx";
import { useMessage } from "../group/messages.ts";
import { isLarge } from "../group/size.ts";
import { Markdown } from "../markdown.tsx";
import { useParser } from "../markup.ts";
import { isolated, useMe, useNames, useNamesIn, useSenderNames } from "../names.ts";
import { colorOf } from "../parts/avatar.tsx";
import { Icon } from "../parts/icon.tsx";
import { optionalPart } from "../parts/lazy.ts";
import { clock, moment, t } from "../preferences.ts";
import type { Group, Message } from "../sdk.ts";
import { useActions } from "./actions.ts";
import { pollHeight } from "./rows.ts";

const LoadedPoll = optionalPart(() => import("../polls/poll.tsx"), "PollCard");

/** A placeholder that reserves the space of a card that is still loading. */
export function CardOutline({ height }: { height: number }) {
  return <div className="skeleton" style={{ height, width: 240, maxWidth: "100%" }} />;
}

export function PollCard(props: ComponentProps<typeof LoadedPoll>) {
  return (
    <Suspense fallback={<CardOutline height={pollHeight(props.poll)} />}>
      <LoadedPoll {...props} />
    </Suspense>
  );
}

/** Passes the time to CSS. Bubbles show it in their corner, and leave room for it in the last line. */
export const withTime = (time: number): CSSProperties => ({ "--time": `"${clock(time)}"` }) as CSSProperties;

export function Side({ isContinued, time, children }: { isContinued: boolean; time: number; children: ReactNode }) {
  return (
    <div className="message-side">{isContinued ? <time className="side-time">{clock(time)}</time> : children}</div>
  );
}

export function Head({ id, name, time, isBot = false }: { id: string; name: string; time: number; isBot?: boolean }) {
  return (
    <header className="message-head">
      <span className={`name ink-${colorOf(id)}`} dir="auto">
        {name}
      </span>
      {isBot && <span className="bot-label">{t.bot}</span>}
      <time dateTime={new Date(time).toISOString()} title={moment(time)}>
        {clock(time)}
      </time>
    </header>
  );
}

export function Text({
  group,
  text,
  mentions,
  mentionsAll = false,
  isUnfinished,
}: {
  group: Group;
  text: string;
  mentions: readonly string[];
  mentionsAll?: boolean;
  isUnfinished?: boolean;
}) {
  const me = useMe();
  const known = useNames();
  const nameOf = useNamesIn(group);
  // People may have had another name when the message was written.
  const names = mentions
    .flatMap((user) => [known.known(user) ?? (isLarge(group) ? "" : nameOf(user)), group.members.get(user)?.nick ?? ""])
    .filter((name) => name !== "");
  // In a large group, viewers do not fetch the mentioned users' names, and know few of their nicks.
  const isShown = (user: string): boolean => group.members.has(user) || text.includes(known.known(user) ?? "\0");
  if (isLarge(group) && !mentions.every(isShown)) names.push(...firstWords(text));
  const own = me !== undefined && mentions.includes(me) ? [nameOf(me), group.members.get(me)?.nick ?? ""] : [];
  if (mentionsAll) for (const list of [names, own]) list.push(...ALL_NAMES);
  return (
    <Markdown group={group} text={text} names={names.join("\n")} own={own.join("\n")} isUnfinished={isUnfinished} />
  );
}

/** The message that another one answers. Those that are not loaded come from the server. */
export function Quote({ group, seq, known }: { group: Group; seq: number; known: Message | undefined }) {
  const actions = useActions();
  const senderName = useSenderNames(group);
  const excerptOf = useExcerpts(group.id);
  useParser();
  const message = useMessage(group, known === undefined ? seq : undefined) ?? known;
  return (
    <button
      type="button"
      className={`quote ink-${colorOf(message?.sender ?? "")}`}
      onClick={() => actions.jump(seq)}
      title={t.original}
    >
      <span className="quote-name" dir="auto">
        {message === undefined ? "…" : senderName(message)}
      </span>
      <span className="quote-text" dir="auto">
        {message === undefined ? t.original : excerptOf(message)}
      </span>
    </button>
  );
}

export function Forwarded({ from }: { from: string | undefined }) {
  return (
    <p className="forwarded">
      <Icon name="forward" size={16} />
      <span>{from === undefined ? t.forwarded : t.forwardedFrom(isolated(from))}</span>
    </p>
  );
}
