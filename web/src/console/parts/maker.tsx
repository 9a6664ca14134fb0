/** Who has made a key or a hook. */
import type { AuditPage, PersonDetails } from "../answers.ts";
import { path, useAnswer } from "../api.ts";
import { useMay } from "../session.ts";
import { people } from "../texts/people.ts";
import { PersonLink } from "./names.tsx";

const KEY = "key:";

/** Names the creator of something. `id` is that of a person, or `key:NAME` for the key of a script. */
export function Maker({ id }: { id: string | null }) {
  const user = id === null || id.startsWith(KEY) ? undefined : id;
  const may = useMay();
  const route = user !== undefined && may("manage_people") ? path`/people/${user}` : undefined;
  const { value: person, error } = useAnswer<PersonDetails>(route, false);
  // An auditor may not look people up, but the audit log names those who have acted.
  const asksLog = user !== undefined && !may("manage_people") && may("read_whole_audit");
  const log = useAnswer<AuditPage>(asksLog ? path`/audit?person=${user}&limit=1` : undefined, false);
  const isLoading = (asksLog || route !== undefined) && (person ?? error ?? log.value ?? log.error) === undefined;
  if (id === null || isLoading) return null;
  if (id.startsWith(KEY))
    return (
      <small>
        {people.madeWithKey} <bdi>{id.slice(KEY.length)}</bdi>
      </small>
    );
  return (
    <small className="maker">
      {people.madeBy} <PersonLink person={person ?? { id, name: log.value?.names?.[id] ?? null }} hasAvatar={false} />
    </small>
  );
}
