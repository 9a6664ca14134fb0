/** The open cases of all regions, oldest first. */
import { useEffect } from "react";
import type { CaseList, CaseSummary } from "../answers.ts";
import { useAnswer } from "../api.ts";
import { number } from "../format.ts";
import { nameOf } from "../parts/names.tsx";
import { Card, Failure, NotReached, Page, Tag, When } from "../parts/page.tsx";
import { Pages } from "../parts/search.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { addressOf, withQuery } from "../route.ts";
import { t } from "../texts/common.ts";
import { reports as words } from "../texts/reports.ts";
import { beginRound, previousDecision } from "./round.ts";

export function titleOf({ kind, group, author }: CaseSummary): string {
  const name = kind === "group" && group !== null ? placeOf(group) : author.name || author.id || words.application;
  return words.titles[kind](name);
}

const placeOf = (group: NonNullable<CaseSummary["group"]>): string => (group.direct ? t.directChat : nameOf(group));

export function Reasons({ of }: { of: CaseSummary }) {
  const reasons = Object.entries(of.reasons).sort(([, a], [, b]) => b - a);
  return (
    <>
      {!of.open && of.decision && <Tag>{words.decided[of.decision]}</Tag>}
      {of.open && of.answered && <Tag tone="warning">{words.objection}</Tag>}
      {reasons.map(([reason, count]) => (
        <Tag key={reason}>
          {words.reasons[reason] ?? reason}
          {count > 1 && ` · ${number(count)}`}
        </Tag>
      ))}
    </>
  );
}

/** Shows the last decision, with a link back to its case. A pop-up notice would cover the buttons of the next case. */
export function LastDecision() {
  const outcome = previousDecision();
  if (outcome === undefined) return null;
  return (
    <div className="last-decision" role="status">
      <span className="quiet">{words.lastCase(words.decided[outcome.decision])}</span>
      <a href={addressOf("reports", outcome.id)}>{words.lookAgain}</a>
      <NotReached answer={outcome} />
    </div>
  );
}

const COLUMNS: readonly Column<CaseSummary>[] = [
  {
    title: words.reported,
    cell: (one) => (
      <>
        <a href={addressOf("reports", one.id)}>{titleOf(one)}</a>
        {one.kind === "message" && one.group && <small>{placeOf(one.group)}</small>}
      </>
    ),
  },
  {
    title: t.reason,
    cell: (one) => (
      <span className="row">
        <Reasons of={one} />
      </span>
    ),
  },
  { title: words.opened, cell: (one) => <When time={one.opened_ms} /> },
];

/** Lists the decided cases about an author. Renders nothing if there are none. */
export function DecidedCases({ author }: { author: string }) {
  const { value, error } = useAnswer<CaseList>(withQuery("/cases", { author }), false);
  if (!value?.cases.length) return <Failure error={error} />;
  return (
    <Card title={words.decidedCases}>
      <Table rows={value.cases} keyOf={({ id }) => id} empty="" columns={COLUMNS} />
    </Card>
  );
}

/** Once a region has this many open cases, word lists and the moderation webhook open no further cases. */
const RULE_CASES = 5_000;

function Cases({ queue: { cases, open = cases.length, unreached } }: { queue: CaseList }) {
  const isWhole = !unreached?.regions.length;
  const begin = cases[0] && (
    <a className="button is-main" href={addressOf("reports", cases[0].id)}>
      {words.begin}
    </a>
  );
  return (
    <Card title={words.open(open)} actions={begin}>
      {open >= RULE_CASES && <p role="status">{words.tooManyForRules}</p>}
      <Table
        rows={cases}
        keyOf={({ id }) => id}
        empty={isWhole ? words.nothingWaits : words.nothingKnown}
        columns={COLUMNS}
      />
    </Card>
  );
}

export function ReportsPage() {
  useEffect(beginRound, []);
  const decided = (
    <a className="button is-quiet" href={withQuery(addressOf("log"), { search: "case.decide" })}>
      {words.decidedCases}
    </a>
  );
  return (
    <Page title={t.pages.reports} help={words.help} actions={decided}>
      <LastDecision />
      <Pages<CaseList> route="/cases" isLive>
        {(queue) => <Cases queue={queue} />}
      </Pages>
    </Page>
  );
}
