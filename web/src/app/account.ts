/** The signed-in user: the operator's way to sign in, the token, and what the browser remembers of both. */
import { call, isRefusal, type Profile, type Refusal, type SignedIn } from "./accounts/api.ts";

/** How users sign in, as `GET /v1/app` says. */
export type SignIn = { by: "name"; url?: undefined } | { by: "url"; url: string } | { by: "account"; url?: string } | null;
export interface Config {
  title: string;
  team?: { name: string } | null;
  signIn: SignIn;
  /** The id of the cluster. Older nodes do not say. */
  cluster?: string;
}

export interface Account {
  /** The user's id in the application: the `sub` of the tokens. For an account of the server, its user id. */
  subject: string;
  /** Only accounts of the server have one. A cookie renews their tokens. */
  profile?: Profile | undefined;
  token?: string | undefined;
  /** In milliseconds since 1970. */
  expiresAt?: number | undefined;
  /** Numbers the user's stores. Each cluster that has answered at this address gets its own: see `set_aside.ts`. */
  generation?: number | undefined;
  /** The id of the cluster at which an account of the server has signed in. */
  cluster?: string | undefined;
  /** It comes with each token of such an account: see `accounts/encrypted_store.ts`. */
  unsentKey?: string | undefined;
}

const ACCOUNT = "folkmoot account";
/** The subject follows. */
const KEPT_STORE = "folkmoot kept store of ";
/** Set from the end of a session that has deleted unsent messages until the next sign-in. */
export const LOST_UNSENT = "folkmoot lost unsent";
const CONFIG = "folkmoot app";
/** The key in the link that a development node prints. Signing in by name needs it. */
const APP_KEY = "folkmoot app key";
/** Its place in that link, before `name`. */
const KEY_IN_ADDRESS = /^#key=(\w+)&(?=name=)/;
/** What the address named before the user went to sign in. */
const GOAL = "folkmoot goal";
/** The random value that the operator's page gets, and returns with the token. */
const STATE = "folkmoot state";
/** When the user last went to the operator's page, in milliseconds since 1970. */
const BEGUN = "folkmoot sign-in begun";
/** For so long after that, a token without `state` counts as the answer of that page. */
const ANSWER_WITHIN_MS = 15 * 60_000;
/** A token that ends sooner than this is replaced, in milliseconds. */
const MARGIN_MS = 30_000;
const CONFIG_DEADLINE_MS = 5_000;

export function read<T>(key: string, storage: Storage = localStorage): T | undefined {
  try {
    return (JSON.parse(storage.getItem(key) ?? "null") as T | null) ?? undefined;
  } catch {
    return undefined;
  }
}

export function write(key: string, value: unknown, storage: Storage = localStorage): void {
  try {
    if (value === undefined) storage.removeItem(key);
    else storage.setItem(key, JSON.stringify(value));
  } catch {
    // The browser keeps nothing: the user signs in again next time.
  }
}

function claimsOf(token: string): { sub?: unknown; iss?: unknown; exp?: unknown } {
  try {
    const claims = token.split(".")[1] ?? "";
    const bytes = Uint8Array.from(atob(claims.replace(/-/g, "+").replace(/_/g, "/")), (sign) => sign.charCodeAt(0));
    return (JSON.parse(new TextDecoder().decode(bytes)) as object | null) ?? {};
  } catch {
    return {};
  }
}

/** The account that a token belongs to; undefined if it is no token. */
function accountOf(token: string): Account | undefined {
  const { sub, exp } = claimsOf(token);
  if (typeof sub !== "string" || sub === "") return undefined;
  return { subject: sub, token, expiresAt: typeof exp === "number" ? exp * 1_000 : undefined };
}

export function accountFrom({ user, token, expiresAt, name, role, mayInviteAccounts, hasPassword, passwordLinkAt, unsentKey }: SignedIn): Account {
  const profile = { name, role, mayInviteAccounts, hasPassword, passwordLinkAt };
  return { subject: user, token, expiresAt, profile, cluster: rememberedConfig()?.cluster, unsentKey: unsentKey ?? undefined };
}

/** A link that makes somebody an owner, or lets them choose a password. */
export interface AccountLink {
  readonly kind: "owner" | "password";
  readonly secret: string;
}

export function linkIn(hash: string): AccountLink | undefined {
  const [, kind, secret = ""] = /^#(owner|password)=(.*)$/.exec(hash) ?? [];
  return kind === "owner" || kind === "password" ? { kind, secret } : undefined;
}

/** An account that the address names. Anybody can write such an address. */
export interface Offer {
  readonly account: Account;
  /**
   * Whether the address has the `state` that this browser gave to the operator's page. That page may return none:
   * then the offer is `awaited` if the user has just gone there.
   */
  readonly state: "right" | "wrong" | "awaited" | "missing";
}

export const namesAccount = (hash: string): boolean => /^#(?:state=[^&]*&)?(?:token|name)=/.test(hash) || KEY_IN_ADDRESS.test(hash);

/** Takes `#token=…` or `#name=…` out of the address, and shows again what the user wanted before signing in. */
export function takeFromAddress(): Offer | undefined {
  if (!namesAccount(location.hash)) return undefined;
  const [, key] = KEY_IN_ADDRESS.exec(location.hash) ?? [];
  if (key !== undefined) write(APP_KEY, key);
  const hash = location.hash.replace(KEY_IN_ADDRESS, "#");
  history.replaceState(null, "", location.pathname + location.search + (read<string>(GOAL, sessionStorage) ?? ""));
  write(GOAL, undefined, sessionStorage);
  // A name can have these signs.
  const fields = new URLSearchParams(hash.startsWith("#name=") ? hash.slice(1).replace(/[+&]/g, encodeURIComponent) : hash.slice(1));
  const [name, returned] = [fields.get("name")?.trim(), fields.get("state")];
  const account = accountOf(fields.get("token") ?? "") ?? (name ? { subject: name } : undefined);
  const isAwaited = Date.now() < (read<number>(BEGUN) ?? 0) + ANSWER_WITHIN_MS;
  const state = returned ? (returned === read<string>(STATE) ? "right" : "wrong") : isAwaited ? "awaited" : "missing";
  if (state !== "wrong") write(BEGUN, undefined);
  if (state === "right") write(STATE, undefined);
  return account && { account, state };
}

/** Whether only the server's way to sign in decides if the app has to ask about this offer. */
export const isUnasked = (offer: Offer | undefined): boolean => offer?.state === "missing" && offer.account.token !== undefined;

/**
 * The account with which the app starts, and the one about which it first has to ask the user: a stranger's link may lead into
 * the stranger's account. Where users sign in by name, everybody can enter every account anyway.
 */
export function chooseAccount(
  current: Account | undefined, offer: Offer | undefined, signIn?: SignIn,
): { account?: Account | undefined; question?: Account } {
  if (offer === undefined) return { account: current };
  const { account, state } = offer;
  if (current === undefined) return state === "wrong" || (isUnasked(offer) && signIn?.by !== "name") ? { question: account } : { account };
  const issuers = new Set([current, account].flatMap(({ token }) => (token === undefined ? [] : [claimsOf(token).iss])));
  const isSameUser = current.profile === undefined && current.subject === account.subject && issuers.size <= 1;
  return isSameUser ? { account: { ...current, ...account } } : { account: current, question: account };
}

/** The user of this tab, or else the one who signed in last: several users can have a tab of the same browser. */
export function remembered(): Account | undefined {
  const account = read<Account>(ACCOUNT, sessionStorage) ?? read<Account>(ACCOUNT);
  return typeof account?.subject === "string" ? account : undefined;
}
export function remember(account: Account | undefined): void {
  write(ACCOUNT, account && storable(account), sessionStorage);
  write(ACCOUNT, account && storable(account));
}

/** Forgets a user who has signed out in another tab. Somebody else may have signed in there since. */
export function forgetInTab({ subject }: Account): void {
  write(ACCOUNT, undefined, sessionStorage);
  if (remembered()?.subject === subject) write(ACCOUNT, undefined);
}

/** Notes which store has the keys or unsent messages of a user who is no longer signed in. */
export const rememberStore = ({ subject, generation }: Account, isKept: boolean): void =>
  write(KEPT_STORE + subject, isKept ? generation : undefined);
export const withKeptStore = (account: Account): Account => ({ ...account, generation: account.generation ?? read(KEPT_STORE + account.subject) });

/** A cookie that scripts cannot read stands for an account of the server, so the browser stores none of its tokens. */
export const storable = (account: Account): Account => (account.profile === undefined ? account : { ...account, token: undefined, unsentKey: undefined });

/** The name of the database with this user's messages and keys. */
export const storeName = ({ subject, generation = 0 }: Account): string => `folkmoot of ${subject}${generation === 0 ? "" : ` ${generation}`}`;

/** The last answer of `readConfig`. */
export const rememberedConfig = (): Config | undefined => read<Config>(CONFIG);

async function fetchConfig(): Promise<Config> {
  const response = await fetch("v1/app", { signal: AbortSignal.timeout(CONFIG_DEADLINE_MS), cache: "no-store" });
  if (!response.ok) throw new Error(`the server answered ${response.status}`);
  const config = (await response.json()) as Config;
  write(CONFIG, config);
  return config;
}

/** Asks how users sign in. Without a connection, the last answer counts. */
export const readConfig = (): Promise<Config | undefined> => fetchConfig().catch(rememberedConfig);

/** Nobody can get a new token without the user: they have to sign in again. */
export class SignInNeeded extends Error {}

/** Why an account of the server is no longer signed in. */
export type Ending = "signed out" | "new password" | "new server" | "disabled" | "expired" | "replaced" | "deleted" | "maybe deleted";

export class SessionEnded extends Error {
  readonly ending: Ending;

  constructor(ending: Ending) {
    super(`the session has ended: ${ending}`);
    this.ending = ending;
  }
}

/** Only the cluster that has begun a session can end it. Another one may answer because the server has started without its disk. */
async function whySignedOut({ cluster }: Account, refusal: Refusal): Promise<Ending> {
  if (refusal.passwordChanged) return "new password";
  const answering = cluster && (await fetchConfig()).cluster; // without an answer, the client tries again
  return answering && answering !== cluster ? "new server" : "signed out";
}

async function tokenByCookie(account: Account): Promise<Account> {
  const answer = await call<SignedIn>("sign-in/token", {}).catch(async (error: unknown) => {
    if ((error as Refusal).deletedUser === account.subject) throw new SessionEnded("deleted");
    if (isRefusal(error, "signed_out")) throw new SessionEnded(await whySignedOut(account, error as Refusal));
    throw isRefusal(error, "user_disabled") ? new SessionEnded("disabled") : error;
  });
  if (answer.user !== account.subject) throw new SessionEnded("replaced"); // somebody else has signed in in another tab
  const fresh = accountFrom(answer);
  return { ...fresh, cluster: account.cluster ?? fresh.cluster };
}

/** Gets a token for a user who signs in by name. Rejects with the server's reason. */
async function tokenByName(name: string): Promise<Account> {
  const key = read<string>(APP_KEY);
  const headers = { "content-type": "application/json", ...(key && { authorization: `Bearer ${key}` }) };
  const response = await fetch("v1/app/token", { method: "POST", headers, body: JSON.stringify({ name }) });
  const text = await response.text();
  let answer: { token?: string; expiresAt?: number; message?: string; error?: string | { message?: string } } = {};
  try {
    answer = JSON.parse(text) as typeof answer;
  } catch {
    // Some proxies answer with a page.
  }
  if (response.ok && typeof answer.token === "string") {
    return { subject: name, token: answer.token, expiresAt: answer.expiresAt };
  }
  const nested = typeof answer.error === "object" ? answer.error.message : answer.error;
  throw new Error(answer.message ?? nested ?? `the server answered ${response.status}`);
}

/** Returns the account with a token that is still valid. */
export async function renewed(account: Account, signIn: SignIn): Promise<Account> {
  const { token, expiresAt = Infinity, subject, generation, profile } = account;
  const margin = signIn?.by === "name" || profile !== undefined ? MARGIN_MS : 0;
  if (token !== undefined && expiresAt > Date.now() + margin) return account;
  if (profile !== undefined) return { ...(await tokenByCookie(account)), generation };
  if (signIn?.by === "name") return { ...(await tokenByName(subject)), generation };
  throw new SignInNeeded("the token has expired");
}

/** The properties of a link to the operator's page for signing in. */
export function signInLink(url: string): { href: string; onClick: () => void } {
  return { href: signInAddress(url), onClick: () => write(BEGUN, Date.now()) };
}

/** The operator's page for signing in, which leads back here. */
function signInAddress(url: string): string {
  if (location.hash !== "") write(GOAL, location.hash, sessionStorage);
  const address = new URL(url, location.href);
  address.searchParams.set("return", location.origin + location.pathname);
  // All tabs share it: the answer can arrive in a mail, whose link opens another tab.
  const state = read<string>(STATE) ?? crypto.getRandomValues(new BigUint64Array(2)).join("");
  write(STATE, state);
  if (!address.searchParams.has("state")) address.searchParams.set("state", state);
  return address.href;
}
