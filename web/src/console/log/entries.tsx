/** Entries of the audit log as sentences. An entry opens with all that it records. */
import type { ReactNode } from "react";
import type { AuditEntry, AuditFilter } from "../answers.ts";
import { moment } from "../format.ts";
import type { Body } from "../http.ts";
import { Button } from "../parts/controls.tsx";
import { Dialog, DialogButton } from "../parts/dialog.tsx";
import { Facts, Failure, Missing, NodeError, Tag } from "../parts/page.tsx";
import { addressOf, withQuery } from "../route.ts";
import { useMay } from "../session.ts";
import { log as words } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { logSearch } from "../texts/log.ts";
import { useFound } from "./found.ts";
import { type Part, plainText, sentenceOf, type Value } from "./sentence.ts";

const TONES = { refused: "warning", failed: "critical", unknown: "plain" } as const;
const wayOf = ({ way }: AuditEntry): string => words.ways[way] ?? way;
const asJson = (value: unknown): ReactNode =>
  value != null && JSON.stringify(value) !== "{}" && <code>{JSON.stringify(value, null, 1)}</code>;

function Details({ entry, title, onClose }: { entry: AuditEntry; title: string; onClose: () => void }) {
  const facts: [string, ReactNode][] = [
    [words.time, moment(entry.time_ms)],
    [words.action, <code key="action">{entry.action}</code>],
    [words.person, entry.person && <code>{entry.person}</code>],
    [words.key, entry.key],
    [words.way, wayOf(entry)],
    [t.address, entry.address],
    [words.target, entry.target && <code>{entry.target}</code>],
    [words.before, asJson(entry.old)],
    [words.after, asJson(entry.new)],
    [t.reason, entry.reason],
    [words.result, words.results[entry.result]],
    [words.error, entry.error && <NodeError error={entry.error} />],
    [words.recordedBy, `${entry.node} (${entry.region})`],
  ];
  return (
    <Dialog title={title} onClose={onClose}>
      <Facts facts={facts.filter(([, value]) => Boolean(value))} />
    </Dialog>
  );
}

function Sentence({ parts }: { parts: readonly Part[] }) {
  const may = useMay();
  const addressFor = ({ to, id }: NonNullable<Value["link"]>): string | false =>
    ({
      actor: withQuery(addressOf("log"), { person: id }),
      person: may("manage_people") && addressOf("people", id),
      group: addressOf("groups", id),
      case: may("moderate") && addressOf("reports", id),
    })[to];
  const show = (part: Part, at: number): ReactNode => {
    if (typeof part === "string") return part;
    const address = part.link !== undefined && addressFor(part.link);
    return <bdi key={at}>{address ? <a href={address}>{part.text}</a> : part.text}</bdi>;
  };
  return <p className="sentence">{parts.map(show)}</p>;
}

function Entry({ entry, parts }: { entry: AuditEntry; parts: readonly Part[] }) {
  return (
    <li>
      <div>
        <Sentence parts={parts} />
        {entry.reason !== "" && (
          <p>
            {t.reason}: <bdi>{entry.reason}</bdi>
          </p>
        )}
        <small className="quiet">
          {[moment(entry.time_ms), wayOf(entry), entry.person && entry.key].filter(Boolean).join(" · ")}
        </small>{" "}
        {entry.result !== "ok" && <Tag tone={TONES[entry.result]}>{words.results[entry.result]}</Tag>}
      </div>
      <DialogButton label={words.details}>
        {(close) => <Details entry={entry} title={plainText(parts)} onClose={close} />}
      </DialogButton>
    </li>
  );
}

/** Shows `count` entries or more at a time. */
export function Entries({ filter, search = "", count }: { filter: Body<AuditFilter>; search?: string; count: number }) {
  const { found, isBusy, error, readOlder } = useFound(filter, search, count);
  const { entries, names, next, oldestMs } = found;
  const status = () => {
    if (isBusy) return search === "" ? t.loading : logSearch.searching;
    if (next === undefined) return false;
    if (next === "")
      return entries.length === 0 && (found.unreachable.length === 0 ? words.nothing : logSearch.nothingInReached);
    if (search !== "" && oldestMs !== undefined) return logSearch.searchedTo(moment(oldestMs));
    return entries.length === 0 && logSearch.nothingInNewest;
  };
  return (
    <>
      <Missing names={found.unreachable} />
      {entries.length > 0 && (
        <ul className="items log">
          {entries.map((entry) => (
            <Entry key={entry.id} entry={entry} parts={sentenceOf(entry, names).parts} />
          ))}
        </ul>
      )}
      <Failure error={error} />
      <div className="row log-end">
        <p className={isBusy ? "loading" : "nothing"} role="status">
          {status()}
        </p>
        {(Boolean(next) || error !== undefined) && (
          <Button isBusy={isBusy} onClick={readOlder}>
            {next ? logSearch.older : t.reload}
          </Button>
        )}
      </div>
    </>
  );
}
