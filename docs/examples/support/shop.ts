// What the server and the bot share: the shop's data, and its access to the node.
import { createHmac } from "node:crypto";

export const PEOPLE = [
  { sub: "ann", name: "Ann Lee", kind: "customer" },
  { sub: "bob", name: "Bob Okafor", kind: "customer" },
  { sub: "sam", name: "Sam Rivera", kind: "agent" },
  { sub: "bot", name: "Teashop bot", kind: "agent" },
];
export const ORDERS = [
  { number: "1001", customer: "ann", item: "Cast iron teapot", state: "On its way" },
  { number: "1002", customer: "bob", item: "Sencha, 250 g", state: "Delivered" },
];

const { CHAT_URL = "http://127.0.0.1:7080", CHAT_KEY, CHAT_SECRET = "" } = process.env;
if (!CHAT_KEY || !CHAT_SECRET) throw new Error("set CHAT_KEY and CHAT_SECRET: see README.md");
export const urls = [new URL("/v1/ws", CHAT_URL).href.replace("http", "ws")];

export async function api(method: string, path: string, body?: object): Promise<{ id: string }> {
  const headers = { authorization: `Bearer ${CHAT_KEY}`, "content-type": "application/json" };
  const answer = await fetch(new URL(`/v1/${path}`, CHAT_URL), { method, headers, body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(`${method} ${path}: ${await answer.text()}`);
  return answer.json();
}

/** A JWT for one hour. Clients ask for the next one themselves. */
export function signToken(sub: string): string {
  const iat = Math.floor(Date.now() / 1000);
  const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const text = `${encode({ alg: "HS256" })}.${encode({ sub, iss: "folkmoot", aud: "folkmoot", iat, exp: iat + 3600 })}`;
  return `${text}.${createHmac("sha256", CHAT_SECRET).update(text).digest("base64url")}`;
}
