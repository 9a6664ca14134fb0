/** Who is online: one state for each person, merged from all groups and lists that report presence. */
import { Emitter, type Folkmoot, type Group } from "./sdk.ts";

/** Watched users, by the group in which they are watched. The key `undefined` stands for friends and colleagues. */
type Watched = ReadonlyMap<Group | undefined, readonly string[]>;

export class Online extends Emitter<{ change: undefined }> {
  readonly #client: Folkmoot;
  /** Whom each part of the page watches, and where. */
  readonly #parts = new Map<string, Watched>();
  #users: ReadonlySet<string> = new Set();

  constructor(client: Folkmoot) {
    super();
    this.#client = client;
    client.people.contacts.on("change", () => this.changed());
  }

  /** Recomputes who is online. Call it when somebody has come or gone. */
  changed(): void {
    const groups = [...this.#parts.values()].flatMap((watched) => [...watched.keys()]);
    const inGroups = groups.flatMap((group) => [...(group?.presence.people.keys() ?? [])]);
    const users = new Set([...this.#client.people.contacts.online, ...inGroups]);
    if (users.size === this.#users.size && [...users].every((user) => this.#users.has(user))) return;
    this.#users = users;
    this.emit("change", undefined);
  }

  has(user: string | undefined): boolean {
    return this.#users.has(user ?? "");
  }

  /** Replaces the people whom this part of the page watches. The servers allow 500 for all parts together. */
  watch(part: string, watched: Watched): void {
    const places = new Set([...(this.#parts.get(part)?.keys() ?? []), ...watched.keys()]);
    if (watched.size === 0) this.#parts.delete(part);
    else this.#parts.set(part, watched);
    for (const group of places) {
      const users = [...this.#parts.values()].flatMap((one) => one.get(group) ?? []);
      (group?.presence ?? this.#client.people).watch(new Set(users));
    }
    this.changed();
  }
}
