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
/** Maximum number of pages that are loaded to reach a message without a history window. */
const PAGES_MOST = 50;
/** A message that is more entries than this before the loaded ones opens in a history window (`HistoryWindow`). */
const FAR_BACK = 2_000;
/** How long a jump waits for the timeline to reach its message. */
const ARRIVAL_MS = 10_000;
/** How long a jump waits for a connection in progress before it falls back to the local store. */
const CONNECTING_MS = 3_000;
const POLL_MS = 100;
/** Maximum number of lost connections after which one jump is retried. */
const RECONNECTS_MOST = 3;
/** Maximum number of frames that a jump waits for the rows, which render a moment after the messages arrive. */
const FRAMES_MOST = 30;

/**
 * The target of a jump. `message`: exactly that message. `near`: the next row if the entry has none. `top`: like
 * `near`, but the row goes to the top and is not highlighted.
 */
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

/** Polls until `isDone`, until `mostMs` has passed, or until the jump is no longer wanted, which no event reports. */
async function until({ isWanted }: Jump, isDone: () => boolean, mostMs = Infinity): Promise<void> {
  const end = Date.now() + mostMs;
  while (!isDone() && isWanted() && Date.now() < end) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
}

const firstSeqOf = (group: Group): number => group.entries[0]?.seq ?? 0;
const tipSeqOf = (group: Group): number => group.tip?.seq ?? 0;
const isOnline = ({ client }: Jump): boolean => client.state === "online";
const isIn = (past: HistoryWindow | undefined, seq: number): boolean =>
  past !== undefined && seq >= past.first && seq <= past.last;
const isLoaded = ({ group, shown }: Jump, seq: number): boolean =>
  isIn(shown.current.past, seq) || (seq <= tipSeqOf(group) && (seq >= firstSeqOf(group) || group.complete));

async function loadPages({ group, isWanted }: Jump, seq: number): Promise<void> {
  for (let pages = 0; firstSeqOf(group) > seq && pages < PAGES_MOST && isWanted(); pages++) {
    if (!(await group.loadOlder(PAGE))) break;
  }
}

/** Loads the entry. Returns the history window that has it, or undefined if the group's own entries do. */
async function load(jump: Jump, seq: number): Promise<HistoryWindow | undefined> {
  const { client, group, shown } = jump;
  if (isIn(shown.current.past, seq)) return shown.current.past;
  if (firstSeqOf(group) - seq > FAR_BACK && isOnline(jump)) return HistoryWindow.open(client, group, seq);
  await loadPages(jump, seq);
  return undefined;
}

/** The number of jumps that wait for a connection. They share one toast. */
let waiting = 0;

/**
 * Waits until the entry is loaded from the local store, or a server can supply it. Returns false if the jump is
 * cancelled meanwhile.
 */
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
  const isReady = (): boolean => isActive(group) && tipSeqOf(group) >= seq;
  await until(jump, () => isReady() || group.lost !== undefined, ARRIVAL_MS);
  return isWanted();
}

/**
 * Scrolls to the entry `seq`. If it is a message that is only in a thread, nothing moves, and the result is the seq of
 * the thread's first message.
 */
export async function jumpTo(jump: Jump, seq: number, aim: Aim): Promise<number | undefined> {
  const { group, isWanted } = jump;
  // Jumps again after a reset: a group that is far behind restarts at its newest page, which undoes the jump.
  const end = group.on("reset", () => isWanted() && jump.again());
  void until(jump, () => isOnline(jump) && isActive(group) && tipSeqOf(group) >= group.head.seq).then(end);
  await frame();
  for (let breaks = 0; await findSource(jump, seq); breaks++) {
    try {
      return await land(jump, seq, aim);
    } catch (error) {
      if (isOnline(jump) || breaks >= RECONNECTS_MOST) throw error;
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
  // Several events or deleted messages can share one row.
  const own = hasRow ? rows.findLastIndex((row) => row.kind !== "notice" && seqOf(row) <= seq) : -1;
  const next = own >= 0 ? own : rows.findIndex((row) => seqOf(row) >= seq);
  const at = next >= 0 ? next : rows.length - 1;
  if (at >= 0 && aim === "top") show(at);
  else if (at >= 0) mark(at, seq);
  return undefined;
}

/**
 * Opens a history window around a seq. Rejects if the timeline resets meanwhile, which closes the window while it is
 * still empty.
 */
export async function openWindow(client: Jump["client"], group: Jump["group"], seq: number): Promise<HistoryWindow> {
  let isReset = false;
  const stop = group.on("reset", () => (isReset = true));
  const opened = await HistoryWindow.open(client, group, seq).finally(stop);
  if (isReset) throw new Error("the timeline has begun again");
  return opened;
}
