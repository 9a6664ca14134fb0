// A page with the built SDK and its encryption, under a strict content security policy.
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { dirname, join } from "node:path";
import { Folkmoot, userIdText } from "../../client-sdk/web/dist/folkmoot.js";
import { realNode, require } from "./bundle.mjs";

const dist = join(dirname(require.resolve("./package.json")), "dist");
const POLICY = "script-src 'self' 'wasm-unsafe-eval'";
const MAIN = `
  import { BrowserStore, Folkmoot } from "/folkmoot.js";
  const settings = await (await fetch("/settings")).json();
  window.client = Folkmoot.connect({ ...settings, store: new BrowserStore(), encryption: () => import("/encryption.js") });
  window.messages = (id) => client.group(id).view.messages.filter(({ kind }) => kind === "message");
  window.texts = (id) => messages(id).map(({ text, unreadable }) => unreadable?.reason ?? text).join();
  await client.ready;
  window.encryption = await client.encryption();`;

export async function startNode() {
  const node = await (await realNode()).RealNode.start({ flags: ["--sends-per-second", "100000"] });
  while (!(await node.connect("first")).welcome.encryption) await new Promise((resolve) => setTimeout(resolve, 200));
  return node;
}

/** A user with keys, outside of the browser. */
export async function person(node, name) {
  const values = new Map();
  const client = Folkmoot.connect({
    urls: [`ws://${node.local}/v1/ws`],
    token: await node.token(name),
    keys: { get: (key) => values.get(key), set: (key, value) => values.set(key, value), names: () => values.keys() },
    encryption: () => import("../../client-sdk/web/dist/encryption.js"),
  });
  const { user } = await client.ready;
  await (await client.encryption()).setUp();
  return { client, user: userIdText(user) };
}

/** `/tabs` has the page twice, as `frames[0]` and `frames[1]`. */
export async function servePage(node, user) {
  const built = (name, type = "text/javascript") => [`/${name}`, [type, readFileSync(join(dist, name))]];
  const files = new Map([
    ["/", ["text/html", '<!doctype html><script type="module" src="/main.js"></script>']],
    ["/tabs", ["text/html", '<!doctype html><iframe src="/"></iframe><iframe src="/"></iframe>']],
    ["/main.js", ["text/javascript", MAIN]],
    ["/settings", ["application/json", JSON.stringify({ urls: [node.url], token: await node.token(user) })]],
    ...[built("folkmoot.js"), built("encryption.js"), built("keys-worker.js"), built("keys.wasm", "application/wasm")],
  ]);
  const server = createServer((request, response) => {
    const [type, body] = files.get(request.url) ?? ["text/html", "<!doctype html>"];
    response.writeHead(200, { "content-type": type, "content-security-policy": POLICY }).end(body);
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  return { origin: `http://127.0.0.1:${server.address().port}`, close: () => server.close() };
}
