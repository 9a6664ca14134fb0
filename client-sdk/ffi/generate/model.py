"""The table as the library describes it, and what the writers share."""

import re
import textwrap
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Any

HEADER = "Generated from client-sdk/ffi/src/table/ by `make phones PHONES=generate`. Do not edit."
WIDTH = 120


@dataclass(frozen=True)
class Type:
    kind: str
    name: str = ""
    words: tuple[str, ...] = ()
    of: "Type | None" = None

    @property
    def inner(self) -> "Type":
        assert self.of, f"{self.kind} contains no other type"
        return self.of


@dataclass(frozen=True)
class Field:
    """A field of a record, or a parameter."""

    name: str
    doc: str
    type: Type
    default: str
    swift_label: str

    @property
    def words(self) -> str:
        """For the languages whose types do not list them."""
        words = (self.type.of or self.type).words
        return f"`{self.name}` is one of {', '.join(f'`{word}`' for word in words)}." if words else ""


@dataclass(frozen=True)
class Named:
    name: str
    doc: str
    fields: tuple[Field, ...]

    @property
    def is_internal(self) -> bool:
        return self.doc.startswith("Internal")


@dataclass(frozen=True)
class Call(Named):
    owner: str
    result: Type

    @property
    def is_stream(self) -> bool:
        return self.result.kind == "stream"

    @property
    def doc_with_words(self) -> str:
        return " ".join([self.doc, *(field.words for field in self.fields if field.words)])


class Table:
    def __init__(self, lines: list[dict[str, Any]]):
        self._records: dict[str, Named] = {}
        # The records that have their original in the library.
        self.kept: set[str] = set()
        self._calls: dict[tuple[str, str], Call] = {}
        for line in lines:
            parameters, result = self._fields(line["parameters"]), self._type(line["result"])
            call = Call(line["name"], line["doc"].strip(), parameters, line["owner"], result)
            if self._calls.setdefault((call.owner, call.name), call) is not call:
                raise ValueError(f"two lines have the name {call.owner}.{call.name}")

    @property
    def records(self) -> list[Named]:
        return [self._records[name] for name in sorted(self._records)]

    def calls_of(self, owner: str) -> list[Call]:
        return [call for call in self._calls.values() if call.owner == owner]

    def in_camel_case(self, doc: str) -> str:
        """Changes the names of calls and fields in a comment, but no values such as `read_only`."""
        named = [*self._calls.values(), *self._records.values()]
        names = {one.name for one in named} | {field.name for one in named for field in one.fields}
        return re.sub(r"`(\w+)`", lambda found: f"`{camel(found[1])}`" if found[1] in names else found[0], doc)

    def _fields(self, fields: list[dict[str, Any]]) -> tuple[Field, ...]:
        return tuple(
            Field(
                field["name"], field["doc"].strip(), self._type(field["type"]), field["default"], field["swift_label"]
            )
            for field in fields
        )

    def _type(self, described: dict[str, Any]) -> Type:
        kind = described["kind"]
        if kind == "record":
            record = Named(described["name"], described["doc"].strip(), self._fields(described["fields"]))
            if self._records.setdefault(record.name, record) != record:
                raise ValueError(f"two records have the name {record.name}")
            return Type(kind, record.name)
        if kind == "kept":
            inner = self._type(described["of"])
            self.kept.add(inner.name)
            return inner
        of = self._type(described["of"]) if "of" in described else None
        return Type(kind, words=tuple(described.get("words", ())), of=of)


@dataclass(frozen=True)
class Form:
    """How a language names, writes and reads a kind of type.

    `<value>` stands for the expression, `<name>` for the name of a record, and `<inner>` for the same form of
    the contained type, with the expression `Forms.item`. `<same>` is that form with the expression `<value>`.
    """

    name: str
    write: str = ""
    read: str = ""


@dataclass(frozen=True)
class Forms:
    by_kind: dict[str, Form]
    item: str

    def name(self, type: Type) -> str:
        return self._fill("name", type, "")

    def write(self, type: Type, value: str) -> str:
        return self._fill("write", type, value)

    def read(self, type: Type, value: str) -> str:
        return self._fill("read", type, value)

    def but(self, kind: str, **changes: str) -> "Forms":
        return Forms({**self.by_kind, kind: replace(self.by_kind[kind], **changes)}, self.item)

    def _fill(self, purpose: str, type: Type, value: str) -> str:
        form = self.by_kind["word" if type.words and "word" in self.by_kind else type.kind]
        text: str = getattr(form, purpose)
        if not text:
            raise ValueError(f"the generator cannot {purpose} the type {type.kind}: add that form")
        if type.of:
            text = text.replace("<inner>", self._fill(purpose, type.of, self.item))
            text = text.replace("<same>", self._fill(purpose, type.of, value))
        name = type.name or ", ".join(f'"{word}"' for word in type.words)
        return text.replace("<value>", value).replace("<name>", name)


def camel(name: str) -> str:
    return re.sub(r"_(\w)", lambda found: found[1].upper(), name)


def doc_lines(doc: str, absent: str) -> list[str]:
    """Breaks a comment into lines, with the language's word for an absent value."""
    doc = doc.strip().replace("Absent", absent.capitalize()).replace("absent", absent)
    return textwrap.wrap(doc, WIDTH - 16)


def indented(lines: Iterable[str]) -> Iterator[str]:
    return (line and f"    {line}" for line in lines)


def listed(before: str, items: list[str], after: str) -> list[str]:
    """Items with commas: in one line if they fit, or else each in its own."""
    line = f"{before}{', '.join(items)}{after}"
    if len(line) <= WIDTH - 8 or not items:
        return [line]
    return [before, *indented(",\n".join(items).splitlines()), after]
