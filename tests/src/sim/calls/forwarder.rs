//! Stands in for `folkmoot-calls`, which has threads and draws its own random numbers. It keeps the
//! seats, and tells other nodes about them through the edge, but it carries no sound.

use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_ports::calls::{CallId, Forwarder, Joining, Roster, SeatRights};
use folkmoot_wire::limits::calls::{RECONNECTING, SEAT_KEPT};
use folkmoot_wire::proto::{CallPerson, CallSeat, CallTraffic, NodeInCall, SeatAtNode, SeatEnd};
use folkmoot_wire::{Code, Fault, NodeId, UserId};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};

use crate::sim::diary::Diary;
use crate::sim::invariants::calls::Bans;
use crate::sim::sometimes::{Sometimes, State};

/// Time between two looks at the seats, and between two states for another node.
const TICK: Duration = Duration::from_millis(500);

/// The forwarders of all machines. Devices reach them directly, whatever is cut.
pub struct Forwarders {
    shared: Arc<Shared>,
    /// That of the last process of each machine.
    all: Mutex<BTreeMap<usize, Arc<Seats>>>,
}

struct Shared {
    bans: Bans,
    sometimes: Sometimes,
    diary: Diary,
    last_seat: AtomicU64,
}

impl Forwarders {
    /// Without any forwarder.
    #[must_use]
    pub fn new(bans: Bans, sometimes: Sometimes, diary: Diary) -> Self {
        Self {
            shared: Arc::new(Shared {
                bans,
                sometimes,
                diary,
                last_seat: AtomicU64::new(0),
            }),
            all: Mutex::default(),
        }
    }

    /// The forwarder for a new process of this machine.
    pub fn start(&self, machine: usize) -> Arc<dyn Forwarder> {
        let seats = Arc::new(Seats {
            machine,
            shared: Arc::clone(&self.shared),
            calls: Mutex::default(),
            outbox: Mutex::default(),
            next_tick: Mutex::new(Instant::now()),
        });
        self.all.lock().insert(machine, Arc::clone(&seats));
        seats
    }

    /// The bans with which all seats are compared.
    #[must_use]
    pub fn bans(&self) -> &Bans {
        &self.shared.bans
    }

    /// Says whether a device sends packets to its seat. Returns whether the seat exists.
    pub fn set_connected(&self, call: CallId, seat: u64, is_connected: bool) -> bool {
        self.all.lock().values().any(|seats| {
            let mut calls = seats.calls.lock();
            let held = (calls.get_mut(&call)).and_then(|call| call.seats.get_mut(&seat));
            held.map(|held| held.silent_since = (!is_connected).then(Instant::now))
                .is_some()
        })
    }

    /// A machine whose forwarder still has a call, and that call.
    #[must_use]
    pub fn any_call(&self) -> Option<(usize, CallId)> {
        let first = |seats: &Arc<Seats>| Some((seats.machine, *seats.calls.lock().keys().next()?));
        self.all.lock().values().find_map(first)
    }
}

struct Seat {
    user: UserId,
    rights: SeatRights,
    silent_since: Option<Instant>,
}

/// Another node with the same call.
struct Link {
    /// When its last state arrived, or else when it was linked.
    since: Instant,
    seats: Option<Vec<SeatAtNode>>,
}

#[derive(Default)]
struct Call {
    seats: BTreeMap<u64, Seat>,
    links: BTreeMap<NodeId, Link>,
}

impl Call {
    fn link(&mut self, node: NodeId) -> &mut Link {
        self.links.entry(node).or_insert_with(|| Link {
            since: Instant::now(),
            seats: None,
        })
    }

    fn heard_nodes(&self) -> impl Iterator<Item = NodeId> {
        let is_heard = |link: &Link| link.seats.is_some() && link.since.elapsed() < RECONNECTING;
        (self.links.iter()).filter_map(move |(node, link)| is_heard(link).then_some(*node))
    }

    fn own_seats(&self) -> Vec<SeatAtNode> {
        let seats = self.seats.iter().map(|(seat, held)| SeatAtNode {
            person: Some(CallPerson {
                seat: *seat,
                user: held.user.to_bytes(),
                ..CallPerson::default()
            }),
            may_send: held.rights.may_send,
            ..SeatAtNode::default()
        });
        seats.collect()
    }

    /// The state for each linked node.
    fn traffic(&self, id: CallId) -> impl Iterator<Item = (CallId, NodeId, CallTraffic)> {
        self.links.keys().map(move |node| {
            let others = self.heard_nodes().filter(|other| other != node);
            let traffic = CallTraffic {
                state: Some(NodeInCall {
                    seats: self.own_seats(),
                    nodes: others.map(|other| other.0).collect(),
                    ..NodeInCall::default()
                }),
                ..CallTraffic::default()
            };
            (id, *node, traffic)
        })
    }
}

/// The forwarder of one process.
struct Seats {
    machine: usize,
    shared: Arc<Shared>,
    calls: Mutex<BTreeMap<CallId, Call>>,
    outbox: Mutex<VecDeque<(CallId, NodeId, CallTraffic)>>,
    next_tick: Mutex<Instant>,
}

impl fmt::Debug for Seats {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the forwarder of machine {}", self.machine)
    }
}

impl Seats {
    fn note(&self, CallId { group, seq }: CallId, what: &str) {
        let line = format!("{self:?}, call {seq} of {group}: {what}");
        self.shared.diary.note(line);
    }

    fn tick(&self) {
        for (id, call) in self.calls.lock().iter_mut() {
            call.seats.retain(|seat, held| {
                let is_free = (held.silent_since).is_some_and(|since| since.elapsed() >= SEAT_KEPT);
                if is_free {
                    self.shared.sometimes.saw(State::SeatAbandoned);
                    self.note(*id, &format!("frees the silent seat {seat}"));
                }
                !is_free
            });
            for held in call.seats.values() {
                self.shared.bans.check_seat(*id, held.user, self.machine);
            }
            call.links
                .retain(|_, link| link.since.elapsed() < SEAT_KEPT);
            self.outbox.lock().extend(call.traffic(*id));
        }
    }
}

#[async_trait]
impl Forwarder for Seats {
    async fn join(&self, id: CallId, joining: Joining) -> Result<CallSeat, Fault> {
        let Joining { user, rights, .. } = joining;
        let mut calls = self.calls.lock();
        let seats = &mut calls.entry(id).or_default().seats;
        let seat = match joining.seat {
            0 => self.shared.last_seat.fetch_add(1, Ordering::Relaxed) + 1,
            seat if seats.get(&seat).is_some_and(|held| held.user == user) => seat,
            _ => return Err(Code::NotFound.into()),
        };
        // Silent, because the answer may never reach the device.
        let new = Seat {
            user,
            rights,
            silent_since: Some(Instant::now()),
        };
        seats.entry(seat).or_insert(new).rights = rights;
        self.note(id, &format!("gives {user} the seat {seat}"));
        Ok(CallSeat {
            seat,
            ..CallSeat::default()
        })
    }

    fn leave(&self, id: CallId, user: UserId, seat: u64) {
        if let Some(call) = self.calls.lock().get_mut(&id) {
            (call.seats).retain(|number, held| (*number, held.user) != (seat, user));
        }
    }

    fn set_rights(&self, id: CallId, seat: u64, rights: SeatRights) {
        let mut calls = self.calls.lock();
        if let Some(held) = (calls.get_mut(&id)).and_then(|call| call.seats.get_mut(&seat)) {
            held.rights = rights;
        }
    }

    fn remove(&self, id: CallId, seat: u64) {
        let mut calls = self.calls.lock();
        if let Some(held) = calls.get_mut(&id).and_then(|call| call.seats.remove(&seat)) {
            self.note(id, &format!("the edge ends the seat {seat}"));
            self.shared.bans.count_removal(id, held.user);
        }
    }

    fn end(&self, id: CallId, why: SeatEnd) {
        let Some(mut call) = self.calls.lock().remove(&id) else {
            return;
        };
        self.note(id, &format!("the edge ends all seats: {why:?}"));
        // The other nodes keep the seats that are on their way to them.
        if why != SeatEnd::Moved || call.seats.is_empty() {
            call.seats.clear();
            self.outbox.lock().extend(call.traffic(id));
        }
    }

    async fn roster(&self, id: CallId) -> Option<Roster> {
        let calls = self.calls.lock();
        let call = calls.get(&id)?;
        let (mut seats, mut elsewhere) = (call.own_seats(), BTreeMap::new());
        for (node, link) in &call.links {
            for seat in link.seats.iter().flatten() {
                elsewhere.extend(seat.person.iter().map(|person| (person.seat, *node)));
                seats.push(seat.clone());
            }
        }
        Some(Roster {
            has_talker: seats.iter().any(|seat| seat.may_send),
            people: seats.into_iter().filter_map(|seat| seat.person).collect(),
            elsewhere,
            nodes: call.heard_nodes().collect(),
            ..Roster::default()
        })
    }

    fn link(&self, id: CallId, node: NodeId) {
        self.calls.lock().entry(id).or_default().link(node);
    }

    fn receive_traffic(&self, id: CallId, traffic: CallTraffic) {
        let mut calls = self.calls.lock();
        let (call, state) = (
            calls.entry(id).or_default(),
            traffic.state.unwrap_or_default(),
        );
        for other in state.nodes {
            call.link(NodeId(other));
        }
        let link = call.link(NodeId(traffic.node));
        if link.seats.is_none() {
            self.shared.sometimes.saw(State::CallShared);
        }
        (link.since, link.seats) = (Instant::now(), Some(state.seats));
    }

    async fn next_traffic(&self) -> Option<(CallId, NodeId, CallTraffic)> {
        loop {
            let next = self.outbox.lock().pop_front();
            if next.is_some() {
                return next;
            }
            let next_tick = *self.next_tick.lock();
            sleep_until(next_tick).await;
            *self.next_tick.lock() = Instant::now() + TICK;
            self.tick();
        }
    }
}
