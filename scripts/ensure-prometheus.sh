#!/usr/bin/env bash
# Unpacks Debian's Prometheus into the folder of tools, once, and prints the folder with its programs.
set -euo pipefail
cd "$(dirname "$0")/.."
if program=$(command -v prometheus); then
    exec dirname "$program"
fi
tools="$(scripts/tools-dir.sh)/monitoring"
mkdir -p "$tools"
exec 9>"$tools/lock"
flock 9
[ -x "$tools/usr/bin/prometheus" ] || scripts/ensure-deps.sh unpack "$tools" prometheus >&2
# Debian 13 has moved this program into a package of its own.
[ -x "$tools/usr/bin/promtool" ] || scripts/ensure-deps.sh unpack "$tools" promtool >&2
echo "$tools/usr/bin"
