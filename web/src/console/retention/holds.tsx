/** The legal holds, with the people and groups that they cover. */
import { useState } from "react";
import type { Hold, HoldList, NewHold, PersonSweep } from "../answers.ts";
import { change, path, useAnswer } from "../api.ts";
import { date } from "../format.ts";
import type { Body } from "../http.ts";
import { GroupById, PersonById } from "../parts/by_id.tsx";
import { Button, Choice, Copyable, Field, ReasonField, reasonOf, textOf } from "../parts/controls.tsx";
import { Dialog, DialogButton, FormButton } from "../parts/dialog.tsx";
import { Card, Failure, Loaded, Page, Tag } from "../parts/page.tsx";
import { Picker } from "../parts/picker.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { useMay } from "../session.ts";
import { t } from "../texts/common.ts";
import { erasure } from "../texts/erasure.ts";
import { holds as words } from "../texts/retention.ts";

/** Number of names shown before "more". Each takes requests, and a hold can have 200. */
const NAMES_AT_FIRST = 4;

function HeldPerson({ id }: { id: string }) {
  const route = useMay()("manage_people") ? path`/people/${id}/sweep` : undefined;
  const sweep = useAnswer<PersonSweep>(route, false).value?.sweep;
  return (
    <>
      <PersonById id={id} />
      {sweep?.erases && sweep.waits_for === "hold" && <Tag tone="warning">{erasure.waitsForHold}</Tag>}
    </>
  );
}

function HoldScope({ hold }: { hold: Hold }) {
  const [showsAll, setShowsAll] = useState(false);
  if (hold.all_groups) return erasure.allGroups;
  const all = [
    ...hold.users.map((id) => <HeldPerson key={id} id={id} />),
    ...hold.groups.map((id) => <GroupById key={id} id={id} />),
  ];
  const shown = showsAll ? all : all.slice(0, NAMES_AT_FIRST);
  return (
    <span className="row covered">
      {shown}
      {shown.length < all.length && (
        <Button onClick={() => setShowsAll(true)}>{words.more(all.length - shown.length)}</Button>
      )}
    </span>
  );
}

async function add(form: FormData): Promise<string> {
  const [users, groups] = [form.getAll("users").map(String), form.getAll("groups").map(String)];
  // The node would take empty lists for "all groups".
  if (textOf(form, "scope") === "chosen" && users.length + groups.length === 0) throw new Error(words.chooseSome);
  await change("/holds", { name: textOf(form, "name"), users, groups, reason: reasonOf(form) } satisfies Body<NewHold>);
  return words.added;
}

function HoldFields() {
  const [isForAll, setForAll] = useState(false);
  return (
    <>
      <Field label={t.name} help={words.nameHelp} name="name" pattern="[A-Za-z0-9_\-]+" maxLength={64} required />
      <fieldset className="stack">
        <legend className="unseen">{words.covers}</legend>
        <Choice
          type="radio"
          name="scope"
          value="chosen"
          label={words.chosen}
          checked={!isForAll}
          onChange={() => setForAll(false)}
        />
        <Choice
          type="radio"
          name="scope"
          value="all"
          label={erasure.allGroups}
          help={words.allHelp}
          checked={isForAll}
          onChange={() => setForAll(true)}
        />
      </fieldset>
      {!isForAll && (
        <>
          <Picker of="person" label={t.pages.people} help={words.peopleHelp} name="users" multiple />
          <Picker of="group" label={t.pages.groups} name="groups" multiple />
        </>
      )}
      <ReasonField />
    </>
  );
}

function Buttons({ hold }: { hold: Hold }) {
  const name = hold.hold;
  const end = (form: FormData) => change(path`/holds/${name}/end`, { reason: reasonOf(form) }).then(() => words.ended);
  return (
    <>
      <DialogButton label={words.export}>
        {(close) => (
          <Dialog title={words.exportTitle(name)} onClose={close}>
            <p>{words.exportHelp}</p>
            <Copyable value={`folkmoot hold export ${name.startsWith("-") ? "-- " : ""}${name} ${name}.zip`} />
          </Dialog>
        )}
      </DialogButton>
      <FormButton label={words.end} look="risky" title={words.endTitle(name)} help={words.endHelp} submit={end}>
        <HoldScope hold={hold} />
        <ReasonField />
        <Choice type="checkbox" label={erasure.understood} required />
      </FormButton>
    </>
  );
}

export function HoldsPage() {
  const answer = useAnswer<HoldList>("/holds");
  const addButton = (
    <FormButton label={words.add} look="main" help={words.addHelp} submit={add}>
      <HoldFields />
    </FormButton>
  );
  return (
    <Page title={t.pages.holds} help={words.help} actions={addButton}>
      <Loaded answer={answer}>
        {({ holds }) => (
          <div className="card">
            <Table
              rows={holds}
              keyOf={({ hold }) => hold}
              empty={words.none}
              columns={[
                { title: t.name, cell: ({ hold }) => hold },
                { title: words.covers, kind: "address", cell: (hold) => <HoldScope hold={hold} /> },
                { title: erasure.begun, cell: (hold) => date(hold.since_ms) },
                { title: t.actions, kind: "buttons", cell: (hold) => <Buttons hold={hold} /> },
              ]}
            />
          </div>
        )}
      </Loaded>
    </Page>
  );
}

/** Lists the holds that name this person. Renders nothing if there are none. */
export function Holds({ user }: { user: string }) {
  const { value, error } = useAnswer<HoldList>(useMay()("operate_cluster") ? "/holds" : undefined, false);
  const holds = value?.holds.filter(({ users }) => users.includes(user)) ?? [];
  if (holds.length === 0) return <Failure error={error} />;
  return (
    <Card title={t.pages.holds} help={words.ofPerson}>
      <Table
        rows={holds}
        keyOf={({ hold }) => hold}
        empty=""
        columns={[
          { title: t.name, cell: ({ hold }) => <a href={addressOf("holds")}>{hold}</a> },
          { title: erasure.begun, cell: (hold) => date(hold.since_ms) },
        ]}
      />
    </Card>
  );
}
