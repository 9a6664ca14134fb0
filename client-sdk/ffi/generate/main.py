"""Writes the calls of the library's table into one file for each language."""

import argparse
import importlib
import json
import subprocess
import sys
import tempfile
from pathlib import Path

import kotlin
import python
import swift
from model import Table

SDKS = Path(__file__).resolve().parents[2]
WRITERS = {
    "kotlin/common/Table.kt": kotlin.write,
    "python/folkmoot/_table.py": python.write,
    "swift/Sources/Folkmoot/Table.swift": swift.write,
}


def read_table() -> Table:
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([SDKS.parent / "scripts/bindings.sh", "python", folder], check=True)
        sys.path.append(folder)
        return Table(json.loads(importlib.import_module("folkmoot_ffi").describe_table()))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a file is stale")
    only_checks = parser.parse_args().check
    table = read_table()
    stale = []
    for name, write in WRITERS.items():
        path, content = SDKS / name, "".join(f"{line}\n" for line in write(table)).encode()
        if path.exists() and path.read_bytes() == content:
            continue
        if only_checks:
            stale.append(name)
        else:
            path.write_bytes(content)
    if stale:
        sys.exit(f"These files differ from the table: {', '.join(stale)}. Run `make phones PHONES=generate`.")


if __name__ == "__main__":
    main()
