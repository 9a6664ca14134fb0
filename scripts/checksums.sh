#!/usr/bin/env bash
# Writes artifacts/SHA256SUMS for the packages of this version, and prints their paths.
# Other files in that folder, such as screenshots, are not part of a release.
set -euo pipefail
cd "$(dirname "$0")/.."
version=$(scripts/version.sh)
cd artifacts
find . -type f \( -path "./folkmoot*[-_]${version}[-.]*" -o -path './maven/*' \) -printf '%P\n' |
    LC_ALL=C sort | xargs --no-run-if-empty --delimiter='\n' sha256sum >SHA256SUMS
sed -E '/\.(md5|sha1|sha256)$/d; s|^\S+ +|artifacts/|' SHA256SUMS
