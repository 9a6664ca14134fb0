/** The users of the cluster: their names and pictures, and the friends of this user. */
import { dataFromWire, type AppData } from "./app_data.ts";
import { toWire } from "./attachments.ts";
import type { Card, Contact, Contacts } from "./contacts.ts";
import { faceOf, type Face, type Faces } from "./faces.ts";
import { whenOpen } from "./first_session.ts";
import type { Person } from "./gen/folkmoot/v1/client_pb.ts";
import { groupIdBytes, groupIdText, selfGroupBytes, userIdBytes, userIdText } from "./ids.ts";
import { NAMED_PEOPLE } from "./limits.ts";
import type { Media } from "./media.ts";
import type { FileData } from "./platform/platform.ts";
import type { Session } from "./session.ts";

/** A user whom `find` found. */
export interface FoundUser {
  /** User id. */
  readonly user: string;
  readonly name: string;
}

/** All that other users can see of a user. */
export interface Details {
  readonly name: string;
  /** Id of the user's picture, for `pictureUrl`. */
  readonly picture: string | undefined;
  /** A line that the user has chosen. May be empty. */
  readonly status: string;
  /** Your own data. Only your server can change it. */
  readonly data: AppData | undefined;
  /** Set if the user has turned receipts off. Users learn this only of themselves. */
  readonly hidesReceipts?: true;
  /** Set if the user is disabled, and so reads no messages. */
  readonly disabled?: true;
  /** Set if the account was deleted. It has no name then. */
  readonly erased?: true;
  /** The kind of the user, such as `guest`, if the server has kinds. */
  readonly kind?: string;
  /** When the account ends, in milliseconds since 1970. */
  readonly until?: number;
  /** Users learn this only of themselves. */
  readonly quietTime?: QuietTime;
}

/** When a user gets no push notifications. Those about messages that are still unread follow afterwards. */
export interface QuietTime {
  /** Each day between these minutes after midnight, which may lie in between. If they are the same: never. */
  readonly from: number;
  readonly to: number;
  /** Also until this time, in milliseconds since 1970; 0: not. */
  readonly until: number;
  /** The time zone of the minutes, such as `Europe/Berlin`. */
  readonly zone: string;
}

function detailsOf(person: Person): Details {
  const { status, data, hidesReceipts, disabled, kind, untilMs, quietTime: quiet } = person;
  return {
    ...faceOf(person), status, data: dataFromWire(data),
    ...(hidesReceipts && { hidesReceipts }), ...(disabled && { disabled }), ...(kind !== "" && { kind }), ...(untilMs > 0n && { until: Number(untilMs) }),
    ...(quiet && { quietTime: { from: quiet.fromMinute, to: quiet.toMinute, until: Number(quiet.untilMs), zone: quiet.zone } }),
  };
}

export class People {
  /** The friends, requests and blocked users of this user. */
  readonly contacts: Contacts;
  readonly #session: () => Session;
  readonly #media: (group: string) => Media;
  readonly #faces: Faces;
  /** The latest session, which may have ended. */
  #latest: Session | undefined;
  #own: Details | undefined;

  /** `Folkmoot` makes it. `session` throws while the client is disconnected. */
  constructor(session: () => Session, contacts: Contacts, faces: Faces, media: (group: string) => Media) {
    this.#session = session;
    this.#media = media;
    this.#faces = faces;
    this.contacts = contacts;
  }

  /** The details of this user when the latest session began. Undefined if its server has not sent them: ask `details` then. */
  get own(): Details | undefined {
    return this.#own;
  }

  /** Whether the server of the current session sends faces. */
  get hasFaces(): boolean {
    return this.#latest?.alive === true && this.#latest.welcome.features.includes("faces");
  }

  /**
   * The name and picture of a user, if this session has got them along with messages of a group with more than 200 members.
   * The client's event "faces" reports new and changed ones. Ask `details` for those that do not arrive.
   */
  face(user: string): Face | undefined {
    return this.#faces.known.get(user);
  }

  /** @internal A session began. */
  attach(session: Session): void {
    const { me } = session.welcome;
    this.#latest = session;
    this.#own = me && detailsOf(me);
  }

  /**
   * Reads the names of users, by user id. Users without a name have an empty one. Users whose names the server cannot
   * read now are missing.
   */
  async get(users: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const [session, wanted] = [this.#session(), [...new Set(users)].map(userIdBytes)];
    const names = new Map<string, string>();
    for (let at = 0; at < wanted.length; at += NAMED_PEOPLE) {
      const { people } = await session.request({ case: "getPeople", value: { users: wanted.slice(at, at + NAMED_PEOPLE) } }, "people");
      for (const { user, name } of people) names.set(userIdText(user), name);
    }
    return names;
  }

  /** Reads name, picture, status and data of users, by user id. Users whom the server cannot read now are missing. */
  async details(users: readonly string[]): Promise<ReadonlyMap<string, Details>> {
    const [session, wanted] = [this.#session(), [...new Set(users)].map(userIdBytes)];
    const all = new Map<string, Details>();
    for (let at = 0; at < wanted.length; at += NAMED_PEOPLE) {
      const { people } = await session.request({ case: "getDetails", value: { users: wanted.slice(at, at + NAMED_PEOPLE) } }, "people");
      for (const person of people) all.set(userIdText(person.user), detailsOf(person));
      // Not each change of a face is pushed.
      this.#faces.take(people.filter(({ user }) => this.face(userIdText(user))));
    }
    return all;
  }

  /** Returns the address of the picture of a user, for an `img`. It is valid for half an hour, or until the user changes the picture. */
  pictureUrl(user: string, picture: string): Promise<string> {
    return this.#filesOf(userIdBytes(user)).url(picture);
  }

  /** Reads the picture of a user. */
  readPicture(user: string, picture: string): Promise<FileData> {
    return this.#filesOf(userIdBytes(user)).read(picture);
  }

  /** Uploads a picture, which all users then see as that of this user; null removes it. */
  async setPicture(file: FileData | null): Promise<void> {
    const picture = file === null ? {} : toWire(await this.#filesOf((await whenOpen(this.#session())).welcome.user).upload(file).done);
    await this.#session().request({ case: "updateDetails", value: { picture } }, "ok");
  }

  /** Sets the status of this user: a line of at most 140 characters. */
  async setStatus(status: string): Promise<void> {
    await this.#session().request({ case: "updateDetails", value: { status } }, "ok");
  }

  /**
   * Turns receipts on or off, for all devices. While they are off, others do not learn what has reached this user and
   * what this user has read, and this user does not learn it of them.
   */
  async setReceipts(on: boolean): Promise<void> {
    await this.#session().request({ case: "updateDetails", value: { hidesReceipts: !on } }, "ok");
  }

  /** Sets the quiet time for all devices, in the time zone of this one. What you leave out is turned off. */
  async setQuietTime({ from = 0, to = 0, until = 0 }: Partial<Omit<QuietTime, "zone">>): Promise<void> {
    const zone = { zone: Intl.DateTimeFormat().resolvedOptions().timeZone, utcOffsetMinutes: 0 - new Date().getTimezoneOffset() };
    const quietTime = { ...(from !== to && { fromMinute: from, toMinute: to, ...zone }), untilMs: BigInt(Math.ceil(until)) };
    await this.#session().request({ case: "updateDetails", value: { quietTime } }, "ok");
  }

  #filesOf(user: Uint8Array): Media {
    return this.#media(groupIdText(selfGroupBytes(user)));
  }

  /** Finds a user by the id that your application uses: the `sub` of its tokens. */
  async find(subject: string): Promise<FoundUser | undefined> {
    const { people: [found] } = await this.#session().request({ case: "findUser", value: { subject } }, "people");
    return found && { user: userIdText(found.user), name: found.name };
  }

  /** Sets what other users see of this user. */
  async setCard(card: Card): Promise<void> {
    await this.#session().request({ case: "setCard", value: card }, "ok");
    this.contacts.refresh(); // it has the card too
  }

  /** Asks a user to become friends, with a greeting of at most 200 characters. If both ask, they are friends at once. */
  ask(user: string, greeting = ""): Promise<Contact> {
    return this.#decide(user, { friend: true, text: greeting });
  }

  /**
   * Accepts the request of a user. Or, with `false`, declines it, withdraws one's own request, or ends the friendship.
   * The other user does not learn that a request was declined.
   */
  answer(user: string, friends: boolean): Promise<Contact> {
    return this.#decide(user, { friend: friends });
  }

  /** Declines the invitation of a user into a group. The other user does not learn about it. */
  decline(user: string, group: string): Promise<Contact> {
    return this.#decide(user, { decline: groupIdBytes(group) });
  }

  /** Gives a user a name that nobody else sees. An empty one removes it. */
  remark(user: string, name: string): Promise<Contact> {
    return this.#decide(user, { remark: name });
  }

  /**
   * Blocks a user, or no longer does. A blocked user is no friend, and cannot write to this user, send requests, or add
   * this user to groups.
   */
  block(user: string, blocked: boolean): Promise<Contact> {
    return this.#decide(user, { blocked });
  }

  /** Watches which of these friends and colleagues are online, and no longer the previous ones: `contacts.online` has them. */
  watch(users: Iterable<string>): void {
    this.contacts.watch(users);
  }

  async #decide(user: string, what: { friend?: boolean; text?: string; remark?: string; blocked?: boolean; decline?: Uint8Array }): Promise<Contact> {
    this.contacts.told(await this.#session().request({ case: "updateContact", value: { ...what, user: userIdBytes(user) } }, "contacts"));
    return this.contacts.get(user);
  }
}
