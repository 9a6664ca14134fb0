// A simulated phone. It runs Metro's bundle of the app in Node's engine, with only globals that React Native has, real
// SQLite files, and a real network that counts bytes and can be cut.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { runInNewContext } from "node:vm";
import { require as requireOfSdk } from "../../../../../web/test/bundle.mjs";

const require = createRequire(import.meta.url);
const { Database } = requireOfSdk("node-sqlite3-wasm");
const { WebSocket } = requireOfSdk("ws");
const root = resolve(fileURLToPath(import.meta.url), "../..");
const NATIVE = new Set(["expo", "expo-crypto", "expo-network", "expo-secure-store", "expo-sqlite", "expo-sqlite/kv-store", "react-native"]);
/** The address in `src/chat.ts`. The device leads it to the node of the test. */
const NODE = "127.0.0.1:7080";
const ADMIN = "127.0.0.1:7445";

/** Bundles the app for Android, with the configuration of Expo. */
export async function bundle() {
  const config = require("expo/metro-config").getDefaultConfig(root);
  config.resolver.resolveRequest = (context, name, platform) => (
    context.resolveRequest(context, NATIVE.has(name) ? join(root, "test/native_modules.js") : name, platform)
  );
  // They prepare the engine of a phone.
  config.serializer.getModulesRunBeforeMainModule = config.serializer.getPolyfills = () => [];
  config.reporter = { update() {} };
  config.watchFolders = [root];
  const { code } = await require("metro").runBuild(config, {
    entry: "index.ts", platform: "android", dev: false, minify: false, unstable_transformProfile: "hermes-stable",
  });
  return code;
}

function emitter() {
  const listeners = new Set();
  return {
    add: (listener) => (listeners.add(listener), { remove: () => listeners.delete(listener) }),
    emit: (event) => listeners.forEach((listener) => listener(event)),
    clear: () => listeners.clear(),
  };
}

const textOf = (element) => (typeof element === "string" ? element : (element.children ?? []).map(textOf).join(""));

export class Device {
  /** Bytes that the phone has sent, and connections that it has opened. */
  traffic = 0;
  #code;
  #folder = mkdtempSync(join(tmpdir(), "folkmoot-device-"));
  #values = new Map();
  #keychain = new Map();
  #states = emitter();
  #networks = emitter();
  #sockets = new Set();
  #isOnline = true;
  /** The way to each address of the node that the app uses. */
  #proxies = new Map();
  /** The running app: its screen, and what ends with it. */
  #run;

  static async start(code, node) {
    const device = new Device();
    device.#code = code;
    for (const [known, real] of [[NODE, node.local], [ADMIN, node.admin]]) {
      const proxy = createServer((near) => device.#pass(near, real));
      await new Promise((resolve) => proxy.listen(0, "127.0.0.1", resolve));
      device.#proxies.set(known, proxy);
    }
    return device;
  }

  #pass(near, address) {
    this.traffic++;
    if (!this.#isOnline) return near.destroy();
    const far = connect(Number(address.split(":")[1]), "127.0.0.1");
    near.on("data", (data) => (this.traffic += data.length));
    for (const [from, to] of [[near, far], [far, near]]) from.on("error", () => {}).on("close", () => to.destroy()).pipe(to);
    this.#sockets.add(near.on("close", () => this.#sockets.delete(near)));
  }

  get connections() {
    return this.#sockets.size;
  }

  get openDatabases() {
    return this.#run.databases.size;
  }

  set online(isConnected) {
    this.#isOnline = isConnected;
    if (!isConnected) for (const socket of this.#sockets) socket.destroy();
    this.#networks.emit({ isConnected, type: isConnected ? "WIFI" : "NONE" });
  }

  set state(state) {
    this.#states.emit(state);
  }

  launch() {
    const run = (this.#run = { isKilled: false, databases: new Set(), screen: undefined });
    const whileAlive = (call) => (...values) => (run.isKilled ? new Promise(() => {}) : call(...values));
    const timer = (start) => (callback, ...rest) => start(whileAlive(callback), ...rest);
    const address = (url) => {
      const { host } = new URL(url);
      assert.ok(this.#proxies.has(host), `the app asks for ${url}`);
      return url.replace(host, `127.0.0.1:${this.#proxies.get(host).address().port}`);
    };
    const device = {
      show: (screen) => (run.screen = screen),
      getRandomValues: (bytes) => crypto.getRandomValues(bytes),
      addNetworkStateListener: this.#networks.add,
      AppState: { currentState: "active", addEventListener: (_, listener) => this.#states.add(listener) },
      Storage: {
        getItemSync: (key) => this.#values.get(key) ?? null,
        setItemSync: (key, value) => this.#values.set(key, value),
        removeItemSync: (key) => this.#values.delete(key),
      },
      SecureStore: {
        AFTER_FIRST_UNLOCK_THIS_DEVICE_ONLY: "this device",
        getItem: (key) => this.#keychain.get(key)?.value ?? null,
        setItem: (key, value, options) => this.#keychain.set(key, { value, isInBackups: options?.keychainAccessible !== "this device" }),
      },
      openDatabaseAsync: whileAlive(async (name) => {
        const db = new Database(join(this.#folder, name));
        run.databases.add(db);
        return {
          getAllAsync: whileAlive(async (sql, values) => db.all(sql, values)),
          closeAsync: whileAlive(async () => (run.databases.delete(db), db.close())),
        };
      }),
    };
    runInNewContext(this.#code, {
      device, console, TextEncoder, TextDecoder, AbortController, atob, btoa, queueMicrotask,
      Uint8Array, ArrayBuffer, // those of Node, whose encoders and sockets make them
      performance: { now: () => performance.now() },
      setTimeout: timer(setTimeout), setInterval: timer(setInterval), setImmediate: timer(setImmediate), clearTimeout, clearInterval, clearImmediate,
      fetch: whileAlive((url, options) => fetch(address(url), { ...options, headers: { ...options.headers, connection: "close" } })),
      WebSocket: class extends WebSocket {
        constructor(url) {
          super(address(url));
        }
      },
    });
  }

  /** Ends the app without a warning. */
  kill() {
    this.#run.isKilled = true;
    for (const db of this.#run.databases) db.close();
    for (const socket of this.#sockets) socket.destroy();
    this.#states.clear();
    this.#networks.clear();
  }

  /** Deletes the databases, as a system does that needs space. */
  deleteFiles() {
    rmSync(this.#folder, { recursive: true });
    this.#folder = mkdtempSync(join(tmpdir(), "folkmoot-device-"));
  }

  /** Becomes another phone that has got a backup of this one. */
  restoreElsewhere() {
    this.#keychain = new Map([...this.#keychain].filter(([, { isInBackups }]) => isInBackups));
  }

  stop() {
    this.kill();
    for (const proxy of this.#proxies.values()) proxy.close();
    rmSync(this.#folder, { recursive: true });
  }

  #all(type) {
    return this.#run.screen.toJSON() === null ? [] : this.#run.screen.root.findAllByType(type);
  }

  /** The texts on the screen, from the top. */
  get lines() {
    return this.#all("Text").map(textOf);
  }

  /** Waits until `find` returns something. */
  async until(find, what) {
    for (let turn = 0; turn < 3_000; turn++, await sleep(20)) {
      const found = await find();
      if (found) return found;
    }
    assert.fail(`did not happen within a minute: ${what}. The screen shows:\n${this.lines.slice(0, 20).join("\n")}`);
  }

  /** Waits until the screen has these lines, one after the other. */
  shows(...lines) {
    return this.until(() => `\n${this.lines.join("\n")}\n`.includes(`\n${lines.join("\n")}\n`), lines.join(" | "));
  }

  async type(placeholder, text) {
    const input = () => this.#all("TextInput").find(({ props }) => props.placeholder === placeholder);
    (await this.until(input, `the field ${placeholder}`)).props.onChangeText(text);
    await this.until(() => input().props.value === text, `${text} in the field`);
  }

  async press(title) {
    const button = () => this.#all("Button").find(({ props }) => props.title === title && !props.disabled)
      ?? this.#all("Pressable").find((row) => textOf(row).startsWith(title));
    (await this.until(button, `the button ${title}`)).props.onPress();
  }

  /** The id of the device in the open database. */
  get id() {
    return [...this.#run.databases][0]?.get("SELECT value FROM state WHERE key = 'device'")?.value;
  }

  /** Counts the rows of a table in the open database. */
  rows(table) {
    return [...this.#run.databases][0]?.get(`SELECT count(*) AS count FROM ${table}`).count;
  }
}
