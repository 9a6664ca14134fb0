// Writing, and photos: marks, codes, edits, scheduled messages, quotes of links, own stickers, uploads and the viewer.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "../browser.mjs";
import { isFullSize } from "../size.mjs";
import { fullSizeStep, office, step, User, WRITE } from "../user.mjs";

const REPLY = ".panel .composer textarea";
const FIGURE = `document.querySelector(".viewer figure")?.getBoundingClientRect()`;

/** Gives a file input a picture with numbered stripes. */
const choosePicture = (user, name, width, height, input = ".conversation .composer input[type=file]") =>
  user.browser.value(`(async () => {
    const canvas = new OffscreenCanvas(${width}, ${height});
    const pen = Object.assign(canvas.getContext("2d"), { font: "60px sans-serif" });
    for (let y = 0; y < ${height}; y += 100) {
      pen.fillStyle = "hsl(" + y / 4 + " 60% 70%)";
      pen.fillRect(0, y, ${width}, 100);
      pen.fillStyle = "black";
      pen.fillText("Line " + y / 100, 20, y + 70);
    }
    const data = new DataTransfer();
    data.items.add(new File([await canvas.convertToBlob()], "${name}", { type: "image/png" }));
    Object.assign(document.querySelector("${input}"), { files: data.files }).dispatchEvent(new Event("change", { bubbles: true }));
  })()`);

test("ann writes, and sends photos", { timeout: 400_000 }, async (t) => {
  const { server, api, ids, group, newGroup, post } = await office(t);
  const [kitchen, secret] = [await newGroup("Kitchen", ["ann"]), await newGroup("Secret", [])];
  const root = await post("Who has the key?");
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 1280, 800);
  const { browser } = ann;
  const open = async (name) => {
    await ann.choose(".entry", name);
    await ann.reads(name, ".conversation-head");
  };
  const entries = async (id = group) => (await api("GET", `groups/${id}/messages`)).entries;
  const enter = async (typed, shown, place = WRITE) => {
    await ann.write(typed, place);
    await browser.press("Enter");
    await ann.reads(shown, ".message:not(.is-pending)");
  };
  await open("Office");

  await step("keys and stars set marks, codes become emoji, and a time stays a time", async () => {
    // As on a slow phone: the emoji arrive long after Enter.
    await browser.value(`{
      const usual = fetch;
      window.fetch = (url, options) => {
        if (!String(url).includes("emoji-en")) return usual(url, options);
        window.fetch = usual;
        return new Promise((resolve) => setTimeout(resolve, 3_500)).then(() => usual(url, options));
      };
    } void 0`);
    await ann.write("very");
    await browser.press("b", "Control");
    await ann.holds("**very**");
    await ann.press("Formatting", ".composer");
    await ann.press("Quote", ".format-bar");
    await ann.holds("> **very**");
    await enter("*Good* :thumbsup: at 14 :30", "Good 👍");
    assert.match((await entries()).at(-1).text, /^\*\*Good\*\* 👍\ufe0f? at 14 :30$/u);
    await post("A bot's *slanted* word");
    await ann.reads("slanted", ".text em");
  });

  await step("Enter stays in a block of code, which gets colours", async () => {
    await ann.write("```js");
    await browser.press("Enter");
    await browser.insert('const key = find("mat", 2); // at last\n```');
    await browser.press("Enter");
    await ann.reads("const", ".code-block .hljs-keyword");
  });

  await step("an edit mentions somebody", async () => {
    await enter("Ask him", "Ask him");
    await browser.press("ArrowUp");
    await ann.holds("Ask him");
    await enter("Ask @Bob", "Ask @Bob");
    await ann.reads("@Bob", ".text .mention");
  });

  await step("a link to a message is a quote, but only for who may read it", async () => {
    const [open, hidden] = [await post("The soup is ready", {}, kitchen), await post("The code is 1234", {}, secret)];
    await post(`See ${server.url}#/${kitchen}/message/${open}\nand ${server.url}#/${secret}/message/${hidden}`);
    await ann.reads("The soup is ready", ".message-link");
    await ann.reads(`${secret}/message/${hidden}`, ".text a");
    await ann.audit("marks, code and quotes");
    await ann.shot("composing-marks");
    await api("DELETE", `groups/${kitchen}/messages/${open}`);
    await ann.reads("This message was deleted", ".message-link");
    assert.ok(!(await browser.value("document.body.innerText")).includes("1234"));
  });

  await step("a reply goes to the group too, and a scheduled one can be edited", async () => {
    await browser.value(`void (location.hash = "#/${group}/thread/${root}")`);
    await ann.write("Under the mat", REPLY);
    await ann.click(".also-in-group input");
    await ann.shot("composing-thread");
    await ann.press("Send", ".panel .composer");
    await ann.reads("Under the mat", ".conversation .message");
    await ann.write("Good mornin @Bob ", REPLY);
    await ann.press("Send later", ".panel .composer");
    await ann.choose("dialog button", "Tomorrow morning");
    await ann.reads("1 scheduled message", ".panel .scheduled-line");
    await ann.press("Close", ".panel");
    await ann.click(".conversation .scheduled-line");
    await ann.reads("In the thread “Who has the key?”", "dialog");
    await ann.shot("composing-scheduled");
    await ann.press("Change the time", "dialog");
    await ann.sees(`document.querySelector(".other-time input")?.value.endsWith("T09:00")`, "its own time");
    await ann.press("Close", "dialog:has(.other-time)");
    await ann.press("Edit", "dialog");
    await ann.holds("Good mornin @Bob");
    await ann.write("Good morning @Bob ");
    await ann.reload();
    await ann.holds("Good morning @Bob ");
    await ann.press("Save", ".composer");
    await ann.lacks(".about");
    await ann.choose(".scheduled-line", "1 scheduled message");
    await ann.reads("Good morning", ".scheduled-list");
    await ann.press("Send now", "dialog");
    await ann.lacks(".scheduled-line");
    const { text, thread, mentions } = (await entries()).at(-1);
    assert.deepEqual([text, thread, mentions], ["Good morning @Bob", root, [ids.bob]]);
  });

  await step("her stickers and emoji work in each conversation, and the picker stays open", async () => {
    const openStickers = async () => {
      await ann.press("Emoji", ".composer");
      await ann.press("Stickers and own emoji", ".popover");
      await ann.sees(`document.querySelector(".sticker-picker input")`, "the stickers");
    };
    await openStickers();
    for (const [name, kind] of [
      ["wave", "Sticker"],
      ["stripes", "Emoji"],
    ]) {
      await choosePicture(ann, `${name}.png`, 300, 300, ".sticker-picker input");
      await ann.press(kind, "dialog");
      await ann.shot("composing-add-sticker");
      await ann.press("Add", "dialog");
      await ann.lacks("dialog");
    }
    await ann.press("wave", ".popover");
    await ann.sees(`document.querySelector(".message:not(.is-pending) img.sticker")?.naturalWidth`, "the sticker");
    await ann.menu(".message:not(.is-pending):has(.sticker)", "");
    await ann.press("Add to my stickers", ".popover");
    await ann.reads("Added to your stickers");
    await open("Kitchen");
    await openStickers();
    for (const text of [":stripes:", ":stripes::stripes:"]) {
      await ann.press("stripes", ".popover");
      await ann.holds(text);
    }
    await ann.shot("composing-stickers");
    await browser.press("Escape");
    await ann.hasFocus(WRITE);
    await browser.press("Enter");
    await ann.sees(`document.querySelector(".text img.own-emoji")?.naturalWidth`, "the emoji in the other group");
  });

  await step("a forwarded emoji comes along, and a group offers only what is on", async () => {
    const garden = await newGroup("Garden", ["ann"]);
    await ann.menu(".message:not(.is-pending):has(.own-emoji)", "");
    await ann.press("Forward", ".popover");
    await ann.choose("dialog .target", "Garden");
    await ann.press("Forward", "dialog");
    await open("Garden");
    await ann.sees(`document.querySelector(".text img.own-emoji")?.naturalWidth`, "the forwarded emoji");
    await api("PATCH", `groups/${garden}`, { off: ["files", "packets", "scheduling"] });
    await ann.write("Soon");
    await ann.lacks(".send-later");
    await ann.press("Add", ".composer");
    await ann.sees(
      `/^New poll\\s+Disappearing messages$/.test(document.querySelector("[role=menu]")?.innerText.trim())`,
      "what is on",
    );
    await browser.press("Escape");
    await open("Kitchen");
  });

  await step("without a connection and after a reload, a text and a forward stay behind their photo", async () => {
    await ann.browser.keepsApp();
    server.cut = true;
    await ann.sees(`document.querySelector(".connection")`, "the lost connection");
    await choosePicture(ann, "wrong.png", 300, 200);
    await ann.say("A caption");
    await ann.press("Cancel the upload", ".message");
    await ann.holds("A caption");
    await choosePicture(ann, "long.png", 1080, 7000);
    await ann.sees(`document.querySelector(".composer .is-photo img")?.naturalWidth`, "the thumbnail");
    await ann.shot("composing-chosen");
    await ann.press("Send", ".composer");
    await ann.holds("");
    await ann.say("What do you think?");
    await ann.reads("What do you think?", ".is-pending");
    await open("Office");
    await ann.menu(".message:not(.is-pending)", "Under the mat");
    await ann.press("Forward", ".popover");
    await ann.choose("dialog .target", "Kitchen");
    await ann.press("Forward", "dialog");
    await ann.lacks("dialog");
    await open("Kitchen");
    await ann.reads("Forwarded", ".is-pending");
    await ann.sees("dispatchEvent(new Event('beforeunload', { cancelable: true }))", "all in the store");
    await ann.reload();
    await ann.reads("What do you think?", ".is-pending");
    await ann.sees(`document.querySelector(".is-pending .is-photo img")?.naturalWidth`, "the waiting photo");
    await ann.shot("composing-waiting");
    server.cut = false;
    await ann.reads("Under the mat", ".message:not(.is-pending)");
    await ann.sees(`document.querySelector(".text img.own-emoji")`, "the emoji after the connection is back");
    assert.deepEqual(
      (await entries(kitchen)).slice(-4).map(({ text }) => text),
      [":stripes::stripes:", "A caption", "What do you think?", "Under the mat"],
    );
  });

  await step("a long screenshot can be read, zoomed and swiped away", async () => {
    await ann.click(".message .picture");
    await ann.sees(`Math.round(${FIGURE}?.width) === 900`, "the width for reading");
    await ann.audit("the viewer");
    await ann.shot("composing-viewer");
    const wheel = (more) =>
      browser.call("Input.dispatchMouseEvent", { type: "mouseWheel", x: 600, y: 400, deltaX: 0, ...more });
    await wheel({ deltaY: 500 });
    await ann.sees(`${FIGURE}.top < -400`, "the wheel moves it");
    await wheel({ deltaY: -100, modifiers: 2 });
    await ann.sees(`${FIGURE}.width > 1000`, "the wheel with Ctrl zooms");
    await browser.view(390, 780, true);
    await browser.call("Emulation.setTouchEmulationEnabled", { enabled: true });
    await ann.sees(`Math.round(${FIGURE}.width) === 390`, "the width of the phone");
    const fingers = (type, gap) =>
      browser.call("Input.dispatchTouchEvent", {
        type,
        touchPoints: gap
          ? [
              { x: 195 - gap, y: 300, id: 1 },
              { x: 195 + gap, y: 300, id: 2 },
            ]
          : [],
      });
    for (const [type, gap] of [["touchStart", 40], ["touchMove", 60], ["touchMove", 80], ["touchEnd"]])
      await fingers(type, gap);
    await ann.sees(`Math.round(${FIGURE}.width) === 780`, "two fingers zoom");
    await browser.touch([{ x: 195, y: 300 }], 2);
    await ann.sees(`Math.round(${FIGURE}.width) === 390`, "a double tap returns");
    await browser.press("Home");
    await browser.touch([200, 250, 300, 400].map((y) => ({ x: 195, y })));
    await ann.lacks(".viewer");
  });

  await fullSizeStep("on a phone, the clip begins with photos, and an emoji opens no keyboard", async () => {
    await ann.press("Files and polls", ".composer");
    await ann.sees(
      `/^Photo or video\\s+Camera\\s+File/.test(document.querySelector("[role=menu]")?.innerText)`,
      "the first choices",
    );
    await ann.shot("composing-clip");
    await ann.press("Formatting", ".popover");
    await ann.press("Emoji", ".composer");
    const first = "document.querySelector('emoji-picker')?.shadowRoot.querySelector('[role=tabpanel] button')";
    await ann.sees(first, "the emoji");
    await browser.value(`${first}.click()`);
    await ann.holds("😀");
    await ann.shot("composing-emoji");
    await browser.press("Escape");
    await ann.lacks(".popover");
    assert.notEqual(await browser.value("document.activeElement.tagName"), "TEXTAREA");
    await ann.audit("the composer of a phone");
    await ann.shot("composing-phone");
  });
  assert.deepEqual(ann.faults, []);

  if (!isFullSize) return;
  // Another browser, which has never loaded the emoji.
  const bob = await User.start(t, Browser, `${server.url}#name=bob`, 390, 780);
  await bob.choose(".entry", "Office");
  await step("an emoji code that is written without a connection is sent as its emoji", async () => {
    await bob.reads("Office", ".conversation-head");
    await bob.browser.keepsApp();
    server.cut = true;
    await bob.sees(`document.querySelector(".connection")`, "the lost connection");
    await bob.say("Done :tada:");
    await bob.reads("Done :tada:", ".is-pending");
    server.cut = false;
    await bob.reads("Done 🎉", ".message:not(.is-pending)");
    assert.equal((await entries()).at(-1).text, "Done 🎉");
  });

  await step("Back during a voice recording keeps it in the composer", async () => {
    await bob.click(".composer [aria-label^=Record]");
    await bob.sees(`/[2-9]/.test(document.querySelector(".recorder [role=timer]")?.innerText)`, "two seconds of sound");
    await bob.press("Back", ".conversation-head");
    await bob.lacks(".recorder");
    await bob.choose(".entry", "Office");
    await bob.sees(`document.querySelector(".composer .chosen")`, "the recording");
    assert.equal((await entries()).at(-1).text, "Done 🎉", "it is not sent yet");
    await bob.press("Send", ".composer");
    await bob.sees(`document.querySelector(".message:not(.is-pending) .voice .waves")`, "the voice message");
  });
});
