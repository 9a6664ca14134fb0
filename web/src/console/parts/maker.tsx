/** Who has made a key or a hook. */
import { people } from "../texts/people.ts";
import { usePerson } from "./by_id.tsx";
import { PersonLink } from "./names.tsx";

const KEY = "key:";

/** `id` is that of a person, or `key:NAME` for the key of a script. */
export function Maker({ id }: { id: string | null }) {
  const person = usePerson(id === null || id.startsWith(KEY) ? undefined : id);
  if (id === null) return null;
  if (id.startsWith(KEY))
    return (
      <small>
        {people.madeWithKey} <bdi>{id.slice(KEY.length)}</bdi>
      </small>
    );
  return (
    <small className="maker">
      {people.madeBy} <PersonLink person={person ?? { id, name: null }} hasAvatar={false} />
    </small>
  );
}
