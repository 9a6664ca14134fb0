"""Encrypted conversations."""

from conftest import error_of, eventually, texts, until


async def test_a_chat_with_a_file_reaches_a_linked_device_and_not_an_ended_one(client, tmp_path):
    laptop = client("bob", encryption="Laptop", folder=tmp_path / "laptop", store_key=bytes(range(32)))
    async with client("ann", encryption="Phone") as ann, client("bob", encryption="Phone") as bob, laptop:
        assert await ann.key_state() == "no_keys"
        await ann.set_up_keys()
        assert (await error_of(ann.close(erase=True))).code == "forbidden"
        assert (await error_of(ann.open_encrypted_direct(await bob.connect()))).code == "forbidden"
        await bob.set_up_keys()
        chat = await ann.open_encrypted_direct(await bob.connect())
        (tmp_path / "scan.pdf").write_bytes(b"a scan")
        seq = await chat.send("your results", files=[tmp_path / "scan.pdf"], wait=True)

        there = laptop.group(chat.id)
        locked = await there.message(seq)
        assert locked.unreadable == "no_keys"
        assert "recovery key" in locked.unreadable_text
        link = await laptop.request_device_link()
        assert await bob.read_device_link(link) == "Laptop"
        await bob.approve_device_link(link)
        timeline = await until(there.timeline(), lambda timeline: texts(timeline) == ["your results"])
        await there.download(timeline.messages[-1].files[0].id, tmp_path / "saved")
        assert (tmp_path / "saved").read_bytes() == b"a scan"
        await until(chat.watch_key_status(), lambda status: any(it.kind == "new_device" for it in status.changes))

        [other] = [device for device in await bob.key_devices() if not device.is_this]
        await bob.end_device(other.id)
        await eventually(laptop.key_state, lambda state: state == "ended")
        later = await chat.send("later", wait=True)
        assert (await there.message(later)).unreadable == "no_keys"
        assert (await bob.group(chat.id).message(later)).text == "later"
