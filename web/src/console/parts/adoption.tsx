/** The state of a paused key, hook or bot, with the button that adopts it. */
import type { Adoption } from "../answers.ts";
import { change } from "../api.ts";
import { useMay } from "../session.ts";
import { adoption as words } from "../texts/access.ts";
import { FormButton } from "./dialog.tsx";
import { Tag } from "./page.tsx";

export function Paused({ name, request }: { name: string; request: Adoption }) {
  const mayAdopt = useMay()("manage_access");
  const adopt = () => change("/credentials/adopt", request).then(() => words.adopted);
  return (
    <>
      <Tag tone="warning">{words.paused}</Tag>
      <small>{words.pausedHelp}</small>
      {mayAdopt && <FormButton label={words.adopt} title={words.title(name)} help={words.help} submit={adopt} />}
    </>
  );
}
