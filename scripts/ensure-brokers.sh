#!/usr/bin/env bash
# Installs a NATS server and a Kafka broker for the tests, once, and prints where these programs are.
# NATS is Debian's build. Kafka is the mock in Confluent's Python package; with KAFKA=tansu it is a
# real broker, which takes some minutes to compile.
set -euo pipefail
cd "$(dirname "$0")/.."
programs="$(scripts/tools-dir.sh)/brokers"
mkdir -p "$programs"
exec 9>"$programs/lock"
flock 9
nats=$(PATH="$PATH:/usr/sbin" command -v nats-server) || nats="$programs/debian/usr/sbin/nats-server"
if [ ! -x "$nats" ]; then
    mkdir -p "$programs/debian"
    scripts/ensure-deps.sh unpack "$programs/debian" nats-server >&2
fi
ln -sf "$nats" "$programs/nats-server"
case "${KAFKA:-mock}" in
mock)
    python=$(scripts/ensure-python.sh kafka confluent-kafka==2.16.2)
    ln -sfn "$(dirname "$python")" "$programs/venv"
    ;;
tansu)
    tansu=$(scripts/ensure-tool.sh tansu 0.6.0 --no-default-features --features dynostore)
    ln -sf "$tansu" "$programs/tansu"
    ;;
*)
    echo "KAFKA=$KAFKA names no broker: use mock or tansu" >&2
    exit 1
    ;;
esac
echo "$programs"
