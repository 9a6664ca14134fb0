#!/usr/bin/env bash
# Cargo's RUSTC_WRAPPER for the tests. A test program compiles its crate a second time, and
# optimising it takes longer than its tests run. Libraries and nodes stay optimised, and so do the
# tests that calculate much. The program of the chaos test mostly waits for its nodes.
case "${CARGO_CRATE_NAME:-} $* " in
    "folkmoot_crdt "* | "folkmoot_replication "* | "folkmoot_storage "* | "folkmoot_gossip "*) ;;
    # These tests often fail in a function that many share, so their backtraces have line numbers.
    "processes "* | "folkmoot_chaos "*) exec "$@" -C opt-level=0 -C debuginfo=line-tables-only -C strip=none ;;
    *" --test "*) exec "$@" -C opt-level=0 ;;
esac
exec "$@"
