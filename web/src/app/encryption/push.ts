/** Decrypts the message of a push notification in the service worker. */
import { loadKeys } from "../../../../client-sdk/web/wasm/keys.ts";
import { type Account, storeName } from "../account.ts";
import { BrowserStore, type EncryptionModule, Folkmoot, type KeyStorage, type PushedMessage } from "../sdk.ts";

/** Timeout for decrypting: a notification without its text is better than a late one. */
const OPEN_MS = 5_000;

const KEYS_WASM = "keys.wasm";

/**
 * Loads `keys.wasm` from this worker's own cache if possible, because the server may have a newer version, and another
 * cache an older one.
 */
async function startKeys(cacheName: string): ReturnType<EncryptionModule["startKeys"]> {
  const file = (await caches.match(KEYS_WASM, { cacheName })) ?? (await fetch(KEYS_WASM));
  const keys = await loadKeys(await file.arrayBuffer());
  return { call: async (name, input) => keys[name as keyof typeof keys](input as never), close: () => {} };
}

/**
 * Returns the decrypted text, or undefined if the device's keys do not decrypt it, or its signer is doubtful. Browsers
 * can stop a worker at any moment, so this changes no key and asks no node: the push carries a copy of the message's
 * key.
 */
export async function openPushed(
  account: Account,
  group: string,
  sealed: PushedMessage,
  cacheName: string,
): Promise<string | undefined> {
  const store = new BrowserStore({ name: storeName(account), isPersonal: true });
  const keys: KeyStorage = { get: (name) => store.secret(name), set: () => {}, names: () => [] };
  const client = Folkmoot.connect({
    urls: [`wss://${location.host}/v1/ws`],
    token: () => Promise.reject(new Error("this client does not connect")),
    visit: true,
    keys,
    encryption: async () => ({ startKeys: () => startKeys(cacheName) }),
  });
  try {
    const message = await Promise.race([
      client.encryption().then((encryption) => encryption.openNotification(group, sealed)),
      new Promise<undefined>((resolve) => setTimeout(resolve, OPEN_MS)),
    ]);
    // `entry.text` is also set for a message that is only a file or a poll.
    return message?.signer === "current" ? message.entry.text : undefined;
  } finally {
    client.close();
    void store.close();
  }
}
