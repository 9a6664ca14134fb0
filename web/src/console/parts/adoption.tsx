/** The state of a paused key, hook, bot or setting, with the button that adopts it. */
import type { Adoption } from "../answers.ts";
import { change } from "../api.ts";
import { useMay } from "../session.ts";
import { adoption as words } from "../texts/access.ts";
import { FormButton } from "./dialog.tsx";
import { Card, Tag } from "./page.tsx";

function Adopt({ name, request }: { name: string; request: Adoption }) {
  const mayAdopt = useMay()("manage_access");
  const adopt = () => change("/credentials/adopt", request).then(() => words.adopted);
  return mayAdopt ? (
    <FormButton label={words.adopt} title={words.title(name)} help={words.help} submit={adopt} />
  ) : null;
}

export function UnconfirmedSettings({ names }: { names: string[] }) {
  return (
    <Card title={words.settings} help={words.settingsHelp}>
      {names.map((name) => (
        <p key={name}>
          <code>{name}</code> <Adopt name={name} request={{ settings: [name] }} />
        </p>
      ))}
    </Card>
  );
}

export function Paused({ name, request }: { name: string; request: Adoption }) {
  return (
    <>
      <Tag tone="warning">{words.paused}</Tag>
      <small>{words.pausedHelp}</small>
      <Adopt name={name} request={request} />
    </>
  );
}
