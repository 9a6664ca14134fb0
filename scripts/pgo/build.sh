#!/usr/bin/env bash
# Compiles the program of the packages, with profile-guided optimisation, to target/pgo/dist/folkmoot:
# build.sh [instrument] [train] [optimize]
# Without arguments, it takes all three steps. FOLKMOOT_BENCH names a folkmoot-bench that is
# compiled already.
set -euo pipefail
bench=${FOLKMOOT_BENCH:+$(realpath -e "$FOLKMOOT_BENCH")}
cd "$(dirname "$0")/../.."
folder="$(scripts/target-dir.sh)/pgo"
program=$folder/dist/folkmoot
instrumented=$folder/folkmoot-instrumented
counts=$folder/counts
scratch=$folder/scratch
profile=$folder/folkmoot.profdata
llvm_profdata=$(scripts/pgo/ensure-profdata.sh)
# Without this, a new checkout would link the slower RocksDB that librocksdb-sys compiles.
scripts/ensure-rocksdb.sh
# Cargo would take the crates of another run's step for its own.
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9

# The way of a message. Code of these packages that the training does not run becomes small instead
# of fast, so search, calls, files and passwords are not among them. List each of our crates that
# one of these depends on: see rustc.sh.
packages=(
    folkmoot-{crdt,wire,transport,storage,gossip,chat,consensus,replication,ports,actions,cluster,steering,edge}
    blake3 bytes mio openraft openraft-rt openraft-rt-tokio prost quinn quinn-proto quinn-udp rustls
    tokio tokio-rustls tokio-tungstenite tokio-util tungstenite
)

# Compiles these packages with the flag $1, and what depends on them. Cargo does not see the flag.
compile() {
    local flags=(--locked --profile dist --target-dir "$folder")
    cargo clean --quiet "${flags[@]}" --workspace
    cargo clean --quiet "${flags[@]}" "${packages[@]/#/--package=}"
    # The packages have no debug information.
    PGO_FLAG=$1 PGO_PACKAGES="${packages[*]}" RUSTC_WRAPPER=$PWD/scripts/pgo/rustc.sh CARGO_PROFILE_DIST_DEBUG=false \
        cargo build "${flags[@]}" --package folkmoot-node --bin folkmoot
}

# Ends unless the step $1 has left the file $2.
require() {
    if [ ! -f "$2" ]; then
        echo "$2 is missing: run the step \`$1\` first." >&2
        exit 1
    fi
}

instrument() {
    rm -f "$profile"
    compile "-Cprofile-generate=$counts"
    # Nobody shall take it for the result.
    mv "$program" "$instrumented"
    rm -rf "$counts"
    "$instrumented" --version >/dev/null
    if [ ! -d "$counts" ]; then
        echo "$instrumented writes no counts: check that rustc.sh gives the flag to the binary." >&2
        exit 1
    fi
}

load() {
    echo "    folkmoot-bench $*"
    # A node that outlives the load must not keep the lock.
    "$bench" "$@" --folkmoot "$instrumented" >/dev/null 9>&-
}

train() {
    require instrument "$instrumented"
    if [ -z "$bench" ]; then
        cargo build --locked --package folkmoot-bench --bin folkmoot-bench
        bench="$(scripts/target-dir.sh)/debug/folkmoot-bench"
    fi
    echo "==> Counting what nodes run under load, on loopback"
    rm -rf "$counts" "$profile" "$scratch"
    mkdir "$scratch"
    load path --only folkmoot --replicas 3 --runs 1 --seconds 4 --cells latency,window256,window256-many,mixed
    # Ordinary chat: each publisher waits for its answer. Groups and texts differ from those of the
    # published measurements.
    for replicas in 1 3; do
        load path --only folkmoot --replicas "$replicas" --runs 1 --seconds 8 --cells window1-many --groups 300 --texts chat --search
    done
    # New users sign in, join a room, open it and talk.
    load room --viewers 600 --phases chat --seconds 3
    # The same with the TypeScript SDK, whose requests differ, and with chats of two.
    echo "    benches/chat/measure.mjs"
    scripts/ensure-npm.sh benches
    FOLKMOOT=$instrumented BENCH_FOLDER=$scratch CHATS=120 ROOMS='150 700' SEED=41 PATIENCE=20 \
        node benches/chat/measure.mjs folkmoot 600 >/dev/null 9>&-
    rm -r "$scratch"
    # One at a time, because this command succeeds if any of its measurements does.
    for carrier in websocket quic; do
        for rate in 100 10; do
            load fanout --only "$carrier" --rates "$rate" --listeners 200 --seconds 2 --no-most
        done
    done
    for command in counts cursors members storm; do
        load "$command" --quick
    done
    "$llvm_profdata" merge --output "$profile" "$counts"/*.profraw
    # Short commands of the program write counts too, and a node only when it stops cleanly.
    if ! "$llvm_profdata" show --covered "$profile" | grep ChatMachine >/dev/null; then
        rm "$profile"
        echo "No node has written its counts to $counts: run the step \`train\` again." >&2
        exit 1
    fi
}

optimize() {
    require train "$profile"
    compile "-Cprofile-use=$profile"
    if grep --quiet --text __llvm_prf_cnts "$program"; then
        rm "$program"
        echo "The program had instrumented code of an earlier run: delete $folder, and build again." >&2
        exit 1
    fi
}

[ $# -gt 0 ] || set -- instrument train optimize
for step; do
    case $step in
        instrument) instrument ;;
        train) train ;;
        optimize) optimize ;;
        *)
            echo "There is no step \"$step\": choose from instrument, train and optimize." >&2
            exit 2
            ;;
    esac
done
