/**
 * Drops messages from a group and from the store when they expire. Most clients never need this module, so it is loaded
 * with the first timer, period or floor.
 */
import { backgroundTimeout } from "./backoff.ts";
import type { Entry } from "./entry.ts";
import type { EntryRow, Tables } from "./store/tables.ts";

/** Start of the keys of deadlines in a store. The group's id follows, and for a timer the seq of its entry. */
const EXPIRY = "expiry ";
/** Longest wait for a deadline: a device that slept has a later time than its timers know. */
const WAIT_MAX_MS = 60_000;
/** Entries that the store reads at once. */
const PAGE = 500;

/** What this module needs of a store. */
export interface ExpiringStore {
  /** Runs a write of the store. `erase` returns a row without its text. */
  change(run: (db: Tables, erase: (row: EntryRow) => Promise<EntryRow>) => Promise<void>): Promise<void>;
}

/** What this module needs of a group. */
export interface ExpiringGroup {
  readonly id: string;
  readonly store: ExpiringStore | undefined;
  /** The time of the cluster, in milliseconds since 1970. */
  now(): number;
  entries(): readonly Entry[];
  drop(seqs: ReadonlySet<number>): void;
}

const timers = new WeakMap<object, ReturnType<typeof setTimeout>>();
/** What each group has last written to its store. */
const written = new WeakMap<ExpiringGroup, string>();

/** Replaces the timer of `owner`. It does not keep a program running. */
function runIn(owner: object, ms: number, run: () => void): void {
  clearTimeout(timers.get(owner));
  if (ms !== Infinity) timers.set(owner, backgroundTimeout(run, Math.min(ms, WAIT_MAX_MS)));
}

/** Drops what has expired in a group, now and later. `keepFor` is undefined until a server has named the period. */
export function expireGroup(group: ExpiringGroup, floor: number, keepFor: number | undefined): void {
  const [now, entries] = [group.now(), group.entries()];
  const recalled = new Set(entries.filter(({ kind }) => kind === "recall").map(({ header }) => Number(header.target)));
  const expired = new Set<number>();
  let next = Infinity;
  for (const { seq, time, header } of entries) {
    const timer = Number(header.eraseAtMs) || Infinity;
    const at = Math.min(timer, time + (keepFor || Infinity));
    // The recall at the end of a timer may arrive before this clock gets there.
    if (seq <= floor || at <= now || (timer < Infinity && recalled.has(seq))) expired.add(seq);
    else next = Math.min(next, at);
  }
  runIn(group, next - now, () => expireGroup(group, floor, keepFor));
  const state = `${floor} ${keepFor}`;
  const isNew = written.get(group) !== state;
  written.set(group, state);
  if (expired.size > 0) group.drop(expired);
  const { store, id } = group;
  if (store === undefined || (!isNew && expired.size === 0)) return;
  void store.change(async (db, erase) => {
    if (keepFor !== undefined) await db.setValue(EXPIRY + id, keepFor === 0 ? undefined : new TextEncoder().encode(`${keepFor}`));
    if (floor > 0) await db.deleteEntries(id, floor);
    await expireStore(store, db, erase, now);
  });
}

/** Deletes what has expired in all groups of a store, now and later. A clock that is ahead only costs a new fetch. */
export async function expireStore(
  store: ExpiringStore, db: Tables, erase: (row: EntryRow) => Promise<EntryRow>, now = Date.now(),
): Promise<void> {
  let next = Infinity;
  for (const [key, bytes] of await db.values(EXPIRY)) {
    const [, group = "", seq] = key.split(" ");
    const ms = Number(new TextDecoder().decode(bytes));
    if (seq === undefined) {
      next = Math.min(next, (await deleteUntil(db, group, now - ms)) + ms);
    } else if (ms > now) {
      next = Math.min(next, ms);
    } else {
      // The entry stays without its text, so that pages have no gaps.
      await db.putEntries(await Promise.all((await db.entries(group, Number(seq), Number(seq))).map(erase)));
      await db.setValue(key, undefined);
    }
  }
  runIn(store, next - now, () => void store.change((later, eraseLater) => expireStore(store, later, eraseLater)));
}

/** Deletes the entries of a group up to a time. Returns the time of the oldest one that is left. */
async function deleteUntil(db: Tables, group: string, time: number): Promise<number> {
  for (;;) {
    const first = await db.firstSeq(group);
    const rows = first === 0 ? [] : await db.entries(group, first, first + PAGE - 1);
    const last = rows.findLast((row) => row.time <= time);
    if (last === undefined) return rows[0]?.time ?? Infinity;
    await db.deleteEntries(group, last.seq);
  }
}
