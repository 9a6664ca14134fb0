/** Writes a new poll. */
import { useState, type FormEvent } from "react";
import { Dialog } from "../parts/popover.tsx";
import { Problem } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import { POLL_OPTIONS_MAX, POLL_OPTIONS_MIN, type NewPoll } from "../sdk.ts";
import { useTyped } from "../typed.ts";

/** In characters. The servers allow more. */
const QUESTION_MOST = 250;
const OPTION_MOST = 100;

/** The local time as the browser's field for dates writes it. */
const written = (time: number): string => new Date(time - new Date(time).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);

/** `place`: the key of the group or thread. `initial`: a poll that the server has refused. */
export function NewPollDialog({ place, initial, onPost, onClose }: { place: string; initial?: NewPoll | undefined; onPost: (poll: NewPoll) => void; onClose: () => void }) {
  const [question, setQuestion] = useTyped(`question ${place}`, initial?.question ?? "");
  const [texts, setTexts] = useTyped<readonly string[]>(`options ${place}`, initial?.options ?? ["", ""]);
  const [several, setSeveral] = useState(initial?.several === true);
  const [anonymous, setAnonymous] = useState(initial?.anonymous === true);
  const [end, setEnd] = useState(initial?.closesAt ? written(initial.closesAt) : "");
  const [problem, setProblem] = useState("");
  const options = texts.map((text) => text.trim()).filter((text) => text !== "");

  const write = (at: number, text: string): void => {
    const changed = texts.with(at, text);
    // There is always an empty field for one more option.
    const isFull = changed.every((one) => one.trim() !== "") && changed.length < POLL_OPTIONS_MAX;
    setTexts(isFull ? [...changed, ""] : changed);
  };
  const post = (event: FormEvent): void => {
    event.preventDefault();
    event.stopPropagation(); // the form of the composer is around this one
    const closesAt = end === "" ? undefined : new Date(end).getTime();
    if (new Set(options).size < options.length) return setProblem(t.sameOptions);
    if (closesAt !== undefined && closesAt <= Date.now()) return setProblem(t.timeHasPassed);
    try {
      onPost({ question: question.trim(), options, several, anonymous, closesAt });
      setQuestion(undefined);
      setTexts(undefined);
      onClose();
    } catch (error) {
      setProblem(reason(error));
    }
  };
  return (
    <Dialog title={t.newPoll} onClose={onClose}>
      <form className="form" onSubmit={post}>
        <label>{t.question}<input className="field" value={question} maxLength={QUESTION_MOST} dir="auto" onChange={(event) => setQuestion(event.target.value)} /></label>
        <fieldset className="poll-options">
          <legend>{t.options}</legend>
          {texts.map((text, at) => (
            <input
              key={at} className="field" value={text} maxLength={OPTION_MOST} dir="auto" placeholder={t.option(at + 1)} aria-label={t.option(at + 1)}
              onChange={(event) => write(at, event.target.value)}
            />
          ))}
        </fieldset>
        <label className="check"><input type="checkbox" checked={several} onChange={(event) => setSeveral(event.target.checked)} />{t.allowSeveral}</label>
        <label className="check">
          <input type="checkbox" checked={anonymous} onChange={(event) => setAnonymous(event.target.checked)} />
          <span>{t.allowAnonymous}<small>{t.anonymousHelp}</small></span>
        </label>
        <label>{t.closesLabel}<input className="field" type="datetime-local" value={end} min={written(Date.now())} onChange={(event) => setEnd(event.target.value)} /></label>
        <Problem text={problem} />
        <button className="button" disabled={question.trim() === "" || options.length < POLL_OPTIONS_MIN}>{t.send}</button>
      </form>
    </Dialog>
  );
}
