/**
 * Tracks changes in the groups that only other tabs have opened. For such groups, the session that the tabs share gets
 * entries and rows instead of bumps. The module is loaded with the first such group.
 */
import type { Bumped } from "./client_types.ts";
import type { Conversations } from "./conversations.ts";
import { readEntry } from "./entry.ts";
import { userIdText } from "./ids.ts";
import type { PushBody } from "./session.ts";

export class SharedNews {
  readonly #list: Conversations;
  /** By group, the bumps (notices of new entries) held back until the list of conversations has their unread count. */
  readonly #bumps = new Map<string, { readonly seq: number; readonly mentioned: boolean }>();

  constructor(list: Conversations, bump: (news: Bumped) => void) {
    this.#list = list;
    list.on("change", (rows) => {
      for (const [group, { seq, mentioned }] of this.#bumps) {
        const { headSeq = 0, unread = 0 } = rows.find((row) => row.group === group) ?? {};
        if (headSeq >= seq && this.#bumps.delete(group)) bump({ group, unread, mentioned });
      }
    });
  }

  take(group: string, body: PushBody, me: string | undefined): void {
    if (body.case === "deliver") {
      for (const { seq, sender, mentions, mentionsAll, answers } of body.value.entries.map(readEntry)) {
        const mentioned = sender !== me && (mentionsAll || answers === me || mentions.includes(me ?? ""));
        this.#bumps.set(group, { seq, mentioned: mentioned || this.#bumps.get(group)?.mentioned === true });
      }
    }
    if (["deliver", "gap", "profileChanged"].includes(body.case)) this.#list.touch(group);
    if (body.case !== "rowsChanged") return;
    for (const { key, value } of body.value.rows) {
      const isOwn = key.length === 17 && userIdText(key.subarray(1)) === me;
      if (value.case === "group" || (isOwn && value.case === "member")) this.#list.touch(group);
      if (!isOwn || value.case !== "cursor") continue;
      const { seq, count, atAll } = value.value;
      this.#list.read(group, { seq: Number(seq), count: Number(count), atAll: Number(atAll) });
    }
  }
}
