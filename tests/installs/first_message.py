"""Checks that one user reads what another one sends: first_message.py PROGRAM [SENDER…]

Runs under scripts/with-node.sh. The sender gets TOKEN, GROUP and TEXT in variables.
Without a sender, the program itself sends, and must also serve its pages.
"""

import json
import os
import re
import subprocess
import sys
import urllib.request
from urllib.parse import urljoin

PATIENCE = 300
TEXT = "the first message"
NODE = f"http://{os.environ['LOCAL_HTTP']}"

program, *sender = sys.argv[1:]
http = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def folkmoot(*arguments, typed=""):
    command = [program, *arguments, "--at-admin", os.environ["ADMIN"]]
    return subprocess.check_output(command, input=typed, text=True, timeout=PATIENCE)


def check_page(path):
    with http.open(NODE + path, timeout=PATIENCE) as page:
        files = re.findall(r'(?:src|href)="([^"]+)"', page.read().decode())
    assert any(".js" in file for file in files), f"{path} loads no script"
    for file in files:
        with http.open(urljoin(page.url, file), timeout=PATIENCE) as answer:
            assert answer.read() and answer.headers.get_content_type() != "text/html", f"{file} is missing"


def token(name):
    body = json.dumps({"subject": name}).encode()
    url = f"http://{os.environ['ADMIN']}/v1/client-token"
    request = urllib.request.Request(url, body, {"content-type": "application/json"})
    with http.open(request, timeout=PATIENCE) as answer:
        return json.load(answer)["token"]


group = json.loads(folkmoot("group", "create", "lounge", "--owner", "ann", "--open", "--json"))["group"]
if sender:
    variables = {**os.environ, "TOKEN": token("bob"), "GROUP": group, "TEXT": TEXT}
    subprocess.run(sender, env=variables, check=True, timeout=PATIENCE)
else:
    check_page("/")
    check_page("/console/")
    folkmoot("chat", group, "--user", "bob", typed=f"{TEXT}\n")
seen = folkmoot("chat", group, "--user", "ann")
assert seen.count(TEXT) == 1, f"ann should see the message once, but sees:\n{seen}"
print("ann has read the message of bob")
