// Answers questions about orders in all tickets, also those from while it was stopped.
import { Folkmoot } from "@folkmoot/client";
import { api, ORDERS, PEOPLE, signToken, urls } from "./shop.ts";

const customers = new Map<string, string>();
for (const person of PEOPLE) {
  if (person.kind === "customer") customers.set((await api("POST", "users", person)).id, person.sub);
}

const client = Folkmoot.connect({ urls, token: async () => signToken("bot"), positions: "./bot-state" });
for await (const message of client.incoming()) {
  const [number, customer] = [/\b\d{4}\b/.exec(message.text)?.[0], customers.get(message.sender)];
  if (number === undefined || customer === undefined) continue;
  const order = ORDERS.find((one) => one.number === number && one.customer === customer);
  const card = order && { text: `Order ${number}: ${order.state}`, kind: "shop.order", data: order };
  // A closed ticket refuses the answer. That must not stop the bot.
  await message.answer(card ?? `I cannot find ${number} among your orders. Our team will help.`).catch(console.error);
}
