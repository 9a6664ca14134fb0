#!/usr/bin/env bash
# Compiles RocksDB once for this machine, and tells Cargo where the library is.
#
# librocksdb-sys would compile RocksDB again for each profile and each checkout,
# file by file. This script compiles the same sources in a few large units: that
# takes a third of the time. All builds of all checkouts link the result.
# Cargo reads its folder from .cargo/rocksdb.toml, which .cargo/config.toml
# includes if it exists. Without that file librocksdb-sys compiles RocksDB itself.
set -euo pipefail
cd "$(dirname "$0")/.."

cxx=${CXX:-c++}
# Raise this after a change of `compile`, so that machines compile the library again.
recipe=2
sources_per_unit=48
# Folkmoot does not use these sources, or not while it reads and writes messages.
# Others need them to link, so they are compiled without optimisation.
rarely_run=$(paste -sd '|' <<'SOURCES'
^(options|test_util|tools|trace_replay|utilities)/
^cache/(compressed_secondary|secondary|tiered_secondary)_cache
^db/(blob/|c\.cc|convenience|db_filesnapshot|db_info_dumper|error_handler|event_helpers)
^db/(experimental|external_sst|forward_iterator|import_column|internal_stats|malloc_stats)
^db/(manifest_ops|repair|transaction_log|version_edit_handler|wal_edit|wal_manager)
^db/compaction/compaction_(picker|service)
^db/db_impl/(compacted_db_impl|db_impl_(debug|experimental|files|follower|open|readonly|secondary))
^env/(composite_env|env|env_chroot|env_encryption|file_system_tracer|fs_on_demand|fs_remap|mock_env)\.cc
^file/(delete_scheduler|sst_file_manager)
^logging/
^memtable/(hash|vector|wbwi)
^monitoring/(in_memory_stats|persistent_stats|thread_status)
^table/(adaptive|cuckoo|plain)/
^table/(external_table|sst_file)
SOURCES
)
# The definitions of librocksdb-sys' build script for Linux.
flags=(-std=c++20 -fPIC -fno-omit-frame-pointer -w -include cstdint
    -DNDEBUG -DLZ4=1 -DZSTD=1 -DHAVE_ALIGNED_NEW -DHAVE_UINT128_EXTENSION
    -DOS_LINUX -DROCKSDB_PLATFORM_POSIX -DROCKSDB_LIB_IO_POSIX -DROCKSDB_SCHED_GETCPU_PRESENT
    -DROCKSDB_AUXV_GETAUXVAL_PRESENT -DROCKSDB_FALLOCATE_PRESENT -DROCKSDB_RANGESYNC_PRESENT)
# With -fPIC alone, GCC inlines no exported function. Folkmoot reads none of RocksDB's counters for
# each thread.
flags+=(-fno-semantic-interposition -DNPERF_CONTEXT -DNIOSTATS_CONTEXT)
# Checksums use the processor's instructions. Nothing else does, so that the
# program can still say on an older processor what it lacks.
case "$(uname -m)" in
    x86_64) checksum_flags=(-msse4.2 -mpclmul) ;;
    aarch64) checksum_flags=(-march=armv8-a+crc+crypto) ;;
    *) checksum_flags=() ;;
esac

if [ "$(uname -s)" != Linux ]; then
    exit 0 # librocksdb-sys knows the flags of other systems
fi
if [ -n "${ROCKSDB_LIB_DIR:-}" ] && [ ! -e .cargo/rocksdb.toml ]; then
    exit 0 # the user brings a library
fi

# The folder of a dependency's sources, in the version of Cargo.lock.
metadata=$(cargo metadata --locked --format-version 1)
source_of() {
    grep -oE "\"manifest_path\":\"[^\"]*/$1-[0-9][^\"/]*/Cargo.toml\"" <<<"$metadata" | head -n 1 | cut -d '"' -f 4 | xargs dirname
}
rocksdb=$(source_of librocksdb-sys)
lz4=$(source_of lz4-sys)
zstd=$(source_of zstd-sys)

key=$({
    basename -a "$rocksdb" "$lz4" "$zstd"
    "$cxx" --version | head -n 1
    "$cxx" -dumpmachine
    echo "$recipe" "$sources_per_unit" "$rarely_run" "${flags[@]}" "${checksum_flags[@]}"
} | sha256sum | cut -c 1-16)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/folkmoot/rocksdb
library=$cache/$(basename "$rocksdb")-$key

# Compiles the unit $1 unless an earlier run has. Prints a line when it is done.
compile_unit() {
    local unit=$1 level=-O2 # that of RocksDB's own release builds
    shift
    if [[ $(basename "$unit") = rare* ]]; then
        level=-O0
    fi
    if [ ! -f "$unit.o" ]; then
        "$@" "$level" -c "$unit.cc" -o "$unit.o.part"
        mv "$unit.o.part" "$unit.o"
    fi
    echo "$unit"
}
export -f compile_unit

# Writes the sources of the standard input as units into the folder $1, with names that begin with $2.
write_units() {
    sed 's/.*/#include "&"/' |
        split --lines="$sources_per_unit" --numeric-suffixes --additional-suffix=.cc - "$1/$2"
}

compile() {
    local work=$1 sources includes total started done=0 minutes
    sources=$(sed -e 's/^ *//' -e '/^$/d' "$rocksdb/rocksdb_lib_sources.txt" |
        grep -v '^util/\(build_version\|crc32c\)\.cc$')
    grep -vE "$rarely_run" <<<"$sources" | write_units "$work" often
    grep -E "$rarely_run" <<<"$sources" | write_units "$work" rare
    echo '#include "util/crc32c.cc"' >"$work/often-checksum.cc"
    echo '#include "build_version.cc"' >"$work/often-version.cc"

    includes=(-I "$rocksdb/rocksdb/include" -I "$rocksdb/rocksdb" -I "$rocksdb" -I "$lz4/liblz4/lib" -I "$zstd/zstd/lib")
    total=$(find "$work" -name '*.cc' | wc -l)
    started=$SECONDS
    compile_unit "$work/often-checksum" "$cxx" "${flags[@]}" "${checksum_flags[@]}" "${includes[@]}" >"$work/progress"
    find "$work" -name '*.cc' ! -name often-checksum.cc | sort | sed 's/\.cc$//' |
        xargs -P "$(nproc)" -I {} bash -ec 'compile_unit "$@"' _ {} "$cxx" "${flags[@]}" "${includes[@]}" |
        while read -r; do
            done=$((done + 1))
            minutes=$(((SECONDS - started) / 60))
            echo "    RocksDB: $((done + 1)) of $total parts compiled after $minutes min"
        done
    # Both kinds of units have copies of the same inline functions, and a linker
    # keeps the first copy that it loads. One object fixes that order: from an
    # archive, it would first load the C interface, which is not optimised.
    ld -r -o "$work/rocksdb.o" "$work"/often*.o "$work"/rare*.o
    ar crs "$work/librocksdb.a" "$work/rocksdb.o"
    rm "$work"/*.o "$work"/*.cc "$work/progress"
}

if [ ! -f "$library/librocksdb.a" ]; then
    mkdir -p "$library.part"
    # Two checkouts may come here at the same time: the second one waits.
    exec 9>"$library.lock"
    flock 9
    if [ ! -f "$library/librocksdb.a" ]; then
        echo "==> Compiling RocksDB, once for this machine: up to 10 minutes on two cores"
        compile "$library.part"
        mv -T "$library.part" "$library"
    fi
fi

config="# Written by scripts/ensure-rocksdb.sh
[env]
ROCKSDB_LIB_DIR = \"$library\"
ROCKSDB_STATIC = \"1\""
if [ "${#checksum_flags[@]}" -gt 0 ]; then
    # With it the program checks at its start that the processor has the instructions.
    config+="
ROCKSDB_HARDWARE_CHECKSUMS = \"1\""
fi
if [ "$(cat .cargo/rocksdb.toml 2>/dev/null)" != "$config" ]; then
    echo "$config" >.cargo/rocksdb.toml
fi
