/** Folkmoot client for browsers, React Native and Node. README.md explains how to use it. */
export * from "./essentials.js";
export * from "./extras.js";
