/** Finds out whether a WebP is an animation. Only its first bytes say so. */
import type { Group } from "../sdk.ts";

const HEADER_BYTES = 21;
const ANIMATION_FLAG = 0x02;
/** Maximum number of files whose result is cached. */
const KNOWN_MOST = 1_000;

const known = new Map<string, boolean>();

export const isAnimatedWebp = (start: Uint8Array): boolean =>
  String.fromCharCode(...start.subarray(8, 16)) === "WEBPVP8X" &&
  ((start[HEADER_BYTES - 1] ?? 0) & ANIMATION_FLAG) !== 0;

export async function readIsAnimated({ media }: Group, object: string): Promise<boolean> {
  let isAnimated = known.get(object);
  if (isAnimated !== undefined) return isAnimated;
  const response = await fetch(await media.url(object), { headers: { range: `bytes=0-${HEADER_BYTES - 1}` } });
  if (!response.ok) throw new Error(`status ${response.status}`);
  isAnimated = isAnimatedWebp(new Uint8Array(await response.arrayBuffer()));
  if (known.size >= KNOWN_MOST) known.clear();
  known.set(object, isAnimated);
  return isAnimated;
}
