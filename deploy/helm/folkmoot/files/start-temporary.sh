#!/usr/bin/env bash
# Starts a temporary node. Its folder outlives a restart of the container, so a node that crashed
# still has its accepted messages. But a removed node could never start with that folder again.
set -uo pipefail
removed=3
export FOLKMOOT_SITE=${FOLKMOOT_SITE:-${ZONE:-}}

# The first process of a container ignores signals that it does not handle.
trap '[ -n "${!:-}" ] || exit 0; interrupted=true; kill -TERM $! 2>/dev/null' TERM INT
folkmoot start --join "$READY_NODES" &
# A signal ends `wait`, but the container must last until the node has left.
interrupted=true
while $interrupted; do
    interrupted=false
    wait $!
    status=$?
done
if [ "$status" -eq "$removed" ]; then
    echo "This node was removed from the cluster. The pod deletes its data, and joins as a new node at the next start." >&2
    rm -rf "${FOLKMOOT_DATA:?}"
fi
exit "$status"
