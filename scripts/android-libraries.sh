#!/usr/bin/env bash
# Completes the Kotlin SDK for Android: compiles the Rust library for three kinds of processors, and generates the
# bindings. ANDROID_NDK_HOME names the NDK.
set -euo pipefail
cd "$(dirname "$0")/.."
: "${ANDROID_NDK_HOME:?must name the folder of the Android NDK}"
output=client-sdk/kotlin/build/rust
tools=$(echo "$ANDROID_NDK_HOME"/toolchains/llvm/prebuilt/*/bin)
rm -rf "$output"
scripts/bindings.sh kotlin "$output/bindings"
rm "$output"/bindings/libfolkmoot_ffi.*

# ABI, Rust's target, and the NDK's name for it with the lowest version of Android.
add_library() {
    local abi=$1 target=$2 compiler="$tools/$3-clang"
    rustup target add "$target"
    # Newer phones have pages of 16 KiB.
    TARGET_CC=$compiler TARGET_AR=$tools/llvm-ar cargo rustc --locked --profile dist --package folkmoot-ffi --target "$target" \
        --config "target.$target.linker='$compiler'" -- -C link-arg=-Wl,-z,max-page-size=16384
    mkdir -p "$output/libraries/$abi"
    "$tools/llvm-strip" -o "$output/libraries/$abi/libfolkmoot_ffi.so" "$(scripts/target-dir.sh)/$target/dist/libfolkmoot_ffi.so"
}
add_library arm64-v8a aarch64-linux-android aarch64-linux-android26
add_library armeabi-v7a armv7-linux-androideabi armv7a-linux-androideabi26
add_library x86_64 x86_64-linux-android x86_64-linux-android26
