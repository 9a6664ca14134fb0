"""Writes the table as Swift. `Data.swift` has the functions that it uses."""

from collections.abc import Iterator

from model import HEADER, Call, Field, Form, Forms, Named, Table, camel, doc_lines, indented, listed

# The library refuses what a negative number becomes.
INT = Form("Int", "Datum.whole(value: UInt64(truncatingIfNeeded: <value>))", "Int(clamping: <value>.asWhole())")
TEXT = Form("String", "Datum.text(value: <value>)", "<value>.asText()")
PATH = Form("URL", "Datum.text(value: <value>.path)")
FORMS = Forms(
    {
        "flag": Form("Bool", "Datum.flag(value: <value>)", "<value>.asFlag()"),
        "int": INT,
        "long": Form("UInt64", "Datum.whole(value: <value>)", "<value>.asWhole()"),
        "count": INT,
        "real": Form("Double", "Datum.real(value: <value>)"),
        "text": TEXT,
        "json": TEXT,
        "bytes": Form("Data", "Datum.binary(value: <value>)", "<value>.asData()"),
        "time": Form(
            "Date", "Datum(seconds: <value>.timeIntervalSince1970)", "Date(timeIntervalSince1970: <value>.asSeconds())"
        ),
        "duration": Form("TimeInterval", "Datum(seconds: <value>)", "<value>.asSeconds()"),
        "path": PATH,
        "source": PATH,
        "group": Form("Folkmoot.Group", read="Folkmoot.Group(id: <value>.asText(), calls: calls)"),
        "record": Form("Folkmoot.<name>", "Datum(origin: <value>.origin)", "Folkmoot.<name>(<value>.asItems(), calls)"),
        "optional": Form("<inner>?", "Datum(optional: <value>) { <inner> }", "<value>.asOptional { try <inner> }"),
        "list": Form("[<inner>]", "Datum(list: <value>) { <inner> }", "<value>.asItems().map { try <inner> }"),
        "map": Form("[String: <inner>]", read="<value>.asMap { try <inner> }"),
        "stream": Form("AsyncThrowingStream<<inner>, Error>"),
    },
    item="$0",
)


def write(table: Table) -> Iterator[str]:
    yield from [f"// {HEADER}", "import FolkmootBindings", "import Foundation", "", "extension Folkmoot {"]
    yield from indented(methods(table, "Folkmoot", [], []))
    for record in table.records:
        yield ""
        yield from indented(comment(table, record.doc))
        yield f"    {visibility(record)}struct {record.name}: Equatable, Sendable {{"
        yield from indented(indented(record_body(table, record)))
        yield "    }"
    yield from ["}", "", "extension Folkmoot.Group {"]
    yield from indented(methods(table, "Group", [], ["Datum.text(value: self.id)"]))
    yield "}"


def comment(table: Table, doc: str) -> list[str]:
    return [f"/// {line}" for line in doc_lines(table.in_camel_case(doc), "nil")]


def visibility(named: Named) -> str:
    return "" if named.is_internal else "public "


def record_body(table: Table, record: Named) -> Iterator[str]:
    is_kept = record.name in table.kept
    for field in record.fields:
        yield from comment(table, f"{field.words} {field.doc}")
        yield f"{visibility(record)}let {camel(field.name)}: {FORMS.name(field.type)}"
    if is_kept:
        yield "let origin: Origin?"
    yield from ["", "init(_ fields: [Datum], _ calls: Calls) throws {"]
    yield f"    guard fields.count >= {len(record.fields)} else {{ throw FolkmootError.wrongAnswer }}"
    for at, field in enumerate(record.fields):
        yield f"    {camel(field.name)} = try {FORMS.read(field.type, f'fields[{at}]')}"
    if is_kept:
        yield f"    origin = fields.dropFirst({len(record.fields)}).first.map {{ Origin(calls: calls, datum: $0) }}"
    yield "}"
    yield from methods(table, record.name, ["let calls = try Origin.required(origin).calls"], ["Datum(origin: origin)"])


def parameter(position: int, field: Field) -> str:
    name = camel(field.name)
    label = field.swift_label or ("_" if position == 0 and not field.default else name)
    default = field.default and f" = {'nil' if field.default == 'None' else field.default}"
    return f"{name if label == name else f'{label} {name}'}: {FORMS.name(field.type)}{default}"


def methods(table: Table, owner: str, first_lines: list[str], first_arguments: list[str]) -> Iterator[str]:
    for call in table.calls_of(owner):
        result = "" if call.result.kind == "nothing" else f" -> {FORMS.name(call.result)}"
        yield from ["", *comment(table, call.doc_with_words)]
        if result and not call.is_stream:
            yield "@discardableResult"
        parameters = [parameter(position, field) for position, field in enumerate(call.fields)]
        end = f"){'' if call.is_stream else ' async throws'}{result} {{"
        yield from listed(f"{visibility(call)}func {camel(call.name)}(", parameters, end)
        yield from indented([*first_lines, *method_body(call, first_arguments)])
        yield "}"


def method_body(call: Call, first_arguments: list[str]) -> list[str]:
    arguments = first_arguments + [FORMS.write(field.type, camel(field.name)) for field in call.fields]
    request = f'("{call.owner}.{call.name}", ['
    if call.is_stream:
        read = FORMS.read(call.result.inner, "result")
        return listed(f"return calls.stream{request}", arguments, f"]) {{ result, calls in try {read} }}")
    if call.result.kind == "nothing":
        return listed(f"_ = try await calls.call{request}", arguments, "])")
    lines = listed(f"let result = try await calls.call{request}", arguments, "])")
    return [*lines, f"return try {FORMS.read(call.result, 'result')}"]
