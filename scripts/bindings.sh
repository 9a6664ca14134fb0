#!/usr/bin/env bash
# Writes the bindings of folkmoot-ffi for one language into a folder, and beside them its library for this machine:
# bindings.sh kotlin|python|swift FOLDER
# FOLKMOOT_FFI names a library to use instead of building one, and UNIFFI_BINDGEN a generator of the same version.
set -euo pipefail
language=$1
mkdir -p "$2"
folder=$(cd "$2" && pwd)
cd "$(dirname "$0")/.."
if [ -z "${FOLKMOOT_FFI:-}" ]; then
    cargo build --locked --profile dist --package folkmoot-ffi
    FOLKMOOT_FFI="$(scripts/target-dir.sh)/dist/libfolkmoot_ffi.so"
    [ "$(uname)" != Darwin ] || FOLKMOOT_FFI="${FOLKMOOT_FFI%.so}.dylib"
fi
if [ -z "${UNIFFI_BINDGEN:-}" ]; then
    version=$(sed -n '/^name = "uniffi"$/{n;s/version = "\(.*\)"/\1/p;}' Cargo.lock)
    UNIFFI_BINDGEN=$(PROGRAM=uniffi-bindgen scripts/ensure-tool.sh uniffi "$version" --debug --no-default-features --features cli)
fi
"$UNIFFI_BINDGEN" generate --no-format --language "$language" --config client-sdk/ffi/bindings.toml --out-dir "$folder" "$FOLKMOOT_FFI"
cp "$FOLKMOOT_FFI" "$folder"
strip -S "$folder/$(basename "$FOLKMOOT_FFI")"
