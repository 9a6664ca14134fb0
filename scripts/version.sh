#!/usr/bin/env bash
# Prints the version of Cargo.toml. Fails if a package has another one.
set -euo pipefail
cd "$(dirname "$0")/.."
version=$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)
status=0
while read -r file text; do
    if ! grep -qF "$text" "$file"; then
        echo "$file must have the version of Cargo.toml: $text" >&2
        status=1
    fi
done <<PLACES
client-sdk/web/package.json "version": "$version"
client-sdk/react/package.json "version": "$version"
client-sdk/react/package.json "@folkmoot/client": "$version"
client-sdk/python/pyproject.toml version = "$version"
client-sdk/kotlin/build.gradle.kts version = "$version"
deploy/debian/changelog folkmoot ($version-1)
deploy/helm/folkmoot/Chart.yaml appVersion: "$version"
PLACES
echo "$version"
exit "$status"
