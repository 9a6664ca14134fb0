#!/usr/bin/env bash
# Prints the root folder of a system with Swift: "/" if swiftc is in PATH. Otherwise it installs a small Debian 13
# with Swift into the folder of tools, once (2.5 GB). That needs root; without it, this script prints nothing.
# DEBIAN_MIRROR names another mirror than debootstrap's.
set -euo pipefail
cd "$(dirname "$0")/.."
if command -v swiftc >/dev/null; then
    echo /
    exit
fi
if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null || ! unshare --mount true 2>/dev/null; then
    exit 0
fi
system="$(scripts/tools-dir.sh)/swift-trixie"
mkdir -p "$(dirname "$system")"
exec 9>"$system.lock"
flock 9
if [ ! -f "$system/installed" ]; then
    echo "==> Installing Debian 13 with Swift into $system: some minutes" >&2
    scripts/ensure-deps.sh debootstrap >&2
    rm -rf --one-file-system "$system"
    # The mounts of debootstrap end with this namespace, also if it is interrupted.
    unshare --mount debootstrap --variant=minbase trixie "$system" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"} |
        sed '/^I: /d' >&2
    DEBIAN_FRONTEND=noninteractive LC_ALL=C chroot "$system" apt-get install -y -qq --no-install-recommends \
        -o Dpkg::Use-Pty=0 swiftlang libc6-dev libstdc++-14-dev binutils >/dev/null
    chroot "$system" apt-get clean
    touch "$system/installed"
fi
echo "$system"
