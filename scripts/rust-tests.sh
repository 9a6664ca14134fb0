#!/usr/bin/env bash
# Rust's tests: all of them, or those of the packages and targets that Cargo's flags select.
set -euo pipefail
cd "$(dirname "$0")/.."
PATH="$PATH:$(scripts/ensure-nextest.sh)"
# That flag adds the modules `full_size`: see .config/nextest.toml.
scripts/for-tests.sh node scripts/retry/rust.mjs --locked ${FULL_SIZE+--ignore-default-filter} "$@"
if [ $# -eq 0 ]; then
    # nextest does not run the examples in the documentation.
    scripts/for-tests.sh cargo test --locked --quiet --doc
fi
