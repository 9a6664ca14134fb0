/** One bar above the messages. It steps through those who want to join, the announcement, the latest pinned message and the invitation. */
import { Suspense, useEffect, useRef, useState, type ReactNode } from "react";
import { useChat, useConversations } from "../chat.ts";
import { words as keyWords } from "../encryption/texts.ts";
import { useExcerpts } from "../friends/blocked.tsx";
import { useEvents, useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { words } from "../invites/texts.ts";
import { plain } from "../markup.ts";
import { useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon, type IconName } from "../parts/icon.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { copy } from "../parts/popover.tsx";
import { day, t } from "../preferences.ts";
import { useFeatures, useRights } from "../rights.ts";
import { isEncrypted, Role, type Group, type Message } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";
import { isOnlyForOwner, useRole, useSettings } from "./live.ts";
import { useMessage } from "./messages.ts";

// It brings the encoder of QR codes.
const QrDialog = lazyPart(() => import("../invites/qr.tsx"), "QrDialog");

/** From this number of members on, the link that creates accounts is only in the panel. */
const TEAM_GROWN = 10;

/** What the user has closed on this device, and the function that closes something else. */
function useClosed(key: string): [string | null, (closed: string) => void] {
  const [closed, setClosed] = useState(() => {
    try {
      return localStorage.getItem(key);
    } catch {
      return null; // the browser keeps nothing
    }
  });
  return [closed, (now) => {
    setClosed(now);
    try {
      localStorage.setItem(key, now);
    } catch {
      // Then it shows again the next time.
    }
  }];
}

interface Item {
  /** Changes when the item has something new to say. */
  readonly key: string;
  readonly icon: IconName;
  readonly title: string;
  readonly text?: ReactNode;
  readonly open: () => void;
  readonly buttons?: ReactNode;
}

/** The link that creates accounts, while the group is small. Otherwise a way to invite people, while the admin is alone. */
function useInvitation(group: Group, isAdmin: boolean, panel: string | undefined): Item | false {
  const { client, mayInviteAccounts } = useChat();
  const { go, linkAddress } = useHost();
  const [closed, close] = useClosed(`closed invitation of ${group.id}`);
  const [showsCode, setShowsCode] = useState(false);
  useEvents(client, "state");
  const isWanted = isAdmin && mayInviteAccounts && closed === null && (group.memberCount ?? TEAM_GROWN) < TEAM_GROWN;
  // The panel can change the links.
  const { value: links } = useLoaded(async () => (isWanted ? group.invites.list() : []), `${isWanted} ${client.state} ${group.memberCount} ${panel === "invite"}`);
  const found = isWanted ? links?.findLast(({ accounts, accountKind }) => accounts && accountKind === undefined) : undefined;
  const invitation = { key: "invitation", icon: "addPerson", open: () => go({ group: group.id, panel: "invite" }) } as const;
  if (found?.link === undefined) return isAdmin && group.memberCount === 1 && { ...invitation, title: t.group.invite };
  const [w, address] = [words(), linkAddress(found.link)];
  const buttons = (
    <>
      <IconButton icon="copy" label={w.copyLink} className="is-accent" onClick={() => void copy(address)} />
      <IconButton icon="qr" label={w.qr} onClick={() => setShowsCode(true)} />
      <IconButton icon="close" label={t.close} onClick={() => close("closed")} />
      {showsCode && <Suspense><QrDialog address={address} onClose={() => setShowsCode(false)} /></Suspense>}
    </>
  );
  return { ...invitation, title: w.inviteTeam, text: `${w.inviteTeamHelp} ${w.worksUntil(day(found.until))}`, buttons };
}

/**
 * The latest pinned message. The store has no settings, so a visit without a connection shows the pin of the last one,
 * with its `message` if that is loaded.
 */
function usePin(group: Group): { seq: number; message: Message | undefined } | undefined {
  const { client, pins } = useChat();
  const settings = useSettings(group);
  const isKnown = settings !== undefined || group.lost !== undefined;
  const latest = useMessage(group, settings?.pins.at(-1));
  const current = latest?.recalled === false ? latest.seq : undefined;
  useEffect(() => {
    if (isKnown) pins.update(group.id, { seq: current });
  }, [pins, group, isKnown, current]);
  useEvents(client, "state");
  const [wasOffline, setOffline] = useState(false);
  if (client.state === "waiting" && !wasOffline) setOffline(true);
  const kept = wasOffline && !isKnown ? pins.get(group.id)?.seq : undefined;
  useEvents(kept === undefined ? undefined : group.view, "change");
  const [seq, message] = kept === undefined ? [current, latest] : [kept, group.view.get(kept)];
  return seq === undefined || message?.recalled === true ? undefined : { seq, message };
}

/** `panel`: what is open beside the group. */
export function Above({ group, panel }: { group: Group; panel: string | undefined }) {
  const { go } = useHost();
  const actions = useActions();
  const senderName = useSenderNames(group);
  const settings = useSettings(group);
  const isAdmin = useRole(group) >= Role.ADMIN && settings?.dissolved === false && !settings.direct && !isOnlyForOwner(settings);
  const [closed, close] = useClosed(`closed announcement of ${group.id}`);
  const { announcement = "", pins = [], applicants = 0 } = settings ?? {};
  const text = announcement.trim();
  const excerptOf = useExcerpts(group.id);
  const pinned = usePin(group);
  const managesMembers = useFeatures(group)("members") && isAdmin;
  const invitation = useInvitation(group, useRights().may("invite") && managesMembers, panel);
  const show = (panel: string) => () => go({ group: group.id, panel });
  const conversations = useConversations();
  const peer = isEncrypted(group.id) ? undefined : conversations.find((one) => one.group === group.id)?.peer;
  const encrypted = peer === undefined ? undefined : conversations.find((one) => one.peer === peer && isEncrypted(one.group))?.group;
  const all: (Item | false)[] = [
    encrypted !== undefined && { key: "encrypted", icon: "alert", title: keyWords().openEncrypted, text: keyWords().openEncryptedHelp, open: () => go({ group: encrypted }) },
    managesMembers && applicants > 0 && { key: `applicants ${applicants}`, icon: "addPerson", title: t.group.applicants(applicants), open: show("invite") },
    text !== "" && text !== closed && {
      key: `announcement ${text}`, icon: "announcement", title: t.group.announcement, text: plain(text), open: show("note-announcement"),
      buttons: <IconButton icon="close" label={t.group.closeAnnouncement} onClick={() => close(text)} />,
    },
    pinned !== undefined && {
      key: `pin ${pinned.seq}`, icon: "pin", title: t.group.onePinned, text: pinned.message && `${senderName(pinned.message)}: ${excerptOf(pinned.message)}`, open: () => actions.jump(pinned.seq),
      buttons: pins.length > 1 && <IconButton icon="bullets" label={`${t.group.pinned}: ${pins.length}`} onClick={show("pins")} />,
    },
    invitation,
  ];
  const items = all.filter((item) => item !== false);
  const [chosen, choose] = useState<string>();
  // Show the item that has changed while the group is open.
  const known = useRef<readonly string[]>(undefined);
  useEffect(() => {
    if (settings === undefined) return;
    const now = [`applicants ${applicants}`, `announcement ${text}`, `pin ${pins.at(-1)}`];
    const changed = now.find((key) => known.current?.includes(key) === false);
    known.current = now;
    if (changed !== undefined) choose(changed);
  }, [settings]);
  const at = Math.max(0, items.findIndex(({ key }) => key === chosen));
  const [item, next] = [items[at], items[(at + 1) % items.length]];
  if (item === undefined || next === undefined) return null;
  return (
    <div className="above">
      {items.length > 1 && <span className="above-marks" aria-hidden="true">{items.map(({ key }) => <i key={key} className={key === item.key ? "is-current" : undefined} />)}</span>}
      <button key={item.key} className="above-text" onClick={item.open}>
        <Icon name={item.icon} size={18} />
        <span className="two-lines">
          <strong className="above-line above-title">{item.title}</strong>
          {item.text !== undefined && <span className="above-line" dir="auto">{item.text}</span>}
        </span>
      </button>
      {item.buttons}
      {items.length > 1 && <IconButton icon="down" label={`${t.next}: ${next.title}`} onClick={() => choose(next.key)} />}
    </div>
  );
}
