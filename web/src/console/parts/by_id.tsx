/** People and groups of which an answer has only the id. Each shows its id only if its name cannot load. */
import type { GroupDetails, PersonDetails } from "../answers.ts";
import { path, useAnswer } from "../api.ts";
import { useMay } from "../session.ts";
import { t } from "../texts/common.ts";
import { GroupLink, PersonLink } from "./names.tsx";

export function useGroup(id: string | undefined): GroupDetails | undefined {
  return useAnswer<GroupDetails>(id === undefined ? undefined : path`/groups/${id}/details`, false).value;
}

export function usePerson(id: string | undefined): PersonDetails | undefined {
  const isAllowed = useMay()("manage_people");
  return useAnswer<PersonDetails>(id === undefined || !isAllowed ? undefined : path`/people/${id}`, false).value;
}

export function GroupById({ id }: { id: string }) {
  const { value: group, error } = useAnswer<GroupDetails>(path`/groups/${id}/details`, false);
  if (group !== undefined) return <GroupLink group={group} />;
  return error === undefined ? <span className="quiet">{t.loading}</span> : <code>{id}</code>;
}

export function PersonById({ id }: { id: string }) {
  const isAllowed = useMay()("manage_people");
  const { value: person, error } = useAnswer<PersonDetails>(isAllowed ? path`/people/${id}` : undefined, false);
  if (person !== undefined) return <PersonLink person={person} />;
  return isAllowed && error === undefined ? <span className="quiet">{t.loading}</span> : <code>{id}</code>;
}
