//! One call: its seats (the devices in it), their control messages, and the routing of each packet.

mod nodes;
mod plan;
mod views;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::time::{Duration, Instant};

use folkmoot_wire::limits::calls::{NODE_SEATS_OF_USER, SEATS, SEATS_OF_USER, TRACKS};
use folkmoot_wire::proto::{
    CallAction, CallActionKind, CallTraffic, SeatEnd, ToForwarder, to_forwarder::What,
};
use folkmoot_wire::{Code, Fault, NodeId, UserId};
use prost::Message;

use crate::api::{Joining, Rights, Roster};
use crate::connection::Farewell;
use crate::demux::Arrival;
use crate::link::Link;
use crate::load::Load;
use crate::media::{Packet, Source};
use crate::peer::Event;
use crate::seat::{Seat, SeatConnection};
use crate::speakers::Speakers;
use crate::users::Users;

/// Interval between two plans. A plan decides which seat receives which streams.
const PLAN_EVERY: Duration = Duration::from_millis(200);
/// The shorter interval between two plans after a change. For example, a person who begins to speak
/// must not lose the first word.
const PLAN_SOON: Duration = Duration::from_millis(40);

/// One call at this node, with its seats and its links to other nodes.
#[derive(Debug)]
pub struct Call {
    /// All seats, including those at other nodes, in the order of their arrival.
    seats: Vec<Seat>,
    /// The other nodes that have the call.
    links: BTreeMap<NodeId, Link>,
    /// The loudest voices at this node, which are sent to the other nodes.
    voices_to_nodes: Vec<Source>,
    /// When the load was last too high to send large video layers to other nodes.
    overloaded: Option<Instant>,
    /// The receivers of each source, each as the index of a seat and of the place (outgoing stream)
    /// in that seat's connection.
    receivers: HashMap<Source, Vec<(usize, usize)>>,
    users: Users,
    speakers: Speakers,
    list: views::List,
    /// The users whom an admin has removed. They cannot join this call again.
    removed: HashSet<UserId>,
    is_ended_by_admin: bool,
    /// When the last plan was made.
    planned: Instant,
    /// Whether something has changed since the last plan, which makes the next one due sooner.
    has_changed: bool,
    /// When [`Self::run`] must be called next. `None` while the call is idle.
    pub wake: Option<Instant>,
    /// Connections of ended seats that still have to deliver the reason. The call's thread takes
    /// them, since they can outlast the call.
    pub farewells: Vec<Farewell>,
    /// Messages to other nodes, which the call's thread takes and sends.
    pub traffic: Vec<(NodeId, CallTraffic)>,
}

impl Call {
    pub fn new(users: Users, now: Instant) -> Self {
        Self {
            seats: Vec::new(),
            links: BTreeMap::new(),
            voices_to_nodes: Vec::new(),
            overloaded: None,
            receivers: HashMap::new(),
            users,
            speakers: Speakers::default(),
            list: views::List::default(),
            removed: HashSet::new(),
            is_ended_by_admin: false,
            planned: now,
            has_changed: false,
            wake: None,
            farewells: Vec::new(),
            traffic: Vec::new(),
        }
    }

    /// The number of seats at this node.
    pub fn seats(&self) -> usize {
        self.seats.iter().filter(|seat| seat.is_here()).count()
    }

    pub fn roster(&self, now: Instant) -> Roster {
        let node_of = |seat: &Seat| Some((seat.number, seat.node()?));
        Roster {
            people: self.seats.iter().map(|seat| seat.person(now)).collect(),
            elsewhere: self.seats.iter().filter_map(node_of).collect(),
            nodes: self.heard_nodes(now).collect(),
            has_talker: self.seats.iter().any(|seat| seat.rights.may_send),
            removed: self.removed.iter().copied().collect(),
            is_ended_by_admin: self.is_ended_by_admin,
        }
    }

    fn index_of(&self, number: u64) -> Option<usize> {
        self.seats.iter().position(|seat| seat.number == number)
    }

    fn seat_here(&mut self, number: u64) -> Option<&mut Seat> {
        (self.seats.iter_mut()).find(|seat| seat.number == number && seat.is_here())
    }

    fn note_change(&mut self, now: Instant) {
        (self.has_changed, self.wake) = (true, Some(now));
    }

    /// Connects a device, and returns the number of its seat. `has_room` says whether this node
    /// accepts new seats. Even if it does not, a device may reconnect to its seat here.
    pub fn join(
        &mut self,
        joining: Joining,
        connection: SeatConnection,
        has_room: bool,
        now: Instant,
    ) -> Result<u64, Fault> {
        let Joining { user, rights, .. } = joining;
        if self.is_ended_by_admin {
            return Err(Fault::new(
                Code::TargetNotFound,
                "an admin has ended the call",
            ));
        }
        if self.removed.contains(&user) {
            return Err(Fault::new(
                Code::Forbidden,
                "an admin has removed you from this call",
            ));
        }
        let index = if joining.seat == 0 {
            self.add_seat(user, rights, has_room, now)?
        } else {
            self.index_of(joining.seat)
                .filter(|index| self.seats[*index].user == user && self.seats[*index].is_here())
                .ok_or_else(unknown_seat)?
        };
        let seat = &mut self.seats[index];
        (seat.name, seat.rights, seat.connection, seat.seen) =
            (joining.name, rights, Some(connection), now);
        let number = seat.number;
        self.list_receivers();
        self.note_change(now);
        Ok(number)
    }

    fn add_seat(
        &mut self,
        user: UserId,
        rights: Rights,
        has_room: bool,
        now: Instant,
    ) -> Result<usize, Fault> {
        let own: Vec<u64> = self
            .seats
            .iter()
            .filter(|seat| seat.user == user && seat.is_here())
            .map(|seat| seat.number)
            .collect();
        let is_replacement = own.len() >= SEATS_OF_USER;
        let ticket = self.users.ticket(user, is_replacement).ok_or_else(|| {
            let text = format!("you have {NODE_SEATS_OF_USER} seats in calls already: leave one");
            Fault::new(Code::TooManyRequests, text)
        })?;
        if is_replacement {
            self.free(|seat| seat.number == own[0], Some(SeatEnd::Removed), now);
        } else if self.seats.len() >= SEATS {
            return Err(Fault::new(
                Code::GroupFull,
                format!("a call has at most {SEATS} seats"),
            ));
        } else if !has_room {
            return Err(Fault::new(
                Code::Busy,
                "this node has no room for more people in calls",
            ));
        }
        let mut number = 0;
        while number == 0 || self.index_of(number).is_some() {
            number = rand::random();
        }
        self.seats
            .push(Seat::new(number, user, rights, Some(ticket), now));
        Ok(self.seats.len() - 1)
    }

    pub fn set_rights(&mut self, number: u64, rights: Rights, now: Instant) {
        if let Some(seat) = self.seat_here(number).filter(|seat| seat.rights != rights) {
            seat.rights = rights;
            self.note_change(now);
        }
    }

    /// Ends the chosen seats at once, and tells their clients `why`. If it is `None`, their
    /// connections just close.
    pub fn free(&mut self, is_chosen: impl Fn(&Seat) -> bool, why: Option<SeatEnd>, now: Instant) {
        let before = self.seats.len();
        for seat in self.seats.extract_if(.., |seat| is_chosen(seat)) {
            self.farewells.extend(
                seat.connection
                    .zip(why)
                    .and_then(|(connection, why)| Farewell::new(connection.transport, why, now)),
            );
        }
        if self.seats.len() < before {
            self.list_receivers();
            self.note_change(now);
        }
    }

    /// Rebuilds `receivers` from the current sources of all seats' outgoing streams.
    fn list_receivers(&mut self) {
        self.receivers.clear();
        for (index, seat) in self.seats.iter().enumerate() {
            let Some(connection) = &seat.connection else {
                continue;
            };
            for (number, place) in connection
                .voices
                .iter()
                .enumerate()
                .chain(connection.pictures.iter().enumerate())
            {
                if let Some(source) = place.source {
                    self.receivers
                        .entry(source)
                        .or_default()
                        .push((index, number));
                }
            }
        }
    }

    /// Processes a packet from a client. Returns false if it belongs to none of this call's seats.
    pub fn receive(&mut self, arrival: &Arrival, now: Instant) -> bool {
        let is_its = |seat: &Seat| {
            seat.connection
                .as_ref()
                .is_some_and(|connection| connection.transport.has_endpoint(&arrival.endpoint))
        };
        let Some(index) = self.seats.iter().position(is_its) else {
            return false;
        };
        let seat = &mut self.seats[index];
        let mut events = Vec::new();
        if let Some(connection) = &mut seat.connection
            && connection.transport.receive(arrival, now, &mut events)
            && connection.transport.peer().is_connected()
        {
            self.has_changed |= !connection.is_up(now);
            (connection.heard, seat.seen) = (Some(now), now);
        }
        let number = seat.number;
        self.handle(number, events, now);
        self.wake = Some(now);
        true
    }

    /// Makes a new plan if one is due, runs all connections, and sets `wake` to the next run.
    pub fn run(&mut self, load: Load, now: Instant) {
        if self.next_plan() <= now {
            self.free(|seat| seat.has_expired(now), None, now);
            self.forget_silent_nodes(now);
            self.plan(load, now);
            self.send_views(now);
            self.send_states(load, now);
            (self.planned, self.has_changed) = (now, false);
        }
        let mut reports = Vec::new();
        for seat in &mut self.seats {
            let Some(connection) = &mut seat.connection else {
                continue;
            };
            let mut events = Vec::new();
            connection.transport.run(now, &mut events);
            self.has_changed |= seat
                .connection
                .take_if(|connection| connection.transport.peer().has_ended())
                .is_some();
            if !events.is_empty() {
                reports.push((seat.number, events));
            }
        }
        for (number, events) in reports {
            self.handle(number, events, now);
        }
        let batches = self.send_batches(now);
        let is_idle = self.seats.is_empty() && self.links.is_empty();
        let connections = self
            .seats
            .iter()
            .filter_map(|seat| seat.connection.as_ref()?.transport.wake(now));
        self.wake = connections
            .chain(batches)
            .chain((!is_idle).then(|| self.next_plan()))
            .min();
    }

    fn next_plan(&self) -> Instant {
        self.planned
            + if self.has_changed {
                PLAN_SOON
            } else {
                PLAN_EVERY
            }
    }

    fn handle(&mut self, number: u64, events: Vec<Event>, now: Instant) {
        for event in events {
            // An earlier event can have ended this seat, or moved it.
            let Some(index) = self.index_of(number) else {
                return;
            };
            match (event, &mut self.seats[index].connection) {
                (Event::Packet(packet), _) => self.forward(index, &packet, now),
                (Event::Message(bytes), _) => self.handle_message(index, &bytes, now),
                (Event::NeedsKeyFrame(place), Some(connection)) => {
                    let place = &connection.pictures[place];
                    if let (Some(source), layer) = (place.source, place.layer) {
                        self.need_key_frame(source, layer);
                        self.has_changed = true;
                    }
                }
                (_, None) => {}
            }
        }
    }

    fn need_key_frame(&mut self, source: Source, layer: usize) {
        let seat = self
            .index_of(source.seat)
            .map(|index| &mut self.seats[index]);
        if let Some(received) = seat.and_then(Seat::received) {
            received.tracks[source.track as usize].need_key_frame(layer);
        }
    }

    /// Forwards a packet from the seat at `index` to its receivers, and to other nodes.
    fn forward(&mut self, index: usize, packet: &Packet, now: Instant) {
        let (seat, track) = (&mut self.seats[index], packet.track);
        let source = Source {
            seat: seat.number,
            track,
        };
        if !seat.admits(packet, now) {
            return;
        }
        let Some(received) = seat.received() else {
            return;
        };
        let at = received.clock.translate(packet.recorded, now);
        if !packet.payload.is_empty() {
            self.has_changed |= received.tracks[track as usize].count(
                packet.layer,
                packet.payload.len(),
                packet.height,
                now,
            );
        }
        // Checked for each packet, so that a mute or a lost right takes effect before the next
        // plan.
        if !seat.sends(track, now) {
            return;
        }
        if !track.is_picture() {
            self.has_changed |= self.speakers.hear(source, packet.level, now);
        }
        if seat.is_here() {
            let is_loud = self.voices_to_nodes.contains(&source);
            for link in self.links.values_mut() {
                link.offer(source, packet, is_loud, now);
            }
        }
        for &(receiver, number) in self.receivers.get(&source).into_iter().flatten() {
            let Some(connection) = &mut self.seats[receiver].connection else {
                continue;
            };
            let place = if track.is_picture() {
                &mut connection.pictures[number]
            } else {
                &mut connection.voices[number]
            };
            if let Some(numbers) = place.stream.pass(source, place.layer, packet, at) {
                connection
                    .transport
                    .egress
                    .write(number, packet, numbers, at, now);
            }
        }
    }

    /// Handles a message from a seat's data channel. Ignores messages that this version does not
    /// know.
    fn handle_message(&mut self, index: usize, bytes: &[u8], now: Instant) {
        let Ok(ToForwarder { what: Some(what) }) = ToForwarder::decode(bytes) else {
            return;
        };
        match what {
            What::Signals(signals) => self.seats[index].set_signals(signals),
            What::Pictures(mut wanted) => {
                wanted.pictures.truncate(TRACKS);
                self.seats[index].wanted = Some(wanted.pictures);
            }
            What::Action(action) => self.act(index, action, now),
        }
        self.note_change(now);
    }

    /// Carries out an action of the seat at `index`. Ignores it if the seat lacks the right.
    fn act(&mut self, index: usize, action: CallAction, now: Instant) {
        let Seat { number, rights, .. } = self.seats[index];
        let lower = self
            .index_of(action.seat)
            .filter(|other| rights.is_admin && self.seats[*other].rights.rank < rights.rank);
        match (action.kind(), lower) {
            (CallActionKind::Leave, _) => self.free(|seat| seat.number == number, None, now),
            (CallActionKind::Mute, Some(other)) => match self.seats[other].node() {
                None => self.seats[other].mute(),
                Some(node) => (self.links.get_mut(&node).into_iter())
                    .for_each(|link| link.voices.muted.push(action.seat)),
            },
            (CallActionKind::Remove, Some(other)) => {
                let user = self.seats[other].user;
                self.remove_user(user, now);
                for link in self.links.values_mut() {
                    link.voices.removed.push(user.to_bytes());
                }
            }
            (CallActionKind::End, _) if rights.is_admin => {
                self.end_by_admin(now);
                for link in self.links.values_mut() {
                    link.voices.is_ended = true;
                }
            }
            _ => {}
        }
    }

    fn remove_user(&mut self, user: UserId, now: Instant) {
        self.removed.insert(user);
        self.free(|seat| seat.user == user, Some(SeatEnd::Removed), now);
    }

    fn end_by_admin(&mut self, now: Instant) {
        self.is_ended_by_admin = true;
        self.free(|_| true, Some(SeatEnd::CallEnded), now);
    }
}

pub fn unknown_seat() -> Fault {
    Fault::new(
        Code::NotFound,
        "the call has no such seat: join without one",
    )
}

#[cfg(test)]
mod tests;
