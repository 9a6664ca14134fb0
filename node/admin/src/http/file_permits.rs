//! Keeps the accepted TCP connections within the [`FileBudget`].

use std::io;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use folkmoot_node_core::file_budget::FileBudget;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

const WARN_EVERY: Duration = Duration::from_secs(60);

/// The permits for all client ports together, which share the process's limit of open files.
pub(super) static OF_CLIENTS: LazyLock<Arc<FilePermits>> =
    LazyLock::new(|| FilePermits::new(FileBudget::current()));

pub(super) struct FilePermits {
    budget: FileBudget,
    connections: Arc<Semaphore>,
    sessions: Arc<Semaphore>,
    /// When the last warning about refused clients was logged.
    warned: Mutex<Option<Instant>>,
}

/// The permit for one connection's file descriptor. Hold it as long as the connection is open.
pub(super) struct FilePermit {
    all: Arc<FilePermits>,
    _connection: OwnedSemaphorePermit,
    session: Option<OwnedSemaphorePermit>,
}

impl FilePermits {
    pub(super) fn new(budget: FileBudget) -> Arc<Self> {
        Arc::new(Self {
            budget,
            connections: Arc::new(Semaphore::new(budget.connections)),
            sessions: Arc::new(Semaphore::new(budget.sessions)),
            warned: Mutex::new(None),
        })
    }

    pub(super) fn take(self: &Arc<Self>) -> io::Result<FilePermit> {
        Ok(FilePermit {
            all: Arc::clone(self),
            _connection: self.acquire(&self.connections)?,
            session: None,
        })
    }

    /// Whether idle connections must make room for new ones.
    pub(super) fn are_scarce(&self) -> bool {
        self.connections.available_permits() < self.spare() / 2
    }

    /// Returns the limit `most` on new connections from one IP address, lowered while file
    /// descriptors are scarce, so that one address cannot take the last ones.
    pub(super) fn for_one_address(&self, most: usize) -> usize {
        match self.are_scarce() {
            true => most.min(self.spare().div_ceil(8)),
            false => most,
        }
    }

    /// The number of connections that are reserved for HTTP requests and handshakes, so that
    /// sessions cannot take them.
    fn spare(&self) -> usize {
        self.budget.connections - self.budget.sessions
    }

    fn acquire(&self, from: &Arc<Semaphore>) -> io::Result<OwnedSemaphorePermit> {
        Arc::clone(from).try_acquire_owned().map_err(|_| {
            let mut warned = self.warned.lock();
            // Do not warn for the metrics port, which would get no more file descriptors from a
            // higher limit.
            let is_for_clients = self.budget.sessions > 0;
            if is_for_clients && warned.is_none_or(|at| at.elapsed() >= WARN_EVERY) {
                *warned = Some(Instant::now());
                tracing::warn!(
                    clients_max = self.budget.sessions,
                    "refusing clients over TCP: raise the limit for open files (LimitNOFILE or `ulimit -Hn`), and restart the node"
                );
            }
            io::Error::new(io::ErrorKind::ConnectionRefused, "too many open files")
        })
    }
}

impl FilePermit {
    /// Counts the connection as a session (a WebSocket or a call), which is never closed to make
    /// room for another connection.
    pub(super) fn begin_session(&mut self) -> io::Result<()> {
        if self.session.is_none() {
            self.session = Some(self.all.acquire(&self.all.sessions)?);
        }
        Ok(())
    }
}
