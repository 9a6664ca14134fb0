//! The allocator and its options.

use std::env;
use std::ffi::c_long;

use mimalloc::sys::{mi_option_arena_purge_mult, mi_option_purge_delay, mi_option_t};

/// Uses mimalloc, because a node allocates and frees millions of small buffers a second. RocksDB
/// keeps the system's allocator: with mimalloc's feature `override`, the program crashes under
/// libfaketime, and is no faster.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The options of a node, each with the environment variable that overrides it. mimalloc returns
/// free memory to the system after the product of these two, in milliseconds. Its default is too
/// short: a busy node needs that memory again for its next checkpoint, and pays a page fault for
/// each page.
const OPTIONS: [(&str, mi_option_t, c_long); 2] = [
    ("MIMALLOC_PURGE_DELAY", mi_option_purge_delay, 10_000),
    ("MIMALLOC_ARENA_PURGE_MULT", mi_option_arena_purge_mult, 1),
];

/// Sets those `OPTIONS` that the operator has not set in the environment.
pub(crate) fn set_options() {
    set_options_except(|variable| env::var_os(variable).is_some());
}

fn set_options_except(is_overridden: impl Fn(&str) -> bool) {
    for (variable, option, value) in OPTIONS {
        if !is_overridden(variable) {
            mimalloc::option_set(option, value);
        }
    }
}

#[cfg(test)]
mod tests;
