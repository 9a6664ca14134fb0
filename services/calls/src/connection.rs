//! A peer with its door: the addresses to which it may send, and how much it may receive.

mod routes;
mod streams;

use std::sync::Arc;
use std::time::{Duration, Instant};

use folkmoot_wire::limits::calls::SEAT_BITS;
use folkmoot_wire::proto::{FromForwarder, SeatEnd, from_forwarder::What};
use prost::Message;

use crate::batch::Batch;
use crate::doors::{Arrival, Door};
use crate::load::{Allowance, LEAST_BYTES};
use crate::peer::{Event, Peer};
use crate::shared::Shared;
use routes::{Routes, Verdict};
use streams::Streams;

/// Bits a second of all that is not sound or picture. It has its own allowance, so that a sender
/// beyond its limit still reports its losses.
const CONTROL_BITS: u64 = 1_000_000;
/// How long a connection outlasts its seat, so that the reason arrives...
const FAREWELL: Duration = Duration::from_secs(2);
/// ...and at most, while a connected client has not confirmed it.
const LONGEST_FAREWELL: Duration = Duration::from_secs(20);

#[derive(Debug)]
pub struct Connection {
    peer: Peer,
    door: Arc<Door>,
    shared: Arc<Shared>,
    routes: Routes,
    streams: Streams,
    media: Allowance,
    control: Allowance,
    has_news: bool,
    wake: Option<Instant>,
}

impl Connection {
    /// Opens the door, until the connection is dropped.
    pub fn new(
        peer: Peer,
        door: Arc<Door>,
        shared: Arc<Shared>,
        client_password: &str,
        now: Instant,
    ) -> Self {
        shared.doors.open(&door);
        let (media, control) = (
            Allowance::new(SEAT_BITS, now),
            Allowance::new(CONTROL_BITS, now),
        );
        Self {
            peer,
            routes: Routes::new(door.clone(), shared.clone(), client_password),
            door,
            shared,
            streams: Streams::default(),
            media,
            control,
            has_news: false,
            wake: None,
        }
    }

    pub fn peer(&self) -> &Peer {
        &self.peer
    }

    /// For a change, after which the connection is due.
    pub fn change(&mut self) -> &mut Peer {
        self.has_news = true;
        &mut self.peer
    }

    pub fn is_listening(&mut self) -> bool {
        self.peer.is_listening()
    }

    pub fn is_behind(&self, door: &Arc<Door>) -> bool {
        Arc::ptr_eq(&self.door, door)
    }

    /// When [`Self::run`] has something to do. Never before the first proven address.
    pub fn wake(&self, now: Instant) -> Option<Instant> {
        if self.has_news { Some(now) } else { self.wake }.filter(|_| !self.routes.is_empty())
    }

    /// False if the packet was dropped, or is a check that has to wait.
    pub fn receive(&mut self, arrival: &Arrival, now: Instant, events: &mut Vec<Event>) -> bool {
        if !self.admits(arrival, now) {
            self.shared.count_drop();
            return false;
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

    fn admits(&mut self, arrival: &Arrival, now: Instant) -> bool {
        if !arrival.is_stun() && !self.routes.has(arrival.from) {
            return false;
        }
        let bytes = arrival.bytes.len().max(LEAST_BYTES);
        // The second byte tells RTP from its reports (RFC 5761).
        if let [
            128..=191,
            0..192 | 224..=255,
            _,
            _,
            _,
            _,
            _,
            _,
            a,
            b,
            c,
            d,
            ..,
        ] = arrival.bytes[..]
        {
            let ssrc = u32::from_be_bytes([a, b, c, d]);
            if self.streams.is_used_up() {
                self.change().close();
                return false;
            }
            return self.streams.admits(ssrc, now) && self.media.take(bytes, now);
        }
        self.control.take(bytes, now)
    }

    /// Does what is due.
    pub fn run(&mut self, now: Instant, events: &mut Vec<Event>) {
        if self.wake(now).is_none_or(|wake| wake > now) {
            return;
        }
        self.has_news = false;
        let earlier = events.len();
        let mut batch: Option<Batch> = None;
        self.wake = self.peer.run(now, events, |from, to, packet| {
            if !batch
                .as_mut()
                .is_some_and(|batch| batch.append(from, to, &packet))
            {
                self.routes.send(batch.replace(Batch::of(from, to, packet)));
            }
        });
        self.routes.send(batch);
        for event in &events[earlier..] {
            if let Event::Packet(packet) = event {
                self.streams.confirm(packet.ssrc);
            }
        }
    }

    /// False if the data channel cannot take it now.
    pub fn tell(&mut self, what: What) -> bool {
        self.change()
            .tell(&FromForwarder { what: Some(what) }.encode_to_vec())
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        if self.peer.is_connected() {
            self.change().close();
            self.run(Instant::now(), &mut Vec::new());
        }
        self.shared.doors.close(&self.door);
    }
}

/// The connection of a seat that has ended. It only delivers the reason.
#[derive(Debug)]
pub struct Farewell {
    pub connection: Connection,
    unsaid: Option<SeatEnd>,
    until: Instant,
    /// Holds instead while the client has not confirmed the reason.
    at_most_until: Instant,
}

impl Farewell {
    /// `None` if the client has no data channel.
    pub fn new(mut connection: Connection, why: SeatEnd, now: Instant) -> Option<Self> {
        // No more padding.
        connection.change().aim_at(0, 0);
        let longest = if connection.peer.is_connected() {
            LONGEST_FAREWELL
        } else {
            FAREWELL
        };
        connection.peer.has_channel().then(|| Self {
            connection,
            unsaid: Some(why),
            until: now + FAREWELL,
            at_most_until: now + longest,
        })
    }

    /// Returns when to call it again, or `None` when it is over.
    pub fn run(&mut self, now: Instant) -> Option<Instant> {
        self.unsaid
            .take_if(|why| self.connection.tell(What::End(*why as i32)));
        self.connection.run(now, &mut Vec::new());
        let is_unconfirmed = self.unsaid.is_some() || self.connection.peer.has_unconfirmed();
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
