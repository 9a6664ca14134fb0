#!/usr/bin/env bash
# Commits each npm package of artifacts/ without a parent, as the tags npm-client-VERSION and npm-react-VERSION, and
# prints them. npm installs only from the top of a repository: npm install git+URL#npm-client-VERSION
# It changes no branch, file or existing tag, and pushes nothing: npm-tags.sh REPOSITORY
set -euo pipefail
GIT_DIR=$(git -C "${1:?usage: $0 REPOSITORY}" rev-parse --absolute-git-dir)
cd "$(dirname "$0")/.."
version=$(scripts/version.sh)
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
export GIT_DIR
export GIT_{AUTHOR,COMMITTER}_NAME='Folkmoot maintainers' GIT_{AUTHOR,COMMITTER}_EMAIL=maintainers@folkmoot.example

touch "$build/new-tags"
for name in client react; do
    tag=npm-$name-$version package=artifacts/folkmoot-$name-$version.tgz
    if [ ! -f "$package" ]; then
        echo "$package is missing: run \`make sdks\` first." >&2
        exit 1
    fi
    mkdir "$build/$name"
    tar --extract --strip-components=1 --file "$package" -C "$build/$name"
    # With scripts, npm would try to build the package.
    (cd "$build/$name" && npm pkg delete scripts devDependencies)
    export GIT_INDEX_FILE=$build/$name.index
    git -C "$build/$name" --work-tree=. add --force .
    tree=$(git write-tree)
    if ! tagged=$(git rev-parse --quiet --verify "refs/tags/$tag^{tree}"); then
        commit=$(git commit-tree -m "Release @folkmoot/$name $version" "$tree")
        echo "create refs/tags/$tag $commit" >>"$build/new-tags"
    elif [ "$tagged" != "$tree" ]; then
        echo "The tag $tag exists with other files, so no tag was made: raise the version." >&2
        exit 1
    fi
done
git update-ref --stdin <"$build/new-tags"
printf '%s\n' npm-{client,react}-"$version"
