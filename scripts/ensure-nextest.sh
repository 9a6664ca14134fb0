#!/usr/bin/env bash
# Prints the folder of cargo-nextest. If it is missing, installs it into the build folder: from
# conda-forge in seconds where micromamba is, otherwise from its source.
set -euo pipefail
cd "$(dirname "$0")/.."
version=0.9.132
prefix="$(scripts/target-dir.sh)/tools/nextest"
if program=$(PATH="$PATH:$prefix/bin:$prefix/../bin" command -v cargo-nextest); then
    dirname "$program"
elif command -v micromamba >/dev/null &&
    micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "cargo-nextest=$version" >&2; then
    echo "$prefix/bin"
else
    program=$(scripts/ensure-tool.sh cargo-nextest "$version")
    dirname "$program"
fi
