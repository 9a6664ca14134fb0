/** Who is signed in to the console, and what they may do. The node checks each call again: this only decides what to show. */
import { useSyncExternalStore } from "react";
import { clearPendingSignOut, isSignOutPending } from "../app/accounts/console_cookie.ts";
import type { Right, Session, SignInProof } from "./answers.ts";
import { type Body, call, messageOf, statusOf } from "./http.ts";
import { t } from "./texts/common.ts";

export const ADMIN = "/admin/v1";

export interface Access {
  readonly session?: Session;
  /** Why the sign-in page shows. */
  readonly notice?: string;
}

/** Undefined until the node has answered for the first time. */
let access: Access | undefined;
/** Rises with each sign-in and sign-out, so that the answer to an earlier question changes nothing. */
let generation = 0;
const listeners = new Set<() => void>();

function show(changed: Access): void {
  if (JSON.stringify(changed) === JSON.stringify(access)) return;
  access = changed;
  for (const listener of listeners) listener();
}

function listen(changed: () => void): () => void {
  listeners.add(changed);
  return () => listeners.delete(changed);
}

export const useAccess = (): Access | undefined => useSyncExternalStore(listen, () => access);
export const useSession = (): Session | undefined => useAccess()?.session;

export function useMay(): (right: Right) => boolean {
  const session = useSession();
  return (right) => right === "signed_in" || session?.rights.includes(right) === true;
}

/** A person's name can be unknown during an outage. */
export const callerName = (session: Session): string => session.name ?? (session.user === null ? t.thisMachine : t.you);

/** Asks the node whether the sign-in and its role still hold. */
export async function checkSession(): Promise<void> {
  const asked = generation;
  try {
    if (isSignOutPending()) return await signOut();
    const session = await call<Session>(`${ADMIN}/session`);
    if (asked === generation) show({ session });
  } catch (error) {
    if (asked !== generation) return;
    const status = statusOf(error);
    if (status === 403) show({ notice: t.roleTaken });
    else if (status === 401) show(access?.session === undefined ? (access ?? {}) : { notice: t.signInEnded });
    else if (access === undefined) show({ notice: messageOf(error) });
  }
}

export function showSignIn(notice?: string): void {
  generation++;
  show(notice === undefined ? {} : { notice });
}

/** `proof` is a password, a passkey, the answer of a provider, or the key of a development cluster. */
export async function signIn(proof: Body<SignInProof>): Promise<void> {
  const session = await call<Session>(`${ADMIN}/sign-in`, proof);
  clearPendingSignOut();
  generation++;
  show({ session });
}

export async function signOut(): Promise<void> {
  await call(`${ADMIN}/sign-out`, {});
  clearPendingSignOut();
  generation++;
  show({});
}
