use mimalloc::sys::mi_option_allow_thp;
use mimalloc::{option_get, option_set};

use super::{mi_option_arena_purge_mult, mi_option_purge_delay, set_options_except};

#[test]
fn free_memory_is_kept_for_ten_seconds_unless_the_operator_sets_a_delay() {
    let delay = || option_get(mi_option_purge_delay) * option_get(mi_option_arena_purge_mult);
    option_set(mi_option_purge_delay, 7);
    set_options_except(|variable| variable == "MIMALLOC_PURGE_DELAY");
    assert_eq!(delay(), 7);
    set_options_except(|_| false);
    assert_eq!(delay(), 10_000);
}

#[test]
fn mimalloc_does_not_split_huge_pages_by_default() {
    const WHOLE_HUGE_PAGES: std::ffi::c_long = 2;
    assert_eq!(option_get(mi_option_allow_thp), WHOLE_HUGE_PAGES);
}
