#!/usr/bin/env bash
# Calls through a real node, with each person in a network namespace: calls.sh [PART…]
# FOLKMOOT names a node to use instead of the one that `make program` builds.
set -euo pipefail
cd "$(dirname "$0")/.."
all=(rings https office addresses regions crashes weak ports mishaps full sealed firefox aiortc)
parts=("${@:-${all[@]}}")
for part in "${parts[@]}"; do
    if [[ " ${all[*]} " != *" $part "* ]]; then
        echo "There is no part \`$part\`: choose among ${all[*]}." >&2
        exit 2
    fi
done

FOLKMOOT=${FOLKMOOT:-$(scripts/target-dir.sh)/debug/folkmoot}
PYTHON="$(scripts/ensure-python.sh calls aiortc==1.18.0)/python"
tools="$(scripts/tools-dir.sh)/calls"
PATH="$PATH:/usr/sbin:/sbin:$tools/usr/bin"
export FOLKMOOT PYTHON
command -v certutil >/dev/null || scripts/ensure-deps.sh unpack "$tools" libnss3-tools
if ! command -v openssl >/dev/null; then
    echo "OpenSSL is missing: apt-get install openssl. It makes the certificate of the node." >&2
    exit 1
fi

# All processes and networks of a part end with these namespaces, also if it is aborted.
enclosed=(unshare --net --pid --fork --kill-child --mount-proc)
[ "$(id -u)" -eq 0 ] || enclosed+=(--map-root-user)
if ! "${enclosed[@]}" true; then
    echo "These tests need namespaces: run them as root, or where users may create them." >&2
    exit 1
fi

failed=()
for part in "${parts[@]}"; do
    "${enclosed[@]}" node --test --test-force-exit --test-reporter=spec "web/test/calls/$part.mjs" || failed+=("$part")
done
if ((${#failed[@]})); then
    echo "Failed: ${failed[*]}. To repeat: make calls CALLS='${failed[*]}'" >&2
    exit 1
fi
