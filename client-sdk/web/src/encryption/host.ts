/** The interfaces through which the parts of the encryption use the client and each other. */
import type { ConnectOptions } from "../client_types.ts";
import { disconnected, type FolkmootError } from "../errors.ts";
import { groupIdBytes } from "../ids.ts";
import type { Platform } from "../platform/platform.ts";
import { type Reply, type ReplyCase, type RequestShape, replyOf, type Session } from "../session.ts";
import type { Core } from "./core.ts";
import type { Timers } from "./timers.ts";
import type { Vault } from "./vault.ts";

export interface EncryptionHost {
  readonly options: ConnectOptions;
  readonly platform: Platform;
  session(): Session | undefined;
  device(): bigint;
  /** Whether this browser tab holds the session. */
  leads(): boolean;
  hides(group: string, seq: number): boolean;
  report(error: FolkmootError): void;
  /** Reloads the lists of drafts and invitations from the start. */
  readLists(): void;
  /**
   * Reports that the user has been let into this conversation. `readsAgain` means that messages which the client
   * already has can be decrypted now.
   */
  gotKeys(group: string, readsAgain: boolean): void;
}

export interface Context {
  readonly host: EncryptionHost;
  readonly core: Core;
  readonly vault: Vault;
  readonly timers: Timers;
  log(what: string, group?: string): void;
}

export function needSession({ host }: Context): Session {
  const session = host.session();
  if (session === undefined) throw disconnected("not connected now");
  return session;
}

/** Sends a request unchanged, bypassing encryption and decryption. */
export async function ask<K extends ReplyCase>(context: Context, request: RequestShape, expect: K): Promise<Reply<K>> {
  return replyOf(await needSession(context).forward(request), expect);
}

/** Asks the home of a conversation for the state of its keys. `withTree` also fetches the MLS tree. */
export const readGroupKeys = (context: Context, group: string, withTree = false): Promise<Reply<"groupKeys">> =>
  ask(context, { case: "getGroupKeys", value: { group: groupIdBytes(group), withTree } }, "groupKeys");
