#!/usr/bin/env bash
# Compiles all programs, tests and examples, and fails if clippy or the compiler warns.
set -euo pipefail
build=("$(dirname "$0")/for-tests.sh" cargo build --locked --bins --tests --examples)
"${build[@]}"
# Cargo repeats the warnings of all crates. With `-D warnings` instead, nobody could try a test before
# its code is tidy.
messages=$("${build[@]}" --quiet --message-format=json)
if grep --quiet '^{"reason":"compiler-message"' <<<"$messages"; then
    echo "The warnings above count as errors." >&2
    exit 1
fi
