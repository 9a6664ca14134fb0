"""The calls of the table, by subject."""

import asyncio
import dataclasses
import pickle
import signal
import struct
import zlib
from contextlib import asynccontextmanager
from datetime import datetime, timedelta, timezone

import pytest
from conftest import error_of, eventually, texts, until

TOMORROW = datetime.now(timezone.utc).replace(microsecond=0) + timedelta(days=1)


@pytest.fixture
def tea(client):
    """Ann and Bob, each with an `id` and with Ann's group as `tea`."""

    @asynccontextmanager
    async def opened():
        async with client("ann") as ann, client("bob") as bob:
            ann.id, bob.id = await ann.connect(), await bob.connect()
            ann.tea = await ann.create_group("Tea", open=True)
            bob.tea = await bob.join(ann.tea.id, nick="Bobby")
            yield ann, bob

    return opened()


@pytest.fixture
def picture(tmp_path):
    def chunk(content):
        return struct.pack(">I", len(content) - 4) + content + struct.pack(">I", zlib.crc32(content))

    chunks = b"IHDR" + struct.pack(">IIBBBBB", 1, 1, 8, 2, 0, 0, 0), b"IDAT" + zlib.compress(bytes(4)), b"IEND"
    (tmp_path / "dot.png").write_bytes(b"\x89PNG\r\n\x1a\n" + b"".join(map(chunk, chunks)))
    return tmp_path / "dot.png"


def users(rows):
    return [row.user for row in rows]


def typists(people):
    return [person.user for person in people if person.is_typing]


async def test_typing_and_presence_need_no_timeline_and_readers_do_not_disturb_each_other(tea, client):
    async with tea as (ann, bob):
        everybody = ann.tea.watch_presence()
        assert users(await until(everybody, lambda people: people and people[0].is_online)) == [bob.id]
        only_bob = ann.tea.watch_presence([bob.id])
        assert users(await anext(only_bob)) == [bob.id]
        await only_bob.aclose()
        await bob.tea.typing()
        assert typists(await until(everybody, typists)) == [bob.id]
        await bob.tea.typing(False)
        await until(everybody, lambda people: not typists(people))
        async with client("cat") as cat:
            assert (await error_of(cat.group(ann.tea.id).typing())).code == "not_found"
            cats_view = (await cat.join(ann.tea.id)).watch_presence()
            await anext(cats_view)
            await until(everybody, lambda people: [person.is_online for person in people] == [True, True])
            await ann.tea.remove(await cat.connect())
            assert (await error_of(until(cats_view, lambda _: False))).code == "access_lost"
        await until(everybody, lambda people: users(people) == [bob.id])


async def test_streams_outlast_a_restart_of_the_node(tea, node):
    async with tea as (ann, bob):
        presence, settings, receipts = ann.tea.watch_presence(), bob.tea.watch_settings(), ann.tea.watch_receipts()
        await asyncio.gather(anext(settings), anext(receipts), bob.tea.typing())
        await until(presence, typists)
        node.stop()
        await until(presence, lambda people: people == [])
        await bob.tea.typing()
        node.start()
        await until(presence, lambda people: people and people[0].is_online)
        seq = await ann.tea.send("back", wait=True)
        await asyncio.gather(ann.tea.pin(seq), bob.tea.mark_read(seq))
        await until(settings, lambda now: now.pins == (seq,))
        await until(receipts, lambda now: bob.id in now and now[bob.id].read >= seq)


async def test_nobody_keeps_typing_when_an_app_goes_to_the_background(tea):
    async with tea as (ann, bob):
        presence, settings = ann.tea.watch_presence(), ann.tea.watch_settings()
        await asyncio.gather(anext(presence), anext(settings))
        await bob.tea.typing()
        await until(presence, typists)
        for chat in ann, bob:
            chat.set_in_front(False)
            await until(chat.states(), lambda state: state.phase == "paused")
        await until(presence, lambda people: not typists(people))
        await bob.tea.typing()
        await bob.tea.leave()
        ann.set_in_front(True)
        await until(settings, lambda now: now.members == 1)
        bob.set_in_front(True)
        await (await bob.join(ann.tea.id)).typing()
        assert typists(await until(presence, typists)) == [bob.id]


async def test_receipts(tea):
    async with tea as (ann, bob):
        seq = await ann.tea.send("tea is ready", mention_all=True, wait=True)
        [count] = (await eventually(bob.unread, lambda unread: unread.groups)).groups
        assert (count.group, count.unread, count.mentions_of_all) == (ann.tea.id, 1, 1)
        assert users(await ann.tea.not_read_by(seq)) == [bob.id]
        receipts = ann.tea.watch_receipts()
        await anext(receipts)
        await anext(bob.conversations())
        assert (await until(receipts, lambda now: bob.id in now and now[bob.id].delivered == seq))[bob.id].read < seq
        await bob.tea.mark_read(seq)
        await until(receipts, lambda now: now[bob.id].read == seq)
        assert (await ann.tea.receipts([seq])).readers == (2,)
        assert bob.id in users(await ann.tea.read_by(seq))
        assert len(await ann.tea.read_by(seq, limit=1)) == 1
        await bob.set_receipts(False)
        assert (await bob.people([bob.id]))[bob.id].hides_receipts


async def test_the_list_learns_that_an_open_group_was_read(tea):
    async with tea as (ann, bob):
        seq = await ann.tea.send("tea is ready", wait=True)
        await until(bob.tea.timeline(), texts)
        await until(bob.conversations(), lambda rows: rows and rows[0].unread == 1)
        await asyncio.sleep(1.5)  # An idle list asks at once, before the home has the cursor.
        await bob.tea.mark_read(seq)
        await until(bob.conversations(), lambda rows: rows[0].unread == 0)


async def test_threads(tea):
    async with tea as (ann, bob):
        await ann.tea.keep_threads_apart()
        root = await ann.tea.send("which tea?", mentions=[bob.id], wait=True)
        await bob.tea.follow_thread(root)
        await ann.tea.send("oolong", thread=root, wait=True)
        [inbox] = (await bob.inbox([bob.tea.id])).groups
        assert (inbox.unread_mentions, inbox.threads[0].root, inbox.threads[0].unread) == ((root,), root, 1)
        last = await ann.tea.send_in_thread_and_group("sencha", root)
        assert texts(await bob.tea.thread(root)) == ["oolong", "sencha"]
        assert texts(await bob.tea.thread(root, before=last)) == ["oolong"]
        await bob.tea.mark_thread_read(root, last)
        await eventually(lambda: bob.inbox([bob.tea.id]), lambda now: now.groups[0].threads[0].unread == 0)


async def test_history_edits_and_search(tea, picture):
    async with tea as (ann, bob):
        order = await ann.tea.send("Ordr 7", kind="shop.order", data={"order": 7}, files=[picture], wait=True)
        await ann.tea.edit_text(order, "Order 7")
        last = await ann.tea.send("Order 8", wait=True)
        page = await bob.tea.history(limit=1)
        assert texts(page) == ["Order 8"]
        [edited] = (await bob.tea.history(before=page.before)).messages
        assert (edited.text, edited.kind, edited.data, len(edited.files)) == ("Order 7", "shop.order", {"order": 7}, 1)
        assert await bob.tea.seq_at(TOMORROW) == last

        assert len(await eventually(lambda: bob.tea.search("order"), lambda found: len(found) > 1)) == 2
        first = await bob.search_server("order", sender=ann.id, limit=1)
        second = await bob.search_server("order", sender=ann.id, limit=1, page=first.next_page)
        assert [hit.message.seq for hit in first.hits + second.hits] == [last, order]

        direct = await bob.open_direct(ann.id)
        copy = await direct.message(await bob.tea.forward(order, direct.id))
        assert (copy.text, copy.forwarded, copy.is_own) == ("Order 7", 1, True)
        await bob.tea.hide_messages([last])
        await until(bob.tea.timeline(), lambda now: texts(now) == ["Order 7"])
        await bob.tea.clear_history()
        await until(bob.tea.timeline(), lambda now: texts(now) == [])
        await bob.tea.set_draft("than")
        assert await bob.tea.draft() == "than"


async def test_polls_and_red_packets(tea):
    async with tea as (ann, bob):
        seq = await ann.tea.send_poll("Which?", ["green", "black", "white"], several=True, closes_at=TOMORROW)
        await bob.tea.vote(seq, [0, 2])
        await ann.tea.close_poll(seq)
        assert [(voter.user, voter.choices) for voter in await ann.tea.reactors(seq)] == [(bob.id, (0, 2))]
        timeline = await until(bob.tea.timeline(), lambda now: now.messages[-1].poll.is_closed)
        poll = timeline.messages[-1].poll
        assert ([option.votes for option in poll.options], poll.closes_at) == ([1, 0, 1], TOMORROW)
        assert "Which?" in timeline.messages[-1].text

        before = await bob.balance()
        seq = await ann.tea.send_packet(300, 1, greeting="Enjoy", equal=True, ends_after=3600)
        assert (await bob.tea.take_share(seq), await ann.tea.take_share(seq)) == (300, None)
        await until(bob.tea.timeline(), lambda now: (packet := now.messages[-1].packet) and packet.own_cents == 300)
        await eventually(bob.balance, lambda cents: cents == before + 300)


async def test_timers_and_scheduling(tea):
    async with tea as (ann, bob):
        code = await bob.tea.message(await ann.tea.send_disappearing("4711", after=3600))
        assert code.disappears_at > code.time
        later = await ann.tea.schedule("good morning", TOMORROW, kind="greeting", data={"day": 2})
        await ann.tea.cancel_scheduled(await ann.tea.schedule("never", TOMORROW))
        [waiting] = await ann.tea.scheduled()
        assert (waiting.id, waiting.time, waiting.kind, waiting.data) == (later, TOMORROW, "greeting", {"day": 2})
        await ann.tea.reschedule(later, TOMORROW - timedelta(days=2))
        await until(bob.tea.timeline(), lambda now: texts(now) == ["4711", "good morning"])


async def test_settings_and_preferences(tea):
    async with tea as (ann, bob):
        watched = bob.tea.watch_settings()
        await anext(watched)
        await ann.tea.configure(topic="Leaves", open=False, member_cap=9, members_pin=True)
        await ann.tea.set_rules(members_add=True, edit_within=900)
        await ann.tea.set_data({"ticket": 7})
        await ann.tea.keep_for(86_400)
        await ann.tea.keep_messages(500)
        await ann.tea.set_announcement("tea")
        seen = await ann.tea.settings()
        await ann.tea.set_announcement("tea at five")
        await ann.tea.set_announcement("Green tea", since=seen)
        now = await until(watched, lambda now: now.announcement == "Green tea at five")
        assert (now.topic, now.is_open, now.member_cap, now.data) == ("Leaves", False, 9, {"ticket": 7})
        assert (now.edit_within, now.recall_within, now.keep_for, now.keep_messages) == (900, None, 86_400, 500)
        seq = await bob.tea.send("rules", wait=True)
        for on, pins in (True, (seq,)), (False, ()):
            await bob.tea.pin(seq, on)
            await until(watched, lambda now, pins=pins: now.pins == pins)

        changes = {"pinned": True}, {"notify": "mentions"}, {"hidden": True}
        await asyncio.gather(*(bob.tea.set_preferences(**change) for change in changes))
        [hidden] = await until(bob.watch_hidden_conversations(), bool)
        assert (hidden.is_pinned, hidden.notify, await anext(bob.conversations())) == (True, "mentions", [])
        await ann.tea.dissolve()
        await until(watched, lambda now: now.is_dissolved)


async def test_filtered_conversations_and_the_unread_total(tea):
    async with tea as (ann, bob):
        await ann.tea.set_data({"state": "open"})
        await ann.tea.send("paid", wait=True)
        direct = await ann.open_direct(bob.id)
        await direct.send("hello", wait=True)
        total = await eventually(bob.unread_total, lambda total: total.unread == 2)
        assert (total.conversations, total.missing) == (2, None)
        assert (await bob.unread_total(data={"state": "open"})).unread == 1

        first = await bob.query_conversations(unread=True, limit=1)
        second = await bob.query_conversations(unread=True, limit=1, page=first.next)
        assert [row.group for row in first.conversations + second.conversations] == [direct.id, ann.tea.id]
        [row] = (await bob.query_conversations(data={"state": "open"})).conversations
        assert (row.last_text, row.key, users(row.others)) == ("paid", None, [ann.id])

        await bob.limit_conversations(1)
        lists = bob.conversations()
        assert [row.group for row in await anext(lists)] == [direct.id]
        await bob.limit_conversations(0)
        await until(lists, lambda rows: len(rows) == 2)


async def test_moderation(tea):
    async with tea as (ann, bob):
        await bob.tea.set_nick("Robert")
        assert [member.nick for member in await ann.tea.find_members("rob")] == ["Robert"]
        await ann.tea.tell(bob.id, "be kind")
        await until(bob.tea.timeline(), lambda now: now.notices)
        assert [notice.text for notice in await bob.tea.notices()] == ["be kind"]
        await ann.tea.mute_member(bob.id, TOMORROW)
        assert (await bob.tea.own_membership()).muted_until == TOMORROW
        assert (await error_of(bob.tea.send("hi", wait=True))).code == "muted"
        await ann.tea.mute_member(bob.id, None)
        await ann.tea.set_slow_mode(3600)
        await bob.tea.send("one", wait=True)
        assert (await error_of(bob.tea.send("two", wait=True))).code == "slow_mode"
        await ann.tea.set_role(bob.id, "admin")
        assert users(await ann.tea.members_of_role("admin")) == [bob.id]
        await ann.tea.ban(bob.id)
        assert (users(await ann.tea.bans()), (await bob.tea.own_ban()).until) == ([bob.id], None)
        await ann.tea.unban(bob.id)
        assert (await ann.tea.bans(), await bob.tea.own_ban()) == ([], None)
        await bob.set_name("Bob Brown")
        await ann.tea.add(bob.id)
        assert (await bob.tea.own_membership()).nick == "Bob Brown"


async def test_files_pictures_and_stickers(tea, picture, tmp_path):
    async with tea as (ann, bob):
        (tmp_path / "large.csv").write_bytes(b"1,2\n" * 1_000_000)
        steps = [step async for step in ann.tea.upload(tmp_path / "large.csv", "text/csv")]
        assert steps[0].sent < steps[-1].sent == steps[-1].size == 4_000_000
        message = await bob.tea.message(await ann.tea.send(uploaded=[steps[-1].file], wait=True))
        assert message.files == (steps[-1].file,)

        await ann.tea.add_sticker("dot", picture)
        await ann.tea.add_emoji("point", picture)
        stickers = {sticker.name: sticker for sticker in await bob.tea.stickers()}
        assert (stickers["dot"].is_emoji, stickers["point"].is_emoji) == (False, True)
        sent = await ann.tea.message(await bob.tea.send_sticker(stickers["dot"]))
        assert sent.files[0].id == stickers["dot"].picture.id
        await ann.tea.remove_sticker("dot")
        assert [sticker.name for sticker in await ann.tea.stickers()] == ["point"]

        await asyncio.gather(ann.set_picture(picture), ann.tea.set_picture(picture))
        link = await ann.tea.create_link()
        await bob.download_picture(ann.id, (await bob.people([ann.id]))[ann.id].picture, tmp_path / "ann")
        await bob.download_group_picture(link, (await bob.preview_group(link)).picture, tmp_path / "tea")
        assert (tmp_path / "ann").read_bytes() == (tmp_path / "tea").read_bytes() != b""
        await asyncio.gather(ann.remove_picture(), ann.tea.remove_picture())
        assert ((await ann.people([ann.id]))[ann.id].picture, (await ann.tea.settings()).picture) == (None, None)


async def test_friends_blocks_and_the_own_profile(tea, tmp_path):
    async with tea as (ann, bob):
        contacts = bob.watch_contacts()
        assert await anext(contacts) == []
        assert (await ann.ask_friend(bob.id, "we met")).relation == "asked"
        [request] = await anext(contacts)
        assert (request.user, request.relation, request.greeting) == (ann.id, "asks", "we met")
        assert (await bob.accept_friend(ann.id)).relation == "friend"
        await until(bob.watch_presence([ann.id]), lambda people: people and people[0].is_online)
        await bob.set_remark(ann.id, "Annie")
        await bob.remove_friend(ann.id)
        await until(contacts, lambda now: [(one.remark, one.relation) for one in now] == [("Annie", "none")])
        await bob.block(ann.id)
        await until(contacts, lambda now: now[0].is_blocked)

        await ann.set_name("Ann", unlisted=True)
        assert await bob.find_user(f"ann-{tmp_path.name}") is None
        await ann.set_status("brewing")
        await ann.set_quiet_time(22 * 60, 7 * 60, "Europe/Berlin")
        me = (await ann.people([ann.id]))[ann.id]
        assert (me.status, me.quiet_time.to_minute, me.quiet_time.zone) == ("brewing", 420, "Europe/Berlin")
        await ann.set_quiet_time()
        assert (await ann.people([ann.id]))[ann.id].quiet_time is None
        assert not (await ann.push_services()).apns
        await ann.remove_push()


async def test_invitations_and_meetings(tea):
    async with tea as (ann, bob):
        club, contacts = await ann.create_group("Club"), bob.watch_contacts()
        await club.invite(bob.id)
        [contact] = await until(contacts, bool)
        assert [(one.group, one.name) for one in contact.invitations] == [(club.id, "Club")]
        await bob.decline_invitation(ann.id, club.id)
        await until(contacts, lambda now: not any(one.invitations for one in now))
        for invitation in await club.invitations():
            await club.withdraw(invitation)

        link = await club.create_link(uses=5, valid_for=3600, approval=True)
        assert [(one.link, one.uses) for one in await club.invitations()] == [(link, 5)]
        assert await bob.join(link, reason="I like tea") is None
        assert [(one.user, one.reason) for one in await club.applicants()] == [(bob.id, "I like tea")]
        await club.answer_applicant(bob.id, accept=True)
        assert (await bob.preview_group(link)).is_member

        place = "4711", 52.52, 13.4, 10
        meetings = await asyncio.gather(
            *(until(one.watch_meeting(*place), lambda now: now.people) for one in (ann, bob))
        )
        assert [users(meeting.people) for meeting in meetings] == [[bob.id], [ann.id]]
        assert (await ann.enter_meeting(*place)).id == (await bob.enter_meeting(*place)).id


async def test_two_members_write_a_note(tea, node):
    async with tea as (ann, bob):
        anns = await ann.tea.new_note()
        await anns.set_text("Shopping\n🍵 tea")
        await anns.sync()
        assert [(note.id, note.title) for note in await bob.tea.notes()] == [(anns.id, "Shopping")]
        bobs, watched = await bob.tea.note(anns.id), bob.tea.watch_note(anns.id)
        assert await anext(watched) == await bobs.text() == "Shopping\n🍵 tea"
        await anns.splice(11, 0, "green ")
        assert await anns.sync() == await anext(watched) == "Shopping\n🍵 green tea"
        await bobs.set_text("Shopping\n🍵 tea\nmilk")
        assert await bobs.sync() == "Shopping\n🍵 green tea\nmilk"
        node.process.send_signal(signal.SIGSTOP)
        try:
            overlap = asyncio.gather(anns.sync(), error_of(anns.set_text("Shopping\n🍵 green tea!")))
            await asyncio.sleep(0)
            await ann.connect()  # Calls begin in their order, so both have begun.
        finally:
            node.process.send_signal(signal.SIGCONT)
        merged, refusal = await overlap
        assert (refusal.code, await anns.text()) == ("conflict", merged)
        await bobs.set_text("")
        await bobs.sync()
        assert any("green tea" in version.text for version in await anns.versions())
        await ann.tea.delete_note(anns.id)
        assert (await error_of(until(watched, lambda _: False))).code == "target_not_found"


async def test_webhooks_commands_and_the_directory(tea, node):
    async with tea as (ann, bob):
        assert "/" in await ann.tea.create_webhook("Builds")
        [webhook] = await ann.tea.webhooks()
        assert (webhook.name, webhook.created_by) == ("Builds", ann.id)
        await ann.tea.revoke_webhook(webhook)
        assert (await ann.tea.webhooks(), await ann.tea.commands()) == ([], [])

        await ann.set_name("Annabel")
        await ann.tea.rename("Rooibos")
        node.command("team", "set", "--name", "Acme", "--yes")
        try:
            assert users(await bob.colleagues("annabel")) == [ann.id]
            assert [(one.group, one.members) for one in await bob.open_groups("rooibos")] == [(ann.tea.id, 2)]
        finally:
            node.command("team", "off")


async def test_bad_arguments_are_named(tea, node):
    async with tea as (ann, bob):
        await ann.tea.send("hi")
        message = await anext(bob.tea.incoming())
        copy = pickle.loads(pickle.dumps(message))
        assert copy == message and dataclasses.asdict(message)["text"] == "hi"
        for call, words in [
            (ann.tea.set_role(bob.id, "boss"), "role: must be one of"),
            (ann.tea.ban("bob"), "user: "),
            (ann.tea.vote(1, [2**40]), "choices: must be 0 to"),
            (ann.tea.set_data([1]), "data: must be a JSON object"),
            (ann.tea.set_preferences(notify="default"), "notify: "),
            (ann.tea.schedule("", TOMORROW), "needs a text"),
            (bob.tea.send_sticker(message), "sticker: "),
            (anext(ann.incoming(start="yesterday")), "start: must be one of"),
            (copy.answer("hello"), "from `incoming`"),
        ]:
            error = await error_of(call)
            assert error.code == "invalid" and words in error.reason, error
        for call in ann.tea.send_poll("Which?", "ab"), ann.tea.schedule("hi", 5), ann.tea.keep_for(timedelta(1)):
            with pytest.raises(TypeError, match="must be a"):
                await call
        # This node makes no previews.
        assert (await error_of(ann.preview_link(f"http://{node.addresses['local_http']}/"))).code == "forbidden"
