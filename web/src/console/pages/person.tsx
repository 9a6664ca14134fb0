/** One person: whether they get notifications, their devices and groups, and what operators did. */
import type { DisabledChange, MembershipList, NotificationReason, PasswordLink, PersonDetails } from "../answers.ts";
import { change, path, useAnswer } from "../api.ts";
import { moment, number, UNKNOWN } from "../format.ts";
import { Entries } from "../log/entries.tsx";
import { Holds } from "../retention/holds.tsx";
import { DecidedCases } from "../moderation/queue.tsx";
import { EraseButton, SweepButton, SweepStatus } from "../moderation/sweep.tsx";
import { useSettingNames } from "../parts/adoption.tsx";
import { ActionButton, Choice, Copyable, ReasonField, reasonOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Avatar, GroupLink, nameOf } from "../parts/names.tsx";
import { Card, Loaded, Notice, NotReached, OutOfDate, Page, Pending, Tag, When, type Crumb } from "../parts/page.tsx";
import { Pages } from "../parts/search.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { useMay, useSession } from "../session.ts";
import { adoption } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { erasure } from "../texts/erasure.ts";
import { inOwnWords } from "../texts/findings.ts";
import { groups as groupWords, people as words } from "../texts/people.ts";
import { CALL_COLUMNS, testPush } from "./calls.tsx";
import { ChangeRole } from "./roles.tsx";
import { ChangeKind, KindTag } from "./team.tsx";

const PEOPLE: Crumb = [t.pages.people, addressOf("people")];
const TONES = { none: "critical", some: "warning", all: "good" } as const;

function ReasonItem({ reason }: { reason: NotificationReason }) {
  const [title, advice] = inOwnWords(reason, reason.advice);
  return <li><div><strong>{title}</strong><p className="quiet">{advice}</p></div></li>;
}

function Notifications({ person }: { person: PersonDetails }) {
  const { notifications: { state, reasons }, push_devices: devices } = person;
  return (
    <Card title={words.notifications} actions={devices.length > 0 && <ActionButton act={() => testPush(person.id)}>{t.sendTest}</ActionButton>}>
      <Notice tone={TONES[state]} title={words.gets[state](nameOf(person))}>{state === "all" && <p>{words.nothingBlocks}</p>}</Notice>
      {reasons.length > 0 && <ul className="items">{reasons.map((reason, at) => <ReasonItem key={at} reason={reason} />)}</ul>}
      {devices.length > 0 && (
        <Table rows={devices} keyOf={(device) => device.device} empty="" columns={[
          { title: words.pushDevice, cell: (device) => <>{t.pushServices[device.service]}<small>{device.host}</small></> },
          ...CALL_COLUMNS,
        ]} />
      )}
    </Card>
  );
}

function LeftBehind({ left }: { left: PersonDetails["leaves_behind"] }) {
  const [may, inWords] = [useMay(), useSettingNames()];
  if (left === null) return null;
  const pausing = [...left.keys, ...left.hooks.map((hook) => hook.url), ...left.bots, ...(left.settings ?? []), ...(left.check ? [words.check] : []), ...(left.backup ? [words.backup] : []), ...(left.old_webhooks ? [words.oldWebhooks] : [])];
  const { keys, hooks, backup, settings = [], join_tokens, owner_link } = left.without_maker;
  const unknown = [...keys, ...hooks.map((hook) => words.hookNumber(hook)), ...(join_tokens > 0 ? [words.joinTokens(join_tokens)] : []), ...(owner_link ? [words.ownerLink] : [])];
  return (
    <>
      {left.revoked_keys.length > 0 && <Notice tone="warning" title={words.keysRevoked} text={left.revoked_keys.join(", ")} />}
      {pausing.length > 0 && <Notice tone="warning" title={words.willPause} text={pausing.join(", ")} />}
      {pausing.length > 0 && may("manage_access") && <Choice type="checkbox" name="adopt" label={adoption.instead} help={adoption.insteadHelp} />}
      {unknown.length > 0 && <Notice tone="warning" title={words.withoutMaker} text={unknown.join(", ")} />}
      {settings.length > 0 && <Notice tone="warning" title={words.settingsInDoubt} text={settings.map(inWords).join(", ")} />}
      {backup !== null && <Notice tone="warning" title={words.backupInDoubt} text={backup} />}
    </>
  );
}

function OwnedGroups({ id }: { id: string }) {
  return (
    <Pages<MembershipList> route={path`/people/${id}/groups`}>
      {({ groups }) => {
        const owned = groups.filter(({ role, dissolved }) => role === "owner" && dissolved !== true);
        return owned.length > 0 && <Notice tone="warning" title={words.ownsGroups}>{owned.map((group) => <p key={group.id}><GroupLink group={group} /></p>)}</Notice>;
      }}
    </Pages>
  );
}

function Actions({ person }: { person: PersonDetails }) {
  const may = useMay();
  // A password link would end this sign-in before the link is copied, and a disabled person cannot undo it.
  const isSelf = useSession()?.user === person.id;
  const name = nameOf(person);
  const send = <T,>(action: string, form: FormData, body = {}) => change<T>(path`/people/${person.id}/${action}`, { ...body, reason: reasonOf(form) });
  const makeLink = async (form: FormData) => {
    const { link, expires_ms } = await send<PasswordLink>("password-link", form);
    return <><p>{words.passOn(name, moment(expires_ms))}</p><Copyable value={link} /></>;
  };
  return (
    <>
      <FormButton label={words.signOut} help={words.signOutHelp(name)} submit={(form) => send("sign-out", form).then(() => words.signedOut(name))}><ReasonField /></FormButton>
      {!isSelf && may("make_password_links") && person.has_account && person.sign_in_name !== null && (
        <FormButton label={words.passwordLink} help={words.passwordLinkHelp(name)} action={words.makeLink} submit={makeLink}><ReasonField /></FormButton>
      )}
      {person.disabled
        ? <ActionButton act={() => send("disable", new FormData(), { disabled: false } satisfies DisabledChange).then(() => words.isEnabled(name))}>{words.enable}</ActionButton>
        : !isSelf && (
          <FormButton label={words.disable} look="risky" title={words.disableTitle(name)} help={words.disableHelp} submit={(form) => send("disable", form, { disabled: true, ...(form.has("adopt") && { adopt: true }) } satisfies DisabledChange).then(() => words.isDisabled(name))}>
            <OwnedGroups id={person.id} />
            <LeftBehind left={person.leaves_behind} />
            <ReasonField />
          </FormButton>
        )}
      {!isSelf && may("moderate") && <SweepButton person={person} />}
      {!isSelf && may("manage_access") && <EraseButton person={person} />}
    </>
  );
}

function Memberships({ id }: { id: string }) {
  return (
    <Card title={t.pages.groups}>
      <Pages<MembershipList> route={path`/people/${id}/groups`}>
        {({ groups, direct_chats }) => (
          <>
            <Table rows={groups} keyOf={(group) => group.id} empty={words.noGroups} columns={[
              { title: t.group, cell: (group) => <GroupLink group={group} /> },
              { title: t.role, cell: ({ role }) => (role === null ? UNKNOWN : groupWords.roles[role]) },
              { title: words.notifications, cell: ({ notify }) => (notify === null ? UNKNOWN : words.notify[notify]) },
              { title: t.members, kind: "number", cell: (group) => number(group.members) },
            ]} />
            {direct_chats > 0 && <p className="quiet">{words.directChats(direct_chats)}</p>}
          </>
        )}
      </Pages>
    </Card>
  );
}

export function PersonPage({ id }: { id: string }) {
  const may = useMay();
  const answer = useAnswer<PersonDetails>(path`/people/${id}`);
  const person = answer.value;
  if (person === undefined) return <Pending answer={answer} title={words.person} above={[PEOPLE]} />;
  const removal = <><SweepStatus user={person.id} /><Holds user={person.id} /></>;
  const history = (
    <Card title={may("read_whole_audit") ? words.history : words.ownHistory}>
      <Entries key={person.id} filter={{ target: person.id }} count={10} />
    </Card>
  );
  if (person.erased) return <Page title={erasure.deletedAccount} above={[PEOPLE]} help={<code>{person.id}</code>}>{removal}{history}</Page>;
  const { role } = person;
  // Only owners act on people who have a role.
  const mayAct = role === null || may("manage_access");
  const state = person.disabled ? <Tag tone="critical">{words.disabled}</Tag> : person.presence === "in_use" && <Tag tone="good">{words.inUse}</Tag>;
  return (
    <Page
      title={nameOf(person)} above={[PEOPLE]} mark={<Avatar of={person} size={52} />} tags={<><OutOfDate value={answer.error !== undefined}>{state}</OutOfDate>{role && <Tag>{t.roles[role]}</Tag>}<KindTag person={person} /></>}
      help={<>{[person.sign_in_name, person.email, person.region].filter(Boolean).join(" · ")} · <code>{person.id}</code></>}
      actions={<>{may("manage_access") && <><ChangeRole person={person} role={role} /><ChangeKind person={person} /></>}{mayAct && <Actions person={person} />}</>}
    >
      {removal}
      <Loaded answer={answer}>{() => <><NotReached answer={person} /><Notifications person={person} /></>}</Loaded>
      {person.identities.length > 0 && (
        <Card title={words.identities} help={words.identitiesHelp}>
          <Table rows={person.identities} keyOf={({ provider, sub }) => `${provider} ${sub}`} empty="" columns={[
            { title: words.provider, cell: words.providerName },
            { title: t.name, kind: "address", cell: (identity) => identity.name || UNKNOWN },
            { title: words.userName, kind: "address", cell: (identity) => identity.user_name || UNKNOWN },
            { title: words.email, kind: "address", cell: (identity) => identity.email || UNKNOWN },
            { title: "sub", kind: "address", cell: (identity) => <code>{identity.sub}</code> },
          ]} />
        </Card>
      )}
      <Card title={words.devices}>
        <Table rows={person.devices} keyOf={(device) => device.id} empty={words.noDevices} columns={[
          { title: words.device, cell: (device) => <>{device.device || words.unknownDevice}<small>{device.provider}</small></> },
          { title: words.signedIn, cell: (device) => <When time={device.created_ms} /> },
          { title: words.lastUsed, cell: (device) => <When time={device.used_ms} /> },
        ]} />
      </Card>
      {may("moderate") && <DecidedCases author={person.id} />}
      <Memberships id={person.id} />
      {history}
    </Page>
  );
}
