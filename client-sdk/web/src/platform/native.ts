/** React Native. The app passes the modules that it has, so this package depends on none of them. */
import type { SocketConstructor } from "../session.ts";
import type { Platform, SmallValues } from "./platform.ts";

/** A function that ends a subscription, or an object that has one. */
export type Subscription = (() => void) | { remove(): void };

export interface NativeModules {
  /** `AppState` of `react-native`. */
  readonly appState: {
    readonly currentState: string | null | undefined;
    addEventListener(type: "change", listener: (state: string) => void): Subscription;
  };
  /** `getRandomValues` of `expo-crypto`, or another secure generator: React Native has none. */
  readonly getRandomValues: (bytes: Uint8Array) => unknown;
  /**
   * `addNetworkStateListener` of `expo-network`, or `addEventListener` of `@react-native-community/netinfo`. Without it,
   * the client notices another network only at its next heartbeat or attempt.
   */
  readonly onNetworkChange?: (listener: (network: { isConnected?: boolean | null; type?: string }) => void) => Subscription;
  /** Keeps the addresses of the nearest nodes. Without it, each start of the app begins with any node. */
  readonly values?: SmallValues;
}

function end(subscription: Subscription | undefined): void {
  if (typeof subscription === "function") subscription();
  else subscription?.remove();
}

/** Makes the option `platform` for React Native and Expo. */
export function nativePlatform({ appState, getRandomValues, onNetworkChange, values }: NativeModules): Platform {
  return {
    carriers: ["websocket"], // React Native has no WebTransport, and its `fetch` has no streams
    values,
    webSocket: async () => (globalThis as { WebSocket: SocketConstructor }).WebSocket,
    fillRandom: (bytes) => void getRandomValues(bytes),
    watch(listener) {
      // iOS also reports `inactive`, while a call or a menu of the system covers the app. The session stays then.
      const report = (state: string | null | undefined): void => {
        if (state === "active" || state === "background") listener.inFront(state === "active");
      };
      const states = appState.addEventListener("change", report);
      report(appState.currentState);
      // Android also reports each change of the signal's strength.
      let lastNetwork: string | undefined;
      const networks = onNetworkChange?.(({ isConnected, type }) => {
        const network = `${isConnected} ${type}`;
        if (network !== lastNetwork && isConnected !== false) listener.check();
        lastNetwork = network;
      });
      return () => [states, networks].forEach(end);
    },
  };
}
