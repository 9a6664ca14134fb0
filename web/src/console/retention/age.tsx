/** The age of messages as a field. An age of 0 seconds means "no limit". */
import { SECONDS, UNITS, type Unit, unitOf } from "../format.ts";
import { Field, Select, textOf } from "../parts/controls.tsx";
import { retention as words } from "../texts/retention.ts";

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
