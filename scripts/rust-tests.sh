#!/usr/bin/env bash
# Rust's tests: all of them, or those of the packages and targets that Cargo's flags select.
# With --no-run as the first flag, it only compiles them.
set -euo pipefail
cd "$(dirname "$0")/.."
PATH="$PATH:$(scripts/ensure-nextest.sh)"
export RUSTC_WRAPPER="${RUSTC_WRAPPER:-$PWD/scripts/rustc-for-tests.sh}"
if [ "${1:-}" = --no-run ]; then
    exec cargo nextest run --locked "$@"
fi
node scripts/retry/rust.mjs --locked "$@"
if [ $# -eq 0 ]; then
    # nextest does not run the examples in the documentation.
    cargo test --locked --doc
fi
