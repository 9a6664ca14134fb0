#!/usr/bin/env bash
# The rules of `cargo xtask tidy` that ask Cargo: keys.wasm is as new as its sources, and the node has no code for keys.
# With --stamp, it prints the hashes of keys.wasm and of all that goes into it.
set -euo pipefail
cd "$(dirname "$0")/.."
export LC_ALL=C

crates() {
    cargo tree --locked --quiet --color never --edges normal,build --prefix none --format '{p} {f}' --package "$@" |
        sed 's/ ([^)]*)//g' | sort -u
}

inputs() {
    find client-sdk/keys/src -name '*.rs' ! -path '*/tests*' | sort | xargs cat scripts/wasm.sh
    # It uses no other crate of this workspace, so their levels do not count.
    sed -nE '/^\[profile\.(wasm|release)/,/^$/p' Cargo.toml |
        awk '/^\[/ { is_other = /\.folkmoot-/ && !/\.folkmoot-keys/ } !is_other'
    crates folkmoot-keys --target wasm32-unknown-unknown
}

sources=$(inputs | git hash-object --stdin)
stamp="sources $sources
keys.wasm $(git hash-object --stdin <client-sdk/web/wasm/keys.wasm)"
if [ "${1:-}" = --stamp ]; then
    echo "$stamp"
    exit
fi
failed=0
if [ "$stamp" != "$(cat client-sdk/web/wasm/stamp)" ]; then
    echo "client-sdk/web/wasm/keys.wasm: does not belong to the sources in client-sdk/keys: run \`make wasm\`"
    failed=1
fi
of_node=$(crates folkmoot-node)
if grep -qE '^(folkmoot-keys|mls-rs) ' <<<"$of_node"; then
    echo "node/Cargo.toml: the node must not depend on folkmoot-keys or mls-rs: see \`cargo tree -p folkmoot-node -i mls-rs\`"
    failed=1
fi
exit "$failed"
