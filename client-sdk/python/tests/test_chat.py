"""What users do when all is well, and what they get for bad input."""
import asyncio

import pytest
from conftest import error_of, texts, until

from folkmoot import Folkmoot, FolkmootError


async def test_two_users_chat(client, tmp_path):
    async with client("ann") as ann, client("bob") as bob:
        ann_id, bob_id = await ann.connect(), await bob.connect()
        await bob.set_name("Bob")
        assert (await ann.people([bob_id]))[bob_id].name == "Bob"
        assert await ann.find_user(f"bob-{tmp_path.name}") == bob_id
        assert await ann.find_user("nobody") is None
        tea = await ann.create_group("Coffee")
        await tea.rename("Tea")
        bobs_tea = await bob.join(await tea.create_link())
        assert {member.user: member.role async for member in tea.members()} == {ann_id: "owner", bob_id: "member"}

        (tmp_path / "menu.txt").write_text("oolong")
        order = await tea.send(
            "Order 7 茶", kind="shop.order", data={"order": 7}, mentions=[bob_id], files=[tmp_path / "menu.txt"], wait=True
        )
        [conversation] = await until(bob.conversations(), lambda rows: rows and rows[0].last_text == "Order 7 茶")
        assert (conversation.name, conversation.unread, conversation.mentions) == ("Tea", 1, 1)

        timeline = bobs_tea.timeline()
        before = await until(timeline, texts)
        message = before.messages[-1]
        assert (message.seq, message.sender, message.is_own) == (order, ann_id, False)
        assert (message.kind, message.data) == ("shop.order", {"order": 7})
        await bobs_tea.download(message.files[0].id, tmp_path / "copy.txt")
        assert (tmp_path / "copy.txt").read_text() == "oolong"

        await bobs_tea.react(order, "👍")
        await tea.edit(order, "Order 8")
        after = await until(timeline, lambda now: now.messages[-1].is_edited and now.messages[-1].reactions)
        assert after.messages[-1].text == (await bobs_tea.message(order)).text == "Order 8"
        assert after.messages[0] is before.messages[0], "unchanged rows stay the same objects"
        assert [(found.group, found.seq) for found in await bob.search("order")] == [(tea.id, order)]

        await bobs_tea.mark_read(order)
        await bobs_tea.set_draft("thanks")
        await bobs_tea.mute(3600)
        await until(bob.conversations(), lambda rows: rows[0].unread == 0 and rows[0].draft and rows[0].muted_until)
        await tea.recall(order)
        await until(timeline, lambda now: now.messages[-1].is_recalled)
        assert (await ann.open_direct(bob_id)).id == (await bob.open_direct(ann_id)).id

        await tea.remove(bob_id)
        assert (await error_of(until(timeline, lambda _: False))).code == "access_lost"
        refusal = asyncio.ensure_future(anext(bob.refusals()))
        await asyncio.sleep(0)
        try:
            await bobs_tea.send("am I still here?")
            assert ((await refusal).text, (await refusal).error.code) == ("am I still here?", "not_found")
        finally:
            refusal.cancel()
        await tea.add(bob_id)
        await until(bobs_tea.timeline(), lambda now: now.messages[-1].event == "join")
        await bobs_tea.leave()
        await until(bob.conversations(), lambda rows: tea.id not in [row.group for row in rows])


async def test_a_blocked_user_cannot_add_the_other_to_a_group(client):
    async with client("ivy") as ivy, client("jon") as jon:
        ivy_id, jon_id = await ivy.connect(), await jon.connect()
        group = await jon.create_group("Offers")
        await ivy.block(jon_id)
        assert (await error_of(group.add(ivy_id))).code == "forbidden"
        await ivy.block(jon_id, on=False)
        await group.add(ivy_id)


async def test_after_3000_replies_a_timeline_has_50_messages(client, tmp_path):
    sent = [str(number) for number in range(60)]
    async with client("ann") as ann:
        group = await ann.create_group("Tea")
        roots = await asyncio.gather(*(group.send(text, wait=True) for text in sent))
        for _ in range(50):
            await asyncio.gather(*(group.send("a reply", thread=root, wait=True) for root in roots))
    async with client("ann", folder=tmp_path / "new phone") as phone:
        first = await anext(phone.group(group.id).timeline())
        assert [message.text for message in first.messages if message.thread is None][-50:] == sent[-50:]


async def test_readers_share_a_group(client):
    async with client("ann") as ann:
        group = await ann.create_group("Tea")
        sent = [str(number) for number in range(70)]
        await asyncio.gather(*(group.send(text, wait=True) for text in sent))
        first, second = group.timeline(), group.timeline()
        assert (await anext(first)).has_older
        assert texts(await anext(second)) == sent[-50:]
        await group.load_older()
        await group.send("last")
        for timeline in first, second:
            now = await until(timeline, lambda now: "last" in texts(now))
            assert (texts(now), now.has_older) == (sent + ["last"], False)


async def test_bad_input_gets_a_clear_error(client, node, tmp_path):
    async with client("ann") as ann:
        group = await ann.create_group("Tea")
        for call, code, words in [
            (ann.group("lounge").send("hi"), "invalid", "lounge"),
            (anext(ann.group("").timeline()), "invalid", "group"),
            (group.send(" "), "invalid", "needs a text"),
            (group.send("x" * 1_000_000), "too_large", "at most"),
            (group.send("hi", data=[1]), "invalid", "JSON object"),
            (group.send("hi", files=[tmp_path / "missing"]), "invalid", "cannot read"),
            (group.load_older(), "invalid", "timeline"),
            (group.recall(999), "target_not_found", ""),
        ]:
            error = await error_of(call)
            assert (error.code, error.is_temporary) == (code, False) and words in error.reason, error
        async with client("ann") as twin:
            assert (await error_of(twin.connect())).code == "store_in_use"
            await twin.close(erase=True)
        assert list((tmp_path / "device").glob("*/chat.db"))
    assert (await error_of(group.send("late"))).code == "closed"
    assert [timeline async for timeline in group.timeline()] == []

    async with client("eve", trust_fingerprint="00" * 32) as eve:
        assert "certificate" in (await until(eve.states(), lambda state: state.error)).error.reason
    async with client("eve", trust_fingerprint="nonsense") as eve:
        assert (await error_of(eve.connect())).code == "invalid"
    assert (await error_of(Folkmoot("https://example.org/", token=node.token("eve")).__aenter__())).code == "invalid"
    with pytest.raises(FolkmootError, match="token_malformed"):
        Folkmoot(node.cluster, token="secret")
