/** What the app shows, kept in its address: so the back button works, and a reload shows the same. */
import { useSyncExternalStore } from "react";
import type { Host, Route } from "./host.ts";
import { groupIdBytes } from "./sdk.ts";
import { addressOf, LIST, nextStep, trailTo, type Trail } from "./trail.ts";

const NONE: Route = {};
/** Longest time that the app waits for the browser to go back. */
const TRAVEL_MS = 5_000;

export function isGroupId(text: string): boolean {
  try {
    return groupIdBytes(text).length > 0;
  } catch {
    return false;
  }
}

function parse(hash: string): Route {
  const [group = "", panel, seq] = hash.replace(/^#(?:\/|join=)?/, "").split("/");
  if (group === "friends" || group === "people" || group === "groups") return { page: group };
  if (group.includes(".") && !group.includes("=")) return { link: group };
  if (!isGroupId(group)) return NONE;
  if (panel !== "thread" && panel !== "message") return { group, panel: panel || undefined };
  const number = Number(seq);
  if (!Number.isSafeInteger(number) || number <= 0) return { group };
  return panel === "thread" ? { group, panel, thread: number } : { group, message: number };
}

/** The entries of the history up to the current one, if the app has made that. A spare entry repeats the one before it. */
const entries = (): Trail | undefined => (history.state as { entries?: Trail } | null)?.entries;

let route = parse(location.hash);
let trail: Trail = trailTo(route, entries() ?? []);
/** Whether the last move led to a higher level. */
let isUp = false;
const listeners = new Set<() => void>();
/** The functions that close the open menus, dialogs and pictures; the last one closes the topmost. */
const overlays: (() => void)[] = [];
/** The history should have a spare entry, so that the back button has something to leave while an overlay is open. */
let hasSpare = entries()?.length === trail.length + 1;
/** Set while the browser goes back for the app. */
let travel: ReturnType<typeof setTimeout> | undefined;

/** Makes the history follow the trail. The app does not wait for that. */
function record(): void {
  if (entries() === undefined && travel === undefined) history.replaceState({ entries: [LIST] }, "", LIST);
  while (travel === undefined) {
    const step = nextStep(entries() ?? [], hasSpare ? [...trail, addressOf(route)] : trail);
    if (step === undefined) return;
    if ("push" in step) history.pushState({ entries: step.push }, "", trail[step.push.length - 1]); // a spare entry keeps the address
    else if ("replace" in step) history.replaceState({ entries: step.replace }, "", step.replace.at(-1));
    else {
      // Browsers keep only so many entries. If the earlier ones are lost, the history begins again here.
      travel = setTimeout(() => {
        travel = undefined;
        history.replaceState(null, "");
        record();
      }, TRAVEL_MS);
      history.go(-step.back);
    }
  }
}

function show(to: Route, before: Trail): void {
  const next = trailTo(to, before);
  if (addressOf(to) !== addressOf(route)) route = to;
  if (next.join() !== trail.join()) isUp = next.length < trail.length;
  trail = next;
  for (const listener of listeners) listener();
}

/** Shows what the address names, after other code has replaced it. */
export const readAddress = (): void => show(parse(location.hash), entries() ?? []);

/** Puts the list behind a conversation that a link or a notification has opened. Other addresses can belong to a sign-in. */
export function beginHistory(): void {
  if (travel !== undefined) return;
  readAddress();
  if (trail.length > 1) record();
}

addEventListener("popstate", () => {
  const [now, wasTravel] = [entries(), travel !== undefined];
  clearTimeout(travel);
  travel = undefined;
  if (wasTravel && now !== undefined) return record();
  const hasLeftSpare = hasSpare && now?.join() === trail.join();
  hasSpare = now !== undefined && now.length > 1 && now.at(-1) === now.at(-2);
  if (!hasLeftSpare) return beginHistory();
  // A spare entry stays when its overlay closes in another way: going back then would cancel a page that begins to load.
  const topmost = overlays.at(-1);
  if (topmost === undefined) return history.back();
  hasSpare = overlays.length > 1;
  record();
  topmost();
});

function closeOnBack(close: () => void): () => void {
  overlays.push(close);
  // Before a sign-in, the address may have a secret that the page still needs.
  if (entries() === undefined && trail.length === 1) history.replaceState({ entries: [LIST] }, "");
  hasSpare = true;
  record();
  return () => void overlays.splice(overlays.indexOf(close), 1);
}

/** Calls `listener` after each move, before the page shows it. */
export function onRoute(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const routeNow = (): Route => route;
export const useRoute = (): Route => useSyncExternalStore(onRoute, routeNow);
export const hasMovedUp = (): boolean => isUp;

/** Shows something else. */
export function go(to: Route): void {
  hasSpare &&= addressOf(to) === addressOf(route);
  show(to, trail);
  record();
}

/** Goes one level up. */
export const back = (): void => go(parse(trail.at(-2) ?? LIST));

const fullAddress = (to: Route): string => new URL(addressOf(to), location.origin + location.pathname).href;

/** The host of a page that owns its document and its address. */
export const wholePage: Host = {
  root: document, overlays: document.body, ownsPage: true, go, back, closeOnBack,
  linkAddress: (link) => fullAddress({ link }), messageAddress: (group, message) => fullAddress({ group, message }),
};
