// A bot that writes the start of an answer, and then waits until it is killed: node streaming_bot.mjs URL TOKEN FOLDER
import { Folkmoot } from "../../dist/folkmoot.js";

const [url, token, positions] = process.argv.slice(2);
const client = Folkmoot.connect({ urls: [url], token, positions });
process.on("disconnect", () => client.close());
for await (const question of client.incoming()) {
  const answer = await question.stream();
  answer.append("Because the sky ");
  await new Promise((resolve) => answer.signal.addEventListener("abort", resolve));
}
