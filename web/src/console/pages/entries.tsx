/** A page of the audit log as a table. An entry opens with all that it records. */
import type { ReactNode } from "react";
import type { AuditEntry, AuditPage } from "../answers.ts";
import { moment, UNKNOWN } from "../format.ts";
import { Dialog, DialogButton } from "../parts/dialog.tsx";
import { PersonLink } from "../parts/names.tsx";
import { Facts, Missing, Tag } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf, withQuery } from "../route.ts";
import { useMay } from "../session.ts";
import { log as words } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { reports } from "../texts/reports.ts";

const GROUP_ID = /^[ge][0-9a-z]{24}$/;
const TONES = { ok: "good", refused: "warning", failed: "critical", unknown: "plain" } as const;
const wayOf = ({ way }: AuditEntry): string => words.ways[way] ?? way;
const asJson = (value: unknown): ReactNode => value != null && JSON.stringify(value) !== "{}" && <code>{JSON.stringify(value, null, 1)}</code>;

/** The short values of a request, such as "role: auditor". Without them, an action and its undoing look the same. */
function briefly(request: unknown): string {
  const fields = typeof request === "object" && request !== null ? Object.entries(request) : [];
  const short = fields.filter(([, value]) => typeof value !== "object" && String(value).length <= 20);
  return short.slice(0, 2).map(([name, value]) => `${name}: ${String(value)}`).join(", ");
}

function Details({ entry, onClose }: { entry: AuditEntry; onClose: () => void }) {
  const facts: [string, ReactNode][] = [
    [words.time, moment(entry.time_ms)],
    [words.person, entry.person && <code>{entry.person}</code>],
    [words.key, entry.key],
    [words.way, wayOf(entry)],
    [t.address, entry.address],
    [words.target, entry.target && <code>{entry.target}</code>],
    [words.before, asJson(entry.old)],
    [words.after, asJson(entry.new)],
    [t.reason, entry.reason],
    [words.result, words.results[entry.result]],
    [words.error, entry.error],
    [words.recordedBy, `${entry.node} (${entry.region})`],
  ];
  return <Dialog title={entry.action} onClose={onClose}><Facts facts={facts.filter(([, value]) => Boolean(value))} /></Dialog>;
}

export function Entries({ page: { entries, names, unreachable }, hasTarget = true }: { page: AuditPage; hasTarget?: boolean }) {
  const mayModerate = useMay()("moderate");
  const actor = (entry: AuditEntry): ReactNode => {
    const { person, key } = entry;
    if (person === null && key === null) return wayOf(entry);
    const filter = withQuery(addressOf("log"), person === null ? { key: key ?? "" } : { person });
    return <><a href={filter}><bdi>{person === null ? key : names[person] || person}</bdi></a><small>{[wayOf(entry), person && key].filter(Boolean).join(" · ")}</small></>;
  };
  const linked = (id: string): ReactNode => {
    if (Object.hasOwn(names, id)) return <PersonLink person={{ id, name: names[id] ?? null }} hasAvatar={false} />;
    return GROUP_ID.test(id) ? <a href={addressOf("groups", id)}>{t.group} …{id.slice(-6)}</a> : id;
  };
  // A target can have several parts, such as a group and a member.
  const targetOf = ({ action, target }: AuditEntry): ReactNode => {
    const parts = (target || UNKNOWN).split(" ");
    const [group = "", seq] = parts;
    if (mayModerate && action.startsWith("case.") && seq !== undefined) return <a href={addressOf("reports", `${group}/${seq}`)}>{reports.case} …{group.slice(-6)}/{seq}</a>;
    return parts.map((id, at) => <span key={at}>{linked(id)} </span>);
  };
  return (
    <>
      <Missing names={unreachable} />
      <Table rows={entries} keyOf={(entry) => entry.id} empty={words.nothing} columns={[
        { title: words.action, cell: (entry) => <><code>{entry.action}</code><small>{entry.reason || briefly(entry.new)}</small></> },
        hasTarget && { title: words.target, cell: targetOf },
        { title: words.who, cell: actor },
        { title: words.time, cell: (entry) => moment(entry.time_ms) },
        { title: words.result, cell: (entry) => <Tag tone={TONES[entry.result]}>{words.results[entry.result]}</Tag> },
        { title: t.actions, kind: "buttons", cell: (entry) => <DialogButton label={words.details}>{(close) => <Details entry={entry} onClose={close} />}</DialogButton> },
      ]} />
    </>
  );
}
