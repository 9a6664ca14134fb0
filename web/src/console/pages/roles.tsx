/** Who has a role, and the forms that give and take one. */
import type { ChangedRole, NewRole, PasskeyLink, PasskeyRule, PersonName, Role, RoleList } from "../answers.ts";
import { change, path, useAnswer } from "../api.ts";
import type { Body } from "../http.ts";
import { ROLES } from "../choices.ts";
import { date, moment, number } from "../format.ts";
import { Choice, Copyable, ReasonField, reasonOf, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { nameOf, PersonLink } from "../parts/names.tsx";
import { Card, Loaded, Tag } from "../parts/page.tsx";
import { Picker } from "../parts/picker.tsx";
import { Table } from "../parts/table.tsx";
import { adoption, roles as words } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { people } from "../texts/people.ts";

async function save(user: string, form: FormData): Promise<string> {
  const request: Body<NewRole> = { user, role: textOf(form, "role"), reason: reasonOf(form), accept_loss: form.get("credentials") === "pause" || form.has("consent") || undefined, adopt: form.get("credentials") === "adopt" || undefined };
  const { returns } = await change<ChangedRole>("/roles", request);
  return returns ? words.returns(t.roles[returns.role], returns.group, returns.provider) : words.saved;
}

/** `present` is undefined for a person whom the form has yet to name. */
function RoleFields({ present }: { present?: Role | "none" }) {
  return (
    <>
      <fieldset className="stack">
        <legend className="unseen">{t.role}</legend>
        {ROLES.map((role) => <Choice key={role} type="radio" name="role" value={role} label={t.roles[role]} help={words.may[role]} defaultChecked={role === present} required />)}
        {present !== undefined && <Choice type="radio" name="role" value="none" label={words.noRole} defaultChecked={present === "none"} />}
      </fieldset>
      {(present === "owner" || present === "operator") && (
        <fieldset className="stack">
          <legend>{words.credentials}</legend>
          <Choice type="radio" name="credentials" value="pause" label={words.pauseCredentials} />
          <Choice type="radio" name="credentials" value="adopt" label={adoption.instead} help={adoption.insteadHelp} />
        </fieldset>
      )}
      <ReasonField />
    </>
  );
}

export function ChangeRole({ person, role }: { person: PersonName; role: Role | null }) {
  return (
    <FormButton label={role === null ? words.give : words.change} title={words.changeTitle(nameOf(person))} action={t.save} submit={(form) => save(person.id, form)}>
      <RoleFields present={role ?? "none"} />
    </FormButton>
  );
}

function PasskeyLinkButton({ person }: { person: PersonName }) {
  const make = async () => {
    const { link, expires_ms } = await change<PasskeyLink>(path`/people/${person.id}/passkey-link`);
    return <><p>{people.passOn(nameOf(person), moment(expires_ms))}</p><Copyable value={link} /></>;
  };
  return <FormButton label={words.passkeyLink} help={words.passkeyLinkHelp(nameOf(person))} action={people.makeLink} submit={make} />;
}

function PasskeyRuleButton({ isOn }: { isOn: boolean }) {
  const [label, help] = isOn ? [words.allowPasswords, words.allowPasswordsHelp] : [words.demandPasskey, words.demandPasskeyHelp];
  return <FormButton label={label} help={help} submit={() => change("/roles/passkey", { required: !isOn } satisfies PasskeyRule).then(() => words.ruleSaved)} />;
}

export function Roles() {
  const answer = useAnswer<RoleList>("/roles");
  const give = (
    <FormButton label={words.give} action={t.save} submit={(form) => save(textOf(form, "user"), form)}>
      <Picker of="person" label={people.person} name="user" required />
      <RoleFields />
    </FormButton>
  );
  return (
    <Card title={words.title} help={words.help} actions={<>{answer.value !== undefined && <PasskeyRuleButton isOn={answer.value.needs_passkey} />}{give}</>}>
      <Loaded answer={answer}>
        {({ roles }) => (
          <Table rows={roles.map((holder) => ({ ...holder, id: holder.user }))} keyOf={(holder) => holder.id} empty={words.nobody} columns={[
            { title: people.person, cell: (holder) => <span className="row"><PersonLink person={holder} />{holder.disabled && <Tag tone="critical">{people.disabled}</Tag>}</span> },
            { title: t.role, cell: (holder) => <>{t.roles[holder.role]}<small>{holder.provider}</small></> },
            { title: words.since, cell: (holder) => date(holder.since_ms) },
            { title: words.passkeys, kind: "number", cell: (holder) => number(holder.passkeys) },
            { title: t.actions, kind: "buttons", cell: (holder) => <><ChangeRole person={holder} role={holder.role} /><PasskeyLinkButton person={holder} /></> },
          ]} />
        )}
      </Loaded>
    </Card>
  );
}
