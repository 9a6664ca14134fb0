/** Numbers, sizes and times in the user's language. A dash stands for a value that is not known. */
import { locale } from "./preferences.ts";

export const UNKNOWN = "–";
const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

const digitsFor = (value: number): number => (Math.abs(value) < 10 ? 1 : 0);
const withUnit = (value: number, unit: string, unitDisplay: "short" | "long" = "short", digits = digitsFor(value)): string =>
  value.toLocaleString(locale, { style: "unit", unit, unitDisplay, maximumFractionDigits: digits });
const ifKnown = (format: (value: number) => string) => (value: number | null | undefined): string => (value == null ? UNKNOWN : format(value));

export const number = ifKnown((value) => value.toLocaleString(locale, { maximumFractionDigits: digitsFor(value) }));
export const percent = ifKnown((value) => withUnit(value, "percent", "short", 0));
export const milliseconds = ifKnown((value) => `${number(value)} ms`);

export const bytes = ifKnown((size) => {
  const units = [[1e12, "terabyte"], [1e9, "gigabyte"], [1e6, "megabyte"]] as const;
  const [factor, unit] = units.find(([least]) => Math.abs(size) >= least) ?? [1e3, "kilobyte"];
  return withUnit(size / factor, unit);
});

function roughly(ms: number): [number, "day" | "hour" | "minute" | "second"] {
  const units = [[DAY, "day"], [HOUR, "hour"], [MINUTE, "minute"]] as const;
  const [factor, unit] = units.find(([least]) => Math.abs(ms) >= least) ?? [1_000, "second"];
  return [Math.round(ms / factor), unit];
}

export const duration = ifKnown((ms) => withUnit(...roughly(ms), "long"));

export const SECONDS = { year: 365 * 86_400, day: 86_400, hour: 3_600, minute: 60, second: 1 } as const;
export type Unit = keyof typeof SECONDS;
export const UNITS = Object.keys(SECONDS) as Unit[];

/** The largest unit that gives a whole number. */
export const unitOf = (seconds: number): Unit => UNITS.find((unit) => seconds % SECONDS[unit] === 0) ?? "second";

/** A period that somebody has chosen. It is never rounded: 36 hours are not 2 days. */
export const exactDuration = (seconds: number): string => withUnit(seconds / SECONDS[unitOf(seconds)], unitOf(seconds), "long");

/** Such as "3 minutes ago" or "in 2 days". */
export const relative = ifKnown((time) => {
  const ms = time - Date.now();
  return new Intl.RelativeTimeFormat(locale, { numeric: "auto" }).format(...roughly(Math.abs(ms) < 10_000 ? 0 : ms));
});

export const clock = (time: number): string => new Date(time).toLocaleTimeString(locale, { timeStyle: "short" });
export const date = ifKnown((time) => new Date(time).toLocaleDateString(locale, { dateStyle: "medium" }));
export const moment = (time: number): string => new Date(time).toLocaleString(locale, { dateStyle: "medium", timeStyle: "medium" });
export const list = (items: readonly string[]): string => new Intl.ListFormat(locale).format(items);

/** The items of a field in which commas or lines separate them. */
export const itemsOf = (written: string): string[] => written.split(/[,，\n]/).map((item) => item.trim()).filter((item) => item !== "");
