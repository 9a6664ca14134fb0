#!/usr/bin/env bash
# Puts the node into artifacts/, as a Debian package and as an archive, both with its systemd unit and the manual.
# Build on the oldest Debian that is to run it: the program needs the glibc of the build machine.
# FOLKMOOT names a program to pack instead of building one.
set -euo pipefail
program=${FOLKMOOT:+$(realpath -e "$FOLKMOOT")}
cd "$(dirname "$0")/.."
umask 022
version=$(scripts/version.sh)
# The system's xz does the hard work, so this tool needs no optimisation.
cargo_deb=$(scripts/ensure-tool.sh cargo-deb 3.8.0 --debug --no-default-features)
scripts/ensure-deps.sh package
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
# Before the hour of compiling, because a dead link fails it.
mkdir "$build/dist"
node scripts/manual/gather.mjs "$build/dist/manual"
if [ -n "$program" ]; then
    echo "==> FOLKMOOT is set: packing $program instead of an optimised build"
else
    [ "$(uname -m)" != x86_64 ] || scripts/wasm.sh --check
    scripts/pgo/build.sh
    program="$(scripts/target-dir.sh)/pgo/dist/folkmoot"
fi
if [ "$("$program" --version)" != "folkmoot $version" ]; then
    echo "$program is not folkmoot $version: nothing was packed." >&2
    exit 1
fi
# Without "node", pip would take the archive for the sources of the Python SDK.
name=folkmoot-node-$version-linux-$(uname -m)
mkdir -p "$build"/{packages,"$name"} artifacts

strip --strip-unneeded -o "$build/dist/folkmoot" "$program"
"$program" man "$build/dist/man/man1"
gzip --best --no-name "$build"/dist/man/man1/*
mkdir "$build/dist/completions"
"$program" completions bash >"$build/dist/completions/folkmoot"
"$program" completions zsh >"$build/dist/completions/_folkmoot"
"$program" completions fish >"$build/dist/completions/folkmoot.fish"
CARGO_TARGET_DIR=$build "$cargo_deb" deb --package folkmoot-node --locked --profile dist --no-build \
    --compress-system --output "$build/packages/" >/dev/null

cp -R "$build"/dist/{folkmoot,manual/.,man,completions} \
    deploy/{folkmoot.service,debian/folkmoot.toml,monitoring/{alerts.yml,dashboards}} "$build/$name"
tar --create --gzip --owner=0 --group=0 --file "$build/packages/$name.tar.gz" -C "$build" "$name"

rm -f artifacts/folkmoot_*.deb artifacts/folkmoot-node-*.tar.gz
mv "$build"/packages/* artifacts
scripts/checksums.sh
