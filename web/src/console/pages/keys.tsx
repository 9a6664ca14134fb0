/** The keys of applications, scripts and laptops. */
import { useState } from "react";
import type { CreatedKey, KeyDetails, KeyList, KeyName, NewKey } from "../answers.ts";
import { ask, change, useAnswer } from "../api.ts";
import { type Body, statusOf } from "../http.ts";
import { ROLES } from "../choices.ts";
import { date } from "../format.ts";
import { Paused } from "../parts/adoption.tsx";
import { Choice, Field, NewSecret, Select, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Maker } from "../parts/maker.tsx";
import { Card, Loaded, Tag } from "../parts/page.tsx";
import { Picker } from "../parts/picker.tsx";
import { Table } from "../parts/table.tsx";
import { keys as words } from "../texts/access.ts";
import { t } from "../texts/common.ts";

const LIFETIME_DAYS = [30, 90, 365];

async function create(form: FormData) {
  const [role, scopes] = [ROLES.find((name) => name === textOf(form, "role")), form.getAll("scopes").map(String)];
  if (role === undefined && scopes.length === 0) throw new Error(words.chooseScope);
  const rights = role === undefined ? { scopes, groups: form.getAll("groups").map(String) } : { role };
  const name = textOf(form, "name");
  // After a lost answer the key may exist, and nobody has seen it.
  const explain = async (error: unknown): Promise<never> => {
    const list = statusOf(error) === 0 || statusOf(error) === 409 ? await ask<KeyList>("/keys").catch(() => undefined) : undefined;
    throw list?.keys.some((listed) => listed.name === name) ? new Error(t.keyExists(name)) : error;
  };
  const { key } = await change<CreatedKey>("/keys", { name, seconds: Number(textOf(form, "days")) * 86_400 || undefined, ...rights } satisfies Body<NewKey>).catch(explain);
  return <NewSecret value={key} />;
}

function KeyFields() {
  const [role, setRole] = useState("");
  const purposes = [["", words.application] as const, ...ROLES.map((name) => [name, words.script(t.roles[name])] as const)];
  return (
    <>
      <Field label={t.name} name="name" required />
      <Select label={words.purpose} name="role" options={purposes} value={role} onChange={(event) => setRole(event.target.value)} />
      {role === "" && (
        <>
          <fieldset className="choices-grid">
            <legend>{words.may}</legend>
            {Object.entries(words.scopes).map(([scope, help]) => <Choice key={scope} type="checkbox" name="scopes" value={scope} label={scope} help={help} />)}
          </fieldset>
          <Picker of="group" label={words.groups} help={words.groupsHelp} name="groups" multiple />
        </>
      )}
      <Select label={words.ends} name="days" options={[["", t.never], ...LIFETIME_DAYS.map((days) => [String(days), words.afterDays(days)] as const)]} />
    </>
  );
}

function revokeButton({ name }: KeyDetails) {
  return <FormButton label={words.revoke} look="risky" title={words.revokeTitle(name)} help={words.revokeHelp} submit={() => change("/keys/revoke", { name } satisfies KeyName).then(() => words.revoked)} />;
}

export function Keys() {
  const answer = useAnswer<KeyList>("/keys");
  return (
    <Card title={words.title} help={words.help} actions={<FormButton label={words.create} submit={create}><KeyFields /></FormButton>}>
      <Loaded answer={answer}>
        {({ keys }) => (
          <Table rows={keys} keyOf={(key) => key.name} empty={words.none} columns={[
            { title: t.name, cell: (key) => <>{key.name} {key.paused !== null && !key.expired && <Paused name={key.name} why={key.paused} request={{ keys: [key.name] }} />}</> },
            { title: words.may, cell: ({ role, scopes, groups }) => (role === null ? <>{scopes.join(", ")}{groups.length > 0 && <small>{words.inGroups(groups.length)}</small>}</> : t.roles[role]) },
            { title: words.created, cell: (key) => <>{date(key.created_ms)}<Maker id={key.made_by} /></> },
            { title: words.ends, cell: (key) => (key.expired ? <Tag tone="warning">{words.expired}</Tag> : key.expires_ms === null ? t.never : date(key.expires_ms)) },
            { title: t.actions, kind: "buttons", cell: revokeButton },
          ]} />
        )}
      </Loaded>
    </Card>
  );
}
