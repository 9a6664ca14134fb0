// The server's access to the node. Browsers never get this file.
import { createHmac } from "node:crypto";

const { CHAT_URL = "http://127.0.0.1:7080", CHAT_KEY, CHAT_SECRET = "" } = process.env;
if (!CHAT_KEY || !CHAT_SECRET) throw new Error("set CHAT_KEY and CHAT_SECRET: see README.md");
export const urls = [new URL("/v1/ws", CHAT_URL).href.replace("http", "ws")];
export const STREAM = { key: "stream-1", title: "Tea tasting" };

let group: string | undefined;

/** All your servers get the same group for one key, so you need not store its id. */
export async function groupOfStream(): Promise<string> {
  if (group) return group;
  const answer = await fetch(new URL(`/v1/group-keys/${STREAM.key}`, CHAT_URL), {
    method: "PUT",
    headers: { authorization: `Bearer ${CHAT_KEY}`, "content-type": "application/json" },
    body: JSON.stringify({ name: STREAM.title, open: true, watchable: true, member_cap: 100_000 }),
  });
  if (!answer.ok) throw new Error(`the node answered: ${await answer.text()}`);
  group = String((await answer.json()).id);
  return group;
}

/** A JWT for one hour. Clients ask for the next one themselves. */
export function signToken(claims: object): string {
  const iat = Math.floor(Date.now() / 1000);
  const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const all = { ...claims, iss: "folkmoot", aud: "folkmoot", iat, exp: iat + 3600 };
  const text = `${encode({ alg: "HS256" })}.${encode(all)}`;
  return `${text}.${createHmac("sha256", CHAT_SECRET).update(text).digest("base64url")}`;
}
