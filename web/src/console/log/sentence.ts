/** Puts an entry of the audit log into a sentence, with names in place of ids. */
import type { AuditEntry, AuditPage } from "../answers.ts";
import { exactDuration } from "../format.ts";
import { language, locale } from "../preferences.ts";
import { t } from "../texts/common.ts";
import { inSentences as words } from "../texts/log.ts";
import { SENTENCES, UNKNOWN_ACTION, type Values } from "../texts/log_sentences.ts";
import { groups } from "../texts/people.ts";

/** A part of a sentence that comes from the entry, and what it leads to. */
export interface Value {
  readonly text: string;
  readonly link?: { readonly to: "actor" | "person" | "group" | "case"; readonly id: string };
}
export type Part = string | Value;
type Names = AuditPage["names"];

const ID = /^[gedxsu][0-9a-z]{24}$/;
/** What the log has in place of a text that it must not keep. */
const HIDDEN = "...";
/** A longer list ends with the number of its other items. */
const LISTED_MAX = 5;

const valuesOf = (json: unknown): Values => (typeof json === "object" && json !== null ? (json as Values) : {});
const lookUp = <T>(table: Readonly<Record<string, T>>, name: string): T | undefined =>
  Object.hasOwn(table, name) ? table[name] : undefined;
export const plainText = (parts: readonly Part[]): string =>
  parts.map((part) => (typeof part === "string" ? part : part.text)).join("");

function named(text: string, names: Names): Value {
  if (text.startsWith("hash:")) return { text: words.unknownUser };
  if (!ID.test(text)) return { text };
  if (/^[dx]/.test(text)) return { text: words.directChat };
  const [name, end] = [lookUp(names, text), text.slice(-6)];
  if (text.startsWith("s")) return { text: name ?? words.person(end) };
  if (text.startsWith("u")) return { text: name ?? words.person(end), link: { to: "person", id: text } };
  return { text: name ?? words.group(end), link: { to: "group", id: text } };
}

function listed(items: readonly string[], names: Names): Part[] {
  const shown = items.slice(0, LISTED_MAX).map((item) => named(item, names));
  if (items.length > LISTED_MAX) shown.push({ text: words.more(items.length - LISTED_MAX) });
  const parts = new Intl.ListFormat(locale).formatToParts(shown.map((_, at) => String(at)));
  return parts.map(({ type, value }) => (type === "element" ? (shown[Number(value)] ?? "") : value));
}

/** The parts for a value of the field `name`; none if it has no value. */
function shown(name: string, value: unknown, names: Names): Part[] {
  if (!value || value === HIDDEN) return [];
  if (Array.isArray(value))
    return listed(
      value.map(String).filter((item) => item !== HIDDEN),
      names,
    );
  if (typeof value === "object")
    return listed(
      Object.entries(value).map(([key, set]) => (set === null || set === HIDDEN ? key : `${key} = ${set}`)),
      names,
    );
  if (typeof value === "number" && /(seconds|hours)$/.test(name))
    return [{ text: exactDuration(name === "hours" ? value * 3_600 : value) }];
  if (name === "role") return value === "none" ? [] : [{ text: lookUp(t.roles, String(value)) ?? String(value) }];
  return [named(String(value), names)];
}

/** The parts for a placeholder of a template. */
function placeholder(name: string, entry: AuditEntry, names: Names): Part[] {
  const [target, values] = [entry.target.split(" "), valuesOf(entry.new)];
  switch (name) {
    case "action":
      return [{ text: entry.action }];
    case "target":
      return entry.target === "" ? [] : target.flatMap((part) => [" ", named(part, names)]).slice(1);
    case "people":
      return listed(
        target.filter((part) => part.startsWith("u") && ID.test(part)),
        names,
      );
    case "fields":
      return listed(Object.keys(values), names);
    case "case":
      return [{ text: words.case, link: { to: "case", id: `${target[0]}/${target[1]}` } }];
    case "author":
      return [target[2] === undefined ? words.author : named(target[2], names)];
    case "member_role":
      return shown(name, lookUp(groups.roles, String(values["role"])) ?? values["role"], names);
  }
  // A request about a person that is refused early has no target yet.
  if (name === "0" && entry.target === "") return shown(name, values["user"], names);
  if (/^\d$/.test(name)) return shown(name, target[Number(name)], names);
  const field = name.replace("old.", "");
  return shown(field, (field === name ? values : valuesOf(entry.old))[field], names);
}

/** Splits the template before any value is put in, so that no value can act as a template. */
function fill(template: string, entry: AuditEntry, names: Names): Part[] {
  return template.split(/\[(.*?)\]/).flatMap((clause, at) => {
    const pieces = clause
      .split(/\{(.*?)\}/)
      .map((piece, place) => (place % 2 === 0 ? [piece] : placeholder(piece, entry, names)));
    const isOptional = at % 2 === 1;
    if (isOptional && pieces.some((parts) => parts.length === 0)) return [];
    return pieces.flatMap((parts) => (parts.length === 0 ? [words.unknown] : parts));
  });
}

function actor({ person, key, way, action, reason }: AuditEntry, names: Names): Part[] {
  if (person !== null) return [{ text: named(person, names).text, link: { to: "actor", id: person } }];
  if (key !== null) return [words.key, { text: key }];
  // Nodes split shards by themselves, and always give a reason.
  if (way === "machine") return [action === "shard.split" && reason !== "" ? words.cluster : words.machine];
  return [words.somebody];
}

/** The sentence of an entry, and its English verb in the infinitive, by which a search also finds it. */
export function sentenceOf(entry: AuditEntry, names: Names): { parts: Part[]; verb: string } {
  const sentence = lookUp(SENTENCES, entry.action) ?? UNKNOWN_ACTION;
  const [english, chinese] = typeof sentence === "function" ? sentence(valuesOf(entry.new), entry) : sentence;
  const [, past, infinitive] = /^(.*)\|(.*)$/.exec(english) ?? [];
  if (past === undefined || infinitive === undefined)
    return { parts: fill(language === "zh" ? chinese : english, entry, names), verb: "" };
  const [verb, isDone] = [infinitive.split(" ", past.split(" ").length).join(" "), entry.result === "ok"];
  const [done, tried] =
    language === "zh" ? [chinese, chinese.replace("了", "")] : [past + infinitive.slice(verb.length), infinitive];
  return { parts: [...actor(entry, names), " ", ...fill(isDone ? done : words.triedTo + tried, entry, names)], verb };
}

/** A search ignores case, accents and quotation marks. */
function fold(text: string): string {
  const decomposed = text.normalize("NFKD").toLowerCase();
  return decomposed.replace(/\p{Mark}|\p{Quotation_Mark}/gu, "");
}

/** Whether the entry has each word of `search`: in its sentence, reason or error, or as an id or the name of its action. */
export function matches(entry: AuditEntry, names: Names, search: string): boolean {
  const { parts, verb } = sentenceOf(entry, names);
  const text = fold([plainText(parts), verb, entry.reason, entry.error, entry.key, entry.address].join(" "));
  const ids = JSON.stringify([entry.person, entry.target, entry.new]);
  const has = (word: string): boolean =>
    text.includes(word) ||
    (word.includes(".") && entry.action.startsWith(word)) ||
    (ID.test(word) && ids.includes(word));
  return fold(search).split(/\s+/).every(has);
}
