"""Converts the arguments and results of the generated calls."""

import json
import os
from collections.abc import Iterable, Iterator
from datetime import datetime, timezone
from typing import IO, Any, NamedTuple, TypeVar

from ._bindings import Datum
from ._error import FolkmootError

Content = bytes | bytearray | memoryview | IO[Any]
Source = str | os.PathLike[str] | Content | tuple[str, Content]
Item = TypeVar("Item")
Record = TypeVar("Record", bound="Kept")


class Origin(NamedTuple):
    calls: Any
    datum: Any


class Kept:
    """A record with a handle to its Rust value. The handle is not a field, so `asdict` and `pickle` work."""

    def _keep(self: Record, originals: list[Any], calls: Any) -> Record:
        for datum in originals:
            vars(self)["_origin"] = Origin(calls, datum)
        return self

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if name != "_origin"}


def origin_of(record: Kept) -> Origin:
    origin: Origin | None = getattr(record, "_origin", None)
    if origin is None:
        raise FolkmootError(
            "invalid",
            "this needs the value as the SDK gave it, not a copy: a message from `incoming`, a file from `upload`",
        )
    return origin


def items(values: Iterable[Item], name: str) -> Iterable[Item]:
    if isinstance(values, str | bytes | os.PathLike) or hasattr(values, "read"):
        raise TypeError(f"`{name}` must be a list, not a single {type(values).__name__}")
    if isinstance(values, tuple) and len(values) == 2 and isinstance(values[0], str):
        if isinstance(values[1], bytes | bytearray | memoryview) or hasattr(values[1], "read"):
            raise TypeError(f"`{name}` must be a list, not a single pair of name and content")
    return values


def pairs(datum: Any) -> Iterator[Any]:
    return (pair.value for pair in datum.value)


def of_seconds(seconds: float) -> Any:
    if not isinstance(seconds, int | float):
        raise TypeError(f"a duration must be a number of seconds, not {seconds!r}")
    if seconds < 0:
        raise ValueError(f"a duration cannot be negative: {seconds}")
    return Datum.WHOLE(value=round(min(seconds * 1000, 2**63)))


def of_time(time: datetime) -> Any:
    if not isinstance(time, datetime):
        raise TypeError(f"a time must be a `datetime`, not {time!r}")
    return of_seconds(max(time.timestamp(), 0))


def to_time(datum: Any) -> datetime:
    return datetime.fromtimestamp(datum.value / 1000, timezone.utc)


def of_path(path: str | os.PathLike[str]) -> Any:
    return Datum.TEXT(value=os.path.abspath(path))


def of_source(source: Source) -> Any:
    if isinstance(source, str | os.PathLike):
        return of_path(source)
    if isinstance(source, tuple) and len(source) == 2:
        name, content = source
    else:
        path, content = getattr(source, "name", None), source
        name = os.path.basename(path) if isinstance(path, str) else "file"
    return Datum.ITEMS(value=[Datum.TEXT(value=name), Datum.BINARY(value=_read(content))])


def _read(content: Any) -> bytes:
    if hasattr(content, "read"):
        file, content = content, content.read()
        if not content and file.seekable() and file.tell() > 0:
            raise ValueError("the file is at its end: call `seek(0)` first")
        if isinstance(content, str):
            return content.encode()
    if not isinstance(content, bytes | bytearray | memoryview):
        raise TypeError(f"a file must be a path, bytes, an open file or (name, bytes), not {type(content).__name__}")
    return bytes(content)


def of_json(data: dict[str, Any]) -> Any:
    return Datum.TEXT(value=json.dumps(data, ensure_ascii=False, separators=(",", ":")))


def to_json(datum: Any) -> Any:
    return json.loads(datum.value)
