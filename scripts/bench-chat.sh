#!/usr/bin/env bash
# Installs the chat servers in SERVERS that are missing, and measures them. See docs/benchmarks.md.
set -euo pipefail
cd "$(dirname "$0")/.."
export SERVERS=${SERVERS:-folkmoot socketio ejabberd prosody synapse}

read -ra servers <<<"$SERVERS"
scripts/ensure-deps.sh chat "${servers[@]}" >&2
if [[ $SERVERS == *synapse* ]]; then
    SYNAPSE_BIN=$(scripts/ensure-python.sh synapse matrix-synapse==1.163.2 psycopg2-binary)
    export SYNAPSE_BIN
fi
ulimit -n "$(ulimit -Hn)"
exec node benches/chat/main.mjs
