/** The state of a paused key, hook, bot or setting, with the button that adopts it. */
import type { Adoption, KeyList, RoleList } from "../answers.ts";
import { change, useAnswer } from "../api.ts";
import { useMay } from "../session.ts";
import { adoption as words } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { FormButton } from "./dialog.tsx";
import { Card, NodeError, Tag } from "./page.tsx";
import { Table } from "./table.tsx";

/** The name of a setting that is a person's role begins like this. The id of the person follows. */
const ROLE = "role:";

function Adopt({ name, request, isRole = false }: { name: string; request: Adoption; isRole?: boolean }) {
  const mayAdopt = useMay()("manage_access");
  const [help, done] = isRole ? [words.roleHelp, words.roleAdopted] : [words.help, words.adopted];
  const adopt = () => change("/credentials/adopt", request).then(() => done);
  return mayAdopt ? <FormButton label={words.adopt} title={words.title(name)} help={help} submit={adopt} /> : null;
}

/** Returns a function that puts the name of a setting into words: a role with its holder, if this user may see roles. */
export function useSettingNames(): (setting: string) => string {
  const roles = useAnswer<RoleList>(useMay()("manage_access") ? "/roles" : undefined).value?.roles;
  return (setting) => {
    const holder = roles?.find(({ user }) => setting === ROLE + user);
    return holder === undefined ? setting : words.roleOf(holder.name || holder.user, t.roles[holder.role]);
  };
}

export function UnconfirmedSettings({ names }: { names: string[] }) {
  const inWords = useSettingNames();
  const adopt = (name: string) => (
    <Adopt name={inWords(name)} request={{ settings: [name] }} isRole={name.startsWith(ROLE)} />
  );
  return (
    <Card title={words.settings} help={words.settingsHelp}>
      <Table
        rows={names}
        keyOf={(name) => name}
        empty=""
        columns={[
          { title: t.name, cell: inWords },
          { title: t.actions, kind: "buttons", cell: adopt },
        ]}
      />
    </Card>
  );
}

/** The paused keys that have a role. The list of connections has only the keys of applications. */
export function PausedScriptKeys() {
  const { value } = useAnswer<KeyList>(useMay()("manage_access") ? "/keys" : undefined);
  const keys = value?.keys.filter(({ role, paused, expired }) => role !== null && paused !== null && !expired) ?? [];
  if (keys.length === 0) return null;
  return (
    <Card title={words.scriptKeys}>
      <Table
        rows={keys}
        keyOf={({ name }) => name}
        empty=""
        columns={[
          { title: t.name, cell: ({ name }) => name },
          { title: t.role, cell: ({ role }) => role && t.roles[role] },
          {
            title: t.state,
            cell: ({ name, paused }) => <Paused name={name} why={paused} request={{ keys: [name] }} />,
          },
        ]}
      />
    </Card>
  );
}

/** Shows that something is paused, with the button that adopts it. `why` is the node's text, in English. */
export function Paused({ name, why, request }: { name: string; why: string | null; request: Adoption }) {
  return (
    <div className="paused">
      <Tag tone="warning">{words.paused}</Tag>
      {why && (
        <small>
          <NodeError error={why} />
        </small>
      )}
      <Adopt name={name} request={request} />
    </div>
  );
}
