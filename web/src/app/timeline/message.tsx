/** One message, as it stands in a timeline or a thread. */
import { memo, Suspense, useState } from "react";
import { Doubt, UnreadableLine } from "../encryption/lazy_lines.tsx";
import { Collapsed, useCollapses, useExcerpts } from "../friends/blocked.tsx";
import { useMessage } from "../group/messages.ts";
import { Attachments, isSticker } from "../media/attachments.tsx";
import { useMe, useNamesIn, withBotLabel } from "../names.ts";
import { NoteOrText } from "../notes/message_text.tsx";
import { Avatar } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { optionalPart } from "../parts/lazy.ts";
import { anchorOf } from "../parts/toasts.tsx";
import { clock, dayAndTime, short, t } from "../preferences.ts";
import { useFeatures } from "../rights.ts";
import { badge, type Group, type Message } from "../sdk.ts";
import { useActions, useSelection } from "./actions.ts";
import { MessageBody } from "./body.ts";
import { GrowingText } from "./growing_text.tsx";
import { CardOutline, Forwarded, Head, PollCard, Quote, Side, Text, withTime } from "./parts.tsx";
import { ReactionButton } from "./reaction.tsx";
import { Receipt } from "./receipt.tsx";
import { CALL_PX, PACKET_PX } from "./rows.ts";
import { ThreadDraft } from "./thread_drafts.tsx";
import { threadTargets } from "./thread_target.ts";
import { useTouches } from "./touch.ts";

const PacketCard = optionalPart(() => import("../packets/packet.tsx"), "PacketCard");
const CallLine = optionalPart(() => import("../calls/line.tsx"), "CallLine");
const LinkCard = optionalPart(() => import("../links/card.tsx"), "LinkCard");
const StreamLine = optionalPart(() => import("./streamed.tsx"), "StreamLine");

export const QUICK_REACTIONS = ["👍", "❤️", "😂"];

interface MessageProps {
  group: Group;
  message: Message;
  /** It follows another message of the same sender, so it has no name. */
  isContinued: boolean;
  isMarked?: boolean;
  /** The message that this one answers, if it is loaded. */
  quoted: Message | undefined;
  /** It is the last message of this user, and shows who has read it. */
  hasReceipt?: boolean;
  isOnline?: boolean;
  /** In a thread, messages have no way into the thread. */
  inThread?: boolean;
  /** The unread replies in its thread. */
  newReplies?: number | undefined;
  /** One of them mentions or answers this user. */
  hasNewMention?: boolean | undefined;
}

export const MessageRow = memo(function MessageRow(props: MessageProps) {
  const isCollapsed = useCollapses(props.group.id)(props.message.sender) && !props.message.recalled;
  const [isShown, setShown] = useState(false);
  return isCollapsed && !isShown ? <Collapsed onShow={() => setShown(true)} /> : <ShownMessage {...props} />;
});

function ShownMessage(props: MessageProps) {
  const { group, message, isContinued, isMarked = false, quoted, hasReceipt = false, isOnline = false, inThread = false } = props;
  const { seq, sender, text, time, recalled, preview, replyTo, reactions, replies, mentions, thread, alsoInGroup, attachments, forwarded, poll, packet, call, entry, unreadable, signer, streaming } = message;
  const isUnfinished = streaming !== undefined && streaming !== "finished";
  // An edit that only adds or removes the preview of a link has not changed what the sender said.
  const edited = text === entry.text && text.includes("://") ? undefined : message.edited;
  const me = useMe();
  const actions = useActions();
  const isOn = useFeatures(group);
  const [isPointed, setPointed] = useState(false);
  const nick = useNamesIn(group)(sender, message.nick);
  const isOwn = sender === me;
  const isForMe = !recalled && call === undefined && me !== undefined && ((message.mentionsAll && !isOwn) || mentions.includes(me) || (replyTo !== undefined && entry.answers === me));
  const classes = ["message", isOwn && "is-mine", isContinued && "is-continued", isMarked && "is-marked", isForMe && "is-for-me", hasReceipt && "has-receipt"];
  const [firstReactions] = useState(reactions);
  const mayReact = isOn("reactions") && !group.isArchived(seq) && !group.watching;
  const touches = useTouches(message, mayReact, !group.watching);
  const selection = useSelection();
  const isSelected = inThread ? undefined : selection?.has(seq);
  return (
    <article
      className={classes.filter(Boolean).join(" ")} tabIndex={-1} data-seq={seq} aria-label={`${withBotLabel(sender, nick)}, ${clock(time)}`}
      aria-busy={streaming === "writing" || undefined}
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
          className="avatar-button" tabIndex={-1} disabled={!isOn("members")} aria-label={`${t.profile}: ${nick}`}
          onClick={(event) => actions.openProfile(sender, nick, anchorOf(event.currentTarget))}
        >
          <Avatar id={sender} name={nick} online={isOnline} />
        </button>
      </Side>
      <div className="message-main">
        {!isContinued && <Head id={sender} name={nick} time={time} isBot={sender === ""} />}
        {!recalled && <Doubt signer={signer} />}
        {alsoInGroup && thread !== undefined && (inThread ? <p className="forwarded">{t.sentToGroup}</p> : <ThreadOrigin group={group} root={thread} seq={seq} />)}
        {replyTo !== undefined && <Quote group={group} seq={replyTo} known={quoted} />}
        {message.disappears !== undefined && <p className="forwarded is-timer"><Icon name="disappearing" size={16} />{t.disappearsAt(dayAndTime(message.disappears))}</p>}
        {forwarded > 0 && <Forwarded from={message.forwardedFrom} />}
        <Attachments group={group} files={attachments} message={message} asSticker={isSticker(message)} />
        {poll !== undefined && <PollCard group={group} poll={poll} message={message} />}
        {packet !== undefined && <Suspense fallback={<CardOutline height={PACKET_PX} />}><PacketCard group={group} packet={packet} message={message} /></Suspense>}
        {recalled ? <p className="is-recalled">{t.recalled}</p> : unreadable !== undefined ? <UnreadableLine unreadable={unreadable} isOwn={isOwn} /> : call !== undefined ? (
          <Suspense fallback={<CardOutline height={CALL_PX} />}><CallLine group={group} message={message} call={call} fallback={text} /></Suspense>
        ) : (
          <MessageBody group={group.id} message={message} sender={sender} text={text} contentKind={message.contentKind} data={message.data}>
            {!isSticker(message) && (text !== "" || (attachments.length === 0 && poll === undefined && packet === undefined)) && (
              <GrowingText isGrowing={isUnfinished} className={`text${entry.kind === "action" ? " is-action" : ""}${edited === undefined ? "" : " is-edited"}`}>
                {entry.kind === "action" && <span className="actor">{nick} </span>}
                <NoteOrText group={group} message={message}><Text group={group} text={text} mentions={mentions} mentionsAll={message.mentionsAll === true} isUnfinished={isUnfinished} /></NoteOrText>
                {edited !== undefined && <span className="edited">{t.edited}</span>}
              </GrowingText>
            )}
            {preview !== undefined && <Suspense><LinkCard preview={preview} /></Suspense>}
          </MessageBody>
        )}
        {isUnfinished && <Suspense><StreamLine group={group} message={message} /></Suspense>}
        {reactions.length > 0 && isOn("reactions") && (
          <div className="reactions" role="group" aria-label={t.reactions}>
            {reactions.map((reaction) => (
              <ReactionButton
                key={reaction.emoji} group={group} seq={seq} reaction={reaction} onToggle={() => actions.react(message, reaction.emoji)}
                isNew={reaction.count > (firstReactions.find(({ emoji }) => emoji === reaction.emoji)?.count ?? 0)}
              />
            ))}
            {mayReact && <IconButton icon="smile" size={16} label={t.moreReactions} className="reaction" onClick={(event) => actions.openReactions(message, anchorOf(event.currentTarget))} />}
          </div>
        )}
        {!inThread && replies > 0 && <ThreadLink group={group} message={message} unread={props.newReplies ?? 0} hasMention={props.hasNewMention === true} />}
        {!inThread && <ThreadDraft group={group} root={seq} />}
      </div>
      {hasReceipt && <Receipt group={group} seq={seq} />}
      {isPointed && !recalled && unreadable === undefined && isSelected === undefined && (
        <div className="message-tools" role="toolbar" aria-label={t.actions}>
          {mayReact && QUICK_REACTIONS.slice(0, 2).map((emoji) => (
            <button key={emoji} className="icon-button" tabIndex={-1} aria-label={`${t.react} ${emoji}`} onClick={() => actions.react(message, emoji)}>{emoji}</button>
          ))}
          {mayReact && <IconButton icon="smile" tabIndex={-1} label={t.react} onClick={(event) => actions.openReactions(message, anchorOf(event.currentTarget))} />}
          {!group.watching && (!inThread || isOn("threads")) && <IconButton icon="reply" tabIndex={-1} label={t.reply} onClick={() => actions.reply(message)} />}
          {!inThread && isOn("threads") && <IconButton icon="thread" tabIndex={-1} label={t.replyInThread} onClick={() => actions.openThread(message.thread ?? seq)} />}
          <IconButton icon="more" tabIndex={-1} label={t.more} onClick={(event) => actions.openMenu(message, anchorOf(event.currentTarget))} />
        </div>
      )}
    </article>
  );
}

/** Leads from a first message to its replies. */
function ThreadLink({ group, message: { seq, replies, repliers, lastReply }, unread, hasMention }: { group: Group; message: Message; unread: number; hasMention: boolean }) {
  const actions = useActions();
  const nameOf = useNamesIn(group);
  const latest = lastReply === undefined ? undefined : group.view.get(lastReply);
  return (
    <button className="thread-link" onClick={() => actions.openThread(seq)}>
      {repliers.length === 0 ? <Icon name="thread" size={16} />
        : <span className="faces">{repliers.map((user) => <Avatar key={user} id={user} name={nameOf(user)} size={22} />)}</span>}
      {t.replies(replies)}
      {unread > 0 && <span className="badge" role="img" aria-label={t.newReplies(unread)}>{hasMention && "@ "}{badge(unread)}</span>}
      {latest !== undefined && <span className="quiet">{t.lastReply(short(latest.time))}</span>}
    </button>
  );
}

/** Leads from a reply that is also in the group to its thread. */
function ThreadOrigin({ group, root, seq }: { group: Group; root: number; seq: number }) {
  const actions = useActions();
  const first = useMessage(group, root);
  const excerptOf = useExcerpts(group.id);
  const open = (): void => {
    threadTargets.set({ group: group.id, root, seq });
    actions.openThread(root);
  };
  return (
    <button className="forwarded thread-origin" onClick={open}>
      <Icon name="thread" size={16} /><span>{t.repliedInThread}{first !== undefined && <>: <bdi>{excerptOf(first)}</bdi></>}</span>
    </button>
  );
}
