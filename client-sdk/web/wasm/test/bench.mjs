// Measures keys.wasm in Node, and with --browsers also in Chromium and Firefox. Usage: npm run bench [-- --browsers]
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { build } from "esbuild";
import { WholeBrowser } from "../../../../web/test/browser.mjs";
import { Firefox } from "../../../../web/test/firefox.mjs";
import { measure } from "./measure.mjs";

const wasm = readFileSync(new URL("../keys.wasm", import.meta.url));
const { outputFiles } = await build({
  entryPoints: [`${import.meta.dirname}/measure.mjs`],
  bundle: true,
  format: "esm",
  write: false,
});
const page = `<!doctype html><script type="module">
  import { measure } from "/measure.js";
  window.measure = async () => JSON.stringify(await measure(await (await fetch("/keys.wasm")).arrayBuffer()));
</script>`;
const files = {
  "/measure.js": ["text/javascript", outputFiles[0].text],
  "/keys.wasm": ["application/wasm", wasm],
};
const server = createServer((request, response) => {
  const [type, body] = files[request.url] ?? ["text/html", page];
  response.writeHead(200, { "content-type": type }).end(body);
});
await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));

const milliseconds = { Node: await measure(wasm) };
for (const Kind of process.argv.includes("--browsers") ? [WholeBrowser, Firefox] : []) {
  const browser = await Kind.start();
  try {
    await browser.go(`http://127.0.0.1:${server.address().port}/`);
    await browser.until("window.measure", "the page");
    milliseconds[Kind.title] = JSON.parse(await browser.value("measure()"));
  } finally {
    await browser.close();
  }
}
console.table(milliseconds);
server.close();
