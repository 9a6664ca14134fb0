#!/usr/bin/env bash
# Installs a program of the Rust registry into the folder of tools, once, and prints its path:
# ensure-tool.sh NAME VERSION [FLAG OF cargo install…]
# PROGRAM names the program if it differs from its crate.
# Compiling a tool takes some minutes, without the optimisations of its releases.
set -euo pipefail
name=$1 version=$2
shift 2
program=${PROGRAM:-$name}
tools="$("$(dirname "$0")/tools-dir.sh")"
mkdir -p "$tools"
exec 9>"$tools/lock"
# macOS has no flock.
if command -v flock >/dev/null; then flock 9; fi
if ! "$tools/bin/$program" --version 2>/dev/null | grep -qF "$version"; then
    echo "==> Installing $name $version into $tools: some minutes on two cores" >&2
    export CARGO_PROFILE_RELEASE_LTO=off CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16
    export CARGO_PROFILE_RELEASE_OPT_LEVEL=1 CARGO_PROFILE_RELEASE_DEBUG=0
    # From another folder, so that the compiler flags of this repository do not apply.
    cd /
    CARGO_TARGET_DIR="$tools/build" cargo install --quiet --locked --force --root "$tools" --version "$version" "$@" "$name" >&2
    rm -rf "$tools/build"
fi
echo "$tools/bin/$program"
