import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";

/** Tables of which the start needs only a part. `use` finds the keys that a source can ask for. */
const TABLES = [
  { file: "src/app/texts/en.ts", name: "en", use: /(?<=[."])\w+/g },
  { file: "src/app/texts/group.ts", name: "groupEn", use: /(?<=[."])\w+/g },
  { file: "src/app/parts/icon.tsx", name: "PATHS", use: /(?<=")\w+(?=")/g },
];
/** An entry of one line. Longer ones are in both halves. */
const ENTRY = /^ +(\w+): .*,\n/gm;
/** The module that completes the tables. Every lazy part imports it. */
export const LATER_ENTRIES = "later-entries";

const COMPLETE = `function complete(table, rest) {
  for (const [key, value] of Object.entries(rest)) {
    if (typeof table[key] === "object") complete(table[key], value);
    else table[key] = value;
  }
}`;

/**
 * A plugin for esbuild. The texts and icons that no source of the start names load with the first lazy part.
 * These sources must therefore name a text as `.key` or `"key"`, and an icon as `"key"`.
 * @param {string[]} startFiles The sources of the app's start.
 * @returns {import("../client-sdk/web/node_modules/esbuild").Plugin}
 */
export function laterEntries(startFiles) {
  const namespace = "later";
  const sources = startFiles
    .filter((file) => !TABLES.some((table) => table.file === file))
    .map((file) => readFileSync(file, "utf8"))
    .join("\n");
  const completion = TABLES.map(
    ({ file, name }) => `import { ${name} } from "./${file}";
      import { ${name} as ${name}Rest } from "${LATER_ENTRIES}/${file}";
      complete(${name}, ${name}Rest);`,
  );
  return {
    name: "later entries",
    setup(build) {
      build.onResolve({ filter: new RegExp(`^${LATER_ENTRIES}`) }, ({ path }) => ({ path, namespace }));
      build.onLoad({ filter: /./ }, ({ path }) => {
        if (path === LATER_ENTRIES) return { contents: [COMPLETE, ...completion].join("\n"), resolveDir: resolve(".") };
        const table = TABLES.find(({ file }) => path === resolve(file) || path === `${LATER_ENTRIES}/${file}`);
        if (table === undefined) return undefined;
        const used = new Set(sources.match(table.use));
        const isStart = !path.startsWith(LATER_ENTRIES);
        const source = readFileSync(table.file, "utf8");
        return {
          contents: source.replace(ENTRY, (line, key) => (used.has(key) === isStart ? line : "")),
          loader: table.file.endsWith(".tsx") ? "tsx" : "ts",
          resolveDir: resolve(dirname(table.file)),
        };
      });
    },
  };
}

/**
 * A plugin that leaves the lazy parts out, so that the inputs of a build are the sources of the start.
 * @type {import("../client-sdk/web/node_modules/esbuild").Plugin}
 */
export const onlyStart = {
  name: "only the start",
  setup(build) {
    build.onResolve({ filter: /./ }, ({ kind, path }) =>
      kind === "dynamic-import" ? { path, external: true } : undefined,
    );
  },
};
