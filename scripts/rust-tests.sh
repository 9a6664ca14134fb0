#!/usr/bin/env bash
# Rust's tests. Arguments select packages and targets.
set -euo pipefail
cd "$(dirname "$0")/.."
if [ $# -gt 0 ]; then
    exec cargo nextest run --no-fail-fast "$@"
fi
cargo nextest run --locked --no-fail-fast
# nextest does not run the examples in the documentation.
cargo test --locked --doc
