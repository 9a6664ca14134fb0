#!/usr/bin/env bash
# Installs the npm packages of these folders, unless they are there in the wanted versions:
# ensure-npm.sh FOLDER…
set -euo pipefail
cd "$(dirname "$0")/.."
for folder in "$@"; do
    wanted=$(cat "$folder/package.json" "$folder/package-lock.json" | cksum)
    stamp=$folder/node_modules/.installed
    if [ "$(cat "$stamp" 2>/dev/null)" != "$wanted" ]; then
        (cd "$folder" && npm ci --no-audit --no-fund)
        echo "$wanted" >"$stamp"
    fi
done
