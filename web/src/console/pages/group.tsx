/** One group: its members, home, traffic and settings. */
import { useState } from "react";
import type { GroupDetails, GroupFreeze, GroupMember, GroupMemberList, NewGroupOwner, RegionList } from "../answers.ts";
import { change, path, useAnswer } from "../api.ts";
import type { Body } from "../http.ts";
import { bytes, exactDuration, list, number, UNKNOWN } from "../format.ts";
import { ActionButton, ReasonField, reasonOf, Select, textOf } from "../parts/controls.tsx";
import { DialogButton, FormButton } from "../parts/dialog.tsx";
import { Avatar, nameOf, PersonLink } from "../parts/names.tsx";
import { Card, Facts, Loaded, NotReached, Page, Pending, Tag, When, type Crumb } from "../parts/page.tsx";
import { Picker } from "../parts/picker.tsx";
import { Pages, SearchBox } from "../parts/search.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { useMay } from "../session.ts";
import { cluster } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { groups as words, people } from "../texts/people.ts";
import { GroupTag } from "./groups.tsx";
import { PreviewDialog } from "./preview.tsx";

const GROUPS: Crumb = [t.pages.groups, addressOf("groups")];

function MoveDialog({ group, regions, onClose }: { group: GroupDetails; regions: readonly string[]; onClose: () => void }) {
  const [region, setRegion] = useState(regions[0] ?? "");
  return (
    <PreviewDialog title={words.moveTitle(nameOf(group))} plan={{ action: "move", group: group.id, region }} note={words.moveBegun} onClose={onClose}>
      <Select label={words.newHome} options={regions.map((name) => [name, name])} value={region} onChange={(event) => setRegion(event.target.value)} />
    </PreviewDialog>
  );
}

function Freeze({ group }: { group: GroupDetails }) {
  const route = path`/groups/${group.id}/freeze`;
  if (group.frozen === true) return <ActionButton act={() => change(route, { frozen: false } satisfies GroupFreeze).then(() => words.isUnfrozen)}>{words.unfreeze}</ActionButton>;
  const freeze = (form: FormData) => change(route, { frozen: true, reason: reasonOf(form) } satisfies Body<GroupFreeze>).then(() => words.isFrozen);
  return (
    <FormButton label={words.freeze} title={words.freezeTitle(nameOf(group))} help={words.freezeHelp} submit={freeze}>
      <ReasonField />
    </FormButton>
  );
}

function Actions({ group }: { group: GroupDetails }) {
  const may = useMay();
  const regions = useAnswer<RegionList>(may("operate_cluster") ? "/regions" : undefined, false).value?.regions ?? [];
  const elsewhere = regions.map(({ region }) => region).filter((region) => region !== group.home);
  const give = (form: FormData) => change(path`/groups/${group.id}/owner`, { user: textOf(form, "user") } satisfies NewGroupOwner).then(() => words.givenToColleague);
  const dissolve = (form: FormData) => change(path`/groups/${group.id}/dissolve`, { reason: reasonOf(form) }).then(() => words.isDissolved);
  return (
    <>
      {elsewhere.length > 0 && <DialogButton label={words.move}>{(close) => <MoveDialog group={group} regions={elsewhere} onClose={close} />}</DialogButton>}
      {may("moderate") && group.dissolved !== true && (
        <FormButton label={words.giveToColleague} help={words.giveToColleagueHelp} submit={give}>
          <Picker of="person" label={people.person} name="user" required />
        </FormButton>
      )}
      {may("moderate") && group.dissolved !== true && <Freeze group={group} />}
      {may("moderate") && (
        <FormButton label={words.dissolve} look="risky" title={words.dissolveTitle(nameOf(group))} help={words.dissolveHelp} submit={dissolve}>
          <ReasonField />
        </FormButton>
      )}
    </>
  );
}

function Members({ group }: { group: GroupDetails }) {
  const mayGive = useMay()("moderate") && group.dissolved !== true;
  const [search, setSearch] = useState("");
  const giveTo = (member: GroupMember) => member.role !== "owner" && (
    <FormButton
      label={words.makeOwner} title={words.makeOwnerTitle(nameOf(group), nameOf(member))} help={words.makeOwnerHelp}
      submit={() => change(path`/groups/${group.id}/owner`, { user: member.id } satisfies NewGroupOwner).then(() => words.newOwner(nameOf(member)))}
    />
  );
  return (
    <Card title={`${t.members} · ${number(group.members)}`}>
      <SearchBox label={words.searchMembers} search={search} onSearch={setSearch} />
      <Pages<GroupMemberList> route={path`/groups/${group.id}/members`} query={{ search }}>
        {({ members }) => (
          <Table rows={members} keyOf={(member) => member.id} empty={people.nobody} columns={[
            { title: people.person, cell: (member) => <span className="row"><PersonLink person={member} />{member.disabled === true && <Tag tone="critical">{people.disabled}</Tag>}</span> },
            { title: t.role, cell: (member) => words.roles[member.role] },
            mayGive && { title: t.actions, kind: "buttons", cell: giveTo },
          ]} />
        )}
      </Pages>
    </Card>
  );
}

function About({ group }: { group: GroupDetails }) {
  const maySeeCluster = useMay()("see_cluster");
  const { traffic, settings } = group;
  const linked = (label: string, address: string) => (maySeeCluster ? <a href={address}>{label}</a> : label);
  const yesOrNo = (isSet: boolean): string => (isSet ? t.yes : t.no);
  const limit = (seconds: number, otherwise: string): string => (seconds === 0 ? otherwise : exactDuration(seconds));
  return (
    <div className="stack">
      <Card title={words.traffic}>
        <Facts facts={[
          [words.roles.owner, group.owner === null ? t.none : <PersonLink person={group.owner} hasAvatar={false} />],
          [t.home, linked(group.home, addressOf("regions", group.home))],
          [cluster.shard, group.shard === null ? UNKNOWN : linked(t.shard(group.shard), addressOf("shards", group.shard))],
          [words.messages, number(traffic.messages)],
          [t.perMinute, number(traffic.messages_per_minute)],
          [words.lastEntry, <When time={traffic.last_entry_ms} />],
          [t.size, bytes(traffic.bytes)],
        ]} />
      </Card>
      <Card title={words.settings}>
        <Facts facts={[
          [words.memberCap, settings.member_cap === 0 ? words.noLimit : number(settings.member_cap)],
          [words.historyFromJoin, yesOrNo(!settings.history_from_join)],
          [words.adminsPost, yesOrNo(settings.admins_post)],
          [words.membersAdd, yesOrNo(settings.members_add)],
          [words.slowMode, limit(settings.slow_mode_seconds, t.none)],
          [words.editWithin, limit(settings.edit_within_seconds, words.noLimit)],
          [words.recallWithin, limit(settings.recall_within_seconds, words.noLimit)],
          [words.webhooks, list(group.webhooks.map(({ id, name }) => name || id || UNKNOWN)) || t.none],
          [words.bots, list(group.bots) || t.none],
        ]} />
      </Card>
    </div>
  );
}

export function GroupPage({ id }: { id: string }) {
  const answer = useAnswer<GroupDetails>(path`/groups/${id}/details`);
  const group = answer.value;
  if (group === undefined) return <Pending answer={answer} title={t.group} above={[GROUPS]} />;
  return (
    <Page
      title={nameOf(group)} help={<code>{group.id}</code>} above={[GROUPS]} mark={<Avatar of={group} size={52} isGroup />}
      tags={<><GroupTag group={group} />{group.moving && <Tag tone="warning">{words.moving}</Tag>}</>} actions={(group.dissolved !== true || group.members !== 0) && <Actions group={group} />}
    >
      <Loaded answer={answer}>{() => <><NotReached answer={group} /><div className="columns"><Members group={group} /><About group={group} /></div></>}</Loaded>
    </Page>
  );
}
