/**
 * The app has levels: the list, a conversation, a panel. A trail has one address for each level, up to what is shown.
 * The browser's history follows the trail, so that its back button leads one level up.
 */
import type { Route } from "./host.ts";

export type Trail = readonly string[];

export const LIST = "#/";

export function addressOf({ page, group, link, panel, thread, message }: Route): string {
  const parts = [page, link, group, panel, thread, message && `message/${message}`];
  return LIST + parts.filter((part) => part !== undefined).join("/");
}

/** Returns the panels from which this panel can be opened. Going back leads to one of them if the user came from it. */
function parentsOf(panel: string): string[] {
  if (panel.startsWith("note-")) return ["members", "notes"];
  if (panel === "thread") return ["members", "threads"];
  return ["settings", "shared", "invite", "notes", "threads", "pins", "encryption"].includes(panel) ? ["members"] : [];
}

/** Returns the trail after navigating to `to` from the last address of `before`. */
export function trailTo(to: Route, before: Trail): Trail {
  const { group, panel } = to;
  const address = addressOf(to);
  if (address === LIST) return [LIST];
  if (panel === undefined) return [LIST, address];
  const parents = parentsOf(panel).map((parent) => addressOf({ group, panel: parent }));
  return [LIST, addressOf({ group }), ...parents.filter((parent) => before.includes(parent)), address];
}

export type Step = { readonly back: number } | { readonly replace: Trail } | { readonly push: Trail };

/** Returns the next step that changes the browser's history from `now` to `wanted`, or undefined if they are equal. */
export function nextStep(now: Trail, wanted: Trail): Step | undefined {
  let shared = 0;
  while (shared < now.length && now[shared] === wanted[shared]) shared++;
  if (shared === wanted.length) return shared === now.length ? undefined : { back: now.length - shared };
  const next = wanted.slice(0, shared + 1);
  if (shared === now.length) return { push: next };
  return now.length === next.length ? { replace: next } : { back: now.length - next.length };
}
