//! Counts bytes and frames by kind of peer and remote region.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use crate::port::{Carrier, ConnectionStats, PeerKind};

/// The properties by which connections are counted.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Label {
    /// `client`, `node`, `joiner` or `edge`.
    pub peer: &'static str,
    /// The region of the remote node; empty for all other peers.
    pub region: String,
    /// The carrier.
    pub carrier: Carrier,
}

impl Label {
    /// The label of a connection with `peer` over `carrier`.
    #[must_use]
    pub fn new(peer: &PeerKind, carrier: Carrier) -> Self {
        let (peer, region) = match peer {
            PeerKind::Client => ("client", String::new()),
            PeerKind::Node { region, .. } => ("node", region.clone()),
            PeerKind::Joiner => ("joiner", String::new()),
            PeerKind::Edge => ("edge", String::new()),
        };
        Self {
            peer,
            region,
            carrier,
        }
    }
}

/// The totals of all open and closed connections with the same label.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    /// The label of these connections.
    pub label: Label,
    /// Number of open connections.
    pub open: u64,
    /// Number of connections since the start.
    pub made: u64,
    /// The summed traffic of these connections.
    pub total: ConnectionStats,
}

/// The inner part of a connection, which can report its traffic.
pub(crate) trait Measured: Send + Sync {
    fn measure(&self) -> ConnectionStats;
}

/// The open connections by their numbers, and the totals of the closed ones.
#[derive(Default)]
struct Registry {
    /// The number that the most recently registered connection got.
    next: u64,
    live: BTreeMap<u64, (Label, Weak<dyn Measured>)>,
    /// For each label, the number of closed connections and their summed traffic.
    closed: BTreeMap<Label, (u64, ConnectionStats)>,
}

/// The traffic counters of all connections of an endpoint or node, grouped by label. Can be shared.
#[derive(Default)]
pub struct Counters {
    registry: Mutex<Registry>,
}

impl std::fmt::Debug for Counters {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.snapshot()).finish()
    }
}

impl Counters {
    /// Creates empty counters.
    #[must_use]
    pub fn new() -> Arc<Self> {
        Arc::default()
    }

    /// The totals by label, in the order of the labels. Iterates over all open connections.
    #[must_use]
    pub fn snapshot(&self) -> Vec<Row> {
        // Keep the upgraded references until the lock is released: one of them may be the
        // last, and dropping it takes the lock.
        let mut held = Vec::new();
        let mut rows: BTreeMap<Label, Row> = BTreeMap::new();
        let row = |label: &Label| Row {
            label: label.clone(),
            open: 0,
            made: 0,
            total: ConnectionStats::default(),
        };
        {
            let registry = self.registry.lock();
            for (label, (made, total)) in &registry.closed {
                let entry = rows.entry(label.clone()).or_insert_with(|| row(label));
                entry.made += made;
                entry.total.add(total);
            }
            for (label, source) in registry.live.values() {
                let Some(source) = source.upgrade() else {
                    continue;
                };
                let entry = rows.entry(label.clone()).or_insert_with(|| row(label));
                entry.open += 1;
                entry.made += 1;
                entry.total.add(&source.measure());
                held.push(source);
            }
        }
        rows.into_values().collect()
    }

    /// Adds a connection and returns its number for [`Self::retire`].
    pub(crate) fn register(&self, label: Label, source: Weak<dyn Measured>) -> u64 {
        let mut registry = self.registry.lock();
        registry.next += 1;
        let id = registry.next;
        registry.live.insert(id, (label, source));
        id
    }

    /// Removes the closed connection `id` and keeps its final traffic.
    pub(crate) fn retire(&self, id: u64, last: &ConnectionStats) {
        let mut registry = self.registry.lock();
        if let Some((label, _)) = registry.live.remove(&id) {
            let (made, total) = registry.closed.entry(label).or_default();
            *made += 1;
            total.add(last);
        }
    }
}

/// Counts the frames of one connection.
#[derive(Debug, Default)]
pub(crate) struct Meter {
    frames_sent: AtomicU64,
    frames_received: AtomicU64,
    payload_sent: AtomicU64,
    payload_received: AtomicU64,
    wire_sent: AtomicU64,
    wire_received: AtomicU64,
}

impl Meter {
    /// Counts a sent frame; `overhead` is the number of framing bytes.
    pub(crate) fn sent(&self, payload: usize, overhead: usize) {
        self.frames_sent.fetch_add(1, Relaxed);
        self.payload_sent.fetch_add(payload as u64, Relaxed);
        self.wire_sent
            .fetch_add((payload + overhead) as u64, Relaxed);
    }

    /// Counts a received frame.
    pub(crate) fn received(&self, payload: usize, overhead: usize) {
        self.frames_received.fetch_add(1, Relaxed);
        self.payload_received.fetch_add(payload as u64, Relaxed);
        self.wire_received
            .fetch_add((payload + overhead) as u64, Relaxed);
    }

    pub(crate) fn read(&self) -> ConnectionStats {
        ConnectionStats {
            frames_sent: self.frames_sent.load(Relaxed),
            frames_received: self.frames_received.load(Relaxed),
            payload_sent: self.payload_sent.load(Relaxed),
            payload_received: self.payload_received.load(Relaxed),
            wire_sent: self.wire_sent.load(Relaxed),
            wire_received: self.wire_received.load(Relaxed),
        }
    }
}
