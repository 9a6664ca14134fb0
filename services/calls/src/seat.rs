//! One device in a call: what it may send, what it sends, and what it gets.

use std::time::Instant;

use folkmoot_wire::limits::calls::{RECONNECTING, SEAT_KEPT};
use folkmoot_wire::proto::{CallPerson, CallPlaces, OwnSignals, SeatAtNode, WantedPicture};
use folkmoot_wire::{NodeId, UserId};

use crate::api::Rights;
use crate::clock::Clock;
use crate::connection::Connection;
use crate::layers::{LayerOffer, Layers};
use crate::load::Allowance;
use crate::media::{HEADER_BYTES, Packet, Track};
use crate::places::Place;
use crate::users::SeatGuard;

/// Maximum bits a second of a seat's audio that are forwarded. Voices go to all seats at any load,
/// so one sender could otherwise use up the node's bandwidth.
const AUDIO_BITS_PER_SECOND_MAX: u64 = 320_000;
/// A packet whose RTP payload has more bytes than this is dropped. The limit leaves room for
/// [`HEADER_BYTES`] and a small margin within Ethernet's MTU of 1,500 bytes.
const PAYLOAD_BYTES_MAX: usize = 1_400;

/// The clock and the layers of the media that this node receives from a seat.
#[derive(Debug)]
pub struct Received {
    pub clock: Clock,
    /// The layers of each track, in the order of [`Track::ALL`].
    pub tracks: [Layers; 4],
}

impl Default for Received {
    fn default() -> Self {
        Self {
            clock: Clock::default(),
            tracks: Track::ALL.map(Layers::new),
        }
    }
}

/// The state of a seat at another node. That node checks its rights.
#[derive(Debug)]
struct Remote {
    node: NodeId,
    is_reconnecting: bool,
    camera: LayerOffer,
    screen: LayerOffer,
    /// What arrives here from the seat: its audio while it is among its node's loudest voices, and
    /// the pictures that somebody here watches.
    received: Received,
}

/// One connection of a seat, with the state that is reset when the seat reconnects.
#[derive(Debug)]
pub struct SeatConnection {
    pub transport: Connection,
    /// When the last packet arrived. `None` until the handshake is complete.
    pub heard: Option<Instant>,
    /// The value of `heard` when the silent client was last sent a message that it has to
    /// acknowledge.
    pub probed_after: Option<Instant>,
    sound: Allowance,
    received: Received,
    pub voices: Vec<Place>,
    pub pictures: Vec<Place>,
    /// When a picture last shrank for lack of bandwidth.
    pub last_downgrade: Option<Instant>,
    pub lacks_bandwidth: bool,
    pub sent_places: Option<CallPlaces>,
    pub sent_view: Option<SentView>,
}

/// The inputs of the `CallView` that a seat was last sent. It gets a new view when they change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SentView {
    /// The version of the list of people that all seats share.
    pub version: u64,
    /// The seat's own flags, as [`Seat::state`] returns them.
    pub own: [bool; 5],
    pub may_send: bool,
    pub is_admin: bool,
    pub muted: u32,
}

impl SeatConnection {
    pub fn new(transport: Connection, now: Instant) -> Self {
        let places = |is_picture| {
            transport
                .peer()
                .places(is_picture)
                .iter()
                .map(|format| Place::new(format.mid.clone()))
                .collect()
        };
        Self {
            voices: places(false),
            pictures: places(true),
            transport,
            heard: None,
            probed_after: None,
            sound: Allowance::new(AUDIO_BITS_PER_SECOND_MAX, now),
            received: Received::default(),
            last_downgrade: None,
            lacks_bandwidth: false,
            sent_places: None,
            sent_view: None,
        }
    }

    pub fn is_up(&self, now: Instant) -> bool {
        self.transport.peer().is_connected()
            && self.heard.is_some_and(|heard| now - heard < RECONNECTING)
    }
}

/// One device's place in a call, at this node or at another.
#[derive(Debug)]
pub struct Seat {
    pub number: u64,
    pub user: UserId,
    pub name: String,
    pub rights: Rights,
    pub connection: Option<SeatConnection>,
    remote: Option<Remote>,
    /// When the seat last joined or sent a packet or, if it is at another node, when that node last
    /// reported it.
    pub seen: Instant,
    /// What the client says it has turned on, such as its microphone. `None` until it has said so.
    pub signals: Option<OwnSignals>,
    /// The video streams that the client has asked for. `None` until it has asked.
    pub wanted: Option<Vec<WantedPicture>>,
    /// Whether the seat is among the limited number of seats whose media is forwarded.
    pub is_sender: bool,
    /// Number of times that an admin has muted this seat.
    pub muted: u32,
    /// Whether an admin has muted the seat, and the client has not yet confirmed it. Signals that
    /// were already on their way must not unmute it.
    is_silenced: bool,
    _ticket: Option<SeatGuard>,
}

impl Seat {
    pub fn new(
        number: u64,
        user: UserId,
        rights: Rights,
        ticket: Option<SeatGuard>,
        now: Instant,
    ) -> Self {
        Self {
            number,
            user,
            name: String::new(),
            rights,
            connection: None,
            remote: None,
            seen: now,
            signals: None,
            wanted: None,
            is_sender: false,
            muted: 0,
            is_silenced: false,
            _ticket: ticket,
        }
    }

    /// The node that has this seat, or `None` if it is this node.
    pub fn node(&self) -> Option<NodeId> {
        self.remote.as_ref().map(|remote| remote.node)
    }

    pub fn is_here(&self) -> bool {
        self.remote.is_none()
    }

    /// Describes this seat for the other nodes.
    pub fn to_wire(&self, now: Instant) -> SeatAtNode {
        let layers = |track| self.offer(track, now).map(LayerOffer::to_wire);
        SeatAtNode {
            person: Some(self.person(now)),
            may_send: self.rights.may_send,
            rank: self.rights.rank,
            is_sender: self.is_sender,
            camera: layers(Track::Camera).unwrap_or_default(),
            screen: layers(Track::Screen).unwrap_or_default(),
        }
    }

    /// Updates a remote seat with what its node reports.
    pub fn mirror(&mut self, node: NodeId, seat: SeatAtNode, now: Instant) {
        let person = seat.person.unwrap_or_default();
        let received = self.remote.take().map(|remote| remote.received);
        self.remote = Some(Remote {
            node,
            is_reconnecting: person.reconnecting,
            camera: LayerOffer::from_wire(&seat.camera),
            screen: LayerOffer::from_wire(&seat.screen),
            received: received.unwrap_or_default(),
        });
        self.signals = Some(OwnSignals {
            microphone: person.microphone,
            camera: person.camera,
            screen: person.screen,
            hand: person.hand,
        });
        (self.rights.may_send, self.rights.rank) = (seat.may_send, seat.rank);
        (self.name, self.is_sender, self.seen) = (person.name, seat.is_sender, now);
    }

    pub fn received(&mut self) -> Option<&mut Received> {
        match &mut self.remote {
            Some(remote) => Some(&mut remote.received),
            None => self
                .connection
                .as_mut()
                .map(|connection| &mut connection.received),
        }
    }

    /// Whether to accept a packet: false if it is too large, or is audio beyond the seat's rate
    /// limit.
    pub fn admits(&mut self, packet: &Packet, now: Instant) -> bool {
        if packet.payload.len() > PAYLOAD_BYTES_MAX {
            return false;
        }
        let bytes = packet.payload.len() + HEADER_BYTES;
        packet.track.is_picture()
            || (self.connection.as_mut()).is_none_or(|connection| connection.sound.take(bytes, now))
    }

    pub fn set_signals(&mut self, signals: OwnSignals) {
        self.is_silenced &= signals.microphone;
        self.signals = Some(signals);
        // Some sources send nothing at all while a slide stands still.
        if let Some(received) = self.received() {
            received.tracks[Track::Screen as usize].is_held = signals.screen;
        }
    }

    pub fn mute(&mut self) {
        self.muted = self.muted.saturating_add(1);
        self.is_silenced = self.signals.is_none_or(|signals| signals.microphone);
    }

    pub fn is_up(&self, now: Instant) -> bool {
        match &self.remote {
            Some(remote) => !remote.is_reconnecting && now - self.seen < RECONNECTING,
            None => self
                .connection
                .as_ref()
                .is_some_and(|connection| connection.is_up(now)),
        }
    }

    pub fn has_expired(&self, now: Instant) -> bool {
        now - self.seen >= SEAT_KEPT
    }

    fn choice(&self, track: Track, now: Instant) -> Option<LayerOffer> {
        let received = match (&self.remote, track) {
            (Some(remote), Track::Camera) => return Some(remote.camera),
            (Some(remote), Track::Screen) => return Some(remote.screen),
            (Some(remote), _) => &remote.received,
            (None, _) => &self.connection.as_ref()?.received,
        };
        Some(received.tracks[track as usize].choice(now))
    }

    fn arrives(&self, track: Track, now: Instant) -> bool {
        let choice = self.choice(track, now);
        choice.is_some_and(|choice| choice.bits.iter().any(Option::is_some))
    }

    /// Whether the person may send the track, and wants to.
    fn is_on(&self, track: Track, now: Instant) -> bool {
        let is_wanted = match (self.signals, track) {
            (None, _) => self.arrives(track, now),
            (Some(signals), Track::Microphone) => signals.microphone,
            (Some(signals), Track::Camera) => signals.camera,
            (Some(signals), Track::Screen | Track::ScreenSound) => signals.screen,
        };
        is_wanted && self.rights.may_send && !(self.is_silenced && track == Track::Microphone)
    }

    pub fn wants_to_send(&self, now: Instant) -> bool {
        self.is_up(now) && Track::ALL.iter().any(|track| self.is_on(*track, now))
    }

    /// Whether this track may be forwarded to the others.
    pub fn sends(&self, track: Track, now: Instant) -> bool {
        self.is_sender && self.is_on(track, now)
    }

    /// Whether this track may be forwarded to the others, and its packets actually arrive.
    pub fn delivers(&self, track: Track, now: Instant) -> bool {
        self.sends(track, now) && self.arrives(track, now)
    }

    /// The layers of a track, or `None` unless the seat [delivers](Self::delivers) it.
    pub fn offer(&self, track: Track, now: Instant) -> Option<LayerOffer> {
        self.choice(track, now)
            .filter(|_| self.delivers(track, now))
    }

    /// The seat's flags, in this order: microphone, camera, screen, raised hand, reconnecting.
    pub fn state(&self, now: Instant) -> [bool; 5] {
        let hand = self.signals.is_some_and(|signals| signals.hand);
        let sends = |track| self.sends(track, now);
        [
            sends(Track::Microphone),
            sends(Track::Camera),
            sends(Track::Screen),
            hand,
            !self.is_up(now),
        ]
    }

    pub fn person(&self, now: Instant) -> CallPerson {
        let [microphone, camera, screen, hand, reconnecting] = self.state(now);
        CallPerson {
            seat: self.number,
            user: self.user.to_bytes(),
            name: self.name.clone(),
            microphone,
            camera,
            screen,
            hand,
            reconnecting,
        }
    }
}
