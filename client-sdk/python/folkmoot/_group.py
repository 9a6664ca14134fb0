"""One group of the user."""
import os
from collections.abc import AsyncIterator

from ._calls import Calls
from ._incoming import OnGap, Start, log_gap, messages_of
from ._table import GroupCalls, Member, Message
from ._values import Timeline


class Group(GroupCalls):
    """A group. Get one from `Folkmoot.group`."""

    def __init__(self, calls: Calls, id: str):
        self._calls = calls
        self.id = id

    def __repr__(self) -> str:
        return f"Group({self.id!r})"

    def incoming(self, *, start: Start = "joined", on_gap: OnGap = log_gap) -> AsyncIterator[Message]:
        """Like `Folkmoot.incoming`, for this group alone. Fails when the user loses the group."""
        return messages_of(self._deliveries(start), on_gap)

    def timeline(self) -> AsyncIterator[Timeline]:
        """The newest 50 messages as users see them, and then each later state. A slow loop skips states."""
        known = {}

        def update(change):
            nonlocal known
            known.update((message.seq, message) for message in change.changed)
            known = {seq: known[seq] for seq in change.seqs}
            return Timeline(tuple(known.values()), change.unsent, change.has_older, change.notices)

        return (update(change) async for change in self._timeline_changes())

    async def download(self, file: str, path: str | os.PathLike[str]) -> None:
        """Saves a file of this group: the `id` or `thumbnail` of an `Attachment`, or the group's picture."""
        await self._save_file(file, path)

    async def mute(self, seconds: float) -> None:
        """Turns this user's notifications off for a time. 0 turns them on again."""
        await self._mute_for(seconds)

    async def members(self) -> AsyncIterator[Member]:
        """The members, ordered by nick."""
        after = b""
        while True:
            page = await self._member_page(after)
            for member in page.members:
                yield member
            if not (after := page.next):
                return
