#!/usr/bin/env bash
# Sends generated requests to the HTTP API of a real node, and compares the answers with its
# OpenAPI document. Then makes a typed client from the document and checks its types.
# Further arguments are for schemathesis, such as `--seed 7`.
set -euo pipefail
cd "$(dirname "$0")/.."
schemathesis="$(scripts/ensure-python.sh api 'schemathesis==4.32.5' 'requests==2.34.2')/schemathesis"
scripts/for-tests.sh cargo build --locked --quiet --bin folkmoot-under-test
folkmoot="$(scripts/target-dir.sh)/debug/folkmoot-under-test"
folder=$(mktemp -d)
"$folkmoot" start --data "$folder/node" --listen 127.0.0.1:0 --gossip 127.0.0.1:0 --admin 127.0.0.1:0 \
    --local-http 127.0.0.1:0 2>"$folder/log" &
node=$!
trap 'kill $node; wait $node || true; rm -rf "$folder"' EXIT
until [ -s "$folder/node/running.json" ]; do
    kill -0 $node || { cat "$folder/log"; exit 1; }
    sleep 0.2
done
value() { python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))[sys.argv[2]])' "$folder/node/running.json" "$1"; }
CHAT_URL="http://$(value local_http)"
CHAT_KEY=$("$folkmoot" --at-admin "$(value admin)" key create --name fuzz --scope users,groups,messages,moderation)
export CHAT_URL CHAT_KEY

# Most requests are about this user and this group. Otherwise nodes would refuse nearly all.
post() {
    curl --silent --fail --header "Authorization: Bearer $CHAT_KEY" --json "$2" "$CHAT_URL$1"
}
post /v1/users '{"sub": "ann", "name": "Ann"}' >/dev/null
new_group() {
    post /v1/groups '{"name": "Orders", "members": ["sub:ann"]}' | python3 -c 'import json, sys; print(json.load(sys.stdin)["id"])'
}
group=$(new_group)
post "/v1/groups/$group/messages" '{"text": "hello"}' >/dev/null
cat >"$folder/schemathesis.toml" <<END
[parameters]
"path.user" = "sub:ann"
"path.group" = "$group"
"path.seq" = 3

# A text that is too long gets 413.
[checks.negative_data_rejection]
expected-statuses = ["4xx"]

# 404 also means that a new group does not have the member or the message.
[checks.ensure_resource_availability]
enabled = false

[[operations]]
include-operation-id = "dissolve_group"
parameters = { "path.group" = "$(new_group)" }
END

# JSON Schema counts characters and the API bytes: so a request can match the document and still
# be refused.
cd "$folder"
"$schemathesis" --config-file "$folder/schemathesis.toml" run "$CHAT_URL/v1/openapi.json" \
    --header "Authorization: Bearer $CHAT_KEY" \
    --rate-limit auto --exclude-checks positive_data_acceptance "$@"

cp "$OLDPWD/docs/examples/server.ts" .
echo '{"private": true, "type": "module"}' >package.json
npm install --silent --no-audit --no-fund openapi-fetch@0.17.0 openapi-typescript@7.13.0 typescript@5.9.3 @types/node@26
npx openapi-typescript "$CHAT_URL/v1/openapi.json" --output api.d.ts
npx tsc --strict --noEmit --target es2022 --module nodenext --skipLibCheck --allowImportingTsExtensions server.ts
