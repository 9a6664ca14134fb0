/** Links and other invitations into groups, and users who ask to join. */
import type { ChangeInvite, Invites as WireInvites } from "./gen/folkmoot/v1/invites_pb.ts";
import type { Invite } from "./gen/folkmoot/v1/entry_pb.ts";
import { whenOpen } from "./first_session.ts";
import { allPages } from "./group_lists.ts";
import { base32Decode, base32Encode, groupIdBytes, groupIdText, objectIdText, randomBytes, userIdBytes, userIdText } from "./ids.ts";
import type { Media } from "./media.ts";
import type { Session } from "./session.ts";
import { untilAnswered } from "./until_answered.ts";

const SECRET_LEN = 16;

/** What a new link allows. */
export interface NewLink {
  /** How many users can join with it. Default: any number. */
  readonly uses?: number;
  /** How long it is valid, in milliseconds: at most a year. Default: 7 days. */
  readonly validFor?: number;
  /** The admins decide about each user who has the link. */
  readonly approval?: boolean;
  /** People without an account can create one with the link. Only admins whom the server allows it can set this. */
  readonly accounts?: boolean;
  /** The kind of these accounts, such as `guest`. */
  readonly accountKind?: string | undefined;
  /** When these accounts end, in milliseconds since 1970. Default: never. */
  readonly accountUntil?: number | undefined;
}

/** A valid invitation into a group. */
export interface Invitation {
  /** The link; undefined for the invitation of one user. */
  readonly link: string | undefined;
  /** The invited user. */
  readonly user: string | undefined;
  /** The member who invited. */
  readonly by: string;
  /** When it ends, in milliseconds since 1970. */
  readonly until: number;
  /** How many users can join with it; 0: any number. */
  readonly uses: number;
  /** How many users have joined with it, or asked to. */
  readonly used: number;
  readonly approval: boolean;
  /** People can create an account with it. */
  readonly accounts: boolean;
  /** `accountKind` and `accountUntil` mean the same as in `NewLink`. */
  readonly accountKind?: string;
  readonly accountUntil?: number;
}

/** A user who has asked to join a group. */
export interface Applicant {
  readonly user: string;
  /** The name that the user wants to have in the group. */
  readonly name: string;
  readonly reason: string;
  /** In milliseconds since 1970. */
  readonly askedAt: number;
}

/** What a user sees of a group before joining it. */
export interface GroupPreview {
  /** Id of the group. */
  readonly group: string;
  readonly name: string;
  /** Address of the group's picture for an `img`, valid for half an hour. */
  readonly picture: string | undefined;
  readonly members: number;
  /** The admins decide who joins. */
  readonly approval: boolean;
  /** This user is a member already. */
  readonly member: boolean;
  /** This user has asked to join, and no admin has answered yet. */
  readonly asked: boolean;
  /** This user can read the group without joining it: see `watch` of `client.group`. */
  readonly watchable?: boolean | undefined;
}

interface Parts {
  readonly group: Uint8Array;
  readonly secret: Uint8Array;
}

/**
 * Reads a link, or an address that ends with one. The id of a group is a link without a secret: with it, users join open
 * groups, and groups into which somebody invited them. Throws a TypeError if the text is neither.
 */
export function partsOf(text: string): Parts {
  const [group = "", secret] = (text.trim().split(/[/#=]/).at(-1) ?? "").split(".");
  const bytes = secret === undefined ? new Uint8Array() : base32Decode(secret, SECRET_LEN);
  if (bytes === undefined) throw new TypeError("this is no link into a group");
  return { group: groupIdBytes(group), secret: bytes };
}

/** Shows a group before the user joins it. */
export async function previewGroup(session: Session, link: string, media: (group: string) => Media): Promise<GroupPreview> {
  const { group, secret } = partsOf(link);
  const answer = await session.request({ case: "previewGroup", value: { group, secret } }, "groupPreview");
  const { name, members, approval, member, asked, watchable } = answer;
  const id = groupIdText(group);
  // Without its picture, the group still has a name.
  const url = answer.picture.length === 0 ? undefined : await media(id).url(objectIdText(answer.picture)).catch(() => undefined);
  return { group: id, name, members, approval, member, asked, ...(watchable && { watchable }), picture: url && `${url}&invite=${base32Encode(secret)}` };
}

/** Joins a group, or asks its admins. Returns the id of the group, and whether the user has to wait. */
export async function joinBy(session: Session, link: string, nick: string, reason: string): Promise<{ group: string; asked: boolean }> {
  const { group, asked } = await session.request({ case: "joinBy", value: { ...partsOf(link), nick, reason } }, "joined");
  return { group: groupIdText(group), asked };
}

/**
 * The invitations into a group. Admins invite users. So do all members if the group is open or its rules let members add
 * others.
 */
export class Invites {
  readonly #group: Uint8Array;
  readonly #session: () => Session;
  readonly #changed: () => void;

  /** `Group` makes it. `session` throws while the client is disconnected. */
  constructor(group: Uint8Array, session: () => Session, changed: () => void) {
    this.#group = group;
    this.#session = session;
    this.#changed = changed;
  }

  /** Makes a link with which users can join. It is safe at the end of a web address. */
  async link({ uses = 0, validFor = 0, approval = false, accounts = false, accountKind = "", accountUntil = 0 }: NewLink = {}): Promise<string> {
    const secret = randomBytes(SECRET_LEN);
    const link = { secret, uses, validMs: BigInt(Math.ceil(validFor)), approval, accounts, accountKind, accountUntilMs: BigInt(Math.ceil(accountUntil)) };
    await whenOpen(this.#session());
    await untilAnswered(() => this.#change(link));
    return this.#text(secret);
  }

  /**
   * Invites a user, who then has 7 days to join. The user finds the invitation in `client.people.contacts`. If the user
   * has blocked this one, no invitation appears there.
   */
  async user(user: string): Promise<void> {
    await this.#change({ user: userIdBytes(user) });
  }

  /** Withdraws an invitation, so that nobody joins with it any more. Members withdraw their own, and admins all of them. */
  async withdraw({ link, user }: Pick<Invitation, "link" | "user">): Promise<void> {
    const who = link === undefined ? { user: userIdBytes(user ?? "") } : { secret: partsOf(link).secret };
    await this.#change({ ...who, withdraw: true });
  }

  /** Reads the valid invitations: those of this user, or of all members if this user is an admin. */
  async list(): Promise<readonly Invitation[]> {
    const { invites } = await this.#read(new Uint8Array());
    return invites.map((invite) => this.#invitation(invite));
  }

  /** Reads the users who wait for an answer of the admins. Empty if this user is no admin. */
  async applicants(): Promise<readonly Applicant[]> {
    const applicants = (await allPages((page) => this.#read(page))).flatMap((page) => page.applicants);
    return applicants.map(({ user, name, reason, askedMs }) => ({ user: userIdText(user), name, reason, askedAt: Number(askedMs) }));
  }

  /**
   * Lets a user join who has asked for it, or turns the user down. Changes nothing if another admin has answered already.
   */
  async answer(user: string, add: boolean): Promise<void> {
    await this.#session().request({ case: "answerApplicant", value: { group: this.#group, user: userIdBytes(user), add } }, "ok");
    this.#changed();
  }

  async #change(change: Partial<Omit<ChangeInvite, "$typeName">>): Promise<void> {
    await this.#session().request({ case: "changeInvite", value: { ...change, group: this.#group } }, "invites");
  }

  #read(page: Uint8Array): Promise<WireInvites> {
    return this.#session().request({ case: "getInvites", value: { group: this.#group, page } }, "invites");
  }

  #text(secret: Uint8Array): string {
    return `${groupIdText(this.#group)}.${base32Encode(secret)}`;
  }

  #invitation({ secret, user, by, untilMs, uses, used, approval, accounts, accountKind, accountUntilMs }: Invite): Invitation {
    return {
      link: secret.length === 0 ? undefined : this.#text(secret),
      user: user.length === 0 ? undefined : userIdText(user),
      by: userIdText(by), until: Number(untilMs), uses, used, approval, accounts,
      ...(accountKind !== "" && { accountKind }), ...(accountUntilMs > 0n && { accountUntil: Number(accountUntilMs) }),
    };
  }
}
