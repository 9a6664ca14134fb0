//! One client's WebRTC connection: the peer, the addresses to which it may send, and the limits on
//! what it receives.

mod routes;
mod streams;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant, UNIX_EPOCH};

use folkmoot_wire::limits::calls::SEAT_BITS;
use folkmoot_wire::proto::{FromForwarder, SeatEnd, from_forwarder::What};
use prost::Message;

use crate::batch::Batch;
use crate::demux::{Arrival, ConnectionEndpoint, is_stun};
use crate::egress::Egress;
use crate::load::{Allowance, LEAST_BYTES};
use crate::peer::{Event, Peer};
use crate::shared::Shared;
use routes::{Routes, Verdict};
use streams::Streams;

/// Limit for incoming packets other than audio and video, in bits a second. They have their own
/// allowance, so that a sender beyond its media limit can still report its losses.
const CONTROL_BITS: u64 = 1_000_000;
/// How long a connection stays open after its seat has ended, so that the client receives the
/// reason.
const FAREWELL: Duration = Duration::from_secs(2);
/// Replaces [`FAREWELL`] while a connected client has not acknowledged the reason.
const LONGEST_FAREWELL: Duration = Duration::from_secs(20);

#[derive(Debug)]
pub struct Connection {
    peer: Peer,
    pub egress: Egress,
    /// Our address and the client's, as the WebRTC library uses them. Audio and video take this
    /// path unless `clients_path` is set.
    library_path: Option<(SocketAddr, SocketAddr)>,
    /// Our address and the client's, as the client's latest reports have used them. Takes
    /// precedence over `library_path`, and is cleared when that changes.
    clients_path: Option<(SocketAddr, SocketAddr)>,
    endpoint: Arc<ConnectionEndpoint>,
    shared: Arc<Shared>,
    routes: Routes,
    streams: Streams,
    media: Allowance,
    control: Allowance,
    /// Whether the peer was modified since it last ran, and so may have something to send.
    needs_run: bool,
    /// When the peer next has to run, unless `needs_run` makes it due at once.
    wake: Option<Instant>,
}

impl Connection {
    /// Creates the connection and opens `endpoint`, so that the client's packets reach it until it
    /// is dropped.
    pub fn new(
        peer: Peer,
        endpoint: Arc<ConnectionEndpoint>,
        shared: Arc<Shared>,
        client_password: &str,
        now: Instant,
    ) -> Self {
        shared.demux.open(&endpoint);
        let unix_time = UNIX_EPOCH.elapsed().unwrap_or_default();
        Self {
            egress: Egress::new(peer.places(false), peer.places(true), unix_time, now),
            library_path: None,
            clients_path: None,
            peer,
            routes: Routes::new(endpoint.clone(), shared.clone(), client_password),
            endpoint,
            shared,
            streams: Streams::default(),
            media: Allowance::new(SEAT_BITS, now),
            control: Allowance::new(CONTROL_BITS, now),
            needs_run: false,
            wake: None,
        }
    }

    pub fn peer(&self) -> &Peer {
        &self.peer
    }

    /// Returns the peer for modification, and makes the connection due to run.
    pub fn change(&mut self) -> &mut Peer {
        self.needs_run = true;
        &mut self.peer
    }

    /// Whether the data channel is open and has room for another message.
    pub fn is_listening(&mut self) -> bool {
        self.peer.is_listening()
    }

    /// Whether `endpoint` is the one through which this connection gets its packets.
    pub fn has_endpoint(&self, endpoint: &Arc<ConnectionEndpoint>) -> bool {
        Arc::ptr_eq(&self.endpoint, endpoint)
    }

    /// When [`Self::run`] next has something to do. `None` until an address of the client is
    /// proven.
    pub fn wake(&self, now: Instant) -> Option<Instant> {
        self.peer_wake(now)
            .into_iter()
            .chain(self.egress.wake(now))
            .min()
    }

    fn peer_wake(&self, now: Instant) -> Option<Instant> {
        if self.needs_run { Some(now) } else { self.wake }.filter(|_| !self.routes.is_empty())
    }

    /// Processes a packet from the client. Returns false if it was dropped, or is an ICE check that
    /// waits until its route is proven.
    pub fn receive(&mut self, arrival: &Arrival, now: Instant, events: &mut Vec<Event>) -> bool {
        if !self.admits(arrival, now) {
            self.shared.count_drop();
            return false;
        }
        if arrival.is_rtcp() && self.consume_reports(arrival, now, events) {
            return true;
        }
        let packet = match arrival.is_stun().then(|| self.routes.receive(arrival)) {
            None => &arrival.bytes,
            Some(Verdict::Passes(check)) => &{ check },
            Some(Verdict::Waits) => return false,
            Some(Verdict::Dropped) => {
                self.shared.count_drop();
                return false;
            }
        };
        self.change()
            .receive(arrival.from, arrival.to, packet, arrival.at);
        self.run(now, events);
        true
    }

    /// Passes the feedback in an RTCP packet to `egress`. Returns false if the WebRTC library needs
    /// the packet too.
    fn consume_reports(
        &mut self,
        arrival: &Arrival,
        now: Instant,
        events: &mut Vec<Event>,
    ) -> bool {
        let datagram = self.egress.unprotect_rtcp(&arrival.bytes);
        let Some(reports) = datagram.and_then(|it| self.peer.parse_reports(&it, now)) else {
            return false;
        };
        if self.routes.joins(arrival.from, arrival.to) {
            self.clients_path = Some((arrival.to, arrival.from));
        }
        for feedback in reports.feedback {
            events.extend(self.egress.receive(feedback, now).map(Event::NeedsKeyFrame));
        }
        !reports.is_from_sender
    }

    /// Whether to accept a packet. All but STUN must come from a proven address, and all must keep
    /// to the limits on rates and streams. Closes a connection that has used too many streams.
    fn admits(&mut self, arrival: &Arrival, now: Instant) -> bool {
        if !arrival.is_stun() && !self.routes.has(arrival.from) {
            return false;
        }
        let bytes = arrival.bytes.len().max(LEAST_BYTES);
        if let Some(ssrc) = arrival.rtp_ssrc() {
            if self.streams.is_used_up() {
                self.change().close();
                return false;
            }
            return self.streams.admits(ssrc, now) && self.media.take(bytes, now);
        }
        self.control.take(bytes, now)
    }

    /// Sends the packets that are due, runs the WebRTC library, and adds its events to `events`.
    pub fn run(&mut self, now: Instant, events: &mut Vec<Event>) {
        let is_due = |wake: Option<Instant>| wake.is_some_and(|wake| wake <= now);
        let mut batch: Option<Batch> = None;
        let mut send = |from, to, packet: &[u8]| {
            if !batch
                .as_mut()
                .is_some_and(|batch| batch.append(from, to, packet))
            {
                self.routes.send(batch.take());
                batch = Some(Batch::of(from, to, packet));
            }
        };
        if is_due(self.egress.wake(now)) {
            while let Some(packet) = self.egress.poll(now) {
                if let Some((from, to)) = self.clients_path.or(self.library_path) {
                    send(from, to, packet);
                }
            }
        }
        if is_due(self.peer_wake(now)) {
            let earlier = events.len();
            self.needs_run = false;
            self.wake = self.peer.run(now, events, |from, to, packet| {
                // ICE checks are answered on all routes, so STUN packets do not show the chosen
                // path.
                if !is_stun(&packet) && self.library_path != Some((from, to)) {
                    (self.library_path, self.clients_path) = (Some((from, to)), None);
                }
                send(from, to, &packet);
            });
            if let Some(keys) = self.peer.take_keys() {
                self.egress.start(keys);
            }
            for event in &events[earlier..] {
                if let Event::Packet(packet) = event {
                    self.streams.confirm(packet.ssrc);
                }
            }
        }
        self.routes.send(batch);
    }

    /// Sends a message to the client. Returns false if the data channel cannot take it now.
    pub fn tell(&mut self, what: What) -> bool {
        self.change()
            .tell(&FromForwarder { what: Some(what) }.encode_to_vec())
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        if self.peer.is_connected() {
            self.egress.stop();
            self.change().close();
            self.run(Instant::now(), &mut Vec::new());
        }
        self.shared.demux.close(&self.endpoint);
    }
}

/// The connection of a seat that has ended. It only delivers the reason.
#[derive(Debug)]
pub struct Farewell {
    pub connection: Connection,
    /// Why the seat has ended. `None` once the data channel has taken that message.
    unsent: Option<SeatEnd>,
    until: Instant,
    /// The deadline that replaces `until` while the client has not acknowledged the reason.
    at_most_until: Instant,
}

impl Farewell {
    /// Stops the media, and begins to send `why`. Returns `None` if the client has no data channel.
    pub fn new(mut connection: Connection, why: SeatEnd, now: Instant) -> Option<Self> {
        connection.egress.stop();
        let longest = if connection.peer.is_connected() {
            LONGEST_FAREWELL
        } else {
            FAREWELL
        };
        connection.peer.has_channel().then(|| Self {
            connection,
            unsent: Some(why),
            until: now + FAREWELL,
            at_most_until: now + longest,
        })
    }

    /// Tries to deliver the reason. Returns when to call it again, or `None` when the connection
    /// can be closed.
    pub fn run(&mut self, now: Instant) -> Option<Instant> {
        self.unsent
            .take_if(|why| self.connection.tell(What::End(*why as i32)));
        self.connection.run(now, &mut Vec::new());
        let is_unconfirmed = self.unsent.is_some() || self.connection.peer.has_unconfirmed();
        let until = if is_unconfirmed {
            self.at_most_until
        } else {
            self.until
        };
        let wake = self
            .connection
            .wake(now)
            .map_or(until, |wake| wake.min(until));
        (now < until && !self.connection.peer.has_ended()).then_some(wake)
    }
}

#[cfg(test)]
mod tests;
