//! Shares a call with other nodes. Each mirrors the seats of the others, and sends each of them the
//! packets of its own seats. No node passes on what it got from another.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::time::{Duration, Instant};

use folkmoot_wire::limits::calls::{NODES, SEATS};
use folkmoot_wire::proto::{CallTraffic, NodeInCall, SeatEnd};
use folkmoot_wire::{NodeId, UserId};

use super::Call;
use crate::api::Rights;
use crate::link::Link;
use crate::load::Load;
use crate::seat::Seat;
use crate::traffic::{layer_from_wire, layer_to_wire, packet_from_wire};

/// After the load was too high, other nodes are offered only the smallest layers for this long.
const ONLY_SMALL_FOR: Duration = Duration::from_secs(10);
/// The rights of a new seat at another node, until that node's report sets them.
const NO_RIGHTS: Rights = Rights {
    may_send: false,
    rank: 0,
    is_admin: false,
};

impl Call {
    /// Starts sharing the call with `node`, unless the call already has [`NODES`] links.
    pub fn link(&mut self, node: NodeId, now: Instant) {
        if self.links.len() < NODES && !self.links.contains_key(&node) {
            self.links.insert(node, Link::new(now));
            self.note_change(now);
        }
    }

    /// Ends all seats. If `why` is `Moved`, the other nodes are not told and keep their mirrors of
    /// the seats, so that the call does not end while the devices move to those nodes.
    pub fn end(&mut self, why: SeatEnd, now: Instant) {
        let are_moving = why == SeatEnd::Moved && self.seats() > 0;
        self.free(|_| true, Some(why), now);
        if !are_moving {
            self.send_states(Load::Light, now);
        }
        for (node, link) in &mut self.links {
            let batches = link.take_batches(now).map(|batch| (*node, batch));
            self.traffic.extend(batches);
        }
    }

    pub(super) fn heard_nodes(&self, now: Instant) -> impl Iterator<Item = NodeId> {
        let links = self.links.iter();
        links.filter_map(move |(node, link)| link.is_up(now).then_some(*node))
    }

    pub fn receive_traffic(&mut self, traffic: CallTraffic, now: Instant) {
        let node = NodeId(traffic.node);
        self.link(node, now);
        let Some(link) = self.links.get_mut(&node) else {
            return;
        };
        if let Some(state) = traffic.state {
            link.receive_state(&state, now);
            self.mirror(node, state, now);
        }
        for (source, layer) in traffic.key_frames.into_iter().filter_map(layer_from_wire) {
            if self.seat_here(source.seat).is_some() {
                self.need_key_frame(source, layer);
                self.has_changed = true;
            }
        }
        for number in traffic.muted {
            self.seat_here(number).into_iter().for_each(Seat::mute);
            self.has_changed = true;
        }
        for user in (traffic.removed.iter()).filter_map(|user| UserId::from_slice(user).ok()) {
            self.remove_user(user, now);
        }
        if traffic.is_ended {
            self.end_by_admin(now);
        }
        for (number, packet) in traffic.packets.iter().filter_map(packet_from_wire) {
            let is_its = |seat: &Seat| seat.number == number && seat.node() == Some(node);
            if let Some(index) = self.seats.iter().position(is_its) {
                self.forward(index, &packet, now);
            }
        }
        self.wake = Some(now);
    }

    /// Replaces the mirrored seats of `node` with those in `state`.
    fn mirror(&mut self, node: NodeId, state: NodeInCall, now: Instant) {
        for other in state.nodes {
            self.link(NodeId(other), now);
        }
        let people = state.seats.iter().filter_map(|seat| seat.person.as_ref());
        let numbers: HashSet<u64> = people.map(|person| person.seat).collect();
        let has_left = |seat: &Seat| seat.node() == Some(node) && !numbers.contains(&seat.number);
        self.free(has_left, None, now);

        let seats = self.seats.iter().enumerate();
        let indexes: HashMap<u64, usize> = seats.map(|(at, seat)| (seat.number, at)).collect();
        for seat in state.seats.into_iter().take(SEATS) {
            let Some(person) = &seat.person else { continue };
            let user = UserId::from_slice(&person.user).ok();
            if user.is_some_and(|user| self.removed.contains(&user)) {
                // The seat's node may have missed that the user was removed.
                let link = self.links.get_mut(&node).into_iter();
                link.for_each(|link| link.voices.removed.push(person.user.clone()));
                continue;
            }
            match (
                indexes.get(&person.seat),
                user.filter(|_| !self.is_ended_by_admin),
            ) {
                (Some(&at), _) if self.seats[at].node() == Some(node) => {
                    self.seats[at].mirror(node, seat, now);
                }
                (None, Some(user)) => {
                    let mut new = Seat::new(person.seat, user, NO_RIGHTS, None, now);
                    new.mirror(node, seat, now);
                    self.seats.push(new);
                }
                _ => {}
            }
        }
        self.has_changed = true;
    }

    pub(super) fn forget_silent_nodes(&mut self, now: Instant) {
        self.links.retain(|_, link| !link.has_expired(now));
        let heard: BTreeSet<NodeId> = self.heard_nodes(now).collect();
        if heard.len() == self.links.len() {
            return;
        }
        // The people of a dead node reconnect at another one, and must not be in the call twice.
        let connected = self.seats.iter().filter(|seat| seat.is_up(now));
        let connected: HashSet<UserId> = connected.map(|seat| seat.user).collect();
        let is_former = |seat: &Seat| {
            seat.node().is_some_and(|node| !heard.contains(&node)) && connected.contains(&seat.user)
        };
        self.free(is_former, None, now);
    }

    /// Queues this node's state for each linked node: the seats here, and the video layers that
    /// they want from that node.
    pub(super) fn send_states(&mut self, load: Load, now: Instant) {
        if self.links.is_empty() {
            return;
        }
        let here = self.seats.iter().filter(|seat| seat.is_here());
        let mut seats: Vec<_> = here.map(|seat| seat.to_wire(now)).collect();
        if load >= Load::VoicesOnly {
            self.overloaded = Some(now);
        }
        if self.overloaded.is_some_and(|at| now - at < ONLY_SMALL_FOR) {
            for seat in &mut seats {
                let arriving = seat.camera.iter_mut().filter(|layer| layer.bits.is_some());
                arriving.skip(1).for_each(|layer| layer.bits = None);
            }
        }
        let heard: Vec<NodeId> = self.heard_nodes(now).collect();
        let node_of = |seat: &Seat| Some((seat.number, seat.node()?));
        let senders = self.seats.iter().filter(|seat| seat.is_sender);
        let nodes: HashMap<u64, NodeId> = senders.filter_map(node_of).collect();
        let mut watched = BTreeSet::new();
        let connections = self
            .seats
            .iter()
            .filter_map(|seat| seat.connection.as_ref());
        for place in connections.flat_map(|connection| &connection.pictures) {
            if let Some(source) = place.source
                && let Some(&node) = nodes.get(&source.seat)
            {
                // The current layer is still forwarded until the new one has a key frame, so both
                // are needed.
                let layers = place.stream.layer().into_iter().chain([place.layer]);
                watched.extend(layers.map(|layer| (node, source, layer)));
            }
        }
        for (node, link) in &mut self.links {
            let wanted = watched.iter().filter(|(from, ..)| from == node);
            let others = heard.iter().filter(|other| *other != node);
            let state = NodeInCall {
                seats: seats.clone(),
                wanted: wanted
                    .map(|&(_, source, layer)| layer_to_wire(source, layer))
                    .collect(),
                nodes: others.map(|other| other.0).collect(),
            };
            link.send_state(state, now);
        }
    }

    /// Queues the due batches for other nodes in `traffic`. Returns when the next batch is due.
    pub(super) fn send_batches(&mut self, now: Instant) -> Option<Instant> {
        for (node, link) in &mut self.links {
            if link.due().is_some_and(|due| due <= now) {
                let batches = link.take_batches(now).map(|batch| (*node, batch));
                self.traffic.extend(batches);
            }
        }
        self.links.values().filter_map(Link::due).min()
    }
}
