/** Brings a message onto the screen, wherever in the history it is. */
import { type Chat, isActive } from "../chat.ts";
import { retract, tell } from "../parts/toasts.tsx";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { HistoryWindow } from "../sdk_extras.ts";
import type { List } from "./list.tsx";
import { isInTimeline, seqOf } from "./rows.ts";
import { words } from "./texts.ts";

const PAGE = 500;
/** Pages that are loaded to reach a message without a window. */
const PAGES_MOST = 50;
/** A message that is more entries than this before the loaded ones gets a window. */
const FAR_BACK = 2_000;
/** How long a jump waits for the timeline to reach its message. */
const ARRIVAL_MS = 10_000;
/** How long it waits for a connection that is being made, before it reads the store. */
const CONNECTING_MS = 3_000;
const POLL_MS = 100;
/** Connections that may break under one jump. */
const BREAKS_MOST = 3;
/** How long it waits for the rows, which follow the messages a moment later. */
const FRAMES_MOST = 30;

/** `near`: an entry without a row leads to the next row. `top`: the same, but the row goes to the top, unmarked. */
export type Aim = "message" | "near" | "top";

export interface Jump {
  readonly client: Chat["client"];
  readonly group: Group;
  /** What the timeline shows now. */
  readonly shown: { readonly current: { readonly list: List; readonly past: HistoryWindow | undefined } };
  readonly setPast: (past: HistoryWindow | undefined) => void;
  /** False after a later jump, and when the user has left. */
  readonly isWanted: () => boolean;
  /** Begins the same jump anew. */
  readonly again: () => void;
}

const frame = (): Promise<unknown> => new Promise((resolve) => requestAnimationFrame(resolve));

/** Also ends when the jump is no longer wanted, of which no event tells. */
async function until({ isWanted }: Jump, isDone: () => boolean, mostMs = Infinity): Promise<void> {
  const end = Date.now() + mostMs;
  while (!isDone() && isWanted() && Date.now() < end) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
}

const firstOf = (group: Group): number => group.entries[0]?.seq ?? 0;
const tipOf = (group: Group): number => group.tip?.seq ?? 0;
const isOnline = ({ client }: Jump): boolean => client.state === "online";
const isIn = (past: HistoryWindow | undefined, seq: number): boolean =>
  past !== undefined && seq >= past.first && seq <= past.last;
const isLoaded = ({ group, shown }: Jump, seq: number): boolean =>
  isIn(shown.current.past, seq) || (seq <= tipOf(group) && (seq >= firstOf(group) || group.complete));

async function loadPages({ group, isWanted }: Jump, seq: number): Promise<void> {
  for (let pages = 0; firstOf(group) > seq && pages < PAGES_MOST && isWanted(); pages++) {
    if (!(await group.loadOlder(PAGE))) break;
  }
}

/** Loads the entry. Returns the window that has it, or undefined if the group itself does. */
async function load(jump: Jump, seq: number): Promise<HistoryWindow | undefined> {
  const { client, group, shown } = jump;
  if (isIn(shown.current.past, seq)) return shown.current.past;
  if (firstOf(group) - seq > FAR_BACK && isOnline(jump)) return HistoryWindow.open(client, group, seq);
  await loadPages(jump, seq);
  return undefined;
}

/** The jumps that wait for a connection. They share one note. */
let waiting = 0;

/** Waits until the store has given the entry, or a server can. Returns false if the user does not wait for that. */
async function findSource(jump: Jump, seq: number): Promise<boolean> {
  const { client, group, isWanted } = jump;
  await until(jump, () => client.state !== "connecting" || isLoaded(jump, seq), CONNECTING_MS);
  if (!isOnline(jump)) await loadPages(jump, seq);
  if (isLoaded(jump, seq) || !isWanted()) return isWanted();
  if (!isOnline(jump)) {
    const text = words().jumpWaits;
    let isCancelled = false;
    waiting++;
    tell(text, { text: t.cancel, run: () => (isCancelled = true) });
    await until(jump, () => isCancelled || isOnline(jump));
    if (--waiting === 0) retract(text);
    if (isCancelled) return false;
  }
  // A new device has no messages yet, and a store may have only older ones.
  const isReady = (): boolean => isActive(group) && tipOf(group) >= seq;
  await until(jump, () => isReady() || group.lost !== undefined, ARRIVAL_MS);
  return isWanted();
}

/** If the message is only in a thread, nothing moves, and the result is the first message of that thread. */
export async function jumpTo(jump: Jump, seq: number, aim: Aim): Promise<number | undefined> {
  const { group, isWanted } = jump;
  // A group that is far behind begins again with its newest page, which undoes the jump.
  const end = group.on("reset", () => isWanted() && jump.again());
  void until(jump, () => isOnline(jump) && isActive(group) && tipOf(group) >= group.head.seq).then(end);
  await frame();
  for (let breaks = 0; await findSource(jump, seq); breaks++) {
    try {
      return await land(jump, seq, aim);
    } catch (error) {
      if (isOnline(jump) || breaks >= BREAKS_MOST) throw error;
    }
  }
  return undefined;
}

async function land(jump: Jump, seq: number, aim: Aim): Promise<number | undefined> {
  const { group, shown, isWanted } = jump;
  const message = aim === "message" ? await group.message(seq).catch(() => undefined) : undefined;
  if (!isWanted()) return undefined;
  if (message?.thread !== undefined && !message.alsoInGroup) return message.thread;

  const past = await load(jump, seq);
  if (!isOnline(jump) && !isIn(past, seq) && !isLoaded(jump, seq)) throw new Error(t.offline);
  const loaded = group.view.get(seq);
  const hasRow = loaded !== undefined && isInTimeline(loaded);
  if (!isWanted() || (aim === "message" && !hasRow)) {
    if (past !== shown.current.past) past?.close();
    if (isWanted()) tell(t.originalGone);
    return undefined;
  }
  jump.setPast(past);
  const hasArrived = (): boolean =>
    shown.current.past === past && shown.current.list.rows.some((row) => seqOf(row) <= seq);
  let frames = 0;
  do await frame();
  while (++frames < 2 || (!hasArrived() && frames < FRAMES_MOST));
  if (!isWanted()) return undefined;

  const { rows, show, mark } = shown.current.list;
  // Events and deleted messages share their rows.
  const own = hasRow ? rows.findLastIndex((row) => row.kind !== "notice" && seqOf(row) <= seq) : -1;
  const next = own >= 0 ? own : rows.findIndex((row) => seqOf(row) >= seq);
  const at = next >= 0 ? next : rows.length - 1;
  if (at >= 0 && aim === "top") show(at);
  else if (at >= 0) mark(at, seq);
  return undefined;
}

/** Opens the messages around a seq. A timeline that begins again meanwhile closes the window before it has any. */
export async function openWindow(client: Jump["client"], group: Jump["group"], seq: number): Promise<HistoryWindow> {
  let isReset = false;
  const stop = group.on("reset", () => (isReset = true));
  const opened = await HistoryWindow.open(client, group, seq).finally(stop);
  if (isReset) throw new Error("the timeline has begun again");
  return opened;
}
