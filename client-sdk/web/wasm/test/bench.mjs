// Measures keys.wasm in Node, and with --browsers also in Chromium and Firefox. Usage: npm run bench [-- --browsers]
import { createServer } from "node:http";
import { WholeBrowser } from "../../../../web/test/browser.mjs";
import { Firefox } from "../../../../web/test/firefox.mjs";
import { bundle, load, wasm } from "./bundle.mjs";

const page = `<!doctype html><script type="module">
  import { measure } from "/measure.js";
  window.measure = async () => JSON.stringify(await measure(await (await fetch("/keys.wasm")).arrayBuffer()));
</script>`;
const files = {
  "/measure.js": ["text/javascript", await bundle("measure.mjs")],
  "/keys.wasm": ["application/wasm", wasm],
};
const server = createServer((request, response) => {
  const [type, body] = files[request.url] ?? ["text/html", page];
  response.writeHead(200, { "content-type": type }).end(body);
});
await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));

const milliseconds = { Node: await (await load("measure.mjs")).measure(wasm) };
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
