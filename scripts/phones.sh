#!/usr/bin/env bash
# Tests the SDKs for phones, and the one for Python, on a machine without Android, Xcode or Docker: phones.sh [PART…]
#   lint    clippy on folkmoot-ffi
#   table   whether the generated calls of the three languages match the table in client-sdk/ffi
#   python  builds the wheel, installs it, and runs its tests against a real node
#   kotlin  compiles the SDK for the JVM, and runs its tests against a real node
#   swift   parses all Swift; compiles the SDK for Linux, and runs its tests against a real node (see ensure-swift.sh)
#   expo    builds the Expo example for Android and iOS, and runs it on a simulated phone against a real node
# Without a part, it runs all of these. The part `generate` writes the files that `table` checks.
# FOLKMOOT names a node to use instead of building one; bindings.sh has two more variables.
set -euo pipefail
cd "$(dirname "$0")/.."
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

# folkmoot-tests is named so that the dependencies keep the features that they have in `make test`.
PACKAGES=(--package folkmoot-ffi --package folkmoot-tests)

need_node() {
    if [ -z "${FOLKMOOT:-}" ]; then
        scripts/for-tests.sh cargo build --locked --quiet --bin folkmoot-under-test
        export FOLKMOOT
        FOLKMOOT="$(scripts/target-dir.sh)/debug/folkmoot-under-test"
    fi
}

need_library() {
    if [ -z "${FOLKMOOT_FFI:-}" ]; then
        scripts/for-tests.sh cargo build --locked --quiet "${PACKAGES[@]}" --lib
        export FOLKMOOT_FFI
        FOLKMOOT_FFI="$(scripts/target-dir.sh)/debug/libfolkmoot_ffi.so"
    fi
}

python_tools() {
    scripts/ensure-python.sh phones aiortc==1.18.0 pytest==9.2.0 tree-sitter==0.27.0 tree-sitter-swift==0.7.4
}

part_lint() {
    cargo clippy --locked "${PACKAGES[@]}" --lib -- -D warnings
}

part_table() {
    need_library
    python3 -B client-sdk/ffi/generate/main.py --check
}

part_generate() {
    need_library
    python3 -B client-sdk/ffi/generate/main.py
}

part_python() {
    need_node
    need_library
    local tools
    tools=$(python_tools)
    "$tools/pip" wheel --quiet --disable-pip-version-check --wheel-dir "$folder/wheel" ./client-sdk/python
    "$tools/pip" install --quiet --disable-pip-version-check --target "$folder/python" "$folder"/wheel/*.whl
    PYTHONPATH="$folder/python" PYTHONDONTWRITEBYTECODE=1 "$tools/pytest" -p no:cacheprovider client-sdk/python/tests
}

part_kotlin() {
    need_node
    need_library
    scripts/kotlin-jar.sh "$folder/kotlin"
    local jars
    jars=$(printf '%s:' "$folder"/kotlin/*.jar)
    "$(scripts/ensure-kotlin.sh)/bin/kotlinc" -jvm-target 11 -classpath "$jars" -d "$folder/kotlin-tests" client-sdk/kotlin/test
    java -classpath "$jars$folder/kotlin-tests" org.folkmoot.test.TestsKt
}

part_swift() {
    need_library
    scripts/swift-linux-package.sh "$folder/swift"
    # No compiler on Linux sees the code for iOS.
    "$(python_tools)/python" client-sdk/swift/parse.py client-sdk/swift docs/examples/phones/ios
    local system
    system=$(scripts/ensure-swift.sh)
    if [ -z "$system" ]; then
        echo "Swift was only parsed, not compiled: put Swift 6 into PATH, or run this as root on Debian."
        return
    fi
    need_node
    scripts/with-node.sh "$FOLKMOOT" timeout 1800 scripts/swift.sh "$folder/swift" test
}

part_expo() {
    need_node
    scripts/ensure-deps.sh node
    export EXPO_OFFLINE=1 EXPO_NO_TELEMETRY=1 CI=1
    for package in client-sdk/web client-sdk/react; do
        (cd "$package" && npm pack --silent --pack-destination "$folder")
    done
    (
        cd docs/examples/phones/expo
        npm ci --no-audit --no-fund
        npm install --no-audit --no-fund --no-save "$folder"/*.tgz
        npm run build -- --output-dir dist
        for platform in android ios; do
            ls dist/_expo/static/js/"$platform"/*.hbc
        done
        npm test
    )
}

[ $# -gt 0 ] || set -- lint table python kotlin swift expo
for part in "$@"; do
    if ! declare -F "part_$part" >/dev/null; then
        echo "usage: $0 [lint|table|generate|python|kotlin|swift|expo]…" >&2
        exit 2
    fi
done
for part in "$@"; do
    echo "==> $part"
    "part_$part"
done
