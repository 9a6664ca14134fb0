/** What the app shows, kept in its address: so the back button works, and a reload shows the same. */
import { useSyncExternalStore } from "react";
import type { Host, Route } from "./host.ts";
import { groupIdBytes } from "./sdk.ts";

const NONE: Route = {};
let known = "";
let route: Route = NONE;

export function isGroupId(text: string): boolean {
  try {
    return groupIdBytes(text).length > 0;
  } catch {
    return false;
  }
}

function parse(hash: string): Route {
  const [group = "", panel, seq] = hash.replace(/^#(?:\/|join=)?/, "").split("/");
  if (group === "friends") return { page: "friends" };
  if (group.includes(".") && !group.includes("=")) return { link: group };
  if (!isGroupId(group)) return NONE;
  if (panel !== "thread" && panel !== "message") return { group, panel: panel || undefined };
  const number = Number(seq);
  if (!Number.isSafeInteger(number) || number <= 0) return { group };
  return panel === "thread" ? { group, panel, thread: number } : { group, message: number };
}

function current(): Route {
  if (location.hash !== known) {
    known = location.hash;
    route = parse(known);
  }
  return route;
}

function listen(changed: () => void): () => void {
  addEventListener("popstate", changed);
  addEventListener("hashchange", changed);
  return () => {
    removeEventListener("popstate", changed);
    removeEventListener("hashchange", changed);
  };
}

export const useRoute = (): Route => useSyncExternalStore(listen, current);

function addressOf({ page, group, link, panel, thread, message }: Route): string {
  const parts = [page, link, group, panel, thread, message && `message/${message}`].filter((part) => part !== undefined);
  return `#/${parts.join("/")}`;
}

/** What the app notes in an entry of the browser's history. */
interface Visit {
  /** The app showed something else before. */
  readonly inside?: boolean | undefined;
  /** The entry repeats the one before it, so that the back button has something to leave while an overlay is open. */
  readonly isSpare?: boolean;
  /** Entries before this one that it was meant to replace. */
  readonly replaced?: number;
}
const visit = (): Visit => (history.state as Visit | null) ?? {};

/** The functions that close the open menus, dialogs and pictures; the last one closes the topmost. */
const overlays: (() => void)[] = [];
/** The address of the current entry, if it is a spare one. */
let spare = visit().isSpare === true ? location.hash : undefined;

// A spare entry stays when its overlay closes in another way: `history.back()` works later, and would undo whatever the app
// shows next. The next overlay or `go` uses the entry, or the back button skips it.
function addSpare(): void {
  if (visit().isSpare !== true) history.pushState({ ...visit(), isSpare: true }, "");
  spare = location.hash;
}

addEventListener("popstate", () => {
  const hasLeftSpare = spare === location.hash && visit().isSpare !== true;
  spare = visit().isSpare === true ? location.hash : undefined;
  if (!hasLeftSpare) return;
  const topmost = overlays.at(-1);
  if (topmost === undefined) return history.back();
  if (overlays.length > 1) addSpare();
  topmost();
});

function closeOnBack(close: () => void): () => void {
  overlays.push(close);
  addSpare();
  return () => void overlays.splice(overlays.indexOf(close), 1);
}

/** Shows something else. A change of the panel or group can be undone with the back button. */
export function go(to: Route, replace = false): void {
  const address = addressOf(to);
  if (address === location.hash) return;
  const { inside, isSpare = false, replaced = 0 } = visit();
  const next: Visit = replace ? { inside, replaced: replaced + Number(isSpare) } : { inside: true };
  if (replace || isSpare) history.replaceState(next, "", address);
  else history.pushState(next, "", address);
  dispatchEvent(new PopStateEvent("popstate"));
}

/** Goes back if the app was there before, otherwise to this place. */
export function back(otherwise: Route): void {
  const { inside, isSpare = false, replaced = 0 } = visit();
  if (inside !== true) return go(otherwise, true);
  spare = undefined;
  history.go(-1 - replaced - Number(isSpare));
}

const fullAddress = (to: Route): string => new URL(addressOf(to), location.origin + location.pathname).href;

/** The host of a page that owns its document and its address. */
export const wholePage: Host = {
  root: document, overlays: document.body, ownsPage: true, go, back, closeOnBack,
  linkAddress: (link) => fullAddress({ link }), messageAddress: (group, message) => fullAddress({ group, message }),
};
