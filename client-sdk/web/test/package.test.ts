/** The package as users get it: packed, installed in an empty project, compiled there and run against a real node. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import test, { after, before } from "node:test";
import { promisify } from "node:util";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { build } from "esbuild";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { startNode } from "./support/devices.ts";
import type { RealNode } from "./support/real_node.ts";

const project = mkdtempSync(join(tmpdir(), "folkmoot-package-"));
let tarball: string;
let node: RealNode;

/** Runs a program in the project and returns its output. Rejects with the output if the program fails or hangs. */
async function run(program: string, args: string[], env: Record<string, string> = {}): Promise<string> {
  const options = { cwd: project, env: { ...process.env, ...env }, maxBuffer: 1 << 24, timeout: 40_000 };
  try {
    return (await promisify(execFile)(program, args, options)).stdout;
  } catch (error) {
    const { stdout, stderr } = error as { stdout: string; stderr: string };
    throw new Error(`${program} ${args.join(" ")}\n${stdout}${stderr}`);
  }
}

async function install(): Promise<void> {
  const packed = await run("npm", ["pack", "--json", "--pack-destination", project, process.cwd()]);
  tarball = join(project, (JSON.parse(packed) as [{ filename: string }])[0].filename);
  writeFileSync(join(project, "package.json"), JSON.stringify({ private: true, type: "module" }));
  await run("npm", ["install", "--no-audit", "--no-fund", "--prefer-offline", tarball]);
  cpSync("test/package", project, { recursive: true });
}

before(async () => {
  [node] = await Promise.all([startNode(), install()]);
});
after(async () => {
  await node.stop();
  rmSync(project, { recursive: true, force: true });
});

test("publint and arethetypeswrong find nothing", async () => {
  const data = readFileSync(tarball);
  const bytes = data.buffer.slice(data.byteOffset, data.byteOffset + data.length) as ArrayBuffer;
  const { messages, pkg } = await publint({ pack: { tarball: bytes }, strict: true });
  assert.deepEqual(messages.map((message) => formatMessage(message, pkg)), []);
  const types = await checkPackage(createPackageFromTarballData(new Uint8Array(data)));
  assert.ok(types.types !== false, "the package has types");
  // Node's `require` loads ES modules.
  assert.deepEqual(types.problems.filter((problem) => problem.kind !== "CJSResolvesToESM"), []);
});

test("a strict TypeScript program compiles and talks to a real node", async () => {
  await run(process.execPath, [resolve("node_modules/typescript/bin/tsc"), "-p", "."]);
  const args = ["program.js", node.url, await node.token("ann")];
  const printed = await run(process.execPath, args, { NODE_EXTRA_CA_CERTS: node.certificate });
  assert.equal(printed, "target_not_found\nann: hello true\n");
});

test("CommonJS programs can require the package", async () => {
  const code = 'process.stdout.write(typeof require("@folkmoot/client").Folkmoot.connect)';
  assert.equal(await run(process.execPath, ["--input-type=commonjs", "--eval", code]), "function");
});

test("a platform without WebSocket says what to do", async () => {
  const code = `
    delete globalThis.WebSocket;
    const { Folkmoot } = await import("@folkmoot/client");
    await Folkmoot.connect({ urls: ["ws://127.0.0.1:9"], token: "" }).ready.catch((error) => console.log(error.message));`;
  const printed = await run(process.execPath, ["--input-type=module", "--eval", code]);
  assert.match(printed, /pass a class as the option `WebSocket`/);
});

test("bundlers take the package for browsers", async () => {
  const { warnings } = await build({
    stdin: { contents: 'import { Folkmoot } from "@folkmoot/client"; Folkmoot.connect({ urls: ["/"], token: "" });', resolveDir: project },
    bundle: true, format: "esm", platform: "browser", write: false, logLevel: "silent",
  });
  assert.deepEqual(warnings, []);
});

test("bundlers for React Native get the same exports in a file that imports nothing", async () => {
  const code = 'console.log(import.meta.resolve("@folkmoot/client"), Object.keys(await import("@folkmoot/client")).join())';
  const load = async (...flags: string[]) => (await run(process.execPath, [...flags, "--input-type=module", "--eval", code])).split(" ");
  const [[file = "", exports], [, usual]] = await Promise.all([load("--conditions=react-native"), load()]);
  assert.equal(exports, usual);
  assert.doesNotMatch(readFileSync(new URL(file), "utf8"), /^import |\b(import|require)\("/m);
});
