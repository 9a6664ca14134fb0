#!/usr/bin/env bash
# Installs Python packages into the folder of tools, once, and prints where their programs are:
# ensure-python.sh NAME PACKAGE==VERSION…
set -euo pipefail
name=$1
shift
tools="$("$(dirname "$0")/tools-dir.sh")/$name"
mkdir -p "$tools"
exec 9>"$tools/lock"
flock 9
if [ "$(cat "$tools/installed" 2>/dev/null)" != "$*" ]; then
    echo "==> Installing $* into $tools" >&2
    "$(dirname "$0")/ensure-deps.sh" python >&2
    python3 -m venv "$tools/venv"
    # Python compiles the few modules that are used when it first loads them.
    "$tools/venv/bin/pip" install --quiet --no-compile --disable-pip-version-check "$@" >&2
    echo "$*" >"$tools/installed"
fi
echo "$tools/venv/bin"
