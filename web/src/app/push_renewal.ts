/** What the service worker needs to tell the server of a new subscription while the app is closed. */
import type { Account, SignIn } from "./account.ts";

export interface Renewal {
  readonly account: Account;
  readonly signIn: SignIn;
  /** The id of this device, in decimal. */
  readonly device: string;
  readonly language: string;
}

/** A worker has no `localStorage`. */
const CACHE = "push renewal";
const KEY = "renewal";

export async function keepRenewal(renewal: Renewal): Promise<void> {
  await (await caches.open(CACHE)).put(KEY, new Response(JSON.stringify(renewal)));
}

export async function keptRenewal(): Promise<Renewal | undefined> {
  return (await (await caches.open(CACHE)).match(KEY))?.json() as Promise<Renewal> | undefined;
}

export async function forgetRenewal(): Promise<void> {
  await globalThis.caches?.delete(CACHE).catch(() => false);
}
