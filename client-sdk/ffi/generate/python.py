"""Writes the table as Python. `_data.py` has the functions that it uses."""

from collections.abc import Iterator

from model import HEADER, Call, Field, Form, Forms, Named, Table, doc_lines, indented, listed

NUMBER = Form("int", "Datum.WHOLE(value=<value>)", "<value>.value")
RESULTS = Forms(
    {
        "nothing": Form("None"),
        "flag": Form("bool", "Datum.FLAG(value=<value>)", "<value>.value"),
        "int": NUMBER,
        "long": NUMBER,
        "count": NUMBER,
        "real": Form("float", "Datum.REAL(value=<value>)", "<value>.value"),
        "text": Form("str", "Datum.TEXT(value=<value>)", "<value>.value"),
        "word": Form("Literal[<name>]", "Datum.TEXT(value=<value>)", "<value>.value"),
        "bytes": Form("bytes", "Datum.BINARY(value=<value>)", "<value>.value"),
        "time": Form("datetime", "_data.of_time(<value>)", "_data.to_time(<value>)"),
        "duration": Form("float", "_data.of_seconds(<value>)", "<value>.value / 1000"),
        "path": Form("str | PathLike[str]", "_data.of_path(<value>)"),
        "source": Form("_data.Source", "_data.of_source(<value>)"),
        "json": Form("dict[str, Any]", "_data.of_json(<value>)", "_data.to_json(<value>)"),
        "group": Form("Group", read="calls.group(<value>.value)"),
        "record": Form("<name>", "_data.origin_of(<value>).datum", "<name>._read(<value>.value, calls)"),
        "optional": Form(
            "<inner> | None",
            "Datum.ABSENT() if <value> is None else <same>",
            "None if isinstance(<value>, Datum.ABSENT) else <same>",
        ),
        "list": Form(
            "list[<inner>]",
            'Datum.ITEMS(value=[<inner> for item in _data.items(<value>, "<value>")])',
            "[<inner> for item in <value>.value]",
        ),
        "map": Form("dict[str, <inner>]", read="{key.value: <inner> for key, item in _data.pairs(<value>)}"),
        "stream": Form("AsyncIterator[<inner>]"),
    },
    item="item",
)
PARAMETERS = RESULTS.but("list", name="Iterable[<inner>]")
FIELDS = RESULTS.but("list", name="tuple[<inner>, ...]", read="tuple(<inner> for item in <value>.value)")
DEFAULTS = {"true": "True", "false": "False", "[]": "()"}
IMPORTS = """from __future__ import annotations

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
"""


def write(table: Table) -> Iterator[str]:
    yield f'"""{HEADER}"""'
    yield IMPORTS
    yield from listed("__all__ = [", [f'"{record.name}"' for record in table.records if not record.is_internal], "]")
    for record in table.records:
        base = "(_data.Kept)" if record.name in table.kept else ""
        yield from ["", "", "@dataclass(frozen=True)", f"class {record.name}{base}:"]
        yield from indented(record_body(table, record))
    yield from ["", "", "class FolkmootCalls:", "    _calls: Calls"]
    yield from indented(methods(table, "Folkmoot", "self._calls", []))
    yield from ["", "", "class GroupCalls:", "    _calls: Calls", "    id: str"]
    yield from indented(methods(table, "Group", "self._calls", ["Datum.TEXT(value=self.id)"]))


def docstring(doc: str) -> list[str]:
    text = "\n".join(doc_lines(doc, "None"))
    return f'"""{text}"""'.splitlines() if text else []


def declared(field: Field, forms: Forms) -> str:
    default = field.default and f" = {DEFAULTS.get(field.default, field.default)}"
    return f"{field.name}: {forms.name(field.type)}{default}"


def record_body(table: Table, record: Named) -> Iterator[str]:
    yield from docstring(record.doc)
    for field in record.fields:
        yield declared(field, FIELDS)
        yield from docstring(field.doc)
    yield from methods(table, record.name, "_data.origin_of(self).calls", ["_data.origin_of(self).datum"])
    yield from ["", "@staticmethod", f"def _read(fields: list[Any], calls: Calls) -> {record.name}:"]
    values = [FIELDS.read(field.type, f"fields[{at}]") for at, field in enumerate(record.fields)]
    end = f")._keep(fields[{len(values)}:], calls)" if record.name in table.kept else ")"
    yield from indented(listed(f"return {record.name}(", values, end))


def methods(table: Table, owner: str, calls: str, first_arguments: list[str]) -> Iterator[str]:
    for call in table.calls_of(owner):
        start = f"{'' if call.is_stream else 'async '}def {'_' if call.is_internal else ''}{call.name}("
        parameters = ["self", *(declared(field, PARAMETERS) for field in call.fields)]
        yield ""
        yield from listed(start, parameters, f") -> {RESULTS.name(call.result)}:")
        yield from indented(method_body(call, calls, first_arguments))


def method_body(call: Call, calls: str, first_arguments: list[str]) -> Iterator[str]:
    yield from docstring(call.doc)
    yield f"calls = {calls}"
    arguments = first_arguments + [PARAMETERS.write(field.type, field.name) for field in call.fields]
    request = f'("{call.owner}.{call.name}", ['
    if call.is_stream:
        read = RESULTS.read(call.result.inner, "result")
        yield from listed(f"return calls.stream{request}", arguments, f"], lambda result: {read})")
    elif call.result.kind == "nothing":
        yield from listed(f"await calls.call{request}", arguments, "])")
    else:
        yield from listed(f"result = await calls.call{request}", arguments, "])")
        yield f"return {RESULTS.read(call.result, 'result')}"
