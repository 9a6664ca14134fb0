//! Keeps log files out of the page cache.
//!
//! Their pages would displace those of the tables. Each write would also need new pages, which are
//! expensive in a virtual machine that returns free memory to its host.

use std::fs::File;
use std::io;

/// Removes the first `bytes` of a file from the page cache.
#[cfg(target_os = "linux")]
pub(crate) fn evict(file: &File, bytes: u64) -> io::Result<()> {
    use rustix::fs::{Advice, fadvise};

    // Without a length, the advice would concern the whole file.
    if let Some(length) = std::num::NonZeroU64::new(bytes) {
        fadvise(file, 0, Some(length), Advice::DontNeed)?;
    }
    Ok(())
}

#[cfg(not(target_os = "linux"))]
pub(crate) fn evict(_: &File, _: u64) -> io::Result<()> {
    Ok(())
}

#[cfg(test)]
#[cfg(target_os = "linux")]
pub(crate) mod testing {
    use std::fs::{self, File};
    use std::path::Path;

    use rustix::fs::{Advice, fadvise};

    const PROBE_BYTES: usize = 4 * 1024 * 1024;

    /// Reads a file, and returns how many bytes came from the disk for it.
    pub(crate) fn uncached_bytes(path: &Path) -> usize {
        let total = || {
            let counters = fs::read_to_string("/proc/thread-self/io").unwrap_or_default();
            let mut lines = counters.lines();
            let bytes = lines.find_map(|line| line.strip_prefix("read_bytes: "));
            bytes.map_or(0, |bytes| bytes.parse::<usize>().unwrap())
        };
        let before = total();
        fs::read(path).unwrap();
        total() - before
    }

    /// Whether evictions from the page cache can be observed in `folder`. On tmpfs, for example,
    /// they cannot.
    pub(crate) fn shows_evictions(folder: &Path) -> bool {
        let path = folder.join("probe");
        fs::write(&path, vec![1; PROBE_BYTES]).unwrap();
        let file = File::open(&path).unwrap();
        file.sync_all().unwrap();
        fadvise(&file, 0, None, Advice::DontNeed).unwrap();
        uncached_bytes(&path) >= PROBE_BYTES
    }
}
