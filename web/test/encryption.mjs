// The SDK's encryption in real browsers: its worker, two tabs, a picture, and a deleted database.
import assert from "node:assert/strict";
import test, { after } from "node:test";
import { Browser } from "./browser.mjs";
import { person, servePage, startNode } from "./encryption_page.mjs";
import { Firefox } from "./firefox.mjs";

const REKEY = 20;

const node = await startNode();
after(() => node.stop());

for (const Kind of process.env.BROWSERS === "both" ? [Browser, Firefox] : [Browser]) {
  test(`two tabs are one device, which says when it has lost its keys, in ${Kind.title}`, {
    timeout: 180_000,
  }, async (t) => {
    const [bob, cem] = await Promise.all(["bob", "cem"].map((name) => person(node, `${name} ${Kind.title}`)));
    const [page, browser] = [await servePage(node, Kind.title), await Kind.start()];
    t.after(() => Promise.all([bob.client, cem.client, page, browser].map((one) => one.close())));
    await browser.go(`${page.origin}/tabs`);
    await browser.until("[0, 1].every((tab) => frames[tab]?.encryption?.state === 'none')", "both tabs");
    assert.ok(await browser.value("frames[0].client.device === frames[1].client.device"));
    const recoveryKey = await browser.value("frames[0].encryption.setUp()");
    await browser.until("frames[1].encryption.state === 'ready'", "the keys in the other tab");
    const id = await browser.value(
      "frames[1].client.createGroup({ name: 'a', nick: 'ann', encrypted: true }).then(({ id }) => id)",
    );
    const group = (tab) => `frames[${tab}].client.group("${id}")`;
    await browser.value(`${group(0)}.send("one").done`);
    await browser.value(
      `Promise.all([${group(0)}.moderation.add("${bob.user}", "bob"), ${group(1)}.moderation.add("${cem.user}", "cem")])`,
    );
    await cem.client.group(id).send("two").done;
    await browser.value(`(async () => {
      const canvas = new OffscreenCanvas(1280, 320);
      canvas.getContext("2d").fillRect(0, 0, 99, 99);
      const picture = await ${group(1)}.media.upload(await canvas.convertToBlob({ type: "image/jpeg" })).done;
      return ${group(1)}.post({ text: "three", attach: [picture] }).done;
    })()`);
    await browser.until(
      `[0, 1].every((tab) => frames[tab].texts("${id}") === "one,two,three")`,
      "the texts in both tabs",
    );
    const widths = await browser.value(`(async () => {
      const { width, thumbnail } = frames[0].messages("${id}")[2].attachments[0];
      const image = Object.assign(new Image(), { src: await ${group(0)}.media.url(thumbnail) });
      await image.decode();
      return [width, image.naturalWidth].join();
    })()`);
    assert.equal(widths, "1280,640");
    assert.equal(
      await browser.value(
        `${group(0)}.entries.filter(({ header, sender }) => header.kind === ${REKEY} && sender === ${group(0)}.me).length`,
      ),
      3,
      "no tab had to enter again",
    );

    if (Kind === Browser) {
      // An open page writes its keys again.
      await browser.call("Storage.clearDataForOrigin", { origin: page.origin, storageTypes: "indexeddb" });
      await browser.until(
        "(frames[0].client.store.secret('device').then((keys) => (window.keys = keys), () => {}), window.keys)",
        "the keys in the new database",
      );
    }
    await browser.go(page.origin);
    await browser.until("window.encryption?.state === 'ready'", "the stored keys");
    await browser.value(`client.group("${id}").send("four").done`);

    await browser.value(
      "client.close(), client.store.close(), new Promise((done) => (indexedDB.deleteDatabase('folkmoot').onsuccess = () => done(true)))",
    );
    await browser.reload();
    await browser.until(`window.encryption?.state === "forgotten" && texts("${id}").endsWith("no_keys")`, "the loss");
    await browser.value(`encryption.recover("${recoveryKey}")`);
    await browser.until(`texts("${id}") === "one,two,three,four"`, "the history");
  });
}
