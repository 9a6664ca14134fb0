#!/usr/bin/env bash
# Cargo's RUSTC_WRAPPER for build.sh: compiles the packages in PGO_PACKAGES with PGO_FLAG.
# With RUSTFLAGS, Cargo would optimise all crates twice.

# Build scripts, macros and their dependencies are not optimised, and no part of the program.
[[ " $* " = *" opt-level="[3s]" "* ]] || exec "$@"

if [[ " $PGO_PACKAGES " = *" $CARGO_PKG_NAME "* ]]; then
    exec "$@" "$PGO_FLAG"
fi
# The rest of the instrumented program only has to run. None of the packages above may depend on a
# crate that is compiled differently here: its counts would not fit the final code.
if [[ $PGO_FLAG = -Cprofile-generate=* && $CARGO_PKG_NAME = folkmoot-* ]]; then
    # The flag links the code that writes the counts.
    exec "$@" -Copt-level=0 ${CARGO_BIN_NAME:+"$PGO_FLAG"}
fi
# Most of an idle node's memory is the mapped program. These flags shorten its table of relocations,
# and merge the generic functions that several crates have compiled alike. Only LLD can merge them,
# which is Rust's linker on x86-64.
if [[ -n ${CARGO_BIN_NAME:-} && $(uname -m) = x86_64 ]]; then
    exec "$@" -Clink-arg=-Wl,-z,pack-relative-relocs,--icf=all
fi
exec "$@"
