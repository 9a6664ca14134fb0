/** The names, pictures and statuses of users, read once and kept for visits without a connection. */
import { t } from "./preferences.ts";
import { Code, userIdBytes, userIdText, type Details, type Folkmoot, type FolkmootError } from "./sdk.ts";

const KEPT_MOST = 2_000;
/** Time in which questions for several names are put into one request, in milliseconds. */
const GATHER_MS = 50;
/** No server reports a new picture or status, so those on screen are read again after this time. */
const FRESH_MS = 300_000;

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
  readonly #key: string | undefined;
  #names = new Map<string, string>();
  #extras = new Map<string, Extras>();
  /** When each user was last asked for. */
  #asked = new Map<string, number>();
  #wanted = new Set<string>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #listeners = new Set<() => void>();
  /** Changes with the names. */
  version = 0;
  #me: string | undefined;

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
    if (client.welcome?.user.length) this.#me = userIdText(client.welcome.user);
    client.on("welcome", ({ user }) => {
      if (user.length > 0) this.#me = userIdText(user);
      this.#asked.clear(); // names may have changed
      this.#changed();
    });
    client.people.contacts.on("change", () => this.#tell()); // remarks may have changed
  }

  get me(): string | undefined {
    return this.#me;
  }

  /** The name of a user, or the one that only this user sees. If it is not known yet, the names change later. */
  get(user: string): string | undefined {
    this.#want(user);
    if (this.isErased(user)) return t.deletedPerson;
    return this.#client.people.contacts.get(user).remark || this.#names.get(user) || undefined;
  }

  /** The picture and the status of a user. If they are not known yet, the names change later. */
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
    return this.extras(this.#me ?? "").hidesReceipts !== true;
  }

  get quietTime(): Details["quietTime"] {
    return this.extras(this.#me ?? "").quietTime;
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
    clearTimeout(this.#timer);
    this.#listeners.clear();
    try {
      if (this.#key !== undefined) localStorage.removeItem(this.#key);
    } catch {
      // Then there is nothing to forget.
    }
  }

  #want(user: string): void {
    if (Date.now() - (this.#asked.get(user) ?? 0) < FRESH_MS || this.#wanted.has(user) || !isUser(user)) return;
    this.#wanted.add(user);
    this.#timer ??= setTimeout(() => void this.#ask(), GATHER_MS);
  }

  async #read(users: readonly string[]): Promise<void> {
    const { people } = this.#client;
    try {
      for (const [user, { name, data: _, ...extras }] of await people.details(users)) {
        this.#names.set(user, name);
        this.#extras.set(user, extras);
      }
    } catch (error) {
      if ((error as FolkmootError).code !== Code.UnknownRequest) throw error;
      // An older server knows only names.
      for (const [user, name] of await people.get(users)) this.#names.set(user, name);
    }
  }

  async #ask(): Promise<void> {
    this.#timer = undefined;
    const users = [...this.#wanted];
    this.#wanted.clear();
    if (this.#client.state !== "online") return; // `welcome` makes everybody ask again
    for (const user of users) this.#asked.set(user, Date.now());
    try {
      await this.#read(users);
      this.#changed();
    } catch {
      for (const user of users) this.#asked.delete(user);
    }
  }

  #changed(): void {
    try {
      const names = [...this.#names].slice(-KEPT_MOST);
      const extras = [...this.#extras].filter(([, { picture, status, hidesReceipts, disabled, kind, quietTime }]) => picture || status || hidesReceipts || disabled || kind === "guest" || quietTime).slice(-KEPT_MOST);
      if (this.#key !== undefined) localStorage.setItem(this.#key, JSON.stringify({ me: this.#me, names, extras }));
    } catch {
      // There is no space: the names are read again next time.
    }
    this.#tell();
  }

  #tell(): void {
    this.version++;
    for (const listener of this.#listeners) listener();
  }
}
