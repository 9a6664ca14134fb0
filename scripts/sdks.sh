#!/usr/bin/env bash
# Puts the SDKs into artifacts/, in forms that install without Rust: two npm packages, a wheel, a Maven repository
# and a Swift package. The last three run on Linux, with the processor and at least the glibc of this machine.
# FOLKMOOT_FFI names a library to pack instead of building one.
set -euo pipefail
FOLKMOOT_FFI=${FOLKMOOT_FFI:+$(realpath -e "$FOLKMOOT_FFI")}
export FOLKMOOT_FFI
cd "$(dirname "$0")/.."
umask 022
version=$(scripts/version.sh)
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
packages=$build/packages
mkdir -p "$packages" artifacts

pack_npm() {
    scripts/ensure-npm.sh client-sdk/web
    (cd client-sdk/web && npm run --silent check:fresh)
    for package in client-sdk/web client-sdk/react; do
        (cd "$package" && npm pack --loglevel=warn --pack-destination "$packages")
    done
}

pack_python() {
    "$wheel_tools/pip" wheel --quiet --disable-pip-version-check --wheel-dir "$build/wheel" ./client-sdk/python
    # Names the oldest glibc that suffices. Package indexes refuse the plain tag `linux`.
    PATH="$wheel_tools:$PATH" auditwheel repair --wheel-dir "$packages" "$build"/wheel/*.whl
}

pack_kotlin() {
    local module=$packages/maven/org/folkmoot/folkmoot-jvm
    local stem=$module/$version/folkmoot-jvm-$version
    mkdir -p "$module/$version"
    scripts/kotlin-jar.sh "$build/kotlin"
    cp "$build/kotlin/folkmoot.jar" "$stem.jar"
    jar --create --file "$stem-sources.jar" -C client-sdk/kotlin/common .
    sed "/<!--/d; s/@VERSION@/$version/" client-sdk/kotlin/jvm-pom.xml >"$stem.pom"
    for file in "$stem"*; do
        for hash in md5 sha1 sha256; do
            "${hash}sum" <"$file" | cut -d ' ' -f 1 >"$file.$hash"
        done
    done
}

pack_swift() {
    # SwiftPM knows a package by the name of its folder, so that name has no version.
    scripts/swift-linux-package.sh "$build/folkmoot-swift"
    tar --create --gzip --owner=0 --group=0 --file "$packages/folkmoot-swift-$version-linux-$(uname -m).tar.gz" \
        -C "$build" folkmoot-swift
}

# Missing tools are reported before the long build.
wheel_tools=$(scripts/ensure-python.sh wheel auditwheel==6.8.2 patchelf==0.17.2.4)
scripts/ensure-kotlin.sh >/dev/null
if [ -n "$FOLKMOOT_FFI" ]; then
    echo "==> FOLKMOOT_FFI is set: packing $FOLKMOOT_FFI instead of an optimised build"
else
    cargo build --locked --profile dist --package folkmoot-ffi
    FOLKMOOT_FFI="$(scripts/target-dir.sh)/dist/libfolkmoot_ffi.so"
fi
for language in npm python kotlin swift; do
    echo "==> $language"
    "pack_$language"
done

rm -rf artifacts/{folkmoot-*.tgz,folkmoot-*.whl,folkmoot-swift-*.tar.gz,maven}
mv "$packages"/* artifacts
scripts/checksums.sh
