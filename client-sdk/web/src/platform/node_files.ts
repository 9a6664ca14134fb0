/** The part of `node:fs/promises` that the client uses. */
export interface Files {
  mkdir(path: string, options: { recursive: true; mode: number }): Promise<unknown>;
  access(path: string, mode: number): Promise<void>;
  readdir(path: string): Promise<string[]>;
  readFile(path: string | URL): Promise<Uint8Array>;
  readFile(path: string, encoding: "utf8"): Promise<string>;
  writeFile(path: string, content: string | Uint8Array, options: { flush: true; mode?: number }): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  rm(path: string, options: { force: true }): Promise<void>;
  readonly constants: { readonly W_OK: number };
}

/**
 * Returns `node:fs/promises`, or undefined outside Node. It uses no `import`, which bundlers for browsers and phones
 * would follow.
 */
export function nodeFiles(): Files | undefined {
  const { process } = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
  return process?.getBuiltinModule?.("node:fs/promises") as Files | undefined;
}
