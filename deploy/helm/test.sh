#!/usr/bin/env bash
# Tests the chart's temporary nodes: what helm renders, and the scripts with mocks. `make monitoring` runs it.
set -euo pipefail
cd "$(dirname "$0")"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

fail() {
    echo "deploy/helm/test.sh:${BASH_LINENO[-2]}: $1" >&2
    exit 1
}
render() {
    helm template chat folkmoot --values temporary-nodes.yaml "$@" >"$scratch/all"
}
# Selects the object with a kind and a name for `has` and `lacks`.
object() {
    text=$(awk -v RS='\n---\n' "/kind: $1\nmetadata:\n  name: $2\n/" "$scratch/all")
    [ -n "$text" ] || fail "there is no $1 $2"
}
has() {
    for part; do [[ $text == *"$part"* ]] || fail "'$part' is missing in: $text"; done
}
lacks() {
    for part; do [[ $text != *"$part"* ]] || fail "'$part' is in: $text"; done
}
refuses() {
    if text=$(render --set "$1" 2>&1); then fail "the chart accepts $1"; fi
    has "$2"
}

render --set 'config.sessions=0,regions[0].temporary.enabled=false'
object StatefulSet chat-eu
has 'replicas: 3' volumeClaimTemplates FOLKMOOT_SESSIONS
before=$text
render --set config.sessions=0 --kube-version v1.33.4-eks-1
object StatefulSet chat-eu
[ "$text" = "$before" ] || fail "temporary nodes restart the permanent ones"
object StatefulSet chat-eu-temp
has FOLKMOOT_VOTES FOLKMOOT_TEMPORARY 'folkmoot/temporary: "true"' 'GracePeriodSeconds: 90'
lacks replicas: folkmoot/region volumeClaimTemplates FOLKMOOT_SESSIONS
object PodDisruptionBudget chat
has 'key: folkmoot/temporary, operator: DoesNotExist'
object CronJob chat-eu-temp-1
has 'timeZone: "Europe/Berlin"' 'statefulset/chat-eu-temp, --replicas=0' kubectl:1.34
text=${text#*jobTemplate}
lacks labels:
object Role chat-eu-temp-schedule
has '[statefulsets/scale], resourceNames: [chat-eu-temp]'
object CronJob chat-us-temp-0
has hpa/chat-us-temp '{"spec":{"minReplicas":4}}'
object Role chat-us-temp-schedule
lacks statefulsets

# The values of a release that had neither key.
render --set checkBeforeUpgrade=null
object Job chat-check
object StatefulSet chat-eu
has $'FOLKMOOT_CALLS\n              value: "off"'
render --set checkBeforeUpgrade=false,config.calls=on
object StatefulSet chat-eu
has $'FOLKMOOT_CALLS\n              value: "on"'
text=$(<"$scratch/all")
lacks chat-check

refuses certificateSecret= 'need `certificateSecret`'
refuses 'regions[0].temporary=true' 'needs `enabled`'
refuses 'regions[0].temporary.timezone=UTC' 'unknown key `timezone`'
refuses 'regions[0].temporary.schedule[0].cron=CRON_TZ=UTC 0 7 * * *' 'five fields'
refuses 'regions[0].temporary.autoscaler=mine' 'at least 1'

mock() {
    printf '#!/usr/bin/env bash\n%s\n' "$2" >"$scratch/$1"
    chmod +x "$scratch/$1"
}
# Runs a script of the chart, and selects its output and exit code.
run() {
    text=$(PATH=$scratch:$PATH bash "folkmoot/files/$1" 2>&1 && echo "exit 0" || echo "exit $?")
}

export FOLKMOOT_DATA=$scratch/data READY_NODES=ready:7443
mkdir "$FOLKMOOT_DATA"
mock folkmoot 'trap "sleep 0.2; exit 0" TERM; kill $PPID; for _ in {1..600}; do sleep 0.1; done; exit 1'
run start-temporary.sh
has 'exit 0'
mock folkmoot 'kill -KILL $$'
run start-temporary.sh
has 'exit 137'
[ -d "$FOLKMOOT_DATA" ] || fail "a crash deletes the accepted messages"
mock folkmoot 'exit 3'
run start-temporary.sh
[ ! -d "$FOLKMOOT_DATA" ] || fail "a removed node keeps its folder"

# Of the pods a and b, only a is ready.
export NODES=all:7446
mock getent 'case $2 in all) printf "a RAW\nb RAW\n" ;; temporary) echo "b RAW" ;; *) exit 2 ;; esac'
mock timeout '[ "$6" = a ] && printf "HTTP/1.0 200 OK\nfolkmoot_unreachable_nodes 0\nmore"'
TEMPORARY_NODES=temporary run check.sh
has 'exit 0'
TEMPORARY_NODES=unknown run check.sh
has 'at b is not ready'
TEMPORARY_NODES=all run check.sh
has 'no permanent pod'
NODES=unknown:7446 run check.sh
has 'DNS does not answer' 'checkBeforeUpgrade: false' 'exit 1'
mock getent '[ "$2" = kubernetes.default.svc ] && echo "c RAW"'
run check.sh
has 'No node runs yet' 'exit 0'
