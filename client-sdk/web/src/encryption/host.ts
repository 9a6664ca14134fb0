/** What the parts of the encryption need of the client, and of each other. */
import type { ConnectOptions } from "../client_types.ts";
import { disconnected, type FolkmootError } from "../errors.ts";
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
  /** Whether this tab has the session. */
  leads(): boolean;
  hides(group: string, seq: number): boolean;
  report(error: FolkmootError): void;
  /** Reads drafts and invitations from their start. */
  readLists(): void;
  /** The user is in this conversation. `readsAgain`: messages that the client has can be opened now. */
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

/** Sends a request as it is. */
export async function ask<K extends ReplyCase>(context: Context, request: RequestShape, expect: K): Promise<Reply<K>> {
  return replyOf(await needSession(context).forward(request), expect);
}

/** Sets a value as the newest one, and forgets the oldest beyond `most`. */
export function remember<K, V>(map: Map<K, V>, key: K, value: V, most: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > most) map.delete(map.keys().next().value as K);
}
