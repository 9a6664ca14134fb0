/** The regions as a picture: on the world if all have a location, otherwise in a ring. */
import type { ClusterMap, MapRegion } from "../answers.ts";
import { milliseconds } from "../format.ts";
import { addressOf } from "../route.ts";
import { nodesUp } from "./cluster_parts.tsx";

/** The coast as an SVG path in tenths of a degree. The build makes it. */
declare const COAST: string;

type Point = readonly [number, number];
/** Width over height of the part that shows on every screen. A wider screen shows more at the sides. */
const SHAPE = 1.5;
/** With more lines, their labels would cover each other. */
const LABELLED_LINES = 6;

export const isLocated = (regions: readonly MapRegion[]): boolean => regions.every((region) => region.location !== null);

function placesOf(regions: readonly MapRegion[]): Point[] {
  if (isLocated(regions)) return regions.map(({ location }) => [(location?.longitude ?? 0) * 10, (location?.latitude ?? 0) * -10]);
  const angleAt = (at: number): number => Math.PI + (2 * Math.PI * at) / regions.length;
  return regions.map((_, at) => [300 * Math.cos(angleAt(at)), 170 * Math.sin(angleAt(at))]);
}

/** The part of the plane that shows all places with a margin. */
function viewOf(places: readonly Point[]): { left: number; top: number; width: number; height: number } {
  const [xs, ys] = [places.map(([x]) => x), places.map(([, y]) => y)];
  const span = (values: number[]): number => Math.max(...values) - Math.min(...values);
  const middle = (values: number[]): number => Math.min(...values) + span(values) / 2;
  const width = Math.max(700, span(xs) * 1.4, span(ys) * 1.6 * SHAPE);
  return { left: middle(xs) - width / 2, top: middle(ys) - width / SHAPE / 2, width, height: width / SHAPE };
}

export function World({ cluster: { regions, round_trips } }: { cluster: ClusterMap }) {
  if (regions.length === 0) return null;
  const places = placesOf(regions);
  const { left, top, width, height } = viewOf(places);
  const position = ([x, y]: Point) => ({ left: `${((x - left) / width) * 100}%`, top: `${((y - top) / height) * 100}%` });
  const placeOf = (name: string): Point | undefined => places[regions.findIndex(({ region }) => region === name)];
  const lines = round_trips.flatMap(({ from, to, ms }) => {
    const [start, end] = [placeOf(from), placeOf(to)];
    if (start === undefined || end === undefined) return [];
    // Long lines bend further north, so that they pass above the short ones.
    const bend = Math.abs(end[0] - start[0]) ** 2 / width / 2.4;
    const [x, y] = [(start[0] + end[0]) / 2, (start[1] + end[1]) / 2];
    return [{ key: `${from} ${to}`, ms, path: `M${start}Q${x},${y - 2 * bend} ${end}`, middle: [x, y - bend] as const }];
  });
  return (
    <div className="world">
      <div style={{ aspectRatio: SHAPE }}>
        <svg viewBox={`${left} ${top} ${width} ${height}`} aria-hidden="true">
          {isLocated(regions) && <path className="land" d={COAST} />}
          {lines.map(({ key, path }) => <path key={key} className="route" d={path} />)}
        </svg>
        {lines.length <= LABELLED_LINES && lines.map(({ key, ms, middle }) => <span key={key} className="round-trip" style={position(middle)} aria-hidden="true">{milliseconds(ms)}</span>)}
        {regions.map((region, at) => (
          <a key={region.region} className={`place is-${region.health}`} href={addressOf("regions", region.region)} style={position(places[at] ?? [0, 0])}>
            <span><strong>{region.region}</strong> <small>{nodesUp(region)}</small></span>
          </a>
        ))}
      </div>
    </div>
  );
}
