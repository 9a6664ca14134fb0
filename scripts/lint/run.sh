#!/usr/bin/env bash
# Lints the TypeScript, JavaScript and Python of the current checkout, checks its format, and checks
# the types of all but tests. With --fix, it first repairs what the tools can repair.
#
# The files in exempt.txt are older than these checks. This command made the list:
#   git ls-tree -r --name-only 87febcc | grep -E '\.([cm]?[jt]sx?|pyi?)$' | grep -vE '/(dist|gen)/'
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$(dirname "$(dirname "$here")")
case "$*" in
    "" | --fix) fix=$* ;;
    *) echo "usage: $0 [--fix]" >&2 && exit 2 ;;
esac
cd "$(git rev-parse --show-toplevel 2>/dev/null || pwd)"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# To an empty repository all files are new. So this lists them whether or not they are committed, and
# also in an unpacked archive. The programs of releases never change.
git init --quiet --bare "$scratch/git"
GIT_INDEX_FILE=$scratch/index git --git-dir="$scratch/git" --work-tree=. ls-files -z --others --exclude-standard \
    -- . ':(exclude,attr:linguist-generated)' ':(exclude)tests/released' >"$scratch/files"

is_test() {
    [[ /$1 =~ /tests?[/.]|\.test\.|/test_[^/]*$ ]]
}

scripts=() script_sources=() python=() python_sources=()
while IFS= read -r -d '' file; do
    if [[ $file =~ \.[cm]?[jt]sx?$ ]]; then
        scripts+=("$file")
        # These need the packages of the benchmarks, which only `make bench` installs.
        [[ -z ${BENCHES:-} && $file =~ ^benches/(chat|growth|shared)/ ]] && continue
        # A package checks the types of its own TypeScript, with its own settings.
        is_test "$file" || [[ $file =~ ^(web/src|client-sdk/(web|react)/src|docs/examples/(assistant|live|marketplace|phones/expo|support))/.*\.tsx?$ ]] ||
            script_sources+=("$file")
    elif [[ $file =~ \.pyi?$ ]]; then
        python+=("$file")
        is_test "$file" || python_sources+=("$file")
    fi
done < <(grep -zvxFf "$here/exempt.txt" "$scratch/files")

# tsc also reports the exempt files that these import.
check_script_types() {
    local status=0
    "$here/node_modules/.bin/tsc" --noEmit --strict --allowJs --checkJs --skipLibCheck --pretty false \
        --target es2023 --module preserve --allowImportingTsExtensions --jsx preserve \
        --typeRoots "$here/node_modules/@types" --types node "$@" >"$scratch/errors" || status=$?
    [ "$status" -eq 0 ] && return
    [ -s "$scratch/errors" ] || return 1
    awk -F '(' 'NR == FNR { exempt[$0]; next }
        /^[^ ]/ { counts = !($1 in exempt) }
        counts { print; failed = 1 }
        END { exit failed }' "$here/exempt.txt" "$scratch/errors"
}

failed=0
if ((${#scripts[@]})); then
    "$root/scripts/ensure-npm.sh" scripts/lint
    "$here/node_modules/.bin/biome" check --error-on-warnings ${fix:+--write} "${scripts[@]}" || failed=1
    if ((${#script_sources[@]})); then
        check_script_types "${script_sources[@]}" || failed=1
    fi
fi
if ((${#python[@]})); then
    tools=$("$root/scripts/ensure-python.sh" lint ruff==0.17.9 mypy==2.5.0)
    "$tools/ruff" check --no-cache ${fix:+--fix} "${python[@]}" || failed=1
    [ -z "$fix" ] || "$tools/ruff" format --no-cache "${python[@]}"
    "$tools/ruff" format --no-cache --diff "${python[@]}" || failed=1
    # One by one, because programs in different folders may have the same name.
    for file in "${python_sources[@]}"; do
        "$tools/mypy" --strict --follow-imports=silent --ignore-missing-imports --cache-dir="$scratch/mypy" "$file" || failed=1
    done
fi
if ((failed)); then
    echo "The linters found the errors above. \`scripts/lint/run.sh --fix\` repairs the format." >&2
fi
exit "$failed"
