#!/usr/bin/env bash
# Starts the node of a pod. It never creates a cluster: a pod cannot tell a first install from a lost
# volume, and a value of the chart would still be set on the day of the loss.
set -euo pipefail
if [ "$FOLKMOOT_NAME" != "$FOUNDER" ]; then
    exec folkmoot start --join "$FOUNDER_ADDRESS"
fi
if [ ! -e "$FOLKMOOT_DATA/identity.json" ]; then
    echo "The volume of $FOUNDER has no node, so this pod waits." >&2
    echo "If the cluster has run before, the volume is lost. Restore it from a backup." >&2
    echo "Only after the first install, create the cluster: kubectl exec $FOUNDER -- folkmoot init" >&2
    # The first process of a container ignores signals that it does not handle.
    trap 'exit 0' TERM INT
    until [ -e "$FOLKMOOT_DATA/identity.json" ]; do sleep 1; done
fi
exec folkmoot start
