#!/usr/bin/env bash
# Builds dist/ for `npm pack`, and first installs what that needs. The components come from web/.
set -euo pipefail
cd "$(dirname "$0")/.."
if [ ! -f ../../web/build_components.mjs ]; then
    [ ! -f dist/web/index.js ] || exit 0
    echo "This folder is not built, and web/ of the repository is missing: run npm pack in a whole checkout." >&2
    exit 1
fi
# npm passes its own settings on, and prints the name of the package to the standard output.
env -u npm_config_legacy_peer_deps -u npm_config_dry_run \
    ../../scripts/ensure-npm.sh client-sdk/web client-sdk/react web >&2
rm -rf dist
node_modules/.bin/tsc -p tsconfig.build.json
node ../../web/build_components.mjs dist/web
