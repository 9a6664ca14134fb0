/**
 * Computes an open group's row in the list of conversations, so that the client need not ask a server after each
 * message. The result matches what the edge computes in `groups.rs` and `last_messages.rs`, except that an expired
 * message leaves the counts earlier here. This module does no I/O, and is loaded with the first such group.
 */
import { dataFromWire } from "./app_data.ts";
import { HIDDEN_CHANGED, type Known, type LastLine } from "./conversation_types.ts";
import type { Entry } from "./entry.ts";
import type { GroupProfile } from "./gen/folkmoot/v1/client_pb.ts";
import type { GroupValue } from "./gen/folkmoot/v1/entry_pb.ts";
import { hlcText, objectIdText, userIdText } from "./ids.ts";
import { LAST_LINE_BYTES, MENTIONS_MAX } from "./limits.ts";
import { isHidden, type Kept } from "./own_values.ts";
import { type FollowedThread, threadCounts } from "./thread_marks.ts";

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
   * The group's own row. It, `profile` and `threads` are undefined if the server's row in the list may be more recent.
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

/** The unread messages that are not recalled, by seq, with whether each mentions this user or all members. */
type Unread = Map<number, { ofMe: boolean; ofAll: boolean }>;

const addsMention = ({ header, mentions }: Entry, me: string): boolean => header.addsMentions && mentions.includes(me);
const removesMention = ({ header }: Entry, me: string): boolean => header.removedMentions.map(userIdText).includes(me);

/** Counts the unread messages and mentions among the loaded entries, as of the seq `end`. */
function countLoaded({ me, entries, isBlocked }: OpenLog, readTo: number, end: number, kept: Kept) {
  const unread: Unread = new Map();
  for (const entry of entries) {
    const { seq, header } = entry;
    if (seq <= readTo || seq > end) continue;
    const ofMe = (entry.mentions.includes(me) || entry.answers === me) && !isBlocked(entry.sender);
    if (header.countable) unread.set(seq, { ofMe, ofAll: entry.mentionsAll });
    const target = unread.get(Number(header.target));
    if (target === undefined) continue;
    // As on the server, messages from before apply version 16 keep counting.
    if (entry.kind === "recall" && header.hlcInEventId) unread.delete(Number(header.target));
    target.ofMe = (addsMention(entry, me) && !isBlocked(entry.sender)) || (target.ofMe && !removesMention(entry, me));
    target.ofAll &&= !header.removesMentionOfAll;
  }
  const all = [...unread];
  return {
    unread: all.filter(([seq]) => !isHidden(kept, seq)).length,
    mentions: all.filter(([, { ofMe }]) => ofMe).length,
    mentionsAll: all.filter(([, { ofAll }]) => ofAll).length,
  };
}

/**
 * Computes the row's counts of unread messages and mentions. Returns undefined if they depend on entries that are not
 * loaded. `news` are the entries after the head of `known`.
 */
function countsOf(known: Known, log: OpenLog, readTo: number, news: readonly Entry[], kept: Kept) {
  const { me, entries } = log;
  const now = countLoaded(log, readTo, Infinity, kept);
  // Only the server knows whether such an edit has mentioned the user in a read message for the first time.
  const isMentionEdit = (entry: Entry): boolean => entry.seq > readTo && addsMention(entry, me);
  if (log.after <= readTo && !entries.some(isMentionEdit)) return { ...now, editMentions: 0 };

  const { shown, editMentions = 0 } = known;
  const changesUnknown = (entry: Entry): boolean => {
    const target = Number(entry.header.target);
    if (entry.kind !== "recall" && !entry.header.removesMentionOfAll && !removesMention(entry, me)) return false;
    return target > readTo ? !entries.some(({ seq }) => seq === target) : editMentions > 0;
  };
  if (readTo !== known.readTo || news.some((entry) => isMentionEdit(entry) || changesUnknown(entry))) return undefined;
  const before = countLoaded(log, readTo, shown.headSeq ?? 0, kept);
  return {
    unread: shown.unread + now.unread - before.unread,
    mentions: shown.mentions - editMentions + now.mentions - before.mentions,
    mentionsAll: (shown.mentionsAll ?? 0) + now.mentionsAll - before.mentionsAll,
    editMentions,
  };
}

function beginningOf(text: string): string {
  const bytes = new TextEncoder().encode(text);
  let end = LAST_LINE_BYTES;
  if (bytes.length <= end) return text;
  while ((bytes[end] as number) >> 6 === 2) end--; // the byte continues a character
  return new TextDecoder().decode(bytes.subarray(0, end));
}

/** Returns the row's last line after applying the edits and recalls among `entries`. */
function changed(line: LastLine, entries: readonly Entry[]): LastLine {
  let { text, nick, recalled } = line;
  for (const entry of entries) {
    if (entry.header.anonymizes.includes(BigInt(line.seq))) nick = "";
    if (Number(entry.header.target) !== line.seq) continue;
    if (entry.kind === "edit") text = entry.text;
    if (entry.header.forgets) nick = "";
    recalled ||= entry.kind === "recall";
  }
  return { ...line, nick, recalled, text: recalled ? "" : beginningOf(text) };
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
    return { last: changed(last, news), time, expires };
  }
  if (found !== undefined) {
    const { seq, sender, nick, hlc, text, erased } = found;
    const line = changed({ seq, sender, nick, time: found.time, text, recalled: erased }, log.entries);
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
const pushedOf = ({ value, profile, threads, isAdmin }: OpenLog): Partial<Known["shown"]> => ({
  ...(profile?.name && { name: profile.name }),
  ...(threads && threadCounts(threads)),
  ...(value && {
    picture: value.picture.length === 0 ? undefined : objectIdText(value.picture),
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
  const shown = { ...known.shown, ...pushedOf(log) };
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
  const [counts, line] = [countsOf(known, log, readTo, news, kept), lineOf(known, log, news, kept, now)];
  if (counts === undefined || line === undefined) return undefined;
  const { unread, editMentions } = counts;
  const mentions = Math.min(counts.mentions, unread, MENTIONS_MAX) + editMentions;
  const mentionsAll = Math.min(counts.mentionsAll, unread);
  return {
    shown: { ...shown, unread, mentions, mentionsAll, last: line.last, headSeq: log.tip },
    time: line.time,
    expires: line.expires,
    count: news.at(-1)?.count ?? known.count,
    editMentions,
    readTo,
  };
}
