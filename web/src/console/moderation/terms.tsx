/** The options of a decision: the explanation for the author, and how long the decision lasts. */
import { useRef } from "react";
import type { Decision, NewDecision } from "../answers.ts";
import { duration } from "../format.ts";
import type { Body } from "../http.ts";
import { Checkbox, Field, Select } from "../parts/controls.tsx";
import { Card } from "../parts/page.tsx";
import { erasure } from "../texts/erasure.ts";
import { reports as words } from "../texts/reports.ts";

const [HOUR, DAY, WEEK] = [3_600, 86_400, 604_800];

export interface Terms {
  reason: string;
  /** The chosen time span for each decision; 0 means no limit. */
  seconds: Partial<Record<Decision, number>>;
  /** "Remove everything" also disables the author. */
  disable: boolean;
  /** "Remove everything" also dissolves the groups that the author owns. */
  dissolve: boolean;
  /** Also delete the note, sticker and emoji that the message shows. */
  items: boolean;
}
export const USUAL_TERMS: Terms = {
  reason: "",
  seconds: { mute: DAY, ban: 0, remove_all: DAY },
  disable: false,
  dissolve: false,
  items: false,
};

type Spans = readonly (readonly [string, string])[];
const PENALTY_SPANS: Spans = [HOUR, DAY, WEEK, 30 * DAY].map((seconds) => [String(seconds), duration(seconds * 1_000)]);
export const SWEEP_SPANS: Spans = [
  [String(HOUR), erasure.lastHour],
  [String(DAY), erasure.lastDay],
  [String(WEEK), erasure.lastWeek],
  ["0", erasure.allTime],
];
const SPANS: Partial<Record<Decision, Spans>> = {
  mute: PENALTY_SPANS,
  ban: [...PENALTY_SPANS, ["0", words.forEver]],
  remove_all: SWEEP_SPANS,
};

/** Returns the label of the chosen time span, if the decision has a time span. */
export const spanOf = (decision: Decision, terms: Terms): string | undefined =>
  SPANS[decision]?.find(([seconds]) => Number(seconds) === terms.seconds[decision])?.[1];

export const requestOf = (
  decision: Decision,
  { reason, seconds, disable, dissolve, items }: Terms,
): Body<NewDecision> => ({
  decision,
  reason: reason.trim() || undefined,
  seconds: seconds[decision] || undefined,
  disable: decision === "remove_all" && disable ? true : undefined,
  dissolve: decision === "remove_all" && dissolve ? true : undefined,
  items: decision !== "dismiss" && decision !== "lift" && items ? true : undefined,
});

export interface TermsProps {
  terms: Terms;
  onTerms: (terms: Terms) => void;
}

function Span({ label, decision, terms, onTerms }: TermsProps & { label: string; decision: Decision }) {
  const byPointer = useRef(false);
  const choose = (select: HTMLSelectElement): void => {
    onTerms({ ...terms, seconds: { ...terms.seconds, [decision]: Number(select.value) } });
    // If this list kept the focus, the key 3 would select "30 days" instead of deciding the case.
    if (byPointer.current) select.blur();
  };
  return (
    <Select
      label={label}
      name={decision}
      options={SPANS[decision] ?? []}
      value={terms.seconds[decision]}
      onChange={(event) => choose(event.target)}
      onPointerDown={() => {
        byPointer.current = true;
      }}
      onKeyDown={() => {
        byPointer.current = false;
      }}
    />
  );
}

export function SweepTerms({ terms, onTerms }: TermsProps) {
  return (
    <>
      <Span label={erasure.sweepSpan} decision="remove_all" terms={terms} onTerms={onTerms} />
      <Checkbox
        label={words.alsoDisable}
        checked={terms.disable}
        onToggle={(disable) => onTerms({ ...terms, disable })}
      />
      <Checkbox
        label={words.alsoDissolve}
        checked={terms.dissolve}
        onToggle={(dissolve) => onTerms({ ...terms, dissolve })}
      />
    </>
  );
}

interface TermsCardProps extends TermsProps {
  allowed: readonly Decision[];
  hasItems: boolean;
}

export function TermsCard({ allowed, hasItems, ...props }: TermsCardProps) {
  const { terms, onTerms } = props;
  return (
    <Card title={words.terms}>
      <Field
        label={words.toAuthor}
        help={words.toAuthorHelp}
        name="reason"
        maxLength={300}
        autoCapitalize="sentences"
        spellCheck
        value={terms.reason}
        onChange={(event) => onTerms({ ...terms, reason: event.target.value })}
        onKeyDown={(event) => event.key === "Enter" && !event.nativeEvent.isComposing && event.currentTarget.blur()}
      />
      <div className="filters">
        {allowed.includes("mute") && <Span label={words.muteFor} decision="mute" {...props} />}
        {allowed.includes("ban") && <Span label={words.banFor} decision="ban" {...props} />}
      </div>
      {allowed.includes("remove_all") && <SweepTerms {...props} />}
      {hasItems && (
        <Checkbox label={words.alsoItems} checked={terms.items} onToggle={(items) => onTerms({ ...terms, items })} />
      )}
    </Card>
  );
}
