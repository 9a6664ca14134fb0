/** Says why the case of a message does not offer to ban or mute its author. */
import type { CaseDetails } from "../answers.ts";
import { useGroup } from "../parts/by_id.tsx";
import { reports as words } from "../texts/reports.ts";

export function MissingDecisions({ of: { kind, group, author, allowed } }: { of: CaseDetails }) {
  const isMissing =
    kind === "message" &&
    group !== null &&
    !group.direct &&
    author.id !== null &&
    !author.erased &&
    !allowed.includes("mute");
  const details = useGroup(isMissing ? group.id : undefined);
  if (details === undefined) return null;
  const reason = () => {
    if (details.dissolved) return words.notOffered.dissolved;
    if (!allowed.includes("disable")) return words.notOffered.protected;
    return details.owner?.id === author.id ? words.notOffered.owner : words.notOffered.left;
  };
  return <p className="quiet not-offered">{reason()}</p>;
}
