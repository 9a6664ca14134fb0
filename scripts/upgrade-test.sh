#!/usr/bin/env bash
# Upgrades nine nodes of a released version, one after the other, while clients use them, and
# reports whether messages were lost, duplicated or reordered. Does so for each commit in RELEASED.
# As root, or where users may create network namespaces. Arguments are for folkmoot-chaos.
set -euo pipefail
cd "$(dirname "$0")/.."
read -ra versions <<<"${RELEASED:-05cbebe 80ed165}"
target=$(scripts/target-dir.sh)
sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT

build_released() {
    echo "==> Building the released version $1, once: up to 10 minutes on two cores"
    mkdir "$sources/$1"
    # With the time of now: the versions share a build folder, and Cargo compares times.
    git archive "$1" | tar -x --touch -C "$sources/$1"
    (
        # It links the same RocksDB. Its own configuration does not know where that is.
        if [ -e .cargo/rocksdb.toml ]; then
            ROCKSDB_LIB_DIR=$(sed -n 's/^ROCKSDB_LIB_DIR = "\(.*\)"$/\1/p' .cargo/rocksdb.toml)
            export ROCKSDB_LIB_DIR ROCKSDB_STATIC=1
        fi
        cd "$sources/$1"
        # With one profile, the versions share their compiled dependencies.
        export CARGO_PROFILE_DEV_OPT_LEVEL=s CARGO_PROFILE_DEV_LTO=off CARGO_INCREMENTAL=0
        CARGO_TARGET_DIR=$target/released/build cargo build --locked --package folkmoot-node --bin folkmoot \
            --config 'profile.dev.package."*".opt-level="s"'
    )
    mkdir -p "$target/released/$1"
    mv "$target/released/build/debug/folkmoot" "$target/released/$1/folkmoot"
}

for version in "${versions[@]}"; do
    [ -x "$target/released/$version/folkmoot" ] || build_released "$version"
done
rm -rf "$target/released/build"
cargo build --locked --quiet --bin folkmoot --bin folkmoot-chaos
if [ $# -eq 0 ]; then
    set -- --seconds 60
fi
for version in "${versions[@]}"; do
    echo "==> Upgrading from $version"
    "$target/debug/folkmoot-chaos" --node "$target/released/$version/folkmoot" \
        --next "$target/debug/folkmoot" --faults upgrade "$@"
done
