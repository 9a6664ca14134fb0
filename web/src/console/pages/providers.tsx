/** The providers of OpenID Connect, and who may use a password beside them. */
import { useState } from "react";
import type { PasswordRule, ProviderAttachment, ProviderChange, ProviderList, ProviderRemoval, ProviderSettings } from "../answers.ts";
import { change, path, useAnswer } from "../api.ts";
import type { Body } from "../http.ts";
import { ROLES } from "../choices.ts";
import { exactDuration, list } from "../format.ts";
import { Choice, Copyable, Field, Lines, Select, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Card, Loaded } from "../parts/page.tsx";
import { Picker } from "../parts/picker.tsx";
import { Table } from "../parts/table.tsx";
import { providers as words, roles as roleWords } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { people } from "../texts/people.ts";

/** After a change of these, an id from the provider may name somebody else. */
const NAMING: (keyof ProviderChange)[] = ["issuer", "client_id", "subject_claim"];
const TEXTS: (keyof ProviderChange)[] = [...NAMING, "label", "client_secret", "client_auth", "name_claim", "roles_claim", "sign_out_url"];
const RECHECK_SECONDS = [0, 15 * 60, 3_600, 24 * 3_600];

/** The name of a group can contain commas, as in LDAP. */
const linesOf = (written: string): string[] => written.split("\n").map((line) => line.trim()).filter((line) => line !== "");

/** What the fields show at first, by their names. */
function shownOf(provider?: ProviderSettings): Readonly<Partial<Record<string, string>>> {
  if (provider === undefined) return { client_auth: "auto", recheck_seconds: "3600" };
  const { name, label, issuer, client_id, client_auth, subject_claim, name_claim, roles_claim, sign_out_url } = provider;
  const groupsWith = (role: string): string => Object.keys(provider.roles).filter((group) => provider.roles[group] === role).join("\n");
  return {
    name, label, issuer, client_id, client_auth, subject_claim, name_claim, roles_claim, sign_out_url,
    scopes: provider.scopes.join(" "), allow: provider.allow.join("\n"), recheck_seconds: provider.recheck_by_default === true ? "" : String(provider.recheck_seconds),
    ...Object.fromEntries(ROLES.map((role) => [role, groupsWith(role)])),
  };
}

const differs = (form: FormData, name: string, provider?: ProviderSettings): boolean =>
  linesOf(textOf(form, name)).join("\n") !== linesOf(shownOf(provider)[name] ?? "").join("\n");

/** Sends only what has changed: the node keeps the rest, or takes its default. */
async function save(form: FormData, provider?: ProviderSettings) {
  const isChanged = (name: string): boolean => differs(form, name, provider);
  const roles = ROLES.toReversed().flatMap((role) => linesOf(textOf(form, role)).map((group) => [group, role]));
  const saved = await change<ProviderSettings>("/providers", {
    name: textOf(form, "name"),
    ...Object.fromEntries(TEXTS.filter(isChanged).map((name) => [name, textOf(form, name)])),
    scopes: isChanged("scopes") ? textOf(form, "scopes").split(/[\s,]+/).filter(Boolean) : undefined,
    allow: isChanged("allow") ? linesOf(textOf(form, "allow")) : undefined,
    roles: ROLES.some(isChanged) ? Object.fromEntries(roles) : undefined,
    recheck_seconds: isChanged("recheck_seconds") ? Number(textOf(form, "recheck_seconds")) : undefined,
    accept_loss: form.has("consent") || undefined,
    people: (["same", "other"] as const).find((choice) => choice === textOf(form, "people")),
  } satisfies Body<ProviderChange>);
  const addresses = [[words.redirect, saved.redirect_uri], [words.afterSignOut, saved.post_logout_redirect_uri], [words.backChannel, saved.backchannel_logout_uri]] as const;
  return <><p>{words.register}</p>{addresses.map(([label, address]) => <div key={label}><strong>{label}</strong><Copyable value={address} /></div>)}</>;
}

function ProviderFields({ provider }: { provider?: ProviderSettings }) {
  const shown = shownOf(provider);
  const [asksWho, setAsksWho] = useState(false);
  const field = (name: string) => ({ name, defaultValue: shown[name] });
  const noteChange = ({ currentTarget: { form } }: { currentTarget: HTMLInputElement }): void =>
    setAsksWho(provider !== undefined && form !== null && NAMING.some((name) => differs(new FormData(form), name, provider)));
  const times = [...new Set([...RECHECK_SECONDS, provider?.recheck_seconds ?? 0])].sort((a, b) => a - b);
  const rechecks = times.map((seconds) => [String(seconds), seconds === 0 ? words.noRecheck : exactDuration(seconds)] as const);
  return (
    <>
      <Field label={t.name} help={words.nameHelp} {...field("name")} readOnly={provider !== undefined} pattern="[a-z0-9\-]{1,32}" placeholder="company" required />
      <Field label={words.label} {...field("label")} />
      <Field label={words.issuer} {...field("issuer")} onChange={noteChange} type="url" placeholder="https://" required />
      <Field label={words.clientId} {...field("client_id")} onChange={noteChange} required />
      <Field label={words.secret} help={provider?.has_secret === true ? words.keepSecret : undefined} name="client_secret" type="password" autoComplete="new-password" />
      <Lines label={words.allow} help={words.allowHelp} {...field("allow")} />
      <Select
        label={words.recheck} help={words.recheckHelp} {...field("recheck_seconds")}
        options={provider?.recheck_by_default === true ? [["", words.defaultRecheck], ...rechecks] : rechecks}
      />
      <details>
        <summary>{words.advanced}</summary>
        <div className="stack">
          {ROLES.map((role) => <Lines key={role} label={words.groupsOf(t.roles[role])} {...field(role)} />)}
          <Field label={words.rolesClaim} {...field("roles_claim")} placeholder="groups" required={Boolean(shown.roles_claim)} />
          <Field label={words.nameClaim} {...field("name_claim")} placeholder="name" />
          <Field label={words.subjectClaim} {...field("subject_claim")} onChange={noteChange} placeholder="sub" />
          <Field label={words.scopes} name="scopes" defaultValue={shown.scopes ?? "openid profile email"} />
          <Select label={words.clientAuth} {...field("client_auth")} options={[["auto", words.asListed], ["post", "client_secret_post"]]} />
          <Field label={words.signOutUrl} help={words.signOutUrlHelp} {...field("sign_out_url")} />
        </div>
      </details>
      {asksWho && (
        <fieldset className="stack">
          <legend>{words.who}</legend>
          <Choice type="radio" name="people" value="same" label={words.samePeople} help={words.samePeopleHelp} required />
          <Choice type="radio" name="people" value="other" label={words.otherPeople} help={words.otherPeopleHelp} required />
        </fieldset>
      )}
    </>
  );
}

function buttons(provider: ProviderSettings) {
  const label = provider.label || provider.name;
  const remove = (form: FormData) => change(path`/providers/${provider.name}/remove`, { accept_loss: form.has("consent") } satisfies ProviderRemoval).then(() => words.removed);
  const attach = (form: FormData) =>
    change(path`/providers/${provider.name}/attach`, { user: textOf(form, "user"), sub: textOf(form, "sub"), take: form.has("take") } satisfies ProviderAttachment).then(() => words.attached);
  return (
    <>
      <FormButton label={words.edit} title={label} action={t.save} submit={(form) => save(form, provider)}><ProviderFields provider={provider} /></FormButton>
      <FormButton label={words.attach} title={words.attachTitle(label)} help={words.attachHelp} submit={attach}>
        <Picker of="person" label={people.person} name="user" required />
        <Field label={words.idThere(provider.subject_claim)} name="sub" required />
        <Choice type="checkbox" name="take" label={words.take} help={words.takeHelp} />
      </FormButton>
      <FormButton label={t.remove} look="risky" title={words.removeTitle(label)} help={words.removeHelp} submit={remove} />
    </>
  );
}

function Passwords({ areOpen }: { areOpen: boolean }) {
  const [label, help] = areOpen ? [words.closePasswords, words.closePasswordsHelp] : [words.openPasswords, words.openPasswordsHelp];
  const submit = () => change("/passwords", { for: areOpen ? "owners" : "everybody" } satisfies PasswordRule).then(() => roleWords.ruleSaved);
  return <FormButton label={label} look={areOpen ? "risky" : "quiet"} title={label} help={help} submit={submit} />;
}

export function Providers() {
  const answer = useAnswer<ProviderList>("/providers");
  const areOpen = answer.value?.passwords !== "owners";
  const actions = (
    <>
      {(!areOpen || (answer.value?.providers.length ?? 0) > 0) && <Passwords areOpen={areOpen} />}
      <FormButton label={words.add} action={t.save} submit={(form) => save(form)}><ProviderFields /></FormButton>
    </>
  );
  return (
    <Card title={words.title} help={areOpen ? words.help : words.helpWithoutPasswords} actions={actions}>
      <Loaded answer={answer}>
        {({ providers }) => (
          <Table rows={providers} keyOf={(provider) => provider.name} empty={words.none} columns={[
            { title: t.name, cell: (provider) => <>{provider.label || provider.name}<small>{provider.issuer}</small></> },
            { title: words.allow, cell: (provider) => list(provider.allow) || words.invitedOnly },
            { title: t.actions, kind: "buttons", cell: buttons },
          ]} />
        )}
      </Loaded>
    </Card>
  );
}
