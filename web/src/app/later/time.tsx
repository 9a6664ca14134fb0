/** Asks for a time in the future. */
import { useState, type FormEvent } from "react";
import { Dialog } from "../parts/popover.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { clock, dayAndTime, isSameDay, reason } from "../preferences.ts";
import { Code, FolkmootError } from "../sdk.ts";
import { scheduledChanges } from "./changes.ts";
import { words } from "./texts.ts";

const MINUTE = 60_000;
const YEAR = 365 * 24 * 60 * MINUTE;
const MORNING_HOUR = 9;

/** Without the date if it is today. */
export const timeInWords = (time: number): string => (isSameDay(time, Date.now()) ? clock(time) : dayAndTime(time));

export function whyFailed(error: unknown): string {
  const code = error instanceof FolkmootError ? error.code : 0;
  return code === Code.TooLarge ? words().tooMuch : code === Code.TargetNotFound ? words().alreadySent : reason(error);
}

function morningAfter(days: number): number {
  const now = new Date();
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, MORNING_HOUR).getTime();
}

/** The local time, as a field for date and time has it. */
const fieldText = (time: number): string => new Date(time - new Date(time).getTimezoneOffset() * MINUTE).toISOString().slice(0, 16);

/** It stays open, with the reason, if `onTime` rejects. */
export function ChooseTime({ title, help, initial = 0, onTime, onClose }: {
  title: string; help: string;
  /** The time that the message has now. */
  initial?: number | undefined;
  onTime: (time: number) => Promise<void>; onClose: () => void;
}) {
  const [typed, setTyped] = useState(() => (initial > Date.now() ? fieldText(initial) : fieldText(Date.now() + 120 * MINUTE).replace(/\d\d$/, "00")));
  const { isBusy, problem, setProblem, run } = useWork(whyFailed);
  const choose = (time: number): void => {
    if (!(time > Date.now() && time < Date.now() + YEAR)) return setProblem(words().inThePast);
    run(() => onTime(time).then(onClose).finally(() => scheduledChanges.report()));
  };
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    event.stopPropagation(); // React would also submit the message that the user is writing
    choose(new Date(typed).getTime());
  };
  const untilMonday = (8 - new Date().getDay()) % 7 || 7;
  const usual: [string, () => number][] = [
    [words().inMinutes(20), () => Date.now() + 20 * MINUTE], [words().inAnHour, () => Date.now() + 60 * MINUTE],
    [words().tomorrow, () => morningAfter(1)], [words().monday, () => morningAfter(untilMonday)],
  ];
  return (
    <Dialog title={title} onClose={onClose} focusField={false}>
      <div className="usual-times">
        {usual.slice(0, untilMonday === 1 ? 3 : 4).map(([label, time]) => (
          <button key={label} type="button" className="menu-item" disabled={isBusy} onClick={() => choose(time())}>
            <span className="grow">{label}</span><span className="quiet">{timeInWords(time())}</span>
          </button>
        ))}
      </div>
      <form className="form other-time" onSubmit={submit}>
        <label>{words().otherTime}<input className="field" type="datetime-local" step="any" value={typed} onChange={({ target }) => setTyped(target.value)} /></label>
        <button className="button" disabled={isBusy}>{words().set}</button>
      </form>
      {problem === undefined ? <small className="quiet">{help}</small> : <Problem text={problem} />}
    </Dialog>
  );
}
