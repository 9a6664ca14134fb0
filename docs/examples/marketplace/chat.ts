// The server's access to the cluster. Neither the key nor the secret may reach a browser.
import { createHmac } from "node:crypto";

export type Access = { url: string; key: string; secret: string };

export class Chat {
  readonly #access: Access;

  constructor(access: Access) {
    this.#access = access;
  }

  /** Calls the HTTP API. The `cause` of a refusal is the API's error, with its `name` and `temporary`. */
  async api<Answer>(method: string, path: string, body?: object): Promise<Answer> {
    const { url, key } = this.#access;
    const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
    const answer = await fetch(new URL(`/v1/${path}`, url), { method, headers, body: JSON.stringify(body) });
    const text = await answer.text();
    const json = answer.headers.get("content-type")?.includes("json") ? JSON.parse(text) : undefined;
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`, { cause: json?.error });
    return json;
  }

  /** A JWT for one hour. Take `sub` from your own session, never from the request's parameters. */
  signToken(sub: string): string {
    const iat = Math.floor(Date.now() / 1000);
    const claims = { sub, iss: "folkmoot", aud: "folkmoot", iat, exp: iat + 3600 };
    const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
    const text = `${encode({ alg: "HS256" })}.${encode(claims)}`;
    return `${text}.${createHmac("sha256", this.#access.secret).update(text).digest("base64url")}`;
  }
}
