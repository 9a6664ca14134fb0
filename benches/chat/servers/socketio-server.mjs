// The least chat that a developer would build on Socket.IO: tokens, members and messages in PostgreSQL, committed before
// the delivery. It has no unread counts, search, permissions or protection from doubled messages.
import { createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import pg from "pg";
import { Server } from "socket.io";
import { SECRET } from "../../shared/node.mjs";
import { HOST, port } from "../../shared/processes.mjs";
import { database } from "../postgres.mjs";
import { CERTIFICATE, KEY } from "../tls.mjs";

const pool = new pg.Pool({ ...database, idleTimeoutMillis: 0 });
/** @param {string} name @param {string} text @param {string[]} values */
const query = async (name, text, ...values) => (await pool.query({ name, text, values })).rows;
const https = createServer({ cert: readFileSync(CERTIFICATE), key: readFileSync(KEY) });
const io = new Server(https, { transports: ["websocket"], serveClient: false });
const queues = new Map(); // a room's messages are stored and sent in one order

// This saves memory, as Socket.IO's manual advises.
io.engine.on("connection", (raw) => {
  raw.request = null;
});
io.use((socket, next) => {
  const [head, claims, signature] = socket.handshake.auth.token.split(".");
  if (createHmac("sha256", SECRET).update(`${head}.${claims}`).digest("base64url") !== signature)
    return next(new Error("wrong token"));
  socket.data.user = JSON.parse(Buffer.from(claims, "base64url").toString()).sub;
  next();
});
io.on("connection", (socket) => {
  socket.on("enter", async (room, answer) => {
    await query("join", "INSERT INTO members VALUES ($1, $2) ON CONFLICT DO NOTHING", room, socket.data.user);
    socket.join(room);
    answer(
      (
        await query(
          "page",
          "SELECT id, sender, time, text FROM messages WHERE room = $1 ORDER BY id DESC LIMIT 50",
          room,
        )
      ).reverse(),
    );
  });
  socket.on("say", (room, text) => {
    if (!socket.rooms.has(room)) return;
    queues.set(
      room,
      Promise.resolve(queues.get(room)).then(async () => {
        const [row] = await query(
          "say",
          "INSERT INTO messages (room, sender, text) VALUES ($1, $2, $3) RETURNING id, time",
          room,
          socket.data.user,
          text,
        );
        io.to(room).emit("message", { ...row, room, sender: socket.data.user, text });
      }),
    );
  });
});
https.listen(port(0), HOST);
