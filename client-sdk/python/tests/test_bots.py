"""The stream of new messages, and its answers."""

import asyncio
import os
import shutil
import signal
import sys
from pathlib import Path

from conftest import error_of, eventually, texts, until

# It dies between an answer and the saved position, unless the test kills it first.
BOT = """
import asyncio, os, signal, sys
from folkmoot import Folkmoot
async def main(cluster, fingerprint, token, folder, answers_left):
    async with Folkmoot(cluster, token=token, folder=folder, trust_fingerprint=fingerprint) as chat:
        async for message in chat.incoming():
            await message.answer(f"process {os.getpid()} answers", reply_to=message.seq)
            print(message.group, message.seq, flush=True)
            if (answers_left := int(answers_left) - 1) == 0:
                os.kill(os.getpid(), signal.SIGKILL)
asyncio.run(main(*sys.argv[1:]))
"""


async def for_each(items, work):
    turns = asyncio.Semaphore(16)

    async def in_turn(item):
        async with turns:
            return await work(item)

    return await asyncio.gather(*map(in_turn, items))


async def test_a_bot_that_is_killed_ten_times_answers_each_question_once(client, node, tmp_path):
    """BOT_GROUPS=3000 PATIENCE=1800 runs it at full size."""
    async with client("bot") as bot:
        bot_id = await bot.connect()
    arguments = node.cluster, node.fingerprint, node.token(f"bot-{tmp_path.name}"), tmp_path / "device"
    async with client("ann") as ann:

        async def open_ticket(number):
            ticket = await ann.create_group(f"Ticket {number}")
            await ticket.add(bot_id)
            return ticket, [await ticket.send(text, wait=True) for text in ("hello?", "where is my order?")]

        tickets = await for_each(range(int(os.environ.get("BOT_GROUPS", 30))), open_ticket)
        unanswered = {f"{ticket.id} {seq}\n".encode() for ticket, seqs in tickets for seq in seqs}
        share = len(unanswered) // 15
        for run in range(11):
            kills_itself = run < 5
            command = sys.executable, "-c", BOT, *arguments, str(share if kills_itself else -1)
            process = await asyncio.create_subprocess_exec(*command, stdout=asyncio.subprocess.PIPE)
            goal = max(len(unanswered) - share, 0) if run < 10 else 0
            try:
                while len(unanswered) > goal and (line := await process.stdout.readline()):
                    unanswered.discard(line)
                if kills_itself:
                    await process.wait()
            finally:
                if process.returncode is None:
                    process.kill()
            unanswered.difference_update((await process.communicate())[0].splitlines(keepends=True))
            assert process.returncode == -signal.SIGKILL

        pages = await for_each(tickets, lambda ticket: ticket[0].history())
        answered = [[message.reply_to for message in page.messages if not message.is_own] for page in pages]
        assert answered == [questions for _, questions in tickets]


async def test_the_bot_of_the_readme_outlasts_a_user_who_has_blocked_it(client, node, tmp_path):
    readme = (Path(__file__).parent.parent / "README.md").read_text()
    program = readme.split("```python\n")[1].split("```")[0]
    program = program.replace('"127.0.0.1"', f"{node.cluster!r}, folder={str(tmp_path / 'readme')!r}")
    async with client("ann") as ann, client("bot") as bot:
        direct, lounge = await ann.open_direct(await bot.connect()), await ann.create_group("Lounge", open=True)
        await direct.send("ping", wait=True)
        await ann.block(await bot.connect())
        await eventually(
            lambda: asyncio.gather(bot.group(direct.id).send("still there?", wait=True), return_exceptions=True),
            lambda results: isinstance(results[0], Exception),
        )
        variables = {"TOKEN": node.token(f"bot-{tmp_path.name}"), "FINGERPRINT": node.fingerprint, "GROUP": lounge.id}
        process = await asyncio.create_subprocess_exec(
            sys.executable, "-u", "-c", program, env=os.environ | variables, stdout=asyncio.subprocess.PIPE
        )
        try:
            assert await process.stdout.readline(), "the bot has ended"
            await lounge.send("ping")
            await eventually(lounge.history, lambda page: "pong" in texts(page))
        finally:
            if process.returncode is None:
                process.kill()
            await process.wait()


async def test_a_bot_types_in_all_its_groups_at_once(client):
    """They are more than the calls that the Rust SDK allows; with BOT_GROUPS, more than its open groups."""
    async with client("bot") as bot, client("ann") as ann:
        groups = await for_each(range(int(os.environ.get("BOT_GROUPS", 120))), lambda _: bot.create_group("Ticket"))
        for start in range(0, len(groups), 120):
            await asyncio.gather(*(group.typing() for group in groups[start : start + 120]))
        await groups[0].add(await ann.connect())
        presence = ann.group(groups[0].id).watch_presence()
        await anext(presence)
        await groups[0].typing()
        await until(presence, lambda people: people and people[0].is_typing)


async def test_a_token_expires_in_the_middle_of_a_stream(client, node, tmp_path):
    user = f"bot-{tmp_path.name}"
    tokens = [node.token(user), node.expired_token(user), node.token(user)]

    def get_token():
        return tokens.pop() if len(tokens) > 1 else tokens[0]

    async with client("ann") as ann, client("bot", token=get_token) as bot:
        direct, incoming = await ann.open_direct(await bot.connect()), bot.incoming()
        await direct.send("first")
        first = await anext(incoming)
        bot.set_in_front(False)
        await until(bot.states(), lambda state: state.phase == "paused")
        await direct.send("second", wait=True)
        bot.set_in_front(True)
        assert ((await anext(incoming)).text, len(tokens)) == ("second", 1)
        await first.answer("a late answer")
        assert texts(await direct.history()) == ["first", "second", "a late answer"]


async def test_a_bot_that_greets_and_reads_the_context_gets_each_question(client):
    async with client("ann") as ann, client("bot") as bot:
        ticket = await ann.create_group("Ticket")
        await ticket.add(await bot.connect())
        root = await ticket.send("my order?", wait=True)
        group = bot.group(ticket.id)
        await group.send("hello", wait=True)
        await ticket.set_role(await bot.connect(), "admin")
        incoming = group.incoming()
        assert (await anext(incoming)).seq == root
        assert texts(await anext(group.timeline())) == texts(await group.history()) == ["my order?", "hello"]

        await ticket.send("number 7", thread=root)
        question = await anext(incoming)
        first, second = await question.answer("a moment"), await question.answer("sent")
        last = await question.answer("bye", key="z")
        assert first.seq < second.seq < last.seq and not last.repeated
        again = await anext(bot.incoming())
        assert (await error_of(anext(incoming))).code == "replaced"
        repeated = [await again.answer("bye", key="z"), await again.answer("other words")]
        assert [(one.seq, one.repeated) for one in repeated] == [(last.seq, True), (first.seq, True)]
        assert texts(await group.thread(root)) == ["number 7", "a moment", "sent", "bye"]


async def test_where_a_stream_begins(client, tmp_path):
    async with client("ann") as ann:
        group = await ann.create_group("Tea", open=True)
        await group.send("before the join", wait=True)
        for start, first in ("history", "before the join"), ("joined", "after the join"), ("now", "after the start"):
            async with client(start, folder=tmp_path / start) as bot:
                await bot.join(group.id)
                await until(bot.conversations(), bool)
                await group.send("after the join", wait=True)
                message = asyncio.ensure_future(anext(bot.incoming(start=start)))
                while not message.done():
                    await group.send("after the start", wait=True)
                    await asyncio.wait([message], timeout=0.3)
                assert message.result().text == first


async def test_groups_come_and_go_while_a_stream_runs(client):
    async with client("ann") as ann, client("bot") as bot:
        bot_id, incoming = await bot.connect(), bot.incoming()
        for name in "first", "second":
            waiting = asyncio.ensure_future(anext(incoming))
            ticket = await ann.create_group(name)
            await ticket.add(bot_id)
            await ticket.send(name)
            message = await waiting
            assert (message.group, message.text) == (ticket.id, name)
            await bot.group(ticket.id).typing()
            await ticket.remove(bot_id)
            assert (await error_of(message.answer("too late"))).code == "not_found"
        await ticket.add(bot_id)
        await ticket.send("again", wait=True)
        alone = bot.group(ticket.id).incoming()
        assert (await anext(alone)).text == "again"
        await ticket.remove(bot_id)
        assert (await error_of(anext(alone))).code == "access_lost"


async def test_expired_messages_are_reported(client):
    async with client("ann") as ann, client("bot") as bot:
        group, gaps = await ann.create_group("Tea", open=True), []
        await bot.join(group.id)
        for text in "abc":
            await group.send(text)
        await group.keep_messages(1)
        await eventually(group.history, lambda page: texts(page) == ["c"])
        assert (await anext(bot.incoming(on_gap=gaps.append))).text == "c"
        assert [(gap.group, gap.reason) for gap in gaps] == [(group.id, "expired")]


async def test_a_position_from_before_a_restore_is_reported(client, node, tmp_path, caplog):
    async with client("ann") as ann, client("bot") as bot:
        group_id = (await ann.create_group("Tea", open=True)).id
        await bot.join(group_id)
        await ann.group(group_id).send("kept", wait=True)
    node.stop()
    shutil.copytree(node.folder / "data", tmp_path / "backup")
    node.start()
    async with client("ann") as ann, client("bot") as bot:
        for text in "abc":
            await ann.group(group_id).send(text)
        await until(bot.incoming(), lambda message: message.text == "c")
    node.stop()
    shutil.rmtree(node.folder / "data")
    shutil.move(tmp_path / "backup", node.folder / "data")
    node.start()
    async with client("ann") as ann, client("bot") as bot:
        await ann.group(group_id).send("new", wait=True)
        assert (await anext(bot.incoming())).text == "new"
    assert f"{group_id} have a gap: restored" in caplog.text
