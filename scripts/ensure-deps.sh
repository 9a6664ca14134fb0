#!/usr/bin/env bash
# Installs what is missing, from Debian's packages, when it may; otherwise
# says what to do. ensure-deps.sh build|node|web|chaos|acme|python|java|debootstrap|package|chat|unpack
set -euo pipefail

as_root() {
    if [ "$(id -u)" -eq 0 ]; then
        "$@"
    else
        sudo -n "$@"
    fi
}

may_install() {
    command -v apt-get >/dev/null || return 1
    [ "$(id -u)" -eq 0 ] || sudo -n true 2>/dev/null
}

updated=
install() {
    echo "==> Installing from Debian's packages: $*"
    if [ -z "$updated" ]; then
        as_root apt-get update -qq
        updated=yes
    fi
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

has_libclang() {
    if [ -n "${LIBCLANG_PATH:-}" ]; then
        [ -f "$LIBCLANG_PATH" ] || compgen -G "$LIBCLANG_PATH/libclang.so*" >/dev/null
        return
    fi
    # libclang-cpp.so beside it is another library.
    compgen -G "/usr/lib/llvm-*/lib/libclang.so*" >/dev/null ||
        compgen -G "/usr/lib/*/libclang-[0-9]*.so*" >/dev/null
}

has_node() {
    command -v node >/dev/null && command -v npm >/dev/null &&
        node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'
}

has_chromium() {
    command -v "${CHROMIUM:-chromium}" >/dev/null
}

has_firefox() {
    command -v "${FIREFOX:-firefox-esr}" >/dev/null
}

ensure_build() {
    if ! command -v cargo >/dev/null; then
        echo "cargo is missing: install Rust 1.100 or newer with rustup, then try again." >&2
        exit 1
    fi
    local wanted=()
    has_libclang || wanted+=(libclang-dev)
    command -v c++ >/dev/null || wanted+=(g++)
    command -v cc >/dev/null || wanted+=(gcc libc6-dev)
    [ "${#wanted[@]}" -eq 0 ] && return
    if may_install; then
        install "${wanted[@]}"
        return
    fi
    cat >&2 <<TEXT
Missing: ${wanted[*]}. RocksDB is C++ and its bindings are made with libclang.

With root:     apt-get install ${wanted[*]}
Without root:  libclang also comes from conda-forge. Into a folder of yours:

    micromamba create -p ~/.cache/folkmoot/libclang -c conda-forge libclang
    export LIBCLANG_PATH=~/.cache/folkmoot/libclang/lib
    export BINDGEN_EXTRA_CLANG_ARGS="-I\$(cc -print-file-name=include)"

A C++ compiler has to be there all the same. Then run make again.
TEXT
    exit 1
}

ensure_node() {
    has_node && return
    cat >&2 <<TEXT
Node.js 26 or newer with npm is missing (found: $(node --version 2>/dev/null || echo none)).
It runs the tests, checks the web parts and gathers the manual. Debian's own nodejs is too old:
install a newer one with a version manager, or from conda-forge into a folder of yours:

    micromamba create -p ~/.cache/folkmoot/node -c conda-forge nodejs=26
    export PATH=~/.cache/folkmoot/node/bin:\$PATH

Then run make again.
TEXT
    exit 1
}

ensure_web() {
    ensure_node
    local wanted=()
    has_chromium || wanted+=(chromium)
    has_firefox || wanted+=(firefox-esr)
    if may_install; then
        [ "${#wanted[@]}" -eq 0 ] || install "${wanted[@]}"
        # Most tests start sooner in it. They also pass without it, and not every system has it.
        [ -n "${CHROMIUM:-}" ] || command -v chromium-headless-shell >/dev/null || install chromium-headless-shell || true
        return
    fi
    [ "${#wanted[@]}" -eq 0 ] && return
    cat >&2 <<TEXT
Missing: ${wanted[*]}. The client and the demo's page are tested in both browsers.
With root:     apt-get install ${wanted[*]}
Without root:  name browsers of yours: export CHROMIUM=/path/to/it FIREFOX=/path/to/it
TEXT
    exit 1
}

has_faketime() {
    [ -f "${FOLKMOOT_LIBFAKETIME:-}" ] ||
        compgen -G "/usr/lib/*/faketime/libfaketimeMT.so.1" >/dev/null ||
        compgen -G "/usr/*lib/faketime/libfaketimeMT.so.1" >/dev/null
}

ensure_chaos() {
    # They are in sbin, which is not in everybody's PATH.
    PATH="$PATH:/usr/sbin:/sbin"
    local wanted=()
    command -v ip >/dev/null || wanted+=(iproute2)
    command -v nft >/dev/null || wanted+=(nftables)
    has_faketime || wanted+=(faketime)
    { command -v unshare && command -v nsenter; } >/dev/null || wanted+=(util-linux)
    [ "${#wanted[@]}" -eq 0 ] && return
    if may_install; then
        install "${wanted[@]}"
        return
    fi
    cat >&2 <<TEXT
Missing: ${wanted[*]}. Chaos runs real nodes in networks of their own, drops their packets
and sets their clocks with them.
With root:     apt-get install ${wanted[*]}
Without root:  programs in a folder of PATH will do, and libfaketimeMT.so.1 wherever
FOLKMOOT_LIBFAKETIME says.
TEXT
    exit 1
}

ensure_acme() {
    command -v pebble >/dev/null && return
    if may_install; then
        install pebble
        return
    fi
    echo "Pebble is missing: apt-get install pebble. The tests order certificates from it." >&2
    exit 1
}

ensure_python() {
    python3 -c 'import ensurepip' 2>/dev/null && return
    if may_install; then
        install python3-venv
        return
    fi
    echo "Python's venv is missing: apt-get install python3-venv. Some tests need programs that come as Python packages." >&2
    exit 1
}

ensure_java() {
    local wanted=()
    jar --version >/dev/null 2>&1 || wanted+=(default-jdk-headless)
    [ -f "${JNA_JAR:-/usr/share/java/jna.jar}" ] || wanted+=(libjna-java)
    [ "${#wanted[@]}" -eq 0 ] && return
    if may_install; then
        install "${wanted[@]}"
        return
    fi
    cat >&2 <<TEXT
Missing: ${wanted[*]}. The Kotlin SDK needs Java 11 or newer, and calls Rust through JNA.
With root:     apt-get install ${wanted[*]}
Without root:  put a JDK into PATH, and name JNA 5.13 or newer: export JNA_JAR=/path/to/jna.jar
TEXT
    exit 1
}

ensure_package() {
    # Node.js and git gather the manual.
    ensure_node
    local wanted=()
    command -v dpkg-shlibdeps >/dev/null || wanted+=(dpkg-dev)
    command -v xz >/dev/null || wanted+=(xz-utils)
    command -v git >/dev/null || wanted+=(git)
    [ "${#wanted[@]}" -eq 0 ] && return
    if may_install; then
        install "${wanted[@]}"
        return
    fi
    echo "Tools for the packages are missing: apt-get install ${wanted[*]}" >&2
    exit 1
}

# What these servers of `make bench-chat` need: SERVER…
ensure_chat() {
    local name needed=(openssl) wanted=()
    for name in "$@"; do
        case $name in
            socketio) needed+=(postgresql) ;;
            ejabberd) needed+=(postgresql ejabberd erlang-p1-pgsql) ;;
            prosody) needed+=(postgresql prosody lua-dbi-postgresql) ;;
            synapse) needed+=(postgresql libjemalloc2) ;;
        esac
    done
    for name in $(printf '%s\n' "${needed[@]}" | sort -u); do
        [ "$name" = postgresql ] && compgen -G "/usr/lib/postgresql/*/bin/postgres" >/dev/null && continue
        dpkg-query -s "$name" 2>/dev/null | grep -x 'Status: install ok installed' >/dev/null || wanted+=("$name")
    done
    [ "${#wanted[@]}" -eq 0 ] && return
    if ! may_install; then
        echo "Chat servers are missing: apt-get install ${wanted[*]}. Or name fewer in SERVERS." >&2
        exit 1
    fi
    install "${wanted[@]}"
    # Debian starts the service of a new package, but the benchmark runs its own.
    for name in "${wanted[@]}"; do
        if [ -x "/etc/init.d/$name" ]; then
            as_root invoke-rc.d "$name" stop
            as_root update-rc.d "$name" disable
        fi
    done
}

# Unpacks a package instead of installing it, which would start its service: DIR PACKAGE
unpack() {
    if may_install && ! apt-cache show "$2" >/dev/null 2>&1; then
        as_root apt-get update -qq
    fi
    cd "$1"
    if command -v apt-get >/dev/null && apt-get download -qq -o APT::Sandbox::User=root "$2"; then
        dpkg -x "$2"_*.deb .
        return
    fi
    echo "$2 is missing: install it with the packages of your system. Some tests need it." >&2
    exit 1
}

case "${1:-}" in
    build) ensure_build ;;
    node) ensure_node ;;
    web) ensure_web ;;
    chaos) ensure_chaos ;;
    acme) ensure_acme ;;
    python) ensure_python ;;
    java) ensure_java ;;
    debootstrap) command -v debootstrap >/dev/null || install debootstrap ;;
    package) ensure_package ;;
    chat) ensure_chat "${@:2}" ;;
    unpack) unpack "${@:2}" ;;
    *)
        echo "usage: $0 build|node|web|chaos|acme|python|java|debootstrap|package|chat|unpack" >&2
        exit 2
        ;;
esac
