/** The user's own settings of one group. They are the same on all devices of the user. */
import type { MemberSelf, Row } from "./gen/folkmoot/v1/entry_pb.ts";
import { userIdText } from "./ids.ts";
import type { Session } from "./session.ts";

/**
 * Which messages notify the user. `default`: all in groups of up to 200 members, otherwise mentions. `all` has an effect in
 * groups of up to 2,000 members.
 */
export type NotifyAbout = "default" | "all" | "mentions" | "nothing";
const LEVELS: readonly NotifyAbout[] = ["default", "all", "mentions", "nothing"];
export const notifyAbout = (level: number): NotifyAbout => LEVELS[level] ?? "default";

export interface OwnSettings {
  /** Only messages that mention the user by name notify the user. */
  readonly muted: boolean;
  /** Once it is set, `default` leaves it as it is. */
  readonly notify: NotifyAbout;
  /** The user wants to see this group before the others. */
  readonly pinned: boolean;
  /** The user does not want to see this group in the list. `conversations.list` has it anyway. */
  readonly hidden: boolean;
}

export interface SettingsHooks {
  /** Throws while the client is disconnected. */
  session(): Session;
  /** Reads the user's member row, and passes it to `saw`. */
  read(): Promise<unknown>;
  changed(own: OwnSettings): void;
}

export class Settings {
  readonly #group: Uint8Array;
  readonly #hooks: SettingsHooks;
  #own: OwnSettings | undefined;
  /** Timestamp of the latest settings from the server. */
  #hlc = -1n;
  #last: Promise<unknown> = Promise.resolve();

  /** `Group` makes it. */
  constructor(group: Uint8Array, hooks: SettingsHooks) {
    this.#group = group;
    this.#hooks = hooks;
  }

  /** Changes some settings. The calls follow each other, because each request contains all settings. */
  set(wanted: Partial<OwnSettings>): Promise<void> {
    const done = this.#last.then(() => this.#set(wanted));
    this.#last = done.catch(() => {});
    return done;
  }

  /** Takes the settings in the user's member row. */
  saw(self: MemberSelf | undefined): void {
    // Another copy of the row can be older than what `set` sent.
    if (self === undefined || self.hlc <= this.#hlc) return;
    this.#hlc = self.hlc;
    this.#know({ muted: self.muted, notify: notifyAbout(self.notify), pinned: self.pinned, hidden: self.hidden });
  }

  /** Takes changed rows of the group. `user` is the id of this user. */
  rows(rows: readonly Row[], user: string | undefined): void {
    for (const { key, value } of rows) {
      if (value.case === "member" && key.length === 17 && userIdText(key.subarray(1)) === user) this.saw(value.value.self);
    }
  }

  async #set(wanted: Partial<OwnSettings>): Promise<void> {
    const session = this.#hooks.session();
    if (this.#own === undefined) await this.#hooks.read();
    const own = {
      muted: wanted.muted ?? this.#own?.muted ?? false,
      notify: wanted.notify ?? this.#own?.notify ?? "default",
      pinned: wanted.pinned ?? this.#own?.pinned ?? false,
      hidden: wanted.hidden ?? this.#own?.hidden ?? false,
    };
    await session.request({ case: "updateSelf", value: { group: this.#group, self: { ...own, notify: LEVELS.indexOf(own.notify) } } }, "ok");
    this.#know(own);
  }

  #know(own: OwnSettings): void {
    this.#own = own;
    this.#hooks.changed(own);
  }
}
