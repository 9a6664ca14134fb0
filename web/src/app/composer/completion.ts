/**
 * Keyboard handling for suggestions. Tab and Enter wait for suggestions that are still loading, while the user can keep
 * typing.
 */
import { type KeyboardEvent, useEffect, useRef, useState } from "react";
import { consume, hasFocus } from "../keys.ts";
import type { Group } from "../sdk.ts";
import type { Field } from "./field.ts";
import { mentionAt } from "./mentions.ts";
import { WAIT_MOST_MS } from "./soon.ts";
import { type Suggestion, useSuggestions } from "./suggestions.tsx";

/** The state of the field when the user pressed Tab or Enter while suggestions were loading. */
interface Waiting {
  readonly text: string;
  readonly caret: number;
  /** Set for Enter: sends `text`, without what was typed since. */
  readonly submit: (() => void) | undefined;
  /** The user has pressed Enter since. */
  readonly isFollowedByEnter?: true;
}

export function useCompletion(
  group: Group,
  field: Field,
  me: string | undefined,
  mayMentionAll: boolean,
  submit: () => void,
) {
  const [waiting, setWaiting] = useState<Waiting>();
  const [position, setChosen] = useState(0);
  /** The text for which the user has closed the suggestions. */
  const [dismissed, setDismissed] = useState<string>();
  if (dismissed !== undefined && dismissed !== field.text) setDismissed(undefined);
  const { text, caret } = waiting ?? field;
  const { list, isPending } = useSuggestions(group, text, caret, me, mayMentionAll);
  const suggested = dismissed === undefined && waiting === undefined ? list : [];
  const chosen = Math.max(0, Math.min(position, suggested.length - 1));

  const pick = ({ member, insert: whole, start }: Suggestion): void => {
    const typedSince = field.text.slice(caret, field.caret);
    const insert = typedSince.startsWith(" ") ? whole.trimEnd() : whole;
    const end = start + insert.length + typedSince.length;
    field.change({ from: start, to: caret, insert, selected: [end, end] });
    setChosen(0);
    if (member !== undefined) field.addPicked([{ user: member.user, nick: member.nick, at: start }]);
  };
  // Enter sends instead of completing if the name is typed in full, unless several members have it, or the user has
  // selected another suggestion.
  const writtenOut = list.filter(
    (one) => one.insert.trim().toLowerCase() === text.slice(one.start, caret).toLowerCase(),
  );
  const isComplete = writtenOut.length === 1 && (chosen === 0 || list[chosen] === writtenOut[0]);

  const endWaiting = (): void => {
    setWaiting(undefined);
    if (waiting === undefined || !field.text.startsWith(text.slice(0, caret))) return;
    const best = isPending || (waiting.submit && isComplete) ? undefined : list[0];
    if (best === undefined) waiting.submit?.();
    else if (field.area.current !== null && hasFocus(field.area.current)) pick(best);
    if (waiting.isFollowedByEnter) setTimeout(() => latest.current.submit());
  };
  const latest = useRef({ endWaiting, submit });
  latest.current = { endWaiting, submit };
  const isWaiting = waiting !== undefined;
  useEffect(() => {
    if (!isWaiting) return;
    const timer = setTimeout(() => latest.current.endWaiting(), isPending ? WAIT_MOST_MS : 0);
    return () => clearTimeout(timer);
  }, [isWaiting, isPending]);

  /**
   * Handles a key, and returns whether it was used. `sends`: the key is an Enter that sends instead of starting a new
   * line.
   */
  const take = ({ key, shiftKey }: KeyboardEvent, sends: boolean): boolean => {
    const completes = sends || (key === "Tab" && !shiftKey);
    if (waiting !== undefined) {
      if (sends) setWaiting({ ...waiting, isFollowedByEnter: true });
      else if (key === "Escape") setWaiting(undefined);
      return completes || key === "Escape";
    }
    if (completes && isPending && dismissed === undefined) {
      // Words typed after a mention that was already chosen are not part of the name, so they need no wait.
      const start = mentionAt(text, caret)?.start;
      if (suggested.length > 0 || !field.picked().some(({ at }) => at === start)) {
        setWaiting({ text, caret, submit: sends ? submit : undefined });
        return true;
      }
    }
    const [suggestion, step] = [suggested[chosen], { ArrowDown: 1, ArrowUp: -1 }[key]];
    if (suggestion === undefined) return false;
    if (step !== undefined) setChosen((chosen + step + suggested.length) % suggested.length);
    else if (key === "Tab" || (key === "Enter" && !isComplete)) pick(suggestion);
    else if (key === "Escape") setDismissed(text);
    else return false;
    return true;
  };
  const takesKey = (event: KeyboardEvent, sends: boolean): boolean => {
    const isTaken = take(event, sends);
    if (isTaken) consume(event);
    return isTaken;
  };
  return { suggested, chosen, setChosen, pick, takesKey };
}
