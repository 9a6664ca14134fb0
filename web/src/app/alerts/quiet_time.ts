/** The time in which the user does not want to be disturbed. The push service has the same rule. */
import type { QuietTime } from "../sdk.ts";

export const hasQuietHours = (quiet: QuietTime | undefined): boolean => quiet !== undefined && quiet.from !== quiet.to;

/**
 * Whether the user does not want to be disturbed at `now`, by this device's clock. The quiet hours may span midnight.
 */
export function isQuiet(quiet: QuietTime | undefined, now = new Date()): boolean {
  if (quiet === undefined) return false;
  const { from, to, until } = quiet;
  const minute = 60 * now.getHours() + now.getMinutes();
  return now.getTime() < until || (from <= to ? from <= minute && minute < to : from <= minute || minute < to);
}
