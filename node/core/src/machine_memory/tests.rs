use super::*;

#[test]
fn the_lowest_limit_counts() {
    for (limit, expected) in [("max\n", 8192), ("5000\n", 5000), ("9000\n", 8192)] {
        let found = from_files(|path| {
            let text = match path.to_str()? {
                "/proc/meminfo" => "MemTotal:     8 kB\nMemFree: 1 kB\n",
                "/proc/self/cgroup" => "0::/pod/node\n",
                "/sys/fs/cgroup/pod/memory.max" => limit,
                _ => return None,
            };
            Some(text.to_owned())
        });
        assert_eq!(found, Some(expected));
    }
}
