/** Brings a message onto the screen, wherever in the history it is. */
import type { Chat } from "../chat.ts";
import { tell } from "../parts/toasts.tsx";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { HistoryWindow } from "../sdk_extras.ts";
import type { List } from "./list.tsx";
import { isInTimeline, seqOf } from "./rows.ts";

const PAGE = 500;
/** Pages that are loaded to reach a message without a window. */
const PAGES_MOST = 50;
/** A message that is more entries than this before the loaded ones gets a window. */
const FAR_BACK = 2_000;
/** How long a jump waits for the timeline to reach its message. */
const ARRIVAL_MS = 10_000;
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
}

const frame = (): Promise<unknown> => new Promise((resolve) => requestAnimationFrame(resolve));

/** Loads the entry. Returns the window that has it, or undefined if the group itself does. */
async function load({ client, group, shown, isWanted }: Jump, seq: number): Promise<HistoryWindow | undefined> {
  const { past } = shown.current;
  if (past !== undefined && seq >= past.first && seq <= past.last) return past;
  const first = (): number => group.entries[0]?.seq ?? 0;
  if (first() - seq > FAR_BACK && client.state === "online") return HistoryWindow.open(client, group, seq);
  for (let pages = 0; first() > seq && pages < PAGES_MOST && isWanted(); pages++) {
    if (!(await group.loadOlder(PAGE))) break;
  }
  return undefined;
}

/** If the message is only in a thread, nothing moves, and the result is the first message of that thread. */
export async function jumpTo(jump: Jump, seq: number, aim: Aim): Promise<number | undefined> {
  const { client, group, shown, isWanted } = jump;
  // A new device has no messages yet, and a store may have only older ones.
  const end = Date.now() + ARRIVAL_MS;
  do await frame();
  while ((group.tip?.seq ?? 0) < seq && client.state !== "waiting" && Date.now() < end);
  const message = aim === "message" ? await group.message(seq).catch(() => undefined) : undefined;
  if (!isWanted()) return undefined;
  if (message?.thread !== undefined && !message.alsoInGroup) return message.thread;

  const past = await load(jump, seq);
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
