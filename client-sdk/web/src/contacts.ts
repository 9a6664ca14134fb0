/** The friends of the user, friend requests, and blocked users. */
import { ChangeFeed } from "./change_feed.ts";
import { Emitter } from "./emitter.ts";
import { ContactState, type Contact as WireContact, type Contacts as WireContacts } from "./gen/folkmoot/v1/contacts_pb.ts";
import { groupIdText, hlcMillis, hlcText, sameBytes, selfGroupBytes, userIdText } from "./ids.ts";
import { PresenceWatch } from "./presence.ts";
import type { PushBody, Session } from "./session.ts";
import type { Store } from "./store/store.ts";

/** What other users see of this user. */
export interface Card {
  /** At most 64 characters. If it is empty, others see the nick in the user's token. */
  readonly name: string;
  /** Others cannot find this user with `find`. Default: as before. */
  readonly unlisted?: boolean;
  /** Only friends can begin a direct chat with this user and add this user to groups. Default: as before. */
  readonly friendsOnly?: boolean;
}

/** `asked`: this user sent a request. `asks`: the other user sent one. */
export type Relation = "none" | "friend" | "asked" | "asks";

/** Another user, about whom this user has decided something, or who sent a request. */
export interface Contact {
  /** User id. */
  readonly user: string;
  readonly relation: Relation;
  /** The name of the user when it last sent or accepted a request. `People.get` has the current one. */
  readonly name: string;
  /** The name that this user gave the other one. Nobody else sees it. */
  readonly remark: string;
  /** The greeting in a request. */
  readonly text: string;
  /** When the request was sent, in milliseconds since 1970. */
  readonly askedAt: number;
  /** This user has blocked the other one. Applications collapse the messages of blocked users in groups. */
  readonly blocked: boolean;
  /** Groups into which the other user has invited this one. `client.joinBy` with the id of the group accepts. */
  readonly invitations: readonly GroupInvitation[];
}

/** An invitation of this user into a group. */
export interface GroupInvitation {
  /** Id of the group. */
  readonly group: string;
  readonly name: string;
  /** When it expires, in milliseconds since 1970. */
  readonly until: number;
}

export type ContactsEvents = {
  /** The list changed: it is a new array. Or a friend came online or left. */
  change: readonly Contact[];
};

/** What the client knows of a contact. The store keeps it as JSON. */
interface Known {
  readonly shown: Contact;
  /** When the request expires. */
  readonly until: number;
  /** The time of the latest change: an HLC in hex, whose texts sort like the times. */
  readonly changed: string;
}
interface Kept {
  readonly since: string;
  readonly card: Card | undefined;
  readonly known: readonly Known[];
}

/** Before each `changed` of a server. */
const DOUBTED = hlcText(0n);

const RELATIONS: Readonly<Record<ContactState, Relation>> = {
  [ContactState.NONE]: "none", [ContactState.FRIEND]: "friend", [ContactState.ASKED]: "asked", [ContactState.ASKS]: "asks",
};

function knownOf({ user, state, name, remark, text, hlc, blocked, untilMs, changed, invitations: all }: WireContact): Known {
  const relation = RELATIONS[state] ?? "none"; // a newer server can have more states
  const invitations = all.map((one) => ({ group: groupIdText(one.group), name: one.name, until: Number(one.untilMs) }));
  const shown = { user: userIdText(user), relation, name, remark, text, askedAt: hlcMillis(hlc), blocked, invitations };
  return { shown, until: Number(untilMs), changed: hlcText(changed) };
}

/** Old requests and invitations are over. */
function current({ shown, until }: Known, now: number): Contact {
  // A store from before there were invitations has none.
  const invitations = (shown.invitations ?? []).filter((one) => one.until > now);
  const isOver = shown.relation.startsWith("ask") && until < now;
  return { ...shown, invitations, ...(isOver && { relation: "none" as const, text: "" }) };
}

const stranger = (user: string): Contact =>
  ({ user, relation: "none", name: "", remark: "", text: "", askedAt: 0, blocked: false, invitations: [] });

export class Contacts extends Emitter<ContactsEvents> {
  readonly #store: Store | undefined;
  readonly #random: () => number;
  readonly #known = new Map<string, Known>();
  #list: readonly Contact[] = [];
  #since = 0n;
  readonly #feed = new ChangeFeed<WireContacts>({ session: () => this.#session, restored: () => this.restored, update: (session) => this.#askAll(session) });
  /** The clock by which requests and invitations end: that of the last session. */
  #now: () => number = () => Date.now();
  #card: Card | undefined;
  #session: Session | undefined;
  #presence: PresenceWatch | undefined;
  #watched: readonly string[] = [];
  #own: Uint8Array | undefined;
  #restored: Promise<void> | undefined;

  /** `Folkmoot` makes it. */
  constructor(store: Store | undefined, random: () => number) {
    super();
    this.#store = store;
    this.#random = random;
  }

  /** The contacts, in no particular order. The client asks for them when this is first read. */
  get list(): readonly Contact[] {
    this.#use();
    return this.#list;
  }

  /** The contact with a user. Its relation is `none` if nothing is known. */
  get(user: string): Contact {
    this.#use();
    const known = this.#known.get(user);
    return known === undefined ? stranger(user) : current(known, this.#now());
  }

  /** The watched friends and colleagues who are online, by user id. Empty while disconnected. */
  get online(): ReadonlySet<string> {
    const people = [...(this.#presence?.people.keys() ?? [])];
    const isTeam = this.#session?.welcome.team !== undefined;
    return new Set(people.filter((user) => (isTeam ? !this.get(user).blocked : this.get(user).relation === "friend")));
  }

  /** What this user has set with `setCard`. Undefined until the client knows it. */
  get card(): Card | undefined {
    this.#use();
    return this.#card;
  }

  /** @internal */
  watch(users: Iterable<string>): void {
    this.#watched = [...users];
    this.#presence?.watch(this.#watched);
  }

  /** @internal Asks for what has changed, because changes may have been missed. `first`: the first page, from Welcome. */
  refresh(first?: WireContacts): void {
    this.#feed.setFirstPage(first);
    if (this.#restored !== undefined) void this.#feed.refresh();
  }

  /** @internal Replaces the contacts with those that the server has, even with older ones. */
  readAgain(): void {
    this.#feed.isDoubted = true;
    // The store must not keep the lost ones for a later visit.
    if (this.#store !== undefined) this.#use();
    this.refresh();
  }

  /** @internal Resolves when the client has the contacts of the store, if they are in use. */
  get restored(): Promise<void> | undefined {
    return this.#restored;
  }

  /** @internal Returns what Hello asks for. */
  asking(): { since: bigint } | undefined {
    return this.#restored === undefined ? undefined : this.#feed.helloRequest(this.#since);
  }

  /** @internal A session began. */
  attach(session: Session): void {
    const { user } = session.welcome;
    this.#session = session;
    this.#now = () => session.now();
    if (user.length === 0) return;
    if (this.#own === undefined) {
      this.#own = selfGroupBytes(user);
      this.#presence = new PresenceWatch(this.#own, this.#random, () => this.emit("change", this.#list));
      this.#presence.watch(this.#watched);
    }
    this.#presence?.attach(session);
    this.refresh(session.welcome.contacts);
  }

  /** @internal The session ended. */
  detach(): void {
    this.#session = undefined;
    this.#presence?.detach();
  }

  /** @internal Takes what the server sent without a request. Returns whether it was for the contacts. */
  push(body: PushBody): boolean {
    if (body.case === "contactsChanged") {
      this.told(body.value);
      return true;
    }
    const isOwn = (group: Uint8Array): boolean => this.#own !== undefined && sameBytes(group, this.#own);
    if (body.case === "presenceChanged" && isOwn(body.value.group)) this.#presence?.told(body.value);
    else if (body.case === "gap" && isOwn(body.value.group)) this.refresh();
    else return false;
    return true;
  }

  /** @internal Takes contacts from the server. */
  told({ contacts }: WireContacts): void {
    this.#update(contacts.map(knownOf));
    this.#keep();
  }

  /** Reads the store, and asks the server. */
  #use(): void {
    if (this.#restored !== undefined) return;
    this.#restored = this.#restore();
    void this.#feed.refresh();
  }

  /** @internal Forgets what the store of another user had. */
  forget(): void {
    this.#known.clear();
    this.#card = undefined;
    this.#update([]);
  }

  async #restore(): Promise<void> {
    const kept = await this.#store?.list("contacts");
    if (kept === undefined) return;
    const { since, card, known } = JSON.parse(kept) as Kept;
    this.#since = BigInt(`0x${since}`);
    this.#card ??= card;
    this.#update(known);
  }

  async #askAll(session: Session): Promise<void> {
    if (this.#feed.isDoubted) {
      this.#feed.isDoubted = false;
      this.#since = 0n;
      for (const [user, known] of this.#known) this.#known.set(user, { ...known, changed: DOUBTED });
    }
    const request = (page: Uint8Array) => session.request({ case: "getContacts", value: { since: this.#since, page } }, "contacts");
    const latest = await this.#feed.readPages(this.#since, request, (answer) => {
      if (answer.card !== undefined) {
        const { name, unlisted = false, friendsOnly = false } = answer.card;
        this.#card = { name, unlisted, friendsOnly };
      }
      this.#update(answer.contacts.map(knownOf));
    });
    const lost = [...this.#known].filter(([, { changed }]) => changed === DOUBTED);
    for (const [user] of lost) this.#known.delete(user);
    if (lost.length > 0) this.#update([]);
    this.#since = latest;
    this.#keep();
  }

  #keep(): void {
    const kept: Kept = { since: hlcText(this.#since), card: this.#card, known: [...this.#known.values()] };
    void this.#store?.keepList("contacts", JSON.stringify(kept));
  }

  /** An answer can be older than a push. */
  #update(contacts: readonly Known[]): void {
    for (const one of contacts) {
      const known = this.#known.get(one.shown.user);
      if (known === undefined || known.changed < one.changed) this.#known.set(one.shown.user, one);
    }
    this.#list = [...this.#known.values()].map((known) => current(known, this.#now()))
      .filter(({ relation, blocked, remark, invitations }) => relation !== "none" || blocked || remark !== "" || invitations.length > 0);
    this.emit("change", this.#list);
  }
}
