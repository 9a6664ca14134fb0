// A small internet. The test and the node are in the namespaces that scripts/calls.sh has made, and each person's
// computer has a further one. Packets between two computers are routed, so a direct connection would work.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

export const NODE_NAME = "chat.test";
export const NODE_ADDRESS = "203.0.113.1";

/** Runs a command whose words have no spaces, with further words. Returns what it prints. */
export function run(command, ...more) {
  const [program, ...words] = command.split(" ");
  return execFileSync(program, [...words, ...more], { encoding: "utf8", stdio: "pipe" });
}

export class Network {
  #computers = 0;

  constructor(t) {
    // This changes routes and mounts, which must never be those of the machine.
    const isEnclosed = process.ppid === 1 && run("ip -o link show up") === "";
    assert.ok(isEnclosed, "this test needs namespaces of its own: start it with `make calls`");
    this.folder = mkdtempSync(join(tmpdir(), "folkmoot-calls-"));
    process.once("exit", () => rmSync(this.folder, { recursive: true, force: true }));
    this.t = t;
    run("ip link set lo up");
    run(`ip address add ${NODE_ADDRESS}/32 dev lo`);
    writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");
    // For TURN, Chromium looks the name up with a final dot. No server answers for other names.
    this.#replace("hosts", `127.0.0.1 localhost\n${NODE_ADDRESS} ${NODE_NAME} ${NODE_NAME}.\n`);
    this.#replace("resolv.conf", "nameserver 127.0.0.1\n");
  }

  #replace(name, text) {
    writeFileSync(join(this.folder, name), text);
    run("mount --bind", join(this.folder, name), `/etc/${name}`);
  }

  async addComputer() {
    const number = ++this.#computers;
    const holder = spawn("unshare", ["--net", "sh", "-c", "echo && exec cat"], { stdio: ["pipe", "pipe", "inherit"] });
    this.t.after(() => holder.kill());
    await once(holder.stdout, "data");
    return new Computer(number, holder.pid);
  }
}

/** Runs in a computer, and connects its own input and output with a port there. */
function passOn(port) {
  const socket = require("node:net").connect({ host: "127.0.0.1", port, noDelay: true });
  process.stdin.pipe(socket).pipe(process.stdout);
  socket.on("error", () => {}).on("close", () => process.exit());
}

/** Undefined if the process has ended. */
function networkOf(pid) {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined;
  }
}

class Computer {
  /** The router's end of the line to this computer. */
  #line;
  #pid;

  constructor(number, pid) {
    this.#line = `line${number}`;
    this.#pid = pid;
    this.address = `198.18.${number}.77`;
    /** The words that make `nsenter` start a program here. */
    this.entry = ["--target", String(pid), "--net"];
    const router = `198.18.${number}.1`;
    run(`ip link add name ${this.#line} type veth peer name eth0 netns ${pid}`);
    run(`ip address add ${router}/24 dev ${this.#line}`);
    run(`ip link set ${this.#line} up`);
    this.run("ip link set lo up");
    this.run(`ip address add ${this.address}/24 dev eth0`);
    this.run("ip link set eth0 up");
    this.run(`ip route add default via ${router}`);
    // Ports that nobody else takes, for `reach`.
    const first = 10_000 + 1_000 * number;
    this.run("sh -c", `echo ${first} ${first + 999} >/proc/sys/net/ipv4/ip_local_port_range`);
  }

  run(command, ...more) {
    return run(`nsenter ${this.entry.join(" ")} ${command}`, ...more);
  }

  spawn(program, ...words) {
    return spawn("nsenter", [...this.entry, program, ...words], { stdio: ["pipe", "pipe", "inherit"] });
  }

  /**
   * Lets the test reach a loopback port of this computer. It uses pipes, so that no limit or capture of the line
   * concerns it. Address and port stay the same, because Firefox checks them.
   */
  async reach(port) {
    const server = createServer({ noDelay: true }, (socket) => {
      const far = this.spawn(process.execPath, "--eval", `(${passOn})(${port})`);
      socket.pipe(far.stdin).on("error", () => socket.destroy());
      far.stdout.pipe(socket).on("error", () => far.kill());
    });
    await once(server.listen(port, "127.0.0.1").unref(), "listening");
  }

  /** Drops the packets that match these words of nftables, in the router, where no sender gets an error for it. */
  #drop(hook, match) {
    const chain = `inet ${this.#line} ${hook}`;
    run(`nft add table inet ${this.#line}`);
    run(`nft add chain ${chain} { type filter hook ${hook} priority 0 ; }`);
    run(`nft add rule ${chain} ${match} counter drop`);
  }

  closeUdp() {
    this.#drop("prerouting", `iifname ${this.#line} meta l4proto udp`);
    this.#drop("postrouting", `oifname ${this.#line} meta l4proto udp`);
  }

  openUdp() {
    run(`nft delete table inet ${this.#line}`);
  }

  /** The number of packets that `closeUdp` has dropped. */
  get dropped() {
    const counters = run(`nft list table inet ${this.#line}`).matchAll(/counter packets (\d+)/g);
    return [...counters].reduce((sum, [, packets]) => sum + Number(packets), 0);
  }

  /** Drops TCP and QUIC to all other ports. The packets of calls pass: they lack the fixed bit of QUIC. */
  keepChatAt(port) {
    this.#drop("prerouting", `iifname ${this.#line} tcp dport != ${port}`);
    this.#drop("prerouting", `iifname ${this.#line} udp dport != ${port} @th,65,1 1`);
  }

  /** Stops all programs of this computer and cuts its line, while the clock goes on. Returns a function that wakes it. */
  sleep() {
    const own = networkOf(this.#pid);
    const programs = readdirSync("/proc").filter((name) => /^\d+$/.test(name) && networkOf(name) === own);
    this.#drop("prerouting", `iifname ${this.#line}`);
    this.#drop("postrouting", `oifname ${this.#line}`);
    for (const pid of programs) process.kill(Number(pid), "SIGSTOP");
    return () => {
      for (const pid of programs) process.kill(Number(pid), "SIGCONT");
      run(`nft delete table inet ${this.#line}`);
    };
  }

  /** Loses this share of the packets to this computer. */
  lose(percent) {
    this.run("nft add table inet loss");
    this.run("nft add chain inet loss input { type filter hook input priority 0 ; }");
    this.run(`nft add rule inet loss input iifname eth0 numgen random mod 100 < ${percent} drop`);
  }

  /** Limits the line to this computer. Its queue holds 200 ms. */
  limit(kbit) {
    run(`tc qdisc add dev ${this.#line} root tbf rate ${kbit}kbit burst 3000 latency 200ms`);
  }

  endLimit() {
    run(`tc qdisc delete dev ${this.#line} root`);
  }
}
