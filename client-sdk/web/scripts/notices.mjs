import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Returns a comment with the licenses of the packages in a bundle: most licenses require it. `metafile` is that of
 * esbuild, with paths relative to `folder`. Packages without a license file have their notices at the top of each file.
 */
export function notices(folder, metafile) {
  const found = new Set();
  for (const input of Object.keys(metafile.inputs)) {
    const [path, name] = /^.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(input) ?? [];
    if (path === undefined) continue;
    const license = ["LICENSE", "LICENSE.md", "license"].map((file) => join(folder, path, file)).find((file) => existsSync(file));
    if (license !== undefined) {
      found.add(`${name}\n\n${readFileSync(license, "utf8").trim()}`);
      continue;
    }
    const comments = readFileSync(join(folder, input), "utf8").match(/(?:^\/\/.*\n)+/gm) ?? [];
    const notice = comments.find((comment) => /copyright/i.test(comment));
    if (notice !== undefined) found.add(`${name}\n\n${notice.replace(/^\/\/ ?/gm, "").trim()}`);
  }
  return `/*!\n${[...found].join("\n\n")}\n*/\n`;
}
