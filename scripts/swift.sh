#!/usr/bin/env bash
# Runs the `swift` of ensure-swift.sh in a folder. It may see no other files of this machine:
# swift.sh FOLDER ARGUMENT…
set -euo pipefail
system=$("$(dirname "$0")/ensure-swift.sh")
cd "$1"
shift
case "$system" in
    "") echo "Swift is missing: put Swift 6 into PATH, or run this as root on Debian." >&2 && exit 1 ;;
    /) exec swift "$@" ;;
esac
# The mounts end with the namespace.
# shellcheck disable=SC2016
exec unshare --mount sh -ec '
    mount -t proc proc "$0/proc"
    mount -t tmpfs tmpfs "$0/tmp"
    mount --bind . "$0/mnt"
    exec chroot "$0" /usr/bin/env --chdir=/mnt PATH=/usr/bin TMPDIR=/tmp swift "$@"' "$system" "$@"
