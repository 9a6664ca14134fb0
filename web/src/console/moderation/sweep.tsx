/** Buttons that remove everything that a person wrote or erase the person, and the progress of that work. */
import type { HoldList, NewErasure, NewSweep, PersonName, PersonSweep, Sweep } from "../answers.ts";
import { change, path, useAnswer } from "../api.ts";
import { list, moment } from "../format.ts";
import type { Body } from "../http.ts";
import { Choice, ReasonField, reasonOf, Select, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { nameOf } from "../parts/names.tsx";
import { Card, Facts, Failure, Loaded, Notice, Tag } from "../parts/page.tsx";
import { erasure as words } from "../texts/erasure.ts";
import { Certificate } from "./certificate.tsx";
import { SWEEP_SPANS } from "./terms.tsx";

const TONES = { running: "plain", waiting: "warning", done: "good" } as const;

export function SweepButton({ person }: { person: PersonName }) {
  const begin = async (form: FormData) => {
    const span = textOf(form, "seconds");
    await change(path`/people/${person.id}/sweep`, {
      seconds: span === "0" ? null : Number(span),
      reason: reasonOf(form),
    } satisfies Body<NewSweep>);
    return words.sweepBegun;
  };
  return (
    <FormButton
      label={words.sweep}
      look="risky"
      title={words.sweepTitle(nameOf(person))}
      help={words.sweepHelp}
      submit={begin}
    >
      <Select label={words.sweepSpan} name="seconds" options={SWEEP_SPANS} />
      <ReasonField />
    </FormButton>
  );
}

/** Warns that a legal hold names this person, or may cover their messages, which only the nodes know. */
function HoldWarning({ user }: { user: string }) {
  const holds = useAnswer<HoldList>("/holds", false).value?.holds ?? [];
  if (holds.length === 0) return null;
  const names = holds.filter(({ users }) => users.includes(user)).map(({ hold }) => hold);
  return <Notice tone="warning" text={names.length > 0 ? words.held(list(names)) : words.mayBeHeld} />;
}

export function EraseButton({ person }: { person: PersonName }) {
  const begin = async (form: FormData) => {
    const route = form.has("keep") ? path`/people/${person.id}/anonymize` : path`/people/${person.id}/erase`;
    await change(route, { reason: reasonOf(form) } satisfies Body<NewErasure>);
    return words.erasureBegun;
  };
  return (
    <FormButton
      label={words.erase}
      look="risky"
      title={words.eraseTitle(nameOf(person))}
      help={words.eraseHelp}
      submit={begin}
    >
      <HoldWarning user={person.id} />
      <ReasonField />
      <Choice type="checkbox" name="keep" label={words.keepMessages} help={words.keepMessagesHelp} />
      <Choice type="checkbox" name="understood" label={words.understood} required />
    </FormButton>
  );
}

function Progress({ sweep }: { sweep: Sweep }) {
  return (
    <>
      {sweep.waits_for !== null && (
        <Notice tone="warning" title={words.waitsFor[sweep.waits_for]}>
          <p lang="en">{sweep.detail}</p>
        </Notice>
      )}
      {sweep.state !== "done" && (
        <progress aria-label={words.removal} value={sweep.groups_done} max={sweep.groups || 1} />
      )}
      <p role="status">{words.progress(sweep.recalled, sweep.groups_done, sweep.groups)}</p>
      <Facts
        facts={[
          [words.begun, moment(sweep.begun_ms)],
          [words.sweepSpan, sweep.since_ms === 0 ? words.allTime : moment(sweep.since_ms)],
        ]}
      />
    </>
  );
}

/** The progress of removing a person's messages. Renders nothing if no removal has begun. */
export function SweepStatus({ user }: { user: string }) {
  const answer = useAnswer<PersonSweep>(path`/people/${user}/sweep`);
  const sweep = answer.value?.sweep;
  if (!sweep) return <Failure error={answer.error} />;
  return (
    <>
      <Card title={words.removal} actions={<Tag tone={TONES[sweep.state]}>{words.states[sweep.state]}</Tag>}>
        <Loaded answer={answer}>{() => <Progress sweep={sweep} />}</Loaded>
      </Card>
      {sweep.erases && <Certificate user={user} />}
    </>
  );
}
