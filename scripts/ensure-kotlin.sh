#!/usr/bin/env bash
# Prints the folder of Kotlin, with bin/kotlinc and lib/. Unless KOTLIN_HOME names one, installs it from conda-forge
# into the folder of tools, once.
set -euo pipefail
version=2.3
"$(dirname "$0")/ensure-deps.sh" java >&2
if [ -n "${KOTLIN_HOME:-}" ]; then
    echo "$KOTLIN_HOME"
    exit
fi
tools="$("$(dirname "$0")/tools-dir.sh")/kotlin-$version"
if [ ! -x "$tools/libexec/kotlin/bin/kotlinc" ]; then
    if ! command -v micromamba >/dev/null; then
        echo "Kotlin is missing, and Debian's is too old: set KOTLIN_HOME to a Kotlin $version, or install micromamba." >&2
        exit 1
    fi
    echo "==> Installing Kotlin $version into $tools" >&2
    micromamba create --quiet --yes --no-deps --prefix "$tools" --channel conda-forge "kotlin=$version" >&2
fi
echo "$tools/libexec/kotlin"
