/** The audit log, with its filters and its export. */
import { saveFile } from "../../app/save_file.ts";
import type { AuditExport, RegionList } from "../answers.ts";
import { ask } from "../api.ts";
import { Entries } from "../log/entries.tsx";
import { ActionButton, Button, Field, textOf } from "../parts/controls.tsx";
import { Page } from "../parts/page.tsx";
import { Picker } from "../parts/picker.tsx";
import { addressOf, withQuery } from "../route.ts";
import { useMay } from "../session.ts";
import { log as words } from "../texts/access.ts";
import { t } from "../texts/common.ts";
import { logSearch } from "../texts/log.ts";

const FILTERS = ["search", "person", "key", "from", "until"] as const;
type Filters = Record<(typeof FILTERS)[number], string>;
/** The browser holds the whole export in its memory. */
const EXPORT_LINES_MOST = 200_000;

const filtersOf = (valueOf: (name: string) => string): Filters => Object.fromEntries(FILTERS.map((name) => [name, valueOf(name)])) as Filters;
/** A time of a day in the user's time zone; undefined without a valid day. */
const timeOn = (day: string, time: string): number | undefined => new Date(`${day}T${time}`).getTime() || undefined;

/** Saves the records of all regions as JSON lines. */
async function exportLog(): Promise<string> {
  const lines: string[] = [];
  for (const { region } of (await ask<RegionList>("/regions")).regions) {
    for (let after: number | undefined = 0; after !== undefined;) {
      const page: AuditExport = await ask(withQuery("/audit/export", { region, after }));
      lines.push(...page.lines.map((line) => `${JSON.stringify(line)}\n`));
      if (lines.length > EXPORT_LINES_MOST) throw new Error(words.tooLarge);
      after = page.lines.at(-1)?.seq;
    }
  }
  saveFile(`audit-${new Date().toISOString().slice(0, 10)}.jsonl`, new Blob(lines, { type: "application/jsonl" }));
  return words.exported(lines.length);
}

function FilterForm({ filters }: { filters: Filters }) {
  const may = useMay();
  const seesAll = may("read_whole_audit");
  const apply = (form: FormData): void => void (location.hash = withQuery(addressOf("log"), filtersOf((name) => textOf(form, name))));
  return (
    <form className="filters log-filters" aria-label={words.filters} onSubmit={(event) => { event.preventDefault(); apply(new FormData(event.currentTarget)); }}>
      <Field label={logSearch.label} name="search" type="search" placeholder={logSearch.placeholder} maxLength={200} defaultValue={filters.search} />
      {seesAll && (may("manage_people")
        ? <Picker of="person" label={words.who} name="person" defaultIds={filters.person === "" ? [] : [filters.person]} />
        : <Field label={words.who} placeholder={logSearch.personPlaceholder} name="person" defaultValue={filters.person} />)}
      <Field label={words.key} name="key" defaultValue={filters.key} />
      <Field label={words.from} name="from" type="date" defaultValue={filters.from} />
      <Field label={words.until} name="until" type="date" defaultValue={filters.until} />
      <Button type="submit" look="main">{words.apply}</Button>
    </form>
  );
}

export function LogPage({ query }: { query: URLSearchParams }) {
  const seesAll = useMay()("read_whole_audit");
  const filters = filtersOf((name) => query.get(name) ?? "");
  const { search, from, until, ...named } = filters;
  const actions = (
    <>
      {Object.values(filters).some(Boolean) && <a className="button is-quiet" href={addressOf("log")}>{words.clear}</a>}
      {seesAll && <ActionButton act={exportLog}>{words.export}</ActionButton>}
    </>
  );
  return (
    <Page title={t.pages.log} help={seesAll ? words.help : words.ownHelp} actions={actions}>
      <FilterForm key={query.toString()} filters={filters} />
      <div className="card">
        <Entries key={query.toString()} filter={{ ...named, since_ms: timeOn(from, "00:00"), until_ms: timeOn(until, "23:59:59.999") }} search={search} count={50} />
      </div>
    </Page>
  );
}
