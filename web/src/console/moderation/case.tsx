/** One case: what was reported and why, and what was decided before. */
import { useState } from "react";
import type { CaseDetails, Decision, EarlierCase, Verdict } from "../answers.ts";
import { useAnswer } from "../api.ts";
import { moment } from "../format.ts";
import { Button } from "../parts/controls.tsx";
import { nameOf, PersonLink } from "../parts/names.tsx";
import { Card, type Crumb, Loaded, Notice, NotReached, Page, Tag, When } from "../parts/page.tsx";
import { addressOf } from "../route.ts";
import { t } from "../texts/common.ts";
import { reports as words } from "../texts/reports.ts";
import { Decisions } from "./decisions.tsx";
import { Context, Evidence, QuotedText } from "./evidence.tsx";
import { MissingDecisions } from "./missing_decisions.tsx";
import { LastDecision, Reasons, titleOf } from "./queue.tsx";
import { leaveCase, previousDecision, routeOfCase } from "./round.ts";
import { SweepStatus } from "./sweep.tsx";
import { TermsCard, USUAL_TERMS } from "./terms.tsx";

const REPORTS: Crumb = [t.pages.reports, addressOf("reports")];
/**
 * Decisions that a case about a group hides, because they affect its owner but would seem to affect the group. The
 * owner's page offers them.
 */
const AGAINST_OWNER: readonly Decision[] = ["disable", "remove_all"];

function Comments({ of: { comments, reports } }: { of: CaseDetails }) {
  return (
    <Card title={words.reports(reports)} help={reports > comments.length && words.someShown(comments.length)}>
      <ul className="case-lines">
        {comments.map(({ reporter, reason, text, at_ms }) => (
          <li key={`${reporter?.id} ${at_ms}`}>
            <div className="row">
              {reporter && <PersonLink person={reporter} hasAvatar={false} />}
              <span>{words.reasons[reason] ?? reason}</span>
              <small className="quiet">
                <When time={at_ms} />
              </small>
            </div>
            <QuotedText text={text} />
          </li>
        ))}
      </ul>
    </Card>
  );
}

/** Lists decisions. Those that belong to other cases have an `id`, and link to their case. */
function History({ decisions }: { decisions: readonly (Verdict & Partial<EarlierCase>)[] }) {
  return (
    <ul className="case-lines">
      {decisions.map(({ id, name, decision, reason, by, by_name, at_ms, until_ms }) => (
        <li key={`${id} ${at_ms}`}>
          <div className="row">
            <strong>
              {id === undefined ? (
                words.decided[decision]
              ) : (
                <a href={addressOf("reports", id)}>{words.decided[decision]}</a>
              )}
            </strong>
            <small className="quiet">
              <When time={at_ms} />
            </small>
          </div>
          <small className="quiet">
            {[name, by && words.by(by_name || by), until_ms && words.until(moment(until_ms))]
              .filter(Boolean)
              .join(" · ")}
          </small>
          <QuotedText text={reason} />
        </li>
      ))}
    </ul>
  );
}

function Place({ of: { group, author } }: { of: CaseDetails }) {
  if (group === null)
    return author.id !== null && <a href={addressOf("people", author.id)}>{t.lookAt(author.name || author.id)}</a>;
  return group.direct ? t.directChat : <a href={addressOf("groups", group.id)}>{nameOf(group)}</a>;
}

export function CasePage({ id }: { id: string }) {
  // The audit log records each request for a case, so this page does not refresh itself.
  const answer = useAnswer<CaseDetails>(routeOfCase(id), false);
  const [terms, setTerms] = useState(USUAL_TERMS);
  const shown = answer.value;
  if (shown === undefined) {
    const skip = answer.error !== undefined && <Button onClick={() => void leaveCase(id)}>{words.next}</Button>;
    return (
      <Page title={t.pages.reports} above={[REPORTS]} actions={skip}>
        <LastDecision />
        <Loaded answer={answer}>{() => null}</Loaded>
      </Page>
    );
  }
  const allowed = shown.allowed.filter((decision) => shown.kind !== "group" || !AGAINST_OWNER.includes(decision));
  const isSwept = shown.decisions.some(({ decision }) => decision === "remove_all");
  return (
    <Page
      title={titleOf(shown)}
      above={[REPORTS]}
      tags={
        <>
          <Reasons of={shown} />
          {shown.author.disabled && (
            <Tag tone="critical">{shown.author.erased ? words.authorErased : words.authorDisabled}</Tag>
          )}
        </>
      }
      help={<Place of={shown} />}
      actions={previousDecision() && <LastDecision />}
    >
      <Loaded answer={answer}>{() => <NotReached answer={shown} />}</Loaded>
      {shown.answer !== null && (
        <Notice tone="warning" title={words.objects}>
          <QuotedText text={shown.answer.text} />
        </Notice>
      )}
      <MissingDecisions of={shown} />
      <div className="columns">
        <div className="stack">
          <Evidence of={shown} />
          {shown.decisions.length > 0 && (
            <Card title={words.decisionsHere}>
              <History decisions={shown.decisions} />
            </Card>
          )}
          {isSwept && shown.author.id !== null && <SweepStatus user={shown.author.id} />}
          <Context of={shown} />
        </div>
        <div className="stack">
          <Comments of={shown} />
          {shown.earlier.length > 0 && (
            <Card title={shown.kind === "group" ? words.earlierOfOwner : words.earlier}>
              <History decisions={shown.earlier} />
            </Card>
          )}
          {(!shown.author.erased || shown.items.length > 0) && (
            <TermsCard allowed={allowed} hasItems={shown.items.length > 0} terms={terms} onTerms={setTerms} />
          )}
        </div>
      </div>
      <Decisions of={{ ...shown, allowed }} terms={terms} onTerms={setTerms} />
    </Page>
  );
}
