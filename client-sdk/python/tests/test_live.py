"""Live rooms and streamed messages."""

import asyncio

from conftest import error_of, texts, until
from folkmoot import write_stream


def state_of(seq, state, text):
    def is_shown(timeline):
        return any((one.seq, one.streaming, one.text) == (seq, state, text) for one in timeline.messages)

    return is_shown


async def test_a_watcher_reads_and_taps_until_it_joins(client):
    async with client("ann") as ann, client("bob") as bob:
        ann_id = await ann.connect()
        room = await ann.create_group("Live", open=True)
        await room.configure(watchable=True, members_send_values=True)
        settings = await room.settings()
        assert settings.is_watchable and settings.members_send_values
        await room.send("welcome", wait=True)
        assert await bob.find_group("no such key") is None and not await bob.is_visitor()

        there = bob.group(room.id)
        await there.allow_watching()
        await there.stay_at_end(10)
        timeline = there.timeline()
        await until(timeline, lambda now: texts(now) == ["welcome"])
        assert await there.is_watching()
        await until(room.watch_viewers(), lambda viewers: viewers == 2)

        async def signal_until(batch):
            # Signals may be lost, and a reader gets only those after its start.
            while not batch.done():
                await there.send_count("heart")
                await room.send_value("scene", "intro")
                await asyncio.sleep(0.25)
            return batch.result()

        await signal_until(asyncio.create_task(until(room.signals(), lambda batch: "heart" in batch.counts)))
        batch = await signal_until(asyncio.create_task(until(there.signals(), lambda batch: batch.values)))
        assert [(one.sender, one.name, one.value) for one in batch.values] == [(ann_id, "scene", "intro")]
        assert (await error_of(there.send_count("heart", 101))).code == "too_large"

        await bob.join(room.id)
        for number in range(15):
            await there.send(str(number))
        shown = await until(timeline, lambda now: texts(now)[-1:] == ["14"])
        assert len(shown.messages) <= 10 and not await there.is_watching()


async def test_an_answer_grows_from_an_iterator_and_the_asker_stops_the_next(client):
    async with client("ann") as ann, client("bot") as bot:
        chat = await ann.open_direct(await bot.connect())
        timeline, questions = chat.timeline(), bot.incoming()
        was_seen, was_closed = asyncio.Event(), asyncio.Event()

        async def model():
            try:
                yield "Green "
                await was_seen.wait()
                yield "tea"
            finally:
                was_closed.set()

        async def begin_answer():
            was_seen.clear()
            was_closed.clear()
            await chat.send("Which?", wait=True)
            writer = await (await anext(questions)).stream()
            writing = asyncio.create_task(write_stream(writer, model()))
            await until(timeline, state_of(writer.seq, "writing", "Green "))
            return writer.seq, writing

        seq, writing = await begin_answer()
        was_seen.set()
        assert await writing
        shown = await until(timeline, state_of(seq, "finished", "Green tea"))
        assert not shown.messages[-1].is_edited
        answer = await anext(chat.incoming())
        assert (answer.seq, answer.text) == (seq, "Green tea")

        seq, writing = await begin_answer()
        await chat.stop_stream(seq)
        assert not await writing and was_closed.is_set()
        await until(timeline, lambda now: now.messages[-1].streaming == "stopped")

        writer = await chat.stream()
        assert (await error_of(writer.append("x" * 70_000))).code == "too_large"
        assert await writer.append("short") and await writer.text() == "short" and await writer.end()
