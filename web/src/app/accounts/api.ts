/** Calls the node's routes for accounts. It knows nothing of the app, so the console and the service worker use it too. */
import type { ErrorReason } from "../../../../client-sdk/web/src/errors.ts";

const DEADLINE_MS = 20_000;

/** The node has refused a call, or has not answered: then `name` is `no_answer`. */
export class Refusal extends Error {
  readonly retryAfterMs: number;
  /** With `signed_out`: a new password has ended the session. */
  readonly passwordChanged: boolean;
  /** With `signed_out`: the id of the cookie's user, if their account was deleted. */
  readonly deletedUser: string | undefined;
  readonly reason: ErrorReason | undefined;

  constructor(name: string, message: string, retryAfterMs = 0, passwordChanged = false, deletedUser?: string, reason?: ErrorReason) {
    super(message);
    this.name = name;
    this.retryAfterMs = retryAfterMs;
    this.passwordChanged = passwordChanged;
    this.deletedUser = deletedUser;
    this.reason = reason;
  }
}

export const isRefusal = (error: unknown, name: string): boolean => error instanceof Refusal && error.name === name;

/** What the node says about the person who has signed in. */
export interface Profile {
  /** The name for signing in; empty if the person signs in at a provider. */
  readonly name: string;
  readonly role: string | null;
  readonly mayInviteAccounts: boolean;
  readonly hasPassword: boolean;
  /** When an operator made a password link, if that was lately. In milliseconds since 1970. */
  readonly passwordLinkAt: number | null;
}

/** The answer to each kind of sign-in. The browser also gets the session's cookie. */
export interface SignedIn extends Profile {
  readonly user: string;
  readonly token: string;
  readonly expiresAt: number;
  /** Encrypts what the user has not sent when a new password ends the session. An account gets it after an upgrade, once its home answers. */
  readonly unsentKey?: string | null;
  /** The group that this sign-in has created or joined. */
  readonly group?: string | null;
  /** The group's admins still have to let the person in. */
  readonly asked?: boolean;
  /** The provider's page that ends its own session. */
  readonly signOutUrl?: string | null;
}

/** The last call that can set the cookie. An answer to the old cookie sets that again, so it must not follow a sign-in's. */
let lastPost: Promise<unknown> = Promise.resolve();

/** Posts `body` to `/v1/PATH`; without one, reads. Rejects with a `Refusal`. */
export async function call<T>(path: string, body?: object): Promise<T> {
  const post = body && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  let response: Response;
  let answer: { error?: { name?: string; message?: string; retry_after_ms?: number; password_changed?: boolean; deleted_user?: string; reason?: ErrorReason } };
  try {
    const signal = AbortSignal.timeout(DEADLINE_MS);
    const send = () => fetch(`/v1/${path}`, { ...post, cache: "no-store", signal });
    response = await (post ? (lastPost = lastPost.then(send, send)) : send());
    answer = (await response.json()) as typeof answer; // some proxies answer with a page
  } catch {
    throw new Refusal("no_answer", "the server does not answer");
  }
  if (response.ok) return answer as T;
  const { name = "internal", message = `the server answered ${response.status}`, retry_after_ms: wait } = answer.error ?? {};
  throw new Refusal(name, message, wait ?? 0, answer.error?.password_changed, answer.error?.deleted_user, answer.error?.reason);
}

/** The user of the browser's cookie, if their account was deleted. */
export const deletedUser = (): Promise<string | undefined> =>
  call("sign-in/token", {}).then(() => undefined, (refusal: Refusal) => refusal.deletedUser);

/** The ways to sign in beside a password. */
export interface Methods {
  readonly providers: readonly { readonly name: string; readonly label: string }[];
  readonly passkeys: boolean;
  /** `false`: only owners have passwords. Older nodes do not say. */
  readonly passwords?: boolean;
}

export const readMethods = (): Promise<Methods> => call("sign-in/methods");
