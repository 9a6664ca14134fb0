/** Watches which members of a group are online, and which are typing. */
import { create } from "@bufbuild/protobuf";
import { fullJitter, sleep } from "./backoff.ts";
import { LocalCode, asError, disconnected, ignorable } from "./errors.ts";
import { WatchPresenceSchema, type Presences } from "./gen/folkmoot/v1/watch_pb.ts";
import { userIdBytes, userIdText } from "./ids.ts";
import { WATCHED_USERS } from "./limits.ts";
import type { Session } from "./session.ts";

/** The presence of one user. */
export interface Presence {
  readonly user: string;
  /** Whether the user is connected, or was a few seconds ago. */
  readonly online: boolean;
  /** Whether the user is typing in this group. */
  readonly typing: boolean;
}

export class PresenceWatch {
  readonly #group: Uint8Array;
  readonly #random: () => number;
  readonly #changed: () => void;
  #users: readonly string[] = [];
  #people = new Map<string, Presence>();
  #session: Session | undefined;

  /** Use `Group.presence` instead. */
  constructor(group: Uint8Array, random: () => number, changed: () => void) {
    this.#group = group;
    this.#random = random;
    this.#changed = changed;
  }

  /** The watched users who are online, by user id. Empty while disconnected. */
  get people(): ReadonlyMap<string, Presence> {
    return this.#people;
  }

  /**
   * Watches these members, and no longer the previous ones. Watch the members on screen: at most 500 in all groups
   * together. Ids after the first 500, and those of other users, are ignored. A user who was added by a moderator, or
   * who was sent a direct message, shows as online only after their first message in the group.
   */
  watch(users: Iterable<string>): void {
    const wanted = [...new Set(users)].slice(0, WATCHED_USERS).sort();
    if (wanted.length === this.#users.length && wanted.every((user, at) => user === this.#users[at])) return;
    this.#users = wanted;
    const kept = new Set(wanted);
    for (const user of [...this.#people.keys()]) if (!kept.has(user)) this.#people.delete(user);
    void this.#ask();
  }

  /**
   * Shows others that this user is typing, for six seconds. Call it about every four seconds while the user types.
   * Rejects in groups with more than 200 members. You need not await or catch it.
   */
  typing(): Promise<void> {
    return ignorable(this.#type(false));
  }

  /** Shows others that this user has stopped typing. After a message, this is not necessary. */
  stopped(): Promise<void> {
    return ignorable(this.#type(true));
  }

  /** @internal Uses a session in which the group is active. */
  attach(session: Session): void {
    this.#session = session;
    if (this.#users.length > 0) void this.#ask();
  }

  /** @internal */
  detach(): void {
    this.#session = undefined;
    if (this.#people.size === 0) return;
    this.#people.clear();
    this.#changed();
  }

  /** @internal Takes an update from the server. */
  told(presences: Presences): void {
    for (const { user, online, typing } of presences.users) {
      const id = userIdText(user);
      if (online && this.#users.includes(id)) this.#people.set(id, { user: id, online, typing });
      else this.#people.delete(id);
    }
    this.#changed();
  }

  async #ask(): Promise<void> {
    const [session, users] = [this.#session, this.#users];
    if (session === undefined) return;
    const value = create(WatchPresenceSchema, { group: this.#group, users: users.map(userIdBytes) });
    // Stop when other users are watched or another session starts: both send a request of their own.
    for (let attempt = 0; this.#session === session && this.#users === users; attempt++) {
      try {
        const answer = await session.request({ case: "watchPresence", value }, "presences");
        if (this.#session === session && this.#users === users) this.told(answer);
        return;
      } catch (thrown) {
        const error = asError(thrown);
        if (!error.temporary || error.code === LocalCode.Disconnected) return;
        const ms = Math.max(error.retryAfterMs, fullJitter(attempt, this.#random));
        await sleep(ms);
      }
    }
  }

  async #type(stopped: boolean): Promise<void> {
    if (this.#session === undefined) throw disconnected("not connected now");
    await this.#session.request({ case: "typing", value: { group: this.#group, stopped } }, "ok");
  }
}
