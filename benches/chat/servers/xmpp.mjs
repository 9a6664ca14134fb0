// The client for both XMPP servers: WebSocket (RFC 7395), SASL PLAIN, MUC, and the history from the archive (MAM).
import { HOST, output, port } from "../../shared/processes.mjs";
import { openSocket } from "../tls.mjs";

/** @import { Client, Fail, OnText } from "../types.js" */
/** @typedef {{ name: string, talkTo(other: Person): Promise<void> }} Person */

export const PASSWORD = "secret";
const [OPEN, ROOM] = [
  "<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='localhost' version='1.0'/>",
  "room@rooms.localhost",
];
const ROOM_OPTIONS = {
  FORM_TYPE: "http://jabber.org/protocol/muc#roomconfig",
  "muc#roomconfig_persistentroom": 1,
  "muc#roomconfig_presencebroadcast": "moderator",
};
const address = `wss://${HOST}:${port(0)}/ws`;

export async function answers() {
  const socket = await openSocket(
    address,
    ["xmpp"],
    () => false,
    () => {},
  );
  socket.close();
  return true;
}

/** @param {string} name */
export const debianVersion = (name) => output("dpkg-query", "-W", name).split(/[\t-]/)[1];

/** @param {Person} a @param {Person} b */
export const pair = (a, b) => Promise.all([a.talkTo(b), b.talkTo(a)]);

/** @param {string} name @param {OnText} onText @param {Fail} fail @returns {Promise<Client & Person>} */
export async function connect(name, onText, fail) {
  /** @type {string[]} */
  const page = [];
  let [to, type, count, presences] = [ROOM, "groupchat", 0, 0];
  /** @param {string} frame */
  const onFrame = (frame) => {
    if (/^<[^>]*(type=.error|failure|:error)/.test(frame)) throw new Error(`the server says: ${frame.slice(0, 400)}`);
    if (frame.startsWith("<presence") && ++presences > 10) fail("presence is broadcast");
    const from = frame.indexOf("<body>");
    if (from < 0) return false;
    const text = frame.slice(from + 6, frame.indexOf("</body>", from));
    if (frame.includes("<forwarded")) page.push(text);
    else onText(text);
    return true;
  };
  const socket = await openSocket(address, ["xmpp"], onFrame, fail);
  /** @param {string} body @param {string} [target] */
  const set = (body, target) =>
    socket.ask(
      `<iq xmlns='jabber:client' type='set' id='q${++count}'${target ? ` to='${target}'` : ""}>${body}</iq>`,
      new RegExp(`^<iq[^>]* id=.q${count}\\b`),
    );
  const join = () =>
    socket.ask(
      `<presence xmlns='jabber:client' to='${ROOM}/${name}'><x xmlns='http://jabber.org/protocol/muc'><history maxstanzas='0'/></x></presence>`,
      /code=.110/,
    );
  await socket.ask(OPEN, /features/);
  await socket.ask(
    `<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>${btoa(`\0${name}\0${PASSWORD}`)}</auth>`,
    /^<success/,
  );
  await socket.ask(OPEN, /features/);
  await set("<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>r</resource></bind>");
  return {
    name,
    async talkTo(other) {
      [to, type] = [`${other.name}@localhost`, "chat"];
      await socket.ask("<presence xmlns='jabber:client'/>", /^<presence/);
    },
    async createRoom() {
      await join();
      const fields = Object.entries(ROOM_OPTIONS)
        .map(([key, value]) => `<field var='${key}'><value>${value}</value></field>`)
        .join("");
      await set(
        `<query xmlns='http://jabber.org/protocol/muc#owner'><x xmlns='jabber:x:data' type='submit'>${fields}</x></query>`,
        ROOM,
      );
      return ROOM;
    },
    async enter() {
      await join();
      await set(
        "<query xmlns='urn:xmpp:mam:2'><set xmlns='http://jabber.org/protocol/rsm'><max>50</max><before/></set></query>",
        ROOM,
      );
      return page.splice(0);
    },
    send: (text) =>
      socket.send(
        `<message xmlns='jabber:client' to='${to}' type='${type}' id='m${++count}'><body>${text}</body></message>`,
      ),
    close: socket.close,
  };
}
