/** The field that picks groups or people by name. Its form gets their ids: `form.getAll(name)`, or `textOf` for a single one. */
import { type KeyboardEvent, useEffect, useId, useRef, useState } from "react";
import type { FoundGroups, GroupName, Person, PersonList, PersonName } from "../answers.ts";
import { type Answer, ask } from "../api.ts";
import { messageOf } from "../http.ts";
import { withQuery } from "../route.ts";
import { t } from "../texts/common.ts";
import { picker as words } from "../texts/picker.ts";
import { useGroup, usePerson } from "./by_id.tsx";
import { Icon } from "./icon.tsx";
import { Avatar, nameOf } from "./names.tsx";

const TYPING_PAUSE_MS = 250;
const OPTIONS_SHOWN = 6;
const ID = /^[a-z0-9]{25}$/i;
/** The other ways in which the admin API names a person. They also name people who have never signed in. */
const WITH_PREFIX = /^(mail|sub|account|provider):./;

type Subject = "group" | "person";

interface Option extends PersonName {
  /** Tells namesakes apart. */
  readonly detail?: string;
}

interface Found {
  readonly options: readonly Option[];
  /** Whether all regions have answered. */
  readonly isComplete: boolean;
}

const joined = (...parts: (string | null)[]): string => parts.filter(Boolean).join(" · ");
const ofPerson = (person: Person): Option => ({
  ...person,
  detail: joined(person.sign_in_name, person.email, person.id.slice(-6)),
});
const ofGroup = (group: GroupName): Option => ({
  ...group,
  detail: joined(group.members === null ? null : words.members(group.members), group.home, group.id.slice(-6)),
});

/** Searches for people or groups. Reads on until the list is full, because a page can be empty. */
async function find(of: Subject, search: string, isWanted: () => boolean): Promise<Found> {
  const options: Option[] = [];
  let isComplete = true;
  let page: string | undefined;
  do {
    const route = withQuery(of === "group" ? "/groups/search" : "/people", { search, page });
    const answer = await ask<FoundGroups | PersonList>(route);
    options.push(...("groups" in answer ? answer.groups.map(ofGroup) : answer.people.map(ofPerson)));
    isComplete &&= answer.unreached.regions.length + answer.unreached.nodes.length === 0;
    page = answer.next ?? undefined;
  } while (page !== undefined && options.length <= OPTIONS_SHOWN && isWanted());
  const isExact = ({ name }: Option): number => Number(name?.toLowerCase() === search.toLowerCase());
  return { options: options.toSorted((a, b) => isExact(b) - isExact(a)), isComplete };
}

function useFound(of: Subject, search: string): Answer<Found> {
  const [newest, setNewest] = useState<Answer<Found> & { search?: string }>({});
  useEffect(() => {
    if (search === "") return;
    let isWanted = true;
    const timer = setTimeout(async () => {
      const answer = await find(of, search, () => isWanted).then(
        (value) => ({ value }),
        (error: unknown) => ({ error: messageOf(error) }),
      );
      if (isWanted) setNewest({ ...answer, search });
    }, TYPING_PAUSE_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [of, search]);
  return newest.search === search ? newest : {};
}

/** The options for a search. An id that was not found is offered only during an outage, as it may exist. */
function optionsFor(of: Subject, search: string, { value, error }: Answer<Found>): readonly Option[] {
  if (value !== undefined && value.options.length > 0) return value.options;
  const isUncertain = error !== undefined || value?.isComplete === false;
  const isUsable = (isUncertain && ID.test(search)) || (of === "person" && WITH_PREFIX.test(search));
  return isUsable ? [{ id: search, name: search, detail: words.asTyped }] : [];
}

function statusText({ value, error }: Answer<Found>, count: number): string {
  if (value === undefined) return error ?? t.loading;
  if (!value.isComplete) return words.incomplete;
  if (count > OPTIONS_SHOWN) return words.more;
  return count === 0 ? words.nothing : words.found(count);
}

function Picked({ of, option, onRemove }: { of: Subject; option: Option; onRemove: () => void }) {
  const unnamed = option.name === null ? option.id : undefined;
  const group = useGroup(of === "group" ? unnamed : undefined);
  const person = usePerson(of === "person" ? unnamed : undefined);
  const name = nameOf(group ?? person ?? option);
  return (
    <li>
      <bdi title={option.detail}>{name}</bdi>
      <button type="button" className="icon-button" aria-label={words.remove(name)} onClick={onRemove}>
        <Icon name="close" size={16} />
      </button>
    </li>
  );
}

interface PickerProps {
  of: Subject;
  label: string;
  help?: string;
  name: string;
  multiple?: boolean;
  required?: boolean;
  /** The ids that are picked at first. */
  defaultIds?: readonly string[];
}

export function Picker({ of, label, help, name, multiple = false, required = false, defaultIds = [] }: PickerProps) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [picked, setPicked] = useState<readonly Option[]>(() => defaultIds.map((id) => ({ id, name: null })));
  const [written, setWritten] = useState("");
  const [active, setActive] = useState(0);
  const search = written.trim();
  const found = useFound(of, search);
  const all = optionsFor(of, search, found);
  const options = all.slice(0, OPTIONS_SHOWN);
  // A name that is typed but not picked must stop the form: an empty list often means "all groups".
  const isUnfinished = search !== "" || (required && picked.length === 0);
  useEffect(() => input.current?.setCustomValidity(isUnfinished ? words.choose : ""), [isUnfinished]);

  const write = (text: string): void => {
    setWritten(text);
    setActive(0);
  };
  const without = (option: Option): Option[] => picked.filter((other) => other.id !== option.id);
  const show = (chosen: readonly Option[]): void => {
    setPicked(chosen);
    input.current?.focus();
  };
  const pick = (option: Option | undefined): void => {
    if (option === undefined) return;
    show(multiple ? [...without(option), option] : [option]);
    write("");
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (search === "" || event.nativeEvent.isComposing) return;
    if (event.key === "Enter") pick(options[active]);
    else if (event.key === "Escape") write("");
    else if (event.key === "ArrowDown") setActive(active + 1 < options.length ? active + 1 : 0);
    else if (event.key === "ArrowUp") setActive(active > 0 ? active - 1 : Math.max(options.length - 1, 0));
    else return;
    event.preventDefault();
  };

  return (
    <div className="labelled picker" data-name={name}>
      <label htmlFor={id}>{label}</label>
      {picked.length > 0 && (
        <ul className="picked" id={`${id}-picked`}>
          {picked.map((option) => (
            <Picked key={option.id} of={of} option={option} onRemove={() => show(without(option))} />
          ))}
        </ul>
      )}
      {picked.map((option) => (
        <input key={option.id} type="hidden" name={name} value={option.id} />
      ))}
      <input
        ref={input}
        id={id}
        className="field"
        role="combobox"
        aria-autocomplete="list"
        aria-expanded={options.length > 0}
        aria-controls={`${id}-options`}
        aria-activedescendant={active < options.length ? `${id}-${active}` : undefined}
        aria-describedby={`${id}-picked ${id}-status`}
        aria-required={required}
        placeholder={words.placeholder}
        autoComplete="off"
        autoCapitalize="none"
        spellCheck={false}
        maxLength={100}
        value={written}
        onChange={(event) => write(event.target.value)}
        onKeyDown={onKeyDown}
      />
      <div id={`${id}-options`} role="listbox" aria-label={label} hidden={options.length === 0}>
        {options.map((option, at) => (
          <button
            key={option.id}
            id={`${id}-${at}`}
            type="button"
            role="option"
            tabIndex={-1}
            aria-selected={at === active}
            onClick={() => pick(option)}
          >
            <Avatar of={option} isGroup={of === "group"} />
            <span>
              <bdi>{nameOf(option)}</bdi>
              <small>{option.detail}</small>
            </span>
          </button>
        ))}
      </div>
      <small id={`${id}-status`} className="quiet" role="status">
        {search === "" ? help : statusText(found, all.length)}
      </small>
    </div>
  );
}
