// A bot that kills itself at a question: node bot.mjs URL TOKEN FOLDER NUMBER before|during|after|later
import { Folkmoot } from "../../dist/folkmoot.js";

const [url, token, positions, number, moment] = process.argv.slice(2);
const die = () => process.kill(process.pid, "SIGKILL");
const client = Folkmoot.connect({ urls: [url], token, positions });
process.on("disconnect", () => client.close());
let seen = 0;
for await (const message of client.incoming()) {
  const death = ++seen === Number(number) ? moment : undefined;
  if (death === "before") die();
  if (death === "during") setImmediate(die);
  // Like a language model, it has other words each time.
  await message.answer(`${message.text}: ${process.pid}`);
  if (death === "after") die();
  if (death === "later") setTimeout(die, 1);
}
