#!/usr/bin/env bash
# Compiles all programs, tests and examples, and fails if clippy or the compiler warns.
set -euo pipefail
# Unlike `-D warnings`, this setting changes no flag of the compiler. So other commands reuse the
# build, and a test can run before its code is tidy. `--keep-going` shows the warnings of all crates.
export CARGO_BUILD_WARNINGS=deny
exec "$(dirname "$0")/for-tests.sh" cargo build --locked --keep-going --bins --tests --examples
