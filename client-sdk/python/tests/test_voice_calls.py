"""Voice calls, with aiortc in the place of a phone's WebRTC library."""

import asyncio
from contextlib import aclosing, asynccontextmanager

import aioice.ice
import pytest
from aiortc import AudioStreamTrack, RTCConfiguration, RTCPeerConnection, RTCSessionDescription
from conftest import error_of, eventually, until


@pytest.fixture(autouse=True)
def only_loopback(monkeypatch):
    monkeypatch.setattr(aioice.ice, "get_host_addresses", lambda **_: ["127.0.0.1"])


@pytest.fixture
def tea(client):
    """Ann and Bob, each with an `id` and with Ann's group as `tea`."""

    @asynccontextmanager
    async def opened():
        async with client("ann") as ann, client("bob") as bob:
            ann.id, bob.id = await ann.connect(), await bob.connect()
            ann.tea = await ann.create_group("Tea", open=True)
            bob.tea = await bob.join(ann.tea.id, nick="Bobby")
            await until(bob.conversations(), bool)
            yield ann, bob

    return opened()


class Phone:
    """One connection to a call, with a microphone and one place for a voice."""

    def __init__(self):
        self.peer = RTCPeerConnection(RTCConfiguration(iceServers=[]))
        self.peer.addTransceiver(AudioStreamTrack(), direction="sendonly")
        self.voice = self.peer.addTransceiver("audio", direction="recvonly")
        self.channel = self.peer.createDataChannel("call", negotiated=True, id=0)
        self.messages = asyncio.Queue()
        self.channel.on("message", self.messages.put_nowait)

    async def join(self, group, seq, seat=None):
        is_open = asyncio.Event()
        self.channel.on("open", is_open.set)
        await self.peer.setLocalDescription(await self.peer.createOffer())
        self.seat = await group.join_call(seq, self.peer.localDescription.sdp, seat)
        await self.peer.setRemoteDescription(RTCSessionDescription(self.seat.answer, "answer"))
        await is_open.wait()
        self.channel.send(await self.seat.encode_signals(microphone=True))

    async def told(self, condition):
        while not condition(news := await self.seat.decode(await self.messages.get())):
            pass
        return news

    async def aclose(self):
        await self.peer.close()


async def call_of(group, seq, condition):
    def find(timeline):
        return next((message.call for message in timeline.messages if message.seq == seq), None)

    return find(await until(group.timeline(), lambda timeline: find(timeline) and condition(find(timeline))))


async def test_two_people_talk_and_an_admin_ends_the_call(tea):
    async with tea as (ann, bob), aclosing(Phone()) as anns, aclosing(Phone()) as bobs:
        seq = await ann.tea.start_call(ring=[bob.id])
        await anns.join(ann.tea, seq)
        assert (await error_of(bob.tea.start_call())).code == "already_exists"
        call = await eventually(bob.tea.running_call, lambda call: call.seats == 1)
        assert (call.seq, call.is_ringing, [person.user for person in call.people]) == (seq, True, [ann.id])

        await bob.tea.answer_ring(seq, True)
        await bobs.join(bob.tea, seq)
        [place] = (await bobs.told(lambda news: news.places and news.places.places)).places.places
        assert (place.mid, place.seat, place.is_screen) == (bobs.voice.mid, anns.seat.id, False)
        assert (await bobs.voice.receiver.track.recv()).samples > 0

        bobs.channel.send(await bobs.seat.encode_pictures([anns.seat.id], [180]))
        bobs.channel.send(await bobs.seat.encode_signals(microphone=True, hand=True))
        view = (await anns.told(lambda news: news.view and news.view.people[-1].raises_hand)).view
        assert (view.is_admin, view.people[-1].name, view.people[-1].seat) == (True, "Bobby", bobs.seat.id)
        anns.channel.send(await anns.seat.encode_action("mute", bobs.seat.id))
        await bobs.told(lambda news: news.view and news.view.times_muted == 1)

        assert (await error_of(bobs.seat.encode_pictures([anns.seat.id], []))).code == "invalid"
        assert (await error_of(bobs.seat.decode(b"\xff"))).code == "protocol"
        assert await bobs.seat.decode(b"\x78\x01") is None

        anns.channel.send(await anns.seat.encode_action("end"))
        assert (await bobs.told(lambda news: news.end)).end == "call_ended"
        summary = await call_of(bob.tea, seq, lambda call: call.ended_at)
        assert (summary.people, summary.own_answer, summary.is_video) == (2, "accepted", False)
        assert summary.answered_at <= summary.ended_at
        assert await bob.tea.running_call() is None
        assert (await error_of(anext(bobs.seat.keep_alive()))).code == "target_not_found"


async def test_a_seat_outlasts_its_connection_and_keeps_a_session_in_the_background(tea):
    async with tea as (ann, _), aclosing(Phone()) as first, aclosing(Phone()) as second:
        seq = await ann.tea.start_call()
        await first.join(ann.tea, seq)
        await second.join(ann.tea, seq, first.seat.id)
        assert second.seat.id == first.seat.id

        ann.set_in_front(False)
        await until(ann.states(), lambda state: state.phase == "paused")
        async with aclosing(second.seat.keep_alive()) as renewals:
            # At its start, and for the session that it has opened.
            assert [await anext(renewals), await anext(renewals)] == [1, 2]
            assert (await anext(ann.states())).phase == "online"
        await until(ann.states(), lambda state: state.phase == "paused")
        await ann.tea.leave_call(seq, second.seat.id)
        await eventually(ann.tea.running_call, lambda call: call is None)


async def test_each_device_rings_until_one_answers(tea, client, tmp_path):
    async with tea as (ann, bob), client("bob", folder=tmp_path / "other") as other:
        await other.connect()
        rings = bob.watch_rings()
        assert await anext(rings) == []
        seq = await ann.tea.start_call(video=True, ring=[bob.id])
        [ring] = await anext(rings)
        assert (ring.group, ring.seq, ring.caller, ring.is_video) == (ann.tea.id, seq, ann.id, True)

        # As an app that a push has woken.
        other.set_in_front(False)
        await until(other.states(), lambda state: state.phase == "paused")
        ringing = asyncio.create_task(other.group(ring.group).wait_for_ring_end(seq))
        await until(other.states(), lambda state: state.phase == "online")
        assert (await other.group(ring.group).running_call()).is_ringing
        assert not ringing.done()

        await bob.tea.answer_ring(seq, False)
        await ringing
        assert await anext(rings) == []
        assert (await error_of(other.group(ring.group).answer_ring(seq, True))).code == "already_exists"
        await ann.tea.leave_call(seq)
        summary = await call_of(bob.tea, seq, lambda call: call.ended_at)
        assert (summary.own_answer, summary.answered_at) == ("declined", None)


async def test_the_owner_says_who_may_call(tea):
    async with tea as (ann, bob):
        assert (await bob.tea.settings()).callers == "everybody"
        await ann.tea.configure(callers="admins")
        await until(bob.tea.watch_settings(), lambda settings: settings.callers == "admins")
        assert (await error_of(bob.tea.start_call())).code == "forbidden"
        assert await ann.tea.start_call() > 0
