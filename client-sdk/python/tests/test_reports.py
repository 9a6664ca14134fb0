"""Reports, the notices of moderators, refused words, frozen groups and erased people."""

import asyncio

from conftest import error_of, texts, until


async def test_a_banned_author_answers_once(client, node):
    async with client("ann") as ann, client("bob") as bob:
        tea = await ann.create_group("Tea", open=True)
        seq = await (await bob.join(tea.id)).send("buy now", wait=True)
        assert "harassment" in str(await error_of(tea.report_message(seq, "rude")))
        assert (await error_of(tea.report_message(0, "spam"))).code == "invalid"
        assert (await error_of(tea.report_message(seq, "spam", text="x" * 2_000_000))).code == "too_large"
        await tea.report_message(seq, "spam", text="again", quote="é" * 5_000)
        case = f"/v1/cases/{tea.id}/{seq}"
        assert node.admin(case)["comments"][0]["text"] == "again"
        node.admin(f"{case}/decide", {"decision": "ban", "seconds": 3600, "reason": "No ads"})

        (thanks,) = await until(ann.watch_moderator_notices(), len)
        assert (thanks.decision, thanks.is_author, thanks.reason) == ("acted", False, None)
        await ann.mark_notice_seen(thanks)
        await until(ann.watch_moderator_notices(), lambda notices: notices[0].is_seen)

        (ban,) = await until(bob.watch_moderator_notices(), len)
        assert (ban.decision, ban.reason, ban.text, ban.group, ban.seq) == ("ban", "spam", "No ads", tea.id, seq)
        assert ban.ends_at > ban.time
        assert (await error_of(bob.answer_notice(ban, ""))).code == "invalid"
        await bob.answer_notice(ban, "Sorry")
        await until(bob.watch_moderator_notices(), lambda notices: not notices[0].may_answer)
        assert (await error_of(bob.answer_notice(ban, "Please"))).code == "forbidden"
        assert node.admin(case)["answer"]["text"] == "Sorry"

        stream = ann.watch_moderator_notices()
        await anext(stream)
        waiting = asyncio.ensure_future(anext(stream, "ended"))
    assert await waiting == "ended"


async def test_the_sender_learns_of_a_refused_word_and_a_frozen_group(client, node):
    async with client("ann") as ann, client("bob") as bob:
        tea = await bob.join((await ann.create_group("Tea", open=True)).id)
        rule = {"name": "ads", "action": "refuse", "words": ["casino"], "groups": [tea.id], "message": "No ads"}
        node.admin("/v1/word-lists", rule)
        refusal = await error_of(tea.send("Casino", wait=True))
        assert (refusal.code, refusal.reason) == ("forbidden", "No ads")
        await tea.send("sorry", wait=True)

        settings = tea.watch_settings()
        assert not (await anext(settings)).is_frozen
        await tea.report("illegal")
        node.admin(f"/v1/cases/{tea.id}/0/decide", {"decision": "freeze"})
        await until(settings, lambda now: now.is_frozen)
        assert "frozen" in str(await error_of(tea.send("hello?", wait=True)))


async def test_the_name_of_an_erased_person_leaves_timeline_and_store(client, node, tmp_path):
    def is_on_disk():
        return any(b"Bobolink" in file.read_bytes() for file in (tmp_path / "ann").rglob("*") if file.is_file())

    async with client("ann", folder=tmp_path / "ann") as ann, client("bob") as bob:
        user = await bob.connect()
        tea = await ann.create_group("Tea", open=True)
        await (await bob.join(tea.id, nick="Bobolink")).send("buy now", wait=True)
        await until(tea.timeline(), lambda timeline: texts(timeline) == ["buy now"])
        await ann.report_user(user, "spam")
        node.admin(f"/v1/cases/s{user[1:]}/0/decide", {"decision": "dismiss"})
        (notice,) = await until(ann.watch_moderator_notices(), len)
        assert (notice.user, notice.group) == (user, None)
    assert is_on_disk()

    async with client("ann", folder=tmp_path / "ann") as ann:
        timeline = ann.group(tea.id).timeline()
        assert "Bobolink" in repr(await anext(timeline))
        node.admin(f"/v1/people/{user}/erase", {"all_groups": False})
        await until(timeline, lambda now: "Bobolink" not in repr(now))
        assert (await ann.people([user]))[user].is_erased
    assert not is_on_disk()
