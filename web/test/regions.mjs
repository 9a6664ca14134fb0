// Two regions, and two people in them. They share the nodes and the browsers of a test file.
import assert from "node:assert/strict";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { Firefox } from "./firefox.mjs";
import { size } from "./size.mjs";
import { apiOf, casts, step, User } from "./user.mjs";

/**
 * Ann sits at a desk in Europe and uses Chromium. Bob has a dark phone in America and uses Firefox with FULL_SIZE=1.
 * `others` are more people, without a browser, by their ids. Each user has `sub`, `name`, `id`, `server` and `open(group)`.
 */
export async function twoRegions(t, { others = {}, flags = [] } = {}) {
  const start = async (options) => {
    const server = await AppServer.start({ ...options, flags: ["--sign-in-by-name", "loopback", ...flags] });
    t.after(() => server.stop());
    return server;
  };
  const startNodes = async () => {
    const near = await start({ region: "eu" });
    return [near, await start({ region: "us", join: near.node })];
  };
  // Whatever has started must also end, even if the rest fails.
  const started = await Promise.allSettled([startNodes(), User.start(t, Browser, "about:blank", 1280, 800), User.start(t, size(Browser, Firefox), "about:blank", 390, 780, true)]);
  const [[server, far], ann, bob] = started.map(({ status, value, reason }) => (status === "fulfilled" ? value : assert.fail(reason)));
  const api = await apiOf(server);
  const ids = {};
  for (const [sub, name] of Object.entries({ ann: "Ann", bob: "Bob", ...others })) ids[sub] = (await api("POST", "users", { sub, name })).id;
  await Promise.all([[ann, "ann", "Ann", server], [bob, "bob", "Bob", far]].map(async ([user, sub, name, at]) => {
    const open = async (group) => {
      await user.browser.value(`void (location.hash = "#/${group}")`);
      await user.sees(`document.querySelector(".timeline")`, "the group");
    };
    Object.assign(user, { sub, name, id: ids[sub], server: at, open });
    await user.browser.go(`${at.url}#name=${sub}`);
    await user.sees("document.querySelector('.app')", "the app");
  }));

  /** Creates a group of everybody. Returns its id. */
  const newGroup = async (name, owner = "ann") =>
    (await api("POST", "groups", { name, owner: `sub:${owner}`, members: Object.keys(ids).filter((sub) => sub !== owner).map((sub) => `sub:${sub}`) })).id;
  /** Writes as somebody. Returns the seq. */
  const post = async (group, sub, text, more = {}) => (await api("POST", `groups/${group}/messages?as=sub:${sub}`, { text, ...more })).seq;
  /** Runs `work(actor, other, group)` for each of the `casts`. Both people have opened a new group, which the actor owns. */
  const inBothBrowsers = async (name, work) => {
    for (const [actor, other] of casts(ann, bob)) {
      const title = `${name} in ${actor.browser.constructor.title}`;
      await step(title, async () => {
        const group = await newGroup(`${name} of ${actor.name}`, actor.sub);
        await Promise.all([actor.open(group), other.open(group)]);
        await Promise.all([actor, other].map((user) => user.reads(`${name} of ${actor.name}`, ".conversation-head")));
        await work(actor, other, group);
        assert.deepEqual([...actor.faults, ...other.faults], []);
      }).catch(async (error) => {
        await Promise.allSettled([actor, other].map((user) => user.shot(`failed-${title}-${user.sub}`.replaceAll(" ", "-"))));
        throw error;
      });
    }
  };
  return { server, far, api, ids, ann, bob, newGroup, post, inBothBrowsers };
}
