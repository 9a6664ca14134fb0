/** Brings people into a group: those who ask, those who get a link, and friends. */
import { Suspense, useReducer, useState } from "react";
import { useChat } from "../chat.ts";
import { attempt } from "../parts/attempt.ts";
import { useRole, useSettings } from "../group/live.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { Avatar } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { Confirm, copy } from "../parts/popover.tsx";
import { Problem, useAction } from "../parts/work.tsx";
import { AddMember } from "../people/add_member.tsx";
import { useOutsiders } from "../people/outsiders.ts";
import { words as peopleWords } from "../people/texts.ts";
import { day, reason, short, t } from "../preferences.ts";
import { useOnline } from "../presence.ts";
import { useRights } from "../rights.ts";
import { Role, type Applicant, type Group, type Invitation } from "../sdk.ts";
import { words } from "./texts.ts";

const QrDialog = lazyPart(() => import("./qr.tsx"), "QrDialog");

const DAY = 24 * 60 * 60 * 1_000;
const DAYS = [1, 7, 30, 365];
const USES = [0, 1, 10, 100];
/** Friends on one page: more are found by their name, in the list of members. */
const FRIENDS_MOST = 200;

export function InvitePeople({ group }: { group: Group }) {
  const [turn, again] = useReducer((turn: number) => turn + 1, 0);
  const settings = useSettings(group);
  const role = useRole(group);
  // The number of applicants is no key: an answer and a new request can arrive together, and leave it as it was.
  const revision = `${useEvents(group, "settings")} ${group.memberCount}`;
  // Somebody who joins or asks may have used an invitation.
  const { value: invitations, error } = useLoaded(() => group.invites.list(), `${turn} ${revision}`);
  const w = words();
  const isAdmin = role >= Role.ADMIN;
  const isOpen = settings?.open === true;
  const mayInvite = useRights().may("invite") && (isAdmin || isOpen || settings?.rules.membersAdd === true);
  return (
    <div className="group-settings">
      {isAdmin && <Applicants group={group} revision={revision} />}
      {error !== undefined && mayInvite && <Problem text={reason(error)} />}
      {!mayInvite ? <p className="quiet">{w.notAllowed}</p> : (
        <>
          {isOpen && (
            <section className="open-group">
              <p>{w.openHelp}</p>
              {role === Role.OWNER ? <button className="button" onClick={() => attempt(() => group.set({ open: false }))}>{w.closeGroup}</button> : <p>{w.ownerCloses}</p>}
            </section>
          )}
          <Links group={group} isOpen={isOpen} links={invitations?.filter((one) => one.link !== undefined) ?? []} onChange={again} />
          <Friends group={group} mayAdd={isAdmin || settings?.rules.membersAdd === true} invited={new Set(invitations?.flatMap((one) => one.user ?? []))} onChange={again} />
        </>
      )}
    </div>
  );
}

/** Identifies a request, because a user who was turned down can ask again. */
const requestOf = ({ user, askedAt }: Applicant): string => `${user} ${askedAt}`;

function Applicants({ group, revision }: { group: Group; revision: string }) {
  const w = words();
  const [answered, setAnswered] = useState<ReadonlySet<string>>(new Set());
  const { value: all } = useLoaded(() => group.invites.applicants(), revision);
  const waiting = all?.filter((one) => !answered.has(requestOf(one))) ?? [];
  const answer = (one: Applicant, add: boolean): void => {
    attempt(async () => {
      await group.invites.answer(one.user, add);
      setAnswered((now) => new Set(now).add(requestOf(one)));
    });
  };
  if (waiting.length === 0) return null;
  return (
    <div className="applicants">
      <h3>{w.applicants} <span className="badge">{waiting.length}</span></h3>
      <ul>
        {waiting.map((one) => (
          <li key={one.user} className="friend is-request">
            <span className="friend-name">
              <Avatar id={one.user} name={one.name} size={44} />
              <span className="two-lines"><strong dir="auto">{one.name || t.unknownPerson}</strong><small className="friend-text"><span dir="auto">{one.reason}</span> <time>{short(one.askedAt)}</time></small></span>
            </span>
            <span className="friend-buttons">
              <button className="button is-quiet" onClick={() => answer(one, false)}>{w.turnDown}</button>
              <button className="button" onClick={() => answer(one, true)}>{w.add}</button>
            </span>
          </li>
        ))}
      </ul>
    </div>
  );
}

function Links({ group, isOpen, links, onChange }: { group: Group; isOpen: boolean; links: readonly Invitation[]; onChange: () => void }) {
  const w = words();
  const { linkAddress } = useHost();
  const [days, setDays] = useState(7);
  const [uses, setUses] = useState(0);
  const [approval, setApproval] = useState(false);
  const [wantsAccounts, setAccounts] = useState(true);
  const { mayInviteAccounts } = useChat();
  const mayCreateAccounts = useRole(group) >= Role.ADMIN && mayInviteAccounts;
  const accounts = mayCreateAccounts && wantsAccounts;
  const hasTeam = useRights().team !== undefined;
  const [isForGuests, setForGuests] = useState(false);
  const [guestDays, setGuestDays] = useState(30);
  const { isBusy, submit } = useAction();
  const [leaving, setLeaving] = useState<Invitation>();
  const [shown, setShown] = useState<string>();
  const create = async (): Promise<void> => {
    const guests = accounts && isForGuests && { accountKind: "guest", accountUntil: guestDays && Date.now() + guestDays * DAY };
    // A link must not outlast the accounts that it creates.
    await group.invites.link({ validFor: Math.min(days, (guests && guestDays) || days) * DAY, uses, approval, accounts, ...guests });
    onChange();
  };
  const withdraw = (one: Invitation): void => attempt(async () => {
    await group.invites.withdraw(one);
    onChange();
  });
  return (
    <section>
      <h3>{w.links}</h3>
      <p className="quiet">{w.linksHelp}</p>
      <ul className="links">
        {links.map((one) => {
          const address = linkAddress(one.link ?? "");
          const about = [w.until(day(one.until)), w.used(one.used, one.uses), one.approval && w.withApproval, one.accounts && (one.accountKind === "guest" ? w.forGuests(one.accountUntil && day(one.accountUntil)) : w.withAccounts)].filter(Boolean).join(" · ");
          return (
            <li key={one.link}>
              <div className="inline-form">
                <input className="field" readOnly value={address} aria-label={w.links} onFocus={(event) => event.target.select()} />
                <IconButton icon="qr" label={w.qr} onClick={() => setShown(address)} />
                <IconButton icon="copy" label={w.copyLink} className="is-accent" onClick={() => void copy(address)} />
                <IconButton icon="trash" label={w.withdraw} onClick={() => setLeaving(one)} />
              </div>
              <small className="quiet">{about}</small>
            </li>
          );
        })}
      </ul>
      <form className="form" onSubmit={submit(create)} aria-label={w.newLink}>
        <div className="pair">
          <label>{w.validFor}
            <select className="field" value={days} onChange={(event) => setDays(Number(event.target.value))}>
              {DAYS.map((one) => <option key={one} value={one}>{one === 365 ? w.aYear : w.days(one)}</option>)}
            </select>
          </label>
          <label>{w.uses}
            <select className="field" value={uses} onChange={(event) => setUses(Number(event.target.value))}>
              {USES.map((one) => <option key={one} value={one}>{one === 0 ? w.anyNumber : w.people(one)}</option>)}
            </select>
          </label>
        </div>
        <label className="check"><input type="checkbox" checked={approval} onChange={(event) => setApproval(event.target.checked)} />{w.approval}</label>
        {mayCreateAccounts && (
          <label className="check">
            <input type="checkbox" name="accounts" checked={accounts} onChange={(event) => setAccounts(event.target.checked)} /><span>{w.accounts}<small>{w.accountsHelp}</small></span>
          </label>
        )}
        {accounts && hasTeam && (
          <>
            <div className="pair">
              <label>{w.joinAs}
                <select className="field" name="kind" value={isForGuests ? "guest" : "colleague"} onChange={(event) => setForGuests(event.target.value === "guest")}>
                  <option value="colleague">{w.colleagues}</option><option value="guest">{w.guests}</option>
                </select>
              </label>
              {isForGuests && (
                <label>{w.guestEnd}
                  <select className="field" name="stay" value={guestDays} onChange={(event) => setGuestDays(Number(event.target.value))}>
                    {[...DAYS, 0].map((one) => <option key={one} value={one}>{one === 0 ? w.noEnd : one === 365 ? w.aYear : w.days(one)}</option>)}
                  </select>
                </label>
              )}
            </div>
            <small className="quiet">{isForGuests ? w.guestsHelp : w.colleaguesHelp}</small>
          </>
        )}
        <button className="button" disabled={isBusy}>{w.create}</button>
      </form>
      {shown !== undefined && <Suspense><QrDialog address={shown} onClose={() => setShown(undefined)} /></Suspense>}
      {leaving !== undefined && <Confirm title={w.withdrawSure} help={isOpen ? w.withdrawOpenHelp : w.withdrawHelp} action={w.withdraw} onClose={() => setLeaving(undefined)} onConfirm={() => withdraw(leaving)} />}
    </section>
  );
}

function Friends({ group, mayAdd, invited, onChange }: { group: Group; mayAdd: boolean; invited: ReadonlySet<string>; onChange: () => void }) {
  const online = useOnline();
  const w = words();
  const [text, setText] = useState("");
  const friends = useOutsiders(group, text, true).slice(0, FRIENDS_MOST);
  const invite = (user: string): void => attempt(async () => {
    await group.invites.user(user);
    onChange();
  });
  const withdraw = (user: string): void => attempt(async () => {
    await group.invites.withdraw({ link: undefined, user });
    onChange();
  });
  // A new user knows nobody yet, but may know names.
  if (mayAdd && friends.length === 0 && text === "") {
    return (
      <section>
        <h3>{t.addMember}</h3>
        <p className="quiet">{peopleWords().findHelp}</p>
        <AddMember group={group} />
        <p className="quiet" role="status">{t.memberCount(group.memberCount ?? 1)}</p>
      </section>
    );
  }
  return (
    <section>
      <h3>{peopleWords().known}</h3>
      <p className="quiet">{friends.length === 0 && text === "" ? w.noFriends : w.friendsHelp}</p>
      {(friends.length > 0 || text !== "") && (
        <input className="field" type="search" value={text} placeholder={peopleWords().find} aria-label={peopleWords().find} onChange={(event) => setText(event.target.value)} />
      )}
      <ul>
        {friends.map(({ user, name }) => (
          <li key={user} className="person">
            <Avatar id={user} name={name} size={36} online={online.has(user)} />
            <span className="grow" dir="auto">{name}</span>
            {invited.has(user) ? (
              <><span className="quiet">{w.invited}</span><button className="link-button" aria-label={`${w.withdraw}: ${name}`} onClick={() => withdraw(user)}>{w.withdraw}</button></>
            ) : <button className="button is-quiet" aria-label={`${w.invite}: ${name}`} onClick={() => invite(user)}>{w.invite}</button>}
          </li>
        ))}
      </ul>
    </section>
  );
}
