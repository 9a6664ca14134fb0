/** Members and read cursors of one group, merged from entries and from the server's rows. */
import type { Entry } from "./entry.ts";
import { MemberStatus, Role, type CursorValue, type GroupValue, type MemberAuthority, type MemberValue, type Row } from "./gen/folkmoot/v1/entry_pb.ts";
import { userIdText } from "./ids.ts";
import { ADMINS_MAX, MEMBERS_MAX } from "./limits.ts";

/** How far a user has read. */
export interface Cursor {
  readonly seq: number;
  /** `count` of the entry at `seq`. */
  readonly count: number;
  /** `atAll` of the entry at `seq`. */
  readonly atAll: number;
}

/** A member of a group. */
export interface Member {
  readonly user: string;
  readonly nick: string;
  /** A `Role`. */
  readonly role: number;
  /** Until then, the member cannot write: in milliseconds since 1970. Missing or 0 if nobody has muted them. */
  readonly mutedUntil?: number | undefined;
  /** Seq of the newest entry when the member joined: earlier ones are not unread. Missing or 0 for the first members. */
  readonly joined?: number | undefined;
}

const ROW_GROUP = 1;
const ROW_MEMBER = 3;
const ROW_CURSOR = 4;
const ROW_DELIVERED = 30;

/** The version of a row: the last entry that changed it, and the number of later changes without an entry. */
interface Place {
  readonly seq: number;
  readonly quiet: number;
}

const NOWHERE: Place = { seq: 0, quiet: 0 };

function placeOf(value: { readonly seq: bigint; readonly quiet: bigint } | undefined): Place {
  return value === undefined ? NOWHERE : { seq: Number(value.seq), quiet: Number(value.quiet) };
}

/** What moderators and the server have set for a member. */
export const stateOf = (authority: MemberAuthority | undefined): Pick<Member, "role" | "mutedUntil" | "joined"> => (
  { role: authority?.role ?? 0, mutedUntil: Number(authority?.mutedUntilMs ?? 0), joined: Number(authority?.cursorBase ?? 0) }
);

function isBefore(one: Place, other: Place): boolean {
  return one.seq < other.seq || (one.seq === other.seq && one.quiet < other.quiet);
}

export class Roster {
  readonly cursors: Map<string, Cursor> = new Map();
  readonly delivered: Map<string, number> = new Map();
  readonly members: Map<string, Member> = new Map();
  #count: number | undefined;
  /** The version of the group's row from which `#count` comes. */
  #countPlace = NOWHERE;
  #authority = new Map<string, Place>();
  readonly #me: () => string | undefined;

  constructor(me: () => string | undefined = () => undefined) {
    this.#me = me;
  }

  /** Number of members: from the group's row and the later entries. */
  get count(): number | undefined {
    return this.#count;
  }

  /** Forgets everything, so that earlier versions count again. */
  clear(): void {
    this.cursors.clear();
    this.delivered.clear();
    this.members.clear();
    this.#authority.clear();
    this.#count = undefined;
    this.#countPlace = NOWHERE;
  }

  /** Takes the row of the group. */
  group(value: GroupValue | undefined): void {
    if (value === undefined) return;
    const place = placeOf(value);
    if (this.#count !== undefined && isBefore(place, this.#countPlace)) return;
    this.#count = value.memberCount;
    this.#countPlace = place;
  }

  /** Counts an entry with which a member joined or left, unless the group's row already includes it. */
  #counts(seq: number, change: number): void {
    if (this.#count === undefined || seq <= this.#countPlace.seq) return;
    this.#count += change;
    this.#countPlace = { seq, quiet: 0 };
  }

  /** Merges a cursor: the greater seq wins. Returns whether the cursor moved. */
  cursor(user: string, value: CursorValue | Cursor | undefined): boolean {
    if (value === undefined) return false;
    const seq = Number(value.seq);
    if (seq <= (this.cursors.get(user)?.seq ?? 0)) return false;
    this.cursors.set(user, { seq, count: Number(value.count), atAll: Number(value.atAll) });
    return true;
  }

  /** Removes the members who have left: those known `before` the member list was read, and not in the list. */
  gone(before: ReadonlyMap<string, Member>, listed: ReadonlySet<string>): void {
    for (const [user, member] of before) {
      // A member with a new row has joined again in the meantime.
      if (!listed.has(user) && this.members.get(user) === member) this.members.delete(user);
    }
  }

  /** Merges the row of a member: the later version wins. Returns whether it changed. */
  member(user: string, value: MemberValue | undefined): boolean {
    if (value === undefined) return false;
    const place = placeOf(value.authority);
    if (isBefore(place, this.#authority.get(user) ?? NOWHERE)) return false;
    // An erased person stays in a direct chat, with an empty nick.
    const earlier = value.self?.hlc ? "" : this.members.get(user)?.nick;
    this.#set(user, place, value.authority?.status === MemberStatus.MEMBER
      ? { user, nick: value.self?.nick || earlier || "", ...stateOf(value.authority) }
      : undefined);
    return true;
  }

  /** Applies an entry to the members. Returns whether they changed. */
  entry(entry: Entry): boolean {
    const known = this.members.get(entry.subject || entry.sender);
    const user = entry.subject || entry.sender;
    if (entry.seq <= (this.#authority.get(user) ?? NOWHERE).seq) return false;
    const place = { seq: entry.seq, quiet: 0 };
    switch (entry.kind) {
      case "join":
        this.#counts(entry.seq, 1);
        this.#set(user, place, { user, nick: entry.text || entry.nick, role: known?.role ?? 2, mutedUntil: known?.mutedUntil, joined: entry.seq });
        return true;
      case "leave":
      case "ban":
        // Moderators can ban users who are not members.
        if (entry.kind === "leave" || known !== undefined) this.#counts(entry.seq, -1);
        this.#set(user, place, undefined);
        return true;
      case "rename":
        if (known === undefined) return false;
        this.members.set(user, { ...known, nick: entry.text });
        return true;
      case "mute":
        if (known === undefined) return false;
        this.members.set(user, { ...known, mutedUntil: entry.mutedUntil });
        return true;
      default:
        return false;
    }
  }

  /** Takes changed rows. Rows of unknown kinds are ignored. */
  rows(rows: readonly Row[]): { cursors: boolean; members: boolean } {
    const changed = { cursors: false, members: false };
    for (const row of rows) {
      const kind = row.key[0];
      if (kind === ROW_GROUP && row.value.case === "group") {
        this.group(row.value.value);
        changed.members = true;
      } else if (kind === ROW_CURSOR && row.value.case === "cursor" && row.key.length === 17) {
        changed.cursors = this.cursor(userIdText(row.key.subarray(1)), row.value.value) || changed.cursors;
      } else if (kind === ROW_DELIVERED && row.value.case === "delivered" && row.key.length === 17) {
        const user = userIdText(row.key.subarray(1));
        this.delivered.set(user, Math.max(Number(row.value.value.seq), this.delivered.get(user) ?? 0));
        changed.cursors = true;
      } else if (kind === ROW_MEMBER && row.value.case === "member" && row.key.length === 17) {
        changed.members = this.member(userIdText(row.key.subarray(1)), row.value.value) || changed.members;
      }
    }
    return changed;
  }

  #set(user: string, place: Place, member: Member | undefined): void {
    const had = this.members.has(user);
    this.#authority.set(user, place);
    if (member === undefined) this.members.delete(user);
    // A wave of joins leaves room for the admins, and for this user.
    else if (had || user === this.#me() || this.members.size < MEMBERS_MAX + (member.role >= Role.ADMIN ? ADMINS_MAX : 0)) this.members.set(user, member);
    if (this.#authority.size > MEMBERS_MAX * 2) {
      // Limit the memory. A late row for a forgotten user still has its seq.
      const oldest = this.#authority.keys().next().value;
      if (oldest !== undefined) this.#authority.delete(oldest);
    }
  }
}
