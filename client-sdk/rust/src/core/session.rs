//! One session with an edge: request ids, deadlines and heartbeats.
//!
//! `T` is a tag of the caller, which the session returns when a request is
//! answered or times out.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_wire::limits;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ClientFrame, Ping};
use prost::Message;

/// Number of unanswered heartbeats after which an edge counts as dead.
const SILENT_HEARTBEATS: u32 = 2;
/// The client sends a ping if the edge is silent for this long while a request is open. While the
/// response is missing, further pings follow, each after twice the previous delay.
const PROBE_AFTER: Duration = Duration::from_millis(300);
/// Maximum delay between pings while a response is missing.
const PROBE_AFTER_MAX: Duration = Duration::from_millis(1_500);
/// Number of round trips that the edge has to answer a ping. After that it is "in doubt", and the
/// client tries other edges in parallel.
const DOUBT_ROUND_TRIPS: u32 = 4;
/// Minimum time that the edge has to answer a ping before the client tries other edges.
const DOUBT_MIN: Duration = Duration::from_millis(300);
/// Timeout for the answer to a ping, after which the edge counts as dead. It is several times the
/// longest round trip.
const PROBE_TIMEOUT: Duration = Duration::from_millis(2_500);
/// The slowest upload speed to allow for, in bytes per second. An edge cannot
/// answer before it has received the request.
const SLOWEST_UPLOAD: u64 = 16 * 1024;
/// The range of heartbeat intervals that an edge can ask for, in milliseconds.
const HEARTBEAT_MS: std::ops::RangeInclusive<u32> = 100..=300_000;

/// A session.
#[derive(Debug)]
pub struct Session<T> {
    next_id: u64,
    open: BTreeMap<u64, OpenRequest<T>>,
    /// The total size of the open requests, in bytes.
    bytes: u64,
    deadlines: BTreeSet<(Duration, u64)>,
    heartbeat: Duration,
    /// When the last frame arrived from the edge.
    last_frame_at: Duration,
    last_ping_at: Duration,
    /// Whether the edge's `Welcome` has arrived. There are no heartbeats before it.
    is_welcome: bool,
    /// The start of the edge's current silence while a request is open, moved later by the time
    /// that uploading the open requests may take.
    silent_since: Option<Duration>,
    /// When the client sent a ping because a response was late. Any frame from the edge clears it.
    probed_at: Option<Duration>,
    /// How long the edge may be silent with a request open before the client sends a ping.
    probe_after: Duration,
    /// The request id of the last ping, and when it was sent.
    last_ping: Option<(u64, Duration)>,
    /// The round trip time, smoothed as in RFC 6298.
    round_trip: Option<Duration>,
}

/// An open request.
#[derive(Debug)]
struct OpenRequest<T> {
    deadline: Duration,
    bytes: u64,
    tag: T,
}

impl<T> Session<T> {
    /// Starts a session at `now` (time since any fixed start).
    #[must_use]
    pub fn new(now: Duration) -> Self {
        Self {
            next_id: 1,
            open: BTreeMap::new(),
            bytes: 0,
            deadlines: BTreeSet::new(),
            heartbeat: limits::HEARTBEAT,
            last_frame_at: now,
            last_ping_at: now,
            is_welcome: false,
            silent_since: None,
            probed_at: None,
            probe_after: PROBE_AFTER,
            last_ping: None,
            round_trip: None,
        }
    }

    /// Handles the edge's `Welcome`. `ms` is the heartbeat interval that it asks for; 0 keeps the
    /// default.
    pub fn welcomed(&mut self, ms: u32) {
        self.is_welcome = true;
        if ms != 0 {
            let ms = ms.clamp(*HEARTBEAT_MS.start(), *HEARTBEAT_MS.end());
            self.heartbeat = Duration::from_millis(u64::from(ms));
        }
    }

    /// Shortens the heartbeat interval to a multiple of `keep_alive`. Each heartbeat then
    /// replaces a keepalive packet, and does not wake the radio another time.
    pub fn align_heartbeat(&mut self, keep_alive: Duration) {
        let packets = self.heartbeat.as_millis() / keep_alive.as_millis().max(1);
        if let Ok(packets @ 1..) = u32::try_from(packets) {
            self.heartbeat = keep_alive * packets;
        }
    }

    /// Creates the frame of a request that must be answered within `within`.
    pub fn request(
        &mut self,
        request: Request,
        tag: T,
        now: Duration,
        within: Duration,
    ) -> ClientFrame {
        let (id, deadline) = (self.next_id, now + within);
        self.next_id += 1;
        let frame = ClientFrame {
            id,
            request: Some(request),
        };
        let bytes = frame.encoded_len() as u64;
        self.bytes += bytes;
        if self.silent_since.is_none() {
            self.wait(now);
        }
        let waiting = OpenRequest {
            deadline,
            bytes,
            tag,
        };
        self.open.insert(id, waiting);
        self.deadlines.insert((deadline, id));
        frame
    }

    /// The number of open requests.
    #[must_use]
    pub fn open(&self) -> usize {
        self.open.len()
    }

    /// The tags of the open requests.
    pub(crate) fn tags_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.open.values_mut().map(|waiting| &mut waiting.tag)
    }

    /// Notes that a frame arrived.
    pub fn heard(&mut self, now: Duration) {
        self.last_frame_at = now;
        self.probed_at = None;
        self.silent_since = None;
        if !self.open.is_empty() {
            self.wait(now);
        }
    }

    /// Restarts the wait for a response, allowing time for the open requests to be uploaded.
    fn wait(&mut self, now: Duration) {
        let leaving = self.bytes * 1_000 / SLOWEST_UPLOAD;
        self.silent_since = Some(now + Duration::from_millis(leaving));
    }

    /// Closes the request `id` and returns its tag, or `None` if it is not open.
    pub fn answered(&mut self, id: u64, now: Duration) -> Option<T> {
        if let Some((_, left)) = self.last_ping.take_if(|(ping, _)| *ping == id) {
            let sample = now.saturating_sub(left);
            let smoothed = self.round_trip.map(|held| (held * 7 + sample) / 8);
            self.round_trip = Some(smoothed.unwrap_or(sample));
        }
        self.close(id)
    }

    fn close(&mut self, id: u64) -> Option<T> {
        let waiting = self.open.remove(&id)?;
        self.deadlines.remove(&(waiting.deadline, id));
        self.bytes -= waiting.bytes;
        if self.open.is_empty() {
            self.silent_since = None;
            self.probe_after = PROBE_AFTER;
        }
        Some(waiting.tag)
    }

    /// Removes the requests that have timed out, oldest first.
    pub fn expired(&mut self, now: Duration) -> Vec<T> {
        let mut tags = Vec::new();
        while let Some(&(deadline, id)) = self.deadlines.first() {
            if deadline > now {
                break;
            }
            tags.extend(self.close(id));
        }
        tags
    }

    /// Returns a ping to send if a heartbeat is due or a response takes too long. A live edge
    /// answers a ping quickly even if the request itself is slow, which tells it from a dead edge.
    pub fn ping(&mut self, now: Duration, tag: T) -> Option<ClientFrame> {
        let asks = self.probe_at().is_some_and(|at| at <= now);
        if !asks && now < self.last_ping_at + self.heartbeat {
            return None;
        }
        self.last_ping_at = now;
        if asks {
            self.probed_at = Some(now);
            self.probe_after = (self.probe_after * 2).min(PROBE_AFTER_MAX);
        }
        let within = self.heartbeat * SILENT_HEARTBEATS;
        let frame = self.request(Request::Ping(Ping {}), tag, now, within);
        self.last_ping = Some((frame.id, now));
        Some(frame)
    }

    /// Makes a ping due now, with the short timeout `PROBE_TIMEOUT` for its response.
    pub fn check(&mut self, now: Duration) {
        self.silent_since = Some(now.saturating_sub(self.probe_after));
    }

    /// Whether a ping has been unanswered for so long that the client should try other edges in
    /// parallel.
    #[must_use]
    pub fn is_in_doubt(&self, now: Duration) -> bool {
        self.doubt_at().is_some_and(|at| at <= now)
    }

    fn doubt_at(&self) -> Option<Duration> {
        let round_trip = self.round_trip.unwrap_or_default();
        let wait = (round_trip * DOUBT_ROUND_TRIPS).clamp(DOUBT_MIN, PROBE_TIMEOUT);
        Some(self.probed_at? + wait)
    }

    /// When to send a probe: a ping outside the heartbeat, because a response is late.
    fn probe_at(&self) -> Option<Duration> {
        let asks = self.is_welcome && self.probed_at.is_none();
        let silent_since = self.silent_since.filter(|_| asks)?;
        Some(silent_since + self.probe_after)
    }

    /// Whether the edge has been silent for so long that it counts as dead.
    #[must_use]
    pub fn is_silent(&self, now: Duration) -> bool {
        now >= self.silent_at()
    }

    /// When the edge counts as dead if it sends nothing until then.
    #[must_use]
    pub fn silent_at(&self) -> Duration {
        let silent =
            self.last_frame_at + self.heartbeat * (SILENT_HEARTBEATS + 1) / 2 + self.heartbeat;
        self.probed_at
            .map_or(silent, |probed_at| silent.min(probed_at + PROBE_TIMEOUT))
    }

    /// When to check this session again. The time at which [`Session::is_in_doubt`] becomes true
    /// counts only while it is in the future, so that the caller does not wake in a busy loop.
    #[must_use]
    pub fn wake_at(&self, now: Duration) -> Duration {
        let next = self.silent_at().min(self.last_ping_at + self.heartbeat);
        let deadline = self.deadlines.first().map(|&(deadline, _)| deadline);
        let doubt = self.doubt_at().filter(|at| *at > now);
        let sooner = [deadline, self.probe_at(), doubt].into_iter().flatten();
        sooner.fold(next, Duration::min)
    }

    /// Ends the session. Returns the open requests in the order of sending.
    pub fn end(self) -> Vec<T> {
        self.open.into_values().map(|waiting| waiting.tag).collect()
    }
}
