"""Writes the table as Kotlin. `Data.kt` has the functions that it uses."""

from collections.abc import Iterator

from model import HEADER, Call, Field, Form, Forms, Named, Table, camel, doc_lines, indented, listed

# Numbers are signed, because Java cannot use the others.
LONG = Form("Long", "Datum.Whole(<value>.toULong())", "<value>.asLong()")
TEXT = Form("String", "Datum.Text(<value>)", "<value>.asText()")
PATH = Form("File", "Datum.Text(<value>.absolutePath)")
FORMS = Forms(
    {
        "nothing": Form("Unit"),
        "flag": Form("Boolean", "Datum.Flag(<value>)", "(<value> as Datum.Flag).value"),
        "int": Form("Int", LONG.write, "<value>.asLong().toInt()"),
        "long": LONG,
        "count": LONG,
        "real": Form("Double", "Datum.Real(<value>)", "(<value> as Datum.Real).value"),
        "text": TEXT,
        "json": TEXT,
        "bytes": Form("ByteArray", "Datum.Binary(<value>)", "(<value> as Datum.Binary).value"),
        "time": Form("Instant", "datumOf(<value>)", "Instant.ofEpochMilli(<value>.asLong())"),
        "duration": Form("Duration", "datumOf(<value>)", "<value>.asLong().milliseconds"),
        "path": PATH,
        "source": PATH,
        "group": Form("Group", read="Group(calls, <value>.asText())"),
        "record": Form("<name>", "<value>.origin.required().datum", "read<name>(<value>.asItems(), calls)"),
        "optional": Form(
            "<inner>?", "<value>?.let { <inner> } ?: Datum.Absent", "<value>.unlessAbsent()?.let { <inner> }"
        ),
        "list": Form("List<<inner>>", "Datum.Items(<value>.map { <inner> })", "<value>.asItems().map { <inner> }"),
        "map": Form("Map<String, <inner>>", read="<value>.asMap { <inner> }"),
        "stream": Form("Flow<<inner>>"),
    },
    item="it",
)
DEFAULTS = {"None": "null", "[]": "emptyList()"}
IMPORTS = """package org.folkmoot

import java.io.File
import java.time.Instant
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.map
import org.folkmoot.bindings.Datum
"""


def write(table: Table) -> Iterator[str]:
    yield f"// {HEADER}"
    yield IMPORTS
    yield "/** Most calls of [Folkmoot]. */"
    yield "abstract class FolkmootCalls internal constructor(internal val calls: Calls) {"
    yield from indented(methods(table, "Folkmoot", [], []))
    yield from ["}", "", "/** Most calls of [Group]. */"]
    yield "abstract class GroupCalls internal constructor(private val calls: Calls, val id: String) {"
    yield from indented(methods(table, "Group", [], ["Datum.Text(this.id)"]))
    yield "}"
    for record in table.records:
        yield ""
        yield from data_class(table, record)


def comment(table: Table, doc: str) -> list[str]:
    lines = doc_lines(table.in_camel_case(doc), "null")
    if len(lines) > 1:
        return ["/**", *(f" * {line}" for line in lines), " */"]
    return [f"/** {line} */" for line in lines]


def declared(field: Field) -> str:
    default = field.default and f" = {DEFAULTS.get(field.default, field.default)}"
    return f"{camel(field.name)}: {FORMS.name(field.type)}{default}"


def visibility(named: Named) -> str:
    return "internal " if named.is_internal else ""


def data_class(table: Table, record: Named) -> Iterator[str]:
    yield from comment(table, record.doc)
    # Java knows no defaults: its programs keep the constructor from before a field was added.
    overloads = " @JvmOverloads constructor" if any(field.default for field in record.fields) else ""
    yield f"{visibility(record)}data class {record.name}{overloads}("
    for field in record.fields:
        yield from indented([*comment(table, f"{field.words} {field.doc}"), f"val {declared(field)},"])
    values = [FORMS.read(field.type, f"fields[{at}]") for at, field in enumerate(record.fields)]
    end = ")"
    if record.name in table.kept:
        yield from [") {", "    @Transient internal var origin: Origin? = null"]
        yield from indented(methods(table, record.name, ["val (calls, original) = origin.required()"], ["original"]))
        yield "}"
        end = f").apply {{ origin = fields.getOrNull({len(values)})?.let {{ Origin(calls, it) }} }}"
    else:
        yield ")"
    yield ""
    yield from listed(f"private fun read{record.name}(fields: List<Datum>, calls: Calls) = {record.name}(", values, end)


def methods(table: Table, owner: str, first_lines: list[str], first_arguments: list[str]) -> Iterator[str]:
    for call in table.calls_of(owner):
        start = f"{visibility(call)}{'' if call.is_stream else 'suspend '}fun {camel(call.name)}("
        yield from ["", *comment(table, call.doc_with_words)]
        yield from listed(start, list(map(declared, call.fields)), f"): {FORMS.name(call.result)} {{")
        yield from indented([*first_lines, *method_body(call, first_arguments)])
        yield "}"


def method_body(call: Call, first_arguments: list[str]) -> list[str]:
    arguments = [f'"{call.owner}.{call.name}"', *first_arguments]
    arguments += [FORMS.write(field.type, camel(field.name)) for field in call.fields]
    if call.is_stream:
        return listed("return calls.stream(", arguments, f").map {{ {FORMS.read(call.result.inner, 'it')} }}")
    if call.result.kind == "nothing":
        return listed("calls.call(", arguments, ")")
    return [*listed("val result = calls.call(", arguments, ")"), f"return {FORMS.read(call.result, 'result')}"]
