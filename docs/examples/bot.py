"""A bot: receives what users write, checks the signature, and answers.

    folkmoot start --outgoing-networks 127.0.0.0/8
    export CHAT_KEY=$(folkmoot key create --name bot --scope post,direct)
    export CHAT_HOOK_SECRET=$(folkmoot hook add http://127.0.0.1:8000 --kind message)
    pip install requests && python3 bot.py
"""
import base64
import hmac
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import requests

address = os.environ.get("CHAT_URL", "http://127.0.0.1:7080")
key = {"Authorization": "Bearer " + os.environ["CHAT_KEY"]}
secret = base64.b64decode(os.environ["CHAT_HOOK_SECRET"].removeprefix("whsec_"))


class Bot(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        signed = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode() + body
        expected = "v1," + base64.b64encode(hmac.digest(secret, signed, "sha256")).decode()
        if not hmac.compare_digest(self.headers["webhook-signature"], expected):
            return self.send_error(401)
        event = json.loads(body)["data"]
        if "sender" in event:  # and not what keys and webhooks post
            path = f"{address}/v1/groups/{event['group']}/messages"
            answer = {"text": "You said: " + event.get("text", ""), "bot": "Echo", "reply_to": event["seq"]}
            # A repeated call posts no second answer.
            headers = {**key, "Idempotency-Key": self.headers["webhook-id"]}
            posted = requests.post(path, json=answer, headers=headers, timeout=8)
            if not posted.ok:
                self.log_error("no answer to %s: %s", self.headers["webhook-id"], posted.text)
            # Ask for the event again only if that can help, because its group waits meanwhile.
            # A dissolved group (409) or too long an answer (413) stays as it is.
            if posted.status_code in (401, 429) or posted.status_code >= 500:
                return self.send_error(503)
        self.send_response(204)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("PORT", "8000"))), Bot).serve_forever()
