// A lone Folkmoot node that contacts no other machine, and the tokens of its users.
import { createHmac } from "node:crypto";
import { resolve } from "node:path";
import { folder, HOST, launch, port, untilUp } from "./processes.mjs";

export const PROGRAM = resolve(process.env.FOLKMOOT ?? "target/release/folkmoot");
export const SECRET = "chat".repeat(16);
export const [LISTEN, GOSSIP, ADMIN, LOCAL_HTTP] = [0, 1, 2, 3].map((offset) => `${HOST}:${port(offset)}`);

/** @param {string[]} moreFlags */
export async function startNode(localHttp = "off", moreFlags = [], program = PROGRAM) {
  const addresses = `--listen ${LISTEN} --gossip ${GOSSIP} --admin ${ADMIN} --local-http ${localHttp}`;
  const flags = `${addresses} --link-previews off --acme off --calls off --sends-per-second 10000 --jwt-secret ${SECRET}`;
  launch([program, "start", "--data", `${folder}/data`, ...flags.split(" "), ...moreFlags]);
  await untilUp(async () => (await fetch(`http://${ADMIN}/readyz`)).ok);
}

/** @param {string} sub */
export function token(sub) {
  const iat = Math.floor(Date.now() / 1e3);
  const parts = [
    { alg: "HS256", typ: "JWT" },
    { sub, name: sub, iss: "folkmoot", aud: "folkmoot", iat, exp: iat + 86_400 },
  ];
  const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${createHmac("sha256", SECRET).update(text).digest("base64url")}`;
}
