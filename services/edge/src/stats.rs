//! Counters of an edge, for `/metrics` and `status`.

use std::sync::atomic::{AtomicU64, Ordering};

use folkmoot_transport::Carrier;

use crate::timings::Durations;

const UNREADABLE_REASONS: usize = 4;

/// Statistics of an edge. Each is a total since the start, unless its comment says "now".
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EdgeStats {
    /// Sessions over QUIC, now.
    pub sessions_quic: u64,
    /// Sessions over WebSocket, now.
    pub sessions_websocket: u64,
    /// Sessions over the simulated network, now.
    pub sessions_sim: u64,
    /// Groups that at least one session has active, now.
    pub active_groups: u64,
    /// Bytes in the queues to clients, now.
    pub queue_bytes: u64,
    /// Bytes of history pages that are being sent to clients, now.
    pub page_bytes: u64,
    /// History requests that wait for memory, now.
    pub pages_waiting: u64,
    /// Clients that wait for their `Welcome`, now.
    pub greetings_waiting: u64,
    /// TCP connections that wait for their TLS handshake, now.
    pub handshakes_waiting: u64,
    /// Requests received.
    pub requests: u64,
    /// Frames with entries that were queued for clients.
    pub delivered: u64,
    /// Gaps: pushes were replaced by the head because a queue was full, or because this
    /// node had missed entries.
    pub gaps: u64,
    /// Signals (counts and values) that were sent through this edge.
    pub signals: u64,
    /// Frames with signals that were queued for clients.
    pub signal_frames: u64,
    /// Frames with signals that were dropped because the client was slow.
    pub dropped_signal_frames: u64,
    /// Tokens refused.
    pub refused_tokens: u64,
    /// Connections refused because the node had its maximum of sessions.
    pub refused_sessions: u64,
    /// Clients refused with `busy` because too many connected at the same time.
    pub refused_greetings: u64,
    /// TCP connections closed because too many waited for their TLS handshake.
    pub refused_handshakes: u64,
    /// Requests refused with `too_many_requests`.
    pub too_many_requests: u64,
    /// Requests that were delayed because earlier ones of the same user took too much CPU
    /// time.
    pub slowed_requests: u64,
    /// History requests refused with `busy`.
    pub refused_pages: u64,
    /// Clients disconnected with `slow_consumer`.
    pub slow_consumers: u64,
    /// Sessions closed because the client sent an invalid frame.
    pub bad_frames: u64,
    /// Encrypted messages that devices could not read, by the number of the `UnreadableReason`.
    pub unreadable_messages: [u64; UNREADABLE_REASONS],
    /// Histogram of the time from the proposal of a client's message to its outcome.
    pub commit_times: Durations,
    /// Histogram of the time from a message's arrival at the sender's edge until this edge queues
    /// it for its clients.
    pub delivery_times: Durations,
}

/// The running totals behind [`EdgeStats`], whose fields have the same names.
#[derive(Default)]
pub(crate) struct Counters {
    pub(crate) sessions_quic: AtomicU64,
    pub(crate) sessions_websocket: AtomicU64,
    pub(crate) sessions_sim: AtomicU64,
    pub(crate) requests: AtomicU64,
    pub(crate) gaps: AtomicU64,
    pub(crate) signals: AtomicU64,
    pub(crate) signal_frames: AtomicU64,
    pub(crate) dropped_signal_frames: AtomicU64,
    pub(crate) refused_tokens: AtomicU64,
    pub(crate) refused_sessions: AtomicU64,
    pub(crate) too_many_requests: AtomicU64,
    pub(crate) slowed_requests: AtomicU64,
    pub(crate) refused_pages: AtomicU64,
    pub(crate) slow_consumers: AtomicU64,
    pub(crate) bad_frames: AtomicU64,
    pub(crate) unreadable_messages: [AtomicU64; UNREADABLE_REASONS],
}

impl Counters {
    pub(crate) fn sessions(&self, carrier: Carrier) -> &AtomicU64 {
        match carrier {
            Carrier::Quic => &self.sessions_quic,
            Carrier::WebSocket => &self.sessions_websocket,
            Carrier::Sim => &self.sessions_sim,
        }
    }

    pub(crate) fn add(counter: &AtomicU64) {
        counter.fetch_add(1, Ordering::Relaxed);
    }

    /// Returns the counters as statistics. The fields without a counter are left at zero.
    pub(crate) fn read(&self) -> EdgeStats {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        EdgeStats {
            sessions_quic: read(&self.sessions_quic),
            sessions_websocket: read(&self.sessions_websocket),
            sessions_sim: read(&self.sessions_sim),
            requests: read(&self.requests),
            gaps: read(&self.gaps),
            signals: read(&self.signals),
            signal_frames: read(&self.signal_frames),
            dropped_signal_frames: read(&self.dropped_signal_frames),
            refused_tokens: read(&self.refused_tokens),
            refused_sessions: read(&self.refused_sessions),
            too_many_requests: read(&self.too_many_requests),
            slowed_requests: read(&self.slowed_requests),
            refused_pages: read(&self.refused_pages),
            slow_consumers: read(&self.slow_consumers),
            bad_frames: read(&self.bad_frames),
            unreadable_messages: self.unreadable_messages.each_ref().map(read),
            ..EdgeStats::default()
        }
    }
}
