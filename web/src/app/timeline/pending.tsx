/** Messages that are not in the log yet. */
import { type ReactNode, Suspense, useState } from "react";
import { useChat } from "../chat.ts";
import { hasComposer } from "../composer/returned.ts";
import { Doubt } from "../encryption/lazy_lines.tsx";
import { whyNotSent } from "../friends/blocked.tsx";
import { TOUCH } from "../hooks.ts";
import { Attachments, isSticker } from "../media/attachments.tsx";
import { useMe, useNamesIn } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyPart, optionalPart } from "../parts/lazy.ts";
import { type Anchor, anchorOf, pointOf } from "../parts/toasts.tsx";
import { reason, t } from "../preferences.ts";
import { Code, type Entry, type Group, LocalCode, type Message, type NewPoll, type Outgoing, pollOf } from "../sdk.ts";
import { knownRefusal } from "../texts/refusals.ts";
import { MessageBody } from "./body.ts";
import { Forwarded, Head, PollCard, Quote, Side, Text, withTime } from "./parts.tsx";
import { Status } from "./receipt.tsx";
import { isOnContent, isTapOnContent } from "./touch.ts";
import { fitsComposer, postOf, takeBack } from "./unsent.ts";

const PendingMenu = lazyPart(() => import("./pending_menu.tsx"), "PendingMenu");
const NewPollDialog = lazyPart(() => import("../polls/new_poll.tsx"), "NewPollDialog");
const UnsentPacket = optionalPart(() => import("../packets/packet.tsx"), "UnsentPacket");
const WaitingContent = optionalPart(() => import("../media/progress.tsx"), "WaitingContent");

interface RowProps {
  group: Group;
  isContinued: boolean;
  quoted: Message | undefined;
}

/** A pending message of this user. Until a server has it, it can be cancelled in its menu. */
function OwnRow({
  group,
  isContinued,
  quoted,
  time,
  replyTo,
  unsent,
  status,
  children,
}: RowProps & {
  time: number;
  replyTo: number | undefined;
  unsent: Outgoing;
  status: "sending" | "accepted" | "committed" | "failed";
  children: ReactNode;
}) {
  const me = useMe() ?? "";
  const nick = useNamesIn(group)(me, t.you);
  const [menu, setMenu] = useState<Anchor>();
  const isFailed = status === "failed";
  return (
    <>
      {menu !== undefined && (
        <Suspense>
          <PendingMenu group={group} unsent={unsent} anchor={menu} onClose={() => setMenu(undefined)} />
        </Suspense>
      )}
      <article
        style={withTime(time)}
        className={`message is-mine is-pending${isContinued ? " is-continued" : ""}${isFailed ? " is-failed" : ""}`}
        tabIndex={-1}
        aria-label={`${nick}, ${isFailed ? t.failed : t.waiting}`}
        onClick={(event) => !isTapOnContent(event) && matchMedia(TOUCH).matches && setMenu(pointOf(event))}
        onContextMenu={(event) => {
          if (isOnContent(event)) return;
          event.preventDefault();
          setMenu(pointOf(event));
        }}
        onKeyDown={(event) => {
          if (event.key !== "Enter" || event.target !== event.currentTarget) return;
          event.preventDefault();
          setMenu(anchorOf(event.currentTarget));
        }}
      >
        <Side isContinued={isContinued} time={time}>
          <Avatar id={me} name={nick} />
        </Side>
        <div className="message-main">
          {!isContinued && <Head id={me} name={nick} time={time} />}
          {replyTo !== undefined && <Quote group={group} seq={replyTo} known={quoted} />}
          {children}
        </div>
        {status === "sending" ? (
          <button
            type="button"
            className="status"
            aria-label={t.waiting}
            title={t.waiting}
            aria-haspopup="menu"
            onClick={(event) => setMenu(anchorOf(event.currentTarget))}
          >
            <Icon name="waiting" size={16} />
            <span>{t.waiting} …</span>
          </button>
        ) : (
          !isFailed && <Status icon="check" label={status === "accepted" ? t.accepted : t.sent} />
        )}
      </article>
    </>
  );
}

interface FailureProps {
  text: string;
  onEdit?: (() => void) | undefined;
  onRetry: () => void;
  onDiscard: () => void;
}

function Failure({ text, onEdit, onRetry, onDiscard }: FailureProps) {
  return (
    <p className="failure">
      <span role="alert">
        <Icon name="alert" size={16} /> {text}
      </span>
      {onEdit !== undefined && <Button label={t.edit} look="link" onClick={onEdit} />}
      <Button label={t.retry} look="link" onClick={onRetry} />
      <Button label={t.discard} look="link" onClick={onDiscard} />
    </p>
  );
}

/** The text for why a message is delayed. Undefined if such a delay usually ends within moments. */
function whyDelayed({ state, delayedBy }: Outgoing): string | undefined {
  if (state !== "sending" || delayedBy === undefined) return undefined;
  if (delayedBy.reason?.name === "disk_short") return t.shortOfDisk;
  // Somebody may have to act first, as the bar above the composer says.
  if (delayedBy.code === LocalCode.Encryption) return `${reason(delayedBy)} ${t.waitsUntilThen}`;
  const why = knownRefusal(delayedBy.reason, t);
  return why && `${why} ${t.goesOutLater}`;
}

function whyFailed(group: Group, { error, files, packet }: Outgoing): string {
  if (packet !== undefined && error?.code === Code.TooLarge) return t.notEnoughMoney;
  return (files && t.fileErrors[error?.name ?? ""]) ?? whyNotSent(group, error);
}

export function OutgoingRow({ outgoing, time, ...row }: RowProps & { outgoing: Outgoing; time: number }) {
  const { group } = row;
  const chat = useChat();
  const { state, text, mentions, replyTo, attachments, forwarded, forwardedFrom, poll, packet } = outgoing;
  const [editsPoll, setEditsPoll] = useState(false);
  const delay = whyDelayed(outgoing);
  const mayEdit = hasComposer(group, outgoing.thread) && (poll !== undefined || fitsComposer(outgoing));
  const edit = (): void => {
    if (poll !== undefined) setEditsPoll(true);
    else if (hasComposer(group, outgoing.thread)) {
      group.discard(outgoing);
      takeBack(chat, group, outgoing);
    }
  };
  const replacePoll = (changed: NewPoll): void => {
    group.post({ ...postOf(outgoing), poll: changed });
    group.discard(outgoing);
  };
  return (
    <>
      {editsPoll && (
        <Suspense>
          <NewPollDialog
            place={`${group.id} refused ${outgoing.key}`}
            initial={poll}
            onPost={replacePoll}
            onClose={() => setEditsPoll(false)}
          />
        </Suspense>
      )}
      <OwnRow {...row} time={time} replyTo={replyTo} unsent={outgoing} status={state}>
        {forwarded > 0 && <Forwarded from={forwardedFrom} />}
        <Suspense>
          {(outgoing.files !== undefined || outgoing.isHeldUp) && <WaitingContent group={group} outgoing={outgoing} />}
          {packet !== undefined && <UnsentPacket packet={packet} />}
        </Suspense>
        <Attachments group={group} files={attachments} asSticker={isSticker(outgoing)} />
        {poll !== undefined && <PollCard group={group} poll={pollOf(poll)} />}
        {text !== "" && !isSticker(outgoing) && (
          <MessageBody
            group={group.id}
            text={text}
            sender={group.me ?? ""}
            contentKind={outgoing.contentKind}
            data={outgoing.data}
          >
            <div className="text">
              <Text group={group} text={text} mentions={mentions} />
            </div>
          </MessageBody>
        )}
        {delay !== undefined && (
          <p className="failure" role="status">
            <span>
              <Icon name="alert" size={16} /> {delay}
            </span>
          </p>
        )}
        {state === "failed" && (
          <Failure
            text={
              outgoing.error?.name === "outcome_unknown"
                ? reason(outgoing.error)
                : t.failedWhy(whyFailed(group, outgoing))
            }
            onEdit={mayEdit ? edit : undefined}
            onRetry={() => group.retry(outgoing)}
            onDiscard={() => group.discard(outgoing)}
          />
        )}
      </OwnRow>
    </>
  );
}

/** A tentative message of somebody else, shown while the group's home region is unreachable. */
export function TentativeRow({ group, entry, isContinued }: { group: Group; entry: Entry; isContinued: boolean }) {
  const { sender, text, time, mentions } = entry;
  const nick = useNamesIn(group)(sender, entry.nick);
  return (
    <article
      style={withTime(time)}
      className={`message is-pending is-tentative${isContinued ? " is-continued" : ""}`}
      tabIndex={-1}
      aria-label={`${nick}, ${t.tentative}`}
    >
      <Side isContinued={isContinued} time={time}>
        <Avatar id={sender} name={nick} />
      </Side>
      <div className="message-main">
        {!isContinued && <Head id={sender} name={nick} time={time} isBot={sender === ""} />}
        <Doubt signer={entry.signer} />
        <MessageBody group={group.id} text={text} sender={sender} contentKind={entry.contentKind} data={entry.data}>
          <div className="text">
            <Text group={group} text={text} mentions={mentions} />
          </div>
        </MessageBody>
      </div>
      <Status icon="waiting" label={t.tentative} />
    </article>
  );
}
