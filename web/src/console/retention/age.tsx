/** The age of messages: in words, and as a field. An age of 0 seconds means "no limit". */
import { Field, Select, textOf } from "../parts/controls.tsx";
import { locale } from "../preferences.ts";
import { retention as words } from "../texts/retention.ts";

const SECONDS = { year: 365 * 86_400, day: 86_400, hour: 3_600, minute: 60, second: 1 } as const;
type Unit = keyof typeof SECONDS;
const UNITS = Object.keys(SECONDS) as Unit[];

/** The largest unit that gives a whole number. A limit is never shown rounded. */
const unitOf = (seconds: number): Unit => UNITS.find((unit) => seconds % SECONDS[unit] === 0) ?? "second";

export function ageText(seconds: number): string {
  const unit = unitOf(seconds);
  return (seconds / SECONDS[unit]).toLocaleString(locale, { style: "unit", unit, unitDisplay: "long" });
}

export function AgeField({
  label,
  help,
  name,
  seconds,
}: {
  label: string;
  help: string;
  name: string;
  seconds: number;
}) {
  const unit = seconds === 0 ? "day" : unitOf(seconds);
  return (
    <div className="age">
      <Field
        label={label}
        help={help}
        name={name}
        type="number"
        min={1}
        placeholder={words.off}
        defaultValue={seconds / SECONDS[unit] || ""}
      />
      <Select
        label={words.unit}
        aria-label={`${label}: ${words.unit}`}
        name={`${name}_unit`}
        defaultValue={unit}
        options={UNITS.map((unit) => [unit, words.units[unit]])}
      />
    </div>
  );
}

/** The seconds in an `AgeField` of a submitted form. */
export function ageOf(form: FormData, name: string): number {
  const seconds = Number(textOf(form, name)) * SECONDS[textOf(form, `${name}_unit`) as Unit];
  if (seconds > 100 * SECONDS.year) throw new Error(words.tooLong);
  return seconds;
}
