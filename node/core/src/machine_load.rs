//! How busy the machine of this node is.

use std::path::Path;

use rustix::fs::statvfs;

/// Measures the processor time that all programs of this machine use.
#[derive(Debug, Default)]
pub(crate) struct ProcessorLoad {
    /// The cumulative busy time and total time at the last call of `percent`.
    last: Option<(u64, u64)>,
}

impl ProcessorLoad {
    /// The part of the time since the last call in which the processors worked, in percent. 0 on
    /// the first call, and on systems other than Linux.
    pub(crate) fn percent(&mut self) -> u8 {
        let now = std::fs::read_to_string("/proc/stat").ok();
        let now = now.as_deref().and_then(busy_and_total);
        let last = std::mem::replace(&mut self.last, now);
        let (Some((busy, total)), Some((busy_before, total_before))) = (now, last) else {
            return 0;
        };
        let total = total.saturating_sub(total_before).max(1);
        let busy = busy.saturating_sub(busy_before).min(total);
        (busy * 100 / total) as u8
    }
}

/// Reads the line `cpu  user nice system idle iowait ...`.
fn busy_and_total(text: &str) -> Option<(u64, u64)> {
    let times: Vec<u64> = text
        .lines()
        .next()?
        .split_ascii_whitespace()
        .skip(1)
        .take(8)
        .map(|time| time.parse().ok())
        .collect::<Option<_>>()?;
    let waiting: u64 = times.get(3..5)?.iter().sum();
    let total: u64 = times.iter().sum();
    Some((total - waiting, total))
}

/// Free space on the disk with this folder, in percent.
pub(crate) fn free_disk_percent(folder: &Path) -> Option<u8> {
    let disk = statvfs(folder).ok()?;
    let percent = disk.f_bavail.checked_mul(100)?.checked_div(disk.f_blocks)?;
    u8::try_from(percent.min(100)).ok()
}

#[cfg(test)]
mod tests;
