/** Turns a server's summary of a group into a row of the list of conversations. */
import { dataFromWire } from "./app_data.ts";
import type { Conversation, Known, LastLine, Unsent } from "./conversation_types.ts";
import { readEntry } from "./entry.ts";
import type { GroupSummary } from "./gen/folkmoot/v1/client_pb.ts";
import {
  groupIdBytes,
  groupIdText,
  hex,
  hlcMillis,
  hlcText,
  isEncrypted,
  objectIdIfAny,
  sameBytes,
  userIdOrEmpty,
  userIdText,
} from "./ids.ts";
import { LAST_LINE_MAX } from "./limits.ts";
import { isNamedInGroup, type MentionMarks, mentionFromWire, type UnreadMention } from "./mention_marks.ts";
import { openings } from "./opened.ts";
import type { Own } from "./own.ts";
import { hiddenUnread, isHidden } from "./own_values.ts";
import type { Cursor } from "./roster.ts";
import { notifyAbout } from "./settings.ts";

/**
 * Returns the fields for an encrypted last message whose text is not shown: why it is unreadable, or `doubtfulText`.
 */
function withoutLine({ entry, change = entry, sender }: NonNullable<GroupSummary["last"]>): Partial<LastLine> {
  const { unreadable, signer = "current" } = (change && openings.get(change)) ?? {};
  if (change === undefined || signer === "current") return { ...(unreadable && { unreadable }) };
  const { text, header } = readEntry(change);
  return sameBytes(header.sender, sender) ? { doubtfulText: [...text].slice(0, LAST_LINE_MAX).join("") } : {};
}

/** The time by which a server sorts the conversation, as an HLC. An older server does not send `activeMs`. */
function timeOf({ last, activeMs, head }: GroupSummary): bigint {
  // An `eraseAtMs` of 1 marks the placeholder for a message that has disappeared.
  const sent = last && last.eraseAtMs !== 1n ? last.saidMs << 16n || last.hlc : 0n;
  // `activeMs` is later if a newer message has expired.
  if (sent > activeMs << 16n) return sent;
  return activeMs << 16n || (last?.hlc ?? head?.hlc ?? 0n);
}

const countNamed = (mentions: readonly UnreadMention[]): number => mentions.filter(isNamedInGroup).length;
const countForAll = (mentions: readonly UnreadMention[]): number => mentions.filter(({ isForAll }) => isForAll).length;

/** Converts a server's summary of a group into the form that the list caches and stores. */
export function knownOf(summary: GroupSummary): Known {
  const unreadMentions = summary.unreadMentions.map(mentionFromWire);
  const { name, peer, picture, unread, mentions, applicants, head, last, muted, notify, pinned, hidden } = summary;
  return {
    shown: {
      group: groupIdText(summary.group),
      name,
      peer: userIdOrEmpty(peer) || undefined,
      unread: Number(unread),
      mentions: Number(mentions) - countNamed(unreadMentions),
      applicants,
      muted,
      notify: notifyAbout(notify),
      pinned,
      hidden,
      picture: objectIdIfAny(picture),
      data: dataFromWire(summary.data),
      mentionsAll: Number(summary.atAll) - countForAll(unreadMentions),
      unreadMentions,
      threads: summary.threads,
      key: summary.key || undefined,
      others: summary.others.map((other) => ({ user: userIdText(other.user), name: other.name })),
      ...(summary.members > 0 && { memberCount: summary.members }),
      headSeq: head && Number(head.seq),
      ...(head?.archived && { hasArchive: true }),
      ...(isEncrypted(summary.group) && { waits: summary.waits }),
      last: last && {
        seq: Number(last.seq),
        sender: userIdOrEmpty(last.sender),
        nick: last.nick,
        time: Number(last.saidMs) || hlcMillis(last.hlc),
        text: last.text,
        recalled: last.recalled,
        ...withoutLine(last),
      },
    },
    // A server compares only the milliseconds.
    time: hlcText(timeOf(summary) & ~0xffffn),
    count: Number(head?.count ?? 0),
    expires: Number(last?.eraseAtMs ?? 0),
    readTo: head && Number(summary.cursor?.seq ?? 0),
    isPlain:
      head !== undefined && unread === head.count - (summary.cursor?.count ?? 0n) && mentions + summary.atAll === 0n,
  };
}

/** Gives the other members the names that `nameOf` knows. Returns `known` itself if none differs. */
export function withNames(known: Known, nameOf: (user: string) => string | undefined): Known {
  const { others } = known.shown;
  if (!others?.some(({ user, name }) => (nameOf(user) ?? name) !== name)) return known;
  const renamed = others.map(({ user, name }) => ({ user, name: nameOf(user) ?? name }));
  return { ...known, shown: { ...known.shown, others: renamed } };
}

/**
 * Returns the number of messages that the user has read. For a cursor at or beyond the head, it uses the row's count,
 * because a cursor beyond the loaded entries has none.
 */
export const readCount = ({ shown, count }: Known, cursor: Cursor | undefined): number =>
  cursor === undefined ? 0 : cursor.seq >= (shown.headSeq ?? Infinity) ? count : cursor.count;

/** Builds the row that applications see: the cached row with this device's read position and private state. */
export function conversationOf(
  known: Known,
  own: Own,
  cursor: Cursor | undefined,
  unsent: Unsent,
  marks?: MentionMarks,
): Conversation {
  const { shown, count, time } = known;
  const { group, peer, picture, data, key, others = [], last, applicants = 0, notify = "default" } = shown; // JSON leaves out what is undefined
  const [kept, read] = [own.get(group), readCount(known, cursor)];
  const unread = Math.min(shown.unread, Math.max(0, count - read - hiddenUnread(kept, read)));
  const listed = (shown.unreadMentions ?? []).filter(({ seq }) => !isHidden(kept, seq));
  const unreadMentions = marks?.unread(group, listed) ?? listed;
  const mutedUntil = kept.mutedUntil > own.now() ? kept.mutedUntil : undefined;
  return {
    ...shown,
    peer,
    picture,
    data,
    key,
    others,
    applicants,
    notify,
    unread,
    unreadMentions,
    mentions: Math.min(unread, shown.mentions) + countNamed(unreadMentions),
    draft: own.draft(group) || undefined,
    last: last && isHidden(kept, last.seq) ? undefined : last,
    muted: shown.muted || mutedUntil !== undefined,
    mutedUntil,
    mentionsAll: Math.min(unread, shown.mentionsAll ?? 0) + countForAll(unreadMentions),
    folder: kept.folder || undefined,
    markedUnread: kept.markedUnread ?? false,
    unreadFrom: kept.markedUnread ? kept.unreadFrom : undefined,
    threads: shown.threads ?? 0,
    threadMentions: new Set(unreadMentions.flatMap(({ thread }) => thread ?? [])).size,
    unsent,
    headSeq: shown.headSeq,
    isEmpty: shown.headSeq !== undefined && count === 0 && last === undefined,
    // `time` is later if a newer message has expired.
    changedAt: (last && known.expires !== 1 ? last.time : hlcMillis(BigInt(`0x${time}`))) || undefined,
  };
}

/** Pinned groups come first, then the one with the newest message. */
export function inOrder(a: Known, b: Known): number {
  if (a.shown.pinned !== b.shown.pinned) return a.shown.pinned ? -1 : 1;
  if (a.time !== b.time) return a.time > b.time ? -1 : 1;
  // Like a server, put the higher id first. The texts of ids have another order than their bytes.
  return hex(groupIdBytes(a.shown.group)) > hex(groupIdBytes(b.shown.group)) ? -1 : 1;
}
