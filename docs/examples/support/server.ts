// The shop's server: it signs tokens, opens and closes tickets, and serves the page.
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { api, PEOPLE, signToken, urls } from "./shop.ts";

const TYPES: Record<string, string> = { html: "text/html", css: "text/css", js: "text/javascript" };
const OFF = ["polls", "packets", "notes", "stickers", "timers", "threads", "scheduling"];

for (const person of PEOPLE) await api("POST", "users", person);
const bot = (await api("GET", "users/sub:bot")).id;

/** Returns undefined if the user may not do this. */
async function act({ pathname, searchParams }: URL): Promise<object | undefined> {
  // This believes the address. In your application, take the user from its own session.
  const user = PEOPLE.find(({ sub }) => sub === searchParams.get("user"));
  if (user && pathname === "/session") return { ...user, urls, bot, token: signToken(user.sub) };
  if (user?.kind === "customer" && pathname === "/open") {
    const members = [user, ...PEOPLE.filter(({ kind }) => kind === "agent")].map(({ sub }) => `sub:${sub}`);
    const { id } = await api("POST", "groups", { name: user.name, members, data: { open: true } });
    await api("PATCH", `groups/${id}`, { off: OFF });
    const text = "Hello! Give me the number of an order, or ask anything else and our team will answer.";
    return api("POST", `groups/${id}/messages?as=${bot}`, { text });
  }
  const ticket = /^\/close\/(\w+)$/.exec(pathname)?.[1];
  const closed = { admins_post: true, data: { open: false } };
  if (user?.kind === "agent" && ticket) return api("PATCH", `groups/${ticket}`, closed);
}

const server = createServer(async ({ method, url = "/" }, response) => {
  try {
    const address = new URL(url, "http://shop");
    const file = `dist/${address.pathname.slice(1) || "index.html"}`;
    const body = method === "POST" ? JSON.stringify(await act(address)) : await readFile(file).catch(() => undefined);
    response.setHeader("content-type", TYPES[file.replace(/.*\./, "")] ?? "application/json");
    response.writeHead(body === undefined ? 404 : 200).end(body);
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(Number(process.env.PORT ?? 3000), "127.0.0.1", () => {
  console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
});
