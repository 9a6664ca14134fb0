/** The names of users, read once and kept for visits without a connection. */
import { useSyncExternalStore } from "react";
import { useChat } from "./chat.ts";
import { t } from "./preferences.ts";
import { userIdText, type Folkmoot, type Group, type Member } from "./sdk.ts";

const KEPT_MOST = 2_000;
/** In larger groups, a search knows only the nicks, and the names that were on screen. */
const ASKED_MEMBERS_MOST = 500;
/** Time in which questions for several names are put into one request, in milliseconds. */
const GATHER_MS = 50;

export class Names {
  readonly #client: Folkmoot;
  readonly #key: string;
  #names = new Map<string, string>();
  #asked = new Set<string>();
  #wanted = new Set<string>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #listeners = new Set<() => void>();
  /** Changes with the names. */
  version = 0;
  #me: string | undefined;

  constructor(client: Folkmoot, key: string) {
    this.#client = client;
    this.#key = `names in ${key}`;
    try {
      const { me, names } = JSON.parse(localStorage.getItem(this.#key) ?? "{}") as { me?: string; names?: [string, string][] };
      this.#me = me;
      this.#names = new Map(names ?? []);
    } catch {
      // The browser keeps nothing, or something else.
    }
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
    if (user !== "" && !this.#asked.has(user)) {
      this.#wanted.add(user);
      this.#timer ??= setTimeout(() => void this.#ask(), GATHER_MS);
    }
    return this.#client.people.contacts.get(user).remark || this.#names.get(user) || undefined;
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
      localStorage.removeItem(this.#key);
    } catch {
      // Then there is nothing to forget.
    }
  }

  async #ask(): Promise<void> {
    this.#timer = undefined;
    if (this.#client.state !== "online") return; // `welcome` makes everybody ask again
    const users = [...this.#wanted];
    this.#wanted.clear();
    for (const user of users) this.#asked.add(user);
    try {
      for (const [user, name] of await this.#client.people.get(users)) this.#names.set(user, name);
      this.#changed();
    } catch {
      for (const user of users) this.#asked.delete(user);
    }
  }

  #changed(): void {
    try {
      const names = [...this.#names].slice(-KEPT_MOST);
      localStorage.setItem(this.#key, JSON.stringify({ me: this.#me, names }));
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

/** The name of a user, as soon as it is known. */
export function useName(user: string | undefined): string | undefined {
  const { names } = useChat();
  return useSyncExternalStore((changed) => names.on(changed), () => (user === undefined ? undefined : names.get(user)));
}

/** All names, again after each change. */
export function useNames(): Names {
  const { names } = useChat();
  useSyncExternalStore((changed) => names.on(changed), () => names.version);
  return names;
}

/** Returns a function for the names of users in a group: the one that they have chosen, or the nick in the group. */
export function useNamesIn(group: Group): (user: string, nick?: string) => string {
  const names = useNames();
  return (user, nick = "") => names.get(user) || nick || group.members.get(user)?.nick || t.unknownPerson;
}

/** Programs have no user id, and can choose any name: also that of a member. */
export const withBotLabel = (sender: string, name: string): string => (sender === "" && name !== "" ? `${name} (${t.bot})` : name);

/** Returns a function for the name of a message's sender, where it stands in a line of text. */
export function useSenderNames(group: Group): (message: { readonly sender: string; readonly nick: string }) => string {
  const nameOf = useNamesIn(group);
  return ({ sender, nick }) => withBotLabel(sender, nameOf(sender, nick));
}

/** Returns a function for all names by which the user may look for a member. */
export function useAllNames(group: Group): (member: Member) => string[] {
  const names = useNames();
  const asksAll = group.members.size <= ASKED_MEMBERS_MOST;
  return ({ user, nick }) => [nick, names.known(user), asksAll ? names.get(user) : undefined].filter((name) => name !== undefined);
}

/** The id of the connected user. */
export function useMe(): string | undefined {
  const { names } = useChat();
  return useSyncExternalStore((changed) => names.on(changed), () => names.me);
}
