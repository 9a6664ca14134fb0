"""What servers do: they fork, have threads, and make files in memory."""

import asyncio
import io
import multiprocessing
import threading

import pytest
from conftest import PATIENCE, error_of, texts


async def test_a_forked_worker_opens_its_own_client_and_cannot_use_the_inherited_one(client):
    async def in_worker(work):
        worker = multiprocessing.get_context("fork").Process(target=lambda: asyncio.run(work()))
        worker.start()
        try:
            await asyncio.to_thread(worker.join, PATIENCE)
            assert worker.exitcode == 0
        finally:
            worker.kill()

    async def use_inherited():
        for call in group.send("inherited"), anext(group.timeline()), ann.close():
            assert (await error_of(call)).code == "forked"

    async def use_own():
        async with client("bob") as own:
            await (await own.join(group.id)).send("from a worker", wait=True)

    async with client("ann") as ann:
        group = await ann.create_group("Tea", open=True)
        await in_worker(use_inherited)
    await in_worker(use_own)
    async with client("ann") as ann:
        assert texts(await ann.group(group.id).history()) == ["from a worker"]


async def test_other_threads_use_a_client_in_their_own_loops(client):
    async with client("ann") as ann:
        group, seen = await ann.create_group("Tea"), []

        async def work():
            await group.send("from a thread", wait=True)
            seen.extend(texts(await anext(group.timeline())))
            await ann.close()

        thread = threading.Thread(target=lambda: asyncio.run(work()), daemon=True)
        thread.start()
        thread.join(PATIENCE)  # This blocks the loop that has opened the client.
        assert (seen, thread.is_alive()) == (["from a thread"], False)


async def test_files_come_from_memory_too(client, tmp_path):
    (tmp_path / "open.txt").write_text("tea")
    async with client("ann") as ann:
        group = await ann.create_group("Tea")
        with open(tmp_path / "open.txt", "rb") as opened:
            files = [b"tea", io.BytesIO(b"tea"), opened, ("茶.csv", b"tea"), ("茶.csv", io.StringIO("tea"))]
            message = await group.message(await group.send(files=files, wait=True))
        assert [file.name for file in message.files] == ["file", "file", "open.txt", "茶.csv", "茶.csv"]
        for file in message.files:
            await group.download(file.id, tmp_path / "copy")
            assert (tmp_path / "copy").read_text() == "tea"
        assert [step async for step in group.upload(("a.txt", b"tea"))][-1].file.size == 3
        assert list(tmp_path.glob("device/*/uploads/*")) == []

        assert "no name of a file" in (await error_of(group.send(files=[("../a", b"tea")]))).reason
        for files in b"tea", io.BytesIO(b"one\ntwo"), tmp_path, [5], [("a.txt", 5)], ("a.txt", b"tea"):
            with pytest.raises(TypeError, match="must be a"):
                await group.send(files=files)
        written = io.BytesIO()
        written.write(b"tea")
        with pytest.raises(ValueError, match="seek"):
            await group.send(files=[written])
