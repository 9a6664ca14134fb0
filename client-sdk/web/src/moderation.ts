/** Commands of moderators, and commands that change a sent message. */
import { create } from "@bufbuild/protobuf";
import { act, type Act, encodeBody } from "./act.ts";
import { dataToWire, type AppData } from "./app_data.ts";
import { inWords, type Attachment } from "./attachments.ts";
import { GetMembersSchema } from "./gen/folkmoot/v1/client_pb.ts";
import {
  BanBodySchema, ContentSchema, JoinBodySchema, Kind, MuteBodySchema, RoleBodySchema, SlowBodySchema, type Role,
} from "./gen/folkmoot/v1/entry_pb.ts";
import type { GroupOutbox } from "./group_outbox.ts";
import { userIdText } from "./ids.ts";
import type { LinkPreview } from "./link_preview.ts";
import type { TextEdit } from "./outbox_records.ts";
import type { Session } from "./session.ts";

/** A page of banned users. */
export interface BanPage {
  /** `until` is in milliseconds since 1970; undefined: the ban has no end. */
  readonly bans: readonly { readonly user: string; readonly nick: string; readonly until: number | undefined }[];
  /** The `page` of the next call; undefined on the last page. */
  readonly next: Uint8Array | undefined;
}

/** A command returns the seq of its entry. `edit` and `recall` wait for a connection like a message; the others are sent once. */
export class Moderation {
  readonly #group: Uint8Array;
  readonly #session: () => Session;
  readonly #outbox: GroupOutbox;

  /** `Group` makes it. `session` throws while the client is disconnected. */
  constructor(group: Uint8Array, session: () => Session, outbox: GroupOutbox) {
    this.#outbox = outbox;
    this.#group = group;
    this.#session = session;
  }

  /** Replaces text, kind, data and link preview of a message of this user. What you leave out, the message no longer has: `group.editText` keeps it. */
  async edit(seq: number, text: string, { kind = "", data, preview, mentions, removedMentions, removesMentionOfAll, keptFiles = [] }: Omit<TextEdit, "preview"> & {
    readonly kind?: string | undefined; readonly data?: AppData | undefined; readonly preview?: LinkPreview | undefined;
    /** The `attachments` of the message, which every edit keeps. With an empty text, lists then name them, such as "[photo]". */
    readonly keptFiles?: readonly Attachment[] | undefined;
  } = {}): Promise<number> {
    const fallback = text === "" && keptFiles.length > 0;
    const body = encodeBody(ContentSchema, { text: fallback ? inWords(keptFiles) : text, fallback, kind, data: dataToWire(data), ...(preview && { preview }) });
    const options = { mentions, removedMentions, removesMentionOfAll };
    return this.#outbox.add({ kind: "edit", seq, text, options, body }).done;
  }

  /** Recalls a message of this user. Admins can recall the messages of all members. */
  async recall(seq: number): Promise<number> {
    return this.#outbox.add({ kind: "recall", seq }).done;
  }

  /** @internal For a task that counts its attempts, and that the user can stop. */
  recallOnce(seq: number): Promise<number> {
    return this.#act(Kind.RECALL, { target: seq });
  }

  /** Gives a member a role below the role of this user. An owner can pass on the ownership, and becomes an admin. */
  setRole(user: string, role: Role): Promise<number> {
    return this.#act(Kind.ROLE, { user, body: encodeBody(RoleBodySchema, { role }) });
  }

  /** Stops a member from sending messages until this time. All members can read a `reason`: at most 300 characters. */
  mute(user: string, until: Date, reason: string = ""): Promise<number> {
    return this.#act(Kind.MUTE, { user, body: encodeBody(MuteBodySchema, { untilMs: BigInt(until.getTime()), reason }) });
  }

  /** Adds a user with this nick, even if the group is closed. */
  add(user: string, nick: string): Promise<number> {
    return this.#act(Kind.JOIN, { user, body: encodeBody(JoinBodySchema, { nick }) });
  }

  /** Removes a member, who can join again if the group is open. */
  remove(user: string): Promise<number> {
    return this.#act(Kind.LEAVE, { user });
  }

  /** Removes a member, who cannot join again before `until`, or before `unban`. */
  ban(user: string, until?: Date, reason: string = ""): Promise<number> {
    return this.#act(Kind.BAN, { user, body: encodeBody(BanBodySchema, { untilMs: BigInt(until?.getTime() ?? 0), reason }) });
  }

  /** Ends a ban. The user can join again if the group is open; otherwise an admin can add them. */
  unban(user: string): Promise<number> {
    return this.#act(Kind.UNBAN, { user });
  }

  /** Lists the banned users, one page at a time. A page can be empty even if more pages follow. For admins. */
  async bans(page: Uint8Array = new Uint8Array()): Promise<BanPage> {
    const value = create(GetMembersSchema, { group: this.#group, page, banned: true });
    const { members, next } = await this.#session().request({ case: "getMembers", value }, "members");
    const bans = members.map(({ user, value }) => (
      { user: userIdText(user), nick: value?.self?.nick ?? "", until: Number(value?.authority?.bannedUntilMs) || undefined }
    ));
    return { bans, next: next.length === 0 ? undefined : next };
  }

  /** Sets the minimum time between two messages of one member, in milliseconds; 0 disables it. Admins are exempt. */
  setSlowMode(ms: number, reason: string = ""): Promise<number> {
    return this.#act(Kind.SLOW, { body: encodeBody(SlowBodySchema, { intervalMs: BigInt(ms), reason }) });
  }

  /** Closes the group. Nobody can open it again, but members can still read it and leave it. Only the owner can do this. */
  dissolve(): Promise<number> {
    return this.#act(Kind.DISSOLVE, {});
  }

  #act(kind: Kind, what: Act): Promise<number> {
    return act(this.#session(), this.#group, kind, what);
  }
}
