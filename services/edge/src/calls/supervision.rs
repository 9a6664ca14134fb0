//! Supervises a call, in one task at each node that has it. The task ends the seats of those who
//! have lost their right. At the node that the group's row names as the forwarder, it also ends the
//! call when it is over. A *seat* is one device's place in a call. The *home* is the region that
//! orders the group's log.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::running_call;
use folkmoot_ports::calls::{CallId, group_of};
use folkmoot_wire::limits::calls::{
    CONFIRM_EVERY, MOVE_PAUSE_MS, ONLY_LISTENERS, RIGHTS_EVERY, RIGHTS_SEATS, RING_MS, SEAT_KEPT,
    UNCONFIRMED,
};
use folkmoot_wire::proto::change_call::Change;
use folkmoot_wire::proto::outcome::Result::Rejected;
use folkmoot_wire::proto::{CallValue, EndCall, GroupKind, GroupValue, MoveCall, SeatEnd, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{NodeId, UserId, without};
use futures_util::future::join_all;
use tokio::time::{Instant, sleep, timeout};

use super::rights::SeatHolder;
use super::{Calls, Forwarded};

/// Interval between two checks of who is in the call.
const ROSTER_EVERY: Duration = Duration::from_millis(250);
/// How long a direct call waits for a person who has accepted it, and who may first have to permit
/// the use of the microphone.
const ANSWERED_WAIT_MS: u64 = 60_000;
/// Timeout for reading the rows that a check needs.
const ROWS_WAIT: Duration = Duration::from_secs(3);
/// When the forwarder that the group's row names has been silent for this long, another node takes
/// the call over. Otherwise the home would end it.
const TAKE_OVER_AFTER: Duration = Duration::from_secs(6);

/// How long a node that has taken a call over waits for the other nodes before it considers the
/// call empty. If it cannot hear them, they take the call back within this time.
const FIND_OTHERS: Duration = TAKE_OVER_AFTER.saturating_add(Duration::from_millis(MOVE_PAUSE_MS));

/// Why a node no longer has a call.
enum Ending {
    /// The call ends only at this node: another node continues it, or has ended it.
    Here(SeatEnd),
    /// This node ends the call for everybody, unless the group's row no longer names the given node
    /// as the forwarder.
    Everywhere(NodeId),
}

impl Calls {
    /// Runs until the call has ended here.
    pub(super) async fn supervise(self: Arc<Self>, call: CallId) {
        let cluster_port = &self.core.cluster_port;
        let ending = tokio::select! {
            biased;
            () = self.core.draining.cancelled() => Ending::Here(SeatEnd::Moved),
            why = self.follow_group(call) => Ending::Here(why),
            ending = self.until_over(call) => ending,
            () = self.until_unanswered(call) => Ending::Everywhere(cluster_port.node()),
            never = self.keep_checking_seats(call) => never,
            never = self.keep_storing_removals(call) => never,
            never = self.keep_forwarder_linked(call) => never,
        };
        let why = match ending {
            Ending::Here(why) => why,
            Ending::Everywhere(NodeId(forwarder)) => {
                // Disconnect the people first, since a distant home can be slow to commit the end.
                self.forwarder.end(call, SeatEnd::CallEnded);
                let failed = (self.forwarded.lock().get(&call)).is_some_and(Forwarded::has_failed);
                let end = call.change(Change::End(EndCall { forwarder, failed }));
                if let Err(fault) = cluster_port.propose(call.group, end).await {
                    tracing::debug!(%fault, "cannot end a call: its home does so later");
                }
                SeatEnd::CallEnded
            }
        };
        // End it under the lock, so that no seat taken in the meantime is left without supervision.
        let mut all = self.forwarded.lock();
        self.forwarder.end(call, why);
        all.remove(&call);
    }

    /// The node that the group's row names as the forwarder of the call.
    fn named_forwarder(&self, call: CallId) -> NodeId {
        NodeId(self.newest_group(call).call.unwrap_or_default().forwarder)
    }

    fn newest_group(&self, call: CallId) -> GroupValue {
        let all = self.forwarded.lock();
        let group = all.get(&call).map(|forwarded| forwarded.group.clone());
        group.unwrap_or_default()
    }

    /// Returns when the row of the group says that the call has ended, or that a direct one has moved.
    async fn follow_group(&self, call: CallId) -> SeatEnd {
        let cluster_port = &self.core.cluster_port;
        loop {
            let read = timeout(ROWS_WAIT, cluster_port.row(call.group, RowKey::Group));
            if let Ok(Ok(row)) = read.await
                && let Some(forwarded) = self.forwarded.lock().get_mut(&call)
            {
                forwarded.update_group(group_of(row));
            }
            let group = self.newest_group(call);
            match running_call(&group, call.seq) {
                Ok(_) if group.kind() != GroupKind::Direct => {}
                Ok(running) if running.forwarder == cluster_port.node().0 => {}
                Ok(_) => return SeatEnd::Moved,
                Err(_) => return SeatEnd::CallEnded,
            }
            sleep(RIGHTS_EVERY).await;
        }
    }

    /// Keeps a link to the forwarder that the group's row names, through which this node finds the
    /// others. Takes the call over if that node is silent.
    async fn keep_forwarder_linked(&self, call: CallId) -> Ending {
        let (me, mut last_contact) = (self.core.cluster_port.node(), Instant::now());
        loop {
            let named = self.named_forwarder(call);
            let roster = self.forwarder.roster(call).await.unwrap_or_default();
            if named == me || roster.nodes.contains(&named) {
                last_contact = Instant::now();
            } else {
                self.forwarder.link(call, named);
            }
            if last_contact.elapsed() >= TAKE_OVER_AFTER {
                let (from, to) = (named.0, me.0);
                let take_over = call.change(Change::MoveTo(MoveCall { from, to }));
                let proposed = self.core.cluster_port.propose(call.group, take_over);
                // The result is ignored: unless the row changes, another attempt follows.
                _ = timeout(ROWS_WAIT, proposed).await;
                last_contact = Instant::now();
            }
            sleep(RIGHTS_EVERY).await;
        }
    }

    /// Tells the home which users admins have removed, so that a removal also applies at nodes that
    /// have not heard of it.
    async fn keep_storing_removals(&self, call: CallId) -> Ending {
        let mut stored = BTreeSet::new();
        loop {
            sleep(RIGHTS_EVERY / 2).await;
            let roster = self.forwarder.roster(call).await.unwrap_or_default();
            for user in roster.removed {
                if stored.contains(&user) {
                    continue;
                }
                let removal = call.change(Change::Remove(user.to_bytes()));
                let outcome = self.core.cluster_port.propose(call.group, removal).await;
                if outcome.is_ok_and(|outcome| !matches!(outcome.result, Some(Rejected(_)))) {
                    stored.insert(user);
                }
            }
        }
    }

    /// Returns when the call is over: everybody has left, one of the two people of a direct call
    /// has left, nobody has come, nobody has had the right to talk for a while, or an admin has
    /// ended it. Also returns when another node is the call's forwarder and this one has no seats
    /// left.
    async fn until_over(&self, call: CallId) -> Ending {
        let me = self.core.cluster_port.node();
        let (since, mut talker_seen) = (Instant::now(), Instant::now());
        let mut leads_since = since;
        loop {
            sleep(ROSTER_EVERY).await;
            // Read these before the roster, so that anybody who is missing from the roster has
            // really left.
            let known = (self.forwarded.lock().get(&call)).map(|forwarded| {
                let seats = Vec::from_iter(forwarded.seats.keys().copied());
                (forwarded.arrived.clone(), seats, forwarded.is_direct())
            });
            let (arrived, seats, is_direct) = known.unwrap_or_default();
            let roster = self.forwarder.roster(call).await.unwrap_or_default();
            let present = BTreeSet::from_iter(roster.people.iter().map(|person| person.seat));
            if let Some(forwarded) = self.forwarded.lock().get_mut(&call) {
                for seat in seats.iter().filter(|seat| !present.contains(seat)) {
                    forwarded.seats.remove(seat);
                }
                let mut connected = roster.people.iter().filter(|person| !person.reconnecting);
                let first = connected.next().map(|person| &person.user);
                forwarded.has_connected |= connected.any(|person| Some(&person.user) != first);
            }
            let has_left = |user: &UserId| {
                (roster.people.iter()).all(|person| person.user != user.as_bytes()[..])
            };
            let has_waited = !arrived.is_empty() || since.elapsed() >= SEAT_KEPT;
            let is_over = match is_direct {
                true => arrived.iter().any(has_left) || arrived.is_empty() && has_waited,
                false => present.is_empty() && has_waited,
            };
            if roster.has_talker {
                talker_seen = Instant::now();
            }
            let named = self.named_forwarder(call);
            if named != me {
                leads_since = Instant::now();
            }
            let has_begun_here =
                (self.forwarded.lock().get(&call)).is_some_and(Forwarded::has_begun_here);
            let knows_all = is_direct || has_begun_here || leads_since.elapsed() >= FIND_OTHERS;
            let is_done =
                named == me && knows_all && (is_over || talker_seen.elapsed() >= ONLY_LISTENERS);
            if is_done || roster.is_ended_by_admin {
                return Ending::Everywhere(named);
            }
            if named != me && present.len() == roster.elsewhere.len() && has_waited {
                // This node has no seats left. Anybody who has joined just now is told to join
                // again.
                return Ending::Here(SeatEnd::Moved);
            }
        }
    }

    /// Returns when the second person of a direct call has failed to join in time.
    async fn until_unanswered(&self, call: CallId) {
        let cluster_port = &self.core.cluster_port;
        let since_ms = cluster_port.wall_ms();
        let started_ms = self.newest_group(call).call.unwrap_or_default().started_ms;
        loop {
            sleep(RIGHTS_EVERY).await;
            let is_waiting = (self.forwarded.lock().get(&call))
                .is_some_and(|forwarded| forwarded.is_direct() && forwarded.arrived.len() < 2);
            if !is_waiting {
                return std::future::pending().await;
            }
            // Take the time before reading the call's line, so that an answer that came in time is
            // not missed.
            let now_ms = cluster_port.wall_ms();
            if now_ms < started_ms + RING_MS {
                continue;
            }
            let ends_ms = match self.call_state(call).await {
                Some(call_state) if call_state.answered_ms == 0 => 0,
                // After a move, the call was answered long ago, and the other person is
                // reconnecting.
                call_state => {
                    since_ms.max(call_state.unwrap_or_default().answered_ms) + ANSWERED_WAIT_MS
                }
            };
            if now_ms >= ends_ms {
                return;
            }
        }
    }

    /// Reads the state of the call's message from the group's home. `None` if the message is
    /// recalled or has expired, or if the home does not answer.
    async fn call_state(&self, call: CallId) -> Option<CallValue> {
        let key = RowKey::Reactions(call.seq);
        let read = self.core.cluster_port.row_at_home(call.group, key);
        match timeout(ROWS_WAIT, read).await.ok()?.ok()??.value? {
            row::Value::Reactions(all) => all.call,
            _ => None,
        }
    }

    /// Checks the seats in turn, up to [`RIGHTS_SEATS`] at a time. Never returns.
    async fn keep_checking_seats(&self, call: CallId) -> Ending {
        let mut last = 0;
        loop {
            sleep(RIGHTS_EVERY).await;
            let turn = self.forwarded.lock().get(&call).map(|forwarded| {
                let later = forwarded
                    .seats
                    .range(last..)
                    .skip_while(|(seat, _)| **seat == last);
                let seats = later.chain(forwarded.seats.range(..=last));
                Vec::from_iter(
                    seats
                        .take(RIGHTS_SEATS)
                        .map(|(seat, holder)| (*seat, holder.clone())),
                )
            });
            let (turn, group) = (turn.unwrap_or_default(), self.newest_group(call));
            last = turn.last().map_or(0, |(seat, _)| *seat);
            let checks =
                (turn.iter()).map(|(seat, holder)| self.check_seat(call, &group, *seat, holder));
            join_all(checks).await;
        }
    }

    /// Checks a seat's credential and membership. Removes the seat if either has ended, and
    /// otherwise updates its rights. The checks run concurrently, because the group and the user
    /// can have different homes.
    async fn check_seat(&self, call: CallId, group: &GroupValue, seat: u64, holder: &SeatHolder) {
        let credential = async {
            if holder.check_credential(&self.core).await.is_err() {
                self.forwarder.remove(call, seat);
            }
        };
        let member = async {
            without!(BanEndsSeat => { return });
            match timeout(ROWS_WAIT, holder.rights(&self.core, call.group, group)).await {
                Ok(Ok((rights, _))) => self.forwarder.set_rights(call, seat, rights),
                Ok(Err(fault)) if !fault.code.temporary() => self.forwarder.remove(call, seat),
                // A short outage ends no seat.
                _ => {}
            }
        };
        let at_home = self.confirm_seat(call, group, seat, holder);
        tokio::join!(biased; credential, member, at_home);
    }

    /// Confirms a seat's membership with the group's home, if that is due: a replica that is cut
    /// off still answers, but learns of no ban. Removes the seat if the home refuses, or has not
    /// confirmed it for [`UNCONFIRMED`].
    async fn confirm_seat(&self, call: CallId, group: &GroupValue, seat: u64, holder: &SeatHolder) {
        if holder.confirmed.elapsed() < CONFIRM_EVERY {
            return;
        }
        match holder.check_at_home(&self.core, call.group, group).await {
            Ok(()) => {
                let mut all = self.forwarded.lock();
                let seats = all.get_mut(&call).map(|call| &mut call.seats);
                if let Some(holder) = seats.and_then(|seats| seats.get_mut(&seat)) {
                    holder.confirmed = Instant::now();
                }
            }
            Err(fault) if fault.code.temporary() && holder.confirmed.elapsed() < UNCONFIRMED => {}
            Err(_) => {
                without!(SeatNeedsHome => { return });
                self.forwarder.remove(call, seat);
            }
        }
    }
}
