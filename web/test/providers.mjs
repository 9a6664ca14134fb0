// Sign-in at a real OpenID Connect provider, and with passkeys, in a cluster of two regions. Each sign-in begins at one node and
// ends at the other. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash, generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { createServer } from "node:http";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { realNode } from "./bundle.mjs";
import { IdentityProvider, Visitor } from "./identity_provider.mjs";
import { startProvider } from "./mock_provider.mjs";

const DOMAIN = "chat.test";
const ORIGIN = `https://${DOMAIN}`;
const FLAGS = ["--url", ORIGIN, "--acme", "off", "--outgoing-networks", "127.0.0.1", "--survival-goal", "node"];

async function until(what, look) {
  for (const end = Date.now() + 120_000; Date.now() < end; await sleep(100)) {
    const found = await look();
    if (found) return found;
  }
  assert.fail(`did not happen: ${what}`);
}

/** Calls a node as a page does. A new cluster answers 503 for a moment. */
function call(visitor, node, path, body) {
  const options = body && { method: "POST", headers: { origin: ORIGIN, "content-type": "application/json" }, body: JSON.stringify(body) };
  return until(`an answer to ${path}`, async () => {
    const answer = await visitor.fetch(`http://${node.local}${path}`, options);
    const result = { status: answer.status, ...(await answer.json()) };
    const isTemporary = result.status === 503 && result.error.name !== "provider_unavailable" && !/paused/.test(result.error.message);
    return !isTemporary && result;
  });
}

/** Runs a command of the program against a node. */
const command = (node, words, input = "") => new Promise((resolve, reject) => {
  const done = (error, output) => (error ? reject(error) : resolve(output.startsWith("{\n") ? JSON.parse(output) : output));
  execFile(process.env.FOLKMOOT, ["--json", "--at-admin", node.admin, ...words], done).stdin.on("error", () => {}).end(input);
});

/** An authenticator with one RSA key, as Windows makes them. The test of the app has Chromium's. */
class Authenticator {
  #keys = generateKeyPairSync("rsa", { modulusLength: 2048 });
  #id = randomBytes(16);
  #user;

  #data = (flags) => Buffer.concat([createHash("sha256").update(DOMAIN).digest(), Buffer.from([flags, 0, 0, 0, 0])]);

  #credential(fields) {
    const response = Object.entries(fields).map(([name, bytes]) => [name, bytes.toString("base64url")]);
    return { id: this.#id.toString("base64url"), response: Object.fromEntries(response) };
  }

  create({ challenge, user }) {
    this.#user = Buffer.from(user.id, "base64url");
    const hex = (text) => Buffer.from(text, "hex");
    const modulus = Buffer.from(this.#keys.publicKey.export({ format: "jwk" }).n, "base64url");
    const cose = Buffer.concat([hex("a401030339010020590100"), modulus, hex("2143010001")]);
    const data = Buffer.concat([this.#data(0x45), Buffer.alloc(16), hex("0010"), this.#id, cose]);
    const head = Buffer.concat([hex("a168"), Buffer.from("authData"), Buffer.from([0x59, data.length >> 8, data.length & 0xff])]);
    const clientDataJSON = Buffer.from(JSON.stringify({ type: "webauthn.create", challenge, origin: ORIGIN }));
    return this.#credential({ clientDataJSON, attestationObject: Buffer.concat([head, data]) });
  }

  get({ challenge }) {
    const authenticatorData = this.#data(0x05);
    const clientDataJSON = Buffer.from(JSON.stringify({ type: "webauthn.get", challenge, origin: ORIGIN }));
    const signed = Buffer.concat([authenticatorData, createHash("sha256").update(clientDataJSON).digest()]);
    return this.#credential({ clientDataJSON, authenticatorData, signature: sign("sha256", signed, this.#keys.privateKey), userHandle: this.#user });
  }
}

test("people sign in without a password of this cluster", { timeout: 600_000 }, async (t) => {
  const { RealNode } = await realNode();
  const phones = createServer((_, response) => response.end("{}"));
  await new Promise((resolve) => phones.listen(0, "127.0.0.1", resolve));
  t.after(() => phones.close().closeAllConnections());
  const flags = [...FLAGS, "--push-url", `http://127.0.0.1:${phones.address().port}/`, "--push-secret", `whsec_${randomBytes(32).toString("base64")}`];
  const eu = await RealNode.start({ region: "eu", flags });
  t.after(() => eu.stop());
  const us = await RealNode.start({ region: "us", join: eu, flags });
  t.after(() => us.stop());
  const provider = await IdentityProvider.start(ORIGIN, us.local);
  t.after(() => provider.stop());
  const groups = Array.from({ length: 300 }, (_, number) => `cn=team-${number},dc=corporation,dc=test`);
  provider.people.set("ada", { name: "Ada Lovelace", picture: `${provider.issuer}/picture`, groups });
  provider.people.set("bob", { name: "Bob" });

  /** Changes the provider, and waits until both nodes know it. The new label shows that. */
  let changes = 0;
  async function setProvider(flags, input) {
    const label = `Company ${++changes}`;
    const answer = await command(eu, ["provider", "set", "company", "--label", label, ...flags], input);
    await until("the change at the other node", async () => (await call(new Visitor(), us, "/v1/sign-in/methods")).providers[0]?.label === label);
    return answer;
  }
  async function goToProvider(visitor, page) {
    const { url, pending } = await call(visitor, eu, "/v1/sign-in/providers/company/start", { page });
    const back = await visitor.visit(url);
    const onward = await visitor.fetch(`http://${us.local}${back.pathname}${back.search}`);
    const [path, answer] = new URL(onward.headers.get("location"), ORIGIN).href.split("#provider_answer=");
    assert.equal(path, page === "console" ? `${ORIGIN}/console/` : `${ORIGIN}/`);
    return { pending, answer };
  }
  const finish = (visitor, arrival) => call(visitor, us, "/v1/sign-in/providers/finish", arrival);
  const signIn = async (visitor) => finish(visitor, await goToProvider(visitor, "app"));
  const openConsole = async (visitor) => call(visitor, us, "/admin/v1/sign-in", { provider: await goToProvider(visitor, "console") });
  const isSignedIn = async (visitor) => (await call(visitor, us, "/v1/sign-in/token", {})).status === 200;
  const [laptop, phone, bob] = [new Visitor("ada"), new Visitor("ada"), new Visitor("bob")];
  let ada;

  await t.test("an owner sets the provider with one command, which checks it and keeps its secret", async () => {
    const flags = ["--client-id", IdentityProvider.CLIENT.id, "--client-secret-file", "-", "--role", `${groups[299]}=operator`, "--allow", "*", "--recheck", "off"];
    await assert.rejects(setProvider(["--issuer", `${provider.issuer}/`, ...flags], "wrong"), /calls itself/);
    const set = await setProvider(["--issuer", provider.issuer, ...flags], "wrong");
    assert.equal(set.redirect_uri, `${ORIGIN}/v1/sign-in/providers/company/callback`);
    assert.match((await signIn(laptop)).error.message, /check the client id and secret/);
    await setProvider(["--client-secret-file", "-"], `${IdentityProvider.CLIENT.secret}\n`);
    const shown = JSON.stringify([await command(eu, ["provider", "ls"]), await command(eu, ["audit"])]);
    assert.ok(shown.includes("provider.set") && !shown.includes("signs"), shown);
  });

  await t.test("the first sign-in makes the account, with the name and the picture from the provider", async () => {
    const arrival = await goToProvider(laptop, "app");
    const other = await goToProvider(bob, "app");
    assert.equal((await finish(laptop, { ...arrival, answer: other.answer })).status, 400);
    ada = await finish(laptop, arrival);
    assert.equal(ada.status, 200, ada.error?.message);
    assert.equal((await finish(new Visitor(), arrival)).status, 401, "a code works once");
    assert.equal((await signIn(phone)).user, ada.user);
    const headers = { authorization: `Bearer ${await us.key("users")}` };
    const shown = await until("the picture", async () => {
      const user = await (await fetch(`http://${us.local}/v1/users/${ada.user}`, { headers })).json();
      return user.picture && user;
    });
    assert.equal(shown.name, "Ada Lovelace");
  });

  await t.test("a person deletes their account and starts anew, and the erasure of a former account keeps the later one", async () => {
    provider.people.set("zoe", { name: "Zoe" });
    const zoe = new Visitor("zoe");
    const first = await signIn(zoe);
    await command(eu, ["provider", "attach", "company", first.user, "somebody-else"]);
    const second = await signIn(zoe);
    assert.ok(second.user && second.user !== first.user, second.error?.message);
    await command(eu, ["user", "erase", first.user, "--yes", "--wait"]);
    assert.equal((await signIn(zoe)).user, second.user);
    assert.equal((await call(zoe, us, "/v1/sign-in/delete-account", {})).status, 200);
    assert.equal(await isSignedIn(zoe), false);
    await until("the erasure", async () => (await command(eu, ["user", "sweep", second.user, "--status"])).sweep.state === "done");
    const { message } = (await signIn(zoe)).error;
    const admission = /`folkmoot (user kind \w+ member)`/.exec(message)?.[1];
    assert.ok(admission, `also without a team, an owner must admit her: ${message}`);
    await command(eu, admission.split(" "));
    const third = await signIn(zoe);
    assert.ok(third.user && ![first.user, second.user].includes(third.user), third.error?.message);
  });

  await t.test("only a person with a role adds a passkey, which opens only the console, after an owner's link", async () => {
    await signIn(bob);
    assert.equal((await call(bob, us, "/v1/sign-in/passkeys/new", {})).status, 403);
    const [desk, authenticator] = [new Visitor(), new Authenticator()];
    const { publicKey } = await call(phone, us, "/v1/sign-in/passkeys/new", {});
    await call(phone, us, "/v1/sign-in/passkeys", { credential: authenticator.create(publicKey), label: "Phone" });
    const signed = async () => authenticator.get((await call(desk, us, "/v1/sign-in/passkeys/challenge", {})).publicKey);
    assert.equal((await call(desk, us, "/v1/sign-in/passkeys/finish", { credential: await signed() })).error.name, "other_way");
    assert.equal((await call(desk, us, "/admin/v1/sign-in", { passkey: await signed() })).status, 403);
    const link = (await command(us, ["role", "passkey-link", ada.user])).link.split("#passkey=")[1];
    assert.equal((await call(desk, us, "/admin/v1/sign-in", { passkey: await signed(), link })).role, "operator");
  });

  await t.test("the console asks again, and gives the role of one of 300 groups", async () => {
    assert.equal((await call(laptop, us, "/admin/v1/sign-in", { provider: await goToProvider(laptop, "app") })).status, 400);
    assert.equal(laptop.passwordsAsked, 1);
    assert.equal((await openConsole(laptop)).role, "operator");
    assert.equal(laptop.passwordsAsked, 2);
    assert.equal((await call(laptop, eu, "/admin/v1/providers")).status, 403);
    assert.match((await openConsole(bob)).error.message, /no role: the provider did not send the claim `groups`/);
  });

  await t.test("a sign-out at the provider ends the app and the console of that browser only", async () => {
    const client = us.client({ token: async () => (await call(laptop, us, "/v1/sign-in/token", {})).token ?? "" });
    await client.ready;
    await laptop.visit(`${provider.issuer}/session/end`);
    await until("the end of the session", async () => !(await isSignedIn(laptop)));
    await until("the end of the connection", () => client.state !== "online");
    await until("the end of the console", async () => (await call(laptop, eu, "/admin/v1/session")).status === 401);
    assert.ok(await isSignedIn(phone));
    const body = new URLSearchParams({ logout_token: new URL(ada.signOutUrl).searchParams.get("id_token_hint") });
    assert.equal((await fetch(`http://${us.local}/v1/sign-in/providers/company/logout`, { method: "POST", body })).status, 400);
  });

  await t.test("a sign-out in the app ends the session at the provider", async () => {
    const { signOutUrl } = await signIn(phone);
    assert.equal(phone.passwordsAsked, 1);
    await call(phone, us, "/v1/sign-out", {});
    assert.equal((await phone.visit(signOutUrl)).href, `${ORIGIN}/`);
    assert.equal((await signIn(phone)).user, ada.user);
    assert.equal(phone.passwordsAsked, 2);
  });

  await t.test("only allowed groups sign in, and sessions end with their provider", async () => {
    await setProvider(["--allow", groups[0]]);
    assert.equal((await signIn(bob)).status, 403);
    assert.equal((await signIn(phone)).status, 200);
    await command(eu, ["provider", "rm", "company"]);
    await until("the end of the session", async () => !(await isSignedIn(phone)));
    assert.equal((await call(phone, eu, "/v1/sign-in/providers/company/start", { page: "app" })).status, 404);
  });

  async function onlyVouchedPasskeysOpenTheConsole(owner, first) {
    const [desk, other, second] = [new Visitor(), new Visitor(), new Authenticator()];
    const signed = async (authenticator) => authenticator.get((await call(desk, eu, "/v1/sign-in/passkeys/challenge", {})).publicKey);
    const open = async (visitor, authenticator, link) => (await call(visitor, eu, "/admin/v1/sign-in", { passkey: await signed(authenticator), link })).status;
    const byPassword = () => call(other, eu, "/admin/v1/sign-in", { name: "Grace", password: "a long password" });
    const isOpen = async (visitor) => (await call(visitor, eu, "/admin/v1/session")).status === 200;
    const newLink = async () => (await command(eu, ["role", "passkey-link", "grace"])).link.split("#passkey=")[1];
    const { publicKey } = await call(owner, eu, "/v1/sign-in/passkeys/new", {});
    await call(owner, eu, "/v1/sign-in/passkeys", { credential: second.create(publicKey), label: "Second" });
    assert.equal((await byPassword()).status, 200);
    assert.match((await call(other, eu, "/admin/v1/roles/passkey", { required: true })).error.message, /lock you out/);
    await command(eu, ["role", "passkey", "on"]);
    assert.equal(await isOpen(other), false);
    assert.equal((await byPassword()).status, 403);
    assert.equal(await open(desk, first), 401);
    const link = await newLink();
    assert.equal(await open(desk, first, `${link}A`), 403);
    assert.equal(await open(desk, first, link), 200);
    assert.equal(await open(other, second, link), 403, "a link works once");
    assert.equal(await open(other, second), 401);
    assert.equal((await call(desk, eu, "/admin/v1/session/passkeys", { passkey: await signed(second) })).label, "Second");
    assert.equal(await open(other, second), 200);
    assert.equal(await open(other, second, await newLink()), 200);
    assert.equal(await isOpen(desk), false, "a new link replaces the earlier passkeys");
    await command(eu, ["role", "passkey", "off"]);
    assert.equal((await byPassword()).status, 200);
  }

  await t.test("a passkey answers each challenge once, at any node, and opens the console", async () => {
    const [owner, browser, authenticator] = [new Visitor(), new Visitor(), new Authenticator()];
    const link = (await command(eu, ["owner"])).link.split("#owner=")[1];
    const { user } = await call(owner, eu, "/v1/sign-in/owner", { link, name: "Grace", password: "a long password" });
    const { publicKey } = await call(owner, eu, "/v1/sign-in/passkeys/new", {});
    const { id } = await call(owner, us, "/v1/sign-in/passkeys", { credential: authenticator.create(publicKey), label: "Laptop" });
    const signed = async () => authenticator.get((await call(browser, eu, "/v1/sign-in/passkeys/challenge", {})).publicKey);
    const use = (node, credential) => call(browser, node, "/v1/sign-in/passkeys/finish", { credential });
    const credential = await signed();
    assert.equal((await use(us, credential)).user, user);
    assert.match((await use(eu, credential)).error.message, /used already/);
    assert.equal((await use(eu, authenticator.get(publicKey))).status, 401, "a challenge for a new passkey");
    assert.equal((await call(browser, eu, "/admin/v1/sign-in", { passkey: await signed() })).role, "owner");
    await onlyVouchedPasskeysOpenTheConsole(owner, authenticator);
    await call(owner, eu, "/v1/sign-in/passkeys/remove", { id });
    assert.match((await use(us, await signed())).error.message, /may have been removed/);
  });

  const person = (name, claims) => (provider.people.set(name, { name, ...claims }), new Visitor(name));
  const roleOf = async (visitor) => (await call(visitor, us, "/v1/sign-in/token", {})).role;

  await t.test("a refused sign-in ends the role, and with a list of groups also the sessions", async () => {
    const client = ["--client-id", IdentityProvider.CLIENT.id, "--client-secret-file", "-"];
    await setProvider(["--issuer", provider.issuer, ...client, "--allow", "staff", "--role", "admins=operator", "--recheck", "off"], IdentityProvider.CLIENT.secret);
    for (const [name, left, again] of [["rita", [], signIn], ["rosa", ["admins"], openConsole], ["ruth", undefined, signIn]]) {
      const desk = person(name, { groups: ["staff", "admins"] });
      const { user } = await signIn(desk);
      assert.equal((await openConsole(desk)).role, "operator");
      assert.equal((await again(person(name, { groups: left }))).status, 403);
      assert.ok(!JSON.stringify(await command(us, ["role", "ls"])).includes(user), name);
      assert.notEqual((await call(desk, us, "/admin/v1/session")).status, 200, name);
      assert.equal(await isSignedIn(desk), left === undefined, name);
    }
  });

  await t.test("a change of a role says when a group will undo it", async () => {
    const desk = person("demo", { groups: ["staff", "admins"] });
    const { user } = await signIn(desk);
    const returns = async (...words) => (await command(us, ["role", ...words])).returns;
    const ofGroup = { role: "operator", provider: "company", group: "admins" };
    assert.equal(await returns("set", user, "operator"), null);
    assert.deepEqual(await returns("set", user, "auditor"), ofGroup);
    await signIn(desk);
    assert.equal(await roleOf(desk), "operator");
    assert.deepEqual(await returns("remove", user), ofGroup);
  });

  await t.test("a leaver loses sessions, role and notifications, and a provider that is down signs nobody out", async () => {
    const client = ["--client-id", IdentityProvider.CLIENT.id, "--client-secret-file", "-"];
    await setProvider(["--issuer", provider.issuer, ...client, "--allow", groups[0], "--role", "admins=operator", "--recheck", "5s"], IdentityProvider.CLIENT.secret);
    const [leaver, moved] = [person("leaver", { groups: [groups[0], "admins"] }), person("moved", { groups: [groups[0]] })];
    assert.equal((await signIn(phone)).user, ada.user, "a provider that is added again finds its accounts");
    const { user, token } = await signIn(leaver);
    await signIn(moved);
    const app = us.client({ token });
    await app.ready;
    await app.push.register({ service: "phones", token: "leaver" }, { unencrypted: true });
    const notified = async () => (await us.post(`/v1/people/${user}/push-test`, {})).devices.length;
    await until("a second use of each session's token", () => provider.refreshed >= 6);

    provider.isDown = true;
    await until("several rounds without an answer", () => provider.missed >= 10);
    assert.deepEqual([await isSignedIn(phone), await isSignedIn(moved), await roleOf(leaver), await notified()], [true, true, "operator", 1]);

    provider.people.delete("leaver");
    provider.people.set("moved", { groups: ["alumni"] });
    provider.isDown = false;
    await until("the end of the sessions", async () => !(await isSignedIn(leaver)) && !(await isSignedIn(moved)));
    await until("the end of the connection", () => app.state !== "online");
    await until("the end of the role", async () => !JSON.stringify(await command(eu, ["role", "ls"])).includes(user));
    assert.equal(await notified(), 0);
    assert.ok(await isSignedIn(phone));
    await setProvider(["--recheck", "off", "--allow", "*"]);
  });

  await t.test("accounts follow their people to a provider, and passwords stay with owners", async () => {
    const byOwnerLink = async (visitor, name) => {
      const link = (await command(eu, ["owner"])).link.split("#owner=")[1];
      return call(visitor, eu, "/v1/sign-in/owner", { link, name, password: "a long password" });
    };
    const byPassword = (name) => call(new Visitor(), eu, "/v1/sign-in", { name, password: "a long password" });
    const alan = person("alan");
    const { user } = await byOwnerLink(alan, "Alan");
    await command(eu, ["role", "remove", "alan"]);
    assert.equal((await call(alan, eu, "/v1/sign-in/providers/attach", await goToProvider(alan, "attach"))).provider, "company");
    await command(eu, ["provider", "passwords", "owners"]);
    await until("the end of the password's session", async () => !(await isSignedIn(alan)));
    assert.equal((await byPassword("Alan")).error.name, "passwords_closed");
    assert.equal((await byPassword("Grace")).status, 200);
    assert.equal((await byOwnerLink(new Visitor(), "Edsger")).role, "owner");
    assert.equal((await signIn(alan)).user, user);

    await command(eu, ["user", "disable", "alan"]);
    for (const words of [["detach", "company", "alan"], ["attach", "company", "alan", "another"], ["attach", "company", "grace", "alan", "--take"]]) {
      await assert.rejects(command(eu, ["provider", ...words]), /is disabled/);
    }
    assert.equal((await signIn(alan)).error.name, "user_disabled");
    await command(eu, ["user", "enable", "alan"]);
    assert.equal((await signIn(alan)).user, user);

    await command(eu, ["provider", "detach", "company", "alan"]);
    await until("the end of the provider's session", async () => !(await isSignedIn(alan)));
    await command(eu, ["user", "disable", "alan"]);
    assert.equal((await signIn(alan)).error.name, "user_disabled", "a detached person gets no new account while the old one is disabled");
    await command(eu, ["user", "enable", "alan"]);
    const second = await signIn(alan);
    assert.ok(second.status === 200 && second.user !== user, second.error?.message);
    await assert.rejects(command(eu, ["provider", "attach", "company", "alan", "alan"]), /--take/);
    await command(eu, ["provider", "attach", "company", "alan", "alan", "--take"]);
    assert.equal((await signIn(alan)).user, user);

    const namesake = await signIn(person("namesake", { preferred_username: "Edsger" }));
    const isListed = (error) => error.message.includes(namesake.user);
    await assert.rejects(command(eu, ["user", "disable", "edsger"]), isListed);
    await assert.rejects(command(eu, ["provider", "detach", "company", "edsger"]), isListed);
    assert.deepEqual((await command(eu, ["role", "remove", "edsger"])).namesakes, [namesake.user]);
    await command(eu, ["user", "email", "alan", "alan@example.org"]);
    assert.equal((await command(eu, ["user", "show", "mail:alan@example.org"])).id, user);
    assert.notEqual((await command(eu, ["user", "disable", "account:edsger"])).id, namesake.user);

    await assert.rejects(setProvider(["--client-id", "other"]), /--same-people/);
    await setProvider(["--other-people"]);
    assert.equal(await isSignedIn(alan), false);
    assert.notEqual((await signIn(alan)).user, user);
    await setProvider(["--realm", provider.issuer]);
    assert.equal((await signIn(alan)).user, user);
  });

  await t.test("a link for guests makes a guest, who does not become a colleague by deleting the account", async () => {
    await command(eu, ["team", "set", "--name", "Acme", "--yes"]);
    const owner = (await command(eu, ["owner"])).link.split("#owner=")[1];
    const account = { link: owner, name: "Barbara", password: "a long password" };
    const app = eu.client({ token: (await call(new Visitor(), eu, "/v1/sign-in/owner", account)).token });
    await app.ready;
    const project = await app.createGroup({ name: "Project", nick: "Barbara" });
    const terms = { accounts: true, accountKind: "guest", accountUntil: Date.now() + 86_400_000, uses: 1 };
    const link = await until("the link", () => project.invites.link(terms).catch(() => undefined));
    const byLink = async (visitor) => finish(visitor, { ...(await goToProvider(visitor, "app")), link });

    const [known, connie] = [person("known"), person("connie")];
    await signIn(known);
    assert.equal((await byLink(known)).group, undefined, "an account that exists stays as it is");
    const guest = await byLink(connie);
    assert.equal(guest.group, project.id, guest.error?.message);
    const { kind, until: end } = (await app.people.details([guest.user])).get(guest.user);
    assert.deepEqual([kind, Number(end)], ["guest", terms.accountUntil]);
    assert.equal((await byLink(person("late"))).error.name, "link_ended");

    assert.equal((await call(connie, us, "/v1/sign-in/delete-account", {})).status, 200);
    await until("the erasure", async () => (await command(eu, ["user", "sweep", guest.user, "--status"])).sweep.state === "done");
    const { message } = (await signIn(connie)).error;
    const waiting = /the kind of (\w+)/.exec(message)?.[1];
    assert.ok(waiting && waiting !== guest.user, message);
    assert.equal((await signIn(connie)).error.message, message);
    await command(eu, ["user", "kind", waiting, "guest"]);
    assert.equal((await signIn(connie)).user, waiting);
  });

  await t.test("a provider pauses with the owner who added it, unless another owner who signs in there takes the role away", async () => {
    const [founder, heir] = [person("founder"), person("heir")];
    const [first, second] = [(await signIn(founder)).user, (await signIn(heir)).user];
    for (const user of [first, second]) await command(us, ["role", "set", user, "owner"]);
    for (const owner of [founder, heir]) assert.equal((await openConsole(owner)).role, "owner");
    assert.equal((await call(founder, us, "/admin/v1/credentials/adopt", { settings: ["provider:company"] })).status, 200);
    assert.equal((await call(heir, us, "/admin/v1/roles", { user: first, role: "none" })).status, 200);
    const start = () => call(new Visitor(), us, "/v1/sign-in/providers/company/start", { page: "app" });
    assert.equal((await start()).status, 200);

    const hedy = person("hedy");
    const link = (await command(eu, ["owner"])).link.split("#owner=")[1];
    await call(hedy, eu, "/v1/sign-in/owner", { link, name: "Hedy", password: "a long password" });
    const begun = { finish: await goToProvider(hedy, "app"), attach: await goToProvider(hedy, "attach") };

    await command(us, ["user", "disable", second]);
    assert.match((await start()).error.message, /paused.*folkmoot adopt --setting/);
    for (const [path, arrival] of Object.entries(begun)) {
      assert.match((await call(hedy, us, `/v1/sign-in/providers/${path}`, arrival)).error.message, /paused.*folkmoot adopt --setting/);
    }
    const waiting = await call(founder, us, "/v1/sign-in/token", {});
    assert.equal(waiting.status, 503, "the app tries again, and keeps its store");
    assert.match(waiting.error.message, /paused.*folkmoot adopt --setting/);
    await command(us, ["adopt", "--setting", "provider:company"]);
    await until("its sessions work again", () => isSignedIn(founder));
    assert.equal((await start()).status, 200);
  });
});

test("a provider decides about its people, also one that answers as Dex, GitLab or Keycloak does", { timeout: 600_000 }, async (t) => {
  const { RealNode } = await realNode();
  const node = await RealNode.start({ region: "eu", flags: ["--url", ORIGIN, "--acme", "off", "--outgoing-networks", "127.0.0.1"] });
  t.after(() => node.stop());
  const [atProvider, password] = [{}, "a long password"];
  const provider = await startProvider(t, atProvider, "/protocol/openid-connect/auth");
  const link = (await command(node, ["owner"])).link.split("#owner=")[1];
  const team = await call(new Visitor(), node, "/v1/sign-in/owner", { link, name: "Grace", password, team: "Acme" });
  await command(node, ["provider", "set", "company", "--issuer", provider.issuer, "--client-id", provider.clientId, "--recheck", "5s"]);
  const owner = node.client({ token: team.token });
  await owner.ready;
  const ops = await owner.createGroup({ name: "Ops", nick: "Grace" });
  await command(node, ["team", "add-group", ops.id, "--provider-group", "sre"]);

  async function signIn(visitor, { page = "app", link, groups } = {}) {
    Object.assign(atProvider, { sub: visitor.name, name: visitor.name, groups });
    let { url, pending } = await call(visitor, node, "/v1/sign-in/providers/company/start", { page });
    while (url.startsWith(provider.issuer)) {
      const back = await visitor.visit(url);
      url = (await visitor.fetch(`http://${node.local}${back.pathname}${back.search}`)).headers.get("location");
    }
    const arrival = { pending, answer: url.split("#provider_answer=")[1], link };
    return call(visitor, node, `/v1/sign-in/providers/${page === "app" ? "finish" : "attach"}`, arrival);
  }
  const isSignedIn = async (visitor) => (await call(visitor, node, "/v1/sign-in/token", {})).status === 200;
  const unconfirmed = async () => {
    const headers = { authorization: `Bearer ${node.keyOf("admin")}` };
    const { problems } = await (await fetch(`http://${node.admin}/v1/now`, { headers })).json();
    return problems.find(({ kind }) => kind === "provider_unconfirmed")?.detail ?? "";
  };
  const ada = new Visitor("ada");

  await t.test("a newcomer needs an invitation, and Keycloak is asked for a token only in a second step", async () => {
    provider.refuses = true;
    assert.match((await signIn(ada)).error.message, /was cancelled/);
    provider.refuses = false;
    assert.match((await signIn(ada)).error.message, /ask for an invitation/);
    assert.equal((await signIn(ada, { link: team.invitation })).group, team.group);
    assert.deepEqual(provider.scopes.slice(-2), ["openid profile", "openid profile offline_access"]);
    await call(ada, node, "/v1/sign-out", {});
    await until("the revocation of her token", () => provider.revoked.length === 1);
    assert.equal((await signIn(ada)).status, 200);
  });

  await t.test("a group of the team follows the provider's group at each recheck", async () => {
    const { token } = await signIn(ada, { groups: ["sre"] });
    const app = node.client({ token });
    await app.ready;
    const isMember = async () => (await app.groups()).some(({ group }) => group === ops.id);
    await until("the join", isMember);
    provider.people.get("ada").groups = undefined;
    await until("the removal", async () => !(await isMember()));
    provider.people.get("ada").groups = ["sre"];
    await until("the return", isMember);
  });

  await t.test("leavers lose all sessions and their password, while a replaced token ends nothing", async () => {
    const [bob, tablet] = [new Visitor("bob"), new Visitor("bob")];
    const byPassword = (visitor) => call(visitor, node, "/v1/sign-in", { name: "bob", password });
    const { user } = await call(bob, node, "/v1/sign-in/invitation", { link: team.invitation, name: "bob", password });
    await byPassword(tablet);
    assert.equal((await signIn(bob, { page: "attach" })).provider, "company");
    assert.equal((await byPassword(new Visitor())).error.name, "other_way");
    const passwordLink = () => node.post(`/v1/people/${user}/password-link`, {});
    await assert.rejects(passwordLink(), /provider detach/);
    const [dan, phone, gil, rita] = ["dan", "dan", "gil", "rita"].map((name) => new Visitor(name));
    for (const visitor of [dan, phone, gil, rita]) await signIn(visitor, { link: team.invitation });

    // Dex has deleted the first token of Dan for his second.
    const refusal = { error: "invalid_request" };
    const replaced = provider.tokens.find((token) => token.startsWith("dan."));
    let refusals = 0;
    provider.onRefresh = (token) => (token === replaced ? (refusals++, [400, refusal]) : undefined);
    await until("several rounds", () => refusals >= 4);
    for (const visitor of [bob, tablet, dan, phone, gil, rita]) assert.ok(await isSignedIn(visitor), visitor.name);

    provider.onRefresh = () => [500, refusal];
    await until("the finding", async () => (await unconfirmed()).includes(user));
    assert.ok(await isSignedIn(bob), "the provider fails for everybody");

    // LDAP behind Dex no longer has Bob, Dex has revoked the token of Rita, and GitLab has blocked Gil.
    const answers = { bob: [500, refusal], rita: [400, refusal], gil: [200, { access_token: "blocked" }] };
    provider.onRefresh = (token) => answers[token.split(".")[0]];
    for (const visitor of [bob, tablet, rita, gil]) await until(`the end of ${visitor.name}`, async () => !(await isSignedIn(visitor)));
    for (const visitor of [ada, dan, phone]) assert.ok(await isSignedIn(visitor), visitor.name);
    await until("the end of the finding", async () => (await unconfirmed()) === "");

    await command(node, ["provider", "rm", "company"]);
    assert.equal((await byPassword(new Visitor())).error.name, "other_way");
    assert.match(JSON.stringify(await passwordLink()), /#password=/);
  });
});
