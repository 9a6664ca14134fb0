/** What the user keeps for themselves about groups, as this client knows it. This module does no I/O. */
import type { OwnState } from "./gen/folkmoot/v1/own_pb.ts";
import { groupIdText, hex, hlcText, userIdOrEmpty } from "./ids.ts";
import { DRAFT_MAX } from "./limits.ts";
import { moderatorNoticeOf, type ModeratorNotice } from "./moderator_notice.ts";

/** A line in a group that only this user sees. */
export interface Notice {
  readonly id: string;
  readonly text: string;
  /** User id of the admin who sent it; empty for a bot or the system. */
  readonly sender: string;
  /** The name of the bot that sent it. */
  readonly bot?: string;
  /** Seq of the entry after which it belongs. */
  readonly behind: number;
  /** In milliseconds since 1970. */
  readonly time: number;
  /** When it expires. */
  readonly until: number;
}

/** The admins of a group have turned down this user's request to join. */
export interface JoinRefusal {
  readonly group: string;
  /** The name of the group. */
  readonly name: string;
  /** In milliseconds since 1970. */
  readonly time: number;
}

/** Entries that the user has deleted: seqs, and running numbers of the entries that count as unread. */
interface Range {
  readonly from: number;
  readonly to: number;
  readonly before: number;
  readonly count: number;
}

/** The store keeps it as JSON. */
export interface Kept {
  /** HLCs in hex, whose texts sort like the times. */
  readonly changed: string;
  readonly drafted: string;
  readonly draft: string;
  readonly hidden: readonly Range[];
  readonly notices: readonly Notice[];
  /** Only in the user's private group. */
  readonly moderatorNotices?: readonly ModeratorNotice[];
  readonly mutedUntil: number;
  readonly folder?: string | undefined;
  readonly markedUnread?: boolean | undefined;
  readonly unreadFrom?: number | undefined;
  readonly joinRefusal?: JoinRefusal;
}

const NOTHING: Kept = { changed: "", drafted: hlcText(0n), draft: "", hidden: [], notices: [], mutedUntil: 0 };
/** Before each `changed` of a server. */
const DOUBTED = hlcText(0n);

export function keptOf({ group, value }: OwnState): [string, Kept] {
  const hidden = (value?.hidden ?? []).map(({ from, more, before, counted }) => (
    { from: Number(from), to: Number(from + more), before: Number(before), count: Number(before + counted) }
  ));
  const moderatorNotices = (value?.notices ?? []).flatMap((notice) => moderatorNoticeOf(notice) ?? []);
  const notices = (value?.notices ?? []).filter(({ about }) => about === undefined).map(({ id, text, sender, bot, behind, atMs, untilMs }) => ({
    id: hex(id), text, sender: userIdOrEmpty(sender), behind: Number(behind), time: Number(atMs), until: Number(untilMs), ...(bot === "" ? {} : { bot }),
  }));
  const { changed = 0n, drafted = 0n, draft = "", mutedUntilMs = 0n, folder, markedUnread, unreadFrom, joinRefusal: refusal } = value ?? {};
  return [groupIdText(group), {
    changed: hlcText(changed), drafted: hlcText(drafted), draft, hidden, notices, mutedUntil: Number(mutedUntilMs), folder, markedUnread,
    unreadFrom: Number(unreadFrom) || undefined, ...(moderatorNotices.length > 0 && { moderatorNotices }),
    ...(refusal && { joinRefusal: { group: groupIdText(group), name: refusal.name, time: Number(refusal.atMs) } }),
  }];
}

/** Whether the user has deleted this entry. */
export const isHidden = ({ hidden }: Pick<Kept, "hidden">, seq: number): boolean => hidden.some(({ from, to }) => from <= seq && seq <= to);
/** The last entry before which the user has deleted everything, or 0. */
export const clearedTo = ({ hidden: [first] }: Kept): number => (first !== undefined && first.from <= 1 ? first.to : 0);
/** How many deleted entries are unread for a user whose cursor has this count. */
export const hiddenUnread = ({ hidden }: Kept, read: number): number =>
  hidden.reduce((sum, { before, count }) => sum + Math.max(0, count - Math.max(before, read)), 0);

/** One text with what the user has written on two devices. */
export function both(mine: string, theirs: string): string {
  if (theirs.includes(mine)) return theirs;
  return mine.includes(theirs) ? mine : `${theirs}\n${mine}`;
}

interface Unsaved {
  readonly text: string;
  /** The text that this client sent last. The server may have it already. */
  readonly sent: string | undefined;
}

/**
 * The server accepts a draft only from a client that knows the current one. If two devices have written different texts,
 * the client puts both into one draft, so that none is lost.
 */
export class OwnValues {
  readonly groups: Map<string, Kept> = new Map();
  readonly #unsaved = new Map<string, Unsaved>();

  get(group: string): Kept {
    return this.groups.get(group) ?? NOTHING;
  }

  draft(group: string): string {
    return this.#unsaved.get(group)?.text ?? this.get(group).draft;
  }

  /** The user has written this. */
  write(group: string, text: string): void {
    this.#unsaved.set(group, { text, sent: this.#unsaved.get(group)?.sent });
  }

  /** Continues with a draft from an earlier visit, unless the user has already written something else. */
  restore(group: string, text: string): void {
    if (!this.#unsaved.has(group)) this.write(group, text);
  }

  /** The text that the server does not have. */
  unsaved(group: string): string | undefined {
    return this.#unsaved.get(group)?.text;
  }

  forget(group: string): void {
    this.#unsaved.delete(group);
  }

  /** The groups whose drafts the server should get. Long ones stay on this device. */
  get toSave(): string[] {
    const encoder = new TextEncoder();
    return [...this.#unsaved].filter(([group, { text }]) => text !== this.get(group).draft && encoder.encode(text).length <= DRAFT_MAX)
      .map(([group]) => group);
  }

  /** The client sends the draft of a group. */
  sending(group: string): string {
    const text = this.draft(group);
    this.#unsaved.set(group, { text, sent: text });
    return text;
  }

  /** From now on, each state of the server replaces the known one, even an older state. */
  doubt(): void {
    for (const [group, kept] of this.groups) this.groups.set(group, { ...kept, changed: DOUBTED });
  }

  /** Empty states for the groups of which the server has sent none since `doubt`. */
  get unconfirmed(): [string, Kept][] {
    return [...this.groups].filter(([, { changed }]) => changed === DOUBTED).map(([group]) => [group, { ...NOTHING, changed: hlcText(1n) }]);
  }

  /** Takes a state of the server. Returns false if this client knows it, or a later one. */
  take(group: string, now: Kept): boolean {
    const before = this.get(group);
    if (before.changed >= now.changed) return false;
    this.groups.set(group, now);
    const unsaved = this.#unsaved.get(group);
    if (unsaved === undefined || before.drafted === now.drafted) return true;
    let { text } = unsaved;
    if (unsaved.sent !== now.draft) text = text === before.draft ? now.draft : both(text, now.draft);
    if (text === now.draft) this.#unsaved.delete(group);
    else this.#unsaved.set(group, { text, sent: undefined });
    return true;
  }
}
