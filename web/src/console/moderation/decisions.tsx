/** The buttons and keys that decide a case and open the next. */
import { useEffect, useEffectEvent, useState } from "react";
import type { CaseDetails, DecidedCase, Decision, NewDecision } from "../answers.ts";
import { change, useWork } from "../api.ts";
import type { Body } from "../http.ts";
import { Button } from "../parts/controls.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Failure } from "../parts/page.tsx";
import { t } from "../texts/common.ts";
import { erasure } from "../texts/erasure.ts";
import { groups } from "../texts/people.ts";
import { reports as words } from "../texts/reports.ts";
import { leaveCase, routeOfCase } from "./round.ts";
import { useSeen } from "./seen.ts";
import { requestOf, SweepTerms, spanOf, type TermsProps } from "./terms.tsx";

/**
 * The keyboard shortcut of each decision. Digits are on every keyboard, and a sentence typed outside its field by
 * mistake triggers none of them. The most severe decision has a key apart from the others.
 */
const KEYS: Record<Decision, string | undefined> = {
  dismiss: "1",
  remove: "2",
  mute: "3",
  ban: "4",
  disable: "5",
  freeze: "6",
  lift: "7",
  remove_all: "9",
  dissolve: undefined,
  unspecified: undefined,
};
const SKIP_KEY = "n";
/**
 * The decisions that ask for confirmation, with their warnings, because a button or key is easily pressed by mistake.
 */
const WARNINGS: Partial<Record<Decision, string>> = { remove_all: erasure.sweepHelp, dissolve: groups.dissolveHelp };

function isCommand(event: KeyboardEvent): boolean {
  const isTyped =
    event.target instanceof Element && event.target.matches("input:not([type=checkbox]), select, video, audio");
  return !(isTyped || event.repeat || event.ctrlKey || event.metaKey || event.altKey);
}

export function Decisions({ of, terms, onTerms }: TermsProps & { of: CaseDetails }) {
  const { isBusy, error, run } = useWork();
  const [asked, setAsked] = useState<Decision>();
  const { isSeen, startAgain } = useSeen(`${of.version} ${asked}`);
  const offered = (Object.keys(KEYS) as Decision[]).filter((decision) => of.allowed.includes(decision));
  // A closed case has no shortcuts: another moderator may have just decided it, and overruling that needs a click.
  const keyOf = (decision: Decision) => (of.open ? KEYS[decision] : undefined);
  const labelOf = (decision: Decision) =>
    decision === "dismiss" && of.open && of.answered ? words.uphold : words.decisions[decision];
  const isReady = isSeen && !isBusy;

  const decide = (decision: Decision): void => {
    startAgain();
    if (!isReady) return;
    setAsked(undefined);
    run(() =>
      leaveCase(
        of.id,
        change<DecidedCase>(`${routeOfCase(of.id)}/decide`, {
          ...requestOf(decision, terms),
          version: of.version,
        } satisfies Body<NewDecision>),
      ),
    );
  };
  const choose = (decision: Decision) => (isReady && decision in WARNINGS ? setAsked(decision) : decide(decision));
  const skip = () => run(() => leaveCase(of.id));
  const onKey = useEffectEvent((event: KeyboardEvent) => {
    if (asked !== undefined || !isCommand(event)) return;
    const decision = offered.find((one) => keyOf(one) === event.key);
    if (decision !== undefined) choose(decision);
    else if (event.key.toLowerCase() === SKIP_KEY) skip();
  });
  useEffect(() => {
    const listener = (event: KeyboardEvent) => onKey(event);
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
  }, []);

  return (
    <section className="decisions" aria-label={words.decide}>
      <Failure error={error} />
      {offered.map((decision) => (
        <Button
          key={decision}
          name={decision}
          look={decision in WARNINGS ? "risky" : "quiet"}
          isBusy={!isReady}
          aria-keyshortcuts={keyOf(decision)}
          onClick={() => choose(decision)}
        >
          {keyOf(decision) && <kbd className="no-phone">{keyOf(decision)}</kbd>}
          <span>
            {labelOf(decision)}
            <small>{decision === "remove" && of.kind === "person" ? words.profile : spanOf(decision, terms)}</small>
          </span>
        </Button>
      ))}
      <Button name="skip" isBusy={isBusy} aria-keyshortcuts={SKIP_KEY} onClick={skip}>
        <kbd className="no-phone">{SKIP_KEY.toUpperCase()}</kbd>
        {of.open ? words.skip : words.next}
      </Button>
      {asked !== undefined && (
        <Dialog title={labelOf(asked)} onClose={() => setAsked(undefined)}>
          <p className="quiet">{WARNINGS[asked]}</p>
          {asked === "remove_all" && <SweepTerms terms={terms} onTerms={onTerms} />}
          <div className="dialog-buttons">
            <Button onClick={() => setAsked(undefined)}>{t.cancel}</Button>
            <Button look="danger" isBusy={!isReady} onClick={() => decide(asked)}>
              {labelOf(asked)}
            </Button>
          </div>
        </Dialog>
      )}
    </section>
  );
}
