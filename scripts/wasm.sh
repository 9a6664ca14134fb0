#!/usr/bin/env bash
# Compiles client-sdk/keys to client-sdk/web/wasm/keys.wasm. With --check, it only demands the same bytes.
# Commit only what an x86-64 Linux has compiled: Cargo mixes the kind of machine into the result.
set -euo pipefail
cd "$(dirname "$0")/.."
rust=$(scripts/ensure-wasm.sh 1.96.0)
compressed_max=300000
committed=client-sdk/web/wasm/keys.wasm
folder="$(scripts/target-dir.sh)/keys"
built=$folder/wasm32-unknown-unknown/wasm/folkmoot_keys.wasm
cargo_home=${CARGO_HOME:-$HOME/.cargo}

# Unpacks the sources, whose folder must not show in the result.
cargo tree --locked --quiet --package folkmoot-keys --target wasm32-unknown-unknown >/dev/null
flags=()
for registry in "$cargo_home"/registry/src/*; do
    flags+=("--remap-path-prefix=$registry=crates")
done
env -i PATH="$rust/bin:$PATH" HOME="$HOME" CARGO_HOME="$cargo_home" \
    CARGO_ENCODED_RUSTFLAGS="$(IFS=$'\x1f' && echo "${flags[*]}")" \
    cargo rustc --frozen --package folkmoot-keys --crate-type cdylib --profile wasm \
    --target wasm32-unknown-unknown --target-dir "$folder"

compressed=$(gzip -9 <"$built" | wc -c)
if [ "$compressed" -gt "$compressed_max" ]; then
    echo "$built has $compressed bytes compressed, and may have $compressed_max." >&2
    exit 1
fi
if [ "${1:-}" != --check ]; then
    install -m 644 "$built" "$committed"
    scripts/check-keys.sh --stamp >client-sdk/web/wasm/stamp
    echo "$committed: $compressed bytes compressed"
elif ! cmp -s "$built" "$committed"; then
    echo "$committed is not what its sources compile to: run \`make wasm\`, and find out why." >&2
    exit 1
fi
