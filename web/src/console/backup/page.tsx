/** Where the backup goes, whether it works, and which times it can restore. */
import { useState } from "react";
import type { BackupCheck, BackupPeriods, BackupStatus, NodeList } from "../answers.ts";
import { ask, change, useAnswer, useWork } from "../api.ts";
import { bytes, moment } from "../format.ts";
import { Paused } from "../parts/adoption.tsx";
import { ActionButton, Button, Copyable } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Card, Facts, Failure, Loaded, Missing, NodeError, Notice, Page, type Tone, When } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { inConsoleWords } from "../refusals.ts";
import { useMay } from "../session.ts";
import { backup as words } from "../texts/backup.ts";
import { t } from "../texts/common.ts";
import { errorText } from "../texts/errors.ts";
import { SetUpButton } from "./set_up.tsx";
import { type State, stateOf } from "./state.ts";

const TONES: Record<State, Tone> = {
  none: "warning",
  off: "warning",
  restored: "warning",
  failing: "critical",
  unsaved: "warning",
  behind: "critical",
  partial: "warning",
  working: "good",
};
/** The error of a backup whose creator is no longer an owner. */
const PAUSED = /the backup is paused, because .*/;
/** "Save now" waits for about ten seconds. The page shows the outcome of a longer round. */
const ROUND_POLLS = 20;
const ROUND_POLL_MS = 500;

/** Starts a round of the backup, and polls for its errors. Returns the note to show. */
async function saveNow(): Promise<string> {
  let status = await change<BackupStatus>("/backup/now");
  for (let polls = 0; status.busy && polls < ROUND_POLLS; polls++) {
    await new Promise((resolve) => setTimeout(resolve, ROUND_POLL_MS));
    status = await ask<BackupStatus>("/backup");
  }
  const [error] = status.errors;
  return error === undefined ? words.saving : words.notSaved(errorText(error));
}

function Verdict({ backup }: { backup: BackupStatus }) {
  const nodes = useAnswer<NodeList>("/nodes", false).value?.nodes;
  const nameOf = (id: number): string => nodes?.find(({ node }) => node === id)?.name || String(id);
  const errors = backup.errors.map((error) => error.replace(/^node (\d+)/, (_, id) => nameOf(Number(id))));
  const state = stateOf(backup);
  const pause = PAUSED.exec(errors.map(inConsoleWords).join("\n"))?.[0];
  return (
    <>
      <Notice tone={TONES[state]} title={words.states[state]}>
        <p>{words.statesHelp[state]}</p>
        {state === "restored" && <Copyable value="folkmoot restore --go-live" />}
        {state === "failing" &&
          pause === undefined &&
          errors.map((error) => (
            <p key={error}>
              <NodeError error={error} />
            </p>
          ))}
        {state === "failing" && pause !== undefined && (
          <Paused name={t.pages.backup} why={pause} request={{ backup: true }} />
        )}
      </Notice>
      {backup.on && <Missing names={backup.silent_nodes.map(nameOf)} />}
    </>
  );
}

/** The state of the backup's integrity check. It can take hours, so no dialog waits for it. */
function useCheck() {
  const { isBusy, error, run } = useWork();
  const [read, setRead] = useState<BackupCheck>();
  const check = async (): Promise<void> => {
    setRead(undefined);
    setRead(await change<BackupCheck>("/backup/check"));
  };
  return { isBusy, error, read, start: () => run(check) };
}
type Check = ReturnType<typeof useCheck>;

function CheckState({ check: { isBusy, error, read } }: { check: Check }) {
  if (error !== undefined) return <Failure error={error} />;
  if (!isBusy && read === undefined) return null;
  return (
    <p className="card" role="status">
      {read === undefined ? words.checking : words.noDamage(read.objects, bytes(read.bytes))}
    </p>
  );
}

function Buttons({ backup, check }: { backup: BackupStatus; check: Check }) {
  const may = useMay();
  const turnOff = () => change("/backup/off").then(() => words.turnedOff);
  if (backup.paused) return null;
  return (
    <>
      {backup.on && may("operate_cluster") && <ActionButton act={saveNow}>{words.saveNow}</ActionButton>}
      {backup.url !== null && may("operate_cluster") && (
        <Button isBusy={check.isBusy} onClick={check.start}>
          {words.check}
        </Button>
      )}
      {may("manage_access") && <SetUpButton backup={backup} />}
      {backup.on && may("manage_access") && (
        <FormButton
          label={words.turnOff}
          look="risky"
          title={words.turnOffTitle}
          help={words.turnOffHelp}
          submit={turnOff}
        />
      )}
    </>
  );
}

function Periods() {
  // The node lists the whole backup for this answer, so it is not fetched regularly.
  const answer = useAnswer<BackupPeriods>("/backup/periods", false);
  return (
    <Card
      title={words.periods}
      help={answer.value && words.periodsHelp(moment(answer.receivedAt ?? 0), bytes(answer.value.bytes))}
    >
      <Loaded answer={answer}>
        {({ periods, problems }) => (
          <>
            {problems.map((problem) => (
              <Notice key={problem} tone="critical" title={words.notUsable} text={<NodeError error={problem} />} />
            ))}
            <Table
              rows={periods}
              keyOf={String}
              empty={words.noPeriod}
              isNarrow
              columns={[
                {
                  title: words.from,
                  cell: ([from = 0, until = 0]) => moment(Math.min(Math.ceil(from / 1_000) * 1_000, until)),
                },
                { title: words.until, cell: ([, until = 0]) => moment(until) },
              ]}
            />
          </>
        )}
      </Loaded>
      <div>
        <p className="quiet">{words.restoreHelp}</p>
        <Copyable value="folkmoot restore URL --key FILE --data DIR" />
      </div>
    </Card>
  );
}

export function BackupPage() {
  const answer = useAnswer<BackupStatus>("/backup");
  const check = useCheck();
  const actions = answer.value && <Buttons backup={answer.value} check={check} />;
  return (
    <Page title={t.pages.backup} help={words.help} actions={actions}>
      <CheckState check={check} />
      <Loaded answer={answer}>
        {(backup) => (
          <>
            {/* An old "The backup works" would be a lie. */}
            {answer.error === undefined && <Verdict backup={backup} />}
            {backup.url !== null && (
              <>
                <Card title={t.state}>
                  <Facts
                    facts={[
                      [words.place, <code key="url">{backup.url}</code>],
                      ...(backup.on ? [[words.saved, <When key="saved" time={backup.saved_ms} />] as const] : []),
                      [
                        words.checked,
                        backup.checked_ms === null ? words.notChecked : <When key="checked" time={backup.checked_ms} />,
                      ],
                    ]}
                  />
                </Card>
                <Periods key={`${stateOf(backup)} ${backup.url}`} />
              </>
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}
