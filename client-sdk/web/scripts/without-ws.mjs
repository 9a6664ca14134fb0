// Takes the place of the package `ws` in the build for React Native, which has its own WebSocket.
export const { WebSocket } = globalThis;
