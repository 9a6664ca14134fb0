// An OpenID Connect provider that signs in whomever the test names, without a question.
import { generateKeyPairSync, sign } from "node:crypto";
import { createServer } from "node:http";

const encode = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");

/**
 * Starts it until the end of the test. While `refuses` is set, it turns the person down. `people` has the claims of each
 * `sub` for later refreshes, and `onRefresh` may return another status and body for a token, which begins with that `sub`.
 */
export async function startProvider(t, person, authorize = "/authorize") {
  const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const provider = { clientId: "chat", refuses: false, signOuts: 0, people: new Map(), scopes: [], tokens: [], revoked: [], onRefresh: () => undefined };
  let nonce;
  const idToken = (claims) => {
    const iat = Math.floor(Date.now() / 1_000);
    const signed = `${encode({ alg: "RS256", kid: "only" })}.${encode({ ...claims, iss: provider.issuer, aud: provider.clientId, iat, exp: iat + 600, nonce })}`;
    return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
  };
  const server = createServer(async (request, response) => {
    const { issuer } = provider;
    const { pathname, searchParams: query } = new URL(request.url, issuer);
    const form = new URLSearchParams(Buffer.concat(await request.toArray()).toString());
    const answer = (body, status = 200) => response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    const leadTo = (location) => response.writeHead(303, { location }).end();
    if (pathname === "/keys") return answer({ keys: [{ ...publicKey.export({ format: "jwk" }), kid: "only", alg: "RS256", use: "sig" }] });
    if (pathname === "/token" && form.has("refresh_token")) {
      const [token] = form.getAll("refresh_token");
      const [sub] = token.split(".");
      const [status, body] = provider.onRefresh(token) ?? [200, { access_token: sub, id_token: idToken(provider.people.get(sub)) }];
      return answer(body, status);
    }
    if (pathname === "/token") {
      provider.people.set(person.sub, { ...person });
      const refresh_token = provider.scopes.at(-1).includes("offline_access") ? `${person.sub}.${provider.tokens.length}` : undefined;
      if (refresh_token !== undefined) provider.tokens.push(refresh_token);
      return answer({ token_type: "Bearer", access_token: person.sub, id_token: idToken(person), refresh_token });
    }
    if (pathname === "/userinfo") {
      const claims = provider.people.get(request.headers.authorization.slice("Bearer ".length));
      return claims === undefined ? response.writeHead(401).end() : answer(claims);
    }
    if (pathname === "/revoke") {
      provider.revoked.push(form.get("token"));
      return response.end();
    }
    if (pathname === authorize) {
      provider.scopes.push(query.get("scope"));
      nonce = query.get("nonce");
      const result = provider.refuses ? { error: "access_denied" } : { code: "granted" };
      return leadTo(`${query.get("redirect_uri")}?${new URLSearchParams({ ...result, state: query.get("state") })}`);
    }
    if (pathname === "/sign-out") {
      provider.signOuts++;
      return leadTo(query.get("post_logout_redirect_uri"));
    }
    answer({ issuer, authorization_endpoint: `${issuer}${authorize}`, userinfo_endpoint: `${issuer}/userinfo`, revocation_endpoint: `${issuer}/revoke`, token_endpoint: `${issuer}/token`, jwks_uri: `${issuer}/keys`, end_session_endpoint: `${issuer}/sign-out` });
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close().closeAllConnections());
  provider.issuer = `http://127.0.0.1:${server.address().port}`;
  return provider;
}
