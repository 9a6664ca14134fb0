#!/usr/bin/env bash
# Builds web/test/calls/old_sdk.rs with the Rust SDK of an earlier release, once, and prints the path of the program.
set -euo pipefail
cd "$(dirname "$0")/.."
version=80ed165
source=web/test/calls/old_sdk.rs
released=$(scripts/tools-dir.sh)/released/$version
program=$released/old-sdk-$(cksum <"$source" | cut -d ' ' -f 1)

if [ ! -x "$program" ]; then
    echo "==> Building a client with the SDK of $version, once: some minutes on two cores" >&2
    sources=$released/sdk-sources
    mkdir -p "$sources/client-sdk/rust/src/bin"
    git archive "$version" | tar -x -C "$sources"
    # An example would also need the crates of the tests.
    cp "$source" "$sources/client-sdk/rust/src/bin/old-sdk.rs"
    (
        cd "$sources"
        # That profile neither optimises nor keeps debug information.
        CARGO_TARGET_DIR=target cargo build --locked --profile demo --package folkmoot-client --bin old-sdk >&2
    )
    mv "$sources/target/demo/old-sdk" "$program"
    rm -rf "$sources"
fi
echo "$program"
