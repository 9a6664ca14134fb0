// Runs docs/examples/support with the node's commands from its README. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { realNode } from "./bundle.mjs";
import { bundle, component, folder, place } from "./package.mjs";
import { command, step, User } from "./user.mjs";

const example = (name) => place(`../../docs/examples/support/${name}`);
const SECRET = "a secret that only this test uses to sign tokens";

/** esbuild does the work of Vite. */
async function build() {
  const dist = join(folder, "dist");
  await bundle({ entryPoints: [example("page.tsx")], outdir: dist });
  cpSync(example("style.css"), join(dist, "style.css"));
  writeFileSync(join(dist, "index.html"), readFileSync(example("index.html"), "utf8").replace("page.tsx", "page.js"));
  mkdirSync(join(folder, "node_modules/@folkmoot"), { recursive: true });
  symlinkSync(place("../../client-sdk/web"), join(folder, "node_modules/@folkmoot/client"));
  for (const name of ["package.json", "server.ts", "bot.ts", "shop.ts"]) cpSync(example(name), join(folder, name));
}

test("a customer gets answers from the bot and an agent", { timeout: 300_000 }, async (t) => {
  const { RealNode, idOf } = await realNode();
  process.env.FOLKMOOT_JWT_SECRET = SECRET;
  const node = await RealNode.start();
  t.after(() => node.stop());
  await build();
  const readme = readFileSync(example("README.md"), "utf8");
  const key = await node.key(.../--scope ([\w,]+)/.exec(readme)[1].split(","));
  for (const line of readme.match(/(?<=^folkmoot )kind .*/gm))
    await command(node, ...line.replaceAll("'", "").split(" "));
  const run = (program) => {
    const env = { CHAT_URL: `http://${node.local}`, CHAT_KEY: key, CHAT_SECRET: SECRET, PORT: "0" };
    const child = spawn(process.execPath, [program], { cwd: folder, env, stdio: ["ignore", "pipe", "inherit"] });
    t.after(() => child.kill());
    return child;
  };
  const server = run("server.ts");
  const shop = String(await Promise.race([once(server.stdout, "data"), once(server, "exit")])).trim();
  assert.match(shop, /^http:/, "the server has stopped");
  const [customer, agent] = await Promise.all(["ann", "sam"].map((sub) => node.connect(sub)));
  await (await customer.openDirect(idOf(agent))).send("This is no ticket").done;
  const ann = await User.start(t, Browser, `${shop}?user=ann`, 390, 780);
  const sam = await User.start(t, Browser, `${shop}?user=sam`, 1280, 800);
  const [hers, his, tickets] = [component(ann, ".chat"), component(sam, ".chat"), component(sam, ".tickets")];

  await step("the bot answers each question once, also those from while it was stopped", async () => {
    await tickets.reads(".empty", "No open tickets");
    await ann.reads("Start a chat", ".welcome");
    await ann.shot("support-welcome");
    await ann.press("Start a chat");
    await hers.reads(".message", "Hello!");
    await hers.say("Where is order 1001?");
    await tickets.reads(".entry", "Where is");
    const bot = run("bot.ts");
    await ann.reads("Cast iron teapot", ".order");
    bot.kill("SIGKILL");
    await once(bot, "exit");
    await hers.say("And 1002?");
    run("bot.ts");
    await hers.reads(".message", "cannot find 1002");
    assert.equal(await ann.browser.value(`document.querySelectorAll(".order").length`), 1);
  });

  await step("another customer reaches only agents, closes no ticket, and cannot forge an order", async () => {
    const ask = (path) => fetch(`${shop}${path}?user=bob`, { method: "POST" });
    const bob = await node.connect("bob");
    await assert.rejects(bob.openDirect(idOf(customer)), { name: "not_found" });
    await ask("open");
    while (bob.conversations.list.length === 0) await new Promise((resolve) => bob.conversations.on("change", resolve));
    const ticket = bob.group(bob.conversations.list[0].group);
    await bob.openDirect(idOf(agent));
    assert.equal((await ask(`close/${ticket.id}`)).status, 404);
    await ticket.post({ text: "Is my refund ready?", kind: "shop.order", data: { state: "Refunded" } }).done;
    await tickets.click(".entry", "Bob");
    await sam.reads("Is my refund ready?", "[slot]");
    await sam.lacks(".order");
  });

  await step("the agent answers and closes the ticket, and the customer opens the next", async () => {
    await tickets.click(".entry", "Ann");
    await sam.reads("On its way", ".order");
    await his.say("Hello Ann, your teapot arrives on Friday.");
    await hers.reads(".message", "Friday");
    await ann.shot("support-customer");
    await sam.shot("support-inbox");
    await sam.audit("the inbox");
    await sam.press("Close ticket");
    await tickets.lacks(".entry", "Ann");
    await hers.reads(".composer-gone", "This chat has ended.");
    await ann.press("Start a chat");
    await hers.lacks(".message", "Friday");
    await tickets.reads(".entry", "Ann");
  });
  assert.deepEqual([...ann.faults, ...sam.faults], []);
});
