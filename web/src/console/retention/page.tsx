/** How long the cluster keeps messages. New limits are only proposed at first, with a preview of what they would delete. */
import { useState } from "react";
import type { AgeLimits, ArchiveAge, BackupStatus, ExpiredData, RetentionReport } from "../answers.ts";
import { ask, change, useAnswer } from "../api.ts";
import { stateOf } from "../backup/state.ts";
import { exactDuration, list, number } from "../format.ts";
import { ActionButton, Button, Choice, ReasonField, reasonOf } from "../parts/controls.tsx";
import { FormButton, FormDialog } from "../parts/dialog.tsx";
import { Card, Facts, Loaded, Missing, Notice, Page } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { useMay } from "../session.ts";
import { t } from "../texts/common.ts";
import { erasure } from "../texts/erasure.ts";
import { retention as words } from "../texts/retention.ts";
import { AgeField, ageOf } from "./age.tsx";
import { isOutdated, LIMITS, type Proposal } from "./proposal.ts";

const limitText = (seconds: number): string => (seconds === 0 ? words.off : exactDuration(seconds));
const factsOf = (limits: AgeLimits) => LIMITS.map((name) => [words.limits[name], limitText(limits[name])] as const);

function ChangeLimits({ limits }: { limits: AgeLimits }) {
  const propose = async (form: FormData): Promise<string> => {
    const wanted = Object.fromEntries(LIMITS.map((name) => [name, ageOf(form, name)]));
    const { proposed } = await change<RetentionReport>("/retention", wanted);
    return proposed === null ? words.unchanged : words.proposedNote;
  };
  return (
    <FormButton label={words.change} help={words.changeHelp} action={words.preview} submit={propose}>
      {LIMITS.map((name) => (
        <AgeField
          key={name}
          name={name}
          label={words.limits[name]}
          help={words.limitsHelp[name]}
          seconds={limits[name]}
        />
      ))}
    </FormButton>
  );
}

function Expired({ title, expired }: { title: string; expired: ExpiredData }) {
  return (
    <>
      <h3>{title}</h3>
      <Facts
        facts={[
          [words.messages, number(expired.messages)],
          [words.inGroups, number(expired.groups)],
          [words.dissolvedGroups, number(expired.dissolved_groups)],
          [words.heldGroups, number(expired.held_groups)],
        ]}
      />
      <Missing names={expired.missing_shards.map((shard) => t.shard(shard))} />
    </>
  );
}

function BackupWarning() {
  const backup = useAnswer<BackupStatus>("/backup").value;
  if (backup === undefined || stateOf(backup) === "working") return null;
  return <Notice tone="warning" title={words.noBackup} text={words.noBackupHelp} />;
}

/**
 * Enforces the limits that it shows. The node refuses them if somebody has proposed others meanwhile. It does not know
 * which numbers the user has seen, so the dialog counts again first.
 */
function EnforceDialog({ proposal, onClose }: { proposal: Proposal; onClose: () => void }) {
  const { limits } = proposal;
  const [expired, setExpired] = useState(proposal.expired);
  const enforce = async (form: FormData): Promise<string> => {
    const report = await ask<RetentionReport>("/retention");
    if (isOutdated({ limits, expired }, report)) {
      setExpired(report.expired);
      throw new Error(words.outdated);
    }
    await change("/retention/enforce", { ...limits, reason: reasonOf(form) });
    return words.enforced;
  };
  return (
    <FormDialog title={words.enforceTitle} action={words.enforce} isRisky submit={enforce} onClose={onClose}>
      <Facts facts={factsOf(limits)} />
      <p>{words.enforceHelp(expired.messages, expired.dissolved_groups)}</p>
      {expired.missing_shards.length > 0 && <p>{words.mayBeMore(list(expired.missing_shards.map(String)))}</p>}
      <BackupWarning />
      <ReasonField />
      {/* New numbers need a new tick. */}
      <Choice key={JSON.stringify(expired)} type="checkbox" label={erasure.understood} required />
    </FormDialog>
  );
}

function Proposed({
  proposal,
  enforced,
  onEnforce,
}: {
  proposal: Proposal;
  enforced: AgeLimits;
  onEnforce: () => void;
}) {
  const mayOperate = useMay()("operate_cluster");
  // Proposing the limits in force discards a proposal. They may have changed since the page has loaded.
  const discard = async (): Promise<string> => {
    const report = await change<RetentionReport>("/retention", enforced);
    if (report.proposed !== null) await change("/retention", report.enforced);
    return words.discarded;
  };
  return (
    <Card title={words.proposal} help={words.proposalHelp}>
      <Table
        rows={LIMITS.filter((name) => proposal.limits[name] !== enforced[name])}
        keyOf={(name) => name}
        empty=""
        isNarrow
        columns={[
          { title: words.limit, cell: (name) => words.limits[name] },
          { title: words.inForce, kind: "number", cell: (name) => limitText(enforced[name]) },
          {
            title: words.proposed,
            kind: "number",
            cell: (name) => <strong>{limitText(proposal.limits[name])}</strong>,
          },
        ]}
      />
      <Expired title={words.wouldDelete} expired={proposal.expired} />
      {mayOperate && (
        <div className="row is-end">
          <ActionButton act={discard}>{words.discard}</ActionButton>
          <Button look="risky" aria-haspopup="dialog" onClick={onEnforce}>
            {words.enforce}
          </Button>
        </div>
      )}
    </Card>
  );
}

function Archive({ seconds }: { seconds: number | null }) {
  const save = (form: FormData) =>
    change("/retention/archive", { archive_seconds: ageOf(form, "age") } satisfies ArchiveAge).then(
      () => words.archiveSaved,
    );
  const edit = useMay()("operate_cluster") && (
    <FormButton
      label={words.changeArchive}
      title={words.archive}
      help={words.archiveWarning}
      action={t.save}
      submit={save}
    >
      <AgeField name="age" label={words.archiveAfter} help={words.archiveAfterHelp} seconds={seconds ?? 0} />
    </FormButton>
  );
  const ifOff = seconds === null ? words.archiveOff : words.archiveStopped;
  return <Card title={words.archive} help={seconds ? words.archives(exactDuration(seconds)) : ifOff} actions={edit} />;
}

export function RetentionPage() {
  // The nodes read all groups for this answer, so it is not fetched regularly.
  const answer = useAnswer<RetentionReport>("/retention", false);
  // The dialog outlives the proposal: if a shard does not confirm the limits, it shows that and can try again.
  const [confirming, setConfirming] = useState<Proposal>();
  const mayOperate = useMay()("operate_cluster");
  return (
    <Page title={t.pages.retention} help={words.help}>
      <Loaded answer={answer}>
        {({ enforced, proposed, expired, holds, archive_seconds }) => (
          <>
            {proposed !== null && (
              <Proposed
                proposal={{ limits: proposed, expired }}
                enforced={enforced}
                onEnforce={() => setConfirming({ limits: proposed, expired })}
              />
            )}
            <Card
              title={enforced.keep_seconds === 0 ? words.noLimit : words.deletes(exactDuration(enforced.keep_seconds))}
              help={words.inForceHelp}
              actions={mayOperate && <ChangeLimits limits={proposed ?? enforced} />}
            >
              <Facts
                facts={[
                  ...factsOf(enforced),
                  [
                    t.pages.holds,
                    mayOperate ? (
                      <a key="holds" href={addressOf("holds")}>
                        {words.holds(holds)}
                      </a>
                    ) : (
                      words.holds(holds)
                    ),
                  ],
                ]}
              />
              {proposed === null && <Expired title={words.waiting} expired={expired} />}
            </Card>
            <Archive seconds={archive_seconds} />
          </>
        )}
      </Loaded>
      {confirming !== undefined && <EnforceDialog proposal={confirming} onClose={() => setConfirming(undefined)} />}
    </Page>
  );
}
