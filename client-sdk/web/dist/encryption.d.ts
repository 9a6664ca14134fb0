export * from "./types/encryption/module.js";
