/**
 * Computes an open group's row in the list of conversations, so that the client need not ask a server after each
 * message. The result matches what the edge computes in `groups.rs` and `last_messages.rs`, except that an expired
 * message leaves the count of unread ones earlier here. This module does no I/O, and is loaded with the first such group.
 */
import { dataFromWire } from "./app_data.ts";
import { HIDDEN_CHANGED, type Known, type LastLine } from "./conversation_types.ts";
import type { Entry } from "./entry.ts";
import type { GroupProfile } from "./gen/folkmoot/v1/client_pb.ts";
import type { GroupValue } from "./gen/folkmoot/v1/entry_pb.ts";
import { hlcText, objectIdIfAny, userIdText } from "./ids.ts";
import { LAST_LINE_BYTES, MENTIONS_MAX } from "./limits.ts";
import { mentionsBy } from "./mention_marks.ts";
import { isHidden, type Kept } from "./own_values.ts";
import { countUnreadThreads, type FollowedThread } from "./thread_marks.ts";

/** What an open group knows from the entries and rows that the server pushes to it. */
export interface OpenLog {
  readonly me: string;
  readonly entries: readonly Entry[];
  /** The seq just before the timeline's first entry; 0 if the user can read nothing earlier. */
  readonly after: number;
  /** The last seq of the timeline, whose entry may have expired. */
  readonly tip: number;
  readonly readTo: number;
  /** The age at which entries expire, in milliseconds; 0 if they never do. */
  readonly keepFor: number;
  readonly isAdmin: boolean;
  /**
   * The group's own row. This field, `profile` and `threads` are undefined if the server's row in the list may be
   * newer.
   */
  readonly value?: GroupValue;
  readonly profile?: GroupProfile;
  readonly threads: Iterable<FollowedThread> | undefined;
  refreshThreads(): void;
  /**
   * Whether the user has blocked this sender. As on the server, a blocked sender's mentions and answers do not count.
   */
  isBlocked(sender: string): boolean;
}

/** Counts the unread messages among the loaded entries, as of the seq `end`. */
function countLoaded({ entries }: OpenLog, readTo: number, end: number, kept: Kept): number {
  const unread = new Set<number>();
  for (const { seq, kind, header } of entries) {
    if (seq <= readTo || seq > end) continue;
    if (header.countable && !isHidden(kept, seq)) unread.add(seq);
    // As on the server, messages from before apply version 16 keep counting.
    if (kind === "recall" && header.hlcInEventId) unread.delete(Number(header.target));
  }
  return unread.size;
}

/**
 * Computes the row's count of unread messages. Returns undefined if it depends on entries that are not loaded. `news`
 * are the entries after the head of `known`.
 */
function unreadOf(known: Known, log: OpenLog, readTo: number, news: readonly Entry[], kept: Kept): number | undefined {
  const now = countLoaded(log, readTo, Infinity, kept);
  if (log.after <= readTo) return now;
  const recallsUnknown = ({ kind, header }: Entry): boolean =>
    kind === "recall" && header.target > readTo && !log.entries.some(({ seq }) => seq === Number(header.target));
  if (readTo !== known.readTo || news.some(recallsUnknown)) return undefined;
  return known.shown.unread + now - countLoaded(log, readTo, known.shown.headSeq ?? 0, kept);
}

/** Computes the row's unread mentions. Returns undefined if only a server knows them. */
function mentionsOf(known: Known, { me, isBlocked }: OpenLog, readTo: number, news: readonly Entry[]) {
  let { unreadMentions: listed = [] } = known.shown;
  const hasUnlisted = known.shown.mentions > 0 || (known.shown.mentionsAll ?? 0) > 0;
  if (hasUnlisted && readTo !== known.readTo) return undefined;
  for (const entry of news) {
    const { kind, header } = entry;
    const endsNamed = kind === "recall" || header.removedMentions.map(userIdText).includes(me);
    const endsForAll = kind === "recall" || header.removesMentionOfAll;
    // Only the server knows whether an edit has mentioned the user for the first time.
    if ((header.addsMentions && entry.mentions.includes(me)) || (hasUnlisted && (endsNamed || endsForAll)))
      return undefined;
    listed = listed.filter(
      ({ seq, isForAll }) => seq !== Number(header.target) || !(isForAll ? endsForAll : endsNamed),
    );
    // A server reads the head first, so its list can be further.
    if (isBlocked(entry.sender) || listed.some(({ seq }) => seq === entry.seq)) continue;
    const added = mentionsBy(entry, me);
    if (added.length > 0 && listed.length >= MENTIONS_MAX) return undefined;
    listed = [...listed, ...added];
  }
  return listed;
}

function truncateLine(text: string): string {
  const bytes = new TextEncoder().encode(text);
  let end = LAST_LINE_BYTES;
  if (bytes.length <= end) return text;
  while ((bytes[end] as number) >> 6 === 2) end--; // the byte continues a character
  return new TextDecoder().decode(bytes.subarray(0, end));
}

/** Returns the row's last line after applying the edits and recalls among `entries`. */
function withChanges(line: LastLine, entries: readonly Entry[]): LastLine {
  let { text, nick, recalled } = line;
  for (const entry of entries) {
    if (entry.header.anonymizes.includes(BigInt(line.seq))) nick = "";
    if (Number(entry.header.target) !== line.seq) continue;
    if (entry.kind === "edit") text = entry.text;
    if (entry.header.forgets) nick = "";
    recalled ||= entry.kind === "recall";
  }
  return { ...line, nick, recalled, text: recalled ? "" : truncateLine(text) };
}

/** Computes the row's last line. Returns undefined if the last message is gone, and the one before it is not loaded. */
function lineOf(known: Known, log: OpenLog, news: readonly Entry[], kept: Kept, now: number) {
  const endOf = ({ header, time }: Entry): number =>
    Math.min(Number(header.eraseAtMs) || Infinity, time + (log.keepFor || Infinity));
  const isShown = (entry: Entry): boolean =>
    ["message", "action", "notice"].includes(entry.kind) && !entry.header.inThread;
  const found = log.entries.findLast((entry) => isShown(entry) && !isHidden(kept, entry.seq) && endOf(entry) > now);
  const { last } = known.shown;
  const { time, expires = 0 } = known;
  // Keep the known line if the timeline lacks its message: one from before the timeline's start, or a recalled one with
  // a timer. Keep it too if migrated messages follow it, because the server has compared their times.
  const isOutdated = last && found && found.seq >= last.seq && found.header.saidMs === 0n;
  if (last && !isOutdated && !isHidden(kept, last.seq) && (expires || Infinity) > now) {
    return { last: withChanges(last, news), time, expires };
  }
  if (found !== undefined) {
    const { seq, sender, nick, hlc, text, erased } = found;
    const line = withChanges({ seq, sender, nick, time: found.time, text, recalled: erased }, log.entries);
    return {
      last: line,
      time: hlcText(found.header.saidMs << 16n || hlc & ~0xffffn),
      expires: endOf(found) < Infinity ? endOf(found) : 0,
    };
  }
  const mayBeGone = known.readTo === HIDDEN_CHANGED || news.some((entry) => entry.kind === "recall" || isShown(entry));
  return mayBeGone ? undefined : { last, time, expires };
}

/** Returns the fields of the row that do not come from the log. */
const pushedFieldsOf = ({ value, profile, threads, isAdmin }: OpenLog): Partial<Known["shown"]> => ({
  ...(profile?.name && { name: profile.name }),
  ...(threads && { threads: countUnreadThreads(threads) }),
  ...(value && {
    picture: objectIdIfAny(value.picture),
    data: dataFromWire(value.data),
    key: value.key || undefined,
    applicants: isAdmin ? value.applicants : 0,
  }),
});

/** Advances a row to the end of the timeline. Returns undefined if only a server can compute the result. */
export function advanced(known: Known, log: OpenLog, kept: Kept, now: number): Known | undefined {
  const { headSeq } = known.shown;
  if (known.readTo === undefined || headSeq === undefined) return undefined;
  if (known.shown.others?.length) return undefined; // the row is from the time when the group was small
  const shown = { ...known.shown, ...pushedFieldsOf(log) };
  if (log.tip < headSeq) return { ...known, shown }; // the timeline is catching up
  const news = log.entries.filter(({ seq }) => seq > headSeq);
  // A new `keepFor` needs the server, because the operator's limits decide when messages expire. So does a new role,
  // because an admin sees the applicants.
  const needsServer = ({ kind, settings, subject }: Entry): boolean =>
    kind === "dissolve" || settings?.keepFor !== undefined || (kind === "role" && subject === log.me && !log.value);
  if (log.after > headSeq || news.some(needsServer)) return undefined;
  // A migrated message can be older than one before it, which then stays the last.
  if (news.some(({ header }) => header.saidMs > 0n)) return undefined;
  const readTo = Math.max(log.readTo, known.readTo);
  const [unread, line] = [unreadOf(known, log, readTo, news, kept), lineOf(known, log, news, kept, now)];
  const unreadMentions = mentionsOf(known, log, readTo, news);
  if (unread === undefined || unreadMentions === undefined || line === undefined) return undefined;
  return {
    shown: { ...shown, unread, unreadMentions, last: line.last, headSeq: log.tip },
    time: line.time,
    expires: line.expires,
    count: news.at(-1)?.count ?? known.count,
    readTo,
  };
}
