// Answers each message in its groups with a text that grows, also those from while it was stopped.
import { createHmac } from "node:crypto";
import { Folkmoot, type IncomingMessage, userIdText } from "@folkmoot/client";
import { complete } from "./model.ts";

const INSTRUCTIONS = "You are a helpful assistant in a chat. Answer briefly, in Markdown.";
const SORRY = "Sorry, I could not answer. Please ask again.";
const { CHAT_URL = "http://127.0.0.1:7080", CHAT_SECRET = "" } = process.env;
if (!CHAT_SECRET) throw new Error("set CHAT_SECRET: see README.md");

/** A JWT for one hour. The client asks for the next one itself. */
function token(): string {
  const iat = Math.floor(Date.now() / 1000);
  const claims = { sub: "assistant", name: "Assistant", iss: "folkmoot", aud: "folkmoot", iat, exp: iat + 3600 };
  const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const text = `${encode({ alg: "HS256" })}.${encode(claims)}`;
  return `${text}.${createHmac("sha256", CHAT_SECRET).update(text).digest("base64url")}`;
}

const urls = [new URL("/v1/ws", CHAT_URL).href.replace("http", "ws")];
const client = Folkmoot.connect({ urls, token, positions: "./bot-state" });
const me = userIdText((await client.ready).user);

/** The question, and what was said before it in its group or thread. */
async function promptOf(question: IncomingMessage) {
  const { messages } = await (question.thread ? question.readThread() : question.history({ limit: 20 }));
  const said = [...messages.filter(({ seq }) => seq < question.seq), question];
  const turns = said.map(({ sender, text }) => ({ role: sender === me ? "assistant" : "user", content: text }));
  return [{ role: "system", content: INSTRUCTIONS }, ...turns];
}

async function reply(question: IncomingMessage): Promise<void> {
  const prompt = await promptOf(question);
  if (question.postponed) return; // its group does not answer for now, so it comes again
  // After a restart, this is the message that the earlier run has begun.
  const answer = await question.stream();
  let text = "";
  try {
    // The asker's stop aborts the signal, and so ends the request to the model.
    for await (const piece of complete(prompt, answer.signal)) {
      // A model cannot continue an earlier run, so `append` would say things twice. Only new text is sent.
      answer.replace(text + piece);
      text += piece;
    }
    await answer.end(text || "I have no answer.");
  } catch (error) {
    if (!answer.signal.aborted) console.error(error);
    // Keep the text so far, unless the node refuses it. After a stop, this changes nothing.
    await answer.end(`${text}\n\n${SORRY}`.trim()).catch(() => answer.end(SORRY));
  }
}

console.log(`Open a direct chat with ${me}, or add this user to a group.`);
for await (const question of client.incoming({ concurrency: 20 })) {
  // Two assistants in one group would answer each other for ever.
  if (question.streaming || !question.text) continue;
  // A group that refuses the answer must not stop the bot.
  question.waitUntil(reply(question).catch(console.error));
}
