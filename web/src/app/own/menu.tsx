/** The menu of a conversation, and the confirmation before the user leaves one. */
import { useMemo } from "react";
import { useChat } from "../chat.ts";
import { isUnread } from "../counts.ts";
import { useReadSettings, useRole, useSettings } from "../group/live.ts";
import { PHONE, useMedia } from "../hooks.ts";
import { useHost } from "../host.ts";
import { useDepartureHelp } from "../invites/ending.ts";
import { attempt } from "../parts/attempt.ts";
import { Button } from "../parts/button.tsx";
import { type Anchor, Confirm, Dialog, Menu } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { words } from "../reports/texts.ts";
import { useFeatures } from "../rights.ts";
import { type Conversation, type Group, Role } from "../sdk.ts";
import { useTitle } from "../title.ts";

const MUTE_HOURS = 8;

export function Leave({
  conversation: { group: id },
  title,
  onClose,
}: {
  conversation: Conversation;
  title: string;
  onClose: () => void;
}) {
  const chat = useChat();
  const { go } = useHost();
  const group = useMemo(() => chat.open(id), [chat, id]);
  const role = useRole(group);
  useReadSettings(group);
  const settings = useSettings(group);
  const isOn = useFeatures(group);
  const help = useDepartureHelp(group, chat.me, settings?.open ? undefined : t.leaveHelp);
  const leave = (): void => attempt(() => chat.leave(id).then(() => go({})));
  const openPanel = (panel: "settings" | "members"): void => {
    onClose();
    go({ group: id, panel });
  };
  if (role === Role.OWNER && settings?.dissolved !== true) {
    return (
      <Dialog title={t.group.ownerStays} onClose={onClose}>
        <p className="quiet">{t.group.ownerStaysHelp}</p>
        <div className="dialog-buttons">
          <Button label={t.group.settings} look="quiet" onClick={() => openPanel("settings")} />
          {isOn("members") && <Button label={t.members} onClick={() => openPanel("members")} />}
        </div>
      </Dialog>
    );
  }
  return <Confirm title={t.leaveSure(title)} help={help} action={t.leave} onClose={onClose} onConfirm={leave} />;
}

export function ConversationMenu({
  conversation,
  anchor,
  onClose,
  onLeave,
  onClear,
  onNotify,
  onFolder,
  onReport,
  onNotices,
  opened,
}: {
  /** The open group, if the menu is shown in its header. */
  opened: Group | undefined;
  onFolder: () => void;
  onReport: (title: string) => void;
  onNotices: () => void;
  conversation: Conversation;
  anchor: Anchor;
  onClose: () => void;
  onLeave: (title: string) => void;
  onClear: (title: string) => void;
  onNotify: () => void;
}) {
  const chat = useChat();
  const { go, ownsPage } = useHost();
  const title = useTitle(conversation);
  const known = opened ?? chat.openGroups.find((one) => one.id === conversation.group);
  const isOn = useFeatures(known);
  // On a phone, the header has no room for the buttons of the search and the notes.
  const isInPhoneHeader = useMedia(PHONE) && opened !== undefined;
  const { group: id, muted, pinned, hidden, peer, markedUnread } = conversation;
  const isOwn = peer === undefined && known?.members.get(chat.me ?? "")?.role === Role.OWNER;
  const mayReport = isOn("reports") && !isOwn && !chat.names.isErased(peer ?? "");
  // Only embedded components list the moderators' notices here; the app has them in its settings.
  const listsNotices = !ownsPage && isOn("reports") && chat.client.reports.notices.length > 0;
  const open = (panel: "search" | "threads" | "notes" | "settings") => () => go({ group: id, panel });
  const set = (own: Parameters<Group["setOwn"]>[0]) => () => attempt(async () => (await chat.ready(id)).setOwn(own));
  return (
    <Menu
      anchor={anchor}
      label={title}
      onClose={onClose}
      items={[
        isInPhoneHeader && isOn("search") && { icon: "search", text: t.searchHere, run: open("search") },
        isOn("threads") && { icon: "thread", text: t.threads, run: open("threads") },
        isInPhoneHeader && isOn("notes") && { icon: "note", text: t.notes, run: open("notes") },
        peer === undefined && { icon: "settings", text: t.group.settings, run: open("settings") },
        "separator",
        isUnread(conversation)
          ? {
              icon: "check",
              text: t.markRead,
              run: () =>
                attempt(async () => {
                  chat.places.update(id, { seq: undefined, time: undefined });
                  const group = await chat.ready(id);
                  if (markedUnread) await group.setOwn({ markedUnread: false });
                  await Promise.all([
                    group.markRead(Math.max(conversation.headSeq ?? conversation.last?.seq ?? 0, group.head.seq)),
                    (conversation.threads || conversation.threadMentions) && group.threads.markAllRead(),
                  ]);
                }),
            }
          : { icon: "unread", text: t.markUnread, run: set({ markedUnread: true }) },
        { icon: "pin", text: pinned ? t.unpin : t.pin, run: set({ pinned: !pinned }) },
        { icon: "folder", text: t.moveToFolder, run: onFolder },
        { icon: hidden ? "eye" : "eyeOff", text: hidden ? t.show : t.hide, run: set({ hidden: !hidden }) },
        "separator",
        { icon: muted ? "bell" : "bellOff", text: muted ? t.unmute : t.mute, run: set({ muted: !muted }) },
        !muted && { icon: "moon", text: t.muteHours(MUTE_HOURS), run: set({ mutedFor: MUTE_HOURS * 3_600_000 }) },
        peer === undefined && { icon: "at", text: t.chooseNotifications, run: onNotify },
        "separator",
        listsNotices && { icon: "moderators", text: words().notices, run: onNotices },
        mayReport && { icon: "report", text: t.report, run: () => onReport(title) },
        { icon: "trash", text: t.clearMessages, run: () => onClear(title), danger: peer !== undefined },
        peer === undefined && { icon: "leave", text: t.leave, run: () => onLeave(title), danger: true },
      ]}
    />
  );
}
