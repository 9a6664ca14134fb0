#!/usr/bin/env bash
# Runs a command in the environment of the tests' build, so that Cargo reuses what `make test` has
# compiled: for-tests.sh cargo nextest run -E 'test(backup::)'
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
export RUSTC_WRAPPER="${RUSTC_WRAPPER:-$here/rustc-for-tests.sh}"
# Clippy's driver is the compiler with more lints. `cargo clippy` would analyse each crate a second time.
export RUSTC_WORKSPACE_WRAPPER=clippy-driver
exec "$@"
