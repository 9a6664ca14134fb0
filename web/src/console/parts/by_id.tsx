/** People and groups of which an answer has only the id. Each shows its id until its name has loaded, or if it cannot load. */
import type { GroupDetails, PersonDetails } from "../answers.ts";
import { path, useAnswer } from "../api.ts";
import { useMay } from "../session.ts";
import { GroupLink, PersonLink } from "./names.tsx";

export function useGroup(id: string | undefined): GroupDetails | undefined {
  return useAnswer<GroupDetails>(id === undefined ? undefined : path`/groups/${id}/details`, false).value;
}

export function usePerson(id: string | undefined): PersonDetails | undefined {
  const isAllowed = useMay()("manage_people");
  return useAnswer<PersonDetails>(id === undefined || !isAllowed ? undefined : path`/people/${id}`, false).value;
}

export function GroupById({ id }: { id: string }) {
  const group = useGroup(id);
  return group === undefined ? <code>{id}</code> : <GroupLink group={group} />;
}

export function PersonById({ id }: { id: string }) {
  const person = usePerson(id);
  return person === undefined ? <code>{id}</code> : <PersonLink person={person} />;
}
