//! Divides the limit of open files, so that clients cannot take those of the store.

use folkmoot_storage::RocksOptions;
use rustix::process::{Resource, getrlimit};

/// Files that no client gets: half for the store's tables, and half for the journal, search,
/// uploads and links between nodes.
const RESERVED_MAX: usize = 2_000;
/// Connections that no session gets: for handshakes, also those of nodes, and for HTTP requests.
const SPARE_MAX: usize = 500;
/// Stands for no limit.
const LIMIT_MAX: u64 = 1 << 28;

/// The shares of the open files of a process.
#[derive(Debug, Clone, Copy)]
pub struct FileBudget {
    /// Accepted TCP connections.
    pub connections: usize,
    /// Those of them that may be WebSockets or calls.
    pub sessions: usize,
    store: i32,
}

impl FileBudget {
    /// For the port of the metrics, out of the files that no client gets.
    pub const MONITORING: Self = Self {
        connections: 128,
        sessions: 0,
        store: 0,
    };

    /// For the current limit of this process.
    #[must_use]
    pub fn current() -> Self {
        Self::of(getrlimit(Resource::Nofile).current.unwrap_or(LIMIT_MAX))
    }

    /// For a limit of so many open files.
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
