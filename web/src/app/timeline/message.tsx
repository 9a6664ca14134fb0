/** One message, as it stands in a timeline or a thread. */
import { memo, Suspense, useState, type CSSProperties, type ReactNode } from "react";
import { ALL_NAMES } from "../composer/mentions.ts";
import { useChat } from "../chat.ts";
import { Collapsed, useIsCollapsed, whyNotSent } from "../friends/blocked.tsx";
import { useEvents, useLoaded } from "../hooks.ts";
import { Markdown } from "../markdown.tsx";
import { plain, useParser } from "../markup.ts";
import { Attachments, isSticker } from "../media/attachments.tsx";
import { WaitingContent } from "../media/chosen.tsx";
import { inWords } from "../media/files.ts";
import type { Waiting } from "../media/uploads.ts";
import { useMe, useNames, useNamesIn, useSenderNames, withBotLabel } from "../names.ts";
import { NoteOrText } from "../notes/message_text.tsx";
import { PacketCard } from "../packets/packet.tsx";
import { Avatar, colorOf } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { Icon, type IconName } from "../parts/icon.tsx";
import { optionalPart } from "../parts/lazy.ts";
import { anchorOf } from "../parts/popover.tsx";
import { PollCard } from "../polls/poll.tsx";
import { clock, dayAndTime, moment, short, t } from "../preferences.ts";
import { pollOf, type Entry, type Group, type Message, type Outgoing } from "../sdk.ts";
import { useActions, useSelection } from "./actions.ts";
import { ReactionButton } from "./reaction.tsx";
import { receiversOf } from "./readers.ts";
import { useTouches } from "./touch.ts";

const LinkCard = optionalPart(() => import("../links/card.tsx"), "LinkCard");

export const QUICK_REACTIONS = ["👍", "❤️", "😂"];

/** The number of readers is shown if there are more than these. */
const MANY = 20;

/** Bubbles show the time in their corner, and leave room for it in the last line. */
const withTime = (time: number): CSSProperties => ({ "--time": `"${clock(time)}"` }) as CSSProperties;

interface MessageProps {
  group: Group;
  message: Message;
  /** It follows another message of the same sender, so it has no name. */
  isContinued: boolean;
  isMarked?: boolean;
  /** The message that this one answers, if it is loaded. */
  quoted: Message | undefined;
  /** How many others have read it; only for messages of this user. */
  readers?: number | undefined;
  isOnline?: boolean;
  /** In a thread, messages have no way into the thread. */
  inThread?: boolean;
  /** The unread replies in its thread. */
  newReplies?: number | undefined;
}

export const MessageRow = memo(function MessageRow(props: MessageProps) {
  const isCollapsed = useIsCollapsed(props.group, props.message.sender);
  const [isShown, setShown] = useState(false);
  return isCollapsed && !isShown ? <Collapsed onShow={() => setShown(true)} /> : <ShownMessage {...props} />;
});

function ShownMessage(props: MessageProps) {
  const { group, message, isContinued, isMarked = false, quoted, readers, isOnline = false, inThread = false } = props;
  const { seq, sender, text, time, recalled, preview, replyTo, reactions, replies, lastReply, attachments, forwarded, poll, packet, entry } = message;
  // An edit that only adds or removes the preview of a link has not changed what the sender said.
  const edited = text === entry.text && text.includes("://") ? undefined : message.edited;
  const me = useMe();
  const actions = useActions();
  const [isPointed, setPointed] = useState(false);
  const nick = useNamesIn(group)(sender, message.nick);
  const isOwn = sender === me;
  const isForMe = !recalled && me !== undefined && ((entry.mentionsAll && !isOwn) || entry.mentions.includes(me));
  const classes = ["message", isOwn && "is-mine", isContinued && "is-continued", isMarked && "is-marked", isForMe && "is-for-me"];
  const touches = useTouches(message);
  const selection = useSelection();
  const isSelected = inThread ? undefined : selection?.has(seq);
  return (
    <article
      className={classes.filter(Boolean).join(" ")} tabIndex={-1} data-seq={seq} aria-label={`${withBotLabel(sender, nick)}, ${clock(time)}`}
      onPointerEnter={(event) => event.pointerType === "mouse" && setPointed(true)} onPointerLeave={() => setPointed(false)}
      // A tap gives the focus too, but phones have the menu instead of the toolbar.
      onFocus={(event) => event.target.matches(":focus-visible") && setPointed(true)}
      onBlur={(event) => !event.currentTarget.contains(event.relatedTarget) && setPointed(false)}
      style={withTime(time)} {...(isSelected === undefined && touches)}
      onKeyDown={(event) => {
        if (event.key !== "Enter" || event.target !== event.currentTarget) return;
        event.preventDefault();
        if (isSelected === undefined) actions.openMenu(message, anchorOf(event.currentTarget));
        else actions.select?.(message);
      }}
    >
      {isSelected !== undefined && (
        <label className="select-message"><input type="checkbox" checked={isSelected} aria-label={t.select} onChange={() => actions.select?.(message)} /></label>
      )}
      <Side isContinued={isContinued} time={time}>
        <button
          className="avatar-button" tabIndex={-1} aria-label={`${t.profile}: ${nick}`}
          onClick={(event) => actions.openProfile(sender, nick, anchorOf(event.currentTarget))}
        >
          <Avatar id={sender} name={nick} online={isOnline} />
        </button>
      </Side>
      <div className="message-main">
        {!isContinued && <Head id={sender} name={nick} time={time} isBot={sender === ""} />}
        {replyTo !== undefined && <Quote group={group} seq={replyTo} known={quoted} />}
        {message.disappears !== undefined && <p className="forwarded is-timer"><Icon name="clock" size={16} />{t.disappearsAt(dayAndTime(message.disappears))}</p>}
        {forwarded > 0 && <Forwarded />}
        <Attachments group={group} files={attachments} message={message} asSticker={isSticker(message)} />
        {poll !== undefined && <PollCard group={group} poll={poll} message={message} />}
        {packet !== undefined && <PacketCard group={group} packet={packet} message={message} />}
        {recalled ? <p className="is-recalled">{t.recalled}</p> : !isSticker(message) && (text !== "" || (attachments.length === 0 && poll === undefined && packet === undefined)) && (
          <div className={`text${entry.kind === "action" ? " is-action" : ""}${edited === undefined ? "" : " is-edited"}`}>
            {entry.kind === "action" && <span className="actor">{nick} </span>}
            <NoteOrText group={group} message={message}><Text group={group} text={text} mentions={entry.mentions} mentionsAll={entry.mentionsAll} /></NoteOrText>
            {edited !== undefined && <span className="edited">{t.edited}</span>}
          </div>
        )}
        {preview !== undefined && <Suspense><LinkCard preview={preview} /></Suspense>}
        {reactions.length > 0 && (
          <div className="reactions" role="group" aria-label={t.reactions}>
            {reactions.map((reaction) => (
              <ReactionButton key={reaction.emoji} group={group} seq={seq} reaction={reaction} onToggle={() => actions.react(message, reaction.emoji)} />
            ))}
            <IconButton icon="smile" size={16} label={t.moreReactions} className="reaction" onClick={(event) => actions.openReactions(message, anchorOf(event.currentTarget))} />
          </div>
        )}
        {!inThread && replies > 0 && (
          <button className="thread-link" onClick={() => actions.openThread(seq)}>
            <Icon name="thread" size={16} />{t.replies(replies)}
            {props.newReplies !== undefined && <span className="badge" role="img" aria-label={t.newReplies(props.newReplies)}>{props.newReplies}</span>}
            <LastReply group={group} seq={lastReply} />
          </button>
        )}
      </div>
      {isOwn && !recalled && (readers ? <Status icon="checks" label={t.readBy(readers)} isGood count={readers} /> : <Unread group={group} seq={seq} />)}
      {isPointed && !recalled && isSelected === undefined && (
        <div className="message-tools" role="toolbar" aria-label={t.actions}>
          {QUICK_REACTIONS.slice(0, 2).map((emoji) => (
            <button key={emoji} className="icon-button" tabIndex={-1} aria-label={`${t.react} ${emoji}`} onClick={() => actions.react(message, emoji)}>{emoji}</button>
          ))}
          <IconButton icon="smile" tabIndex={-1} label={t.react} onClick={(event) => actions.openReactions(message, anchorOf(event.currentTarget))} />
          <IconButton icon="reply" tabIndex={-1} label={t.reply} onClick={() => actions.reply(message)} />
          {!inThread && <IconButton icon="thread" tabIndex={-1} label={t.replyInThread} onClick={() => actions.openThread(message.thread ?? seq)} />}
          <IconButton icon="more" tabIndex={-1} label={t.more} onClick={(event) => actions.openMenu(message, anchorOf(event.currentTarget))} />
        </div>
      )}
    </article>
  );
}

function Side({ isContinued, time, children }: { isContinued: boolean; time: number; children: ReactNode }) {
  return <div className="message-side">{isContinued ? <time className="side-time">{clock(time)}</time> : children}</div>;
}

function Head({ id, name, time, isBot = false }: { id: string; name: string; time: number; isBot?: boolean }) {
  return (
    <header className="message-head">
      <span className={`name ink-${colorOf(id)}`} dir="auto">{name}</span>
      {isBot && <span className="bot-label">{t.bot}</span>}
      <time dateTime={new Date(time).toISOString()} title={moment(time)}>{clock(time)}</time>
    </header>
  );
}

function Text({ group, text, mentions, mentionsAll = false }: { group: Group; text: string; mentions: readonly string[]; mentionsAll?: boolean }) {
  const me = useMe();
  const known = useNames();
  const nameOf = useNamesIn(group);
  // People may have had another name when the message was written.
  const names = mentions.flatMap((user) => [known.known(user) ?? nameOf(user), group.members.get(user)?.nick ?? ""]).filter((name) => name !== "");
  const own = me !== undefined && mentions.includes(me) ? [nameOf(me), group.members.get(me)?.nick ?? ""] : [];
  if (mentionsAll) for (const list of [names, own]) list.push(...ALL_NAMES);
  return <Markdown group={group} text={text} names={names.join("\n")} own={own.join("\n")} />;
}

function Status({ icon, label, isGood = false, count = 0 }: { icon: IconName; label: string; isGood?: boolean; count?: number }) {
  return <span className={isGood ? "status is-good" : "status"} role="img" aria-label={label} title={label}>{count > MANY && count.toLocaleString()}<Icon name={icon} size={16} /></span>;
}

/** The ticks of a message that nobody has read: one when the server has it, and two when it has reached a device. */
function Unread({ group, seq }: { group: Group; seq: number }) {
  useEvents(group, "cursors");
  const reached = useNames().hasReceipts && group.delivered.size > 0 ? receiversOf(group, seq, true).length : 0;
  return reached === 0 ? <Status icon="check" label={t.sent} /> : <Status icon="checks" label={t.deliveredTo(reached)} />;
}

/** The message that another one answers. Those that are not loaded come from the server. */
function Quote({ group, seq, known }: { group: Group; seq: number; known: Message | undefined }) {
  const actions = useActions();
  const senderName = useSenderNames(group);
  useParser();
  const { value } = useLoaded(async () => known ?? group.message(seq), known ?? seq);
  const message = known ?? value;
  return (
    <button className={`quote ink-${colorOf(message?.sender ?? "")}`} onClick={() => actions.jump(seq)} title={t.original}>
      <span className="quote-name" dir="auto">{message === undefined ? "…" : senderName(message)}</span>
      <span className="quote-text" dir="auto">{message === undefined ? t.original : message.recalled ? t.recalled : plain(inWords(message))}</span>
    </button>
  );
}

function Forwarded() {
  return <p className="forwarded"><Icon name="forward" size={16} />{t.forwarded}</p>;
}

function LastReply({ group, seq }: { group: Group; seq: number | undefined }) {
  const message = seq === undefined ? undefined : group.view.get(seq);
  return message === undefined ? null : <span className="quiet">{t.lastReply(short(message.time))}</span>;
}

/** A message that is not in the log yet. */
export function OutgoingRow({ group, outgoing, time, isContinued, quoted }: {
  group: Group; outgoing: Outgoing; time: number; isContinued: boolean; quoted: Message | undefined;
}) {
  const me = useMe() ?? "";
  const nick = useNamesIn(group)(me, t.you);
  const { state, text, mentions, replyTo, attachments, forwarded, poll, error } = outgoing;
  const isFailed = state === "failed";
  return (
    <article style={withTime(time)} className={`message is-mine is-pending${isContinued ? " is-continued" : ""}${isFailed ? " is-failed" : ""}`} tabIndex={-1} aria-label={`${nick}, ${isFailed ? t.failed : t.waiting}`}>
      <Side isContinued={isContinued} time={time}><Avatar id={me} name={nick} /></Side>
      <div className="message-main">
        {!isContinued && <Head id={me} name={nick} time={time} />}
        {replyTo !== undefined && <Quote group={group} seq={replyTo} known={quoted} />}
        {forwarded > 0 && <Forwarded />}
        <Attachments group={group} files={attachments} asSticker={isSticker(outgoing)} />
        {poll !== undefined && <PollCard group={group} poll={pollOf(poll)} />}
        {text !== "" && !isSticker(outgoing) && <div className="text"><Text group={group} text={text} mentions={mentions} /></div>}
        {state === "sending" && outgoing.delayedBy?.message.includes("short of disk space") === true && (
          <p className="failure" role="status"><Icon name="alert" size={16} />{t.shortOfDisk}</p>
        )}
        {isFailed && (
          <p className="failure">
            <Icon name="alert" size={16} />{t.failedWhy(whyNotSent(group, error))}
            <button className="link-button" onClick={() => group.retry(outgoing)}>{t.retry}</button>
            <button className="link-button" onClick={() => group.discard(outgoing)}>{t.discard}</button>
          </p>
        )}
      </div>
      {!isFailed && (state === "accepted" ? <Status icon="check" label={t.accepted} />
        : state === "committed" ? <Status icon="check" label={t.sent} /> : <Status icon="clock" label={t.waiting} />)}
    </article>
  );
}

/** A message of somebody else that is not in the log yet. */
export function TentativeRow({ group, entry, isContinued }: { group: Group; entry: Entry; isContinued: boolean }) {
  const { sender, text, time, mentions } = entry;
  const nick = useNamesIn(group)(sender, entry.nick);
  return (
    <article style={withTime(time)} className={`message is-pending${isContinued ? " is-continued" : ""}`} tabIndex={-1} aria-label={`${nick}, ${t.tentative}`}>
      <Side isContinued={isContinued} time={time}><Avatar id={sender} name={nick} /></Side>
      <div className="message-main">
        {!isContinued && <Head id={sender} name={nick} time={time} isBot={sender === ""} />}
        <div className="text"><Text group={group} text={text} mentions={mentions} /></div>
      </div>
      <Status icon="clock" label={t.tentative} />
    </article>
  );
}

/** A message whose files are still on their way to the server. */
export function WaitingRow({ group, waiting, isContinued, quoted }: {
  group: Group; waiting: Waiting; isContinued: boolean; quoted: Message | undefined;
}) {
  const { uploads } = useChat();
  const me = useMe() ?? "";
  const nick = useNamesIn(group)(me, t.you);
  const { post: { text = "", mentions = [], replyTo }, time, isFailed, isKept } = waiting;
  return (
    <article style={withTime(time)} className={`message is-mine is-pending${isContinued ? " is-continued" : ""}`} tabIndex={-1} aria-label={`${nick}, ${isFailed ? t.failed : t.waiting}`}>
      <Side isContinued={isContinued} time={time}><Avatar id={me} name={nick} /></Side>
      <div className="message-main">
        {!isContinued && <Head id={me} name={nick} time={time} />}
        {replyTo !== undefined && <Quote group={group} seq={replyTo} known={quoted} />}
        <WaitingContent group={group} waiting={waiting} />
        {text !== "" && <div className="text"><Text group={group} text={text} mentions={mentions} /></div>}
        {isKept === false && !isFailed && <small role="status">{t.stayHere}</small>}
        {isFailed && (
          <p className="failure">
            <Icon name="alert" size={16} />{t.failed}
            <button className="link-button" onClick={() => uploads.retry(waiting)}>{t.retry}</button>
            <button className="link-button" onClick={() => uploads.discard(waiting)}>{t.discard}</button>
          </p>
        )}
      </div>
      {!isFailed && <Status icon="clock" label={t.waiting} />}
    </article>
  );
}
