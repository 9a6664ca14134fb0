/** The settings of a group, which are the same for all members. */
import { create } from "@bufbuild/protobuf";
import type { GroupProfile, Opening } from "./gen/folkmoot/v1/client_pb.ts";
import {
  AttachmentSchema, GroupKind, GroupRulesSchema, SettingsChangeSchema, type GroupRules, type GroupValue, type Row, type SettingsChange as WireChange,
} from "./gen/folkmoot/v1/entry_pb.ts";
import { dataFromWire, type AppData } from "./app_data.ts";
import { attachmentOf, toWire, type Attachment } from "./attachments.ts";
import { Code, FolkmootError } from "./errors.ts";
import { userIdText, objectIdIfAny } from "./ids.ts";
import type { Session } from "./session.ts";

/** What members may do. The owner and admins may do all of this at any time. */
export interface Rules {
  /** Only admins post. Members answer in threads. */
  readonly adminsPost: boolean;
  /** Members add other users, and not only admins. */
  readonly membersAdd: boolean;
  /** How long members can edit their own messages, in milliseconds; 0: at any time. */
  readonly editWithin: number;
  /** How long members can recall their own messages, in milliseconds; 0: at any time. */
  readonly recallWithin: number;
}

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

/** Rules that most groups need. */
export const Rules: { readonly none: Rules; readonly chat: Rules; readonly channel: Rules } = {
  /** The rules of a new group. */
  none: { adminsPost: false, membersAdd: false, editWithin: 0, recallWithin: 0 },
  chat: { adminsPost: false, membersAdd: true, editWithin: 15 * MINUTE, recallWithin: 2 * DAY },
  channel: { adminsPost: true, membersAdd: false, editWithin: 2 * DAY, recallWithin: 0 },
};

/** In the order of their numbers in the protocol, from 1. */
const FEATURES = ["polls", "packets", "notes", "stickers", "timers", "threads", "scheduling", "files"] as const;
export type GroupFeature = (typeof FEATURES)[number];
const CALLERS = ["everybody", "admins", "nobody"] as const;
/** Who may start a call, among those who may post. */
export type Callers = (typeof CALLERS)[number];

export interface GroupSettings {
  readonly name: string;
  readonly topic: string;
  readonly announcement: string;
  /** Seqs of the pinned messages, ascending. */
  readonly pins: readonly number[];
  /** The time between two messages of a member, in milliseconds; 0: no slow mode. `group.moderation` sets it. */
  readonly slowMode: number;
  /** Whether every user can join. */
  readonly open: boolean;
  readonly memberCap: number;
  /** Number of members. */
  readonly members: number;
  /** Number of users who wait for an answer of the admins: `group.invites.applicants` reads them. */
  readonly applicants: number;
  readonly rules: Rules;
  /** The age at which the group deletes messages, in milliseconds; 0: at none. The limits of the operator come first. */
  readonly keepFor?: number | undefined;
  /** The group keeps only this many of its newest messages; 0: any number. */
  readonly keepMessages?: number | undefined;
  /** Id of the picture's file, which `group.media` reads. */
  readonly picture: string | undefined;
  /** The key that your server has given to the group. */
  readonly key?: string | undefined;
  /** Your own data: `group.setData`. */
  readonly data?: AppData | undefined;
  /** The group was dissolved. Members can still read it and leave it. */
  readonly dissolved: boolean;
  /** A moderator has frozen the group. Nobody can write or join; members can read, recall and leave. */
  readonly frozen?: boolean | undefined;
  /** The group is a direct chat: both members pin messages. */
  readonly direct: boolean;
  /** The two members, while the group is a conversation of two: a block then stops messages as in a direct chat. */
  readonly pair?: readonly string[] | undefined;
  /** Replies are unread only for those who follow their thread: see `group.threads`. */
  readonly threadsApart?: boolean | undefined;
  /** Members pin messages, and not only admins. */
  readonly membersPin?: boolean | undefined;
  readonly callers?: Callers | undefined;
  /** While the group is open, others can read it without joining: see `watch` of `client.group`. */
  readonly watchable?: boolean | undefined;
  /** Members call `group.sendValue` also if they are more than 200. */
  readonly membersSendValues?: boolean | undefined;
  /** What the application has turned off for members. */
  readonly off?: readonly GroupFeature[] | undefined;
  /** The running call: the seq of its message, and whether it is a video call. `readCall` says who is in it. */
  readonly call?: { readonly seq: number; readonly camera: boolean } | undefined;
  /** Names this state of name, topic, announcement and pins. */
  readonly version: Uint8Array;
}

/**
 * A change of settings. What it leaves out stays as it is. Admins change name, topic, announcement and pins, and the
 * owner everything. In a direct group, both members pin messages.
 */
export interface SettingsChange {
  /** 1 to 256 characters. */
  readonly name?: string | undefined;
  /** At most 1,024 characters. */
  readonly topic?: string | undefined;
  /** At most 16 KiB. */
  readonly announcement?: string | undefined;
  /** The settings whose announcement the user has edited. What others have changed since then remains. */
  readonly since?: GroupSettings | undefined;
  /** A picture that this user has uploaded with `group.media`; null removes the one that the group has. */
  readonly picture?: Attachment | null | undefined;
  /** Seq of a message to pin. A group can have 50 pinned messages. */
  readonly pin?: number | undefined;
  readonly unpin?: number | undefined;
  readonly open?: boolean | undefined;
  /** If the group has more members, they stay. */
  readonly memberCap?: number | undefined;
  readonly rules?: Rules | undefined;
  /** Deletes messages of this age in milliseconds, also those that the group has now; 0: keeps them. In a direct group, both members set it. */
  readonly keepFor?: number | undefined;
  /** Keeps only this many of the newest messages; 0: any number. */
  readonly keepMessages?: number | undefined;
  /** Counts threads apart from now on. Nobody can undo it. In a direct group, both members set it. */
  readonly threadsApart?: true | undefined;
  readonly membersPin?: boolean | undefined;
  readonly callers?: Callers | undefined;
  /** Admins change these two. */
  readonly watchable?: boolean | undefined;
  readonly membersSendValues?: boolean | undefined;
}

const rulesOf = (rules: GroupRules | undefined): Rules => ({
  adminsPost: rules?.adminsPost ?? false,
  membersAdd: rules?.membersAdd ?? false,
  editWithin: Number(rules?.editWithinMs ?? 0n),
  recallWithin: Number(rules?.recallWithinMs ?? 0n),
});

export function changeToWire({ since, pin, unpin, rules, picture, keepFor, keepMessages, callers, ...texts }: SettingsChange): WireChange {
  const given = Object.fromEntries(Object.entries(texts).filter(([, value]) => value !== undefined));
  return create(SettingsChangeSchema, {
    ...given,
    announcementVersion: since?.version ?? new Uint8Array(),
    pin: BigInt(pin ?? 0),
    unpin: BigInt(unpin ?? 0),
    ...(callers && { callers: CALLERS.indexOf(callers) }),
    ...(keepFor !== undefined && { keepMs: BigInt(keepFor) }),
    ...(keepMessages !== undefined && { keepMessages: BigInt(keepMessages) }),
    ...(picture !== undefined && { picture: picture === null ? create(AttachmentSchema) : toWire(picture) }),
    ...(rules && {
      rules: create(GroupRulesSchema, {
        adminsPost: rules.adminsPost, membersAdd: rules.membersAdd,
        editWithinMs: BigInt(rules.editWithin), recallWithinMs: BigInt(rules.recallWithin),
      }),
    }),
  });
}

/** The change in an entry. */
export function changeFromWire({ name, topic, announcement, pin, unpin, open, memberCap, rules, picture, keepMs, keepMessages, threadsApart, membersPin, callers, watchable, membersSendValues }: WireChange): SettingsChange {
  return {
    name, topic, announcement, open, memberCap,
    pin: Number(pin) || undefined,
    unpin: Number(unpin) || undefined,
    rules: rules && rulesOf(rules),
    ...(threadsApart && { threadsApart }),
    ...(membersPin !== undefined && { membersPin }),
    ...(watchable !== undefined && { watchable }),
    ...(membersSendValues !== undefined && { membersSendValues }),
    ...(callers !== undefined && { callers: CALLERS[callers] }),
    ...(keepMs !== undefined && { keepFor: Number(keepMs) }),
    ...(keepMessages !== undefined && { keepMessages: Number(keepMessages) }),
    picture: picture && (picture.object.length === 0 ? null : attachmentOf(picture)),
  };
}

const isOlder = (one: GroupValue, other: GroupValue): boolean =>
  one.seq < other.seq || (one.seq === other.seq && one.quiet < other.quiet);

/** Keeps the settings of one group up to date. It reports them once somebody has asked for them. */
export class LiveSettings {
  readonly #group: Uint8Array;
  readonly #changed: (settings: GroupSettings) => void;
  #value: GroupValue | undefined;
  #profile: GroupProfile | undefined;
  /** The latest profile that arrived during a request, whose answer can be older. */
  #pushed: GroupProfile | undefined;
  #isUsed = false;
  /** Those of the two that have arrived since the client can have missed a push. */
  current: { value?: GroupValue; profile?: GroupProfile } = {};

  /** `Group` makes it. */
  constructor(group: Uint8Array, changed: (settings: GroupSettings) => void) {
    this.#group = group;
    this.#changed = changed;
  }

  /** The settings, as far as this client has read them. */
  get known(): GroupSettings | undefined {
    const [value, profile] = [this.#value, this.#profile];
    if (!this.#isUsed || value === undefined || profile === undefined) return undefined;
    return {
      name: profile.name || value.name,
      topic: profile.topic,
      announcement: profile.announcement,
      pins: profile.pins.map(Number),
      slowMode: Number(value.slowMs),
      open: value.open,
      memberCap: value.memberCap,
      members: value.memberCount,
      applicants: value.applicants,
      rules: rulesOf(value.rules),
      keepFor: Number(value.keepMs),
      keepMessages: Number(value.keepMessages),
      picture: objectIdIfAny(value.picture),
      key: value.key || undefined,
      data: dataFromWire(value.data),
      dissolved: value.dissolved,
      frozen: value.frozen,
      direct: value.kind === GroupKind.DIRECT,
      threadsApart: value.threadsApart,
      membersPin: value.membersPin,
      callers: CALLERS[value.callers],
      watchable: value.watchable,
      membersSendValues: value.membersSendValues,
      off: value.off.flatMap((feature) => FEATURES[feature - 1] ?? []),
      version: profile.version,
      ...(value.pair.length > 0 && { pair: value.pair.map(userIdText) }),
      ...(value.call && { call: { seq: Number(value.call.seq), camera: value.call.camera } }),
    };
  }

  /** Returns the version of the known profile, for the request of an `Opening`. */
  asking(): Uint8Array {
    this.#pushed = undefined;
    return this.#profile?.version ?? new Uint8Array();
  }

  /** Takes an `Opening`. Returns whether it has made all settings current. */
  opened(opening: Opening | undefined): boolean {
    const [value, profile] = [opening?.info?.value, this.#pushed ?? opening?.profile ?? this.#profile];
    if (value === undefined || profile === undefined) return false;
    this.#take(value, profile);
    return true;
  }

  async read(session: Session): Promise<GroupSettings> {
    this.#pushed = undefined;
    const answer = await session.request({ case: "getSettings", value: { group: this.#group } }, "settings");
    this.#take(answer.value, this.#pushed ?? answer.profile);
    return this.use();
  }

  /** Returns the settings that the client has, and reports them from now on. */
  use(): GroupSettings {
    const wasUsed = this.#isUsed;
    this.#isUsed = true;
    const { known } = this;
    if (known === undefined) throw FolkmootError.of(Code.NotFound);
    if (!wasUsed) this.#changed(known);
    return known;
  }

  /** Lets the next row of the group replace the known one, even if its version is earlier. */
  forgetVersion(): void {
    if (this.#value !== undefined) this.#value = { ...this.#value, seq: 0n, quiet: 0n };
  }

  /** Takes a changed profile from the server. */
  profile(profile: GroupProfile): void {
    this.#take(undefined, (this.#pushed = profile));
  }

  /** Takes changed rows of the group. */
  rows(rows: readonly Row[]): void {
    for (const { value } of rows) if (value.case === "group") this.#take(value.value, undefined);
  }

  #take(value: GroupValue | undefined, profile: GroupProfile | undefined): void {
    if (value !== undefined) this.current.value = this.#value = this.#value && isOlder(value, this.#value) ? this.#value : value;
    if (profile !== undefined) this.current.profile = this.#profile = profile;
    const { known } = this;
    if (known !== undefined) this.#changed(known);
  }
}
