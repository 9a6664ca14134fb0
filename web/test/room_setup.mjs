// A node with a group of any size, for the tests of large groups.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { AppServer } from "./app_server.mjs";
import { dist, sdkModule } from "./bundle.mjs";
import { apiOf } from "./user.mjs";

const { userIdText } = await sdkModule("ids.ts");
export const MESSAGES = 20;
/** More than the first page. */
export const EARLIER = 60;
const AT_ONCE = 32;

export const range = (length, make) => Array.from({ length }, (_, at) => make(at));
/** Half of them have written before the viewers arrive. */
export const WRITERS = range(2 * MESSAGES, (n) => ({ sub: `writer${n}`, name: `Writer ${n} Smith` }));
/** They never write. */
const SILENT = ["Zelda Quiet", "Yann Silent", "Xena Mute"].map((name) => ({
  sub: name.split(" ")[0].toLowerCase(),
  name,
}));

/** A node with the people who write, each with a picture. */
export async function startNode(t) {
  const server = await AppServer.start({
    flags: ["--sign-in-by-name", "loopback", "--adds-daily=10000", "--sends-burst=10000"],
  });
  t.after(() => server.stop());
  const api = await apiOf(server);
  const { key } = await server.node.post("/v1/keys", { name: "pictures", scopes: ["users"] });
  const picture = readFileSync(join(dist, "app/icon-180.png"));
  await Promise.all([...WRITERS, ...SILENT].map((person) => api("POST", "users", person)));
  for (const { sub } of WRITERS) {
    const request = { method: "PUT", headers: { authorization: `Bearer ${key}` }, body: picture };
    const answer = await fetch(`http://${server.node.local}/v1/users/sub:${sub}/picture`, request);
    assert.ok(answer.ok, await answer.text());
  }
  return { server, api };
}

/** A group with a history, which two new users then join. Most members have no accounts: that makes them cheap. */
export async function makeRoom({ server, api }, members) {
  const named = [...WRITERS, ...SILENT].slice(0, members - 2).map(({ sub }) => `sub:${sub}`);
  const writers = named.slice(0, WRITERS.length);
  const settings = { name: `Room ${members}`, owner: named[0], members: named.slice(1), member_cap: members };
  const { id } = await api("POST", "groups", settings);
  const owner = await server.node.connect(WRITERS[0].sub);
  const madeUp = (n) => userIdText(Uint8Array.of(...owner.welcome.user.subarray(0, -3), 255, n >> 8, n & 255));
  const { moderation } = owner.group(id);
  let left = members - 2 - named.length;
  const addRest = async () => {
    while (left-- > 0) await moderation.add(madeUp(left), `member ${left}`);
  };
  await Promise.all(range(AT_ONCE, addRest));
  owner.close();
  const post = (n, text) =>
    api("POST", `groups/${id}/messages?as=${writers[n % writers.length]}`, {
      text: `${text}: some words, as people write them in a chat`,
    });
  await Promise.all(range(EARLIER, (n) => post(n % MESSAGES, `earlier ${n}`)));
  const subs = { app: `app${members}`, component: `component${members}` };
  for (const sub of Object.values(subs)) await api("POST", "users", { sub, name: `Viewer ${sub}` });
  await api("POST", `groups/${id}/members`, { members: Object.values(subs).map((sub) => `sub:${sub}`) });
  await post(0, "welcome");
  return { id, subs, post };
}
