#!/usr/bin/env bash
# Completes the Swift package, on a Mac with Xcode: compiles the Rust library for iOS, its simulator and macOS, and
# generates the bindings.
set -euo pipefail
cd "$(dirname "$0")/.."
package=client-sdk/swift
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
export IPHONEOS_DEPLOYMENT_TARGET=15.0 MACOSX_DEPLOYMENT_TARGET=12.0

scripts/bindings.sh swift "$build/bindings"
mkdir -p "$build/headers/FolkmootCore" "$package/Sources/FolkmootBindings"
cp "$build/bindings/FolkmootBindings.swift" "$package/Sources/FolkmootBindings"
# In a folder of their own, or Xcode confuses the module map with that of another library.
cp "$build/bindings/FolkmootCore.h" "$build/headers/FolkmootCore"
printf 'module FolkmootCore {\n    header "FolkmootCore.h"\n    export *\n}\n' >"$build/headers/FolkmootCore/module.modulemap"

arguments=()
# Adds the library of one platform: NAME TARGET…
add_platform() {
    local name=$1 libraries=()
    shift
    for target in "$@"; do
        rustup target add "$target"
        cargo rustc --locked --profile dist --package folkmoot-ffi --target "$target" --crate-type staticlib
        libraries+=("$(scripts/target-dir.sh)/$target/dist/libfolkmoot_ffi.a")
    done
    mkdir "$build/$name"
    lipo -create "${libraries[@]}" -output "$build/$name/libfolkmoot_ffi.a"
    arguments+=(-library "$build/$name/libfolkmoot_ffi.a" -headers "$build/headers")
}
add_platform ios aarch64-apple-ios
add_platform simulator aarch64-apple-ios-sim x86_64-apple-ios
add_platform macos aarch64-apple-darwin x86_64-apple-darwin

rm -rf "$package/FolkmootCore.xcframework"
xcodebuild -create-xcframework "${arguments[@]}" -output "$package/FolkmootCore.xcframework"
