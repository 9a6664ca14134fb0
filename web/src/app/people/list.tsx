/** A list of people to choose from, below the field that filters it. */
import type { KeyboardEvent } from "react";
import { moveFocus } from "../keys.ts";
import { isolated, useStatus } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon } from "../parts/icon.tsx";
import type { KnownPerson } from "./known.ts";
import { words } from "./texts.ts";

const SHOWN_MOST = 40;

/** For the form around a field and its list: the arrow keys lead from one to the other. */
export function moveInList(event: KeyboardEvent): void {
  if (event.key !== "ArrowDown" && event.key !== "ArrowUp") return;
  moveFocus(event, [...event.currentTarget.querySelectorAll<HTMLElement>("[data-filter], .known-person")]);
}

/** With `chosen`, the user can choose several people. */
export function PeopleList({ people, chosen, onPick }: {
  people: readonly KnownPerson[]; chosen?: ReadonlyMap<string, unknown>; onPick: (person: KnownPerson) => void;
}) {
  const w = words();
  if (people.length === 0) return null;
  return (
    <ul className="known-people" aria-label={w.known}>
      {people.slice(0, SHOWN_MOST).map((person) => <Row key={person.user} person={person} isChosen={chosen?.has(person.user)} onPick={onPick} />)}
      {people.length > SHOWN_MOST && <li className="panel-help">{w.more}</li>}
    </ul>
  );
}

function Row({ person, isChosen, onPick }: { person: KnownPerson; isChosen: boolean | undefined; onPick: (person: KnownPerson) => void }) {
  const { user, name, isFriend, group } = person;
  const status = useStatus(user);
  const w = words();
  const below = [isFriend ? w.friend : group && w.inGroup(isolated(group)), isolated(status)].filter(Boolean).join(" · ");
  return (
    <li>
      <button type="button" className="known-person" aria-pressed={isChosen} onClick={() => onPick(person)}>
        <Avatar id={user} name={name} size={36} />
        <span className="two-lines"><span><bdi>{name}</bdi></span>{below !== "" && <small className="quiet">{below}</small>}</span>
        {isChosen !== undefined && <span className="chosen-mark">{isChosen && <Icon name="check" size={14} />}</span>}
      </button>
    </li>
  );
}
