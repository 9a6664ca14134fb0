/** Problems of the cluster, each with the button that leads to it. */
import type { Problem } from "../answers.ts";
import { addressOf } from "../route.ts";
import { t } from "../texts/common.ts";
import { inOwnWords } from "../texts/findings.ts";
import { Copyable } from "./controls.tsx";
import { Notice } from "./page.tsx";

/** The problems that the buttons for adopting end. Their command stays, because a paused backup has its button on another page. */
const ADOPTABLE = ["credentials_paused", "settings_in_doubt"];
/** The findings that the page Backup ends. */
export const OF_BACKUP = ["no_backup", "backup_failing", "backup_behind", "backup_unchecked"];

function destination({ action: { page, id }, kind, subject = "" }: Problem): [string, string] {
  if (ADOPTABLE.includes(kind)) return [addressOf("connections"), t.lookAt(t.pages.connections)];
  if (OF_BACKUP.includes(kind)) return [addressOf("backup"), t.lookAt(t.pages.backup)];
  if (page === "node" || page === "region") return [addressOf(`${page}s`, id), t.lookAt(subject || id)];
  return [addressOf(page), t.lookAt(t.pages[page as keyof typeof t.pages] ?? page)];
}

export function ProblemNotice({ problem }: { problem: Problem }) {
  const [title, meaning] = inOwnWords(problem, problem.meaning);
  const [address, label] = destination(problem);
  // What has no page of its own needs a command.
  const hasPage = problem.action.page !== "now" || OF_BACKUP.includes(problem.kind);
  const action = (hasPage || ADOPTABLE.includes(problem.kind)) && address !== location.hash && <a className="button is-quiet" href={address}>{label}</a>;
  return (
    <Notice tone={problem.severity} title={title} action={action}>
      <p>{meaning}</p>
      {problem.detail && <p><code lang="en">{problem.detail}</code></p>}
      {!hasPage && problem.command !== null && <Copyable value={problem.command} />}
    </Notice>
  );
}
