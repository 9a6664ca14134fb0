//! One device in a call: what it may send, what it sends, and what it gets.

use std::time::Instant;

use folkmoot_wire::UserId;
use folkmoot_wire::limits::calls::{RECONNECTING, SEAT_KEPT};
use folkmoot_wire::proto::{CallPerson, CallPlaces, OwnSignals, WantedPicture};

use crate::api::Rights;
use crate::clock::Clock;
use crate::connection::Connection;
use crate::layers::Layers;
use crate::load::Allowance;
use crate::media::Track;
use crate::places::Place;
use crate::users::Ticket;

/// The most of a seat's sound that passes, in bits a second. Voices go to all seats at any load, so
/// one sender could otherwise fill the node's line.
const SOUND_BITS: u64 = 320_000;

/// What belongs to one connection of a seat, and begins anew with the next.
#[derive(Debug)]
pub struct Line {
    pub connection: Connection,
    /// The last packet since the handshake.
    pub heard: Option<Instant>,
    /// The value of `heard` when the client was last made to answer.
    pub prodded: Option<Instant>,
    pub sound: Allowance,
    pub clock: Clock,
    /// In the order of [`Track::ALL`].
    pub tracks: [Layers; 4],
    pub voices: Vec<Place>,
    pub pictures: Vec<Place>,
    /// Bits a second, if the client reports anything.
    pub estimate: Option<u64>,
    /// What the estimate was last told to aim at.
    pub aim: (u64, u64),
    /// When a picture last shrank for lack of bandwidth.
    pub shrunk: Option<Instant>,
    pub lacks_bandwidth: bool,
    pub told_places: Option<CallPlaces>,
    pub told_view: Option<ToldView>,
}

/// All that a seat's `CallView` depends on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ToldView {
    /// Of the list that all seats share.
    pub version: u64,
    pub own: [bool; 5],
    pub may_send: bool,
    pub is_admin: bool,
    pub muted: u32,
}

impl Line {
    pub fn new(connection: Connection, estimate: Option<u64>, now: Instant) -> Self {
        let places = |is_picture| {
            connection
                .peer()
                .places(is_picture)
                .map(Place::new)
                .collect()
        };
        Self {
            voices: places(false),
            pictures: places(true),
            connection,
            heard: None,
            prodded: None,
            sound: Allowance::new(SOUND_BITS, now),
            clock: Clock::default(),
            tracks: Track::ALL.map(Layers::new),
            estimate,
            aim: (0, 0),
            shrunk: None,
            lacks_bandwidth: false,
            told_places: None,
            told_view: None,
        }
    }

    pub fn is_up(&self, now: Instant) -> bool {
        self.connection.peer().is_connected()
            && self.heard.is_some_and(|heard| now - heard < RECONNECTING)
    }
}

#[derive(Debug)]
pub struct Seat {
    pub number: u64,
    pub user: UserId,
    pub name: String,
    pub rights: Rights,
    pub line: Option<Line>,
    /// The last join or packet.
    pub seen: Instant,
    pub signals: Option<OwnSignals>,
    pub wanted: Option<Vec<WantedPicture>>,
    /// It is one of the limited number that send.
    pub is_sender: bool,
    /// How often an admin has turned its microphone off.
    pub muted: u32,
    /// An admin has, and the client has not yet confirmed it. Signals that were on their way must
    /// not turn it on again.
    is_silenced: bool,
    _ticket: Ticket,
}

impl Seat {
    pub fn new(number: u64, user: UserId, rights: Rights, ticket: Ticket, now: Instant) -> Self {
        Self {
            number,
            user,
            name: String::new(),
            rights,
            line: None,
            seen: now,
            signals: None,
            wanted: None,
            is_sender: false,
            muted: 0,
            is_silenced: false,
            _ticket: ticket,
        }
    }

    pub fn set_signals(&mut self, signals: OwnSignals) {
        self.is_silenced &= signals.microphone;
        self.signals = Some(signals);
    }

    pub fn mute(&mut self) {
        self.muted = self.muted.saturating_add(1);
        self.is_silenced = self.signals.is_none_or(|signals| signals.microphone);
    }

    pub fn is_up(&self, now: Instant) -> bool {
        self.line.as_ref().is_some_and(|line| line.is_up(now))
    }

    pub fn has_expired(&self, now: Instant) -> bool {
        now - self.seen >= SEAT_KEPT
    }

    fn arrives(&self, track: Track, now: Instant) -> bool {
        self.line
            .as_ref()
            .is_some_and(|line| line.tracks[track as usize].arrives(now))
    }

    /// The person may send the track, and wants to.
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

    /// The others may get this track.
    pub fn sends(&self, track: Track, now: Instant) -> bool {
        self.is_sender && self.is_on(track, now)
    }

    /// They may, and there is something to get.
    pub fn delivers(&self, track: Track, now: Instant) -> bool {
        self.sends(track, now) && self.arrives(track, now)
    }

    /// Microphone, camera, screen, hand, reconnecting.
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
