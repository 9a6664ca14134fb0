use super::{LARGE_KIB, is_small};

#[test]
fn only_anonymous_memory_counts_and_an_unknown_size_is_large() {
    let status = |kib: u64| format!("VmRSS:\t 900000 kB\nRssAnon:\t {kib} kB\nRssFile:\t 1 kB\n");
    assert!(is_small(&status(LARGE_KIB - 1)));
    assert!(!is_small(&status(LARGE_KIB)));
    assert!(!is_small("VmRSS:\t 1 kB\n"));
}
