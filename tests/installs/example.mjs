// Runs the copy of an example in the current folder as its README says. FOLKMOOT is the path of the program.
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { realNode } from "../../web/test/bundle.mjs";
import { command } from "../../web/test/user.mjs";

const SECRET = "a secret that only this test uses to sign tokens";

/** Returns the node, and the address of the page. */
export async function startExample(t) {
  const { RealNode } = await realNode();
  process.env.FOLKMOOT_JWT_SECRET = SECRET;
  const node = await RealNode.start();
  delete process.env.FOLKMOOT_JWT_SECRET;
  t.after(() => node.stop());
  const readme = readFileSync("README.md", "utf8");
  const key = await node.key(.../--scope ([\w,]+)/.exec(readme)[1].split(","));
  for (const line of readme.match(/(?<=^folkmoot ).*/gm) ?? []) {
    await command(node, ...line.replaceAll("'", "").split(" "));
  }
  const env = { ...process.env, CHAT_URL: `http://${node.local}`, CHAT_KEY: key, CHAT_SECRET: SECRET, PORT: "0" };
  // In a process group of its own, because npm leaves its children running.
  const server = spawn("npm", ["start"], { env, detached: true, stdio: ["ignore", "pipe", "inherit"] });
  const stop = () => server.exitCode === null && process.kill(-server.pid);
  t.after(stop);
  process.once("SIGINT", stop);
  const page = await new Promise((resolve, reject) => {
    let printed = "";
    server.on("error", reject).on("exit", () => reject(new Error(`npm start has ended:\n${printed}`)));
    server.stdout.on("data", (data) => {
      printed += data;
      const address = /(http:\/\/127\.0\.0\.1:\d+)\D/.exec(printed);
      if (address) resolve(`${address[1]}/`);
    });
  });
  return { node, page };
}
