#!/usr/bin/env bash
# Puts the Swift package for Linux together, without a Swift compiler: swift-linux-package.sh FOLDER
# Stand-ins replace Apple's Network and keychain. bindings.sh describes the variables.
set -euo pipefail
mkdir -p "$1"
package=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."
mkdir -p "$package"/{Sources/FolkmootBindings,Tests}
cp -pR client-sdk/swift/Tests/Linux/. client-sdk/swift/README.md LICENSE "$package"
cp -pR client-sdk/swift/Sources/Folkmoot "$package/Sources"
cp -pR client-sdk/swift/Tests/FolkmootTests "$package/Tests"
rm "$package/Tests/FolkmootTests/PushTests.swift" # needs Apple's CryptoKit
scripts/bindings.sh swift "$package/lib"
mv "$package/lib/FolkmootBindings.swift" "$package/Sources/FolkmootBindings"
mv "$package/lib/FolkmootCore.h" "$package/Sources/FolkmootCore"
rm -f "$package"/lib/*.modulemap
