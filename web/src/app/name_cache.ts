/** The names, pictures and statuses of users, read once and kept for visits without a connection. */
import { t } from "./preferences.ts";
import { userIdBytes, userIdText, type Details, type Face, type Folkmoot, type Welcome } from "./sdk.ts";

const KEPT_MOST = 2_000;
/** People whom the page remembers. It forgets those whose faces came first. */
const KNOWN_MOST = 10_000;
/** Time in which questions for several names are put into one request, in milliseconds. */
const GATHER_MS = 50;
/** In a large group, the face of a sender comes by itself, at most this much later than the message. */
const LATE_MS = 2_000;
/** What no server reports is read again after this time, if it is on screen. */
const FRESH_MS = 300_000;
/**
 * A server pushes the changes of a face for an hour. So faces count in the period in which they came and in the next one,
 * and are then read together. Each page has its own period, so that the viewers of a group do not ask at once.
 */
const PERIOD_MS = 1_200_000 + Math.random() * 300_000;
/** Pushes are lost while there is no connection. A new one reads the faces again that are older than this. */
const TRUSTED_MS = 3_600_000;
/** Pushed faces can come with each message. The browser stores them once in this time. */
const SAVE_MS = 30_000;

type Extras = { readonly [Key in "picture" | "status" | "hidesReceipts" | "disabled" | "erased" | "kind" | "until" | "quietTime"]?: Details[Key] | undefined };

/** Bots and the system have pictures with letters too, but no user id. */
function isUser(id: string): boolean {
  try {
    return userIdBytes(id).length > 0;
  } catch {
    return false;
  }
}

export class NameCache {
  readonly #client: Folkmoot;
  #key: string | undefined;
  #names = new Map<string, string>();
  #extras = new Map<string, Extras>();
  /** When the details of each user were last asked for, in this connection. */
  #asked = new Map<string, number>();
  /** When the face of each user last came, alone or with the details. The latest one is last. */
  #faces = new Map<string, number>();
  /** Until when the faces of these senders may still come. */
  #expected = new Map<string, number>();
  /** Whom the next request reads, and what the page needs of each. */
  #wanted = new Map<string, "face" | "details">();
  /** Who is on screen with a face that is still expected. */
  #late = new Set<string>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #lateTimer: ReturnType<typeof setTimeout> | undefined;
  #saveTimer: ReturnType<typeof setTimeout> | undefined;
  #listeners = new Set<() => void>();
  /** Changes with the names. */
  version = 0;
  #me: string | undefined;
  #connectedAt = 0;

  /** Without a `key`, the browser keeps nothing. */
  constructor(client: Folkmoot, key: string | undefined) {
    this.#client = client;
    this.#key = key && `names in ${key}`;
    try {
      const { me, names, extras } = JSON.parse((this.#key && localStorage.getItem(this.#key)) ?? "{}") as {
        me?: string; names?: [string, string][]; extras?: [string, Extras][];
      };
      this.#me = me;
      this.#names = new Map(names ?? []);
      this.#extras = new Map(extras ?? []);
    } catch {
      // The browser keeps nothing, or something else.
    }
    if (client.welcome !== undefined) this.#connected(client.welcome);
    client.on("welcome", (welcome) => this.#connected(welcome));
    client.on("faces", (faces) => this.#pushed(faces));
    client.on("away", (isAway) => isAway || void this.renewOwn());
    client.people.contacts.on("change", () => this.#tell()); // remarks may have changed
  }

  get me(): string | undefined {
    return this.#me;
  }

  /**
   * The name of a user, or the one that only this user sees. If it is not known yet, the names change later. With
   * `isInLargeGroup`, it is read again only rarely, and not for a new connection: the server pushes a new one.
   */
  get(user: string, isInLargeGroup = false): string | undefined {
    const now = Date.now();
    const isPushed = isInLargeGroup && this.#client.people.hasFaces;
    const withinMs = isPushed ? PERIOD_MS + (now % PERIOD_MS) : Math.min(FRESH_MS, now - this.#connectedAt);
    this.wantFace(user, user === this.#me ? Infinity : withinMs);
    return this.shown(user);
  }

  /** As `get`, without a request. */
  shown(user: string): string | undefined {
    if (this.isErased(user)) return t.deletedPerson;
    return this.#client.people.contacts.get(user).remark || this.known(user);
  }

  /** The id of a user's picture. It is read again together with the name. */
  picture(user: string): string | undefined {
    this.wantFace(user);
    return this.#extras.get(user)?.picture;
  }

  /** Reads the name and the picture of a user, unless they have come within this time, or are about to. */
  wantFace(user: string, withinMs = Infinity): void {
    // The client can be older than this cache.
    const early = this.#names.has(user) ? undefined : this.#client.people.face(user);
    if (early !== undefined) this.#take(user, early);
    if (Date.now() - (this.#faces.get(user) ?? -Infinity) < withinMs) return;
    if ((this.#expected.get(user) ?? 0) <= Date.now()) return this.#want(user, "face");
    this.#late.add(user);
    this.#lateTimer ??= setTimeout(() => this.#wantLate(), LATE_MS);
  }

  /** These users have written in a large group, so their faces need no request. */
  expect(senders: readonly string[]): void {
    const now = Date.now();
    for (const [user, until] of this.#expected) if (until <= now) this.#expected.delete(user);
    for (const user of senders) {
      if (this.#faces.has(user)) this.#renew(user);
      else if (!this.#expected.has(user)) this.#expected.set(user, now + LATE_MS);
    }
  }

  /** All details of a user. They need a request, so use them only where they show. The names change with the answer. */
  extras(user: string): Extras {
    this.#want(user);
    return this.#extras.get(user) ?? {};
  }

  /** Whether a user is disabled, as far as it is known. `asks`: the names change when the server has told. */
  isDisabled(user: string, asks = true): boolean {
    return (asks ? this.extras(user) : this.#extras.get(user))?.disabled === true;
  }

  /** Whether a user's account is deleted, as far as it is known. */
  isErased(user: string): boolean {
    return this.#extras.get(user)?.erased === true;
  }

  /** Whether this user shows receipts, and therefore sees those of others. */
  get hasReceipts(): boolean {
    return this.#own.hidesReceipts !== true;
  }

  get quietTime(): Details["quietTime"] {
    return this.#own.quietTime;
  }

  /** They come once with each connection. */
  get #own(): Extras {
    const me = this.#me ?? "";
    if (!this.#asked.has(me)) this.#want(me);
    return this.#extras.get(me) ?? {};
  }

  /** Resolves when the details of this user are recent, or cannot be read: another device may have changed them. */
  async renewOwn(): Promise<void> {
    if (this.#me !== undefined && !this.#isAsked(this.#me)) await this.#ask([this.#me]);
  }

  /** Reads a user again now. */
  refresh(user: string): void {
    this.#asked.delete(user);
    this.#want(user);
  }

  /** Shows what this user has changed: the server that answers next may not have it yet. */
  setOwn(changed: Extras): void {
    const me = this.#me ?? "";
    this.#extras.set(me, { ...this.#extras.get(me), ...changed });
    this.#changed();
  }

  /** The name that everybody sees, if it is here: for messages, and for people who are not on screen. */
  known(user: string): string | undefined {
    return this.#names.get(user) || undefined;
  }

  set(user: string, name: string): void {
    this.#names.set(user, name);
    this.#changed();
  }

  on(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  forget(): void {
    for (const timer of [this.#timer, this.#lateTimer, this.#saveTimer]) clearTimeout(timer);
    this.#listeners.clear();
    try {
      if (this.#key !== undefined) localStorage.removeItem(this.#key);
    } catch {
      // Then there is nothing to forget.
    }
    this.#key = undefined; // an answer can still be on its way
  }

  #connected({ user }: Welcome): void {
    if (user.length > 0) this.#me = userIdText(user);
    this.#connectedAt = Date.now();
    this.#asked.clear();
    for (const [one, time] of this.#faces) if (Date.now() - time > TRUSTED_MS) this.#faces.delete(one);
    const { own } = this.#client.people;
    if (own !== undefined && this.#me !== undefined) {
      this.#asked.set(this.#me, Date.now());
      this.#takeDetails(this.#me, own);
    }
    this.#changed();
  }

  #pushed(faces: ReadonlyMap<string, Face>): void {
    // A busy page can miss a face that already waits in its connection.
    for (const user of faces.keys()) if (this.#wanted.get(user) === "face") this.#wanted.delete(user);
    const changed = [...faces].filter(([user, face]) => this.#take(user, face));
    if (changed.length === 0) return;
    // The name of a deleted account must leave the device at once.
    if (changed.some(([, { erased }]) => erased)) this.#save();
    else this.#saveTimer ??= setTimeout(() => this.#save(), SAVE_MS);
    this.#tell();
  }

  /** Returns whether the face has changed. */
  #take(user: string, { name, picture, erased }: Face): boolean {
    const before = this.#extras.get(user);
    const isSame = this.#names.get(user) === name && before?.picture === picture && !before?.erased === !erased;
    this.#names.delete(user); // the browser keeps the last ones
    this.#names.set(user, name);
    this.#extras.set(user, erased ? { erased: true } : { ...before, picture, erased: undefined });
    this.#renew(user);
    return !isSame;
  }

  #takeDetails(user: string, { name, data: _, ...extras }: Details): void {
    this.#take(user, { name, ...extras });
    this.#extras.set(user, extras);
  }

  #renew(user: string): void {
    this.#faces.delete(user);
    this.#faces.set(user, Date.now());
    for (const oldest of this.#faces.keys()) {
      if (this.#faces.size <= KNOWN_MOST) break;
      if (oldest !== this.#me) for (const map of [this.#faces, this.#names, this.#extras, this.#asked]) map.delete(oldest);
    }
  }

  #isAsked(user: string): boolean {
    return Date.now() - (this.#asked.get(user) ?? 0) < FRESH_MS;
  }

  #want(user: string, what: "face" | "details" = "details"): void {
    if (this.#isAsked(user) || this.#wanted.get(user) === "details" || !isUser(user)) return;
    this.#wanted.set(user, what);
    this.#timer ??= setTimeout(() => {
      const users = [...this.#wanted.keys()];
      this.#timer = undefined;
      this.#wanted.clear();
      if (users.length > 0) void this.#ask(users);
    }, GATHER_MS);
  }

  /** Asks for the faces that have not come in their time, in one request. The others wait for the next turn. */
  #wantLate(): void {
    const users = [...this.#late];
    this.#lateTimer = undefined;
    this.#late.clear();
    for (const user of users) {
      // The SDK does not report a face that it has had before.
      const again = this.#faces.has(user) ? undefined : this.#client.people.face(user);
      if (again === undefined) this.wantFace(user);
      else this.#pushed(new Map([[user, again]]));
    }
  }

  async #ask(users: readonly string[]): Promise<void> {
    if (this.#client.state !== "online") return; // after `welcome`, the page asks for what it still lacks
    for (const user of users) this.#asked.set(user, Date.now());
    try {
      for (const [user, details] of await this.#client.people.details(users)) this.#takeDetails(user, details);
      this.#changed();
    } catch {
      for (const user of users) this.#asked.delete(user);
    }
  }

  #changed(): void {
    this.#save();
    this.#tell();
  }

  #save(): void {
    clearTimeout(this.#saveTimer);
    this.#saveTimer = undefined;
    if (this.#key === undefined) return;
    try {
      const names = [...this.#names].filter(([user], at, all) => user === this.#me || at >= all.length - KEPT_MOST);
      const kept = new Set(names.map(([user]) => user));
      const extras = [...this.#extras].filter(([user, { picture, status, hidesReceipts, disabled, erased, kind, quietTime }]) => kept.has(user) && (picture || status || hidesReceipts || disabled || erased || kind === "guest" || quietTime));
      localStorage.setItem(this.#key, JSON.stringify({ me: this.#me, names, extras }));
    } catch {
      // There is no space: the names are read again next time.
    }
  }

  #tell(): void {
    this.version++;
    for (const listener of this.#listeners) listener();
  }
}
