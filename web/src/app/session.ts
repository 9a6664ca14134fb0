/** The signed-in user of the app: their tokens, their store, and the chat that uses both. */
import { createContext, useContext } from "react";
import { OtherClusterError } from "../../../client-sdk/web/src/store/owner.ts";
import { forgetInTab, LOST_UNSENT, read, remember, rememberStore, renewed, SessionEnded, SignInNeeded, storeName, write, type Account, type Config, type Ending } from "./account.ts";
import { call, deletedUser } from "./accounts/api.ts";
import { endSession } from "./accounts/cookie.ts";
import { encryptStore, forgetAccountKey, forgetEncryption, keepAccountKey } from "./accounts/encrypted_store.ts";
import { type Chat } from "./chat.ts";
import { openChat } from "./open_chat.ts";
import { forgetEmoji } from "./composer/emoji_store.ts";
import { deviceName } from "./encryption/device_name.ts";
import { endNotifications } from "./push_subscription.ts";
import { BrowserStore, Code, Folkmoot } from "./sdk.ts";
import { deleteSetAside, nextGeneration } from "./set_aside.ts";

/** Time until the next attempt to tell others the name of this user. */
const INTRODUCE_MS = 3_000;
/** Entries in memory for each group: enough to scroll far back. */
const MAX_ENTRIES = 200_000;

/** Time that the deletion of an account with a role gets after the disabling with which it begins. */
const DELETION_FOLLOWS_MS = 2_000;

/** After these answers, the deletion of the account has certainly not begun. */
const DELETION_REFUSED = ["wrong_password", "sign_in_again", "last_owner", "too_many_requests"];

/** When the latest session with a store has started, until a sign-out. The name of the store follows. */
const STARTED = "started ";

/** What a tab that has forgotten the user tells their other tabs. */
interface Farewell {
  readonly ending: Ending;
  readonly at: number;
  readonly keepsUnsent?: boolean;
  /** Whether that tab encrypts what stays in the store. */
  readonly encrypts?: boolean;
}

export class Session {
  readonly config: Config;
  readonly store: BrowserStore;
  readonly chat: Chat;
  #account: Account;
  #accountKey: string | undefined;
  #isSignedOut = false;
  /** What became of the user's last request to delete the account; undefined if it was refused. */
  #deletion: Promise<Ending | undefined> | undefined;
  readonly #onEnded: (ending: Ending) => void;
  readonly #tabs: BroadcastChannel;
  /** The user has to sign in again, because the token has ended. */
  signInNeeded = false;
  /** Lets the user end the keys of this device, and resolves with whether they still want to leave. The page sets it. */
  leaveKeys: () => Promise<boolean> = async () => true;

  /** Calls `onEnded` when the server or another tab has ended the session. The device then forgets the user. */
  constructor(account: Account, config: Config, onEnded: (ending: Ending) => void) {
    this.#onEnded = onEnded;
    this.#account = account;
    this.config = config;
    write(LOST_UNSENT, undefined);
    const { subject, profile } = account;
    this.store = new BrowserStore({ name: storeName(account), isPersonal: true });
    write(STARTED + this.store.name, Date.now());
    this.#accountKey = keepAccountKey(this.store.name, account.unsentKey);
    this.#tabs = new BroadcastChannel(`sign-out of ${this.store.name}`);
    this.#tabs.onmessage = ({ data }: MessageEvent<Farewell>) =>
      // A frozen tab hears of it late, when the store may belong to a newer session of the user.
      (read<number>(STARTED + this.store.name) ?? 0) > data.at ? location.reload() : this.#end(data.ending, data);
    const isPlain = location.protocol === "http:";
    const here = new URL("v1/ws", document.baseURI).href.replace(/^http/, "ws");
    const client = Folkmoot.connect({
      // Without TLS, the app is on the same machine as its node. Otherwise another node may be nearer.
      ...(isPlain ? { urls: [here], carriers: ["websocket"] } : { cluster: (edge) => (edge === undefined ? here : `wss://${edge.address}/v1/ws`) }),
      token: () => this.#token(),
      user: subject,
      store: this.store,
      maxEntries: MAX_ENTRIES,
      client: "folkmoot-app/0.1.0",
      // Other pages have no WebCrypto. Strict modes of browsers turn WebAssembly off.
      ...(isSecureContext && "WebAssembly" in globalThis && { encryption: () => import("../../../client-sdk/web/src/encryption/module.ts"), deviceName: deviceName(navigator.userAgent) }),
    });
    this.chat = openChat(client, { subject: profile?.name ?? subject, keptAs: this.store.name });
    client.on("error", ({ code }) => {
      if (code < 200 || code >= 300) return;
      // The server refused the token. It may have other keys now.
      this.#account = { ...this.#account, token: undefined };
      if (profile !== undefined && code === Code.UserDisabled) void this.#endDisabled();
    });
    if (config.signIn?.by === "name" && profile === undefined) client.on("welcome", () => void this.#introduce());
  }

  get account(): Account {
    return this.#account;
  }

  /** Others see the name with which the user has signed in, until they choose another one. */
  async #introduce(): Promise<void> {
    const { me, subject, client, names } = this.chat;
    if (me === undefined) return;
    try {
      const known = client.people.own?.name || (await client.people.get([me])).get(me);
      if (known !== "") return;
      await client.people.setCard({ name: subject });
      names.set(me, subject);
    } catch {
      // A new cluster does not know names yet, or the connection has ended: try again.
      setTimeout(() => client.state === "online" && void this.#introduce(), INTRODUCE_MS);
    }
  }

  async #token(): Promise<string> {
    try {
      this.#account = await renewed(this.#account, this.config.signIn);
    } catch (error) {
      if (error instanceof SignInNeeded) this.signInNeeded = true;
      if (error instanceof SessionEnded) this.#end(error.ending);
      throw error;
    }
    this.signInNeeded = false;
    this.chat.mayInviteAccounts = this.#account.profile?.mayInviteAccounts === true;
    this.chat.moderates = ["owner", "moderator"].includes(this.#account.profile?.role ?? "");
    if (!this.#isSignedOut) {
      remember(this.#account);
      this.#accountKey = keepAccountKey(this.store.name, this.#account.unsentKey);
    }
    return this.#account.token ?? "";
  }

  /** The connection of a deleted account ends like that of a disabled one. Only the second may return, and keeps its keys. */
  async #endDisabled(): Promise<void> {
    const { subject, profile } = this.#account;
    if (profile?.role) await new Promise((resolve) => setTimeout(resolve, DELETION_FOLLOWS_MS));
    this.#end((await deletedUser()) === subject ? "deleted" : "disabled");
  }

  #end(ending: Ending, farewell?: Farewell): void {
    if (this.#isSignedOut) return;
    // After a new password, or once the server has its data back, the same person signs in again.
    const keepsUnsent = this.#deletion === undefined && (farewell === undefined ? ["new password", "new server"].includes(ending) : farewell.keepsUnsent === true);
    const { admission, client } = this.chat;
    const { until } = admission.get("own") ?? {};
    const hasUnsent = client.conversations.list.some(({ unsent }) => unsent);
    if (hasUnsent && !keepsUnsent && ending !== "deleted" && this.#deletion === undefined) write(LOST_UNSENT, true);
    // Somebody may have ended the session because the device is lost.
    const forgotten = farewell === undefined ? this.forget(ending, ending !== "deleted", keepsUnsent) : this.#follow(keepsUnsent, farewell.encrypts === true);
    void forgotten.then(() => ending === "replaced" && location.reload());
    const why = ending === "disabled" && until !== undefined ? "expired" : ending;
    if (this.#deletion === undefined) return this.#onEnded(why);
    // A deletion can close the connection before it answers.
    void this.#deletion.then((outcome) => this.#onEnded(outcome ?? why));
  }

  /** Erases the account at the server, and then on this device. Rejects with a `Refusal`. */
  async deleteAccount(password: string | undefined): Promise<void> {
    const answer = call("sign-in/delete-account", { password });
    this.#deletion = answer.then(() => "deleted", ({ name }: Error) => (DELETION_REFUSED.includes(name) ? undefined : "maybe deleted"));
    await answer;
    if (this.#isSignedOut) await this.#deleteStore(); // the end of the session was first, and has kept the keys
    this.#end("deleted");
    void endSession(); // the console has a cookie of its own
  }

  /** Ends the keys of this device, forgets the user, ends their session at the server and at their provider, and leaves the page. */
  async signOut(): Promise<void> {
    if (!(await this.leaveKeys())) return;
    this.#isSignedOut = true;
    const [next] = await Promise.all([this.#account.profile && endSession(), this.forget()]);
    location.replace(next ?? location.pathname);
  }

  /**
   * Forgets the user in all tabs, with everything that the browser has stored for them. With `sparesKeys`, their keys stay
   * for their next sign-in: no device can know that another one still has them, or that the user has the recovery key.
   * With `keepsUnsent`, so do their unsent messages and drafts. What stays is encrypted until that sign-in.
   */
  async forget(ending: Ending = "signed out", sparesKeys = false, keepsUnsent = false): Promise<void> {
    const keepsKeys = sparesKeys && (this.chat.keys.isHeld || hasStoredKeys(this.#keysNote));
    this.#isSignedOut = true;
    remember(undefined);
    write(STARTED + this.store.name, undefined);
    rememberStore(this.#account, keepsKeys || keepsUnsent);
    // A new server has not ended the session, and the backup of the former one may be older than the account's key.
    const key = (keepsKeys || keepsUnsent) && ending !== "new server" ? (keepAccountKey(this.store.name, undefined) ?? this.#accountKey) : undefined;
    forgetAccountKey(this.store.name, key);
    await endNotifications(this.chat.client); // first: another tab may have the connection
    this.#tabs.postMessage({ ending, at: Date.now(), keepsUnsent, encrypts: key !== undefined } satisfies Farewell);
    const clear = async (): Promise<void> => {
      const hasUnsent = (keepsKeys || keepsUnsent) && (await this.#clearStore(keepsUnsent));
      if (!keepsKeys && !hasUnsent) await this.#deleteStore();
    };
    await Promise.all([this.#close(keepsUnsent), clear(), keepsUnsent || deleteSetAside(this.#account, ending !== "deleted").catch(reportError)]);
    if (key !== undefined) await encryptStore(this.store.name, key).catch(reportError);
  }

  /** Closes the store, and deletes the conversations in it. Resolves with whether something unsent remains. */
  async #clearStore(keepsUnsent: boolean): Promise<boolean> {
    try {
      if (keepsUnsent) return await this.store.closeKeepingUnsent();
      await this.store.closeKeepingKeys();
    } catch (error) {
      reportError(error);
    }
    return false;
  }

  /** Deletes what this tab has written since another one forgot the user. Never keys: a frozen tab hears of it late. */
  async #follow(keepsUnsent: boolean, encrypts: boolean): Promise<void> {
    this.#isSignedOut = true;
    forgetInTab(this.#account);
    const key = encrypts ? this.#accountKey : undefined;
    forgetAccountKey(this.store.name, key); // this tab may have stored it again
    await Promise.all([this.#close(keepsUnsent), this.#clearStore(keepsUnsent)]);
    if (key !== undefined) await encryptStore(this.store.name, key).catch(reportError);
  }

  #close(keepsUnsent = false): Promise<void> {
    this.#tabs.onmessage = null;
    forgetClosedBars();
    forgetEmoji();
    const forgotten = this.chat.forget(keepsUnsent);
    this.chat.client.close();
    return forgotten;
  }

  /** Names the SDK's note of whether this device has keys. The subject of an account is the id of its user. */
  get #keysNote(): string {
    return `folkmoot keys ${this.chat.me ?? this.#account.subject}`;
  }

  #deleteStore(): Promise<void> {
    this.chat.keys.forget();
    write(this.#keysNote, undefined);
    write(STARTED + this.store.name, undefined);
    return this.store.delete().then(() => forgetEncryption(this.store.name), reportError);
  }

  /**
   * Chooses another store for the next start, because this one does not fit the server. If another cluster has answered, the
   * keys and what is unsent stay for the return of the former one. Otherwise the store belongs to an erased account.
   */
  async changeStore(): Promise<void> {
    const [account, { error }] = [this.#account, this.chat.client];
    const clusters = error instanceof OtherClusterError ? error.clusters : undefined;
    const generation = nextGeneration(account, clusters);
    this.#isSignedOut = true;
    forgetAccountKey(this.store.name, undefined);
    // Each tab learns it from the server, and keeps its user.
    await endNotifications(this.chat.client);
    await Promise.all(clusters === undefined ? [this.#close(), this.#deleteStore()] : [this.#close(true), this.#clearStore(true)]);
    remember({ ...account, generation });
  }
}

/** Also those that another tab has got, and those that new keys have replaced: they may be the only ones for earlier messages. */
function hasStoredKeys(note: string): boolean {
  try {
    return localStorage.getItem(note) === "ready";
  } catch {
    return false;
  }
}

/** `group/above.tsx` keeps the ids of groups and the texts of announcements under these keys. */
function forgetClosedBars(): void {
  try {
    for (const key of Object.keys(localStorage)) if (/^closed \w+ of /.test(key)) localStorage.removeItem(key);
  } catch {
    // The browser keeps nothing.
  }
}

const Context = createContext<Session | undefined>(undefined);
export const SessionProvider = Context.Provider;

export function useSession(): Session {
  const session = useContext(Context);
  if (session === undefined) throw new Error("this component needs a signed-in user");
  return session;
}
