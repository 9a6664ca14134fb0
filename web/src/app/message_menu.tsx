/** Everything that the user can do with a message. */
import { Suspense } from "react";
import { useChat } from "./chat.ts";
import { EmojiPopover } from "./composer/emoji.tsx";
import { isInTime, useRole, useSettings } from "./group/live.ts";
import { PHONE, useMedia } from "./hooks.ts";
import { useHost } from "./host.ts";
import { isSticker } from "./media/attachments.tsx";
import { useMe } from "./names.ts";
import { attempt } from "./parts/attempt.ts";
import { IconButton } from "./parts/button.tsx";
import { lazyPart } from "./parts/lazy.ts";
import { Confirm, copy, Dialog, Menu, tellFailure, type Anchor, type MenuItem } from "./parts/popover.tsx";
import { t } from "./preferences.ts";
import { useFeatures, useRights } from "./rights.ts";
import { isEncrypted, Role, type Group, type Message } from "./sdk.ts";
import { useActions } from "./timeline/actions.ts";
import { Lifted } from "./timeline/lifted.tsx";
import { QUICK_REACTIONS } from "./timeline/message.tsx";

// Loaded when somebody opens them, so that the app starts sooner.
const OpenPacket = lazyPart(() => import("./packets/opened.tsx"), "OpenPacket");
const Readers = lazyPart(() => import("./message_people.tsx"), "Readers");
const Reactors = lazyPart(() => import("./message_people.tsx"), "Reactors");
const Remind = lazyPart(() => import("./later/remind.tsx"), "Remind");
const Voters = lazyPart(() => import("./message_people.tsx"), "Voters");
const DeleteForMe = lazyPart(() => import("./own/dialogs.tsx"), "DeleteForMe");
const Forward = lazyPart(() => import("./media/forward.tsx"), "Forward");
const ReportMessage = lazyPart(() => import("./reports/report.tsx"), "ReportMessage");
const RemoveMessage = lazyPart(() => import("./reports/remove.tsx"), "RemoveMessage");

/** What is open for a message. */
export type Opened = "menu" | "more" | "reactions" | "readers" | "reactors" | "remind" | "recall" | "forward" | "voters" | "closePoll" | "packet" | "hide" | "report" | "remove";

export function MessageMenu({ group, message, anchor, shows, inThread = false, onClose, onOpen }: {
  group: Group; message: Message; anchor: Anchor; shows: Opened; inThread?: boolean; onClose: () => void; onOpen: (what: Opened) => void;
}) {
  const me = useMe();
  const actions = useActions();
  const chat = useChat();
  const { messageAddress, go, ownsPage } = useHost();
  const isPhone = useMedia(PHONE);
  const settings = useSettings(group);
  const isOn = useFeatures(group);
  // Reminders and stickers live in a group of the user.
  const isOnInOwnGroup = useFeatures();
  const mayCreate = useRights().may("create");
  const role = useRole(group);
  const { seq, sender, text, recalled, thread, entry, reactions, replies, poll, packet, call } = message;
  const hasMoney = packet !== undefined && (packet.state === "waiting" || (packet.state === "open" && packet.taken < packet.shares));
  const isOwn = sender === me;
  const isAdmin = role >= Role.ADMIN;
  const moderates = chat.moderates && !isOwn && !isAdmin && settings?.direct === false;
  const isPinned = settings?.pins.includes(seq) ?? false;
  const isFrozen = settings?.frozen === true;
  const mayPin = settings !== undefined && !isFrozen && (isPinned || !group.isArchived(seq)) && (isAdmin || settings.direct || settings.membersPin === true);
  const react = (emoji: string): void => {
    onClose();
    actions.react(message, emoji);
  };
  const recall = (): void => attempt(() => group.moderation.recall(seq));
  const removePreview = (): void => attempt(() => group.editText(seq, text, { preview: null }));
  const pin = (): void => attempt(() => group.set(isPinned ? { unpin: seq } : { pin: seq }));
  const closePoll = (): void => attempt(() => group.closePoll(seq));
  const markUnread = (): void => {
    // On a phone the user sees the mark only in the list.
    group.setOwn({ markedUnread: true, unreadFrom: seq }).then(() => isPhone && ownsPage && go({}), tellFailure);
  };
  const keepSticker = (): void => {
    import("./stickers/share.ts").then((share) => share.keepSticker(chat, group, message), tellFailure);
  };
  switch (shows) {
    case "reactions": return <EmojiPopover group={group} anchor={anchor} onPick={react} onClose={onClose} />;
    case "readers": return <Dialog title={t.whoRead} onClose={onClose}><Suspense><Readers group={group} seq={seq} /></Suspense></Dialog>;
    case "reactors": return <Dialog title={t.reactions} onClose={onClose}><Suspense><Reactors group={group} message={message} /></Suspense></Dialog>;
    case "remind": return <Suspense><Remind group={group} message={message} onClose={onClose} /></Suspense>;
    case "voters": return <Dialog title={t.whoVoted} onClose={onClose}><Suspense><Voters group={group} message={message} /></Suspense></Dialog>;
    case "closePoll": return <Confirm title={t.closePollSure} action={t.closePoll} onClose={onClose} onConfirm={closePoll} />;
    case "packet": return <Suspense><OpenPacket group={group} message={message} onClose={onClose} /></Suspense>;
    case "forward": return <Suspense><Forward group={group} messages={[message]} onClose={onClose} /></Suspense>;
    case "hide": return <Suspense><DeleteForMe group={group} seq={seq} onClose={onClose} /></Suspense>;
    case "report": return <Suspense><ReportMessage group={group} message={message} onClose={onClose} /></Suspense>;
    case "remove": return <Suspense><RemoveMessage group={group} message={message} onClose={onClose} /></Suspense>;
    case "recall": return <Confirm title={t.recallSure} action={t.recall} onClose={onClose} onConfirm={recall} />;
  }
  const hide = { icon: "eyeOff", text: t.deleteForMe, run: () => onOpen("hide"), danger: true } as const;
  const hasThreads = !inThread && isOn("threads");
  const openThread = hasThreads && { icon: "thread", text: t.replyInThread, run: () => actions.openThread(thread ?? seq) } as const;
  const copyText = text !== "" && call === undefined && { icon: "copy", text: t.copy, run: () => void copy(text) } as const;
  const copyLink = messageAddress !== undefined && { icon: "link", text: t.copyLink, run: () => void copy(messageAddress(group.id, seq)) } as const;
  if (group.watching) return (copyText || copyLink) && <Menu anchor={anchor} label={t.actions} onClose={onClose} items={[copyText, copyLink]} />;
  if (recalled) return <Menu anchor={anchor} label={t.actions} onClose={onClose} items={[replies > 0 && openThread, hide]} />;
  const isReadable = message.unreadable === undefined;
  const mayEdit = isOwn && call === undefined && isReadable && !isFrozen && message.streaming !== "writing" && isInTime(message, role, settings?.rules.editWithin);
  const usual: (MenuItem | false)[] = [
    !isFrozen && (!inThread || isOn("threads")) && { icon: "reply", text: t.reply, run: () => actions.reply(message) },
    openThread,
    copyText,
    mayEdit && entry.kind === "message" && !isSticker(message) && poll === undefined && packet === undefined && { icon: "edit", text: t.edit, run: () => actions.edit(message) },
    isOn("forwarding") && isReadable && (packet ?? call) === undefined && message.disappears === undefined && { icon: "forward", text: t.forward, run: () => onOpen("forward") },
  ];
  const others: (MenuItem | false)[] = [
    mayCreate && isOnInOwnGroup("scheduling") && { icon: "remind", text: t.remindMe, run: () => onOpen("remind") },
    !isOwn && ownsPage && { icon: "unread", text: t.markUnread, run: markUnread },
    copyLink,
    actions.select !== undefined && !inThread && { icon: "select", text: t.select, run: () => actions.select?.(message) },
    mayPin && { icon: "pin", text: isPinned ? t.group.unpinMessage : t.group.pinMessage, run: pin },
    mayCreate && isOnInOwnGroup("stickers") && !isEncrypted(group.id) && isSticker(message) && { icon: "sticker", text: t.keepSticker, run: keepSticker },
    isOn("members") && !entry.header.inThread && { icon: "eye", text: t.whoRead, run: () => onOpen("readers") },
    mayEdit && message.preview !== undefined && { icon: "close", text: t.removePreview, run: removePreview },
    isOn("reactions") && reactions.length > 0 && { icon: "smile", text: t.reactions, run: () => onOpen("reactors") },
    (isOwn || isAdmin) && poll !== undefined && !poll.closed && { icon: "check", text: t.closePoll, run: () => onOpen("closePoll") },
    !isOwn && isOn("reports") && { icon: "report", text: t.report, run: () => onOpen("report"), danger: true },
    hide,
    ((isOwn && isInTime(message, role, settings?.rules.recallWithin)) || isAdmin || moderates) && !hasMoney && { icon: "trash", text: t.recall, run: () => onOpen(moderates ? "remove" : "recall"), danger: true },
  ];
  const quickReactions = (
    <div className="quick-reactions">
      {[...QUICK_REACTIONS, "😮", "😢", "🎉"].map((emoji) => (
        <button key={emoji} aria-label={`${t.react} ${emoji}`} onClick={() => react(emoji)}>{emoji}</button>
      ))}
      <IconButton icon="plus" label={t.moreReactions} onClick={() => onOpen("reactions")} />
    </div>
  );
  // A phone shows the usual commands first.
  const items = !isPhone ? [...usual, ...others] : shows === "more" ? others : [...usual, { icon: "more", text: t.more, run: () => onOpen("more") } as const];
  return (
    <Menu
      key={shows} anchor={anchor} label={t.actions} onClose={onClose} items={items}
      head={<>{shows === "menu" && isReadable && !isFrozen && isOn("reactions") && !group.isArchived(seq) && quickReactions}{isPhone && <Lifted group={group} message={message} anchor={anchor} />}</>}
    />
  );
}
