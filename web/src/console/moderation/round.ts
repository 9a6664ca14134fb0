/** Tracks a moderator's progress through the queue of cases, from one case to the next. */
import type { CaseList, DecidedCase } from "../answers.ts";
import { ask, path } from "../api.ts";
import { addressOf, withQuery } from "../route.ts";

/** Ids of the cases that were skipped or decided. A lagging region may still list a decided case as open. */
const passed = new Set<string>();
/** The last decision, and the address of the page that was opened after it. */
let arrival: { address: string; outcome: DecidedCase | undefined } | undefined;

export const beginRound = (): void => passed.clear();
export const previousDecision = (): DecidedCase | undefined =>
  arrival?.address === location.hash ? arrival.outcome : undefined;

export function routeOfCase(id: string): string {
  const [group = "", seq = ""] = id.split("/");
  return path`/cases/${group}/${seq}`;
}

/**
 * Returns the id of the oldest open case that is not in `passed`. Asks the node each time, because other moderators
 * also decide cases.
 */
async function oldestOpenCase(): Promise<string | undefined> {
  let page: string | undefined;
  do {
    const { cases, next } = await ask<CaseList>(withQuery("/cases", { page }));
    const waiting = cases.find(({ id }) => !passed.has(id));
    if (waiting !== undefined) return waiting.id;
    page = next ?? undefined;
  } while (page !== undefined);
  return undefined;
}

/** Waits for the decision, if there is one, and opens the next case. After the last one, it opens the queue. */
export async function leaveCase(id: string, deciding?: Promise<DecidedCase>): Promise<void> {
  const from = location.hash;
  const outcome = await deciding;
  passed.add(id);
  // Ignore errors: the decision has taken effect anyway, and the queue's page shows why the queue cannot be read.
  const next = await oldestOpenCase().catch(() => undefined);
  if (location.hash !== from) return;
  arrival = { address: addressOf("reports", next), outcome };
  location.hash = arrival.address;
}
