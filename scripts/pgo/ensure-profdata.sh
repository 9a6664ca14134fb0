#!/usr/bin/env bash
# Prints the path of an llvm-profdata that has the LLVM version of rustc.
# Unless rustup has it, installs it from conda-forge into the folder of tools, once.
set -euo pipefail
version=$(rustc --version --verbose | sed -n 's/^LLVM version: \([0-9]*\.[0-9]*\).*/\1/p')
tools="$("$(dirname "$0")/../tools-dir.sh")/llvm-$version"
mkdir -p "$(dirname "$tools")"
exec 9>"$tools.lock"
flock 9
for folder in "$(dirname "$(rustc --print target-libdir)")" "$tools"; do
    if [ -x "$folder/bin/llvm-profdata" ]; then
        echo "$folder/bin/llvm-profdata"
        exit
    fi
done
if command -v micromamba >/dev/null; then
    echo "==> Installing the tools of LLVM $version into $tools" >&2
    if micromamba create --quiet --yes --prefix "$tools" --channel conda-forge "llvm-tools=$version" >&2; then
        echo "$tools/bin/llvm-profdata"
        exit
    fi
fi
# conda-forge can be a version behind rustc, and an older llvm-profdata cannot read a newer format.
echo "llvm-profdata of LLVM $version is missing: run \`rustup component add llvm-tools\`." >&2
exit 1
