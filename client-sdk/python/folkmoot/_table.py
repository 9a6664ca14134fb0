"""Generated from client-sdk/ffi/src/table/ by `make phones PHONES=generate`. Do not edit."""
from __future__ import annotations

from collections.abc import AsyncIterator, Iterable
from dataclasses import dataclass
from datetime import datetime
from os import PathLike
from typing import TYPE_CHECKING, Any, Literal

from . import _data
from ._bindings import Datum

if TYPE_CHECKING:
    from ._calls import Calls
    from ._group import Group

__all__ = [
    "Applicant",
    "Attachment",
    "Attendee",
    "BannedUser",
    "BotAnswer",
    "CallNews",
    "CallPerson",
    "CallPlace",
    "CallPlaces",
    "CallSeat",
    "CallSummary",
    "CallView",
    "Colleague",
    "Contact",
    "Conversation",
    "ConversationPage",
    "FollowedThread",
    "Gap",
    "GroupInbox",
    "GroupInvitation",
    "GroupPreview",
    "GroupSettings",
    "Inbox",
    "Invitation",
    "JoinRefusal",
    "KeyChange",
    "KeyDevice",
    "KeyStatus",
    "LinkPreview",
    "Meeting",
    "Member",
    "Message",
    "MessagePage",
    "MissingConversations",
    "ModeratorNotice",
    "Note",
    "NoteSummary",
    "NoteVersion",
    "Notice",
    "OpenGroup",
    "OtherMember",
    "OwnBan",
    "Person",
    "Poll",
    "PollOption",
    "Presence",
    "PushServices",
    "QuietTime",
    "Reaction",
    "Reactor",
    "ReadPosition",
    "Receipts",
    "RedPacket",
    "Replies",
    "Ring",
    "RunningCall",
    "SafetyNumber",
    "ScheduledMessage",
    "SearchHit",
    "SearchPage",
    "SignalBatch",
    "SignalValue",
    "SlashCommand",
    "Sticker",
    "StreamWriter",
    "Unread",
    "UnreadCount",
    "UnreadTotal",
    "Unsent",
    "UploadProgress",
    "Webhook"
]


@dataclass(frozen=True)
class Applicant:
    """A user who has asked to join."""
    user: str
    name: str
    reason: str
    time: datetime

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Applicant:
        return Applicant(fields[0].value, fields[1].value, fields[2].value, _data.to_time(fields[3]))


@dataclass(frozen=True)
class Attachment(_data.Kept):
    """A file of a group."""
    id: str
    """That of an encrypted file contains its key: do not log it."""
    name: str
    media_type: str
    size: int
    width: int
    height: int
    thumbnail: str | None
    duration_ms: int = 0
    """Of a video or a sound. 0: unknown."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Attachment:
        return Attachment(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            fields[3].value,
            fields[4].value,
            fields[5].value,
            None if isinstance(fields[6], Datum.ABSENT) else fields[6].value,
            fields[7].value
        )._keep(fields[8:], calls)


@dataclass(frozen=True)
class Attendee:
    """Another person in a meeting."""
    user: str
    name: str
    has_entered: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Attendee:
        return Attendee(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class BannedUser:
    user: str
    nick: str
    until: datetime | None

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> BannedUser:
        return BannedUser(
            fields[0].value,
            fields[1].value,
            None if isinstance(fields[2], Datum.ABSENT) else _data.to_time(fields[2])
        )


@dataclass(frozen=True)
class BotAnswer:
    """The answer of a bot. If it is `repeated`, it was sent before, perhaps with other words."""
    seq: int
    repeated: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> BotAnswer:
        return BotAnswer(fields[0].value, fields[1].value)


@dataclass(frozen=True)
class CallNews:
    """A message of the data channel. It has one of the three, which replaces the earlier one."""
    view: CallView | None
    places: CallPlaces | None
    end: Literal["call_ended", "removed", "moved"] | None
    """The last message. After `moved`, join again."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> CallNews:
        return CallNews(
            None if isinstance(fields[0], Datum.ABSENT) else CallView._read(fields[0].value, calls),
            None if isinstance(fields[1], Datum.ABSENT) else CallPlaces._read(fields[1].value, calls),
            None if isinstance(fields[2], Datum.ABSENT) else fields[2].value
        )


@dataclass(frozen=True)
class CallPerson:
    """One device in a call."""
    seat: int
    user: str
    name: str
    sends_microphone: bool
    sends_camera: bool
    sends_screen: bool
    raises_hand: bool
    is_reconnecting: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> CallPerson:
        return CallPerson(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            fields[3].value,
            fields[4].value,
            fields[5].value,
            fields[6].value,
            fields[7].value
        )


@dataclass(frozen=True)
class CallPlace:
    """Who is in the receiving track with this `mid`."""
    mid: str
    seat: int
    is_screen: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> CallPlace:
        return CallPlace(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class CallPlaces:
    places: tuple[CallPlace, ...]
    """The receiving tracks that have a source."""
    speaking: tuple[int, ...]
    """Seats, the loudest first."""
    lacks_bandwidth: bool
    """A wanted picture has stopped, so that the voices stay."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> CallPlaces:
        return CallPlaces(
            tuple(CallPlace._read(item.value, calls) for item in fields[0].value),
            tuple(item.value for item in fields[1].value),
            fields[2].value
        )


@dataclass(frozen=True)
class CallSeat(_data.Kept):
    """The place of this device in a call. It has secrets: do not log it."""
    id: int
    answer: str
    """The remote description, in SDP."""
    relay_url: str
    """A TURN server that leads only to this call, for networks without UDP."""
    relay_user: str
    relay_password: str

    def keep_alive(self) -> AsyncIterator[int]:
        """Read this stream during the whole call. It keeps the session in the background, and renews the seat now
        and for each new session. Its values count the renewals. It fails if a renewal finds no seat."""
        calls = _data.origin_of(self).calls
        return calls.stream("CallSeat.keep_alive", [_data.origin_of(self).datum], lambda result: result.value)

    async def encode_signals(
        self,
        microphone: bool = False,
        camera: bool = False,
        screen: bool = False,
        hand: bool = False
    ) -> bytes:
        """The message for the data channel that says what this device sends. Send it when the channel opens, and
        after each change."""
        calls = _data.origin_of(self).calls
        result = await calls.call("CallSeat.encode_signals", [
            _data.origin_of(self).datum,
            Datum.FLAG(value=microphone),
            Datum.FLAG(value=camera),
            Datum.FLAG(value=screen),
            Datum.FLAG(value=hand)
        ])
        return result.value

    async def encode_pictures(
        self,
        seats: Iterable[int],
        heights: Iterable[int],
        screens: Iterable[bool] = ()
    ) -> bytes:
        """The message that says whose pictures the app shows, the most important first. Each of the `seats` has
        one of the `heights`, in pixels. `screens` says for each whether its screen is meant instead of its
        camera."""
        calls = _data.origin_of(self).calls
        result = await calls.call("CallSeat.encode_pictures", [
            _data.origin_of(self).datum,
            Datum.ITEMS(value=[Datum.WHOLE(value=item) for item in _data.items(seats, "seats")]),
            Datum.ITEMS(value=[Datum.WHOLE(value=item) for item in _data.items(heights, "heights")]),
            Datum.ITEMS(value=[Datum.FLAG(value=item) for item in _data.items(screens, "screens")])
        ])
        return result.value

    async def encode_action(self, action: Literal["leave", "mute", "remove", "end"], seat: int = 0) -> bytes:
        """The message that leaves the call. Admins can also mute or remove a `seat`, and end the call."""
        calls = _data.origin_of(self).calls
        result = await calls.call("CallSeat.encode_action", [
            _data.origin_of(self).datum,
            Datum.TEXT(value=action),
            Datum.WHOLE(value=seat)
        ])
        return result.value

    async def decode(self, message: bytes) -> CallNews | None:
        """Reads a message of the data channel. None: it is of a newer kind."""
        calls = _data.origin_of(self).calls
        result = await calls.call("CallSeat.decode", [_data.origin_of(self).datum, Datum.BINARY(value=message)])
        return None if isinstance(result, Datum.ABSENT) else CallNews._read(result.value, calls)

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> CallSeat:
        return CallSeat(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            fields[3].value,
            fields[4].value
        )._keep(fields[5:], calls)


@dataclass(frozen=True)
class CallSummary:
    """What the message of a call says about it."""
    is_video: bool
    answered_at: datetime | None
    """When the first other member accepted."""
    ended_at: datetime | None
    people: int
    """The caller, and all who have accepted. 0: the state of this call is not known yet."""
    is_declined: bool
    """A direct call that the other person has declined."""
    own_answer: Literal["none", "accepted", "declined"]
    """What this user has done, on any device. The caller has accepted."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> CallSummary:
        return CallSummary(
            fields[0].value,
            None if isinstance(fields[1], Datum.ABSENT) else _data.to_time(fields[1]),
            None if isinstance(fields[2], Datum.ABSENT) else _data.to_time(fields[2]),
            fields[3].value,
            fields[4].value,
            fields[5].value
        )


@dataclass(frozen=True)
class CallView:
    """The people in a call, and the rights of this seat."""
    people: tuple[CallPerson, ...]
    """At most 100: this seat, all who send, those with a raised hand, and then others."""
    seats: int
    may_send: bool
    """If not, this seat only listens."""
    is_admin: bool
    times_muted: int
    """When it rises, an admin has turned the microphone off: signal that before you turn it on."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> CallView:
        return CallView(
            tuple(CallPerson._read(item.value, calls) for item in fields[0].value),
            fields[1].value,
            fields[2].value,
            fields[3].value,
            fields[4].value
        )


@dataclass(frozen=True)
class Colleague:
    user: str
    name: str
    status: str
    picture: str | None

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Colleague:
        return Colleague(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value
        )


@dataclass(frozen=True)
class Contact:
    """A friend, a blocked user, or one with an open request or invitation."""
    user: str
    relation: Literal["none", "friend", "asked", "asks"]
    """`asked`: this user sent a request; `asks`: the other one did."""
    name: str
    remark: str
    """The name that this user has given the other one."""
    greeting: str
    asked_at: datetime | None
    is_blocked: bool
    invitations: tuple[GroupInvitation, ...]

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Contact:
        return Contact(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            fields[3].value,
            fields[4].value,
            None if isinstance(fields[5], Datum.ABSENT) else _data.to_time(fields[5]),
            fields[6].value,
            tuple(GroupInvitation._read(item.value, calls) for item in fields[7].value)
        )


@dataclass(frozen=True)
class Conversation:
    group: str
    name: str
    peer: str | None
    """The other user of a direct conversation."""
    picture: str | None
    data: dict[str, Any] | None
    unread: int
    mentions: int
    last_nick: str | None
    last_text: str | None
    last_time: datetime | None
    is_muted: bool
    muted_until: datetime | None
    is_pinned: bool
    draft: str
    notify: Literal["default", "all", "mentions", "nothing"] = "default"
    unread_threads: int = 0
    thread_mentions: int = 0
    applicants: int = 0
    """How many users wait for an answer of the admins."""
    is_encrypted: bool = False
    is_waiting: bool = False
    """Whether this user waits for a member to let them in."""
    is_hidden: bool = False
    key: str | None = None
    """The key that your server has given to the group."""
    others: tuple[OtherMember, ...] = ()
    """In a group of at most 10 members: all members but this user. Empty in a larger group."""
    unread_mentions: tuple[int, ...] = ()
    """The seqs of the messages and replies with an unread mention, also of all members."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Conversation:
        return Conversation(
            fields[0].value,
            fields[1].value,
            None if isinstance(fields[2], Datum.ABSENT) else fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value,
            None if isinstance(fields[4], Datum.ABSENT) else _data.to_json(fields[4]),
            fields[5].value,
            fields[6].value,
            None if isinstance(fields[7], Datum.ABSENT) else fields[7].value,
            None if isinstance(fields[8], Datum.ABSENT) else fields[8].value,
            None if isinstance(fields[9], Datum.ABSENT) else _data.to_time(fields[9]),
            fields[10].value,
            None if isinstance(fields[11], Datum.ABSENT) else _data.to_time(fields[11]),
            fields[12].value,
            fields[13].value,
            fields[14].value,
            fields[15].value,
            fields[16].value,
            fields[17].value,
            fields[18].value,
            fields[19].value,
            fields[20].value,
            None if isinstance(fields[21], Datum.ABSENT) else fields[21].value,
            tuple(OtherMember._read(item.value, calls) for item in fields[22].value),
            tuple(item.value for item in fields[23].value)
        )


@dataclass(frozen=True)
class ConversationPage:
    conversations: tuple[Conversation, ...]
    """The one with the newest message comes first, pinned or not."""
    next: bytes | None
    """Pass it as `page`, with the same filter. None after the last page."""
    missing: MissingConversations | None
    """None if nothing is missing."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> ConversationPage:
        return ConversationPage(
            tuple(Conversation._read(item.value, calls) for item in fields[0].value),
            None if isinstance(fields[1], Datum.ABSENT) else fields[1].value,
            None if isinstance(fields[2], Datum.ABSENT) else MissingConversations._read(fields[2].value, calls)
        )


@dataclass(frozen=True)
class ConversationsChange:
    """Internal: the ids of all conversations in their order, and those that this reader lacks."""
    groups: tuple[str, ...]
    changed: tuple[Conversation, ...]

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> ConversationsChange:
        return ConversationsChange(
            tuple(item.value for item in fields[0].value),
            tuple(Conversation._read(item.value, calls) for item in fields[1].value)
        )


@dataclass(frozen=True)
class Delivery:
    """Internal: has one of the two."""
    message: Message | None
    gap: Gap | None

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Delivery:
        return Delivery(
            None if isinstance(fields[0], Datum.ABSENT) else Message._read(fields[0].value, calls),
            None if isinstance(fields[1], Datum.ABSENT) else Gap._read(fields[1].value, calls)
        )


@dataclass(frozen=True)
class FollowedThread:
    root: int
    is_followed: bool
    unread: int
    """At most 100."""
    has_unread_mention: bool
    last_reply: int | None

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> FollowedThread:
        return FollowedThread(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            fields[3].value,
            None if isinstance(fields[4], Datum.ABSENT) else fields[4].value
        )


@dataclass(frozen=True)
class Gap:
    """`incoming` could not continue at its position in a group: messages have expired before it read them, or
    an operator has restored a backup."""
    group: str
    reason: Literal["expired", "restored"]

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Gap:
        return Gap(fields[0].value, fields[1].value)


@dataclass(frozen=True)
class GroupInbox:
    group: str
    mentions: tuple[int, ...]
    """The seqs of the last 100 messages that mention or answer this user."""
    unread_mentions: tuple[int, ...]
    threads: tuple[FollowedThread, ...]

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> GroupInbox:
        return GroupInbox(
            fields[0].value,
            tuple(item.value for item in fields[1].value),
            tuple(item.value for item in fields[2].value),
            tuple(FollowedThread._read(item.value, calls) for item in fields[3].value)
        )


@dataclass(frozen=True)
class GroupInvitation:
    """An invitation of this user. To accept it, `join` the group."""
    group: str
    name: str
    until: datetime

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> GroupInvitation:
        return GroupInvitation(fields[0].value, fields[1].value, _data.to_time(fields[2]))


@dataclass(frozen=True)
class GroupPreview:
    """What a user sees of a group before joining it."""
    name: str
    picture: str | None
    members: int
    needs_approval: bool
    is_member: bool
    has_asked: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> GroupPreview:
        return GroupPreview(
            fields[0].value,
            None if isinstance(fields[1], Datum.ABSENT) else fields[1].value,
            fields[2].value,
            fields[3].value,
            fields[4].value,
            fields[5].value
        )


@dataclass(frozen=True)
class GroupSettings(_data.Kept):
    name: str
    topic: str
    announcement: str
    pins: tuple[int, ...]
    """The seqs of the pinned messages."""
    picture: str | None
    data: dict[str, Any] | None
    is_open: bool
    is_direct: bool
    is_dissolved: bool
    members: int
    member_cap: int
    applicants: int
    admins_post: bool
    members_add: bool
    members_pin: bool
    edit_within: float | None
    recall_within: float | None
    keep_for: float | None
    keep_messages: int | None
    threads_apart: bool
    off: tuple[str, ...]
    """What members cannot use, such as `polls`."""
    is_frozen: bool = False
    """A moderator has frozen the group: nobody can write or join."""
    callers: Literal["everybody", "admins", "nobody"] = "everybody"
    """Who may start a call, among those who may post."""
    is_watchable: bool = False
    """Whether others can read the group without joining it, while it is open."""
    members_send_values: bool = False
    """Whether members can `send_value` also if there are more than 200 of them."""
    key: str | None = None
    """The key that your server has given to the group."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> GroupSettings:
        return GroupSettings(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            tuple(item.value for item in fields[3].value),
            None if isinstance(fields[4], Datum.ABSENT) else fields[4].value,
            None if isinstance(fields[5], Datum.ABSENT) else _data.to_json(fields[5]),
            fields[6].value,
            fields[7].value,
            fields[8].value,
            fields[9].value,
            fields[10].value,
            fields[11].value,
            fields[12].value,
            fields[13].value,
            fields[14].value,
            None if isinstance(fields[15], Datum.ABSENT) else fields[15].value / 1000,
            None if isinstance(fields[16], Datum.ABSENT) else fields[16].value / 1000,
            None if isinstance(fields[17], Datum.ABSENT) else fields[17].value / 1000,
            None if isinstance(fields[18], Datum.ABSENT) else fields[18].value,
            fields[19].value,
            tuple(item.value for item in fields[20].value),
            fields[21].value,
            fields[22].value,
            fields[23].value,
            fields[24].value,
            None if isinstance(fields[25], Datum.ABSENT) else fields[25].value
        )._keep(fields[26:], calls)


@dataclass(frozen=True)
class Inbox:
    groups: tuple[GroupInbox, ...]
    unknown: tuple[str, ...]
    """The groups that did not answer, or did not fit into the answer."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Inbox:
        return Inbox(
            tuple(GroupInbox._read(item.value, calls) for item in fields[0].value),
            tuple(item.value for item in fields[1].value)
        )


@dataclass(frozen=True)
class Invitation(_data.Kept):
    """A link into a group, or the invitation of one `user`."""
    link: str
    user: str | None
    created_by: str
    until: datetime
    uses: int
    """0: any number."""
    used: int
    needs_approval: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Invitation:
        return Invitation(
            fields[0].value,
            None if isinstance(fields[1], Datum.ABSENT) else fields[1].value,
            fields[2].value,
            _data.to_time(fields[3]),
            fields[4].value,
            fields[5].value,
            fields[6].value
        )._keep(fields[7:], calls)


@dataclass(frozen=True)
class JoinRefusal:
    """The admins of a group have turned down this user's request to join."""
    group: str
    name: str
    time: datetime

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> JoinRefusal:
        return JoinRefusal(fields[0].value, fields[1].value, _data.to_time(fields[2]))


@dataclass(frozen=True)
class KeyChange:
    """A change of who can read a conversation."""
    kind: Literal["joined", "left", "new_device", "new_keys", "intruder"]
    user: str
    behind: int
    """The seq after which it appears."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> KeyChange:
        return KeyChange(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class KeyDevice:
    """A device of this user that has the keys."""
    id: str
    name: str
    is_this: bool
    is_new: bool
    """The user has not seen it here yet. Tell them."""
    renewed_at: datetime
    """A device in use renews this every 30 days."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> KeyDevice:
        return KeyDevice(fields[0].value, fields[1].value, fields[2].value, fields[3].value, _data.to_time(fields[4]))


@dataclass(frozen=True)
class KeyStatus:
    access: Literal["ready", "no_keys", "waiting", "unconfirmed", "stuck", "alone"]
    readers: tuple[str, ...]
    """The users for whom this device encrypts. Show them: the list of members comes from a node."""
    waiting: tuple[str, ...]
    """The members who read nothing until somebody lets them in."""
    unconfirmed: tuple[str, ...]
    """The contacts whose new keys this user must confirm."""
    changes: tuple[KeyChange, ...]
    """Show them as lines: no node can hide them."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> KeyStatus:
        return KeyStatus(
            fields[0].value,
            tuple(item.value for item in fields[1].value),
            tuple(item.value for item in fields[2].value),
            tuple(item.value for item in fields[3].value),
            tuple(KeyChange._read(item.value, calls) for item in fields[4].value)
        )


@dataclass(frozen=True)
class LinkPreview(_data.Kept):
    """The sender can write anything into a preview: show the host of its address too."""
    url: str
    title: str
    description: str
    picture: bytes | None
    """A small JPEG."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> LinkPreview:
        return LinkPreview(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value
        )._keep(fields[4:], calls)


@dataclass(frozen=True)
class Meeting:
    people: tuple[Attendee, ...]
    """The other people, up to 100."""
    count: int
    """The number of people, with this user."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Meeting:
        return Meeting(tuple(Attendee._read(item.value, calls) for item in fields[0].value), fields[1].value)


@dataclass(frozen=True)
class Member:
    user: str
    nick: str
    role: Literal["owner", "admin", "member", "read_only"]
    muted_until: datetime | None = None
    """The member cannot post before this time."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Member:
        return Member(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else _data.to_time(fields[3])
        )


@dataclass(frozen=True)
class MemberPage:
    """Internal: `next` is empty after the last page."""
    members: tuple[Member, ...]
    next: bytes

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> MemberPage:
        return MemberPage(tuple(Member._read(item.value, calls) for item in fields[0].value), fields[1].value)


@dataclass(frozen=True)
class Message(_data.Kept):
    """A message, or another event of the group."""
    group: str
    seq: int
    event: str
    """`message`, or what else happened in the group, such as `join`."""
    sender: str | None
    nick: str
    subject: str | None
    """The user whom the event is about."""
    is_own: bool
    time: datetime
    text: str
    """Also has a poll or a red packet in words."""
    kind: str | None
    """What the message is in your app, such as `shop.order`. Show `text` if you do not know it."""
    data: dict[str, Any] | None
    """Every member can send any data: check it before you use it."""
    files: tuple[Attachment, ...]
    mentions: tuple[str, ...]
    reply_to: int | None
    thread: int | None
    replies: int
    reactions: tuple[Reaction, ...]
    is_edited: bool
    is_recalled: bool
    poll: Poll | None = None
    packet: RedPacket | None = None
    preview: LinkPreview | None = None
    mentions_all: bool = False
    forwarded: int = 0
    """How many times the message was forwarded."""
    forwarded_from: str | None = None
    """The name of its first author, as the sender claims it."""
    disappears_at: datetime | None = None
    """When its own timer ends. The group may delete it earlier."""
    unreadable: Literal["no_keys", "key_pending", "before_keys", "bad_key", "forged", "damaged", "not_encrypted"] | None = None
    """In an encrypted conversation: why this device cannot read the message."""
    unreadable_text: str | None = None
    """The same in English, with what happens next."""
    signed_with: Literal["current", "former", "unconfirmed", "non_reader"] | None = None
    """The keys of its sender that have signed it. Mark the message unless they are the current ones."""
    call: CallSummary | None = None
    """The call that this message has begun. Only timelines have its state."""
    streaming: Literal["writing", "finished", "stopped", "interrupted"] | None = None
    """The state of a streamed message. While it is being written, timelines have its text so far."""

    async def answer(
        self,
        text: str = "",
        kind: str | None = None,
        data: dict[str, Any] | None = None,
        reply_to: int | None = None,
        mentions: Iterable[str] = (),
        files: Iterable[_data.Source] = (),
        key: str | None = None
    ) -> BotAnswer:
        """Answers a message from `incoming`, in its thread if it has one, and waits for the cluster. If the
        message comes again after a crash, the same answer is not sent again: the result is then `repeated`, and
        has the first seq. To send several answers to one message, give each its own `key`, or always send them
        in the same order. The seq is 0 if the cluster has accepted the answer while the home of the group is
        unreachable. It is also 0 if no node takes it for 15 seconds while `incoming` of all groups waits: the
        message then comes again later, and the same answer returns its seq."""
        calls = _data.origin_of(self).calls
        result = await calls.call("Message.answer", [
            _data.origin_of(self).datum,
            Datum.TEXT(value=text),
            Datum.ABSENT() if kind is None else Datum.TEXT(value=kind),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.ABSENT() if reply_to is None else Datum.WHOLE(value=reply_to),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(mentions, "mentions")]),
            Datum.ITEMS(value=[_data.of_source(item) for item in _data.items(files, "files")]),
            Datum.ABSENT() if key is None else Datum.TEXT(value=key)
        ])
        return BotAnswer._read(result.value, calls)

    async def stream(
        self,
        placeholder: str = "",
        kind: str | None = None,
        data: dict[str, Any] | None = None,
        mentions: Iterable[str] = (),
        key: str | None = None
    ) -> StreamWriter:
        """Like `answer`, with a text that you write piece by piece. The sender of this message can stop it. If
        this message comes again after a crash, the writer is that of the same answer."""
        calls = _data.origin_of(self).calls
        result = await calls.call("Message.stream", [
            _data.origin_of(self).datum,
            Datum.TEXT(value=placeholder),
            Datum.ABSENT() if kind is None else Datum.TEXT(value=kind),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(mentions, "mentions")]),
            Datum.ABSENT() if key is None else Datum.TEXT(value=key)
        ])
        return StreamWriter._read(result.value, calls)

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Message:
        return Message(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value,
            fields[4].value,
            None if isinstance(fields[5], Datum.ABSENT) else fields[5].value,
            fields[6].value,
            _data.to_time(fields[7]),
            fields[8].value,
            None if isinstance(fields[9], Datum.ABSENT) else fields[9].value,
            None if isinstance(fields[10], Datum.ABSENT) else _data.to_json(fields[10]),
            tuple(Attachment._read(item.value, calls) for item in fields[11].value),
            tuple(item.value for item in fields[12].value),
            None if isinstance(fields[13], Datum.ABSENT) else fields[13].value,
            None if isinstance(fields[14], Datum.ABSENT) else fields[14].value,
            fields[15].value,
            tuple(Reaction._read(item.value, calls) for item in fields[16].value),
            fields[17].value,
            fields[18].value,
            None if isinstance(fields[19], Datum.ABSENT) else Poll._read(fields[19].value, calls),
            None if isinstance(fields[20], Datum.ABSENT) else RedPacket._read(fields[20].value, calls),
            None if isinstance(fields[21], Datum.ABSENT) else LinkPreview._read(fields[21].value, calls),
            fields[22].value,
            fields[23].value,
            None if isinstance(fields[24], Datum.ABSENT) else fields[24].value,
            None if isinstance(fields[25], Datum.ABSENT) else _data.to_time(fields[25]),
            None if isinstance(fields[26], Datum.ABSENT) else fields[26].value,
            None if isinstance(fields[27], Datum.ABSENT) else fields[27].value,
            None if isinstance(fields[28], Datum.ABSENT) else fields[28].value,
            None if isinstance(fields[29], Datum.ABSENT) else CallSummary._read(fields[29].value, calls),
            None if isinstance(fields[30], Datum.ABSENT) else fields[30].value
        )._keep(fields[31:], calls)


@dataclass(frozen=True)
class MessagePage:
    """A part of the history, the oldest message first."""
    messages: tuple[Message, ...]
    before: int | None
    """Pass it to `history` for older messages. None if there are none."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> MessagePage:
        return MessagePage(
            tuple(Message._read(item.value, calls) for item in fields[0].value),
            None if isinstance(fields[1], Datum.ABSENT) else fields[1].value
        )


@dataclass(frozen=True)
class MissingConversations:
    """The conversations that the node could not examine, because their home regions are unreachable."""
    count: int
    regions: tuple[str, ...]

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> MissingConversations:
        return MissingConversations(fields[0].value, tuple(item.value for item in fields[1].value))


@dataclass(frozen=True)
class ModeratorNotice(_data.Kept):
    """A decision about a message (`group` and `seq`), a `group` or a `user`."""
    text: str
    """The words of the moderator. May be empty."""
    time: datetime
    group: str | None
    seq: int | None
    user: str | None
    name: str
    """Of the group or the user. Empty for a direct chat."""
    is_author: bool
    """This user was reported, or their message or group. Otherwise this user is a reporter."""
    decision: Literal["dismiss", "remove", "mute", "ban", "disable", "remove_all", "freeze", "dissolve", "lift", "acted"]
    """Reporters learn only `dismiss` or `acted`. For an author, `dismiss` rejects the answer."""
    reason: str | None
    """Only for the author: the reason of a report, or `rule` for a word list or the check."""
    ends_at: datetime | None
    """The end of a mute or a ban."""
    may_answer: bool
    is_seen: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> ModeratorNotice:
        return ModeratorNotice(
            fields[0].value,
            _data.to_time(fields[1]),
            None if isinstance(fields[2], Datum.ABSENT) else fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value,
            None if isinstance(fields[4], Datum.ABSENT) else fields[4].value,
            fields[5].value,
            fields[6].value,
            fields[7].value,
            None if isinstance(fields[8], Datum.ABSENT) else fields[8].value,
            None if isinstance(fields[9], Datum.ABSENT) else _data.to_time(fields[9]),
            fields[10].value,
            fields[11].value
        )._keep(fields[12:], calls)


@dataclass(frozen=True)
class Note(_data.Kept):
    """An open note. Edits of others enter it only with `sync`."""
    id: int

    async def text(self) -> str:
        """The text, with the edits that are not sent yet. Its first line is the title."""
        calls = _data.origin_of(self).calls
        result = await calls.call("Note.text", [_data.origin_of(self).datum])
        return result.value

    async def set_text(self, text: str) -> None:
        """Changes the text to this one with the fewest edits. They stay in memory until `sync`. An edit during a
        `sync` that changes the text fails with `conflict`."""
        calls = _data.origin_of(self).calls
        await calls.call("Note.set_text", [_data.origin_of(self).datum, Datum.TEXT(value=text)])

    async def splice(self, at: int, deleted: int, inserted: str) -> None:
        """Replaces `deleted` characters at a position. Both count Unicode code points."""
        calls = _data.origin_of(self).calls
        await calls.call("Note.splice", [
            _data.origin_of(self).datum,
            Datum.WHOLE(value=at),
            Datum.WHOLE(value=deleted),
            Datum.TEXT(value=inserted)
        ])

    async def sync(self) -> str:
        """Sends the edits, merges those of others, and returns the text: make further edits on that one. After an
        error the edits stay, so call it again."""
        calls = _data.origin_of(self).calls
        result = await calls.call("Note.sync", [_data.origin_of(self).datum])
        return result.value

    async def versions(self) -> list[NoteVersion]:
        """The earlier texts, the newest first."""
        calls = _data.origin_of(self).calls
        result = await calls.call("Note.versions", [_data.origin_of(self).datum])
        return [NoteVersion._read(item.value, calls) for item in result.value]

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Note:
        return Note(fields[0].value)._keep(fields[1:], calls)


@dataclass(frozen=True)
class NoteSummary:
    id: int
    title: str
    preview: str
    changed_at: datetime
    writers: tuple[str, ...]

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> NoteSummary:
        return NoteSummary(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            _data.to_time(fields[3]),
            tuple(item.value for item in fields[4].value)
        )


@dataclass(frozen=True)
class NoteVersion:
    text: str
    replaced_at: datetime

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> NoteVersion:
        return NoteVersion(fields[0].value, _data.to_time(fields[1]))


@dataclass(frozen=True)
class Notice:
    """A line in a group that only this user sees."""
    text: str
    sender: str | None
    bot: str | None
    behind: int
    """The seq after which it appears."""
    time: datetime

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Notice:
        return Notice(
            fields[0].value,
            None if isinstance(fields[1], Datum.ABSENT) else fields[1].value,
            None if isinstance(fields[2], Datum.ABSENT) else fields[2].value,
            fields[3].value,
            _data.to_time(fields[4])
        )


@dataclass(frozen=True)
class OpenGroup:
    group: str
    name: str
    topic: str
    picture: str | None
    members: int

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> OpenGroup:
        return OpenGroup(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value,
            fields[4].value
        )


@dataclass(frozen=True)
class OtherMember:
    """Another member of a small group."""
    user: str
    name: str

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> OtherMember:
        return OtherMember(fields[0].value, fields[1].value)


@dataclass(frozen=True)
class OwnBan:
    group_name: str
    reason: str
    until: datetime | None

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> OwnBan:
        return OwnBan(
            fields[0].value,
            fields[1].value,
            None if isinstance(fields[2], Datum.ABSENT) else _data.to_time(fields[2])
        )


@dataclass(frozen=True)
class Person:
    user: str
    name: str
    status: str
    picture: str | None
    data: dict[str, Any] | None
    kind: str | None = None
    """The kind of user, such as `guest`."""
    until: datetime | None = None
    """When the account ends."""
    is_disabled: bool = False
    hides_receipts: bool = False
    """Users learn this and `quiet_time` only of themselves."""
    quiet_time: QuietTime | None = None
    is_erased: bool = False
    """The account was deleted, and has no name."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Person:
        return Person(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value,
            None if isinstance(fields[4], Datum.ABSENT) else _data.to_json(fields[4]),
            None if isinstance(fields[5], Datum.ABSENT) else fields[5].value,
            None if isinstance(fields[6], Datum.ABSENT) else _data.to_time(fields[6]),
            fields[7].value,
            fields[8].value,
            None if isinstance(fields[9], Datum.ABSENT) else QuietTime._read(fields[9].value, calls),
            fields[10].value
        )


@dataclass(frozen=True)
class Poll:
    question: str
    options: tuple[PollOption, ...]
    allows_several: bool
    is_anonymous: bool
    closes_at: datetime | None
    voters: int
    is_closed: bool
    """Whether somebody has closed it. It also closes at its time."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Poll:
        return Poll(
            fields[0].value,
            tuple(PollOption._read(item.value, calls) for item in fields[1].value),
            fields[2].value,
            fields[3].value,
            None if isinstance(fields[4], Datum.ABSENT) else _data.to_time(fields[4]),
            fields[5].value,
            fields[6].value
        )


@dataclass(frozen=True)
class PollOption:
    text: str
    votes: int
    is_own: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> PollOption:
        return PollOption(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class Presence:
    user: str
    is_online: bool
    is_typing: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Presence:
        return Presence(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class PushServices:
    """The services through which the cluster can send push notifications."""
    apns: bool
    fcm: bool
    other: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> PushServices:
        return PushServices(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class QuietTime:
    """When a user gets no push notifications: each day between two minutes, and until a time."""
    from_minute: int
    to_minute: int
    zone: str
    until: datetime | None

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> QuietTime:
        return QuietTime(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else _data.to_time(fields[3])
        )


@dataclass(frozen=True)
class Reaction:
    emoji: str
    count: int
    is_own: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Reaction:
        return Reaction(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class Reactor:
    """What one member did with a message."""
    user: str
    emoji: tuple[str, ...]
    choices: tuple[int, ...]
    """The options that the member chose. Empty in an anonymous poll."""
    cents: int | None
    """The member's share of a red packet."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Reactor:
        return Reactor(
            fields[0].value,
            tuple(item.value for item in fields[1].value),
            tuple(item.value for item in fields[2].value),
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value
        )


@dataclass(frozen=True)
class ReadPosition:
    read: int
    """The member has read all messages up to this seq."""
    delivered: int
    """The last seq that has reached the member. With more than 20 members, only reading counts."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> ReadPosition:
        return ReadPosition(fields[0].value, fields[1].value)


@dataclass(frozen=True)
class Receipts:
    readers: tuple[int, ...]
    """For each seq, the members who have read it, with its sender."""
    members: int

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Receipts:
        return Receipts(tuple(item.value for item in fields[0].value), fields[1].value)


@dataclass(frozen=True)
class RedPacket:
    greeting: str
    cents: int
    shares: int
    has_equal_shares: bool
    state: Literal["waiting", "open", "ended", "unpaid"]
    taken: int
    taken_cents: int
    ends_at: datetime
    own_cents: int | None

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> RedPacket:
        return RedPacket(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            fields[3].value,
            fields[4].value,
            fields[5].value,
            fields[6].value,
            _data.to_time(fields[7]),
            None if isinstance(fields[8], Datum.ABSENT) else fields[8].value
        )


@dataclass(frozen=True)
class Replies:
    """A part of a thread, the oldest reply first."""
    messages: tuple[Message, ...]
    has_older: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Replies:
        return Replies(tuple(Message._read(item.value, calls) for item in fields[0].value), fields[1].value)


@dataclass(frozen=True)
class Ring:
    """A call that rings for this user."""
    group: str
    seq: int
    """That of its message, which names the call."""
    is_video: bool
    caller: str
    caller_name: str
    until: datetime
    """The latest end, by the clock of this device."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Ring:
        return Ring(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            fields[3].value,
            fields[4].value,
            _data.to_time(fields[5])
        )


@dataclass(frozen=True)
class RunningCall:
    seq: int
    """That of its message, which names the call."""
    is_video: bool
    started_at: datetime
    is_ringing: bool
    """Whether it still rings for this user."""
    people: tuple[CallPerson, ...]
    """The first 50."""
    seats: int
    """How many devices are in it."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> RunningCall:
        return RunningCall(
            fields[0].value,
            fields[1].value,
            _data.to_time(fields[2]),
            fields[3].value,
            tuple(CallPerson._read(item.value, calls) for item in fields[4].value),
            fields[5].value
        )


@dataclass(frozen=True)
class SafetyNumber:
    digits: str
    is_compared: bool
    has_changed: bool
    """The compared contact has other keys. Nothing is sent until `set_compared`."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> SafetyNumber:
        return SafetyNumber(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class ScheduledMessage:
    """A message of this user that waits for its time."""
    id: int
    time: datetime
    text: str
    kind: str | None
    data: dict[str, Any] | None
    files: tuple[Attachment, ...]
    refused: str | None
    """The error code with which the group refused it at its time."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> ScheduledMessage:
        return ScheduledMessage(
            fields[0].value,
            _data.to_time(fields[1]),
            fields[2].value,
            None if isinstance(fields[3], Datum.ABSENT) else fields[3].value,
            None if isinstance(fields[4], Datum.ABSENT) else _data.to_json(fields[4]),
            tuple(Attachment._read(item.value, calls) for item in fields[5].value),
            None if isinstance(fields[6], Datum.ABSENT) else fields[6].value
        )


@dataclass(frozen=True)
class SearchHit:
    message: Message
    is_similar: bool
    words: tuple[str, ...]
    """The words to highlight."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> SearchHit:
        return SearchHit(
            Message._read(fields[0].value, calls),
            fields[1].value,
            tuple(item.value for item in fields[2].value)
        )


@dataclass(frozen=True)
class SearchPage:
    """Some hits: exact ones first, and of equal ones the newest."""
    hits: tuple[SearchHit, ...]
    next_page: bytes | None
    """Pass it as `page` for further hits. None after the last page."""
    incomplete_regions: tuple[str, ...]
    """The regions that did not answer."""
    archived: bool = False
    """Old messages of these groups are in the archive, which no search covers."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> SearchPage:
        return SearchPage(
            tuple(SearchHit._read(item.value, calls) for item in fields[0].value),
            None if isinstance(fields[1], Datum.ABSENT) else fields[1].value,
            tuple(item.value for item in fields[2].value),
            fields[3].value
        )


@dataclass(frozen=True)
class SignalBatch:
    """The signals of a group since the last batch, with those of this client."""
    counts: dict[str, int]
    """The sum for each name."""
    values: tuple[SignalValue, ...]
    """The newest value for each sender and name."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> SignalBatch:
        return SignalBatch(
            {key.value: item.value for key, item in _data.pairs(fields[0])},
            tuple(SignalValue._read(item.value, calls) for item in fields[1].value)
        )


@dataclass(frozen=True)
class SignalValue:
    """Members can send any text: check it before you use it."""
    sender: str | None
    """None: your application."""
    name: str
    value: str

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> SignalValue:
        return SignalValue(
            None if isinstance(fields[0], Datum.ABSENT) else fields[0].value,
            fields[1].value,
            fields[2].value
        )


@dataclass(frozen=True)
class SlashCommand:
    """To run it, send a slash, its name and more text, such as `/dice 2`."""
    name: str
    hint: str
    bot: str

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> SlashCommand:
        return SlashCommand(fields[0].value, fields[1].value, fields[2].value)


@dataclass(frozen=True)
class Sticker(_data.Kept):
    name: str
    is_emoji: bool
    """Whether `:name:` stands for it in texts and reactions."""
    added_by: str | None
    picture: Attachment

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Sticker:
        return Sticker(
            fields[0].value,
            fields[1].value,
            None if isinstance(fields[2], Datum.ABSENT) else fields[2].value,
            Attachment._read(fields[3].value, calls)
        )._keep(fields[4:], calls)


@dataclass(frozen=True)
class StreamWriter(_data.Kept):
    """A message that is being written. After 60 KiB, its text continues in a next message."""
    seq: int
    is_repeated: bool
    """Whether an earlier run has begun this message. Its `text` is then what viewers last saw."""

    async def text(self) -> str:
        """The text so far."""
        calls = _data.origin_of(self).calls
        result = await calls.call("StreamWriter.text", [_data.origin_of(self).datum])
        return result.value

    async def append(self, text: str) -> bool:
        """Adds text, up to 60 KiB a call. Await one call before the next; none waits for the network. Returns
        false if the message takes no more, because it was stopped, recalled or finished."""
        calls = _data.origin_of(self).calls
        result = await calls.call("StreamWriter.append", [_data.origin_of(self).datum, Datum.TEXT(value=text)])
        return result.value

    async def replace(self, text: str) -> bool:
        """Replaces the whole text, also one that the cluster has refused. Returns the same as `append`."""
        calls = _data.origin_of(self).calls
        result = await calls.call("StreamWriter.replace", [_data.origin_of(self).datum, Datum.TEXT(value=text)])
        return result.value

    async def wait_for_stop(self) -> None:
        """Waits until `append` would add nothing. Use it to cancel the work that makes the text."""
        calls = _data.origin_of(self).calls
        await calls.call("StreamWriter.wait_for_stop", [_data.origin_of(self).datum])

    async def end(self) -> bool:
        """Stores the whole text, and waits for the cluster. Returns false if somebody has stopped or recalled the
        message first."""
        calls = _data.origin_of(self).calls
        result = await calls.call("StreamWriter.end", [_data.origin_of(self).datum])
        return result.value

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> StreamWriter:
        return StreamWriter(fields[0].value, fields[1].value)._keep(fields[2:], calls)


@dataclass(frozen=True)
class TimelineChange:
    """Internal: the seqs of all messages in their order, and those that this reader lacks."""
    seqs: tuple[int, ...]
    changed: tuple[Message, ...]
    unsent: tuple[Unsent, ...]
    notices: tuple[Notice, ...]
    has_older: bool

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> TimelineChange:
        return TimelineChange(
            tuple(item.value for item in fields[0].value),
            tuple(Message._read(item.value, calls) for item in fields[1].value),
            tuple(Unsent._read(item.value, calls) for item in fields[2].value),
            tuple(Notice._read(item.value, calls) for item in fields[3].value),
            fields[4].value
        )


@dataclass(frozen=True)
class Unread:
    groups: tuple[UnreadCount, ...]
    """The groups with unread messages."""
    unknown: tuple[str, ...]
    """The groups without a count, because their home is unreachable."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Unread:
        return Unread(
            tuple(UnreadCount._read(item.value, calls) for item in fields[0].value),
            tuple(item.value for item in fields[1].value)
        )


@dataclass(frozen=True)
class UnreadCount:
    group: str
    unread: int
    mentions: int
    mentions_of_all: int

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> UnreadCount:
        return UnreadCount(fields[0].value, fields[1].value, fields[2].value, fields[3].value)


@dataclass(frozen=True)
class UnreadTotal:
    unread: int
    mentions: int
    mentions_of_all: int
    conversations: int
    """The number of conversations with unread messages."""
    missing: MissingConversations | None
    """None if the sums are complete."""

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> UnreadTotal:
        return UnreadTotal(
            fields[0].value,
            fields[1].value,
            fields[2].value,
            fields[3].value,
            None if isinstance(fields[4], Datum.ABSENT) else MissingConversations._read(fields[4].value, calls)
        )


@dataclass(frozen=True)
class Unsent:
    """A message that waits on this device."""
    id: int
    text: str

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Unsent:
        return Unsent(fields[0].value, fields[1].value)


@dataclass(frozen=True)
class UploadProgress:
    """How far an upload is, in bytes."""
    sent: int
    size: int
    file: Attachment | None

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> UploadProgress:
        return UploadProgress(
            fields[0].value,
            fields[1].value,
            None if isinstance(fields[2], Datum.ABSENT) else Attachment._read(fields[2].value, calls)
        )


@dataclass(frozen=True)
class Webhook(_data.Kept):
    """A URL with which another system posts into a group."""
    name: str
    created_by: str | None
    time: datetime

    @staticmethod
    def _read(fields: list[Any], calls: Calls) -> Webhook:
        return Webhook(
            fields[0].value,
            None if isinstance(fields[1], Datum.ABSENT) else fields[1].value,
            _data.to_time(fields[2])
        )._keep(fields[3:], calls)


class FolkmootCalls:
    _calls: Calls

    async def preview_link(self, url: str) -> LinkPreview | None:
        """Asks a node to read a page, for `send`. None if it has no preview, or cannot be reached."""
        calls = self._calls
        result = await calls.call("Folkmoot.preview_link", [Datum.TEXT(value=url)])
        return None if isinstance(result, Datum.ABSENT) else LinkPreview._read(result.value, calls)

    def _deliveries(self, start: Literal["joined", "now", "history"]) -> AsyncIterator[Delivery]:
        """Internal: for `incoming`."""
        calls = self._calls
        return calls.stream("Folkmoot.deliveries", [
            Datum.TEXT(value=start)
        ], lambda result: Delivery._read(result.value, calls))

    async def limit_conversations(self, limit: int) -> None:
        """Makes `conversations` load only this many of the newest conversations, and the pinned ones; others enter
        the list when they have news. Call it first, and with a higher number to load more. 0 removes the limit."""
        calls = self._calls
        await calls.call("Folkmoot.limit_conversations", [Datum.WHOLE(value=limit)])

    async def search(self, text: str, limit: int = 50) -> list[Message]:
        """The messages with these words, exact hits first: from this device and, with a connection, from the
        server."""
        calls = self._calls
        result = await calls.call("Folkmoot.search", [Datum.TEXT(value=text), Datum.WHOLE(value=limit)])
        return [Message._read(item.value, calls) for item in result.value]

    async def search_server(
        self,
        query: str,
        group: str | None = None,
        sender: str | None = None,
        limit: int = 20,
        page: bytes | None = None
    ) -> SearchPage:
        """A page of hits of the server, which finds a new message after a few seconds."""
        calls = self._calls
        result = await calls.call("Folkmoot.search_server", [
            Datum.TEXT(value=query),
            Datum.ABSENT() if group is None else Datum.TEXT(value=group),
            Datum.ABSENT() if sender is None else Datum.TEXT(value=sender),
            Datum.WHOLE(value=limit),
            Datum.ABSENT() if page is None else Datum.BINARY(value=page)
        ])
        return SearchPage._read(result.value, calls)

    async def unread(self) -> Unread:
        """The unread counts of all groups."""
        calls = self._calls
        result = await calls.call("Folkmoot.unread", [])
        return Unread._read(result.value, calls)

    async def query_conversations(
        self,
        unread: bool | None = None,
        muted: bool | None = None,
        hidden: bool | None = None,
        pinned: bool | None = None,
        data: dict[str, Any] | None = None,
        limit: int = 100,
        page: bytes | None = None
    ) -> ConversationPage:
        """A page of up to 100 conversations for which every argument that you pass holds. A group's data must have
        each field of `data` with an equal value. The page is not kept up to date."""
        calls = self._calls
        result = await calls.call("Folkmoot.query_conversations", [
            Datum.ABSENT() if unread is None else Datum.FLAG(value=unread),
            Datum.ABSENT() if muted is None else Datum.FLAG(value=muted),
            Datum.ABSENT() if hidden is None else Datum.FLAG(value=hidden),
            Datum.ABSENT() if pinned is None else Datum.FLAG(value=pinned),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.WHOLE(value=limit),
            Datum.ABSENT() if page is None else Datum.BINARY(value=page)
        ])
        return ConversationPage._read(result.value, calls)

    async def unread_total(
        self,
        muted: bool | None = None,
        hidden: bool | None = None,
        pinned: bool | None = None,
        data: dict[str, Any] | None = None
    ) -> UnreadTotal:
        """Sums up the unread messages in one request. It filters like `query_conversations`."""
        calls = self._calls
        result = await calls.call("Folkmoot.unread_total", [
            Datum.ABSENT() if muted is None else Datum.FLAG(value=muted),
            Datum.ABSENT() if hidden is None else Datum.FLAG(value=hidden),
            Datum.ABSENT() if pinned is None else Datum.FLAG(value=pinned),
            Datum.ABSENT() if data is None else _data.of_json(data)
        ])
        return UnreadTotal._read(result.value, calls)

    async def inbox(self, groups: Iterable[str]) -> Inbox:
        """The messages that mention or answer this user in these groups, and the followed threads."""
        calls = self._calls
        result = await calls.call("Folkmoot.inbox", [
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(groups, "groups")])
        ])
        return Inbox._read(result.value, calls)

    async def _save_picture(self, user: str, picture: str, path: str | PathLike[str]) -> None:
        """Internal: for `download_picture`."""
        calls = self._calls
        await calls.call("Folkmoot.save_picture", [
            Datum.TEXT(value=user),
            Datum.TEXT(value=picture),
            _data.of_path(path)
        ])

    async def download_group_picture(self, link: str, picture: str, to: str | PathLike[str]) -> None:
        """Saves the `picture` of a `GroupPreview`."""
        calls = self._calls
        await calls.call("Folkmoot.download_group_picture", [
            Datum.TEXT(value=link),
            Datum.TEXT(value=picture),
            _data.of_path(to)
        ])

    async def set_picture(self, path: _data.Source) -> None:
        """Sets the picture of this user."""
        calls = self._calls
        await calls.call("Folkmoot.set_picture", [_data.of_source(path)])

    async def remove_picture(self) -> None:
        """Removes the picture of this user."""
        calls = self._calls
        await calls.call("Folkmoot.remove_picture", [])

    async def balance(self) -> int | None:
        """The money of this user, in cents. None if your application keeps the accounts."""
        calls = self._calls
        result = await calls.call("Folkmoot.balance", [])
        return None if isinstance(result, Datum.ABSENT) else result.value

    async def create_group(
        self,
        name: str,
        open: bool = False,
        history_from_join: bool = False,
        region: str = ""
    ) -> Group:
        """Creates a group that this user owns. Every user can join an open one. Its home is `region`; by default
        the user's if that has a jurisdiction, otherwise the node's."""
        calls = self._calls
        result = await calls.call("Folkmoot.create_group", [
            Datum.TEXT(value=name),
            Datum.FLAG(value=open),
            Datum.FLAG(value=history_from_join),
            Datum.TEXT(value=region)
        ])
        return calls.group(result.value)

    async def open_direct(self, user: str) -> Group:
        """The conversation with one other user."""
        calls = self._calls
        result = await calls.call("Folkmoot.open_direct", [Datum.TEXT(value=user)])
        return calls.group(result.value)

    def _conversation_changes(self) -> AsyncIterator[ConversationsChange]:
        """Internal: for `conversations`."""
        calls = self._calls
        return calls.stream("Folkmoot.conversation_changes", [], lambda result: ConversationsChange._read(result.value, calls))

    def watch_hidden_conversations(self) -> AsyncIterator[list[Conversation]]:
        """The conversations that this user has hidden, and then each later list."""
        calls = self._calls
        return calls.stream("Folkmoot.watch_hidden_conversations", [], lambda result: [Conversation._read(item.value, calls) for item in result.value])

    async def open_groups(self, search: str = "") -> list[OpenGroup]:
        """The groups that every colleague can join, if the cluster is a team."""
        calls = self._calls
        result = await calls.call("Folkmoot.open_groups", [Datum.TEXT(value=search)])
        return [OpenGroup._read(item.value, calls) for item in result.value]

    async def join(self, link: str, nick: str = "", reason: str = "") -> Group | None:
        """Joins with a link, or with the id of a group that is open or has invited this user. None: its admins
        must agree first, and see the `reason`."""
        calls = self._calls
        result = await calls.call("Folkmoot.join", [
            Datum.TEXT(value=link),
            Datum.TEXT(value=nick),
            Datum.TEXT(value=reason)
        ])
        return None if isinstance(result, Datum.ABSENT) else calls.group(result.value)

    async def preview_group(self, link: str) -> GroupPreview:
        """Shows a group before this user joins it."""
        calls = self._calls
        result = await calls.call("Folkmoot.preview_group", [Datum.TEXT(value=link)])
        return GroupPreview._read(result.value, calls)

    async def join_refusals(self) -> list[JoinRefusal]:
        """This user's requests to join that admins have turned down."""
        calls = self._calls
        result = await calls.call("Folkmoot.join_refusals", [])
        return [JoinRefusal._read(item.value, calls) for item in result.value]

    async def dismiss_join_refusal(self, group: str) -> None:
        """Removes a group from the `join_refusals`, on all devices."""
        calls = self._calls
        await calls.call("Folkmoot.dismiss_join_refusal", [Datum.TEXT(value=group)])

    async def decline_invitation(self, user: str, group: str) -> None:
        """Declines the invitation of a user into a group. That user does not learn of it."""
        calls = self._calls
        await calls.call("Folkmoot.decline_invitation", [Datum.TEXT(value=user), Datum.TEXT(value=group)])

    def watch_meeting(
        self,
        digits: str,
        latitude: float,
        longitude: float,
        accuracy: float
    ) -> AsyncIterator[Meeting]:
        """The people within about 50 metres who typed the same four digits, and then each later state. They see
        this user while you read it. `accuracy` is in metres."""
        calls = self._calls
        return calls.stream("Folkmoot.watch_meeting", [
            Datum.TEXT(value=digits),
            Datum.REAL(value=latitude),
            Datum.REAL(value=longitude),
            Datum.REAL(value=accuracy)
        ], lambda result: Meeting._read(result.value, calls))

    async def enter_meeting(self, digits: str, latitude: float, longitude: float, accuracy: float) -> Group:
        """Enters the group of the people in `watch_meeting`. The first one to enter owns it."""
        calls = self._calls
        result = await calls.call("Folkmoot.enter_meeting", [
            Datum.TEXT(value=digits),
            Datum.REAL(value=latitude),
            Datum.REAL(value=longitude),
            Datum.REAL(value=accuracy)
        ])
        return calls.group(result.value)

    async def connect(self) -> str:
        """Waits up to 30 seconds for a session, and returns the id of this user."""
        calls = self._calls
        result = await calls.call("Folkmoot.connect", [])
        return result.value

    async def find_user(self, subject: str) -> str | None:
        """The id of the user with this `sub`, if that user has signed in before."""
        calls = self._calls
        result = await calls.call("Folkmoot.find_user", [Datum.TEXT(value=subject)])
        return None if isinstance(result, Datum.ABSENT) else result.value

    async def people(self, users: Iterable[str]) -> dict[str, Person]:
        """Users by their ids. Those whose home is unreachable are missing."""
        calls = self._calls
        result = await calls.call("Folkmoot.people", [
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(users, "users")])
        ])
        return {key.value: Person._read(item.value, calls) for key, item in _data.pairs(result)}

    async def colleagues(self, search: str = "") -> list[Colleague]:
        """The colleagues whose name contains `search`, if the cluster is a team."""
        calls = self._calls
        result = await calls.call("Folkmoot.colleagues", [Datum.TEXT(value=search)])
        return [Colleague._read(item.value, calls) for item in result.value]

    async def set_name(self, name: str, unlisted: bool | None = None, friends_only: bool | None = None) -> None:
        """Sets the name of this user. `find_user` does not find an `unlisted` user. With `friends_only`, only
        friends begin a direct chat with this user, or add this user to groups. Both stay as they are unless you
        pass them."""
        calls = self._calls
        await calls.call("Folkmoot.set_name", [
            Datum.TEXT(value=name),
            Datum.ABSENT() if unlisted is None else Datum.FLAG(value=unlisted),
            Datum.ABSENT() if friends_only is None else Datum.FLAG(value=friends_only)
        ])

    async def set_status(self, status: str) -> None:
        """Sets the status of this user: at most 140 characters."""
        calls = self._calls
        await calls.call("Folkmoot.set_status", [Datum.TEXT(value=status)])

    async def set_receipts(self, on: bool) -> None:
        """While receipts are off, others do not learn what this user has read, and the reverse."""
        calls = self._calls
        await calls.call("Folkmoot.set_receipts", [Datum.FLAG(value=on)])

    async def set_quiet_time(
        self,
        from_minute: int = 0,
        to_minute: int = 0,
        zone: str = "UTC",
        until: datetime | None = None
    ) -> None:
        """Replaces the time without push notifications: each day between two minutes since midnight in a `zone`
        such as `Europe/Berlin`, and `until` a time. Without arguments, removes it."""
        calls = self._calls
        await calls.call("Folkmoot.set_quiet_time", [
            Datum.WHOLE(value=from_minute),
            Datum.WHOLE(value=to_minute),
            Datum.TEXT(value=zone),
            Datum.ABSENT() if until is None else _data.of_time(until)
        ])

    def watch_contacts(self) -> AsyncIterator[list[Contact]]:
        """The friends, requests, invitations and blocked users, and then each later list."""
        calls = self._calls
        return calls.stream("Folkmoot.watch_contacts", [], lambda result: [Contact._read(item.value, calls) for item in result.value])

    async def ask_friend(self, user: str, greeting: str = "") -> Contact:
        """Asks a user to become friends. If that user has asked too, both are friends at once."""
        calls = self._calls
        result = await calls.call("Folkmoot.ask_friend", [Datum.TEXT(value=user), Datum.TEXT(value=greeting)])
        return Contact._read(result.value, calls)

    async def accept_friend(self, user: str) -> Contact:
        """Accepts the request of a user."""
        calls = self._calls
        result = await calls.call("Folkmoot.accept_friend", [Datum.TEXT(value=user)])
        return Contact._read(result.value, calls)

    async def remove_friend(self, user: str) -> None:
        """Ends a friendship, declines a request, or withdraws this user's own."""
        calls = self._calls
        await calls.call("Folkmoot.remove_friend", [Datum.TEXT(value=user)])

    async def set_remark(self, user: str, remark: str) -> None:
        """Gives a user a name that nobody else sees. An empty one removes it."""
        calls = self._calls
        await calls.call("Folkmoot.set_remark", [Datum.TEXT(value=user), Datum.TEXT(value=remark)])

    async def block(self, user: str, on: bool = True) -> None:
        """Blocks a user, or no longer does. A blocked user cannot write to this user directly, or add this user to
        groups."""
        calls = self._calls
        await calls.call("Folkmoot.block", [Datum.TEXT(value=user), Datum.FLAG(value=on)])

    def watch_presence(self, users: Iterable[str]) -> AsyncIterator[list[Presence]]:
        """Which of these friends or colleagues are online, and then each later state. The list is empty while
        there is no connection."""
        calls = self._calls
        return calls.stream("Folkmoot.watch_presence", [
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(users, "users")])
        ], lambda result: [Presence._read(item.value, calls) for item in result.value])

    async def push_services(self) -> PushServices:
        """The kinds of push notifications that the cluster can send."""
        calls = self._calls
        result = await calls.call("Folkmoot.push_services", [])
        return PushServices._read(result.value, calls)

    async def _register_device(
        self,
        service: str,
        token: str,
        key: bytes,
        language: str,
        app: str | None = None,
        is_sandbox: bool = False,
        call_token: str | None = None
    ) -> None:
        """Internal: for `register_push`."""
        calls = self._calls
        await calls.call("Folkmoot.register_device", [
            Datum.TEXT(value=service),
            Datum.TEXT(value=token),
            Datum.BINARY(value=key),
            Datum.TEXT(value=language),
            Datum.ABSENT() if app is None else Datum.TEXT(value=app),
            Datum.FLAG(value=is_sandbox),
            Datum.ABSENT() if call_token is None else Datum.TEXT(value=call_token)
        ])

    async def remove_push(self) -> None:
        """Ends the push notifications of this device."""
        calls = self._calls
        await calls.call("Folkmoot.remove_push", [])

    async def report_user(
        self,
        user: str,
        reason: Literal["spam", "harassment", "hate", "violence", "sexual", "illegal", "other"],
        text: str = ""
    ) -> None:
        """Reports a user to the moderators. It does not `block` that user."""
        calls = self._calls
        await calls.call("Folkmoot.report_user", [
            Datum.TEXT(value=user),
            Datum.TEXT(value=reason),
            Datum.TEXT(value=text)
        ])

    def watch_moderator_notices(self) -> AsyncIterator[list[ModeratorNotice]]:
        """The latest decisions about this user and about their reports, and then each later list."""
        calls = self._calls
        return calls.stream("Folkmoot.watch_moderator_notices", [], lambda result: [ModeratorNotice._read(item.value, calls) for item in result.value])

    async def mark_notice_seen(self, notice: ModeratorNotice) -> None:
        """Sets `is_seen` of a notice, on all devices."""
        calls = self._calls
        await calls.call("Folkmoot.mark_notice_seen", [_data.origin_of(notice).datum])

    async def answer_notice(self, notice: ModeratorNotice, text: str) -> None:
        """Objects to a decision with at most 300 characters. It needs `may_answer`, and ends it."""
        calls = self._calls
        await calls.call("Folkmoot.answer_notice", [_data.origin_of(notice).datum, Datum.TEXT(value=text)])

    async def key_state(self) -> Literal["no_keys", "locked", "ended", "ready"]:
        """Whether this device has the keys of its user. All calls about keys need the option `encryption`."""
        calls = self._calls
        result = await calls.call("Folkmoot.key_state", [])
        return result.value

    def watch_key_state(self) -> AsyncIterator[Literal["no_keys", "locked", "ended", "ready"]]:
        """The same, and then each later state."""
        calls = self._calls
        return calls.stream("Folkmoot.watch_key_state", [], lambda result: result.value)

    async def encryption_mode(self) -> Literal["off", "offer", "direct"]:
        """Which new conversations the operator wants encrypted."""
        calls = self._calls
        result = await calls.call("Folkmoot.encryption_mode", [])
        return result.value

    async def set_up_keys(self) -> str:
        """Makes the first keys of this user. Returns the recovery key, which the user must save."""
        calls = self._calls
        result = await calls.call("Folkmoot.set_up_keys", [])
        return result.value

    async def recover_keys(self, recovery_key: str) -> None:
        """Gives this device the keys. Case, spaces, and O for 0 do not matter."""
        calls = self._calls
        await calls.call("Folkmoot.recover_keys", [Datum.TEXT(value=recovery_key)])

    async def draw_recovery_key(self) -> str:
        """A key for `new_recovery_key` or `new_keys`. Let the user save it first, and keep the old one until that
        call has succeeded. After an error, repeat the call with the same key."""
        calls = self._calls
        result = await calls.call("Folkmoot.draw_recovery_key", [])
        return result.value

    async def new_recovery_key(self, recovery_key: str) -> None:
        """Replaces the recovery key with one from `draw_recovery_key`."""
        calls = self._calls
        await calls.call("Folkmoot.new_recovery_key", [Datum.TEXT(value=recovery_key)])

    async def new_keys(self, recovery_key: str) -> None:
        """The same for all keys of this user. Other devices need a new link. Unless this device has the old keys,
        earlier messages stay unreadable."""
        calls = self._calls
        await calls.call("Folkmoot.new_keys", [Datum.TEXT(value=recovery_key)])

    async def finish_rekeys(self) -> None:
        """After new keys: returns once the old ones open no later message in any conversation."""
        calls = self._calls
        await calls.call("Folkmoot.finish_rekeys", [])

    async def request_device_link(self) -> str:
        """On a new device: the text for a QR code, which a device with keys approves."""
        calls = self._calls
        result = await calls.call("Folkmoot.request_device_link", [])
        return result.value

    async def read_device_link(self, link: str) -> str:
        """The name that the device of a link has given itself."""
        calls = self._calls
        result = await calls.call("Folkmoot.read_device_link", [Datum.TEXT(value=link)])
        return result.value

    async def approve_device_link(self, link: str) -> None:
        """Lets the device of a link read everything. Always ask the user first."""
        calls = self._calls
        await calls.call("Folkmoot.approve_device_link", [Datum.TEXT(value=link)])

    async def key_devices(self) -> list[KeyDevice]:
        """The devices of this user that have the keys."""
        calls = self._calls
        result = await calls.call("Folkmoot.key_devices", [])
        return [KeyDevice._read(item.value, calls) for item in result.value]

    def watch_key_devices(self) -> AsyncIterator[list[KeyDevice]]:
        """The same, and then each later list."""
        calls = self._calls
        return calls.stream("Folkmoot.watch_key_devices", [], lambda result: [KeyDevice._read(item.value, calls) for item in result.value])

    async def mark_device_seen(self, device: str) -> None:
        """Clears `is_new` of a device."""
        calls = self._calls
        await calls.call("Folkmoot.mark_device_seen", [Datum.TEXT(value=device)])

    async def end_device(self, device: str) -> None:
        """Takes the keys from a device, and returns once it can read no later message. Call it for this device
        before the user signs out."""
        calls = self._calls
        await calls.call("Folkmoot.end_device", [Datum.TEXT(value=device)])

    async def has_keys(self, user: str) -> bool:
        """Whether a user can take part in encrypted conversations."""
        calls = self._calls
        result = await calls.call("Folkmoot.has_keys", [Datum.TEXT(value=user)])
        return result.value

    async def safety_number(self, user: str) -> SafetyNumber:
        """The number to compare with a contact."""
        calls = self._calls
        result = await calls.call("Folkmoot.safety_number", [Datum.TEXT(value=user)])
        return SafetyNumber._read(result.value, calls)

    async def set_compared(self, user: str, digits: str, compared: bool = True) -> None:
        """Accepts the keys of the `digits` that the user has seen, and notes whether they were compared."""
        calls = self._calls
        await calls.call("Folkmoot.set_compared", [
            Datum.TEXT(value=user),
            Datum.TEXT(value=digits),
            Datum.FLAG(value=compared)
        ])

    async def create_encrypted_group(self, name: str, open: bool = False, region: str = "") -> Group:
        """Creates an encrypted group for up to 200 members."""
        calls = self._calls
        result = await calls.call("Folkmoot.create_encrypted_group", [
            Datum.TEXT(value=name),
            Datum.FLAG(value=open),
            Datum.TEXT(value=region)
        ])
        return calls.group(result.value)

    async def open_encrypted_direct(self, user: str) -> Group:
        """The encrypted conversation with one other user."""
        calls = self._calls
        result = await calls.call("Folkmoot.open_encrypted_direct", [Datum.TEXT(value=user)])
        return calls.group(result.value)

    async def is_recovery_key_unsaved(self) -> bool:
        """Whether this device has made a recovery key that the user may not have. Offer a new one."""
        calls = self._calls
        result = await calls.call("Folkmoot.is_recovery_key_unsaved", [])
        return result.value

    async def mark_recovery_key_saved(self) -> None:
        """Notes that the user has saved the recovery key."""
        calls = self._calls
        await calls.call("Folkmoot.mark_recovery_key_saved", [])

    async def key_events(self) -> list[str]:
        """What has happened to keys lately, without keys or texts, for a report of a problem."""
        calls = self._calls
        result = await calls.call("Folkmoot.key_events", [])
        return [item.value for item in result.value]

    def watch_rings(self) -> AsyncIterator[list[Ring]]:
        """The calls that ring for this user, and then each later list. In the background, a push reports a call
        instead."""
        calls = self._calls
        return calls.stream("Folkmoot.watch_rings", [], lambda result: [Ring._read(item.value, calls) for item in result.value])

    async def find_group(self, key: str) -> Group | None:
        """The group to which your application has given this key. None if there is none."""
        calls = self._calls
        result = await calls.call("Folkmoot.find_group", [Datum.TEXT(value=key)])
        return None if isinstance(result, Datum.ABSENT) else calls.group(result.value)

    async def is_visitor(self) -> bool:
        """Whether the token names no user, but only groups to watch."""
        calls = self._calls
        result = await calls.call("Folkmoot.is_visitor", [])
        return result.value


class GroupCalls:
    _calls: Calls
    id: str

    async def send(
        self,
        text: str = "",
        kind: str | None = None,
        data: dict[str, Any] | None = None,
        reply_to: int | None = None,
        thread: int | None = None,
        mentions: Iterable[str] = (),
        files: Iterable[_data.Source] = (),
        wait: bool = False,
        mention_all: bool = False,
        uploaded: Iterable[Attachment] = (),
        preview: LinkPreview | None = None
    ) -> int | None:
        """Uploads `files`, and stores the message on this device. The client then sends it, once, even if the call
        is cancelled. `refusals` reports if the cluster refuses it later. With `wait`, this instead waits for
        the cluster, and returns the seq. `uploaded` has files from `upload`, and `preview` comes from
        `preview_link`."""
        calls = self._calls
        result = await calls.call("Group.send", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=text),
            Datum.ABSENT() if kind is None else Datum.TEXT(value=kind),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.ABSENT() if reply_to is None else Datum.WHOLE(value=reply_to),
            Datum.ABSENT() if thread is None else Datum.WHOLE(value=thread),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(mentions, "mentions")]),
            Datum.ITEMS(value=[_data.of_source(item) for item in _data.items(files, "files")]),
            Datum.FLAG(value=wait),
            Datum.FLAG(value=mention_all),
            Datum.ITEMS(value=[_data.origin_of(item).datum for item in _data.items(uploaded, "uploaded")]),
            Datum.ABSENT() if preview is None else _data.origin_of(preview).datum
        ])
        return None if isinstance(result, Datum.ABSENT) else result.value

    async def send_disappearing(
        self,
        text: str,
        after: float,
        kind: str | None = None,
        data: dict[str, Any] | None = None,
        reply_to: int | None = None,
        thread: int | None = None,
        mentions: Iterable[str] = (),
        files: Iterable[_data.Source] = ()
    ) -> int:
        """Sends a message that disappears everywhere `after` this time. Returns its seq."""
        calls = self._calls
        result = await calls.call("Group.send_disappearing", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=text),
            _data.of_seconds(after),
            Datum.ABSENT() if kind is None else Datum.TEXT(value=kind),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.ABSENT() if reply_to is None else Datum.WHOLE(value=reply_to),
            Datum.ABSENT() if thread is None else Datum.WHOLE(value=thread),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(mentions, "mentions")]),
            Datum.ITEMS(value=[_data.of_source(item) for item in _data.items(files, "files")])
        ])
        return result.value

    async def send_in_thread_and_group(
        self,
        text: str,
        thread: int,
        kind: str | None = None,
        data: dict[str, Any] | None = None,
        mentions: Iterable[str] = (),
        files: Iterable[_data.Source] = ()
    ) -> int:
        """Sends a reply in a thread that is also unread for all members. Returns its seq."""
        calls = self._calls
        result = await calls.call("Group.send_in_thread_and_group", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=text),
            Datum.WHOLE(value=thread),
            Datum.ABSENT() if kind is None else Datum.TEXT(value=kind),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(mentions, "mentions")]),
            Datum.ITEMS(value=[_data.of_source(item) for item in _data.items(files, "files")])
        ])
        return result.value

    async def edit(
        self,
        seq: int,
        text: str,
        kind: str | None = None,
        data: dict[str, Any] | None = None,
        files: Iterable[_data.Source] = (),
        add_mentions: Iterable[str] = (),
        remove_mentions: Iterable[str] = (),
        remove_mention_of_all: bool = False,
        preview: LinkPreview | None = None
    ) -> None:
        """Replaces text, kind and data of this user's own message, and its files if there are new ones.
        `edit_text` changes only the text."""
        calls = self._calls
        await calls.call("Group.edit", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.TEXT(value=text),
            Datum.ABSENT() if kind is None else Datum.TEXT(value=kind),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.ITEMS(value=[_data.of_source(item) for item in _data.items(files, "files")]),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(add_mentions, "add_mentions")]),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(remove_mentions, "remove_mentions")]),
            Datum.FLAG(value=remove_mention_of_all),
            Datum.ABSENT() if preview is None else _data.origin_of(preview).datum
        ])

    async def edit_text(self, seq: int, text: str) -> None:
        """Changes the text of this user's own message. Its kind, data and files stay."""
        calls = self._calls
        await calls.call("Group.edit_text", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq), Datum.TEXT(value=text)])

    async def recall(self, seq: int) -> None:
        """Erases a message for all members."""
        calls = self._calls
        await calls.call("Group.recall", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq)])

    async def react(self, seq: int, emoji: str, on: bool = True) -> None:
        """Adds a reaction, or removes it."""
        calls = self._calls
        await calls.call("Group.react", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.TEXT(value=emoji),
            Datum.FLAG(value=on)
        ])

    async def forward(self, seq: int, to: str) -> int:
        """Copies a message with its files into the group with the id `to`. Returns the seq there."""
        calls = self._calls
        result = await calls.call("Group.forward", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.TEXT(value=to)
        ])
        return result.value

    async def hide_messages(self, seqs: Iterable[int]) -> None:
        """Deletes messages for this user, on all devices. Nobody else notices."""
        calls = self._calls
        await calls.call("Group.hide_messages", [
            Datum.TEXT(value=self.id),
            Datum.ITEMS(value=[Datum.WHOLE(value=item) for item in _data.items(seqs, "seqs")])
        ])

    async def clear_history(self) -> None:
        """Deletes all current messages for this user, on all devices. Nobody else notices."""
        calls = self._calls
        await calls.call("Group.clear_history", [Datum.TEXT(value=self.id)])

    async def schedule(
        self,
        text: str,
        at: datetime,
        kind: str | None = None,
        data: dict[str, Any] | None = None,
        reply_to: int | None = None,
        thread: int | None = None,
        mentions: Iterable[str] = (),
        files: Iterable[_data.Source] = ()
    ) -> int:
        """Lets the cluster post a message at a time within a year. Returns an id for `reschedule`."""
        calls = self._calls
        result = await calls.call("Group.schedule", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=text),
            _data.of_time(at),
            Datum.ABSENT() if kind is None else Datum.TEXT(value=kind),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.ABSENT() if reply_to is None else Datum.WHOLE(value=reply_to),
            Datum.ABSENT() if thread is None else Datum.WHOLE(value=thread),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(mentions, "mentions")]),
            Datum.ITEMS(value=[_data.of_source(item) for item in _data.items(files, "files")])
        ])
        return result.value

    async def scheduled(self) -> list[ScheduledMessage]:
        """The scheduled messages of this user, the earliest first."""
        calls = self._calls
        result = await calls.call("Group.scheduled", [Datum.TEXT(value=self.id)])
        return [ScheduledMessage._read(item.value, calls) for item in result.value]

    async def reschedule(self, id: int, at: datetime) -> None:
        """Gives a scheduled message another time. A past one means now."""
        calls = self._calls
        await calls.call("Group.reschedule", [Datum.TEXT(value=self.id), Datum.WHOLE(value=id), _data.of_time(at)])

    async def cancel_scheduled(self, id: int) -> None:
        """Cancels a scheduled message."""
        calls = self._calls
        await calls.call("Group.cancel_scheduled", [Datum.TEXT(value=self.id), Datum.WHOLE(value=id)])

    async def cancel(self, id: int) -> bool:
        """Removes a message or red packet in the timeline's `unsent`, so that later ones no longer wait for it.
        Returns true if it was never sent, and false if a node has confirmed it or it no longer waits. Fails
        with `outcome_unknown` if it is removed but an earlier attempt may have arrived: the message may then
        still appear, and the packet may be paid."""
        calls = self._calls
        result = await calls.call("Group.cancel", [Datum.TEXT(value=self.id), Datum.WHOLE(value=id)])
        return result.value

    async def set_draft(self, text: str) -> None:
        """Keeps what the user is writing, for all devices."""
        calls = self._calls
        await calls.call("Group.set_draft", [Datum.TEXT(value=self.id), Datum.TEXT(value=text)])

    async def draft(self) -> str:
        """What the user has written here and not sent, on any device."""
        calls = self._calls
        result = await calls.call("Group.draft", [Datum.TEXT(value=self.id)])
        return result.value

    async def typing(self, on: bool = True) -> None:
        """Shows others for six seconds that this user is typing: repeat it every four. Sending a message ends it.
        Only in groups of up to 200 members. While the client waits for a connection, this does nothing."""
        calls = self._calls
        await calls.call("Group.typing", [Datum.TEXT(value=self.id), Datum.FLAG(value=on)])

    def _timeline_changes(self) -> AsyncIterator[TimelineChange]:
        """Internal: for `timeline`."""
        calls = self._calls
        return calls.stream("Group.timeline_changes", [
            Datum.TEXT(value=self.id)
        ], lambda result: TimelineChange._read(result.value, calls))

    async def load_older(self) -> None:
        """Adds older messages to the timeline."""
        calls = self._calls
        await calls.call("Group.load_older", [Datum.TEXT(value=self.id)])

    def _deliveries(self, start: Literal["joined", "now", "history"]) -> AsyncIterator[Delivery]:
        """Internal: for `incoming`."""
        calls = self._calls
        return calls.stream("Group.deliveries", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=start)
        ], lambda result: Delivery._read(result.value, calls))

    async def search(self, text: str, limit: int = 50) -> list[Message]:
        """The messages of this group with these words, exact hits first: from this device and, with a connection,
        from the server."""
        calls = self._calls
        result = await calls.call("Group.search", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=text),
            Datum.WHOLE(value=limit)
        ])
        return [Message._read(item.value, calls) for item in result.value]

    async def notices(self) -> list[Notice]:
        """The lines that only this user sees, the oldest one first. Timelines have them too."""
        calls = self._calls
        result = await calls.call("Group.notices", [Datum.TEXT(value=self.id)])
        return [Notice._read(item.value, calls) for item in result.value]

    def watch_receipts(self) -> AsyncIterator[dict[str, ReadPosition]]:
        """How far each member is, by user, and then each later state. Only in groups of up to 200 members."""
        calls = self._calls
        return calls.stream("Group.watch_receipts", [
            Datum.TEXT(value=self.id)
        ], lambda result: {key.value: ReadPosition._read(item.value, calls) for key, item in _data.pairs(result)})

    async def message(self, seq: int) -> Message | None:
        """One message with its current text, from the cluster."""
        calls = self._calls
        result = await calls.call("Group.message", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq)])
        return None if isinstance(result, Datum.ABSENT) else Message._read(result.value, calls)

    async def history(self, before: int | None = None, limit: int = 50) -> MessagePage:
        """Up to 100 of the newest messages, or of those `before` a seq, from the cluster. Joins, recalled messages
        and replies in threads are left out."""
        calls = self._calls
        result = await calls.call("Group.history", [
            Datum.TEXT(value=self.id),
            Datum.ABSENT() if before is None else Datum.WHOLE(value=before),
            Datum.WHOLE(value=limit)
        ])
        return MessagePage._read(result.value, calls)

    async def seq_at(self, time: datetime) -> int | None:
        """The seq of the first entry at or after a time, or else of the newest one."""
        calls = self._calls
        result = await calls.call("Group.seq_at", [Datum.TEXT(value=self.id), _data.of_time(time)])
        return None if isinstance(result, Datum.ABSENT) else result.value

    async def thread(self, root: int, before: int | None = None) -> Replies:
        """The latest replies to the message `root`, or those `before` a reply."""
        calls = self._calls
        result = await calls.call("Group.thread", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=root),
            Datum.ABSENT() if before is None else Datum.WHOLE(value=before)
        ])
        return Replies._read(result.value, calls)

    async def follow_thread(self, root: int, on: bool = True) -> None:
        """Follows a thread, or stops following it."""
        calls = self._calls
        await calls.call("Group.follow_thread", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=root),
            Datum.FLAG(value=on)
        ])

    async def mark_thread_read(self, root: int, seq: int) -> None:
        """Marks a thread as read up to a reply. `root` 0: all threads."""
        calls = self._calls
        await calls.call("Group.mark_thread_read", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=root),
            Datum.WHOLE(value=seq)
        ])

    async def mark_read(self, seq: int) -> None:
        """Marks all messages up to this one as read. Without a connection, the list of conversations shows that at
        once, and the client sends it later."""
        calls = self._calls
        await calls.call("Group.mark_read", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq)])

    async def mark_read_keeping_mentions(self, seq: int) -> None:
        """Marks all messages up to this one as read, but not their mentions. It needs a connection."""
        calls = self._calls
        await calls.call("Group.mark_read_keeping_mentions", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq)])

    async def mark_mentions_seen(self, seqs: Iterable[int]) -> None:
        """Marks the mentions in up to 100 messages or replies as read, because they are on the screen."""
        calls = self._calls
        await calls.call("Group.mark_mentions_seen", [
            Datum.TEXT(value=self.id),
            Datum.ITEMS(value=[Datum.WHOLE(value=item) for item in _data.items(seqs, "seqs")])
        ])

    async def receipts(self, seqs: Iterable[int]) -> Receipts:
        """How many members have read each of up to 100 messages."""
        calls = self._calls
        result = await calls.call("Group.receipts", [
            Datum.TEXT(value=self.id),
            Datum.ITEMS(value=[Datum.WHOLE(value=item) for item in _data.items(seqs, "seqs")])
        ])
        return Receipts._read(result.value, calls)

    async def read_by(self, seq: int, limit: int = 500) -> list[Member]:
        """The members who have read a message. Only in groups of up to 200 members."""
        calls = self._calls
        result = await calls.call("Group.read_by", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.WHOLE(value=limit)
        ])
        return [Member._read(item.value, calls) for item in result.value]

    async def not_read_by(self, seq: int, limit: int = 500) -> list[Member]:
        """The members who have not read a message. Only in groups of up to 10,000 members."""
        calls = self._calls
        result = await calls.call("Group.not_read_by", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.WHOLE(value=limit)
        ])
        return [Member._read(item.value, calls) for item in result.value]

    async def reactors(self, seq: int, limit: int = 500) -> list[Reactor]:
        """The members who reacted to a message, voted in its poll or took from its red packet."""
        calls = self._calls
        result = await calls.call("Group.reactors", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.WHOLE(value=limit)
        ])
        return [Reactor._read(item.value, calls) for item in result.value]

    def upload(self, path: _data.Source, media_type: str | None = None) -> AsyncIterator[UploadProgress]:
        """Uploads a file while you read the progress. The last value has the `file`, for `send`."""
        calls = self._calls
        return calls.stream("Group.upload", [
            Datum.TEXT(value=self.id),
            _data.of_source(path),
            Datum.ABSENT() if media_type is None else Datum.TEXT(value=media_type)
        ], lambda result: UploadProgress._read(result.value, calls))

    async def _save_file(self, file: str, path: str | PathLike[str]) -> None:
        """Internal: for `download`."""
        calls = self._calls
        await calls.call("Group.save_file", [Datum.TEXT(value=self.id), Datum.TEXT(value=file), _data.of_path(path)])

    async def set_picture(self, path: _data.Source) -> None:
        """Sets the picture of the group."""
        calls = self._calls
        await calls.call("Group.set_picture", [Datum.TEXT(value=self.id), _data.of_source(path)])

    async def remove_picture(self) -> None:
        """Removes the picture of the group."""
        calls = self._calls
        await calls.call("Group.remove_picture", [Datum.TEXT(value=self.id)])

    async def send_poll(
        self,
        question: str,
        options: Iterable[str],
        several: bool = False,
        anonymous: bool = False,
        closes_at: datetime | None = None,
        thread: int | None = None
    ) -> int:
        """Sends a poll with 2 to 12 options. Returns its seq."""
        calls = self._calls
        result = await calls.call("Group.send_poll", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=question),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(options, "options")]),
            Datum.FLAG(value=several),
            Datum.FLAG(value=anonymous),
            Datum.ABSENT() if closes_at is None else _data.of_time(closes_at),
            Datum.ABSENT() if thread is None else Datum.WHOLE(value=thread)
        ])
        return result.value

    async def vote(self, seq: int, choices: Iterable[int]) -> None:
        """Replaces this user's vote. `choices` are positions of options, from 0 on; none withdraws it."""
        calls = self._calls
        await calls.call("Group.vote", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.ITEMS(value=[Datum.WHOLE(value=item) for item in _data.items(choices, "choices")])
        ])

    async def close_poll(self, seq: int) -> None:
        """Closes a poll. Its author and admins can do this."""
        calls = self._calls
        await calls.call("Group.close_poll", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq)])

    async def send_packet(
        self,
        cents: int,
        shares: int,
        greeting: str = "",
        equal: bool = False,
        ends_after: float | None = None
    ) -> int:
        """Sends a red packet with up to 100 random or `equal` shares. Returns its seq. The rest returns after 24
        hours, or after `ends_after`."""
        calls = self._calls
        result = await calls.call("Group.send_packet", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=cents),
            Datum.WHOLE(value=shares),
            Datum.TEXT(value=greeting),
            Datum.FLAG(value=equal),
            Datum.ABSENT() if ends_after is None else _data.of_seconds(ends_after)
        ])
        return result.value

    async def take_share(self, seq: int) -> int | None:
        """Takes this user's share of a red packet, in cents. None: the user came too late."""
        calls = self._calls
        result = await calls.call("Group.take_share", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq)])
        return None if isinstance(result, Datum.ABSENT) else result.value

    async def stickers(self) -> list[Sticker]:
        """The emoji and stickers of this group."""
        calls = self._calls
        result = await calls.call("Group.stickers", [Datum.TEXT(value=self.id)])
        return [Sticker._read(item.value, calls) for item in result.value]

    async def send_sticker(self, sticker: Sticker, thread: int | None = None) -> int:
        """Sends one of the `stickers`. Returns its seq."""
        calls = self._calls
        result = await calls.call("Group.send_sticker", [
            Datum.TEXT(value=self.id),
            _data.origin_of(sticker).datum,
            Datum.ABSENT() if thread is None else Datum.WHOLE(value=thread)
        ])
        return result.value

    async def add_sticker(self, name: str, picture: _data.Source) -> None:
        """Makes a sticker of a picture with at most 1 MiB, and 1,024 pixels on a side."""
        calls = self._calls
        await calls.call("Group.add_sticker", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=name),
            _data.of_source(picture)
        ])

    async def add_emoji(self, name: str, picture: _data.Source) -> None:
        """Makes an emoji of a picture. `:name:` then stands for it in texts and reactions."""
        calls = self._calls
        await calls.call("Group.add_emoji", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=name),
            _data.of_source(picture)
        ])

    async def remove_sticker(self, name: str) -> None:
        """Removes a sticker or an emoji. Messages keep it."""
        calls = self._calls
        await calls.call("Group.remove_sticker", [Datum.TEXT(value=self.id), Datum.TEXT(value=name)])

    async def settings(self) -> GroupSettings:
        """The settings of the group, with its pins."""
        calls = self._calls
        result = await calls.call("Group.settings", [Datum.TEXT(value=self.id)])
        return GroupSettings._read(result.value, calls)

    def watch_settings(self) -> AsyncIterator[GroupSettings]:
        """The settings, and then each later state."""
        calls = self._calls
        return calls.stream("Group.watch_settings", [
            Datum.TEXT(value=self.id)
        ], lambda result: GroupSettings._read(result.value, calls))

    async def rename(self, name: str) -> None:
        """Sets the name of the group."""
        calls = self._calls
        await calls.call("Group.rename", [Datum.TEXT(value=self.id), Datum.TEXT(value=name)])

    async def configure(
        self,
        topic: str | None = None,
        open: bool | None = None,
        member_cap: int | None = None,
        members_pin: bool | None = None,
        callers: Literal["everybody", "admins", "nobody"] | None = None,
        watchable: bool | None = None,
        members_send_values: bool | None = None
    ) -> None:
        """Changes the settings that you pass."""
        calls = self._calls
        await calls.call("Group.configure", [
            Datum.TEXT(value=self.id),
            Datum.ABSENT() if topic is None else Datum.TEXT(value=topic),
            Datum.ABSENT() if open is None else Datum.FLAG(value=open),
            Datum.ABSENT() if member_cap is None else Datum.WHOLE(value=member_cap),
            Datum.ABSENT() if members_pin is None else Datum.FLAG(value=members_pin),
            Datum.ABSENT() if callers is None else Datum.TEXT(value=callers),
            Datum.ABSENT() if watchable is None else Datum.FLAG(value=watchable),
            Datum.ABSENT() if members_send_values is None else Datum.FLAG(value=members_send_values)
        ])

    async def set_announcement(self, text: str, since: GroupSettings | None = None) -> None:
        """Sets the announcement. What others have changed `since` these settings remains."""
        calls = self._calls
        await calls.call("Group.set_announcement", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=text),
            Datum.ABSENT() if since is None else _data.origin_of(since).datum
        ])

    async def set_rules(
        self,
        admins_post: bool = False,
        members_add: bool = False,
        edit_within: float | None = None,
        recall_within: float | None = None
    ) -> None:
        """Replaces all four rules for members. The defaults are those of a new group."""
        calls = self._calls
        await calls.call("Group.set_rules", [
            Datum.TEXT(value=self.id),
            Datum.FLAG(value=admins_post),
            Datum.FLAG(value=members_add),
            Datum.ABSENT() if edit_within is None else _data.of_seconds(edit_within),
            Datum.ABSENT() if recall_within is None else _data.of_seconds(recall_within)
        ])

    async def set_data(self, data: dict[str, Any] | None) -> None:
        """Replaces your application's data of the group, at most 1 KiB, or removes it."""
        calls = self._calls
        await calls.call("Group.set_data", [
            Datum.TEXT(value=self.id),
            Datum.ABSENT() if data is None else _data.of_json(data)
        ])

    async def pin(self, seq: int, on: bool = True) -> None:
        """Pins a message, or removes its pin. A group can have 50."""
        calls = self._calls
        await calls.call("Group.pin", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq), Datum.FLAG(value=on)])

    async def keep_for(self, time: float | None) -> None:
        """Deletes messages of this age, also those that the group has now. None: keeps them."""
        calls = self._calls
        await calls.call("Group.keep_for", [
            Datum.TEXT(value=self.id),
            Datum.ABSENT() if time is None else _data.of_seconds(time)
        ])

    async def keep_messages(self, count: int | None) -> None:
        """Keeps only this many of the newest messages. None: any number."""
        calls = self._calls
        await calls.call("Group.keep_messages", [
            Datum.TEXT(value=self.id),
            Datum.ABSENT() if count is None else Datum.WHOLE(value=count)
        ])

    async def keep_threads_apart(self) -> None:
        """From now on, replies are unread only for the followers of their thread. This cannot be undone."""
        calls = self._calls
        await calls.call("Group.keep_threads_apart", [Datum.TEXT(value=self.id)])

    async def dissolve(self) -> None:
        """Closes the group for good. Members can still read it."""
        calls = self._calls
        await calls.call("Group.dissolve", [Datum.TEXT(value=self.id)])

    async def _mute_for(self, time: float) -> None:
        """Internal: for `mute`."""
        calls = self._calls
        await calls.call("Group.mute_for", [Datum.TEXT(value=self.id), _data.of_seconds(time)])

    async def set_preferences(
        self,
        pinned: bool | None = None,
        hidden: bool | None = None,
        muted: bool | None = None,
        notify: Literal["default", "all", "mentions", "nothing"] | None = None
    ) -> None:
        """Changes those of this user's own settings that you pass. `notify` cannot return to `default`."""
        calls = self._calls
        await calls.call("Group.set_preferences", [
            Datum.TEXT(value=self.id),
            Datum.ABSENT() if pinned is None else Datum.FLAG(value=pinned),
            Datum.ABSENT() if hidden is None else Datum.FLAG(value=hidden),
            Datum.ABSENT() if muted is None else Datum.FLAG(value=muted),
            Datum.ABSENT() if notify is None else Datum.TEXT(value=notify)
        ])

    async def set_nick(self, nick: str) -> None:
        """Changes the nick of this user in this group."""
        calls = self._calls
        await calls.call("Group.set_nick", [Datum.TEXT(value=self.id), Datum.TEXT(value=nick)])

    async def create_webhook(self, name: str) -> str:
        """Creates a URL with which another system posts here. Nobody can read it again. For admins."""
        calls = self._calls
        result = await calls.call("Group.create_webhook", [Datum.TEXT(value=self.id), Datum.TEXT(value=name)])
        return result.value

    async def webhooks(self) -> list[Webhook]:
        """The webhooks of this group. Empty if this user is no admin."""
        calls = self._calls
        result = await calls.call("Group.webhooks", [Datum.TEXT(value=self.id)])
        return [Webhook._read(item.value, calls) for item in result.value]

    async def revoke_webhook(self, webhook: Webhook) -> None:
        """Ends one of the `webhooks`."""
        calls = self._calls
        await calls.call("Group.revoke_webhook", [Datum.TEXT(value=self.id), _data.origin_of(webhook).datum])

    async def commands(self) -> list[SlashCommand]:
        """The commands of the bots that serve this group."""
        calls = self._calls
        result = await calls.call("Group.commands", [Datum.TEXT(value=self.id)])
        return [SlashCommand._read(item.value, calls) for item in result.value]

    async def _member_page(self, after: bytes) -> MemberPage:
        """Internal: for `members`."""
        calls = self._calls
        result = await calls.call("Group.member_page", [Datum.TEXT(value=self.id), Datum.BINARY(value=after)])
        return MemberPage._read(result.value, calls)

    async def find_members(self, prefix: str, limit: int = 20) -> list[Member]:
        """The members whose nick, or a word in it, begins with `prefix`."""
        calls = self._calls
        result = await calls.call("Group.find_members", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=prefix),
            Datum.WHOLE(value=limit)
        ])
        return [Member._read(item.value, calls) for item in result.value]

    async def members_of_role(
        self,
        role: Literal["owner", "admin", "member", "read_only"],
        limit: int = 500
    ) -> list[Member]:
        """The members with a role."""
        calls = self._calls
        result = await calls.call("Group.members_of_role", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=role),
            Datum.WHOLE(value=limit)
        ])
        return [Member._read(item.value, calls) for item in result.value]

    async def own_membership(self) -> Member | None:
        """The nick and the role of this user here."""
        calls = self._calls
        result = await calls.call("Group.own_membership", [Datum.TEXT(value=self.id)])
        return None if isinstance(result, Datum.ABSENT) else Member._read(result.value, calls)

    def watch_presence(self, users: Iterable[str] | None = None) -> AsyncIterator[list[Presence]]:
        """Who is online or typing, and then each later state. Without `users`, this watches all other members of a
        group of up to 200. The list is empty while there is no connection. A client can watch 500 users at
        once."""
        calls = self._calls
        return calls.stream("Group.watch_presence", [
            Datum.TEXT(value=self.id),
            Datum.ABSENT() if users is None else Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(users, "users")])
        ], lambda result: [Presence._read(item.value, calls) for item in result.value])

    async def leave(self) -> None:
        """Leaves the group."""
        calls = self._calls
        await calls.call("Group.leave", [Datum.TEXT(value=self.id)])

    async def add(self, user: str, nick: str = "") -> None:
        """Adds a user. Without a `nick`, the member has the name of that user."""
        calls = self._calls
        await calls.call("Group.add", [Datum.TEXT(value=self.id), Datum.TEXT(value=user), Datum.TEXT(value=nick)])

    async def remove(self, user: str) -> None:
        """Removes a member, who can join again if the group is open."""
        calls = self._calls
        await calls.call("Group.remove", [Datum.TEXT(value=self.id), Datum.TEXT(value=user)])

    async def set_role(self, user: str, role: Literal["owner", "admin", "member", "read_only"]) -> None:
        """Gives a member a role below that of this user. An owner can also hand the group over."""
        calls = self._calls
        await calls.call("Group.set_role", [Datum.TEXT(value=self.id), Datum.TEXT(value=user), Datum.TEXT(value=role)])

    async def mute_member(self, user: str, until: datetime | None) -> None:
        """Keeps a member from posting `until` a time. None: lets the member post again."""
        calls = self._calls
        await calls.call("Group.mute_member", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=user),
            Datum.ABSENT() if until is None else _data.of_time(until)
        ])

    async def ban(self, user: str) -> None:
        """Removes a member, who cannot join again."""
        calls = self._calls
        await calls.call("Group.ban", [Datum.TEXT(value=self.id), Datum.TEXT(value=user)])

    async def unban(self, user: str) -> None:
        """Lifts a ban."""
        calls = self._calls
        await calls.call("Group.unban", [Datum.TEXT(value=self.id), Datum.TEXT(value=user)])

    async def bans(self, limit: int = 500) -> list[BannedUser]:
        """The banned users. For admins."""
        calls = self._calls
        result = await calls.call("Group.bans", [Datum.TEXT(value=self.id), Datum.WHOLE(value=limit)])
        return [BannedUser._read(item.value, calls) for item in result.value]

    async def own_ban(self) -> OwnBan | None:
        """Why this user is banned here. None: the user is not."""
        calls = self._calls
        result = await calls.call("Group.own_ban", [Datum.TEXT(value=self.id)])
        return None if isinstance(result, Datum.ABSENT) else OwnBan._read(result.value, calls)

    async def set_slow_mode(self, between: float) -> None:
        """Sets the least time between two messages of a member, up to six hours. Zero ends it."""
        calls = self._calls
        await calls.call("Group.set_slow_mode", [Datum.TEXT(value=self.id), _data.of_seconds(between)])

    async def tell(self, user: str, text: str) -> None:
        """Shows up to 300 characters to one member, and to nobody else. For admins."""
        calls = self._calls
        await calls.call("Group.tell", [Datum.TEXT(value=self.id), Datum.TEXT(value=user), Datum.TEXT(value=text)])

    async def create_link(
        self,
        uses: int | None = None,
        valid_for: float | None = None,
        approval: bool = False,
        accounts: bool = False,
        guests: bool = False,
        guests_until: datetime | None = None
    ) -> str:
        """A link with which others can `join`, by default for 7 days. With `approval`, admins decide about each
        user. With `accounts` or `guests`, people without an account can create one."""
        calls = self._calls
        result = await calls.call("Group.create_link", [
            Datum.TEXT(value=self.id),
            Datum.ABSENT() if uses is None else Datum.WHOLE(value=uses),
            Datum.ABSENT() if valid_for is None else _data.of_seconds(valid_for),
            Datum.FLAG(value=approval),
            Datum.FLAG(value=accounts),
            Datum.FLAG(value=guests),
            Datum.ABSENT() if guests_until is None else _data.of_time(guests_until)
        ])
        return result.value

    async def invite(self, user: str) -> None:
        """Invites a user, who finds the invitation among the contacts and has 7 days to join."""
        calls = self._calls
        await calls.call("Group.invite", [Datum.TEXT(value=self.id), Datum.TEXT(value=user)])

    async def invitations(self) -> list[Invitation]:
        """The valid links and invitations of this user; for an admin, those of all members."""
        calls = self._calls
        result = await calls.call("Group.invitations", [Datum.TEXT(value=self.id)])
        return [Invitation._read(item.value, calls) for item in result.value]

    async def withdraw(self, invitation: Invitation) -> None:
        """Ends one of the `invitations`."""
        calls = self._calls
        await calls.call("Group.withdraw", [Datum.TEXT(value=self.id), _data.origin_of(invitation).datum])

    async def applicants(self) -> list[Applicant]:
        """The users who have asked to join. Empty if this user is no admin."""
        calls = self._calls
        result = await calls.call("Group.applicants", [Datum.TEXT(value=self.id)])
        return [Applicant._read(item.value, calls) for item in result.value]

    async def answer_applicant(self, user: str, accept: bool) -> None:
        """Lets one of the `applicants` join, or turns the user down."""
        calls = self._calls
        await calls.call("Group.answer_applicant", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=user),
            Datum.FLAG(value=accept)
        ])

    async def report_message(
        self,
        seq: int,
        reason: Literal["spam", "harassment", "hate", "violence", "sexual", "illegal", "other"],
        text: str = "",
        quote: str = "",
        with_context: bool = False
    ) -> None:
        """Reports a message to the moderators, with a `text` of at most 300 characters. Pass what the user saw as
        `quote`, in case that the author has just recalled it. In a direct chat, moderators get the messages
        around it only with `with_context`."""
        calls = self._calls
        await calls.call("Group.report_message", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.TEXT(value=reason),
            Datum.TEXT(value=text),
            Datum.TEXT(value=quote),
            Datum.FLAG(value=with_context)
        ])

    async def report(
        self,
        reason: Literal["spam", "harassment", "hate", "violence", "sexual", "illegal", "other"],
        text: str = ""
    ) -> None:
        """Reports this group to the moderators."""
        calls = self._calls
        await calls.call("Group.report", [Datum.TEXT(value=self.id), Datum.TEXT(value=reason), Datum.TEXT(value=text)])

    async def notes(self) -> list[NoteSummary]:
        """The notes of this group, the last changed one first."""
        calls = self._calls
        result = await calls.call("Group.notes", [Datum.TEXT(value=self.id)])
        return [NoteSummary._read(item.value, calls) for item in result.value]

    async def new_note(self) -> Note:
        """An empty note. The group has it after the first edit and `sync`."""
        calls = self._calls
        result = await calls.call("Group.new_note", [Datum.TEXT(value=self.id)])
        return Note._read(result.value, calls)

    async def note(self, id: int) -> Note:
        """Opens a note."""
        calls = self._calls
        result = await calls.call("Group.note", [Datum.TEXT(value=self.id), Datum.WHOLE(value=id)])
        return Note._read(result.value, calls)

    def watch_note(self, id: int) -> AsyncIterator[str]:
        """The text of a note in the cluster, and then each later one. An editor calls `sync` then."""
        calls = self._calls
        return calls.stream("Group.watch_note", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=id)
        ], lambda result: result.value)

    async def delete_note(self, id: int) -> None:
        """Deletes a note. Its creator and admins can do this."""
        calls = self._calls
        await calls.call("Group.delete_note", [Datum.TEXT(value=self.id), Datum.WHOLE(value=id)])

    async def key_status(self) -> KeyStatus:
        """In an encrypted conversation: whether this device can write, who waits, and what has changed."""
        calls = self._calls
        result = await calls.call("Group.key_status", [Datum.TEXT(value=self.id)])
        return KeyStatus._read(result.value, calls)

    def watch_key_status(self) -> AsyncIterator[KeyStatus]:
        """The same, and then each later state."""
        calls = self._calls
        return calls.stream("Group.watch_key_status", [
            Datum.TEXT(value=self.id)
        ], lambda result: KeyStatus._read(result.value, calls))

    async def let_in(self, users: Iterable[str]) -> None:
        """Lets waiting members read from now on. Ask the user first."""
        calls = self._calls
        await calls.call("Group.let_in", [
            Datum.TEXT(value=self.id),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(users, "users")])
        ])

    async def restart_keys(self) -> None:
        """For admins: makes wholly new keys if the conversation is `stuck`. Nobody loses a message."""
        calls = self._calls
        await calls.call("Group.restart_keys", [Datum.TEXT(value=self.id)])

    async def start_call(self, video: bool = False, ring: Iterable[str] = ()) -> int:
        """Begins a call, and returns its seq. Then join it at once. It rings up to 50 members, or the other one of
        a direct conversation. `already_exists`: join the `running_call`."""
        calls = self._calls
        result = await calls.call("Group.start_call", [
            Datum.TEXT(value=self.id),
            Datum.FLAG(value=video),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(ring, "ring")])
        ])
        return result.value

    async def running_call(self) -> RunningCall | None:
        """The call of this group, with the people in it."""
        calls = self._calls
        result = await calls.call("Group.running_call", [Datum.TEXT(value=self.id)])
        return None if isinstance(result, Datum.ABSENT) else RunningCall._read(result.value, calls)

    async def answer_ring(self, seq: int, accept: bool) -> None:
        """Ends the ring on all devices of this user. Declining ends a direct call. `already_exists`: another
        device was first. `target_not_found`: the call has ended."""
        calls = self._calls
        await calls.call("Group.answer_ring", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.FLAG(value=accept)
        ])

    async def join_call(self, seq: int, offer: str, seat: int | None = None) -> CallSeat:
        """Takes a seat with an offer in SDP, which also accepts the ring. After a broken connection, pass a new
        offer and the id of the `seat`. `target_not_found`: the call has ended."""
        calls = self._calls
        result = await calls.call("Group.join_call", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.TEXT(value=offer),
            Datum.ABSENT() if seat is None else Datum.WHOLE(value=seat)
        ])
        return CallSeat._read(result.value, calls)

    async def leave_call(self, seq: int, seat: int | None = None) -> None:
        """Hangs up. Without the id of a `seat`, gives up a call that this device has not joined yet."""
        calls = self._calls
        await calls.call("Group.leave_call", [
            Datum.TEXT(value=self.id),
            Datum.WHOLE(value=seq),
            Datum.ABSENT() if seat is None else Datum.WHOLE(value=seat)
        ])

    async def wait_for_ring_end(self, seq: int) -> None:
        """Returns when this device should stop ringing for the call of a push: the user has answered on any
        device, also this one, the call has ended, or 45 seconds are over."""
        calls = self._calls
        await calls.call("Group.wait_for_ring_end", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq)])

    async def allow_watching(self) -> None:
        """From now on, this client can also read the group without joining it, if it is watchable. A watcher sends
        only counts."""
        calls = self._calls
        await calls.call("Group.allow_watching", [Datum.TEXT(value=self.id)])

    async def stay_at_end(self, max_messages: int = 200) -> None:
        """From now on, the timeline keeps at most this many messages, from 10 to 5,000. If it falls far behind, it
        continues with the newest."""
        calls = self._calls
        await calls.call("Group.stay_at_end", [Datum.TEXT(value=self.id), Datum.WHOLE(value=max_messages)])

    async def is_watching(self) -> bool:
        """Whether the open group is only watched, because this user is no member."""
        calls = self._calls
        result = await calls.call("Group.is_watching", [Datum.TEXT(value=self.id)])
        return result.value

    def signals(self) -> AsyncIterator[SignalBatch]:
        """The counts and values from now on, at most four times a second. Nobody stores them, and some may be
        lost."""
        calls = self._calls
        return calls.stream("Group.signals", [
            Datum.TEXT(value=self.id)
        ], lambda result: SignalBatch._read(result.value, calls))

    def watch_viewers(self) -> AsyncIterator[int]:
        """The number of sessions that have this group open, and then each later one."""
        calls = self._calls
        return calls.stream("Group.watch_viewers", [Datum.TEXT(value=self.id)], lambda result: result.value)

    async def send_count(self, name: str, count: int = 1) -> None:
        """Adds to a count, such as that of hearts. Call it for each tap: the client sends the sum four times a
        second, each at most 100. While it waits for a connection, this does nothing."""
        calls = self._calls
        await calls.call("Group.send_count", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=name),
            Datum.WHOLE(value=count)
        ])

    async def stream(
        self,
        placeholder: str = "",
        kind: str | None = None,
        data: dict[str, Any] | None = None,
        reply_to: int | None = None,
        thread: int | None = None,
        mentions: Iterable[str] = ()
    ) -> StreamWriter:
        """Sends a message whose text you write piece by piece. `placeholder` shows until the first piece. The
        sender of the message `reply_to` can stop it."""
        calls = self._calls
        result = await calls.call("Group.stream", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=placeholder),
            Datum.ABSENT() if kind is None else Datum.TEXT(value=kind),
            Datum.ABSENT() if data is None else _data.of_json(data),
            Datum.ABSENT() if reply_to is None else Datum.WHOLE(value=reply_to),
            Datum.ABSENT() if thread is None else Datum.WHOLE(value=thread),
            Datum.ITEMS(value=[Datum.TEXT(value=item) for item in _data.items(mentions, "mentions")])
        ])
        return StreamWriter._read(result.value, calls)

    async def send_value(self, name: str, value: str) -> None:
        """Replaces this user's value of a name, with at most 1 KiB. Only the current viewers get it."""
        calls = self._calls
        await calls.call("Group.send_value", [
            Datum.TEXT(value=self.id),
            Datum.TEXT(value=name),
            Datum.TEXT(value=value)
        ])

    async def stop_stream(self, seq: int) -> None:
        """Ends a streamed message with its text so far. For its writer, the user whom it answers, and admins."""
        calls = self._calls
        await calls.call("Group.stop_stream", [Datum.TEXT(value=self.id), Datum.WHOLE(value=seq)])
