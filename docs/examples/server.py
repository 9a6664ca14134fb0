"""The server of an application: creates two users and a group, posts as a bot, and mutes a user.

    folkmoot start
    export CHAT_KEY=$(folkmoot key create --name shop --scope users,groups,messages,moderation)
    pip install requests && python3 server.py
"""
import os

import requests

address = os.environ.get("CHAT_URL", "http://127.0.0.1:7080")
api = requests.Session()
api.headers["Authorization"] = "Bearer " + os.environ["CHAT_KEY"]


def call(method, path, **body):
    answer = api.request(method, address + path, json=body or None)
    if not answer.ok:
        # A proxy before the node can answer without JSON.
        is_json = answer.headers.get("Content-Type", "").startswith("application/json")
        why = answer.json()["error"]["message"] if is_json else answer.reason
        raise SystemExit(f"{method} {path}: {answer.status_code}: {why}")
    return answer.json() if answer.content else None


for sub, name in [("ann", "Ann"), ("bob", "Bob")]:
    call("POST", "/v1/users", sub=sub, name=name)
group = call("POST", "/v1/groups", name="Orders", owner="sub:ann", members=["sub:bob"])
path = "/v1/groups/" + group["id"]
call("POST", path + "/messages", text="Order 1 is on its way", bot="Shop bot")
call("PUT", path + "/members/sub:bob/mute", seconds=600)
for entry in call("GET", path + "/messages")["entries"]:
    print(entry["kind"], entry["name"], entry["text"])
