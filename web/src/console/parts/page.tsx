/** What pages are made of. */
import { createContext, use, useEffect, useId, type ReactNode } from "react";
import type { Severity, Unreached } from "../answers.ts";
import type { Answer } from "../api.ts";
import { clock, list, moment, relative, UNKNOWN } from "../format.ts";
import { t } from "../texts/common.ts";
import { errorParts } from "../texts/errors.ts";
import { Icon } from "./icon.tsx";

export type Tone = Severity | "plain";
/** The label and the address of a page above this one. */
export type Crumb = readonly [string, string];

export function Page({ title, help, above = [], mark, tags, actions, children }: {
  title: string; help?: ReactNode; above?: readonly Crumb[]; mark?: ReactNode; tags?: ReactNode; actions?: ReactNode; children?: ReactNode;
}) {
  useEffect(() => void (document.title = `${title} · ${t.product}`), [title]);
  return (
    <div className="page">
      <header className="page-head">
        {above.length > 0 && <nav className="crumbs" aria-label={t.pagesAbove}>{above.map(([label, address]) => <a key={address} href={address}>{label}</a>)}</nav>}
        <div className="page-title">
          {mark}
          <div>
            <div className="row"><h1>{title}</h1>{tags}</div>
            {help && <p className="quiet">{help}</p>}
          </div>
        </div>
        {actions && <div className="row">{actions}</div>}
      </header>
      {children}
    </div>
  );
}

export function Card({ title, help, actions, children }: { title: ReactNode; help?: ReactNode; actions?: ReactNode; children?: ReactNode }) {
  const id = useId();
  return (
    <section className="card" aria-labelledby={id}>
      <header className="card-head">
        <div><h2 id={id}>{title}</h2>{help && <p className="quiet">{help}</p>}</div>
        {actions && <div className="row">{actions}</div>}
      </header>
      {children}
    </section>
  );
}

/** Whether the parts inside show an answer that the node has failed to renew. */
export const OutOfDate = createContext(false);

/** An old "Working" would be a lie, so good news does not outlast its answer. */
export function Tag({ tone = "plain", children }: { tone?: Tone; children: ReactNode }) {
  if (tone === "good" && use(OutOfDate)) return <span className="tag is-plain">{t.notKnown}</span>;
  return <span className={`tag is-${tone}`}>{children}</span>;
}

/** A coloured box. `text` becomes its first paragraph. */
export function Notice({ tone, title, text, action, isAlert = false, children }: { tone: Tone; title?: ReactNode; text?: ReactNode; action?: ReactNode; isAlert?: boolean; children?: ReactNode }) {
  return (
    <div className={`notice is-${tone}`} role={isAlert ? "alert" : undefined}>
      <Icon name={tone === "good" ? "check" : "alert"} />
      <div>{title && <strong>{title}</strong>}{text && <p>{text}</p>}{children}</div>
      {action}
    </div>
  );
}

export const Failure = ({ error }: { error: string | undefined }) => error !== undefined && <p className="problem" role="alert">{error}</p>;

/** An error that the node has recorded. */
export function NodeError({ error }: { error: string }) {
  const [cause, original] = errorParts(error);
  return <>{cause}<span lang="en">{original}</span></>;
}

export function Facts({ facts }: { facts: readonly (readonly [string, ReactNode])[] }) {
  return <dl className="facts">{facts.map(([name, value]) => <div key={name}><dt>{name}</dt><dd>{value}</dd></div>)}</dl>;
}

export function When({ time }: { time: number | null }) {
  return time === null || time === 0 ? UNKNOWN : <time dateTime={new Date(time).toISOString()} title={moment(time)}>{relative(time)}</time>;
}

export function Missing({ names }: { names: readonly string[] }) {
  return names.length > 0 && <p className="missing"><Icon name="offline" size={16} />{t.notReached(list(names))}</p>;
}

/** Names the regions and nodes whose part of an answer is missing. */
export function NotReached({ answer: { unreached } }: { answer: { unreached?: Unreached } }) {
  const nodes = unreached?.nodes.map((node) => node.name) ?? [];
  const regions = unreached?.regions.filter((region) => !unreached.nodes.some((node) => node.region === region)) ?? [];
  return <Missing names={[...regions, ...nodes]} />;
}

/** Shows an answer as soon as it is here, and says when it is out of date. */
export function Loaded<T>({ answer: { value, error, receivedAt = 0 }, children }: { answer: Answer<T>; children: (value: T) => ReactNode }) {
  if (value === undefined) return error === undefined ? <p className="loading" role="status">{t.loading}</p> : <Failure error={error} />;
  return (
    <>
      {error !== undefined && <Notice tone="critical" title={t.outOfDate(clock(receivedAt))} isAlert text={error} />}
      <OutOfDate value={error !== undefined}>{children(value)}</OutOfDate>
    </>
  );
}

/** The page of a thing that has not loaded, or does not exist. */
export function Pending({ answer, title, above }: { answer: Answer<unknown>; title: string; above: readonly Crumb[] }) {
  const isMissing = answer.isMissing === true || answer.value !== undefined;
  return <Page title={isMissing ? t.notFound : title} help={isMissing && t.notFoundHelp} above={above}>{!isMissing && <Loaded answer={answer}>{() => null}</Loaded>}</Page>;
}
