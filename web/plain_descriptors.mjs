import { readFile } from "node:fs/promises";

/**
 * A plugin for esbuild. The generated protocol has its schema in base 64, which hides the repeated names from compression.
 * @type {import("../client-sdk/web/node_modules/esbuild").Plugin}
 */
export const plainDescriptors = {
  name: "plain descriptors",
  setup(build) {
    build.onLoad({ filter: /_pb\.ts$/, namespace: "file" }, async ({ path }) => {
      const source = await readFile(path, "utf8");
      const contents = source.replace(/(?<=fileDesc\()"([^"]+)"/, (_, text) => `btoa(${JSON.stringify(atob(text))})`);
      return { contents, loader: "ts" };
    });
  },
};
