//! The link to another node that has the same call: the layers that this other node wants, and the
//! traffic that is queued for it.

use std::collections::HashSet;
use std::mem::take;
use std::time::{Duration, Instant};

use folkmoot_wire::limits::calls::{RECONNECTING, SEAT_KEPT};
use folkmoot_wire::proto::{CallTraffic, NodeInCall};

use crate::media::{Packet, Source};
use crate::traffic::{layer_from_wire, layer_to_wire, packet_to_wire};

/// Minimum interval between two batches, each of which costs a request.
const BATCH_EVERY: Duration = Duration::from_millis(5);
/// The state is repeated after this time, as a sign of life and with the latest rates.
const STATE_EVERY: Duration = Duration::from_secs(1);

/// The exchange of one call with one other node.
#[derive(Debug)]
pub struct Link {
    since: Instant,
    /// When the other node's last state arrived, which is its sign of life.
    heard: Option<Instant>,
    has_seats: bool,
    wanted: HashSet<(Source, usize)>,
    /// The last state sent to the other node, and when. It omits the rates of the layers, which
    /// change all the time.
    sent_state: Option<(Instant, NodeInCall)>,
    next_batch: Instant,
    /// The pending batch with everything but video packets: audio, the state, requests for key
    /// frames, and the actions of admins.
    pub voices: CallTraffic,
    pictures: CallTraffic,
}

impl Link {
    pub fn new(now: Instant) -> Self {
        Self {
            since: now,
            heard: None,
            has_seats: false,
            wanted: HashSet::new(),
            sent_state: None,
            next_batch: now,
            voices: CallTraffic::default(),
            pictures: CallTraffic::default(),
        }
    }

    /// Whether the other node has sent its state recently.
    pub fn is_up(&self, now: Instant) -> bool {
        self.heard.is_some_and(|heard| now - heard < RECONNECTING)
    }

    pub fn has_expired(&self, now: Instant) -> bool {
        now - self.heard.unwrap_or(self.since) >= SEAT_KEPT
    }

    pub fn receive_state(&mut self, state: &NodeInCall, now: Instant) {
        (self.heard, self.has_seats) = (Some(now), !state.seats.is_empty());
        let wanted = state.wanted.iter().copied();
        self.wanted = wanted.filter_map(layer_from_wire).collect();
    }

    /// Queues this node's state, unless the same state, apart from the rates of its layers, was
    /// sent within [`STATE_EVERY`].
    pub fn send_state(&mut self, state: NodeInCall, now: Instant) {
        let mut outline = state.clone();
        let seats = outline.seats.iter_mut();
        for layer in seats.flat_map(|seat| seat.camera.iter_mut().chain(&mut seat.screen)) {
            layer.bits = layer.bits.and(Some(0));
        }
        let is_known = |(at, sent): &(Instant, _)| now - *at < STATE_EVERY && *sent == outline;
        if !self.sent_state.as_ref().is_some_and(is_known) {
            (self.voices.state, self.sent_state) = (Some(state), Some((now, outline)));
        }
    }

    pub fn ask_for_key_frame(&mut self, source: Source, layer: usize) {
        self.voices.key_frames.push(layer_to_wire(source, layer));
    }

    /// Queues a packet for the other node if it belongs to one of the loudest voices, or to a layer
    /// that somebody there watches.
    pub fn offer(&mut self, source: Source, packet: &Packet, is_loud: bool, now: Instant) {
        let batch = match source.track.is_picture() {
            _ if !self.has_seats || !self.is_up(now) => return,
            true if self.wanted.contains(&(source, packet.layer)) => &mut self.pictures,
            false if is_loud => &mut self.voices,
            _ => return,
        };
        batch.packets.push(packet_to_wire(source, packet));
    }

    /// When the next batches may leave, if anything waits.
    pub fn due(&self) -> Option<Instant> {
        (has_content(&self.voices) || has_content(&self.pictures)).then_some(self.next_batch)
    }

    pub fn take_batches(&mut self, now: Instant) -> impl Iterator<Item = CallTraffic> {
        self.next_batch = now + BATCH_EVERY;
        let mut pictures = take(&mut self.pictures);
        pictures.is_pictures = has_content(&pictures);
        [take(&mut self.voices), pictures]
            .into_iter()
            .filter(has_content)
    }
}

fn has_content(batch: &CallTraffic) -> bool {
    *batch != CallTraffic::default()
}
