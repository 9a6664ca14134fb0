/** Connects Folkmoot with the modules of Expo. */
import { Folkmoot, SqliteStore, hex, nativePlatform } from "@folkmoot/client";
import { getRandomValues } from "expo-crypto";
import { addNetworkStateListener } from "expo-network";
import { AFTER_FIRST_UNLOCK_THIS_DEVICE_ONLY, getItem, setItem } from "expo-secure-store";
import { openDatabaseAsync } from "expo-sqlite";
import { Storage } from "expo-sqlite/kv-store";
import { AppState } from "react-native";

/** A node for development on your computer. In production, pass `cluster` instead of `urls`. */
const NODE = "127.0.0.1:7080";
const ADMIN = "127.0.0.1:7445";

const platform = nativePlatform({
  appState: AppState,
  getRandomValues,
  onNetworkChange: addNetworkStateListener,
  values: { getItem: (key) => Storage.getItemSync(key), setItem: (key, value) => Storage.setItemSync(key, value) },
});

/** No backup brings these values to another phone. The store thus notices a restored phone, which becomes a new device. */
const thisPhoneOnly = { keychainAccessible: AFTER_FIRST_UNLOCK_THIS_DEVICE_ONLY };
const keychain = {
  getItem: (key: string) => getItem(key, thisPhoneOnly),
  setItem: (key: string, value: string) => setItem(key, value, thisPhoneOnly),
};

/** Only a node for development gives out tokens at its admin port. In production, your server signs the tokens. */
async function fetchToken(name: string): Promise<string> {
  const response = await fetch(`http://${ADMIN}/v1/client-token`, {
    method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ subject: name }),
  });
  if (!response.ok) throw new Error(await response.text());
  return ((await response.json()) as { token: string }).token;
}

export interface Chat {
  readonly name: string;
  readonly client: Folkmoot;
  signOut(): void;
}

/** Resolves when the last user's store has finished its writes. That user may sign in again at once. */
let storeClosed = Promise.resolve();

/** Works without a network too. Each user has a file, which keeps their unsent messages until they sign in again. */
export function signIn(name: string): Chat {
  Storage.setItemSync("user", name);
  const fileIsFree = storeClosed;
  const file = `chat-${hex(new TextEncoder().encode(name))}.db`;
  const store = new SqliteStore(() => fileIsFree.then(() => openDatabaseAsync(file)), { keychain });
  const client = Folkmoot.connect({ urls: [`ws://${NODE}/v1/ws`], token: () => fetchToken(name), user: name, store, platform });
  return {
    name,
    client,
    signOut() {
      Storage.removeItemSync("user");
      client.close();
      storeClosed = store.close();
    },
  };
}

/** Continues with the user of the last run. */
export function resume(): Chat | undefined {
  const name = Storage.getItemSync("user");
  return name === null ? undefined : signIn(name);
}
