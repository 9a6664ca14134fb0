/** A moderator's way through the queue, from one case to the next. */
import type { CaseList, DecidedCase } from "../answers.ts";
import { ask, path } from "../api.ts";
import { addressOf, withQuery } from "../route.ts";

/** Skipped and decided cases. A region that is behind may still list a decided one as open. */
const passed = new Set<string>();
/** The last decision, and the address to which it has led. */
let arrival: { address: string; outcome: DecidedCase | undefined } | undefined;

export const beginRound = (): void => passed.clear();
export const outcomeBefore = (): DecidedCase | undefined =>
  arrival?.address === location.hash ? arrival.outcome : undefined;

export function routeOfCase(id: string): string {
  const [group = "", seq = ""] = id.split("/");
  return path`/cases/${group}/${seq}`;
}

/** Asks the node each time, because other moderators decide too. */
async function oldestWaiting(): Promise<string | undefined> {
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
  // The decision holds in any case, and the queue's page says why it cannot be read.
  const next = await oldestWaiting().catch(() => undefined);
  if (location.hash !== from) return;
  arrival = { address: addressOf("reports", next), outcome };
  location.hash = arrival.address;
}
