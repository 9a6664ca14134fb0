#!/usr/bin/env bash
# Upgrades nine nodes of the released version, one after the other, while clients use them, and
# reports whether messages were lost, duplicated or reordered. As root, or where users may create
# network namespaces.
set -euo pipefail
cd "$(dirname "$0")/.."
released=05cbebe
target=$(scripts/target-dir.sh)
old=$target/released/$released/folkmoot
if [ ! -x "$old" ]; then
    echo "==> Building the released version $released, once: up to 15 minutes on two cores"
    sources=$(mktemp -d)
    trap 'rm -rf "$sources"' EXIT
    git archive "$released" | tar -x -C "$sources"
    # It links the same RocksDB. Its own configuration does not know where that is.
    if [ -e .cargo/rocksdb.toml ]; then
        ROCKSDB_LIB_DIR=$(sed -n 's/^ROCKSDB_LIB_DIR = "\(.*\)"$/\1/p' .cargo/rocksdb.toml)
        export ROCKSDB_LIB_DIR ROCKSDB_STATIC=1
    fi
    (cd "$sources" && CARGO_TARGET_DIR=$target/released/build \
        cargo build --locked --package folkmoot-node --bin folkmoot)
    mkdir -p "$(dirname "$old")"
    mv "$target/released/build/debug/folkmoot" "$old"
    rm -rf "$target/released/build"
fi
cargo build --locked --quiet --bin folkmoot --bin folkmoot-chaos
if [ $# -eq 0 ]; then
    set -- --seconds 60
fi
"$target/debug/folkmoot-chaos" --node "$old" --next "$target/debug/folkmoot" --faults upgrade "$@"
