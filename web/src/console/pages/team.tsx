/**
 * The team's settings, including the groups that colleagues join automatically, and the controls for a person's kind.
 */
import { useDeferredValue, useState } from "react";
import type {
  FoundGroups,
  GroupName,
  GroupOfTeam,
  KindList,
  NewTeamGroup,
  Person,
  PersonKindChange,
  TeamChange,
  TeamDetails,
  TeamPreview,
} from "../answers.ts";
import { ask, change, path, useAnswer } from "../api.ts";
import { list, moment, number } from "../format.ts";
import type { Body } from "../http.ts";
import { Choice, Field, Select, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { GroupLink, nameOf } from "../parts/names.tsx";
import { Card, Facts, Loaded, Notice, Tag } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { withQuery } from "../route.ts";
import { t } from "../texts/common.ts";
import { team as words } from "../texts/team.ts";

const FEATURES = ["packets", "nearby"] as const;
const GUEST_DAYS = [1, 7, 30, 90];
const PREVIEW = "/team/preview";

function OpenGroups() {
  return (
    <Loaded answer={useAnswer<TeamPreview>(PREVIEW, false)}>
      {({ open_groups: groups, more }) =>
        (groups.length > 0 || more) && (
          <Notice tone="warning" title={words.becomeVisible}>
            <p>
              {groups.map(nameOf).join(", ")} {more && words.more}
            </p>
          </Notice>
        )
      }
    </Loaded>
  );
}

function ChangeTeam({ team }: { team: TeamDetails }) {
  const label = team.name === null ? words.turnOn : words.change;
  const save = async (form: FormData): Promise<string> => {
    // Refuse to turn the team on while the list of groups that would become visible cannot be loaded.
    if (team.name === null) await ask(PREVIEW);
    await change("/team", {
      name: textOf(form, "name"),
      off: FEATURES.filter((feature) => !form.has(feature)),
    } satisfies TeamChange);
    return words.saved;
  };
  return (
    <FormButton label={label} action={t.save} submit={save}>
      <Field label={t.name} name="name" defaultValue={team.name ?? ""} required />
      <fieldset className="stack">
        <legend>{words.features}</legend>
        {FEATURES.map((feature) => (
          <Choice
            key={feature}
            type="checkbox"
            name={feature}
            label={words[feature]}
            defaultChecked={!team.off.includes(feature)}
          />
        ))}
      </fieldset>
      {team.name === null && <OpenGroups />}
    </FormButton>
  );
}

function GroupFields() {
  const [search, setSearch] = useState("");
  const answer = useAnswer<FoundGroups>(withQuery("/groups/search", { search: useDeferredValue(search) }), false);
  const optionOf = (group: GroupName) => [group.id, `${nameOf(group)} (${number(group.members)})`] as const;
  return (
    <>
      <Field label={words.findGroup} type="search" value={search} onChange={(event) => setSearch(event.target.value)} />
      <Loaded answer={answer}>
        {({ groups }) => <Select label={t.group} name="group" options={[["", ""], ...groups.map(optionOf)]} />}
      </Loaded>
      <Field label={words.onlyFor} help={words.onlyForHelp} name="provider_group" />
    </>
  );
}

async function addGroup(form: FormData): Promise<string> {
  if (textOf(form, "group") === "") throw new Error(words.chooseGroup);
  await change("/team/groups", {
    group: textOf(form, "group"),
    provider_group: textOf(form, "provider_group"),
    confirmed: form.has("consent"),
  } satisfies NewTeamGroup);
  return words.saved;
}

function removeButton(group: GroupOfTeam) {
  const remove = () => change(path`/team/groups/${group.id}/remove`).then(() => words.saved);
  return <FormButton label={words.removeGroup} title={nameOf(group)} help={words.removeGroupHelp} submit={remove} />;
}

function Details({ team }: { team: TeamDetails }) {
  const usable = FEATURES.filter((feature) => !team.off.includes(feature)).map((feature) => words[feature]);
  return (
    <>
      <Facts
        facts={[
          [t.name, team.name],
          [words.features, usable.length > 0 ? list(usable) : words.nothing],
        ]}
      />
      <Table
        rows={team.groups}
        keyOf={(group) => group.id}
        empty={words.noGroups}
        columns={[
          { title: words.groups, cell: (group) => <GroupLink group={group} /> },
          { title: words.who, cell: (group) => group.provider_group ?? words.everybody },
          { title: t.members, kind: "number", cell: (group) => number(group.members) },
          { title: t.actions, kind: "buttons", cell: removeButton },
        ]}
      />
    </>
  );
}

export function Team() {
  const answer = useAnswer<TeamDetails>("/team");
  const turnOff = () => change("/team/off").then(() => words.isOff);
  const actions = answer.value !== undefined && (
    <>
      <ChangeTeam team={answer.value} />
      {answer.value.name !== null && (
        <>
          <FormButton label={words.addGroup} help={words.addGroupHelp} action={t.save} submit={addGroup}>
            <GroupFields />
          </FormButton>
          <FormButton label={words.turnOff} look="risky" help={words.turnOffHelp} submit={turnOff} />
        </>
      )}
    </>
  );
  return (
    <Card title={words.title} help={words.help} actions={actions}>
      <Loaded answer={answer}>
        {(team) => (team.name === null ? <p className="nothing">{words.none}</p> : <Details team={team} />)}
      </Loaded>
    </Card>
  );
}

export function KindTag({ person: { kind, until_ms: end } }: { person: Person }) {
  if (!kind || (kind === "member" && end === null)) return null;
  return end === null ? (
    <Tag>{kind}</Tag>
  ) : (
    <Tag tone={end < Date.now() ? "critical" : "warning"}>{words.until(kind, moment(end))}</Tag>
  );
}

function KindFields({ person: { kind, until_ms: end } }: { person: Person }) {
  const answer = useAnswer<KindList>("/kinds", false);
  const kept = end === null ? [] : [[String(end), words.keepEnd(moment(end))] as const];
  const [now] = useState(Date.now);
  const ends = GUEST_DAYS.map((days) => [String(now + days * 86_400_000), words.afterDays(days)] as const);
  return (
    <Loaded answer={answer}>
      {({ kinds }) => (
        <>
          <Select
            label={words.kind}
            name="kind"
            options={kinds.map((one) => [one.kind, one.kind])}
            defaultValue={kind ?? ""}
          />
          <Select label={words.ends} name="end" options={[...kept, ["", t.never], ...ends]} />
        </>
      )}
    </Loaded>
  );
}

export function ChangeKind({ person }: { person: Person }) {
  if (!person.kind) return null;
  const save = async (form: FormData): Promise<string> => {
    // The kinds have not loaded yet. Sending an empty kind would assign the default kind, with all its rights.
    if (!form.has("kind")) throw new Error(t.loading);
    const end = textOf(form, "end");
    const seconds = end === "" ? undefined : Math.max(0, Math.round((Number(end) - Date.now()) / 1000));
    await change(path`/people/${person.id}/kind`, {
      kind: textOf(form, "kind"),
      seconds,
    } satisfies Body<PersonKindChange>);
    return words.kindSaved;
  };
  return (
    <FormButton label={words.changeKind} help={words.kindHelp} action={t.save} submit={save}>
      <KindFields person={person} />
    </FormButton>
  );
}
