// Bun's WebSocket topics, for `folkmoot-bench fanout`: each message goes to all other connections.
const [port, chain, key] = process.argv.slice(2);

/**
 * The part of Bun that this script uses.
 * @typedef {{ subscribe(topic: string): void, publish(topic: string, message: Uint8Array): void }} Socket
 * @typedef {object} ServeOptions
 * @property {string} hostname
 * @property {number} port
 * @property {{ cert: Blob, key: Blob }} tls
 * @property {(request: Request, server: { upgrade(request: Request): boolean }) => Response | undefined} fetch
 * @property {{ idleTimeout: number, sendPings: boolean, perMessageDeflate: boolean, open(socket: Socket): void,
 *   message(socket: Socket, message: Uint8Array): void }} websocket
 */
/** @type {{ serve(options: ServeOptions): void, file(path: string | undefined): Blob }} */
const Bun = Reflect.get(globalThis, "Bun");

Bun.serve({
  hostname: "127.0.0.1",
  port: Number(port),
  tls: { cert: Bun.file(chain), key: Bun.file(key) },
  fetch: (request, server) => (server.upgrade(request) ? undefined : new Response(null, { status: 426 })),
  websocket: {
    // Listeners send nothing.
    idleTimeout: 0,
    sendPings: false,
    perMessageDeflate: false,
    open: (socket) => socket.subscribe("room"),
    message: (socket, message) => socket.publish("room", message),
  },
});
