//! Keeps the heap of a small node out of transparent huge pages.
//!
//! A huge page takes 2 MiB of memory as soon as one of its bytes is used, so a small heap takes
//! several times its size. A large heap needs them, because they save most page faults.

#[cfg(test)]
mod tests;

use std::time::Duration;

use rustix::thread::{disable_transparent_huge_pages, transparent_huge_pages_are_disabled};

/// The resident anonymous memory from which a process gets huge pages, in KiB.
const LARGE_KIB: u64 = 256 * 1024;
/// Interval between two checks of that memory.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Turns huge pages off for this process at once. The returned future turns them on again when the
/// heap is large. Returns `None` if the system refuses, or the operator has turned them off.
#[must_use]
pub fn postpone() -> Option<impl Future<Output = ()>> {
    if transparent_huge_pages_are_disabled().ok()? {
        return None;
    }
    disable_transparent_huge_pages(true).ok()?;
    Some(async {
        while std::fs::read_to_string("/proc/self/status").is_ok_and(|status| is_small(&status)) {
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
        if let Err(error) = disable_transparent_huge_pages(false) {
            tracing::warn!(%error, "cannot turn on huge pages, which costs some speed");
        }
    })
}

/// Whether the text of `/proc/self/status` shows a small heap.
fn is_small(status: &str) -> bool {
    let mut words = status.split_ascii_whitespace();
    let kib = words
        .find(|word| *word == "RssAnon:")
        .and_then(|_| words.next());
    kib.and_then(|kib| kib.parse::<u64>().ok())
        .is_some_and(|kib| kib < LARGE_KIB)
}
