#!/usr/bin/env bash
# Unpacks Debian's nginx into the folder of tools, once, and prints the path of the program.
set -euo pipefail
cd "$(dirname "$0")/.."
PATH="$PATH:/usr/sbin"
if command -v nginx; then
    exit
fi
tools="$(scripts/tools-dir.sh)/nginx"
mkdir -p "$tools"
exec 9>"$tools/lock"
flock 9
[ -x "$tools/usr/sbin/nginx" ] || scripts/ensure-deps.sh unpack "$tools" nginx >&2
echo "$tools/usr/sbin/nginx"
