#!/usr/bin/env bash
# Uses what `make artifacts` has made as a stranger would: in empty folders, without Rust and without the sources.
# install-test.sh [PART…]
#   package, archive           the program in it serves the app and carries a first message
#   a path, such as ./folkmoot the same for any other program, for example one that Cargo has installed
#   npm, tags, python, kotlin, swift
#                              an empty project installs the SDK, and sends a message to the program of the archive
#   vite, next                 an example of docs/examples/ compiles the components, and people chat in Chromium
#                              With FOLKMOOT, these two use that program, and need only the npm packages in artifacts/.
# Without a part, it runs all. The projects are in tests/installs/.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
version=$("$root/scripts/version.sh")
projects=$root/tests/installs
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
downloads=$folder/downloads
platform=linux-$(uname -m)
program=${FOLKMOOT:+$(realpath -e "$FOLKMOOT")}

fail() {
    echo "$1" >&2
    exit 1
}

# Replaces each folder of PATH that has Rust by one with links to its other programs.
hide_rust() {
    local folders entry links path=
    IFS=: read -ra folders <<<"$PATH"
    for entry in "${folders[@]}"; do
        if [ -e "$entry/cargo" ] || [ -e "$entry/rustc" ]; then
            links=$(mktemp -d -p "$folder")
            ln -s "$entry"/* "$links"
            rm -f "$links"/{cargo,rust}*
            entry=$links
        fi
        path+=${path:+:}$entry
    done
    PATH=$path
    unset "${!FOLKMOOT@}" PYTHONPATH NODE_PATH CLASSPATH
    if command -v cargo rustc; then fail "Rust is still in PATH."; fi
}

# Takes only the files that SHA256SUMS lists.
download() {
    [ ! -d "$downloads" ] || return 0
    [ -f "$root/artifacts/SHA256SUMS" ] || fail "artifacts/ has no packages: run \`make artifacts\` first."
    mkdir "$downloads"
    (cd "$root/artifacts" && cut -c 67- SHA256SUMS | xargs cp --parents -t "$downloads" SHA256SUMS)
    (cd "$downloads" && sha256sum --check --quiet SHA256SUMS)
    [ -f "$downloads/folkmoot-node-$version-$platform.tar.gz" ] || fail "artifacts/ has no program: run \`make package\` first."
    tar -xf "$downloads/folkmoot-node-$version-$platform.tar.gz" -C "$folder"
    archived=$folder/folkmoot-node-$version-$platform/folkmoot
}

# PROGRAM [SENDER…]
first_message() {
    "$root/scripts/with-node.sh" "$1" python3 "$projects/first_message.py" "$@"
}

# FOLDER FILE…
has_files() {
    local file
    for file in "${@:2}"; do
        [ -s "$1/$file" ] || fail "$1 lacks $file."
    done
}
manual=(README.md operating/runbooks.md reference/commands.md)

part_package() {
    # Unpacked, because installing would add a user and a service to this machine.
    dpkg-deb --extract "$downloads/folkmoot_$version"-*.deb .
    has_files usr/share/doc/folkmoot "${manual[@]}"
    has_files usr/share man/man1/folkmoot.1.gz bash-completion/completions/folkmoot
    first_message "$PWD/usr/bin/folkmoot"
}

part_archive() {
    has_files "$(dirname "$archived")" "${manual[@]}" man/man1/folkmoot.1.gz completions/folkmoot
    first_message "$archived"
}

# CLIENT REACT
npm_project() {
    npm init --yes >/dev/null
    npm install --no-audit --no-fund "$@" react@19 react-dom@19
    cp "$projects/hello.mjs" .
    first_message "$archived" node hello.mjs
}

part_npm() {
    npm_project "$downloads"/folkmoot-{client,react}-"$version".tgz
}

part_tags() {
    git init --quiet "$folder/folkmoot.git"
    # npm fails on a repository without a branch.
    git -C "$folder/folkmoot.git" -c user.name=ann -c user.email=ann@example.org commit --quiet --allow-empty -m Start
    "$root/scripts/npm-tags.sh" "$folder/folkmoot.git"
    echo allow-git=all >.npmrc # for npm 12
    npm_project "git+file://$folder/folkmoot.git#npm-"{client,react}-"$version"
}

# EXAMPLE TEST
web_example() {
    local packages=$downloads
    [ -z "$program" ] || packages=$root/artifacts
    cp -R "$root/docs/examples/$1/." .
    npm install --no-audit --no-fund "$packages"/folkmoot-{client,react}-"$version".tgz
    FOLKMOOT=${program:-$archived} NEXT_TELEMETRY_DISABLED=1 node --test-reporter=spec "$projects/$2"
}

part_vite() {
    web_example support vite.mjs
}

part_next() {
    web_example live next.mjs
}

part_python() {
    python3 -m venv venv
    venv/bin/pip install --quiet --disable-pip-version-check --no-index --find-links "$downloads" "folkmoot==$version"
    cp "$projects/hello.py" .
    first_message "$archived" venv/bin/python hello.py
}

part_kotlin() {
    local stem=$downloads/maven/org/folkmoot/folkmoot-jvm/$version/folkmoot-jvm-$version kotlin jars name
    kotlin=$("$root/scripts/ensure-kotlin.sh")
    # The class path has only what the POM names. Those libraries come from this machine.
    jars=$stem.jar
    while read -r name; do
        case $name in
            jna) jars+=:${JNA_JAR:-/usr/share/java/jna.jar} ;;
            *) jars+=:$kotlin/lib/$name.jar ;;
        esac
    done < <(sed -n '/<dependencies>/,$s|.*<artifactId>\(.*\)</artifactId>|\1|p' "$stem.pom")
    cp "$projects/Hello.kt" .
    "$kotlin/bin/kotlinc" -no-stdlib -jvm-target 11 -classpath "$jars" -d classes Hello.kt
    first_message "$archived" java -classpath "classes:$jars" HelloKt
}

part_swift() {
    local system
    system=$("$root/scripts/ensure-swift.sh")
    if [ -z "$system" ]; then
        echo "The Swift package cannot be tried: put Swift 6 into PATH, run this as root on Debian, or name the other parts." >&2
        exit 1
    fi
    tar -xf "$downloads/folkmoot-swift-$version-$platform.tar.gz"
    cp -R "$projects/swift/." .
    "$root/scripts/swift.sh" . build --quiet
    first_message "$archived" "$root/scripts/swift.sh" . run --skip-build Hello
}

[ $# -gt 0 ] || set -- package archive npm tags vite next python kotlin swift
parts=()
for part in "$@"; do
    if [[ $part = */* && -f $part && -x $part ]]; then
        parts+=("$(realpath "$part")")
    elif declare -F "part_$part" >/dev/null; then
        parts+=("$part")
    else
        fail "usage: $0 [package|archive|npm|tags|vite|next|python|kotlin|swift|PATH/OF/PROGRAM]…"
    fi
done
hide_rust
for part in "${parts[@]}"; do
    echo "==> $part"
    cd "$(mktemp -d -p "$folder" project-XXXXXX)"
    if [[ $part = /* ]]; then
        first_message "$part"
    elif [[ -n $program && ($part = vite || $part = next) ]]; then
        "part_$part"
    else
        download
        [[ $part = package || $part = archive || -d $downloads/maven ]] || fail "artifacts/ has no SDKs: run \`make sdks\` first."
        "part_$part"
    fi
done
