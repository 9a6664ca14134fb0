#!/usr/bin/env bash
# Checks the alerts and the Helm chart with their own tools, which it installs into the folder of tools
# if they are missing.
set -euo pipefail
cd "$(dirname "$0")/.."
tools="$(scripts/tools-dir.sh)/monitoring"
PATH="$PATH:$(scripts/ensure-prometheus.sh):$tools/helm/bin"
if ! command -v helm >/dev/null; then
    if ! command -v micromamba >/dev/null; then
        echo "helm is missing: install it, or micromamba, which gets it from conda-forge." >&2
        exit 1
    fi
    micromamba create --yes --quiet --prefix "$tools/helm" --channel conda-forge kubernetes-helm
fi

promtool check rules deploy/monitoring/alerts.yml
promtool test rules deploy/monitoring/alerts.test.yml
helm lint --strict deploy/helm/folkmoot
helm template chat deploy/helm/folkmoot >/dev/null
helm template chat deploy/helm/folkmoot --values deploy/helm/three-regions.yaml >/dev/null
helm template chat deploy/helm/folkmoot --set service.udp=same,updateStrategy=OnDelete >/dev/null
deploy/helm/test.sh
echo "The alerts and the chart are in order."
