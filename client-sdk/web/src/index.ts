/** Folkmoot client for browsers, React Native and Node. README.md explains how to use it. */
export * from "./essentials.ts";
export * from "./extras.ts";
