//! Tells each seat who is in the call, and whose audio or video is in each of its places (the
//! streams that it receives).

use std::time::{Duration, Instant};

use folkmoot_wire::limits::calls::{SENDERS, VIEWED};
use folkmoot_wire::proto::{CallPerson, CallPlace, CallPlaces, CallView, from_forwarder::What};

use super::Call;
use crate::media::Track;
use crate::seat::SentView;

/// The minimum interval between two changes of the list is this times the number of seats. Each
/// change costs a message to every seat, and in a large call somebody comes or goes all the time.
const PAUSE_PER_SEAT: Duration = Duration::from_millis(4);
/// After this much silence, a client is sent its places again, which it has to acknowledge.
/// Otherwise a client that only listens could be silent for so long that it would count as
/// reconnecting.
const SILENCE_BEFORE_PROBE: Duration = Duration::from_secs(1);
/// Maximum number of seats in `CallPlaces.speaking`.
const SPEAKING: usize = 8;

/// The list of people that is shown to all seats.
#[derive(Debug, Default)]
pub(super) struct List {
    people: Vec<CallPerson>,
    /// The number of all seats in the call, including those that `people` has no room for.
    seats: usize,
    version: u64,
    changed: Option<Instant>,
}

impl Call {
    fn update_list(&mut self, now: Instant) {
        let seats = self.seats.len();
        if self
            .list
            .changed
            .is_some_and(|changed| now - changed < PAUSE_PER_SEAT * seats as u32)
        {
            return;
        }
        let mut chosen: Vec<usize> = (0..seats).collect();
        if seats > VIEWED {
            chosen.sort_by_key(|index| {
                let seat = &self.seats[*index];
                (
                    !seat.is_sender,
                    !seat.signals.is_some_and(|signals| signals.hand),
                )
            });
            // Leave room for the seat that receives the list.
            chosen.truncate(VIEWED - 1);
            chosen.sort_unstable();
        }
        let people: Vec<_> = chosen
            .into_iter()
            .map(|index| self.seats[index].person(now))
            .collect();
        if people != self.list.people || seats != self.list.seats {
            self.list = List {
                people,
                seats,
                version: self.list.version + 1,
                changed: Some(now),
            };
        }
    }

    /// Sends each connected seat its view of the call and its places, if they have changed.
    pub(super) fn send_views(&mut self, now: Instant) {
        self.update_list(now);
        let has_free_turn = self.senders() < SENDERS;
        let voices = self
            .speakers
            .speaking(now)
            .filter(|voice| voice.track == Track::Microphone);
        let speaking: Vec<u64> = voices.map(|voice| voice.seat).take(SPEAKING).collect();
        for index in 0..self.seats.len() {
            if !self.seats[index]
                .connection
                .as_mut()
                .is_some_and(|connection| {
                    connection.is_up(now) && connection.transport.is_listening()
                })
            {
                continue;
            }
            let seat = &self.seats[index];
            let state = SentView {
                version: self.list.version,
                own: seat.state(now),
                may_send: seat.rights.may_send && (seat.is_sender || has_free_turn),
                is_admin: seat.rights.is_admin,
                muted: seat.muted,
            };
            let is_news = seat
                .connection
                .as_ref()
                .is_some_and(|connection| connection.sent_view != Some(state));
            let view = is_news.then(|| self.view_of(index, state, now));
            let Some(connection) = &mut self.seats[index].connection else {
                continue;
            };
            if view.is_some_and(|view| connection.transport.tell(What::View(view))) {
                connection.sent_view = Some(state);
            }
            if connection.probed_after != connection.heard
                && connection
                    .heard
                    .is_some_and(|heard| now - heard >= SILENCE_BEFORE_PROBE)
            {
                (connection.probed_after, connection.sent_places) = (connection.heard, None);
            }
            let filled = connection
                .voices
                .iter()
                .chain(&connection.pictures)
                .filter_map(|place| {
                    let source = place.source?;
                    Some(CallPlace {
                        mid: place.mid.clone(),
                        seat: source.seat,
                        screen: source.track.is_of_screen(),
                    })
                });
            let places = CallPlaces {
                places: filled.collect(),
                speaking: speaking.clone(),
                lacks_bandwidth: connection.lacks_bandwidth,
            };
            if connection.sent_places.as_ref() != Some(&places)
                && connection.transport.tell(What::Places(places.clone()))
            {
                connection.sent_places = Some(places);
            }
        }
    }

    /// Returns the view for the seat at `index`: the shared list, with that seat's own current
    /// state.
    pub(super) fn view_of(&self, index: usize, state: SentView, now: Instant) -> CallView {
        let own = self.seats[index].person(now);
        let mut people = self.list.people.clone();
        match people.iter_mut().find(|person| person.seat == own.seat) {
            Some(listed) => *listed = own,
            None => {
                people.truncate(VIEWED - 1);
                let later = &self.seats[index + 1..];
                let first_later = people
                    .iter()
                    .position(|person| later.iter().any(|seat| seat.number == person.seat));
                people.insert(first_later.unwrap_or(people.len()), own);
            }
        }
        CallView {
            seats: self.list.seats.max(people.len()) as u32,
            people,
            may_send: state.may_send,
            is_admin: state.is_admin,
            muted: state.muted,
        }
    }
}
