//! The calls that this node forwards: who gets a seat (one device's place in a call), who keeps it,
//! and when a call ends. The [`Forwarder`] carries their sound and pictures.

mod nodes;
mod rights;
mod supervision;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_chat::running_call;
use folkmoot_ports::calls::{CallId, CallService, Forwarder, Joining, SeatRights, group_of};
use folkmoot_wire::limits::calls::{LISTED, TEST_TIME};
use folkmoot_wire::proto::call_request::What;
use folkmoot_wire::proto::{
    CallReply, CallRequest, CallSeat, DescribeCall, GroupKind, GroupValue, LeaveSeat, SeatEnd,
    TakeSeat,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, UserId};
use parking_lot::Mutex;
use tokio::sync::OnceCell;
use tokio::time::{Duration, Instant, sleep};

use crate::state::Core;
use rights::SeatHolder;

/// How long this node caches the list of people in a call. In a large group, many clients can
/// request it.
const ROSTER_CACHE_TIME: Duration = Duration::from_secs(1);

/// What this node knows about a call that it forwards.
#[derive(Default)]
struct Forwarded {
    /// The newest row of the group that this node has seen.
    group: GroupValue,
    /// The caller, if the call began here.
    caller: Option<UserId>,
    seats: BTreeMap<u64, SeatHolder>,
    /// The users who have had a seat here, or have left the call without taking one. They decide
    /// when the call ends. In a group call, only the first such user is recorded.
    arrived: BTreeSet<UserId>,
    /// Whether two people were connected at the same time.
    has_connected: bool,
    /// The nodes that this node has chosen to serve the call in their regions, and when it did.
    /// They may not have a seat yet.
    named: BTreeMap<NodeId, Instant>,
}

impl Forwarded {
    /// Replaces the row of the group, unless `group` is older.
    fn update_group(&mut self, group: GroupValue) {
        if (group.seq, group.quiet) >= (self.group.seq, self.group.quiet) {
            self.group = group;
        }
    }

    fn is_direct(&self) -> bool {
        self.group.kind() == GroupKind::Direct
    }

    /// Whether the call began at this node and has never moved. The node then knows all other nodes
    /// with seats.
    fn has_begun_here(&self) -> bool {
        self.caller.is_some() && self.group.call.is_some_and(|call| call.moved_ms == 0)
    }

    /// Whether this is a direct call in which the two people were never connected, so that nobody
    /// can have heard anything.
    fn has_failed(&self) -> bool {
        self.is_direct() && self.has_begun_here() && !self.has_connected
    }

    /// Records that `user` has taken a seat or has given up. See `arrived`.
    fn arrive(&mut self, user: UserId) {
        if self.is_direct() || self.arrived.is_empty() {
            self.arrived.insert(user);
        }
    }
}

/// A cached reply about who is in a call. Concurrent requests wait for the first one to fill it.
type Description = Arc<OnceCell<CallReply>>;

/// The calls of this node.
pub(crate) struct Calls {
    core: Arc<Core>,
    forwarder: Arc<dyn Forwarder>,
    /// The calls that this node forwards. Each has a task that supervises it, and removes it when
    /// it ends.
    forwarded: Mutex<BTreeMap<CallId, Forwarded>>,
    described: Mutex<BTreeMap<CallId, (Instant, Description)>>,
}

impl Calls {
    /// Creates the node's call service. Returns `None` if the node has no forwarder.
    pub(crate) fn of(core: &Arc<Core>) -> Option<Arc<Self>> {
        Some(Arc::new(Self {
            forwarder: core.options.forwarder.clone()?,
            core: Arc::clone(core),
            forwarded: Mutex::default(),
            described: Mutex::default(),
        }))
    }

    /// Begins to supervise a call that `caller` has just started at this edge, so that it ends if
    /// they give up.
    pub(crate) async fn note_start(self: &Arc<Self>, call: CallId, caller: UserId) {
        // If this fails, supervision begins with the first seat, or the home ends the call.
        if let Ok(group) = self.own_call(call).await {
            self.update(call, group, |forwarded| forwarded.caller = Some(caller));
        }
    }

    /// Asks the node `forwarder` who is in a call, and caches the reply briefly. The reply is empty
    /// if that node does not answer.
    pub(crate) async fn people(&self, call: CallId, forwarder: NodeId) -> CallReply {
        let description = {
            let mut described = self.described.lock();
            if (described.get(&call)).is_none_or(|(at, _)| at.elapsed() >= ROSTER_CACHE_TIME) {
                described.retain(|_, (at, _)| at.elapsed() < ROSTER_CACHE_TIME);
            }
            let new = || (Instant::now(), Description::default());
            Arc::clone(&described.entry(call).or_insert_with(new).1)
        };
        let ask = || async {
            let reply = self.core.cluster_port.call(forwarder, call.describe());
            reply.await.unwrap_or_default()
        };
        description.get_or_init(ask).await.clone()
    }

    /// Gives the user a seat in a separate test call, with which they find out whether calls reach
    /// this node.
    pub(crate) async fn test(&self, user: UserId, offer: String) -> Result<CallSeat, Fault> {
        let call = CallId {
            group: user.self_group(),
            seq: self.core.random(),
        };
        let joining = Joining {
            user,
            name: String::new(),
            offer,
            seat: 0,
            rights: SeatRights::default(),
        };
        let forwarder = Arc::clone(&self.forwarder);
        tokio::spawn(async move {
            sleep(TEST_TIME).await;
            forwarder.end(call, SeatEnd::CallEnded);
        });
        self.forwarder.join(call, joining).await
    }

    /// Returns the row of the call's group, after checking that the call is running and can have
    /// seats at this node. A direct call has only one node.
    async fn own_call(&self, call: CallId) -> Result<GroupValue, Fault> {
        let cluster_port = &self.core.cluster_port;
        let check = |group: GroupValue| {
            let is_here = running_call(&group, call.seq)?.forwarder == cluster_port.node().0;
            match is_here || group.kind() != GroupKind::Direct {
                true => Ok(group),
                false => Err(Fault::new(Code::Unavailable, "the call is at another node")),
            }
        };
        match check(group_of(cluster_port.row(call.group, RowKey::Group).await?)) {
            Ok(group) => Ok(group),
            // The nearest replica may not have the start or the move of the call yet.
            Err(_) => check(group_of(
                cluster_port.row_at_home(call.group, RowKey::Group).await?,
            )),
        }
    }

    /// Changes what this node knows about a call, and begins to supervise a new one.
    fn update(
        self: &Arc<Self>,
        call: CallId,
        group: GroupValue,
        change: impl FnOnce(&mut Forwarded),
    ) {
        let mut all = self.forwarded.lock();
        let forwarded = all.entry(call).or_insert_with(|| {
            tokio::spawn(Arc::clone(self).supervise(call));
            Forwarded::default()
        });
        forwarded.update_group(group);
        change(forwarded);
    }

    async fn take_seat(self: Arc<Self>, call: CallId, wanted: TakeSeat) -> Result<CallSeat, Fault> {
        let holder = SeatHolder::of(&wanted)?;
        let group = self.own_call(call).await?;
        holder.check_credential(&self.core).await?;
        if wanted.offer.is_empty() {
            return self.renew(call, wanted.seat, holder);
        }
        let (rights, nick) = match holder.rights(&self.core, call.group, &group).await {
            // A client gives up the call after a refusal. The replicas may just lack its join, so
            // ask the home first.
            Err(fault) if matches!(fault.code, Code::NotFound | Code::Banned) => {
                holder.check_at_home(&self.core, call.group, &group).await?;
                let detail = "the copy of the group at the forwarder is behind";
                return Err(Fault::new(Code::Unavailable, detail));
            }
            rights => rights?,
        };
        let joining = Joining {
            user: holder.user,
            name: if nick.is_empty() { wanted.name } else { nick },
            offer: wanted.offer,
            seat: wanted.seat,
            rights,
        };
        let seat = self.forwarder.join(call, joining).await;
        // Supervise the call even after a refusal, which may have left an empty call in the
        // forwarder.
        self.update(call, group, |forwarded| {
            if let Ok(seat) = &seat {
                // Reconnecting to a seat does not ask the home, so keep the time of the last
                // confirmation.
                let mut held = forwarded.seats.get(&wanted.seat).unwrap_or(&holder).clone();
                held.renew(holder.clone());
                forwarded.seats.insert(seat.seat, held);
                forwarded.arrive(holder.user);
            }
        });
        seat
    }

    /// Gives a seat the credential of a newer session of its user. The seat's media connection is
    /// not affected.
    fn renew(&self, call: CallId, seat: u64, holder: SeatHolder) -> Result<CallSeat, Fault> {
        let mut all = self.forwarded.lock();
        let held = all
            .get_mut(&call)
            .and_then(|call| call.seats.get_mut(&seat));
        let unknown = || Fault::new(Code::NotFound, "the call has no such seat: send an offer");
        let held = held.filter(|held| held.user == holder.user);
        held.ok_or_else(unknown)?.renew(holder);
        Ok(CallSeat {
            seat,
            ..CallSeat::default()
        })
    }

    /// Ends a user's seat. Seat 0 means that the user gives up before having one.
    async fn leave(self: &Arc<Self>, call: CallId, leave: &LeaveSeat) -> Result<(), Fault> {
        let user = user_of(&leave.user)?;
        if leave.seat != 0 {
            self.forwarder.leave(call, user, leave.seat);
            return Ok(());
        }
        self.update(call, self.own_call(call).await?, |forwarded| {
            if forwarded.is_direct() || forwarded.caller == Some(user) {
                forwarded.arrive(user);
            }
        });
        Ok(())
    }

    /// Lists who is in a call. If the request names an edge, also chooses the node at which a
    /// device of that edge joins.
    async fn describe(&self, call: CallId, wanted: DescribeCall) -> Result<CallReply, Fault> {
        if !self.forwarded.lock().contains_key(&call) {
            return Err(Code::TargetNotFound.into());
        }
        let roster = self.forwarder.roster(call).await.unwrap_or_default();
        let node = (wanted.edge != 0).then(|| self.node_for(call, &roster, wanted));
        let seat_node = self.node_of_seat(&roster, wanted.seat);
        let mut people = roster.people;
        let seats = people.len() as u32;
        people.truncate(LISTED);
        Ok(CallReply {
            seat: None,
            people,
            seats,
            node: node.map_or(0, |node| node.0),
            seat_node: seat_node.map_or(0, |node| node.0),
        })
    }
}

#[async_trait]
impl CallService for Calls {
    async fn answer(self: Arc<Self>, request: CallRequest) -> Result<CallReply, Fault> {
        if self.core.draining.is_cancelled() {
            return Err(Fault::new(
                Code::Unavailable,
                "the node of the call is stopping",
            ));
        }
        let call = CallId {
            group: GroupId::from_slice(&request.group).map_err(|_| Code::Invalid)?,
            seq: request.seq,
        };
        match request.what.ok_or(Code::UnknownRequest)? {
            What::TakeSeat(wanted) => {
                // Runs in its own task, so that a cancelled request cannot leave a seat that nobody
                // supervises.
                let seat = tokio::spawn(self.take_seat(call, wanted));
                Ok(CallReply {
                    seat: Some(seat.await.map_err(|_| Code::Internal)??),
                    ..CallReply::default()
                })
            }
            What::LeaveSeat(leave) => {
                self.leave(call, &leave).await?;
                Ok(CallReply::default())
            }
            What::Describe(wanted) => self.describe(call, wanted).await,
            What::Traffic(traffic) => {
                self.receive_traffic(call, traffic).await?;
                Ok(CallReply::default())
            }
        }
    }
}

fn user_of(bytes: &[u8]) -> Result<UserId, Fault> {
    UserId::from_slice(bytes).map_err(|error| Fault::new(Code::Invalid, error.to_string()))
}
