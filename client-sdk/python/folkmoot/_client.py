"""The client of one user."""
import asyncio
import base64
import inspect
import json
import logging
import os
from collections.abc import AsyncIterator, Awaitable, Callable
from pathlib import Path

from ._bindings import Settings, Topic
from ._calls import Calls
from ._error import FolkmootError, to_error
from ._group import Group
from ._incoming import OnGap, Start, log_gap, messages_of
from ._table import Conversation, FolkmootCalls, Message
from ._values import Refusal, State, to_state

log = logging.getLogger("folkmoot")


def _subject(token):
    try:
        return str(json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))["sub"])
    except (IndexError, KeyError, TypeError, ValueError):
        raise FolkmootError("token_malformed", "the token is not a JWT with the claim `sub`") from None


def _default_folder():
    return Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state") / "folkmoot"


class Folkmoot(FolkmootCalls):
    """The client of one user. Use it with `async with`; it connects in the background.

    cluster: a name that leads to any node, with the port if it is not 7443.
    token: a JWT, or a function that returns a new one for each session. It may be `async`.
    user: selects the local store. The default is the `sub` of the token; a function needs it.
    folder: has the local stores. The default is `~/.local/state/folkmoot`.
    trust_fingerprint, trust_ca: the only certificate, or the authorities (PEM), to trust.
    keep_alive: the seconds between two signs of life of an idle session, from 1 to 30.
    encryption: turns encrypted conversations on, and names this device for the user's other ones.
    store_key: 32 random bytes that encrypt the local store with its keys. Pass the same from its first day on.
    """

    def __init__(
        self,
        cluster: str,
        *,
        token: str | Callable[[], str | Awaitable[str]],
        user: str | None = None,
        folder: str | os.PathLike[str] | None = None,
        trust_fingerprint: str | None = None,
        trust_ca: str | None = None,
        keep_alive: float | None = None,
        encryption: str | None = None,
        store_key: bytes | None = None,
    ):
        is_fixed = isinstance(token, str)
        if not is_fixed and not callable(token):
            raise TypeError("`token` must be a string, or a function that returns one")
        if user is None and not is_fixed:
            raise TypeError("with a function as `token`, also pass `user`: any name for this user's local store")
        self._token = token
        self._settings = Settings(
            cluster=cluster,
            user=_subject(token) if user is None else user,
            folder=os.path.abspath(folder or _default_folder()),
            token=token.strip() if is_fixed else None,
            trust_fingerprint=trust_fingerprint,
            trust_ca=trust_ca,
            keep_alive_ms=None if keep_alive is None else round(keep_alive * 1000),
            is_in_front=True,
            layer="python",
            encryption=encryption,
            store_key=store_key,
        )
        self._open_calls = None

    async def __aenter__(self) -> "Folkmoot":
        if self._open_calls:
            raise RuntimeError("a client can be opened only once: create another one")
        self._open_calls = Calls(self._settings, self._get_token, self.group)
        # The event loop keeps only weak references to its tasks.
        self._loggers = [asyncio.create_task(self._log_states()), asyncio.create_task(self._log_refusals())]
        return self

    async def __aexit__(self, *_) -> None:
        await self.close()

    async def close(self, *, erase: bool = False) -> None:
        """Sends what waits, for up to 10 seconds, and ends the client.

        Unsent messages stay in the local store for the next client, unless `erase` deletes it.
        With encryption, `erase` fails and changes nothing unless `is_recovery_key_unsaved` answers false.
        """
        if erase and self._settings.encryption is not None and await self.is_recovery_key_unsaved():
            raise FolkmootError("forbidden", "the recovery key is not marked as saved, so nothing was deleted")
        await self._calls.close(erase)

    def incoming(self, *, start: Start = "joined", on_gap: OnGap = log_gap) -> AsyncIterator[Message]:
        """For bots: each message of other senders, from all groups, in each group's order, as it was first sent.

        A message counts as finished when the loop asks for the next one. The next loop continues
        after the last finished message, also in a new process. In a group without a position, it
        begins where this user `joined`, after the messages that exist `now`, or with the whole
        `history`. `on_gap` learns where it could not continue; it may be `async`. A streamed message
        comes with its text whenever it is finished, stopped or interrupted.
        """
        return messages_of(self._deliveries(start), on_gap)

    def states(self) -> AsyncIterator[State]:
        """The current state of the client, and then each later one."""
        return self._calls.read(Topic.STATUS(), lambda answer: to_state(answer.row))

    def conversations(self) -> AsyncIterator[list[Conversation]]:
        """The user's conversations, and then each later list: pinned ones first, then by their newest message."""
        known = {}

        def update(change):
            nonlocal known
            known.update((row.group, row) for row in change.changed)
            known = {group: known[group] for group in change.groups}
            return list(known.values())

        return (update(change) async for change in self._conversation_changes())

    def refusals(self) -> AsyncIterator[Refusal]:
        """The stored messages that the cluster refuses from now on."""
        return self._calls.read(
            Topic.REFUSALS(), lambda answer: Refusal(answer.row.group, answer.row.text, to_error(answer.row.failure))
        )

    def group(self, id: str) -> Group:
        """The group with this id. This sends no request."""
        return Group(self._calls, id)

    async def download_picture(self, user: str, picture: str, path: str | os.PathLike[str]) -> None:
        """Saves the `picture` of a `Person`."""
        await self._save_picture(user, picture, path)

    def set_in_front(self, is_in_front: bool) -> None:
        """In the background, the client has a session only while a call needs one."""
        self._calls.bridge.set_in_front(is_in_front)

    @property
    def _calls(self) -> Calls:
        if self._open_calls is None:
            raise RuntimeError("open the client first: `async with Folkmoot(...) as chat:`")
        return self._open_calls

    async def _get_token(self):
        # A function that blocks must not stop the event loop.
        token = await asyncio.to_thread(self._token)
        return await token if inspect.isawaitable(token) else token

    async def _log_states(self):
        last_problem = None
        async for state in self.states():
            problem = str(state.error or state.store_problem or "")
            if problem and problem != last_problem:
                log.warning("the client is %s: %s", state.phase, problem)
            last_problem = problem

    async def _log_refusals(self):
        async for refusal in self.refusals():
            log.warning("the cluster refused a message for the group %s: %s", refusal.group, refusal.error)
