#!/usr/bin/env bash
# Prints the folder of a Rust that compiles to WebAssembly, with bin/cargo and bin/rustc: ensure-wasm.sh VERSION
# Unless rustup has that version with the target, installs it from conda-forge into the folder of tools, once (0.9 GB).
set -euo pipefail
version=$1
target=wasm32-unknown-unknown
tools="$("$(dirname "$0")/tools-dir.sh")/rust-wasm-$version"
for folder in "$tools" "${RUSTUP_HOME:-$HOME/.rustup}/toolchains/$version"-*; do
    if [ -x "$folder/bin/rustc" ] && [ -d "$folder/lib/rustlib/$target" ]; then
        echo "$folder"
        exit
    fi
done
if ! command -v micromamba >/dev/null; then
    echo "Rust $version for WebAssembly is missing: run \`rustup toolchain install $version --profile minimal --target $target\`, or install micromamba." >&2
    exit 1
fi
echo "==> Installing Rust $version for WebAssembly into $tools" >&2
micromamba create --quiet --yes --no-deps --prefix "$tools" --channel conda-forge "rust=$version" \
    "rust-std-$(uname -m)-unknown-linux-gnu=$version" "rust-std-$target=$version" >&2
echo "$tools"
