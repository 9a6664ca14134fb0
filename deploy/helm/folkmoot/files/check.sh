#!/usr/bin/env bash
# Fails unless all permanent nodes are ready and reach each other. An update of a StatefulSet stops
# the next pod even if another one is down, and two missing voters of three stop their shards.
set -euo pipefail

refuse() {
    echo "No upgrade: $1. Repair this first, or upgrade anyway with --no-hooks or the value checkBeforeUpgrade: false." >&2
    exit 1
}

# Prints the answer to a GET. The image has no curl.
get() {
    timeout 10 bash -c 'exec 3<>"/dev/tcp/$1/$2" && printf "GET %s HTTP/1.0\r\n\r\n" "$3" >&3 && cat <&3' - "$1" "${NODES##*:}" "$2"
}

resolve() {
    getent ahosts "$1" | cut -d ' ' -f 1 | sort -u
}

# Argo CD runs this check before the first install too. Without pods, an update stops none. The name
# of the API server shows that DNS works: getent fails alike for an unknown name and without an answer.
if ! resolve "${NODES%:*}" >/dev/null; then
    resolve kubernetes.default.svc >/dev/null || refuse "DNS does not answer"
    echo "No node runs yet."
    exit 0
fi

# Temporary pods start and stop at any time. If their name has no answer, all pods are checked.
temporary=$([ -n "${TEMPORARY_NODES:-}" ] && resolve "$TEMPORARY_NODES") || temporary=
addresses=$(resolve "${NODES%:*}" | grep -vxF "$temporary") || refuse "no permanent pod runs"
for address in $addresses; do
    [[ $(get "$address" /readyz) == HTTP/1.?\ 200* ]] || refuse "the pod at $address is not ready"
    # A pod that cannot be scheduled has no address, but the other nodes miss it.
    [[ $(get "$address" /metrics) == *$'\nfolkmoot_unreachable_nodes 0\n'* ]] || refuse "the pod at $address does not reach all nodes"
done
echo "All permanent nodes are ready."
