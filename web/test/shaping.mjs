// Another application shapes the components. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { require } from "./bundle.mjs";
import { bundle, component, folder, place, serve } from "./package.mjs";
import { fullSizeStep, office, step, User } from "./user.mjs";

const PAGE = `<!doctype html><html lang="en"><title>Shop</title><link rel="icon" href="data:,">
  <style>main { --accent: rgb(1, 2, 3); display: grid; grid-template: 760px / 280px 1fr } main .order { color: var(--accent); height: 90px }</style>
  <body><script type="module" src="page.js"></script></body></html>`;

test("no public text disappears or changes its parameters", () => {
  const declared = [
    ...readFileSync(join(folder, "texts.d.ts"), "utf8").matchAll(
      /^ {2}readonly (?:"|\[name: `)([\w.]+)(?:.*?\((\(.*\)) =>)?/gm,
    ),
  ].map(([, key, parameters = ""]) => key + parameters.replace(/\w+: | /g, ""));
  const published = readFileSync(place("public_texts.txt"), "utf8").trim().split(/\s+/);
  assert.deepEqual(
    published.filter((key) => !declared.includes(key)),
    [],
    "applications replace these texts",
  );
  assert.deepEqual(
    declared.filter((key) => !published.includes(key)),
    [],
    "add these to public_texts.txt",
  );
});

test("the shop, the assistant, the marketplace and the support chat fit the package's types", () => {
  const ts = require("typescript/sync");
  using compiler = new ts.API();
  const example = ["page.tsx", "server.ts", "bot.ts"].map((name) => `../../docs/examples/support/${name}`);
  const market = ["chat", "mailer", "market", "market.test", "throwaway"];
  example.push(...market.map((name) => `../../docs/examples/marketplace/${name}.ts`));
  const files = ["shaping_page.tsx", "../../docs/examples/assistant/bot.ts", ...example].map(place);
  const program = compiler.createProgram(files, {
    strict: true,
    noEmit: true,
    // Node runs the examples without a compiler.
    erasableSyntaxOnly: true,
    verbatimModuleSyntax: true,
    allowImportingTsExtensions: true,
    jsx: ts.JsxEmit.ReactJSX,
    module: ts.ModuleKind.Preserve,
    target: ts.ScriptTarget.ES2023,
    types: ["node"],
    typeRoots: [place("../../client-sdk/web/node_modules/@types")],
    paths: {
      "@folkmoot/client": [place("../../client-sdk/web/dist/folkmoot.d.ts")],
      "@folkmoot/react": [place("../../client-sdk/react/src/index.ts")],
      "@folkmoot/react/web": [join(folder, "index.d.ts")],
      "react*": [place("../node_modules/@types/react*")],
      react: [place("../node_modules/@types/react")],
    },
  });
  const checked = [...files, ...["index", "props", "texts"].map((name) => join(folder, `${name}.d.ts`))];
  const errors = [
    ...program.getProgramDiagnostics(),
    ...program.getGlobalDiagnostics(),
    ...program.getSyntacticDiagnostics(checked),
    ...program.getSemanticDiagnostics(checked),
  ];
  assert.equal(ts.formatDiagnostics(errors, program), "");
});

test("a server renders hooks and components as empty", async () => {
  const contents = `
    import { FolkmootProvider, useConnection, useConversations, useGroup, useTimeline } from "@folkmoot/react";
    import { Conversation, ConversationList } from "@folkmoot/react/web";
    import { renderToStaticMarkup } from "react-dom/server";
    const Hooks = () => [useConnection().state, useConversations().length, useTimeline("g1").messages.length].join();
    const Named = () => useGroup("g1").id;
    export const needsGroup = () => renderToStaticMarkup(<FolkmootProvider><Named /></FolkmootProvider>);
    export default renderToStaticMarkup(<FolkmootProvider><Hooks /><ConversationList /><Conversation group="g1" /></FolkmootProvider>);`;
  const outfile = join(folder, "server.cjs");
  await bundle({
    stdin: { contents, loader: "jsx", resolveDir: folder },
    outfile,
    platform: "node",
    format: "cjs",
    logLevel: "error",
  });
  assert.equal(require(outfile).default, "connecting,0,0<div></div><div></div>");
  assert.throws(require(outfile).needsGroup, /no client yet/);
});

test("a page draws an order with its own CSS, and has no red packet anywhere", { timeout: 300_000 }, async (t) => {
  const { server, api, group, newGroup, post } = await office(t);
  await newGroup("No ticket", ["ann"]);
  const kind = "shop.order";
  const order = await post("One teapot", { kind, data: { price: 24 } });
  const ann = await User.start(t, Browser, await serve(t, "shaping_page.tsx", PAGE), 1100, 800);
  const { browser } = ann;
  const [list, chat] = [component(ann, ".list"), component(ann, ".chat")];
  const readme = component(ann, "#root > div > div");
  const shape = (properties) => browser.value(`shape(${JSON.stringify(properties)})`);
  const signIn = async (user) =>
    browser.value(`signIn("${server.url.replace("http", "ws")}v1/ws", "${await server.node.token(user)}")`);
  const edit = (seq, user, text, price) =>
    api("PATCH", `groups/${group}/messages/${seq}?as=sub:${user}`, { text, kind, data: { price } });
  /** Gives what must not happen the time to happen. */
  const settle = () => browser.value("new Promise((resolve) => setTimeout(resolve, 600))");
  /** Returns the commands of the menu that is opening, and closes it. */
  const commands = async () => {
    await chat.reads(".popover :focus");
    assert.doesNotMatch(await browser.value(`${chat.find(".embedded")}.outerHTML`), /red packet/i);
    const found = await chat.texts(".popover button");
    await browser.press("Escape");
    await chat.lacks(".popover");
    return found;
  };

  await step("the list waits for a client, and follows the data that its filter reads", async () => {
    await ann.sees("window.signIn", "the page");
    await browser.press("x"); // gives the window the focus
    await signIn("ann");
    await list.reads(".empty", "No tickets");
    await chat.reads(".empty", "Pick a ticket");
    await api("PATCH", `groups/${group}`, { data: { open: true } });
    await list.reads(".entry.is-unread", "One teapot");
    assert.deepEqual(await list.texts(".entry strong"), ["Office"]);
    await list.click(".entry");
    await list.reads(".entry.is-current:not(.is-unread)");
    await chat.reads("textarea[placeholder='Ask Office']");
  });

  await step("the order has the page's CSS and context, and keeps its state", async () => {
    await ann.reads("1 for 24.00 EUR", ".order");
    assert.equal(await browser.value(`getComputedStyle(document.querySelector(".order")).color`), "rgb(1, 2, 3)");
    await ann.sees(`${chat.find(".message", "Bob")}.offsetHeight > 90`, "the order inside its row");
    await chat.lacks(".message", "One teapot");
    await ann.click(".order");
    await shape({});
    await edit(order, "bob", "One teapot", 20);
    await ann.reads("2 for 20.00 EUR", ".order");
    await chat.menu(".message");
    await chat.click(".quick-reactions button", "👍");
    await chat.reads(".reactions", "👍");
    await chat.menu(".message");
    await chat.click(".menu-item", "thread");
    await ann.sees(
      `[...document.querySelectorAll(".order")].filter((one) => one.offsetHeight).length === 2`,
      "the order in its thread too",
    );
    await ann.shot("shaping");
    await chat.click(".panel [aria-label=Close]");
  });

  await step("the text shows if a renderer throws, loads or is missing", async () => {
    const broken = await post("Without a price", { kind });
    for (const kind of ["shop.slow", "constructor"]) await post(`Of ${kind}`, { kind });
    for (const text of ["Without a price", "Of shop.slow", "Of constructor"]) await chat.reads(".text", text);
    await edit(broken, "bob", "Without a price", 5);
    await ann.reads("5.00", ".order");
    await api("DELETE", `groups/${group}/messages/${broken}`);
    await ann.lacks(`[data-order="${broken}"]`);
  });

  await step("an unsent order is drawn, and an edit keeps its latest data", async () => {
    server.cut = true;
    await browser.value(
      `void (window.sent = client.group("${group}").post({ text: "A cup", kind: "${kind}", data: { price: 3 } }))`,
    );
    await ann.reads("3.00", "[data-order=unsent]");
    await chat.menu(".is-pending");
    assert.ok(!(await commands()).includes("Edit"));
    server.cut = false;
    const seq = await browser.value(`dispatchEvent(new Event("online")), sent.done`);
    await chat.menu(`[data-seq="${seq}"]`);
    await chat.click(".menu-item", "Edit");
    await chat.reads(".about", "A cup");
    await edit(seq, "ann", "A cup", 4);
    await chat.say(", please");
    await list.reads(".entry", "please");
    await ann.sees(`client.group("${group}").view.get(${seq}).text.includes("please")`, "the edit");
    await ann.reads("4.00", `[data-order="${seq}"]`);
  });

  await step("what the page hides or the group forbids is not offered", async () => {
    const clip = ".composer-row > button:first-child";
    await chat.click(clip);
    assert.deepEqual(await commands(), ["Photo or video", "Receipt", "New poll", "Disappearing messages"]);
    await api("PATCH", `groups/${group}`, { off: ["polls", "packets", "timers", "threads", "notes"] });
    await chat.lacks("[aria-label=Notes]");
    await shape({
      features: {
        packets: true,
        members: false,
        search: false,
        reactions: false,
        forwarding: false,
        reports: false,
        scheduling: false,
      },
    });
    await chat.click(clip);
    assert.deepEqual(await commands(), ["Photo or video", "Receipt"]);
    assert.deepEqual(await chat.texts(".conversation-head > button:enabled"), ["More"]);
    await chat.click(".conversation-head [aria-label=More]");
    assert.ok(!(await commands()).includes("Threads"));
    await chat.menu(`[data-seq="${order}"]`);
    assert.deepEqual(await commands(), ["Reply", "Copy text", "Select", "Delete for me"]);
    await shape({ features: { header: false, events: false, voice: false } });
    await chat.lacks(".conversation-head, .event, [aria-label*=voice]");
  });

  await step("texts and the language change while the page is open", async () => {
    await shape({ texts: { recalled: "Withdrawn", writeTo: "Ask us", send: 5, "today.x": "?" } });
    await chat.reads(".is-recalled", "Withdrawn");
    await chat.reads("textarea[placeholder='Ask us'] ~ * [aria-label=Send]");
    await shape({ language: "zh" });
    await list.reads("[lang=zh]");
    await chat.reads("textarea[placeholder='Ask Office']");
    await shape({ group: "ticket 7" });
    await chat.reads("[role=alert]");
    await shape({});
    await ann.reads("4.00", ".order");
  });

  await step("a chat that the page has folded away reads nothing", async () => {
    await shape({ style: { display: "none" } });
    await ann.sees(`document.querySelector(".chat").offsetHeight === 0`, "no chat");
    await post("Still there?");
    await list.reads(".entry.is-unread", "Still there?");
    await shape({});
    await chat.reads(".message", "Still there?");
    await list.lacks(".is-unread");
  });

  await fullSizeStep("taps on a card are the card's, and a swipe answers it", async () => {
    const seq = await post("A card", { kind: "shop.card" });
    await ann.reads("A card", ".card");
    await settle();
    const { left, top } = await browser.value(`document.querySelector(".card").getBoundingClientRect().toJSON()`);
    const points = [150, 120, 80, 40].map((across) => ({ x: left + across, y: top + 60 }));
    await browser.touch(points.slice(0, 1));
    await ann.sees("counts.cardTaps === 1", "the tap");
    await settle();
    assert.deepEqual(await chat.texts(".popover"), []);
    await browser.touch(points.slice(0, 1), 2);
    await ann.sees("counts.cardTaps === 3", "two more taps");
    await browser.touch(points);
    await chat.reads(".about", "A card");
    assert.deepEqual(await browser.value(`client.group("${group}").view.get(${seq}).reactions`), []);
  });

  await fullSizeStep("inline texts change nothing until their words do", async () => {
    await settle();
    await browser.value(`counts.cardRenders = 0, markList("again")`);
    await ann.sees(`document.querySelector(".again") !== null`, "the list's render");
    await settle();
    await chat.reads("textarea[placeholder='Ask Office']");
    await shape({});
    await settle();
    assert.equal(await browser.value("counts.cardRenders"), 0);
    for (const verb of ["Tell", "Call"]) {
      await browser.value(`((verb) => shape({ texts: { writeTo: (name) => verb + " " + name } }))("${verb}")`);
      await chat.reads(`textarea[placeholder='${verb} Office']`);
    }
  });

  await step("a folded chat loads no older messages", async () => {
    const long = await newGroup("Long", ["ann"]);
    await Promise.all(
      Array.from({ length: 130 }, (_, at) => api("POST", `groups/${long}/messages`, { text: `Line ${at}` })),
    );
    await api("POST", `groups/${long}/messages?as=sub:ann`, { text: "All read" });
    await shape({ group: long, style: { display: "none" } });
    await ann.sees(`client.group("${long}").entries.length > 0`, "the first page");
    await settle();
    assert.equal(await browser.value(`client.group("${long}").complete`), false);
    await shape({ group: long });
    await chat.reads(".message", "All read");
    await ann.sees(`(${chat.find(".timeline")}.scrollTop = 0, client.group("${long}").complete)`, "the older messages");
  });

  await step("the next user sees nothing of it", async () => {
    await signIn("cy");
    await list.reads(".empty", "No tickets");
    await chat.reads("[role=alert]");
    await ann.lacks(".order");
  });

  await step("the README's page fits a phone", async () => {
    const [, source] = /```tsx(.*?)```/s.exec(readFileSync(place("../../client-sdk/react/README.md"), "utf8"));
    const filled = source
      .replace("127.0.0.1:7080", new URL(server.url).host)
      .replace("…", await server.node.token("ann"));
    const script = join(folder, "readme.tsx");
    writeFileSync(script, `${filled} import { createRoot } from "react-dom/client"; createRoot(root).render(<App />);`);
    const html = PAGE.replace(
      "<body>",
      `<meta name="viewport" content="width=device-width"><body><div id="root"></div>`,
    );
    await browser.view(390, 780, false);
    await browser.go(await serve(t, script, html));
    await readme.click(".entry", "Long");
    await readme.reads(".message", "All read");
    await ann.sees(
      `((box) => box?.width > 350 && box.right <= 390 && box.top < 780)(${readme.find(".composer")}?.getBoundingClientRect())`,
      "a wide composer",
    );
  });

  await fullSizeStep("typing does not reach the page's shortcuts", async () => {
    await browser.value(
      `window.heard = []; for (const name of ["keydown", "keypress", "keyup"]) document.addEventListener(name, ({ key }) => heard.push(key))`,
    );
    await browser.value(`${readme.find("textarea")}.focus()`);
    for (const key of "and/or") {
      await browser.call("Input.dispatchKeyEvent", { type: "keyDown", key, text: key });
      await browser.call("Input.dispatchKeyEvent", { type: "keyUp", key });
    }
    await browser.press("Enter");
    await readme.reads(".message", "and/or");
    await browser.press("m", "Control");
    await browser.press("Escape");
    assert.deepEqual(await browser.value("heard"), ["m", "m", "Escape", "Escape"]);
  });

  await fullSizeStep("the composer's height follows its width", async () => {
    const field = readme.find("textarea");
    await browser.view(1100, 780, false);
    await browser.insert("These words need more lines on a narrow screen than on a wide one.");
    await settle();
    const height = await browser.value(`${field}.clientHeight`);
    await browser.view(390, 780, false);
    await ann.sees(`${field}.clientHeight > ${height} && ${field}.clientHeight >= ${field}.scrollHeight`, "all lines");
    await browser.view(1100, 780, false);
    await ann.sees(`${field}.clientHeight === ${height}`, "fewer lines");
    await browser.press("Enter");
    await readme.reads("[data-seq]", "These words");
  });

  await fullSizeStep("Escape closes one layer of the chat, and the page's dialog only after the last", async () => {
    await browser.value(`
      window.modal = document.body.appendChild(document.createElement("dialog"));
      modal.style.width = "1000px";
      modal.append(document.getElementById("root"));
      modal.showModal();
      document.addEventListener("keydown", ({ key }) => (window.pageKey = key))`);
    const closes = async (layer, ready = layer) => {
      await readme.reads(ready);
      await browser.press("Escape");
      await readme.lacks(layer);
      assert.deepEqual(await browser.value(`[modal.open, window.pageKey === "Escape"]`), [true, false], layer);
    };
    const choose = async (command) => {
      await readme.menu("[data-seq]");
      await browser.press("x"); // dialogs that open without an input of the user close together
      await readme.click(command === "Reply" ? ".menu-item:first-child" : ".menu-item", command); // not "in thread"
    };
    await readme.click(".composer [aria-label*=emoji i]");
    await closes(".popover", ".popover:focus-within");
    await readme.menu("[data-seq]");
    await closes(".popover", ".popover:focus-within");
    for (const command of ["Reply", "Edit"]) {
      await choose(command);
      await closes(".composer .about", ".composer:has(.about) textarea:focus");
    }
    await choose("Select");
    await closes(".selection-bar");
    await choose("Forward");
    await closes("dialog[open]");
    await browser.value(`${readme.find("[data-seq]")}.focus()`);
    await closes("[data-seq]:focus");
    await browser.press("Escape");
    await ann.sees("!modal.open", "the end of the page's dialog");
  });
  assert.deepEqual(ann.faults, []);
});
