#!/usr/bin/env bash
# Installs a subcommand of Cargo into the folder of tools, once, and prints its path. It comes from
# conda-forge in seconds where micromamba is, otherwise from its source:
# ensure-cargo-plugin.sh NAME VERSION
set -euo pipefail
cd "$(dirname "$0")/.."
name=$1 version=$2
prefix="$(scripts/tools-dir.sh)/$name-$version"
mkdir -p "$(dirname "$prefix")"
exec 9>"$prefix.lock"
flock 9
if [ ! -x "$prefix/bin/$name" ] && command -v micromamba >/dev/null; then
    micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "$name=$version" >&2 || rm -rf "$prefix"
fi
if [ -x "$prefix/bin/$name" ]; then
    echo "$prefix/bin/$name"
else
    scripts/ensure-tool.sh "$name" "$version"
fi
