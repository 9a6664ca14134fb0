// Builds `@folkmoot/react/web`, and programs of other applications that use it.
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { require } from "./bundle.mjs";

export { component } from "./component.mjs";
export const place = (path) => fileURLToPath(new URL(path, import.meta.url));

/** Has the built package. */
export const folder = mkdtempSync(join(tmpdir(), "folkmoot-components-"));
process.once("exit", () => rmSync(folder, { recursive: true }));
execFileSync(process.execPath, [place("../build_components.mjs"), folder]);

/** Bundles a program as if it had installed the packages. */
export const bundle = (options) =>
  require("esbuild").build({
    bundle: true,
    format: "esm",
    jsx: "automatic",
    tsconfigRaw: {},
    alias: {
      "@folkmoot/client": place("../../client-sdk/web/src/index.ts"),
      "@folkmoot/react": place("../../client-sdk/react/src/index.ts"),
      "@folkmoot/react/web": join(folder, "index.js"),
      react: place("../node_modules/react"),
      "react-dom": place("../node_modules/react-dom"),
    },
    ...options,
  });

/** Serves `html`, and `script` as page.js. Returns the address. */
export async function serve(t, script, html) {
  await bundle({ entryPoints: { page: place(script) }, outdir: folder });
  const server = createServer(({ url }, response) => {
    const file = join(folder, url);
    if (!/^\/[\w-]+\.(js|json|wasm)$/.test(url) || !existsSync(file))
      return response.writeHead(200, { "content-type": "text/html" }).end(html);
    response
      .writeHead(200, { "content-type": url.endsWith(".js") ? "text/javascript" : `application/${url.split(".")[1]}` })
      .end(readFileSync(file));
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}/`;
}
