/** The users of the cluster: their names, and the friends of this user. */
import { create } from "@bufbuild/protobuf";
import type { Card, Contact, Contacts } from "./contacts.ts";
import { FindUserSchema, GetPeopleSchema, SetCardSchema, UpdateContactSchema } from "./gen/folkmoot/v1/client_pb.ts";
import { groupIdBytes, userIdBytes, userIdText } from "./ids.ts";
import { NAMED_PEOPLE } from "./limits.ts";
import type { Session } from "./session.ts";

/** A user whom `find` found. */
export interface FoundUser {
  /** User id. */
  readonly user: string;
  readonly name: string;
}

export class People {
  /** The friends, requests and blocked users of this user. */
  readonly contacts: Contacts;
  readonly #session: () => Session;

  /** `Folkmoot` makes it. `session` throws while the client is disconnected. */
  constructor(session: () => Session, contacts: Contacts) {
    this.#session = session;
    this.contacts = contacts;
  }

  /**
   * Reads the names of users, by user id. Users without a name have an empty one. Users whose names the server cannot
   * read now are missing.
   */
  async get(users: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const [session, wanted] = [this.#session(), [...new Set(users)].map(userIdBytes)];
    const names = new Map<string, string>();
    for (let at = 0; at < wanted.length; at += NAMED_PEOPLE) {
      const value = create(GetPeopleSchema, { users: wanted.slice(at, at + NAMED_PEOPLE) });
      const { people } = await session.request({ case: "getPeople", value }, "people");
      for (const { user, name } of people) names.set(userIdText(user), name);
    }
    return names;
  }

  /** Finds a user by the id that your application uses: the `sub` of its tokens. */
  async find(subject: string): Promise<FoundUser | undefined> {
    const value = create(FindUserSchema, { subject });
    const { people: [found] } = await this.#session().request({ case: "findUser", value }, "people");
    return found && { user: userIdText(found.user), name: found.name };
  }

  /** Sets what other users see of this user. */
  async setCard(card: Card): Promise<void> {
    await this.#session().request({ case: "setCard", value: create(SetCardSchema, card) }, "ok");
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

  /** Watches which of these friends are online, and no longer the previous ones: `contacts.online` has them. */
  watch(users: Iterable<string>): void {
    this.contacts.watch(users);
  }

  async #decide(user: string, what: { friend?: boolean; text?: string; remark?: string; blocked?: boolean; decline?: Uint8Array }): Promise<Contact> {
    const value = create(UpdateContactSchema, { ...what, user: userIdBytes(user) });
    this.contacts.told(await this.#session().request({ case: "updateContact", value }, "contacts"));
    return this.contacts.get(user);
  }
}
