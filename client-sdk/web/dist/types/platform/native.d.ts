import type { Platform, SmallValues } from "./platform.js";
/** A function that ends a subscription, or an object that has one. */
export type Subscription = (() => void) | {
    remove(): void;
};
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
    readonly onNetworkChange?: (listener: (network: {
        isConnected?: boolean | null;
        type?: string;
    }) => void) => Subscription;
    /** Keeps the addresses of the nearest nodes. Without it, each start of the app begins with any node. */
    readonly values?: SmallValues;
}
/** Makes the option `platform` for React Native and Expo. */
export declare function nativePlatform({ appState, getRandomValues, onNetworkChange, values }: NativeModules): Platform;
