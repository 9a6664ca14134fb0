/** A value over the last day. The pointer shows the value at a time; screen readers get the range. */
import { useState, type PointerEvent } from "react";
import type { ClusterStorage, DayFigures } from "../answers.ts";
import { clock } from "../format.ts";
import { t } from "../texts/common.ts";

const HEIGHT = 100;
/** A node that has just started shows this many steps, so that its few values are visible. */
const FEWEST_STEPS = 12;

/** The stretches without a gap, as points. A value lasts for its whole step. */
function stretches(values: readonly (number | null)[], top: number): [number, number][][] {
  const found: [number, number][][] = [];
  values.forEach((value, at) => {
    if (value === null) return;
    const y = HEIGHT - (value / top) * HEIGHT;
    if (values[at - 1] == null) found.push([[at, y]]);
    found.at(-1)?.push([at + (values[at + 1] == null ? 1 : 0.5), y]);
  });
  return found;
}

export function Chart({ day, steps, format }: { day: readonly (number | null)[]; steps: DayFigures | ClusterStorage; format: (value: number | null) => string }) {
  const [pointed, setPointed] = useState<number>();
  const known = day.filter((value) => value !== null);
  if (known.length === 0) return <div className="chart"><p className="chart-empty">{t.noValues}</p></div>;
  const values = day.slice(Math.max(0, Math.min(day.findIndex((value) => value !== null), day.length - FEWEST_STEPS)));
  const [least, most] = [Math.min(...known), Math.max(...known)];
  const timeAt = (at: number): string => clock((Math.floor(steps.end_ms / steps.step_ms) - (values.length - 1 - at)) * steps.step_ms);
  const point = (event: PointerEvent): void => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    setPointed(Math.max(0, Math.min(values.length - 1, Math.floor(((event.clientX - left) / width) * values.length))));
  };
  return (
    <div className="chart" role="img" aria-label={t.range(timeAt(0), format(least), format(most))}>
      <svg viewBox={`0 0 ${values.length} ${HEIGHT}`} preserveAspectRatio="none" onPointerMove={point} onPointerLeave={() => setPointed(undefined)}>
        {stretches(values, most * 1.15 || 1).map((points) => (
          <g key={points[0]?.[0]}>
            <path className="chart-area" d={`M${points[0]?.[0]} ${HEIGHT}L${points.join(" ")}V${HEIGHT}z`} />
            <path className="chart-line" d={`M${points.join(" ")}`} />
          </g>
        ))}
        {pointed !== undefined && <path className="chart-pointer" d={`M${pointed + 0.5} 0V${HEIGHT}`} />}
      </svg>
      <p>
        <span>{t.since(timeAt(0))}</span>
        <span>{pointed === undefined ? t.peak(format(most)) : `${timeAt(pointed)} · ${format(values[pointed] ?? null)}`}</span>
      </p>
    </div>
  );
}
