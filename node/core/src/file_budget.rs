//! Divides the limit of open files, so that clients cannot use up the file descriptors that the
//! store needs.

use folkmoot_storage::RocksOptions;
use rustix::process::{Resource, getrlimit};

/// Maximum number of file descriptors that are withheld from clients: half for the store's tables,
/// and half for the journal, search, uploads and links between nodes.
const RESERVED_MAX: usize = 2_000;
/// Maximum number of connections that are withheld from sessions. They serve HTTP requests and
/// handshakes, including those of nodes.
const SPARE_MAX: usize = 500;
/// The number of open files to assume if the system sets no limit.
const LIMIT_MAX: u64 = 1 << 28;

/// How the file descriptors of the process are divided.
#[derive(Debug, Clone, Copy)]
pub struct FileBudget {
    /// Maximum number of accepted TCP connections.
    pub connections: usize,
    /// Maximum number of `connections` that may be WebSockets or calls.
    pub sessions: usize,
    /// Maximum number of files that the store may keep open.
    store: i32,
}

impl FileBudget {
    /// The budget of the metrics port. It comes out of the descriptors that are withheld from
    /// clients.
    pub const MONITORING: Self = Self {
        connections: 128,
        sessions: 0,
        store: 0,
    };

    /// The budget for this process's current limit of open files.
    #[must_use]
    pub fn current() -> Self {
        Self::of(getrlimit(Resource::Nofile).current.unwrap_or(LIMIT_MAX))
    }

    /// The budget for a limit of `limit` open files.
    #[must_use]
    pub fn of(limit: u64) -> Self {
        let limit = limit.min(LIMIT_MAX) as usize;
        let reserved = (limit / 2).min(RESERVED_MAX);
        let connections = limit - reserved;
        Self {
            connections,
            sessions: connections - (connections / 4).min(SPARE_MAX),
            store: (reserved / 2) as i32,
        }
    }

    pub(crate) fn store_options(self) -> RocksOptions {
        RocksOptions {
            open_files: self.store,
            ..RocksOptions::default()
        }
    }
}

#[cfg(test)]
#[test]
fn a_low_limit_shrinks_all_shares() {
    let (low, high) = (FileBudget::of(1_024), FileBudget::of(152_500));
    assert_eq!((low.store, low.connections, low.sessions), (256, 512, 384));
    assert_eq!(high.sessions, 150_000);
    assert_eq!(high.store_options(), RocksOptions::default());
}
