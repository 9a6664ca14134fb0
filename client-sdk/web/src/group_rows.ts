/**
 * Reads the rows of a group, which its log does not contain: the group's own row, those of its members, and their
 * cursors.
 */
import { create } from "@bufbuild/protobuf";
import { GetCursorsSchema, type GroupInfo, type Member } from "./gen/folkmoot/v1/client_pb.ts";
import { Role } from "./gen/folkmoot/v1/entry_pb.ts";
import { userIdBytes, userIdText } from "./ids.ts";
import { SMALL_GROUP } from "./limits.ts";
import { readMembers, readRole } from "./members.ts";
import type { Roster } from "./roster.ts";
import type { Session } from "./session.ts";

export interface RowsHooks {
  /** Returns the current session. Throws while the client is disconnected. */
  session(): Session;
  info(info: GroupInfo): void;
  membersChanged(): void;
  cursorsChanged(): void;
}

export class GroupRows {
  readonly #group: Uint8Array;
  readonly #roster: Roster;
  readonly #hooks: RowsHooks;
  /** Whether the group was too large at its last activation for its members and cursors to be read. */
  #wasLarge = false;

  /** Only `Group` calls this constructor. */
  constructor(group: Uint8Array, roster: Roster, hooks: RowsHooks) {
    this.#group = group;
    this.#roster = roster;
    this.#hooks = hooks;
  }

  /**
   * After an activation, reads the rows that its `Opening` did not include. `hasAllEntries` means that the timeline
   * continues without a gap, and so shows who has left. Errors are ignored, because the timeline works without members
   * and cursors.
   */
  async activated(
    info: GroupInfo | undefined,
    admins: readonly Member[],
    hasAllEntries: boolean,
    isWatching: boolean,
  ): Promise<void> {
    const roster = this.#roster;
    this.#wasLarge = false;
    const before = new Map([...roster.members].filter(([, { role }]) => !hasAllEntries || role >= Role.ADMIN));
    if (info === undefined) await this.info().catch(() => {});
    else this.#applyInfo(info);
    if (roster.count === undefined || isWatching) return;
    const isSmall = roster.count <= SMALL_GROUP;
    this.#wasLarge = !isSmall;
    const readAdmins = async (): Promise<void> => {
      const byRole = (role: Role) => readRole(this.#hooks.session(), this.#group, role);
      const rows = info ? admins : (await Promise.all([Role.OWNER, Role.ADMIN].map(byRole))).flat();
      for (const { user, value } of rows) roster.member(userIdText(user), value);
      roster.gone(before, new Set([this.#hooks.session().welcome, ...rows].map(({ user }) => userIdText(user))));
      this.#hooks.membersChanged();
    };
    await Promise.allSettled(isSmall ? [this.members(), this.cursors([])] : [readAdmins()]);
  }

  /**
   * Reads all members and cursors once a large group has become small, because applications expect them in a small
   * group.
   */
  readIfShrunk(): void {
    if (!this.#wasLarge || (this.#roster.count ?? Infinity) > SMALL_GROUP) return;
    this.#wasLarge = false;
    void Promise.allSettled([this.members(), this.cursors([])]);
  }

  async info(): Promise<GroupInfo> {
    const info = await this.#hooks.session().request({ case: "getGroup", value: { group: this.#group } }, "group");
    this.#applyInfo(info);
    return info;
  }

  async members(): Promise<void> {
    await readMembers(this.#hooks.session(), this.#group, this.#roster);
    this.#hooks.membersChanged();
  }

  async cursors(users: readonly string[]): Promise<void> {
    const value = create(GetCursorsSchema, { group: this.#group, users: users.map(userIdBytes) });
    const answer = await this.#hooks.session().request({ case: "getCursors", value }, "cursors");
    let moved = this.#roster.rows(answer.delivered).cursors;
    for (const { user, cursor } of answer.cursors) moved = this.#roster.cursor(userIdText(user), cursor) || moved;
    if (moved) this.#hooks.cursorsChanged();
  }

  #applyInfo(info: GroupInfo): void {
    this.#roster.group(info.value);
    this.#hooks.info(info);
    this.#hooks.membersChanged();
  }
}
