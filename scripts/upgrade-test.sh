#!/usr/bin/env bash
# Upgrades nine nodes of the last release, one after the other, while clients use them, and reports
# whether messages were lost, duplicated or reordered, or a shard kept its old apply version.
# RELEASED names another commit to start from.
# As root, or where users may create network namespaces. Arguments are for folkmoot-chaos.
set -euo pipefail
cd "$(dirname "$0")/.."
version=${RELEASED:-58b039a}
released=$(scripts/tools-dir.sh)/released/$version
target=$(scripts/target-dir.sh)

if [ ! -x "$released/folkmoot" ]; then
    echo "==> Building the released version $version, once: up to 15 minutes on two cores"
    sources=$released/sources
    mkdir -p "$sources"
    git archive "$version" | tar -x -C "$sources"
    (
        cd "$sources"
        scripts/ensure-rocksdb.sh
        CARGO_INCREMENTAL=0 CARGO_TARGET_DIR=target cargo build --locked --package folkmoot-node --bin folkmoot
    )
    mv "$sources/target/debug/folkmoot" "$released/folkmoot"
    rm -rf "$sources"
fi
scripts/for-tests.sh cargo build --locked --quiet --bin folkmoot --bin folkmoot-chaos
if [ $# -eq 0 ]; then
    set -- --seconds 60
fi
echo "==> Upgrading from $version"
"$target/debug/folkmoot-chaos" --node "$released/folkmoot" --next "$target/debug/folkmoot" --faults upgrade "$@"
