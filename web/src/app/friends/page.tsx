/** The page of friends: requests, who is online, and people whom the user has blocked. */
import { useVirtualizer } from "@tanstack/react-virtual";
import { useRef, useState, type ReactNode } from "react";
import { useChat } from "../chat.ts";
import { useName, useNames } from "../names.ts";
import { contains } from "../matching.ts";
import { attempt } from "../parts/attempt.ts";
import { Avatar } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { anchorOf, Menu, type Anchor } from "../parts/popover.tsx";
import { day, short, t } from "../preferences.ts";
import { words } from "../invites/texts.ts";
import { useOnline, useWatched } from "../presence.ts";
import { useRights } from "../rights.ts";
import { go } from "../route.ts";
import { PageHead } from "../team/tabs.tsx";
import type { Contact, GroupInvitation } from "../sdk.ts";
import { useFriendActions, useWriteTo } from "./actions.tsx";
import { isRequest, useContacts } from "./contacts.ts";
import { FindPerson } from "./find.tsx";
import { Privacy } from "./privacy.tsx";

/** With more friends than this, the user can search among them. */
const MANY = 12;

type Row =
  | { readonly kind: "head"; readonly key: string; readonly text: string; readonly count: number }
  | { readonly kind: "person"; readonly key: string; readonly contact: Contact; readonly name: string; readonly isOnline: boolean }
  | { readonly kind: "invitation"; readonly key: string; readonly by: string; readonly name: string; readonly invitation: GroupInvitation };

export function Friends() {
  const contacts = useContacts();
  const names = useNames();
  const [prefix, setPrefix] = useState("");
  const box = useRef<HTMLDivElement>(null);
  const { list } = contacts;
  const { reachesPeople } = useRights();
  const online = useOnline();
  const nameOf = ({ user, name, remark }: Contact): string => remark || names.known(user) || name || t.unknownPerson;
  const people = list.map((contact) => ({
    kind: "person" as const, key: contact.user, contact, name: nameOf(contact), isOnline: online.has(contact.user),
  })).sort((a, b) => Number(b.isOnline) - Number(a.isOnline) || a.name.localeCompare(b.name));
  const friends = people.filter(({ contact }) => contact.relation === "friend");
  const wanted = prefix.trim();
  const section = (key: string, text: string, members: typeof people): Row[] =>
    (members.length === 0 ? [] : [{ kind: "head", key, text, count: members.length }, ...members]);
  const invitations = people.flatMap(({ contact, name }) => contact.invitations.map((invitation) => (
    { kind: "invitation" as const, key: `${contact.user} ${invitation.group}`, by: contact.user, name, invitation }
  )));
  const rows: Row[] = [
    ...(invitations.length === 0 ? [] : [{ kind: "head" as const, key: "invitations", text: words().invitations, count: invitations.length }, ...invitations]),
    ...section("requests", t.friends.requests, people.filter(({ contact }) => isRequest(contact))),
    ...section("friends", t.friends.title, wanted === "" ? friends : friends.filter(({ name }) => contains(name, wanted))),
    ...section("sent", t.friends.sentRequests, people.filter(({ contact }) => contact.relation === "asked")),
    ...section("blocked", t.friends.blocked, people.filter(({ contact }) => contact.blocked)),
  ];
  const virtualizer = useVirtualizer({
    count: rows.length, getScrollElement: () => box.current, overscan: 8, getItemKey: (at) => rows[at]?.key ?? at,
    estimateSize: (at) => (rows[at]?.kind === "head" ? 40 : 64),
  });
  const items = virtualizer.getVirtualItems();
  useWatched(undefined, "friends", items.flatMap(({ index }) => {
    const row = rows[index];
    return row?.kind === "person" && row.contact.relation === "friend" ? [row.contact.user] : [];
  }));
  return (
    <main className="friends">
      <PageHead page="friends" />
      <div ref={box} className="friends-body">
        <div className="friends-column">
          {reachesPeople && <FindPerson />}
          {friends.length > MANY && (
            <input className="field" type="search" value={prefix} placeholder={t.friends.searchFriends} aria-label={t.friends.searchFriends} onChange={(event) => setPrefix(event.target.value)} />
          )}
          {list.length === 0 && <div className="empty"><Icon name="friends" size={40} /><strong>{t.friends.none}</strong><p>{reachesPeople ? t.friends.noneHelp : t.friends.noneWithoutSearch}</p></div>}
          {rows.length > 0 && (
            <ul className="friend-rows" style={{ height: virtualizer.getTotalSize() }}>
              {items.map(({ index, key, start }) => {
                const row = rows[index];
                return row && (
                  <li key={key} ref={virtualizer.measureElement} data-index={index} style={{ transform: `translateY(${start}px)` }}>
                    {row.kind === "head" ? <h2>{row.text} <span className="quiet">{row.count.toLocaleString()}</span></h2>
                      : row.kind === "invitation" ? <Invitation by={row.by} name={row.name} invitation={row.invitation} /> : <Person {...row} />}
                  </li>
                );
              })}
            </ul>
          )}
          <Privacy />
        </div>
      </div>
    </main>
  );
}

/** Somebody invites the user into a group. */
function Invitation({ by, name, invitation: { group, name: title, until } }: { by: string; name: string; invitation: GroupInvitation }) {
  const { client } = useChat();
  const w = words();
  return (
    <div className="friend is-request">
      <button className="friend-name" title={t.openChat} onClick={() => go({ group })}>
        <Avatar id={group} name={title} size={44} group />
        <span className="two-lines"><strong dir="auto">{useName(by) ?? name}</strong><small className="friend-text"><span dir="auto">{w.invitesYou(title)}</span> · <time>{w.until(day(until))}</time></small></span>
      </button>
      <span className="friend-buttons">
        <button className="button is-quiet" onClick={() => attempt(() => client.people.decline(by, group))}>{w.decline}</button>
        <button className="button" onClick={() => go({ group })}>{w.join}</button>
      </span>
    </div>
  );
}

function Person({ contact, name: knownName, isOnline }: { contact: Contact; name: string; isOnline: boolean }) {
  const { client, names } = useChat();
  const { user, relation, text, askedAt, blocked, remark } = contact;
  const name = useName(user) ?? knownName;
  const publicName = names.known(user) ?? contact.name;
  const [anchor, setAnchor] = useState<Anchor>();
  const actions = useFriendActions(user, name);
  const write = useWriteTo();
  const { people } = client;
  const below = isRequest(contact) || relation === "asked" ? <><span dir="auto">{text}</span> <time>{short(askedAt)}</time></>
    : relation === "friend" ? [isOnline && t.online, remark !== "" && publicName].filter(Boolean).join(" · ") : "";
  const buttons: ReactNode = isRequest(contact) ? (
    <>
      <button className="button is-quiet" onClick={() => attempt(() => people.answer(user, false))}>{t.friends.decline}</button>
      <button className="button" onClick={() => attempt(() => people.answer(user, true))}>{t.friends.accept}</button>
    </>
  ) : relation === "asked" ? <button className="button is-quiet" onClick={() => attempt(() => people.answer(user, false))}>{t.friends.withdraw}</button>
    : blocked ? <button className="button is-quiet" onClick={() => attempt(() => people.block(user, false))}>{t.friends.unblock}</button> : null;
  const card = (
    <>
      <Avatar id={user} name={name} size={44} online={isOnline} />
      <span className="two-lines"><strong dir="auto">{name}</strong>{below !== "" && <small className="friend-text">{below}</small>}</span>
    </>
  );
  return (
    <div className={isRequest(contact) ? "friend is-request" : "friend"}>
      {relation === "friend" ? <button className="friend-name" title={t.writeDirect} onClick={() => write(user)}>{card}</button> : <span className="friend-name">{card}</span>}
      {buttons !== null && <span className="friend-buttons">{buttons}</span>}
      {relation === "friend" && <IconButton icon="thread" label={`${t.writeDirect}: ${name}`} onClick={() => write(user)} />}
      <IconButton icon="more" label={`${t.more}: ${name}`} onClick={(event) => setAnchor(anchorOf(event.currentTarget))} />
      {anchor && (
        <Menu
          anchor={anchor} label={name} onClose={() => setAnchor(undefined)}
          items={[relation === "friend" && { icon: "thread", text: t.writeDirect, run: () => write(user) }, ...actions.items]}
        />
      )}
      {actions.shown}
    </div>
  );
}
