"""A real node for the tests. FOLKMOOT is the path of the program."""
import asyncio
import base64
import hmac
import inspect
import json
import os
import subprocess
import time
import urllib.request

import pytest

from folkmoot import Folkmoot, FolkmootError

PATIENCE = int(os.environ.get("PATIENCE", 300))


def _base64(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Node:
    def __init__(self, folder):
        self.folder = folder
        self.addresses = dict.fromkeys(["listen", "gossip", "admin", "local_http"], "127.0.0.1:0")
        self.start()
        self.cluster = self.addresses["listen"]
        self.fingerprint = self.admin("/v1/status")["certificate"]

    def start(self):
        """Starts on free ports, and later on the same ones."""
        flags = [f"--{name.replace('_', '-')}={address}" for name, address in self.addresses.items()]
        flags += ["--link-previews=off", "--sends-per-second=100000", "--sends-burst=100000"]
        flags += ["--acme=off", "--groups-daily=10000", "--adds-daily=10000", "--added-daily=10000"]
        with open(self.folder / "node.log", "a") as log:
            command = [os.environ["FOLKMOOT"], "start", "--data", self.folder / "data", *flags]
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        deadline = time.monotonic() + PATIENCE
        while not self._is_ready():
            assert self.process.poll() is None and time.monotonic() < deadline, (self.folder / "node.log").read_text()
            time.sleep(0.05)

    def _is_ready(self):
        try:
            running = json.loads((self.folder / "data/running.json").read_text())
            self.addresses = {name: running[name] for name in self.addresses}
            urllib.request.urlopen(f"http://{self.addresses['admin']}/readyz").close()
            return True
        except (OSError, ValueError):
            return False

    def stop(self):
        self.process.terminate()
        self.process.wait()

    def admin(self, path, body=None):
        request = urllib.request.Request(
            f"http://{self.addresses['admin']}{path}",
            data=body and json.dumps(body).encode(),
            headers={"content-type": "application/json"},
        )
        with urllib.request.urlopen(request) as response:
            return json.load(response)

    def command(self, *arguments):
        subprocess.run([os.environ["FOLKMOOT"], *arguments, "--at-admin", self.addresses["admin"]], check=True)

    def token(self, user):
        return self.admin("/v1/client-token", {"subject": user})["token"]

    def expired_token(self, user):
        header, claims, _ = self.token(user).split(".")
        claims = json.loads(base64.urlsafe_b64decode(claims + "=="))
        claims.update(iat=claims["iat"] - 7200, exp=claims["iat"] - 3600)
        signed = f"{header}.{_base64(json.dumps(claims).encode())}"
        secret = json.loads((self.folder / "data/identity.json").read_text())["jwt_secret"]
        return f"{signed}.{_base64(hmac.digest(secret.encode(), signed.encode(), 'sha256'))}"


@pytest.fixture(scope="session")
def shared_node(tmp_path_factory):
    node = Node(tmp_path_factory.mktemp("node"))
    yield node
    node.stop()


@pytest.fixture
def node(shared_node):
    yield shared_node
    if shared_node.process.poll() is not None:
        shared_node.start()


@pytest.fixture
def client(node, tmp_path):
    """Makes clients on one device. Each test has users of its own."""

    def make(name, **options):
        user = f"{name}-{tmp_path.name}"
        if "token" not in options:
            options["token"] = node.token(user)
        defaults = {"user": user, "folder": tmp_path / "device", "trust_fingerprint": node.fingerprint}
        return Folkmoot(node.cluster, **{**defaults, **options})

    return make


@pytest.hookimpl(tryfirst=True)
def pytest_pyfunc_call(pyfuncitem):
    """Runs `async` tests."""
    arguments = {name: pyfuncitem.funcargs[name] for name in inspect.signature(pyfuncitem.obj).parameters}
    asyncio.run(asyncio.wait_for(pyfuncitem.obj(**arguments), PATIENCE))
    return True


async def until(stream, condition):
    """The first value of a stream that meets the condition."""
    async for value in stream:
        if condition(value):
            return value
    raise AssertionError("the stream has ended")


async def eventually(call, condition):
    """Repeats a call until its result meets the condition."""
    while not condition(result := await call()):
        await asyncio.sleep(0.1)
    return result


async def error_of(call):
    with pytest.raises(FolkmootError) as raised:
        await call
    return raised.value


def texts(timeline):
    return [message.text for message in timeline.messages if message.event == "message"]
