import { relative, resolve } from "node:path";
import { LATER_ENTRIES } from "./later_entries.mjs";

/**
 * A plugin for esbuild, which makes a file for each set of lazy parts that share some code. That cuts the start into
 * dozens of small files, which compress badly. If every part imports all of the start, the start stays in one file.
 * @param {string} start The module that imports what the app needs at its start.
 * @returns {import("../client-sdk/web/node_modules/esbuild").Plugin}
 */
export function startInOneFile(start) {
  const namespace = "part";
  return {
    name: "start in one file",
    setup(build) {
      build.onResolve({ filter: /^\..*\.tsx?$/ }, ({ kind, path, resolveDir }) =>
        // The name goes into the hash of the file, so it must not depend on the place of the checkout.
        kind === "dynamic-import" ? { path: relative(".", resolve(resolveDir, path)), namespace } : undefined,
      );
      build.onLoad({ filter: /./, namespace }, ({ path }) => ({
        contents: `import "./${start}"; import "${LATER_ENTRIES}"; export * from ${JSON.stringify(`./${path}`)};`,
        resolveDir: resolve("."),
      }));
    },
  };
}
