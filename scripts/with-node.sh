#!/usr/bin/env bash
# Runs a command beside a new node for development on free ports: with-node.sh PROGRAM COMMAND…
# The command gets the node's addresses in CLUSTER, LOCAL_HTTP and ADMIN, and its certificate in FINGERPRINT.
set -euo pipefail
program=$1
shift
folder=$(mktemp -d)
(
    # The node would read these as its configuration.
    unset "${!FOLKMOOT_@}"
    exec "$program" start --data "$folder/data" --{listen,gossip,admin,local-http}=127.0.0.1:0 \
        --link-previews=off --acme=off --sends-per-second=100000 --sends-burst=100000
) >"$folder/node.log" 2>&1 &
node=$!
trap 'kill "$node" 2>/dev/null && wait "$node" || :; rm -rf "$folder"' EXIT

field() {
    python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"
}

admin() {
    curl --silent --fail --noproxy '*' --max-time 30 "http://$ADMIN$1"
}

running=$folder/data/running.json
until [ -s "$running" ] && ADMIN=$(field admin <"$running") && admin /readyz >/dev/null; do
    if ! kill -0 "$node" 2>/dev/null || ((SECONDS > 300)); then
        cat "$folder/node.log" >&2
        echo "$program did not get ready; its log is above." >&2
        exit 1
    fi
    sleep 0.3
done
CLUSTER=$(field listen <"$running")
LOCAL_HTTP=$(field local_http <"$running")
FINGERPRINT=$(admin /v1/status | field certificate)
export CLUSTER LOCAL_HTTP ADMIN FINGERPRINT
"$@"
