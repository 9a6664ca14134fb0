#!/usr/bin/env bash
# Looks for known vulnerabilities of the Rust and npm dependencies. Not every machine can reach the
# databases: the script then says what it did not check, and passes, unless AUDIT=strict as before a
# release. Usage: audit.sh CARGO-DENY
set -euo pipefail
cd "$(dirname "$0")/.."
# The database that cargo-deny uses.
advisories=https://github.com/RustSec/advisory-db
failed=0

not_checked() {
    echo "audit: NOT CHECKED: $1"
    if [[ ${AUDIT:-} == strict ]]; then
        failed=1
    fi
}

if GIT_TERMINAL_PROMPT=0 timeout 20 git ls-remote "$advisories" HEAD >/dev/null 2>&1; then
    "$1" check advisories || failed=1
else
    not_checked "the Rust dependencies, because $advisories cannot be reached"
fi

for package in client-sdk/web client-sdk/web/wasm/test client-sdk/react web scripts/lint benches; do
    if report=$(cd "$package" && timeout 60 npm audit --audit-level=moderate --fetch-retries=0 --json 2>/dev/null); then
        status=0
    else
        status=1
    fi
    # npm fails in the same way without an answer. Only an answer gives a report.
    if [[ $report != *'"auditReportVersion"'* ]]; then
        not_checked "$package, because npm got no advisories from its registry"
    elif ((status)); then
        echo "$report"
        echo "audit: $package has vulnerable dependencies"
        failed=1
    fi
done
exit "$failed"
