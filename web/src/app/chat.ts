/** The connected user: the client with its store, the groups that are open, and the names of people. */
import { createContext, useContext } from "react";
import { remember, renewed, SignInNeeded, type Account, type Config } from "./account.ts";
import type { Draft } from "./composer/drafts.ts";
import { useEvents } from "./hooks.ts";
import { LocalValues } from "./local_values.ts";
import { Previews } from "./media/pictures.ts";
import { Uploads } from "./media/uploads.ts";
import { NameCache } from "./name_cache.ts";
import { endNotifications } from "./push_subscription.ts";
import { BrowserStore, Folkmoot, type ConnectOptions, type Conversation, type Group } from "./sdk.ts";
import type { ThreadMarks } from "./timeline/unread.ts";

/** Groups that stay open after the user has left them, so that they show at once the next time. */
const OPEN_GROUPS = 12;
/** Time until the next attempt to tell others the name of this user. */
const INTRODUCE_MS = 3_000;
/** Longest time that a command waits for its group. */
const READY_MS = 10_000;
/** The user's list of groups can be on another node, which learns of a departure this much later. */
const LIST_LAG_MS = 3_000;
/** Entries in memory for each group: enough to scroll far back. */
const MAX_ENTRIES = 200_000;

export class Chat {
  readonly config: Config;
  readonly store: BrowserStore;
  readonly client: Folkmoot;
  readonly names: NameCache;
  readonly previews: Previews;
  readonly uploads: Uploads;
  /** By `draftKey`. */
  readonly drafts: LocalValues<Draft>;
  /** By the id of the group. */
  readonly threadMarks: LocalValues<ThreadMarks>;
  /** The values of `useTyped`. */
  readonly typed = new Map<string, unknown>();
  /** The groups that the user has left on this page, until they have left the list too. */
  readonly leaving = new Set<string>();
  #account: Account;
  #isSignedOut = false;
  /** The ids of open groups; the last one is the latest. */
  #open: string[] = [];
  #shown: string | undefined;
  /** The user has to sign in again, because the token has ended. */
  signInNeeded = false;
  onSignInNeeded: () => void = () => {};
  /** The user has sent a message from this page. */
  onSent: () => void = () => {};

  /** Whether this page comes from a node, which also has the files of messages and the emoji. */
  readonly hasFiles: boolean;

  /** `connect` replaces some options of the client: for pages that do not come from the user's node. */
  constructor(account: Account, config: Config, connect?: Partial<ConnectOptions>) {
    this.#account = account;
    this.config = config;
    this.hasFiles = connect === undefined;
    const { subject, generation = 0 } = account;
    this.store = new BrowserStore({ name: `folkmoot of ${subject}${generation === 0 ? "" : ` ${generation}`}` });
    const isPlain = location.protocol === "http:";
    const here = new URL("v1/ws", document.baseURI).href.replace(/^http/, "ws");
    this.client = Folkmoot.connect({
      // Without TLS, the app is on the same machine as its node. Otherwise another node may be nearer.
      ...(isPlain ? { urls: [here], carriers: ["websocket"] } : { cluster: (edge) => (edge === undefined ? here : `wss://${edge.address}/v1/ws`) }),
      token: () => this.#token(),
      store: this.store,
      maxEntries: MAX_ENTRIES,
      client: "folkmoot-app/0.1.0",
      ...connect,
    });
    this.names = new NameCache(this.client, this.store.name);
    this.drafts = new LocalValues(`drafts in ${this.store.name}`);
    this.threadMarks = new LocalValues(`threads in ${this.store.name}`);
    this.previews = new Previews(this.store.name);
    this.uploads = new Uploads(this.store.name, (id) => this.open(id));
    void this.uploads.restore();
    this.client.on("error", ({ code }) => {
      // The server refused the token. It may have other keys now.
      if (code >= 200 && code < 300) this.#account = { ...this.#account, token: undefined };
    });
    this.client.on("welcome", () => void this.uploads.restore()); // another tab may have been closed
    if (config.signIn?.by === "name") this.client.on("welcome", () => void this.#introduce());
  }

  /** Others see the name with which the user has signed in, until they choose another one. */
  async #introduce(): Promise<void> {
    const { me, subject, client } = this;
    if (me === undefined) return;
    try {
      const known = (await client.people.get([me])).get(me);
      if (known !== "") return;
      await client.people.setCard({ name: subject });
      this.names.set(me, subject);
    } catch {
      // A new cluster does not know names yet, or the connection has ended: try again.
      setTimeout(() => client.state === "online" && void this.#introduce(), INTRODUCE_MS);
    }
  }

  get account(): Account {
    return this.#account;
  }

  /** The user's id in the application. */
  get subject(): string {
    return this.#account.subject;
  }

  /** The user's id in this cluster; undefined before the first connection. */
  get me(): string | undefined {
    return this.names.me;
  }

  async #token(): Promise<string> {
    try {
      this.#account = await renewed(this.#account, this.config.signIn);
    } catch (error) {
      if (error instanceof SignInNeeded && !this.signInNeeded) {
        this.signInNeeded = true;
        this.onSignInNeeded();
      }
      throw error;
    }
    this.signInNeeded = false;
    if (!this.#isSignedOut) remember(this.#account);
    return this.#account.token ?? "";
  }

  /** Opens the group that the user looks at. */
  show(id: string): Group {
    this.#shown = id;
    return this.open(id);
  }

  /** Opens a group, and closes the one that was not used for the longest time. */
  open(id: string): Group {
    const isNew = !this.#open.includes(id);
    this.#open = [...this.#open.filter((one) => one !== id), id];
    const group = this.client.group(id);
    if (isNew) group.view.on("change", (changes) => {
      for (const change of changes) {
        if (change.kind === "recalled") void this.previews.drop(group.entries.find(({ seq }) => seq === change.seq)?.attachments ?? []);
      }
    });
    if (isNew) group.on("error", () => this.#checkListed(id)); // the user may have been removed
    if (this.#open.length > OPEN_GROUPS) {
      // A group with unsent messages still has work to do.
      const old = this.#open.find((one) => one !== id && one !== this.#shown && this.client.group(one).outgoing.length === 0);
      if (old !== undefined) this.close(old);
    }
    return group;
  }

  /** Opens a group, and waits until the server knows: commands need that. */
  async ready(id: string): Promise<Group> {
    const group = this.open(id);
    if (group.readTo !== undefined || this.client.state !== "online") return group;
    await new Promise<void>((resolve) => {
      const end = group.on("cursors", () => group.readTo !== undefined && done());
      const timer = setTimeout(() => done(), READY_MS);
      const done = (): void => {
        end();
        clearTimeout(timer);
        resolve();
      };
    });
    return group;
  }

  close(id: string): void {
    this.#open = this.#open.filter((one) => one !== id);
    this.client.closeGroup(id);
  }

  async leave(id: string): Promise<void> {
    this.leaving.add(id);
    try {
      await this.client.leaveGroup(id);
    } catch (error) {
      this.leaving.delete(id);
      throw error;
    }
    this.#checkListed(id);
  }

  /** Asks whether a group is still in the user's list. */
  #checkListed(id: string): void {
    this.client.conversations.touch(id);
    setTimeout(() => this.client.conversations.touch(id), LIST_LAG_MS);
  }

  /** Forgets the user on this device, with everything that the browser has stored for them. */
  async signOut(): Promise<void> {
    this.#isSignedOut = true;
    remember(undefined);
    await endNotifications(this.client);
    const uploads = this.uploads.close();
    this.client.close();
    this.store.close();
    this.names.forget();
    this.drafts.forget();
    this.threadMarks.forget();
    await Promise.all([uploads, deleteDatabase(this.store.name), this.previews.forget()]);
  }

  /** The server was set up anew, so what the store has belongs to nobody. */
  async startAfresh(): Promise<void> {
    const { subject, token, expiresAt, generation = 0 } = this.#account;
    await this.signOut();
    remember({ subject, token, expiresAt, generation: generation + 1 });
  }
}

function deleteDatabase(name: string): Promise<void> {
  return new Promise((resolve) => {
    const request = indexedDB.deleteDatabase(name);
    request.onsuccess = request.onerror = request.onblocked = () => resolve();
  });
}

const Context = createContext<Chat | undefined>(undefined);
export const ChatProvider = Context.Provider;

export function useChat(): Chat {
  const chat = useContext(Context);
  if (chat === undefined) throw new Error("this component needs a signed-in user");
  return chat;
}

export function useConversations(): readonly Conversation[] {
  const { client } = useChat();
  useEvents(client.conversations, "change");
  return client.conversations.list;
}

export function useConversation(group: string): Conversation | undefined {
  return useConversations().find((one) => one.group === group);
}
