/** Accounts, roles, providers, passkeys, laptops and the shared configuration. */
import { blake3 } from "@noble/hashes/blake3.js";
import type { RealNode } from "../../support/real_node.ts";
import type { Api } from "../api.ts";
import { recordAudit } from "../parts.ts";
import { addPasskey } from "../passkey.ts";
import { provider } from "../servers.ts";
import type { Stage } from "../stage.ts";

const ORIGIN = "http://localhost:7080";
const OLGA = { name: "Olga", password: "a long and unusual password" };

interface Server {
  readonly stage: Stage;
  readonly node: RealNode;
  /** The admin port. */
  readonly api: Api;
  /** The owner in the app, and in the console. */
  readonly app: Api;
  readonly browser: Api;
  readonly olga: string;
}

const secretOf = (link: string): string => link.slice(link.indexOf("=") + 1);

export async function access(stage: Stage): Promise<void> {
  const [node, api] = await stage.start({ flags: [`--url=${ORIGIN}`] });
  const [app, browser] = [stage.caller(node, "/v1"), stage.caller(node, "/admin/v1")];
  const { link } = await api.post("/owner-link");
  const { user } = await app.prepare("/sign-in/owner", { link: secretOf(link), ...OLGA });
  const olga = stage.placeholders.name(user, "olga");
  await app.prepare("/sign-in/token");
  await browser.post("/sign-in", OLGA);
  await browser.get("/session");
  for (const act of [keys, laptop, providers, configuration, passkeys]) {
    await act({ stage, node, api, app, browser, olga });
  }
  await browser.post("/sign-out");
  await api.post(`/people/${olga}/password-link`);

  const volatile = ["seq", "head", "next", "waiting"];
  await api.get("/audit?action=key.create&limit=1", { label: "page", volatile });
  await api.get("/audit/export?region=local", {
    volatile: [...volatile, "entry"],
    part: (all) => ({ ...all, lines: all.lines.slice(0, 1) }),
  });
  await recordAudit(
    api,
    `owner.link console.sign_in credential.adopt key.revoke laptop.login laptop.logout provider.set provider.attach provider.detach
    provider.remove passwords.set role.set person.email person.password_link config.set person.passkey_link
    console.passkey role.passkey audit.export`,
  );
}

async function keys({ stage, node, api, browser, olga }: Server): Promise<void> {
  const { key } = await browser.post("/keys", { name: "deploy", role: "auditor", seconds: 3_600 });
  await browser.prepare("/keys", { name: "shop", scopes: ["read", "post"] });
  await api.prepare("/keys", { name: "graphs", scopes: ["metrics"] });
  await browser.prepare("/hooks", {
    url: `${await stage.serve((_, response) => response.end())}/in`,
    kinds: ["banned"],
  });
  await browser.get("/hooks");
  await api.post(`/people/${olga}/email`, { email: "olga@example.org" });
  await api.get(`/people/${olga}`);
  const script = stage.caller(node, "/admin/v1", key);
  await script.get("/session", { label: "key" });
  await script.get("/keys", { label: "without the right", status: 403 });
  await browser.post("/credentials/adopt", { keys: ["graphs"] });
  await api.post("/keys/revoke", { name: "graphs" });
}

async function laptop({ stage, node, api, browser }: Server): Promise<void> {
  const key = `fmk_${"A".repeat(43)}`;
  const hash = blake3(Buffer.from(key), { context: Buffer.from("folkmoot v1 limited key") });
  const asking = { hash: Buffer.from(hash).toString("hex"), device: "Olga's laptop" };
  const { code } = await stage.caller(node, "/admin/v1").post("/logins", asking);
  await browser.get(`/logins/${code}`);
  await browser.post(`/logins/${code}/confirm`);
  await api.get("/keys");
  await stage.caller(node, "/admin/v1", key).post("/logout");
}

async function providers({ stage, node, api, olga }: Server): Promise<void> {
  const person = { sub: "p-1", name: "Paul", preferred_username: "paul", email: "paul@example.org", groups: ["ops"] };
  const issuer = await stage.serve(provider({ ...person, email_verified: true }));
  await api.post("/providers", {
    ...{ name: "company", label: "Acme", issuer, client_id: "chat", client_secret: "hush", client_auth: "post" },
    ...{ roles_claim: "groups", roles: { ops: "operator" }, allow: ["ops"], recheck_seconds: 3_600 },
  });
  const browser = stage.caller(node, "/admin/v1");
  const { url, pending } = await stage
    .caller(node, "/v1")
    .prepare("/sign-in/providers/company/start", { page: "console" });
  const asked = new URL(url).searchParams;
  const query = new URLSearchParams({ code: asked.get("nonce") ?? "", state: asked.get("state") ?? "" });
  const back = await fetch(`http://${node.local}/v1/sign-in/providers/company/callback?${query}`, {
    redirect: "manual",
  });
  const answer = secretOf(back.headers.get("location") ?? "");
  const { user } = await browser.post("/sign-in", { provider: { pending, answer } }, { label: "provider" });
  const paul = stage.placeholders.name(user, "paul");

  await api.get("/people");
  await api.get(`/people/${paul}`, { label: "provider" });
  await api.get("/roles");
  await api.get("/connections");
  await api.post("/roles", { user: paul, role: "none" }, { label: "returns" });
  await api.post("/roles", { user: paul, role: "moderator" });
  await api.post("/providers/company/attach", { user: olga, sub: "o-1" });
  await api.post("/providers/company/detach", { user: olga });
  await api.post("/providers/company/attach", { user: olga, sub: "p-1", take: true }, { label: "take" });
  await api.prepare("/providers/company/detach", { user: olga });
  await api.post("/passwords", { for: "everybody" });
  await api.get("/providers");
  await api.post("/providers/company/remove", { accept_loss: true });
  await api.get("/providers", { label: "former" });
}

async function configuration({ api }: Server): Promise<void> {
  await api.post("/config", { values: { sends_burst: 500, media_file_mb: "10", link_previews: "off" } });
  await api.post("/config", { values: { sends_burst: null, jwt_old_secret: "x".repeat(40) } }, { label: "secret" });
  await api.get("/config");
}

async function passkeys({ api, app, browser, olga }: Server): Promise<void> {
  await app.prepare("/sign-in", OLGA);
  const [phone, stick] = [await addPasskey(app, ORIGIN, "Phone"), await addPasskey(app, ORIGIN, "Stick")];
  const { link } = await api.post(`/people/${olga}/passkey-link`);
  await browser.post("/sign-in", { passkey: await phone(), link: secretOf(link) }, { label: "passkey" });
  await browser.post("/session/passkeys", { passkey: await stick() });
  await browser.post("/roles/passkey", { required: true });
  await browser.get("/sign-in");
  await api.get("/roles", { label: "passkeys" });
}
