/** Makes a group face to face: people nearby type the same four digits, see each other, and enter. */
import { useEffect, useRef, useState, type ReactNode } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { useMe, useName } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import { Code, FolkmootError, type Attendee, type Meeting } from "../sdk.ts";
import { positionOf } from "./position.ts";
import { texts } from "./texts.ts";

/** The reason in the user's words. */
function whyNot(error: unknown): string {
  const { code } = error instanceof FolkmootError ? error : { code: undefined };
  if (code === Code.TooManyRequests) return texts().tooMany;
  if (code === Code.GroupFull) return texts().full;
  return reason(error);
}

export function Nearby({ onDone }: { onDone: (group: string) => void }) {
  const { client } = useChat();
  const [digits, setDigits] = useState("");
  const [meeting, setMeeting] = useState<Meeting>();
  const { isBusy, problem, run, submit } = useWork(whyNot);
  const isShown = useRef(true);
  // The others no longer see a user who closes the dialog.
  useEffect(() => () => void (isShown.current = false), []);
  useEffect(() => () => meeting?.leave(), [meeting]);
  const find = async (): Promise<void> => {
    try {
      const found = await client.meet(digits, await positionOf());
      if (isShown.current) setMeeting(found);
      else found.leave();
    } catch (error) {
      setMeeting(undefined);
      throw error;
    }
  };
  if (meeting !== undefined) {
    return <Together key={digits} digits={digits} meeting={meeting} isBusy={isBusy} onAgain={() => run(find)} onBack={() => setMeeting(undefined)} onDone={onDone} />;
  }
  return (
    <form className="form" onSubmit={submit(find)}>
      <p>{texts().help}</p>
      <label>
        {texts().digits}
        <input
          className="field digits" autoFocus inputMode="numeric" autoComplete="off" value={digits}
          onChange={(event) => setDigits(event.target.value.normalize("NFKC").replace(/\D/g, "").slice(0, 4))}
        />
      </label>
      <p className="quiet">{texts().why}</p>
      <Problem text={problem} />
      <button className="button" disabled={digits.length !== 4 || isBusy}>{isBusy ? texts().finding : texts().find}</button>
    </form>
  );
}

/** The people who typed the same digits. */
function Together({ digits, meeting, isBusy, onAgain, onBack, onDone }: {
  digits: string; meeting: Meeting; isBusy: boolean; onAgain: () => void; onBack: () => void; onDone: (group: string) => void;
}) {
  const { subject } = useChat();
  const me = useMe();
  const { isBusy: isEntering, problem, run } = useWork(whyNot);
  useEvents(meeting, "change");
  const { people, count, error, over } = meeting;
  const enter = (): void => run(async () => onDone((await meeting.enter()).id));
  const notice = problem ?? (error && (error.temporary ? texts().unreachable : whyNot(error)));
  const hasEnded = over && !isEntering;
  return (
    <div className="form">
      <p className="digits">{digits}</p>
      <p className="quiet">{texts().share}</p>
      <ul className="people">
        <Person id={me ?? subject} name={useName(me) ?? subject} right={t.you} />
        {people.map((one) => <Other key={one.user} person={one} />)}
      </ul>
      <p role="status">{hasEnded && error === undefined ? texts().over : count > 1 ? texts().people(count) : texts().waiting}</p>
      <Problem text={notice} />
      {hasEnded
        ? <button className="button" disabled={isBusy} onClick={onAgain}>{isBusy ? texts().finding : texts().again}</button>
        : <button className="button" disabled={isEntering} onClick={enter}>{isEntering ? texts().entering : texts().enter}</button>}
      <button className="button is-quiet" disabled={isEntering || isBusy} onClick={onBack}>{texts().otherDigits}</button>
    </div>
  );
}

function Other({ person: { user, name, entered } }: { person: Attendee }) {
  return <Person id={user} name={useName(user) ?? (name || t.unknownPerson)} right={entered && texts().isIn} />;
}

function Person({ id, name, right }: { id: string; name: string; right: ReactNode }) {
  return <li className="person"><Avatar id={id} name={name} size={36} /><span className="grow" dir="auto">{name}</span><small className="quiet">{right}</small></li>;
}
