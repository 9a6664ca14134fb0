// Writes to the cluster, to check the stored data that no read shows: settings in force, keys of devices, and a waiting erasure.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Code, Directory, isEncrypted } from "@folkmoot/client";
import { call, laptop, outcome, retry, shows, user } from "./lib.mjs";

const { groups, users, keys: { owner, shop } } = JSON.parse(readFileSync("given.json"));
const api = (method, path, body) => call(shop, method, `/v1${path}`, body);
const admin = (path, body) => call(owner, body ? "POST" : "GET", `/admin/v1${path}`, body);

// New colleagues join the groups of the team.
await Promise.all([admin("/holds/case-9/end", {}), admin("/new-people", { hours: 0 })]);
const [fay, amy, ben] = await Promise.all([user("fay", "eu", laptop("fay")), user("amy", "us", laptop("amy")), user("ben", "ap")]);
await shows(async () => (await amy.groups()).map(({ name }) => name).sort(), ["Acme", "news"]);
assert.deepEqual((await new Directory(amy).people({ search: "fa" })).entries.map(({ user }) => user), [users.fay]);
await assert.rejects(amy.group(groups.news).post({ poll: { question: "Off?", options: ["yes", "no"] } }).done, { code: Code.Forbidden });

// The stored word lists and check
const { id } = await api("POST", "/groups", { name: "new", owner: "sub:amy", members: ["sub:ben", "sub:fay"] });
const there = ben.group(id);
await assert.rejects(there.send("Buy now!").done, { code: Code.Forbidden, message: /No advertising/ });
await retry(() => assert.rejects(there.send("Send cash").done, { code: Code.Forbidden, message: /Please pay in the app/ }));

// A stored device lets a new user into the old encrypted group. She links a second device, and ends the first.
const keys = await amy.encryption();
await keys.refresh().then(() => keys.setUp()).then(() => keys.markRecoveryKeySaved());
await retry(() => fay.group(groups.secret).moderation.add(amy.group(id).me, "Amy"));
const sealed = await fay.group(groups.secret).send("Welcome, Amy").done;
const tablet = await user("amy", "eu", laptop("tablet"));
const second = await tablet.encryption();
const link = await second.refresh().then(() => second.requestLink());
assert.equal(await keys.readLink(link), "tablet");
await keys.approveLink(link);
await shows(async () => [await second.refresh(), tablet.group(groups.secret).view.get(sealed)?.text], ["ready", "Welcome, Amy"]);
await second.endDevice(amy.device);
assert.deepEqual([second.devices.map(({ name }) => name), isEncrypted(groups.secret)], [["tablet"], true]);
assert.equal(await outcome(shop, "POST", `/v1/groups/${groups.secret}/messages`, { text: "plain" }), "403 forbidden");

// The erasure that has waited for the hold
await shows(async () => (await api("GET", `/users/${users.hal}/erasure`)).state, "done");
await shows(async () => (await api("GET", `/groups/${groups.lounge}/messages`)).entries.some(({ text }) => text?.includes("Hal waits")), false);
process.exit(0);
