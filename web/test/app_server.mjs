// Serves the built app, and passes everything else on to a real node. As a program, it prints the address:
// FOLKMOOT=PROGRAM node test/app_server.mjs [PORT]
import { readFileSync } from "node:fs";
import { createServer, request as ask } from "node:http";
import { connect } from "node:net";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { dist, realNode } from "./bundle.mjs";

const TYPES = {
  ".html": "text/html; charset=utf-8", ".js": "text/javascript", ".css": "text/css", ".json": "application/json", ".svg": "image/svg+xml",
  ".png": "image/png", ".wasm": "application/wasm", ".txt": "text/plain; charset=utf-8", ".webmanifest": "application/manifest+json",
};

export class AppServer {
  #sockets = new Set();
  #isCut = false;
  /** Names of files of the app that it does not serve. */
  missing = new Set();
  /** Gets the path of each answer of the node, which waits for its result. */
  beforeAnswer = () => {};

  /** `options` are those of the node. With `accounts`, the node's `url` is that of this server. */
  static async start({ accounts = false, flags = [], ...options } = {}, port = 0) {
    const { RealNode } = await realNode();
    const server = await AppServer.#listen(port);
    // Passkeys need a name.
    const origin = `http://${accounts ? "localhost" : "127.0.0.1"}:${server.http.address().port}`;
    server.url = `${origin}/`;
    try {
      server.node = await RealNode.start({ ...options, flags: accounts ? [...flags, "--url", origin, "--acme", "off"] : flags });
    } catch (error) {
      server.http.close();
      throw error;
    }
    return server.#takePolicy();
  }

  /** Serves the app for a node that already runs, with this port for plain HTTP. */
  static async before(port) {
    const server = await AppServer.#listen(0);
    server.url = `http://127.0.0.1:${server.http.address().port}/`;
    server.node = { local: `127.0.0.1:${port}`, keyOf: () => "", stop() {} };
    return server.#takePolicy();
  }

  static async #listen(port) {
    const server = new AppServer();
    server.http = createServer((request, response) => server.#answer(request, response));
    server.http.on("upgrade", (request, socket, head) => server.#pass(request, socket, head));
    await new Promise((resolve) => server.http.listen(port, "127.0.0.1", resolve));
    return server;
  }

  /** The files must load under the node's own policy. */
  async #takePolicy() {
    this.policy = (await fetch(`http://${this.node.local}/`)).headers.get("content-security-policy");
    return this;
  }

  #answer(request, response) {
    if (this.#isCut) return request.destroy();
    const path = new URL(request.url, this.url).pathname;
    if (/^\/(v1|admin|console)\//.test(path)) return this.#ask(request, response);
    const name = path.slice(1) || "index.html";
    if (this.missing.has(name)) return response.writeHead(404).end();
    try {
      const body = readFileSync(join(dist, "app", name));
      response.writeHead(200, { "content-type": TYPES[extname(name)] ?? "application/octet-stream", "cache-control": "no-cache", "content-security-policy": this.policy });
      response.end(body);
    } catch {
      response.writeHead(404).end();
    }
  }

  #ask(request, response) {
    const { method, url, headers } = request;
    // Tests open `#name=…` without the key of the printed link.
    if (url === "/v1/app/token") headers.authorization ??= `Bearer ${this.node.keyOf("app")}`;
    const passed = ask(`http://${this.node.local}${url}`, { method, headers }, async (answer) => {
      await this.beforeAnswer(url);
      response.writeHead(answer.statusCode, answer.headers);
      answer.pipe(response);
    });
    passed.on("error", () => response.destroy());
    request.pipe(passed);
  }

  /** Connects a WebSocket with the node. */
  #pass(request, near, head) {
    if (this.#isCut) return near.destroy();
    const [host, port] = this.node.local.split(":");
    const far = connect(Number(port), host, () => {
      const headers = request.rawHeaders.flatMap((name, at, all) => (at % 2 === 0 ? [`${name}: ${all[at + 1]}`] : []));
      far.write(`${request.method} ${request.url} HTTP/1.1\r\n${headers.join("\r\n")}\r\n\r\n`);
      far.write(head);
      near.pipe(far).pipe(near);
    });
    this.#sockets.add(near);
    for (const [socket, other] of [[near, far], [far, near]]) socket.on("error", () => other.destroy()).on("close", () => other.destroy());
    near.on("close", () => this.#sockets.delete(near));
  }

  /** Cuts the connection of all browsers, or repairs it. */
  set cut(isCut) {
    this.#isCut = isCut;
    if (isCut) for (const socket of this.#sockets) socket.destroy();
  }

  async stop() {
    this.cut = true;
    this.http.closeAllConnections();
    this.http.close();
    await this.node.stop();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const server = await AppServer.start({}, Number(process.argv[2] ?? 0));
  console.log(server.url);
  process.once("SIGINT", () => void server.stop());
}
