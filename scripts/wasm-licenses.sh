#!/usr/bin/env bash
# Prints the licenses of the crates in keys.wasm, which must go wherever it goes.
set -euo pipefail
shopt -s nullglob
cd "$(dirname "$0")/.."
export LC_ALL=C
crates=$(cargo tree --locked --quiet --color never --package folkmoot-keys --target wasm32-unknown-unknown \
    --edges normal,no-proc-macro --prefix none --no-dedupe --format '{p} {l}' | grep -v '^folkmoot-' | sort -u)

echo "keys.wasm contains Rust's standard library and these crates. Where Apache-2.0 is a choice, it applies: see LICENSE."
printf '\n%s\n' "$crates"
while read -r name version license; do
    [[ $license != *Apache-2.0* || $license == *AND* ]] || continue
    folders=("${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/"$name-${version#v}")
    texts=("${folders[0]}"/LICENSE*)
    if [ "${#texts[@]}" -eq 0 ]; then
        echo "$name has no file with its license." >&2
        exit 1
    fi
    printf '\n==== %s ====\n\n' "$name"
    cat "${texts[@]}"
done <<<"$crates"
