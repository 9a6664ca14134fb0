#!/usr/bin/env bash
# Checks what differs from a commit, and says what it left out: check.sh [COMMIT], by default main.
set -euo pipefail
cd "$(dirname "$0")/.."
# xtask only plans: what it starts would get variables from Cargo that make dependencies compile again.
plan=$(scripts/for-tests.sh cargo xtask plan-check "${1:-main}")
mapfile -t phases < <(grep -v '^#' <<<"$plan")
status=0
NEXTEST_NO_TESTS=pass node scripts/retry/suites.mjs "${phases[@]}" || status=$?
echo
sed -n 's/^# //p' <<<"$plan"
exit "$status"
