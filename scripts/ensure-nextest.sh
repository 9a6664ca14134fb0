#!/usr/bin/env bash
# Prints the folder of cargo-nextest, which it installs if it is missing.
set -euo pipefail
program=$(command -v cargo-nextest || "$(dirname "$0")/ensure-cargo-plugin.sh" cargo-nextest 0.9.132)
dirname "$program"
