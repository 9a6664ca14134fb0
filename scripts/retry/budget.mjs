// Compares the minutes of a run with its budget, which is the sum of the shares of its phases.

/** @typedef {{ name: string, seconds: number, share?: number }} Phase its share is in minutes */

/**
 * Reads a phase as the command line gives it: `COMMAND`, or `MINUTES min: COMMAND`.
 * @param {string} argument
 * @returns {{ name: string, share?: number }}
 */
export function parsePhase(argument) {
  const match = argument.match(/^(\d+(?:\.\d+)?) min: (.*)$/s);
  return match ? { name: match[2], share: Number(match[1]) } : { name: argument };
}

/**
 * The last line of a run.
 * @param {Phase[]} phases those that ran
 * @param {number} seconds the time of the whole run
 * @param {number} budget in minutes
 */
export function budgetLine(phases, seconds, budget) {
  const minutes = (/** @type {number} */ seconds) => (seconds / 60).toFixed(1);
  const verdict = seconds > budget * 60 ? "ABOVE" : "within";
  const slow = phases
    .filter(({ seconds, share }) => share !== undefined && seconds > share * 60)
    .map(({ name, seconds, share }) => `\`${name}\` (${minutes(seconds)} of ${share})`);
  const blame = slow.length > 0 ? `Above its share: ${slow.join(", ")}.` : "No phase is above its share.";
  return `${minutes(seconds)} minutes, ${verdict} the budget of ${budget}. ${blame}`;
}
