/** What stops a message before anybody sees it: words, the application's check, and limits for new people. */
import type { ChangedCheck, CheckSettings, ModerationRules, NewPeopleChange } from "../answers.ts";
import { change, useAnswer } from "../api.ts";
import { milliseconds } from "../format.ts";
import { TestButton } from "../pages/calls.tsx";
import { Choice, Field, NewSecret, Select, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Card, Facts, Loaded, NotReached, Page } from "../parts/page.tsx";
import { useMay } from "../session.ts";
import { t } from "../texts/common.ts";
import { filters as words } from "../texts/filters.ts";
import { WordLists } from "./word_lists.tsx";

function CheckButtons({ check }: { check: CheckSettings | null }) {
  const save = async (form: FormData) => {
    const url = textOf(form, "url");
    const { secret } = await change<ChangedCheck>("/check", {
      // Send the address only if it was edited, because the node may have shown it without its secret parts.
      url: url === check?.url ? undefined : url,
      deadline_ms: Number(textOf(form, "deadline_ms")),
      on_failure: textOf(form, "on_failure"),
      new_secret: form.has("new_secret"),
    });
    return secret === null ? words.saved : <NewSecret about={words.secret} value={secret} />;
  };
  return (
    <>
      <FormButton
        label={check === null ? words.setUp : words.edit}
        title={words.check}
        help={words.readsAll}
        action={t.save}
        submit={save}
      >
        <Field label={t.address} name="url" type="url" placeholder="https://" defaultValue={check?.url} required />
        <Field
          label={words.deadline}
          help={words.deadlineHelp}
          name="deadline_ms"
          type="number"
          min={200}
          max={3_000}
          defaultValue={check?.deadline_ms ?? 1_000}
          required
        />
        <Select
          label={words.onFailure}
          name="on_failure"
          options={Object.entries(words.failures)}
          defaultValue={check?.on_failure}
        />
        {check !== null && <Choice type="checkbox" name="new_secret" label={words.newSecret} />}
      </FormButton>
      {check !== null && (
        <>
          <TestButton route="/check/test" />
          <FormButton
            label={words.turnOff}
            look="risky"
            title={words.check}
            help={words.turnOffHelp}
            submit={() => change("/check/off").then(() => words.isOff)}
          />
        </>
      )}
    </>
  );
}

function CheckCard({ check }: { check: CheckSettings | null }) {
  const mayChange = useMay()("manage_access");
  return (
    <Card title={words.check} help={words.checkHelp} actions={mayChange && <CheckButtons check={check} />}>
      {check === null ? (
        <p className="nothing">
          {words.isOff} {!mayChange && words.onlyOwners}
        </p>
      ) : (
        <Facts
          facts={[
            [t.address, check.url],
            [words.deadline, milliseconds(check.deadline_ms)],
            [words.onFailure, words.failures[check.on_failure]],
          ]}
        />
      )}
    </Card>
  );
}

function NewPeople({ hours }: { hours: number }) {
  const save = (form: FormData) =>
    change("/new-people", { hours: Number(textOf(form, "hours")) } satisfies NewPeopleChange).then(() => words.saved);
  const edit = (
    <FormButton label={words.setTime} title={words.newPeople} action={t.save} submit={save}>
      <Field
        label={words.hours}
        help={words.hoursHelp}
        name="hours"
        type="number"
        min={0}
        max={720}
        defaultValue={hours}
        required
      />
    </FormButton>
  );
  return (
    <Card title={words.newPeople} help={words.newPeopleHelp} actions={edit}>
      {hours === 0 ? <p className="nothing">{words.noLimits}</p> : <p>{words.newFor(hours)}</p>}
    </Card>
  );
}

export function FiltersPage() {
  // The lists can be long, so this page does not refresh itself.
  const answer = useAnswer<ModerationRules>("/moderation", false);
  return (
    <Page title={t.pages.filters} help={words.help}>
      <Loaded answer={answer}>
        {(filters) => (
          <>
            <NotReached answer={filters} />
            <WordLists filters={filters} />
            <CheckCard check={filters.check} />
            <NewPeople hours={filters.new_user_hours} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
