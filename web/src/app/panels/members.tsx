/** The members of a group, as many as there are, and what is known of the group itself. */
import { useVirtualizer } from "@tanstack/react-virtual";
import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import { EncryptionSummary } from "../encryption/panel.tsx";
import { isOnlyForOwner, useRole, useSettings } from "../group/live.ts";
import { findMembers, knownMembers, SEARCH_WAIT_MS } from "../group/members.ts";
import { moderationWords } from "../group/moderation_texts.ts";
import { isLarge } from "../group/size.ts";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { useMe, useNames, useNamesIn, useStatus } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon, type IconName } from "../parts/icon.tsx";
import { anchorOf } from "../parts/popover.tsx";
import { AddMember } from "../people/add_member.tsx";
import { useFoundMembers } from "../people/members.ts";
import { t } from "../preferences.ts";
import { useOnline, useWatched } from "../presence.ts";
import { useFeatures, useRights } from "../rights.ts";
import { isEncrypted, Role, type Conversation, type Group, type Member, type MemberPage } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";

const ROW_PX = 52;
const PAGE = 100;
/** Further admins stand among the other members, until their page has loaded. */
const ADMINS_MOST = 500;
/** Members come and go: the beginning of the list is read again after this time. */
const AGAIN_MS = 1_000;
/** In a large group they do so all the time. */
const AGAIN_IN_LARGE_MS = 10_000;

export const roleName = (role: number): string =>
  ({ [Role.OWNER]: t.owner, [Role.ADMIN]: t.admin, [Role.READ_ONLY]: t.readOnly })[role] ?? "";

const adminsAmong = (members: Iterable<Member>): Member[] => [...members].filter(({ role }) => role >= Role.ADMIN);

/** An open group knows its owner and its first admins. If the first page of members counts more, this reads them. */
async function moreAdmins(group: Group, { counts }: MemberPage): Promise<readonly Member[]> {
  const known = [...group.members.values()].filter(({ role }) => role === Role.ADMIN);
  return (counts.get(Role.ADMIN) ?? 0) > known.length ? (await findMembers(group, { role: Role.ADMIN, limit: ADMINS_MOST })).members : [];
}

/** The owner, the admins, and then the others in their order. Of two rows of an admin, the later one counts. */
function adminsFirst(admins: readonly Member[], members: readonly Member[]): readonly Member[] {
  const first = new Map([...admins, ...adminsAmong(members)].map((one) => [one.user, one]));
  const sorted = [...first.values()].sort((a, b) => b.role - a.role || a.nick.localeCompare(b.nick));
  return [...sorted, ...members.filter(({ user }) => !first.has(user))];
}

/** The members whose names contain this, or all of them. The server adds to those in memory, page by page. */
function usePages(group: Group, prefix: string) {
  const [state, setState] = useState<{ prefix: string; admins: readonly Member[]; members: readonly Member[]; next: Uint8Array | undefined }>();
  const turn = useRef(0);
  const isBusy = useRef(false);
  const load = useCallback(async (page?: Uint8Array) => {
    if (isBusy.current && page !== undefined) return;
    const own = page === undefined ? ++turn.current : turn.current;
    isBusy.current = true;
    try {
      const found = await findMembers(group, { prefix, limit: PAGE, ...(page === undefined ? {} : { page }) });
      const admins = prefix === "" && page === undefined ? await moreAdmins(group, found) : undefined;
      if (own !== turn.current) return;
      // A render from before the last answer can ask for the same page again.
      setState((now) => (page !== undefined && page !== now?.next ? now : {
        prefix, admins: admins ?? now?.admins ?? [], members: [...(page === undefined ? [] : now?.members ?? []), ...found.members], next: found.next,
      }));
    } catch {
      // Without a connection, the members in memory are shown.
      if (own === turn.current && page === undefined) setState(undefined);
    } finally {
      isBusy.current = false;
    }
  }, [group, prefix]);
  useEffect(() => {
    const timer = setTimeout(() => void load(), SEARCH_WAIT_MS);
    return () => clearTimeout(timer);
  }, [load]);
  // Users who have scrolled further keep the list that they read.
  const version = useEvents(group, "members");
  const isAdmin = useRole(group) >= Role.ADMIN; // they want to see what they have changed
  const isLong = (state?.members.length ?? 0) > PAGE;
  const again = useRef({ load, isLong, version, timer: 0 }).current;
  Object.assign(again, { load, isLong });
  useEffect(() => {
    if (again.version === version || again.timer !== 0) return;
    again.timer = window.setTimeout(() => {
      again.timer = 0;
      if (!again.isLong) void again.load();
    }, isLarge(group) && !isAdmin ? AGAIN_IN_LARGE_MS : AGAIN_MS);
  }, [again, version]);
  useEffect(() => () => clearTimeout(again.timer), [again]);
  const current = state?.prefix === prefix ? state : undefined;
  const fromServer = current?.members;
  const fitting = useFoundMembers(group, prefix.trim() || undefined, 0).members ?? [];
  const all = useMemo(() => (prefix.trim() !== "" ? undefined : adminsFirst(
    [...(current?.admins ?? []), ...adminsAmong(group.members.values())],
    current?.members ?? [...knownMembers(group).values()].sort((a, b) => a.nick.localeCompare(b.nick)),
  )), [group, prefix, current, version]);
  const members = all ?? [...new Map<string, Member>([...fitting, ...(fromServer ?? [])].map((one) => [one.user, one])).values()];
  return {
    members, isLoading: fromServer === undefined && members.length === 0,
    more: () => fromServer !== undefined && state?.next !== undefined && void load(state.next),
  };
}

export function Members({ group, conversation, title }: { group: Group; conversation: Conversation | undefined; title: string }) {
  const [prefix, setPrefix] = useState("");
  const { members, isLoading, more } = usePages(group, prefix);
  const online = useOnline();
  const me = useMe();
  const settings = useSettings(group);
  const names = useNames();
  const nameOf = useNamesIn(group);
  const { go } = useHost();
  const actions = useActions();
  const box = useRef<HTMLDivElement>(null);
  const virtualizer = useVirtualizer({
    count: members.length, getScrollElement: () => box.current, estimateSize: () => ROW_PX, overscan: 8,
    getItemKey: (at) => members[at]?.user ?? at,
  });
  const items = virtualizer.getVirtualItems();
  const last = items.at(-1)?.index ?? 0;
  useWatched(group, `members ${group.id}`, items.flatMap(({ index }) => members[index]?.user ?? []));
  useEffect(() => {
    if (last > members.length - 30) more();
  });
  const isDirect = conversation?.peer !== undefined;
  const status = useStatus(conversation?.peer);
  const role = useRole(group);
  const mayInvite = useRights().may("invite") && settings?.frozen !== true;
  const isOn = useFeatures(group);
  const mayAdd = mayInvite && (role >= Role.ADMIN || (role === Role.MEMBER && settings?.rules.membersAdd === true));
  const isSaved = isOnlyForOwner(settings);
  const tile = (panel: string, icon: IconName, text: string) => (
    <button className="button is-quiet" onClick={() => go({ group: group.id, panel })}><Icon name={icon} />{text}</button>
  );
  return (
    <>
      <section className="about-group">
        <Avatar id={conversation?.peer ?? group.id} name={title} size={72} group={!isDirect} picture={settings?.picture} icon={isSaved ? "bookmark" : undefined} />
        <strong dir="auto">{title}</strong>
        {status !== "" && <span dir="auto">{status}</span>}
        {settings !== undefined && settings.topic !== "" && <span dir="auto">{settings.topic}</span>}
        {!isDirect && group.memberCount !== undefined && <span className="quiet">{t.memberCount(group.memberCount)}</span>}
        <div className="tiles">
          {tile("shared", "picture", t.shared)}
          {isOn("threads") && tile("threads", "thread", t.threads)}
          {isOn("notes") && tile("notes", "note", t.notes)}
          {!isDirect && isOn("settings") && tile("settings", "settings", t.group.settings)}
        </div>
        {!isDirect && !isSaved && (mayAdd || (mayInvite && settings?.open === true)) && (
          <button className="button" onClick={() => go({ group: group.id, panel: "invite" })}>
            <Icon name="addPerson" />{t.group.invite}{role >= Role.ADMIN && !!settings?.applicants && <span className="badge">{settings.applicants}</span>}
          </button>
        )}
      </section>
      {isEncrypted(group.id) && <EncryptionSummary group={group} />}
      {!isDirect && !isSaved && mayAdd && <AddMember group={group} />}
      {!isDirect && !isSaved && <input className="field" type="search" value={prefix} placeholder={t.findMember} aria-label={t.findMember} onChange={(event) => { setPrefix(event.target.value); box.current?.scrollTo({ top: 0 }); }} />}
      {members.length === 0 && <p className="panel-help">{isLoading ? t.loading : t.noMembers}</p>}
      <div ref={box} className="member-list">
        <ul style={{ height: virtualizer.getTotalSize() }}>
          {items.map((item) => {
            const member = members[item.index];
            if (member === undefined) return null;
            const name = nameOf(member.user, member.nick);
            const isOnline = member.user === me || online.has(member.user);
            return (
              <li key={item.key} style={{ transform: `translateY(${item.start}px)`, height: ROW_PX }}>
                <button className="person" onClick={(event) => actions.openProfile(member.user, name, anchorOf(event.currentTarget))}>
                  <Avatar id={member.user} name={name} size={36} online={isOnline} />
                  <span className="grow"><bdi>{name}</bdi>{member.user === me && <span className="quiet"> · {t.you}</span>}</span>
                  <span className="role">{names.isErased(member.user) ? "" : names.isDisabled(member.user) ? t.disabledPerson : !isDirect && (member.mutedUntil ?? 0) > Date.now() ? moderationWords().muted : roleName(member.role) || (names.extras(member.user).kind === "guest" && t.guest)}</span>
                </button>
              </li>
            );
          })}
        </ul>
      </div>
    </>
  );
}
