//! How much memory this process may use.

use std::path::Path;

/// The memory of the machine, or the limit of the container or service if that is lower. `None` on
/// systems other than Linux.
pub(crate) fn bytes() -> Option<u64> {
    from_files(|path| std::fs::read_to_string(path).ok())
}

fn from_files(read: impl Fn(&Path) -> Option<String>) -> Option<u64> {
    let info = read(Path::new("/proc/meminfo"))?;
    let total = info
        .lines()
        .find_map(|line| line.strip_prefix("MemTotal:"))?;
    let kib: u64 = total.split_whitespace().next()?.parse().ok()?;
    let groups = read(Path::new("/proc/self/cgroup")).unwrap_or_default();
    let group = groups.lines().find_map(|line| line.strip_prefix("0::/"));
    let root = Path::new("/sys/fs/cgroup");
    let parents = Path::new(group.unwrap_or_default()).ancestors();
    let files = parents.map(|group| root.join(group).join("memory.max"));
    let of_version_1 = root.join("memory/memory.limit_in_bytes");
    let limits = files
        .chain([of_version_1])
        .filter_map(|file| read(&file)?.trim().parse().ok());
    limits.chain([kib * 1024]).min()
}

#[cfg(test)]
mod tests;
