/** Who has made a key or a hook. */
import type { AuditPage } from "../answers.ts";
import { path, useAnswer } from "../api.ts";
import { useMay } from "../session.ts";
import { people } from "../texts/people.ts";
import { usePerson } from "./by_id.tsx";
import { PersonLink } from "./names.tsx";

const KEY = "key:";

/** `id` is that of a person, or `key:NAME` for the key of a script. */
export function Maker({ id }: { id: string | null }) {
  const user = id === null || id.startsWith(KEY) ? undefined : id;
  const person = usePerson(user);
  // An auditor may not look people up, but the audit log names those who have acted.
  const may = useMay();
  const asksLog = user !== undefined && !may("manage_people") && may("read_whole_audit");
  const names = useAnswer<AuditPage>(asksLog ? path`/audit?person=${user}&limit=1` : undefined, false).value?.names;
  if (id === null) return null;
  if (id.startsWith(KEY))
    return (
      <small>
        {people.madeWithKey} <bdi>{id.slice(KEY.length)}</bdi>
      </small>
    );
  return (
    <small className="maker">
      {people.madeBy} <PersonLink person={person ?? { id, name: names?.[id] ?? null }} hasAvatar={false} />
    </small>
  );
}
