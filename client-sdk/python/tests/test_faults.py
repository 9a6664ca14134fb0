"""Stopped nodes, killed programs, expired tokens and cancelled calls."""
import asyncio
import os
import re
import shutil
import sys
from pathlib import Path

import pytest
from conftest import texts, until

from folkmoot import FolkmootError

KILLED_WRITER = """
import asyncio, itertools, sys
from folkmoot import Folkmoot
async def main(cluster, fingerprint, token, folder, group):
    async with Folkmoot(cluster, token=token, folder=folder, trust_fingerprint=fingerprint) as chat:
        for number in itertools.count():
            await chat.group(group).send(str(number))
            print(number, flush=True)
asyncio.run(main(*sys.argv[1:]))
"""


async def test_the_bot_of_the_readme_answers_each_message_once(client, node, tmp_path):
    """The node stops for a second, or for the seconds in OUTAGE."""
    readme = (Path(__file__).parent.parent / "README.md").read_text()
    program = re.search(r"```python\n(.*?)```", readme, re.DOTALL)[1].replace("127.0.0.1", node.cluster)
    async with client("ann") as ann:
        group = await ann.create_group("lounge", open=True)
        await group.send("ping", wait=True)  # before the bot's time
        environment = {"TOKEN": node.token("bot"), "FINGERPRINT": node.fingerprint, "GROUP": group.id}
        environment = {**os.environ, **environment, "XDG_STATE_HOME": str(tmp_path / "bot")}
        answers, pings = group.incoming(), []

        async def start_bot():
            return await asyncio.create_subprocess_exec(sys.executable, "-c", program, env=environment)

        async def ping(count):
            pings.extend(await asyncio.gather(*(group.send("ping", wait=True) for _ in range(count))))

        async def expect_pongs():
            while pings:
                pong = await until(answers, lambda message: message.text == "pong")
                assert pong.reply_to == pings.pop(0)

        async def position_is_saved(seq):
            while all(int.from_bytes(file.read_bytes()[:8], "big") < seq for file in tmp_path.glob("bot/*/*/*.position")):
                await asyncio.sleep(0.05)

        bot = await start_bot()
        try:
            assert (await anext(answers)).text == "hello"
            await ping(10)
            node.stop()
            during_outage = asyncio.ensure_future(ping(5))
            await asyncio.sleep(float(os.environ.get("OUTAGE", 1)))
            await asyncio.to_thread(node.start)
            await during_outage
            last_ping = pings[-1]
            await expect_pongs()

            await position_is_saved(last_ping)
            bot.kill()
            await bot.wait()
            await ping(3)
            bot = await start_bot()
            await expect_pongs()
        finally:
            bot.kill()
            await bot.wait()


async def test_an_unfinished_message_comes_again(client):
    async with client("ann") as ann, client("bot") as bot:
        group = await ann.create_group("Tea", open=True)
        bots_group = await bot.join(group.id)
        for text in "abc":
            await group.send(text)
        await until(bots_group.incoming(), lambda message: message.text == "b")
        await until(bots_group.timeline(), lambda now: "c" in texts(now))
        assert (await anext(bots_group.incoming())).text == "b"


async def test_a_program_that_is_killed_while_it_writes_loses_no_stored_message(client, node, tmp_path):
    async with client("ann") as ann, client("bob") as bob:
        group = await ann.create_group("Tea", open=True)
        incoming = (await bob.join(group.id)).incoming()
        await ann.close()
        arguments = node.cluster, node.fingerprint, node.token(f"ann-{tmp_path.name}"), tmp_path / "device", group.id
        writer = await asyncio.create_subprocess_exec(
            sys.executable, "-c", KILLED_WRITER, *arguments, stdout=asyncio.subprocess.PIPE
        )
        try:
            for _ in range(60):
                assert await writer.stdout.readline()
        finally:
            writer.kill()
        stored = 60 + len((await writer.communicate())[0].split())
        async with client("ann") as ann_again:
            await ann_again.group(group.id).send("end")
            received = []
            await until(incoming, lambda message: message.text == "end" or received.append(message.text))
        assert received == [str(number) for number in range(len(received))]
        assert len(received) in (stored, stored + 1)


async def test_two_users_share_a_device_without_a_network(client, node, tmp_path):
    tokens = {name: node.token(f"{name}-{tmp_path.name}") for name in ("ann", "bob")}
    groups = {}
    for name, token in tokens.items():
        async with client(name, token=token) as chat:
            groups[name] = await chat.create_group(f"Notes of {name}")
            await groups[name].send(f"secret of {name}")
            await until(groups[name].timeline(), texts)
            await until(chat.conversations(), bool)
    node.stop()
    for name, token in tokens.items():
        async with client(name, token=token) as chat:
            assert [row.name for row in await anext(chat.conversations())] == [f"Notes of {name}"]
            assert [message.text for message in await chat.search("secret")] == [f"secret of {name}"]
            group = chat.group(groups[name].id)
            await group.send("from the plane")
            now = await anext(group.timeline())
            assert (texts(now), [unsent.text for unsent in now.unsent]) == ([f"secret of {name}"], ["from the plane"])
            await chat.close(erase=name == "bob")
    assert len(list((tmp_path / "device").iterdir())) == 1

    node.start()
    async with client("ann", token=tokens["bob"]) as mixed_up:
        assert (await until(mixed_up.states(), lambda state: state.phase == "refused")).error.code == "wrong_store"
    async with client("ann") as ann:
        group = ann.group(groups["ann"].id)
        await group.send("landed")
        now = await until(group.timeline(), lambda now: "landed" in texts(now))
        assert texts(now) == ["secret of ann", "from the plane", "landed"]


async def test_tokens_expire_and_files_vanish_while_the_app_sleeps(client, node, tmp_path):
    user = f"ann-{tmp_path.name}"
    async with client("ann", token=node.expired_token(user)) as ann:
        with pytest.raises(FolkmootError, match="token_expired"):
            await ann.create_group("Tea")
    async with client("ann") as ann:
        group_id = (await ann.create_group("Tea")).id

    bad_tokens = [node.expired_token(user)]

    async def get_token():
        token = bad_tokens.pop() if bad_tokens else node.token(user)
        return token or 1 / 0

    async with client("ann", token=get_token) as ann:
        await ann.group(group_id).send("after a cold start", wait=True)
        ann.set_in_front(False)
        await until(ann.states(), lambda state: state.phase == "paused")
        shutil.rmtree(tmp_path / "device")
        bad_tokens += [node.expired_token(user), None]
        ann.set_in_front(True)
        await ann.group(group_id).send("after a sleep")
        now = await until(ann.group(group_id).timeline(), lambda now: "after a sleep" in texts(now))
        assert (texts(now), bad_tokens) == (["after a cold start", "after a sleep"], [])
    async with client("ann") as ann:
        assert (await until(ann.states(), lambda state: state.user)).store_problem is None


async def test_ten_thousand_calls_with_cancellations(client):
    async with client("ann") as ann:
        group = await ann.create_group("Tea")
        await group.send("needle", wait=True)
        await until(group.timeline(), texts)

        async def call(number):
            if number % 200 < 2:
                return await group.send(str(number))
            if number % 200 < 4:
                return await group.message(1)
            if number % 10 < 2:
                return await anext(group.timeline())
            assert [message.text for message in await ann.search("needle")] == ["needle"]

        calls = [asyncio.ensure_future(call(number)) for number in range(10_000)]
        await asyncio.sleep(0)  # Each call has begun, and none has its answer.
        for task in calls[::2]:
            task.cancel()
        await asyncio.gather(*calls[1::2])
        assert all(task.cancelled() for task in calls[::2])

        await group.send("end", wait=True)
        now = await until(group.timeline(), lambda now: "end" in texts(now))
        assert texts(now) == ["needle", *(str(number) for number in range(10_000) if number % 200 < 2), "end"]
