/** The card of a person: who it is, and what this user can do with them in the group. */
import { Suspense, useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { SafetyDialog } from "../encryption/safety.tsx";
import { words as encryptionWords } from "../encryption/texts.ts";
import { useFriendActions } from "../friends/actions.tsx";
import { openDirect } from "../friends/direct.ts";
import { findMembers, mayBeMember, needsSearch } from "../group/members.ts";
import { MuteOrBan } from "../group/moderation.tsx";
import { moderationWords } from "../group/moderation_texts.ts";
import { isLarge } from "../group/size.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { countEnding, useDepartureHelp } from "../invites/ending.ts";
import { words as inviteWords } from "../invites/texts.ts";
import { useMe, useNamesIn, useStatus } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { Confirm, Popover, type Anchor } from "../parts/popover.tsx";
import { dayAndTime, t } from "../preferences.ts";
import { useOnline, useWatched } from "../presence.ts";
import { useRights } from "../rights.ts";
import { isEncrypted, Role, type Group, type Member } from "../sdk.ts";
import { roleName } from "./members.tsx";

// Loaded when somebody opens it, so that the app starts sooner.
const WriteNotice = lazyPart(() => import("../own/dialogs.tsx"), "WriteNotice");

/** The current row of a member. */
function useMember(group: Group, user: string): Member | undefined {
  const asks = needsSearch(group) && user !== "" && user !== group.me;
  const { value } = useLoaded(async () => (asks ? (await findMembers(group, { users: [user] })).members : []), `${group.id} ${user} ${asks}`);
  return value?.find((one) => one.user === user) ?? group.members.get(user);
}

function Remove({ group, user, name, onClose, onConfirm }: { group: Group; user: string; name: string; onClose: () => void; onConfirm: () => void }) {
  const help = useDepartureHelp(group, user, group.knownSettings?.open === true ? t.removeFromOpen : undefined);
  return <Confirm title={t.removeSure(name)} help={help} action={t.removeMember} onClose={onClose} onConfirm={onConfirm} />;
}

export function ProfileCard({ group, user, name, anchor, onClose }: { group: Group; user: string; name: string; anchor: Anchor; onClose: () => void }) {
  const { go } = useHost();
  const chat = useChat();
  const { names } = chat;
  const me = useMe();
  const shown = useNamesIn(group)(user, name);
  const status = useStatus(user);
  useEffect(() => names.refresh(user), [names, user]);
  useEvents(group, "members");
  const { reachesPeople } = useRights();
  const { kind, until } = names.extras(user);
  const online = useOnline();
  const [asks, setAsks] = useState<"remove" | "owner" | "notice" | "mute" | "ban" | "safety">();
  /** How many invitations the demotion ends, while the owner is asked to confirm it. */
  const [ending, setEnding] = useState(0);
  const member = useMember(group, user);
  useWatched(group, `card ${group.id}`, isLarge(group) && user !== me && user !== "" ? [user] : []);
  const own = group.members.get(me ?? "")?.role ?? 0;
  const role = member?.role ?? 0;
  // Admins also ban those who have left.
  const mayBan = user !== me && own >= Role.ADMIN && own > role;
  const mayRule = mayBan && (member !== undefined || mayBeMember(group, user));
  const isMuted = (member?.mutedUntil ?? 0) > Date.now();
  const moderation = moderationWords();
  const closeAndAttempt = (work: () => Promise<unknown>): void => {
    onClose();
    attempt(work);
  };
  const write = (): void => closeAndAttempt(async () => go({ group: await openDirect(chat, user, isEncrypted(group.id)) }));
  const setRole = (next: number): void => closeAndAttempt(() => group.moderation.setRole(user, next));
  const demote = (): void => attempt(() => countEnding(group, user, "demote").then((count) => (count === 0 ? setRole(Role.MEMBER) : setEnding(count))));
  const friends = useFriendActions(user, shown);
  if (names.isErased(user)) {
    return <Popover anchor={anchor} onClose={onClose} className="profile" label={t.profile}><Avatar id={user} name={shown} size={72} /><strong>{shown}</strong></Popover>;
  }
  if (asks === "safety") return <SafetyDialog group={group} user={user} onClose={onClose} />;
  if (asks === "notice") return <Suspense><WriteNotice group={group} user={user} name={shown} onClose={onClose} /></Suspense>;
  if (asks === "mute" || asks === "ban") return <MuteOrBan group={group} user={user} name={shown} kind={asks} onClose={onClose} />;
  if (asks === "owner") return <Confirm title={t.group.makeOwnerSure(shown)} help={t.group.makeOwnerHelp} action={t.group.makeOwner} onClose={onClose} onConfirm={() => setRole(Role.OWNER)} />;
  if (ending > 0) return <Confirm title={`${t.makeMember}: ${shown}`} help={inviteWords().ending(ending)} action={t.makeMember} onClose={onClose} onConfirm={() => setRole(Role.MEMBER)} />;
  if (asks === "remove") return <Remove group={group} user={user} name={shown} onClose={onClose} onConfirm={() => closeAndAttempt(() => group.moderation.remove(user))} />;
  const ban = <button className="menu-item is-danger" onClick={() => setAsks("ban")}><Icon name="block" />{moderation.ban}</button>;
  return (
    <Popover anchor={anchor} onClose={onClose} className="profile" label={t.profile}>
      <Avatar id={user} name={shown} size={72} online={user === me || online.has(user)} />
      <strong dir="auto">{shown}</strong>
      {status !== "" && <span dir="auto">{status}</span>}
      {member !== undefined && member.nick !== shown && <span className="quiet" dir="auto">{member.nick}</span>}
      {roleName(role) !== "" && <span className="role">{roleName(role)}</span>}
      {kind === "guest" && <span className="role">{until === undefined ? t.guest : t.events.until(t.guest, dayAndTime(until))}</span>}
      {user !== me && reachesPeople && <button data-first className="button" onClick={() => void write()}>{t.writeDirect}</button>}
      {user !== me && (
        <div className="menu">
          {isEncrypted(group.id) && <button className="menu-item" onClick={() => setAsks("safety")}><Icon name="lock" />{encryptionWords().safetyNumber}</button>}
          {friends.items.map((item) => item && (
            <button key={item.text} className={item.danger ? "menu-item is-danger" : "menu-item"} onClick={item.run}><Icon name={item.icon} />{item.text}</button>
          ))}
        </div>
      )}
      {friends.shown}
      {mayBan && !mayRule && <div className="menu">{ban}</div>}
      {mayRule && (
        <div className="menu">
          {!isEncrypted(group.id) && <button className="menu-item" onClick={() => setAsks("notice")}><Icon name="eyeOff" />{t.privateNotice}</button>}
          {own === Role.OWNER && (
            <button className="menu-item" onClick={() => (role === Role.ADMIN ? demote() : setRole(Role.ADMIN))}>
              <Icon name="person" />{role === Role.ADMIN ? t.makeMember : t.makeAdmin}
            </button>
          )}
          {own === Role.OWNER && <button className="menu-item" onClick={() => setAsks("owner")}><Icon name="key" />{t.group.makeOwner}</button>}
          <button className="menu-item" onClick={() => (isMuted ? closeAndAttempt(() => group.moderation.mute(user, new Date(0))) : setAsks("mute"))}>
            <Icon name="silence" />{isMuted ? moderation.unmute : moderation.mute}
          </button>
          <button className="menu-item is-danger" onClick={() => setAsks("remove")}><Icon name="leave" />{t.removeMember}</button>
          {ban}
        </div>
      )}
    </Popover>
  );
}
