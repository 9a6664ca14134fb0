// Bun's WebSocket topics, for `folkmoot-bench fanout`: each message goes to all other connections.
const [port, chain, key] = process.argv.slice(2);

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
