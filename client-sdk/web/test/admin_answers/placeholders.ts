/** Replaces what differs between runs. A placeholder has the JSON type of its value; null and absent fields stay. */
import { isObject, type Json } from "./json.ts";

/** Stands for each time in milliseconds. */
const TIME = 1e12;
/** Stands for each other volatile number. */
const NUMBER = -1;

/** Fields that are measured, random, or counted by background work. */
const VOLATILE = new Set(
  `uptime_ms leader_changes meta_version term applied watermark behind_seconds attempts bytes disk_bytes free_bytes
  disk_free_bytes store_bytes gains_bytes messages_per_minute ms hlc started version apply_version
  followers upstream token secret`.split(/\s+/),
);

/** Fields that are null until a node has measured them, or while the machine is quiet. Only their presence counts. */
const MEASURED_OR_NULL = new Set([
  "cpu_percent",
  "disk_free_percent",
  "clock_off_ms",
  "growth_bytes_per_day",
  "full_ms",
  "now",
]);

/** Lists with a number or null for each step of the last day. */
const SERIES = new Set(["day", "free_day"]);

const PATTERNS: readonly (readonly [RegExp, string])[] = [
  [/\b([gdsuex])[0-9a-hjkmnp-tv-z]{24}\b/g, "<$1 id>"],
  [/127\.0\.0\.1:\d+/g, "<address>"],
  [/\w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT/g, "<HTTP date>"],
  [/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "<date>"],
  [/\b[0-9a-f]{12,}\b/g, "<hex>"],
  [/(#\w+=|--token |fmk_)[\w.~%<>-]+/g, "$1<secret>"],
  [/\b[\d.]+ (bytes|[kKMG]?B)\b/g, "<size>"],
];

export class Placeholders {
  readonly #names = new Map<string, string>();

  /** From now on, answers show `<name>` for this text. Returns the text. */
  name(text: string, name: string): string {
    this.#names.set(text, `<${name}>`);
    return text;
  }

  /** `volatile` has further fields for this answer. */
  apply(value: Json, volatile: readonly string[], field = ""): Json {
    const isNumberOrNull = (one: Json) => one === null || typeof one === "number";
    if (MEASURED_OR_NULL.has(field) && isNumberOrNull(value)) return NUMBER;
    if (Array.isArray(value)) {
      if (SERIES.has(field) && value.every(isNumberOrNull)) return [`<${value.length} numbers or nulls>`];
      return value.map((item) => this.apply(item, volatile, field));
    }
    if (isObject(value)) {
      const fields = Object.entries(value).map(([name, one]) => [this.#text(name), this.apply(one, volatile, name)]);
      return Object.fromEntries(fields.sort(([a], [b]) => (a < b ? -1 : 1)));
    }
    const isVolatile = VOLATILE.has(field) || volatile.includes(field);
    if (typeof value === "string") return isVolatile && value !== "" ? `<${field}>` : this.#text(value);
    if (typeof value === "boolean" && isVolatile) return false;
    if (typeof value !== "number") return value;
    if (isVolatile) return NUMBER;
    return value >= TIME && value < 10 * TIME ? TIME : value;
  }

  #text(value: string): string {
    let text = value;
    for (const [known, name] of this.#names) text = text.replaceAll(known, name);
    for (const [pattern, placeholder] of PATTERNS) text = text.replace(pattern, placeholder);
    return text;
  }
}
