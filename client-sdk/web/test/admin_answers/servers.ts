/** The other systems that nodes call. */
import { generateKeyPairSync, sign } from "node:crypto";
import type { RequestListener } from "node:http";
import { buffer } from "node:stream/consumers";

const JSON_TYPE = { "content-type": "application/json" };

/** Takes hooks, commands, checks and notifications. It fails at the path /broken. */
export const receiver: RequestListener = (request, response) => {
  const status = request.url?.startsWith("/broken") ? 500 : 200;
  const body = JSON.stringify({ results: [{ action: "allow" }] });
  request.resume().on("end", () => response.writeHead(status, JSON_TYPE).end(body));
};

/** An OpenID Connect provider that vouches for one person. It takes the nonce as the code. */
export function provider(person: object): RequestListener {
  const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
  return async (request, response) => {
    const issuer = `http://${request.headers.host}`;
    const answer = (body: object) => response.writeHead(200, JSON_TYPE).end(JSON.stringify(body));
    if (request.url === "/keys") return answer({ keys: [{ ...publicKey.export({ format: "jwk" }), kid: "only" }] });
    if (request.url !== "/token") {
      const endpoints = { authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/token` };
      return answer({ issuer, jwks_uri: `${issuer}/keys`, ...endpoints });
    }
    const nonce = new URLSearchParams(`${await buffer(request)}`).get("code");
    const iat = Math.floor(Date.now() / 1_000);
    const claims = { ...person, iss: issuer, aud: "chat", iat, auth_time: iat, exp: iat + 600, nonce };
    const signed = `${encode({ alg: "RS256", kid: "only" })}.${encode(claims)}`;
    const signature = sign("sha256", Buffer.from(signed), privateKey).toString("base64url");
    return answer({ token_type: "Bearer", access_token: "unused", id_token: `${signed}.${signature}` });
  };
}

/** An S3 server with one bucket, in memory. */
export function bucket(): RequestListener {
  const objects = new Map<string, Buffer>();
  const changed = new Date();
  const about = { etag: '"1"', "last-modified": changed.toUTCString() };
  return async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://bucket");
    const [key, body] = [pathname.split("/").slice(2).join("/"), await buffer(request).catch(() => undefined)];
    if (body === undefined) return response.destroy();
    if (searchParams.has("list-type")) {
      const names = [...objects.keys()].filter((name) => name.startsWith(searchParams.get("prefix") ?? "")).sort();
      const time = `<LastModified>${changed.toISOString()}</LastModified>`;
      const item = (name: string) =>
        `<Contents><Key>${name}</Key><Size>${objects.get(name)?.length}</Size>${time}</Contents>`;
      return response.end(`<ListBucketResult>${names.map(item).join("")}</ListBucketResult>`);
    }
    if (searchParams.size > 0) return response.writeHead(501).end();
    if (request.method === "PUT") objects.set(key, body);
    if (request.method === "DELETE") objects.delete(key);
    if (request.method === "PUT" || request.method === "DELETE") return response.writeHead(200, about).end();
    const object = objects.get(key);
    if (object === undefined) return response.writeHead(404).end();
    return response.writeHead(200, { ...about, "content-length": object.length }).end(object);
  };
}
