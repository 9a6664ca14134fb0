#!/usr/bin/env python3
"""Counts what a phone sends and receives: IP packets on its link, with all headers.

Each phone has a network namespace of its own, so nothing leaves this machine. Needs root and
iproute2; also mosquitto, mosquitto-clients and openssl, or with --weak vde-switch and
vde-wirefilter. The phone is the example `traffic` of the Rust SDK.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SERVER = "10.9.0.1"
ADMIN = "http://127.0.0.1:7444"
GROUPS = 20
WRITERS = ["ann", "bob", "cat", "dan", "eve"]
LOG = Path(__file__).resolve().parent.parent / "demo/irc/2010-03-08.txt"
TEXTS = [line.split("> ", 1)[1] for line in LOG.read_text().splitlines() if "] <" in line and "> " in line]
# What a first sync shows: the last message of each group, and a page of one of them.
LAST_TEXTS, OPEN_TEXTS, PAGE = TEXTS[: GROUPS - 1], TEXTS[100:300], 50
ETHERNET_HEADER = 14
# Seconds for the last acknowledgements of a step.
SETTLE = 2


def run(command):
    return subprocess.run(command.split(), check=True, stdout=subprocess.PIPE, text=True).stdout


def start(*command, **streams):
    """Starts a program. It ends with the namespaces of this script."""
    return subprocess.Popen([str(part) for part in command], text=True, **streams)


def until(attempt):
    for _ in range(300):
        try:
            return attempt()
        except (OSError, subprocess.CalledProcessError):
            time.sleep(0.2)
    return attempt()


class Link:
    """The namespace of a phone, and its link to the server."""

    def __init__(self, number, folder=None):
        """With a folder for its socket, the link has a round trip of 300 ms and loses 5 % each way."""
        self.name, far = f"phone{number}", f"server{number}"
        self.inside = ["ip", "netns", "exec", self.name]
        run(f"ip netns add {self.name}")
        if folder is None:
            run(f"ip link add {self.name} type veth peer name {far}")
        else:
            for tap in (self.name, far):
                run(f"ip tuntap add {tap} mode tap")
            hub, quiet = folder / self.name, {"stdin": subprocess.PIPE, "stdout": subprocess.DEVNULL}
            self.programs = [start("vde_switch", "--hub", "--tap", self.name, "--sock", hub, **quiet)]
            until((hub / "ctl").stat)
            self.programs.append(start("wirefilter", "-v", f"{hub}:tap://{far}", "-d", 150, "-l", 5, **quiet))
            time.sleep(SETTLE)
        run(f"ip link set {self.name} netns {self.name}")
        phone, here = f"10.9.1.{number}", f"ip -n {self.name}"
        # No packets of ARP or IPv6, and no packets that stand for several.
        for ip, device in ((here, self.name), ("ip", far)):
            run(f"{ip} link set {device} address 02:00:00:00:00:01 arp off addrgenmode none gso_max_segs 1")
            run(f"{ip} link set {device} up")
        run(f"{here} addr add {phone} peer {SERVER} dev {self.name}")
        run(f"ip route add {phone} dev {far} src {SERVER}")

    def count(self):
        counters = json.loads(run(f"ip -n {self.name} -s -j link show {self.name}"))[0]["stats64"]
        size, packets = (counters["rx"][key] + counters["tx"][key] for key in ("bytes", "packets"))
        return size - packets * ETHERNET_HEADER, packets

    def cost(self, step, scale=1):
        """The bytes and packets of a step, in both directions."""
        before = self.count()
        step()
        size, packets = ((after - earlier) * scale for after, earlier in zip(self.count(), before))
        return f"{size / 1000:,.1f} kB, {packets:,.0f}"

    def idle_hour(self, seconds):
        return self.cost(lambda: time.sleep(seconds), 3600 / seconds)


class Node:
    def __init__(self, options, folder):
        self.phone = options.phone
        self.key_file = folder / "node/admin.key"
        flags = ["--data", folder / "node", "--listen", f"{SERVER}:7443"]
        start(options.folkmoot, "init", *flags, stdout=subprocess.DEVNULL).wait()
        start(options.folkmoot, "start", *flags, "--admin", ADMIN.removeprefix("http://"), stderr=open(folder / "log", "w"))
        until(lambda: urllib.request.urlopen(f"{ADMIN}/readyz"))
        self.fingerprint = self.ask("status")["certificate"]
        writers = [self.connect(name) for name in WRITERS]
        for number in range(GROUPS):
            group = writers[0].do(f"create Group {number}")
            for writer in writers[1:]:
                writer.do(f"join {group}")
            for place, text in enumerate(LAST_TEXTS[number : number + 1] or OPEN_TEXTS):
                writers[hash((number, place)) % len(writers)].do(f"send {text}")
        for writer in writers:
            writer.close()

    def ask(self, path, body=None):
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {self.key_file.read_text()}"}
        request = urllib.request.Request(f"{ADMIN}/v1/{path}", body and json.dumps(body).encode(), headers)
        return json.load(urllib.request.urlopen(request))

    def connect(self, user, inside=(), carrier="quic", keep_alive=5):
        token = self.ask("client-token", {"subject": user})["token"]
        return Phone(*inside, self.phone, f"{SERVER}:7443", self.fingerprint, token, user, carrier, keep_alive)


class Phone:
    def __init__(self, *command):
        self.process = start(*command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.answer()

    def answer(self):
        line = self.process.stdout.readline()
        if not line:
            raise RuntimeError("the phone has ended: see its error above")
        return line.strip()

    def do(self, command):
        print(command, file=self.process.stdin, flush=True)
        return self.answer()

    def close(self):
        self.process.communicate()


def folkmoot_row(node, link, carrier, keep_alive, seconds):
    phone = None

    def first_sync():
        nonlocal phone
        phone = node.connect("ann", link.inside, carrier, keep_alive)
        phone.do("sync")
        time.sleep(SETTLE)

    def do(*commands):
        for command in commands:
            phone.do(command)
            time.sleep(SETTLE)

    row = [f"Folkmoot, {carrier}, {keep_alive} s", link.cost(first_sync), link.idle_hour(seconds)]
    do("pause")
    background = link.idle_hour(seconds / 3)
    return [*row, background, link.cost(lambda: do("resume", "pause"))]


def start_mosquitto(folder):
    key, certificate, settings = (folder / name for name in ("key.pem", "certificate.pem", "mosquitto.conf"))
    run(f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=peer "
        f"-addext subjectAltName=IP:{SERVER} -keyout {key} -out {certificate}")
    settings.write_text(f"user root\nlog_dest none\nallow_anonymous true\nlistener 8883 {SERVER}\ncertfile {certificate}\nkeyfile {key}\n")
    start("mosquitto", "-c", settings)
    return f"-h {SERVER} -p 8883 --cafile {certificate} -q 1"


def mqtt_row(flags, link, keep_alive, seconds):
    """The same texts wait in a lasting session. They have no sender, time or proof."""
    topics = [f"{link.name}/{number}" for number in range(GROUPS)]
    subscribe = f"mosquitto_sub {flags} -c -i {link.name} -k {keep_alive} -t {' -t '.join(topics)}"
    until(lambda: run(f"{subscribe} -E"))
    waiting = [*zip(topics, LAST_TEXTS), *((topics[-1], text) for text in OPEN_TEXTS[-PAGE:])]
    for topic, text in waiting:
        subprocess.run([*f"mosquitto_pub {flags} -t {topic} -m".split(), text], check=True)
    phone = None

    def connect(messages):
        nonlocal phone
        phone = start(*link.inside, *subscribe.split(), stdout=subprocess.PIPE)
        for _ in messages:
            phone.stdout.readline()
        time.sleep(SETTLE)

    def leave():
        phone.terminate()
        time.sleep(SETTLE)

    row = [f"MQTT, TLS, {keep_alive} s", link.cost(lambda: connect(waiting)), link.idle_hour(seconds)]
    leave()
    return [*row, "–", link.cost(lambda: (connect([]), leave()))]


def count_traffic(node, folder, seconds):
    flags = start_mosquitto(folder)
    phones = [("quic", 25), ("quic", 5), ("websocket", 25)]
    with ThreadPoolExecutor(8) as pool:
        rows = [pool.submit(folkmoot_row, node, Link(number), *phone, seconds) for number, phone in enumerate(phones, 1)]
        rows += [pool.submit(mqtt_row, flags, Link(keep_alive), keep_alive, seconds) for keep_alive in (25, 60)]
        print("| client, keep-alive | first sync | idle hour | hour in the background | visit without news |\n|---|---|---|---|---|")
        for row in rows:
            print("|", " | ".join(row.result()), "|")


def time_weak_link(node, folder):
    def timed(step):
        began = time.monotonic()
        step()
        return (time.monotonic() - began) * 1000

    print("| carrier | list and first page | send: median, worst | return: median, worst |\n|---|---|---|---|")
    for number, carrier in enumerate(["quic", "websocket"], 1):
        link = Link(number, folder)
        phone = node.connect("ann", link.inside, carrier, 25)
        sync, sends, returns = timed(lambda: phone.do("sync")), [], []
        for visit in range(20):
            sends += [timed(lambda: phone.do(f"send {carrier} {visit} {message}")) for message in range(3)]
            phone.do("pause")
            returns.append(timed(lambda: phone.do("resume")))
        phone.close()
        reader = node.connect("bob")
        if json.loads(reader.do("sync")) != [f"{carrier} {visit} {message}" for visit in range(20) for message in range(3)][-PAGE:]:
            raise RuntimeError("another user does not see each message once and in order")
        reader.close()
        cells = (f"{statistics.median(times):,.0f} ms, {max(times):,.0f} ms" for times in (sends, returns))
        print(f"| {carrier} | {sync:,.0f} ms |", " | ".join(cells), "|", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--folkmoot", default="target/debug/folkmoot", help="the node's program")
    parser.add_argument("--phone", default="target/debug/examples/traffic", help="the phone's program")
    parser.add_argument("--seconds", type=int, default=300, help="the idle time to measure and scale to an hour")
    parser.add_argument("--weak", action="store_true", help="measure times over 300 ms and 5 %% loss instead")
    options = parser.parse_args()
    if os.getpid() != 1:
        alone = "unshare --net --mount --pid --fork --kill-child --mount-proc".split()
        with tempfile.TemporaryDirectory() as folder:
            sys.exit(subprocess.run([*alone, sys.executable, *sys.argv], env={**os.environ, "TMPDIR": folder}).returncode)
    run("mount -t tmpfs tmpfs /run")
    run("ip link set lo up")
    run(f"ip addr add {SERVER} dev lo")
    folder = Path(tempfile.gettempdir())
    node = Node(options, folder)
    if options.weak:
        time_weak_link(node, folder)
    else:
        count_traffic(node, folder, options.seconds)


if __name__ == "__main__":
    main()
