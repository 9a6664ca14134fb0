// A member with the TypeScript SDK: it repeats the reaction to a message, and answers with its file reversed.
import { setTimeout as sleep } from "node:timers/promises";
import { Folkmoot } from "../../../../client-sdk/web/dist/folkmoot.js";

const [url, id, keys] = process.argv.slice(2);

async function until(look) {
  for (;;) {
    const found = look();
    if (found) return found;
    await sleep(50);
  }
}

const client = Folkmoot.connect({
  urls: [url],
  token: process.env.TOKEN,
  keys,
  encryption: () => import("../../../../client-sdk/web/dist/encryption.js"),
});
await client.ready;
await (await client.encryption()).setUp();
await until(() => client.conversations.list.some(({ group }) => group === id));

const group = client.group(id);
const question = await until(() => group.view.messages.find(({ reactions }) => reactions.length > 0));
const [[file], [{ emoji }]] = [question.attachments, question.reactions];
const bytes = new Uint8Array(await (await fetch(await group.media.url(file.object))).arrayBuffer());
const reversed = await group.media.upload(new Blob([bytes.reverse()]), { name: "reversed" }).done;
await group.react(question.seq, emoji);
await group.post({ text: `${question.text}: ${file.name} ${emoji}`, attach: [reversed] }).done;
client.close();
