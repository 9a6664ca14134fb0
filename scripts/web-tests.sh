#!/usr/bin/env bash
# Checks the TypeScript client, its hooks, the app and the page of the demo: types, tests, and whether the committed build results are up
# to date.
set -euo pipefail
cd "$(dirname "$0")/.."
# The tests run real nodes: the same program as in the Rust tests.
cargo build --locked --quiet --bin folkmoot-under-test
FOLKMOOT="$(scripts/target-dir.sh)/debug/folkmoot-under-test"
export FOLKMOOT
(cd client-sdk/web && npm ci --no-audit --no-fund && npm test && npm run check:fresh)
(cd client-sdk/react && npm ci --no-audit --no-fund && npm test)
# The page and the app use the client's tools. CI keeps the screenshots as artifacts.
(cd web && npm ci --no-audit --no-fund && SCREENSHOTS="${SCREENSHOTS:-$PWD/../artifacts}" npm test && npm run check:fresh)
