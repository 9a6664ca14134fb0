"""The values that are not in the generated table."""
from dataclasses import dataclass
from typing import Literal

from ._error import FolkmootError, to_error
from ._table import Message, Notice, Unsent


@dataclass(frozen=True)
class State:
    """What the client is doing. `error` says why it is waiting or was refused."""

    phase: Literal["connecting", "online", "waiting", "paused", "refused"]
    error: FolkmootError | None
    user: str | None
    store_problem: str | None


@dataclass(frozen=True)
class Timeline:
    """The newest messages of a group, the oldest one first."""

    messages: tuple[Message, ...]
    unsent: tuple[Unsent, ...]
    has_older: bool
    notices: tuple[Notice, ...] = ()


@dataclass(frozen=True)
class Refusal:
    """The cluster has refused a stored message. One from an earlier run has no `text`."""

    group: str
    text: str | None
    error: FolkmootError


def to_state(row) -> State:
    return State(row.phase.name.lower(), row.failure and to_error(row.failure), row.user, row.store_problem)
