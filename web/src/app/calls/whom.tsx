/** The choice of the members whom a call in a group rings. */
import { useState } from "react";
import { RUNG_MAX } from "../../../../client-sdk/web/src/limits.ts";
import { useEvents } from "../hooks.ts";
import { useMe } from "../names.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/popover.tsx";
import { moveInList, PeopleList } from "../people/list.tsx";
import { useFoundMembers } from "../people/members.ts";
import type { Group } from "../sdk.ts";
import type { OwnCall } from "./own_call.ts";
import { words } from "./texts.ts";

/** A call in a group of up to this size rings everybody, unless the caller chooses otherwise. */
const SMALL_MOST = 10;

export interface Rung {
  readonly users: readonly string[];
  /** The other members of the group. For a large group, only some of them. */
  readonly others: readonly string[];
  readonly choose: (users: readonly string[]) => void;
  /** Those who are in the call already. */
  readonly inside?: readonly string[];
}

export function useRung(group: Group): Rung {
  useEvents(group, "members");
  const me = useMe();
  const [chosen, choose] = useState<readonly string[]>();
  const others = [...group.members.keys()].filter((user) => user !== me);
  const isSmall = (group.memberCount ?? Number.POSITIVE_INFINITY) <= SMALL_MOST;
  return { users: chosen ?? (isSmall ? others : []), others, choose };
}

/** The dialog that rings more members to join the running call. */
export function RingMore({ own, onClose }: { own: OwnCall; onClose: () => void }) {
  const w = words();
  const [users, choose] = useState<readonly string[]>([]);
  const inside = own.call?.people.map(({ user }) => user) ?? [];
  const others = useRung(own.group).others.filter((user) => !inside.includes(user));
  const ring = (): void => {
    own.ring(users);
    onClose();
  };
  return (
    <Dialog title={w.ringMore} onClose={onClose} focusField={false}>
      <Whom group={own.group} rung={{ users, others, choose, inside }} />
      <small className="quiet">{w.ringsOnce}</small>
      <div className="dialog-buttons call-enter">
        <Button label={w.ringNow} disabled={users.length === 0} onClick={ring} />
      </div>
    </Dialog>
  );
}

export function Whom({ group, rung: { users, others, choose, inside = [] } }: { group: Group; rung: Rung }) {
  const w = words();
  const me = useMe();
  const [wanted, setWanted] = useState("");
  const people = (useFoundMembers(group, wanted.trim(), RUNG_MAX).members ?? [])
    .filter(({ user }) => user !== me)
    .map(({ user, name }) => ({ user, name, isFriend: false, group: undefined }));
  const absent = people.filter(({ user }) => !inside.includes(user));
  const toggle = ({ user }: { user: string }): void =>
    choose(users.includes(user) ? users.filter((one) => one !== user) : [...users, user].slice(0, RUNG_MAX));
  return (
    <fieldset className="call-whom" onKeyDown={moveInList}>
      <legend>{w.whom}</legend>
      <p className="line quiet">
        <span className="grow" role="status">
          {w.rung(users.length, RUNG_MAX)}
        </span>
        {group.hasAllMembers && others.length <= RUNG_MAX && (
          <Button label={w.everybody} look="link" onClick={() => choose(others)} />
        )}
        <Button label={w.nobody} look="link" onClick={() => choose([])} />
      </p>
      {(group.memberCount ?? 0) > SMALL_MOST && (
        <input
          className="field"
          type="search"
          data-filter
          aria-label={w.findMember}
          placeholder={w.findMember}
          value={wanted}
          onChange={({ target }) => setWanted(target.value)}
        />
      )}
      <PeopleList people={absent} chosen={new Map(users.map((user) => [user, true]))} onPick={toggle} />
      <small className="quiet">{w.whomHelp}</small>
    </fieldset>
  );
}
