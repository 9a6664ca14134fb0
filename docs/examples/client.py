"""A chat client without an SDK: creates a group, posts, reacts, and sends and reads a file.

    folkmoot start      # prints a client token
    pip install blake3 grpcio-tools protobuf requests websockets
    export CHAT_TOKEN=… PYTHONPATH=$(mktemp -d)
    python3 -m grpc_tools.protoc -I wire/proto --python_out=$PYTHONPATH wire/proto/folkmoot/v1/*.proto
    python3 client.py [--frames]

It follows docs/protocol.md. A real client also pings, connects again, and keeps what it has read.
"""
import base64
import itertools
import os
import struct
import sys
import time

import requests
from blake3 import blake3
from folkmoot.v1.client_pb2 import ClientFrame, ServerFrame
from folkmoot.v1.entry_pb2 import KIND_MESSAGE, Content, EntryHeader
from websockets.sync.client import connect

address = os.environ.get("CHAT_URL", "http://127.0.0.1:7080")
token = os.environ["CHAT_TOKEN"]
STANDARD, CROCKFORD = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", "0123456789abcdefghjkmnpqrstvwxyz"


def base32(data):
    return base64.b32encode(data).decode().translate(str.maketrans(STANDARD, CROCKFORD))


class Session:
    def __init__(self, socket):
        self.socket, self.ids, self.pushes = socket, itertools.count(1), []
        device = int.from_bytes(os.urandom(8), "big")
        hello = dict(version_min=1, version_max=1, features=["chat"], token=token, device=device)
        self.welcome = self.ask(hello=hello).welcome

    def send(self, **request):
        frame = ClientFrame(id=next(self.ids), **request)
        if "--frames" in sys.argv:
            print(">", *request, frame.SerializeToString().hex())
        self.socket.send(frame.SerializeToString())
        return frame.id

    def receive(self):
        data = self.socket.recv()
        frame = ServerFrame.FromString(data)
        if "--frames" in sys.argv:
            print("<", frame.WhichOneof("body"), data.hex())
        if frame.id == 0:
            self.pushes.append(frame)
        return frame

    def ask(self, **request):
        """Returns the answer. Repeating a request is safe, because it keeps its `client_msg_id`."""
        for _ in range(30):
            wanted = self.send(**request)
            while (frame := self.receive()).id != wanted:
                pass
            if not frame.HasField("error"):
                return frame
            # A new cluster learns some requests only seconds after its start.
            if not frame.error.temporary and frame.error.name != "unknown_request":
                break
            time.sleep(max(frame.error.retry_after_ms / 1000, 0.5))
        raise SystemExit(frame.error.message)

    def next_push(self, body):
        while not (found := [frame for frame in self.pushes if frame.HasField(body)]):
            self.receive()
        self.pushes.remove(found[0])
        return getattr(found[0], body)

    def new_id(self):
        return struct.pack(">Q", self.welcome.stamp) + os.urandom(8)


class Group:
    def __init__(self, session, id):
        self.session, self.id, self.seq = session, id, 0
        self.text = "g" + base32(id[:4] + id[5:])
        self.chain = blake3(bytes.fromhex(session.welcome.cluster) + id, derive_key_context="folkmoot v1 chain").digest()
        activated = session.ask(activate=dict(groups=[dict(group=id)])).activated
        if activated.HasField("error"):
            raise SystemExit(activated.error.message)
        self.fetch(activated.live_from)

    def fetch(self, last):
        while self.seq < last:
            self.read(self.session.ask(history=dict(group=self.id, after=self.seq)).log.entries)

    def read(self, entries):
        for entry in entries:
            header = EntryHeader.FromString(entry.header)
            if header.seq <= self.seq:
                continue
            body_hash = entry.body_hash or blake3(struct.pack(">Q", len(entry.salt)) + entry.salt + entry.body).digest()
            self.chain = blake3(self.chain + struct.pack(">I", len(entry.header)) + entry.header + body_hash).digest()
            if self.chain != entry.chain:
                raise SystemExit(f"entry {header.seq} does not continue the chain")
            self.seq = header.seq
            if header.kind == KIND_MESSAGE:
                content = Content.FromString(entry.body)
                print(f"{header.seq} <{header.nick}> {content.text}")
                for file in content.attachments:
                    print(f"  {file.name}:", http("GET", f"/v1/media/{self.text}/f{base32(file.object)}").text)

    def post(self, **content):
        """Sends a message, and reads the log up to it."""
        body = Content(**content).SerializeToString()
        send = dict(group=self.id, client_msg_id=self.session.new_id(), kind=KIND_MESSAGE, body=body)
        seq = self.session.ask(send=send).sent.seq
        while self.seq < seq:
            deliver = self.session.next_push("deliver")
            self.fetch(getattr(deliver.covers, "from") - 1)
            self.read(deliver.entries)
        return seq

    def upload(self, name, data):
        """Returns the attachment for a message."""
        about = {"Upload-Length": str(len(data)), "Upload-Metadata": "filename " + base64.b64encode(name.encode()).decode()}
        upload = http("POST", f"/v1/media/{self.text}", about).headers["Location"]
        http("PATCH", upload, {"Upload-Offset": "0", "Content-Type": "application/offset+octet-stream"}, data)
        file = http("POST", upload).json()
        id = base64.b32decode(file["object"][1:].translate(str.maketrans(CROCKFORD, STANDARD)))
        return dict(object=id, type=file["type"], name=file["name"], size=file["size"])


def http(method, path, headers={}, data=None):
    answer = requests.request(method, address + path, headers={"Authorization": "Bearer " + token, **headers}, data=data)
    if not answer.ok:
        raise SystemExit(f"{method} {path}: {answer.status_code}: {answer.text}")
    return answer


with connect(address.replace("http", "ws", 1) + "/v1/ws") as socket:
    session = Session(socket)
    created = session.ask(create_group=dict(client_msg_id=session.new_id(), name="Tea", nick="ann"))
    group = Group(session, created.group_created.group)
    seq = group.post(text="hello")
    session.ask(react_to=dict(group=group.id, seq=seq, emoji="👍"))
    for reaction in session.next_push("responses_changed").messages[0].reactions.counts:
        print(f"  {reaction.emoji} {reaction.count}")
    seq = group.post(text="the menu", attachments=[group.upload("menu.txt", b"green tea")])
    session.ask(mark_read=dict(group=group.id, seq=seq))
    session.send(goodbye={})
