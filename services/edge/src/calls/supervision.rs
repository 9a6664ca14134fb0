//! The task of one call at each node that has it. It ends the seats of those who have lost their
//! right. At the node that the row of the group names, it also ends the call when it is over.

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

use super::rights::Holder;
use super::{Calls, Forwarded};

/// Time between two looks at who is in the call.
const ROSTER_EVERY: Duration = Duration::from_millis(250);
/// How long a direct call waits for a person who has accepted, and may be asked for the microphone.
const ANSWERED_WAIT_MS: u64 = 60_000;
/// How long a check waits for its rows.
const ROWS_WAIT: Duration = Duration::from_secs(3);
/// When the node in the row has not been heard for so long, another one takes the call over. The home
/// would end it otherwise.
const TAKE_OVER_AFTER: Duration = Duration::from_secs(6);

/// How long a node that has taken a call over waits for the others before it finds the call empty. If
/// it cannot hear them, they take the call back in this time.
const FIND_OTHERS: Duration = TAKE_OVER_AFTER.saturating_add(Duration::from_millis(MOVE_PAUSE_MS));

/// Why a node no longer has a call.
enum Ending {
    /// Another node continues the call, or has ended it.
    Here(SeatEnd),
    /// This node ends it, unless the row no longer names the given node.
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
                // The people must not stay connected while a distant home takes its time.
                self.forwarder.end(call, SeatEnd::CallEnded);
                let failed = (self.forwarded.lock().get(&call)).is_some_and(Forwarded::has_failed);
                let end = call.change(Change::End(EndCall { forwarder, failed }));
                if let Err(fault) = cluster_port.propose(call.group, end).await {
                    tracing::debug!(%fault, "cannot end a call: its home does so later");
                }
                SeatEnd::CallEnded
            }
        };
        // Under the lock, so that no seat of the meantime stays without this task.
        let mut all = self.forwarded.lock();
        self.forwarder.end(call, why);
        all.remove(&call);
    }

    /// The node that the row of the group names for the call.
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
                forwarded.learn(group_of(row));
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

    /// Finds the other nodes through the one in the row, and replaces that one if it is silent.
    async fn keep_forwarder_linked(&self, call: CallId) -> Ending {
        let (me, mut heard) = (self.core.cluster_port.node(), Instant::now());
        loop {
            let named = self.named_forwarder(call);
            let roster = self.forwarder.roster(call).await.unwrap_or_default();
            if named == me || roster.nodes.contains(&named) {
                heard = Instant::now();
            } else {
                self.forwarder.link(call, named);
            }
            if heard.elapsed() >= TAKE_OVER_AFTER {
                let (from, to) = (named.0, me.0);
                let take_over = call.change(Change::MoveTo(MoveCall { from, to }));
                let proposed = self.core.cluster_port.propose(call.group, take_over);
                // The next attempt follows unless the row changes.
                _ = timeout(ROWS_WAIT, proposed).await;
                heard = Instant::now();
            }
            sleep(RIGHTS_EVERY).await;
        }
    }

    /// Tells the home whom admins have removed, so that it holds at nodes that have not heard of it.
    async fn keep_storing_removals(&self, call: CallId) -> Ending {
        let mut stored = BTreeSet::new();
        loop {
            sleep(RIGHTS_EVERY / 2).await;
            for user in self
                .forwarder
                .roster(call)
                .await
                .unwrap_or_default()
                .removed
            {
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

    /// Returns when the last person has left, or one of the two in a direct call, or nobody comes, or
    /// nobody has had the right to talk for a while.
    async fn until_over(&self, call: CallId) -> Ending {
        let me = self.core.cluster_port.node();
        let (since, mut talker_seen) = (Instant::now(), Instant::now());
        let mut leads_since = since;
        loop {
            sleep(ROSTER_EVERY).await;
            // Before the roster, which then has each of these who is still there.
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
                // Somebody who has come this moment joins again.
                return Ending::Here(SeatEnd::Moved);
            }
        }
    }

    /// Returns when the second person of a direct call does not come.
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
            // Before the line, so that no answer in time is missed.
            let now_ms = cluster_port.wall_ms();
            if now_ms < started_ms + RING_MS {
                continue;
            }
            let ends_ms = match self.line(call).await {
                Some(line) if line.answered_ms == 0 => 0,
                // After a move, the answer is long past, and the other one is coming back.
                line => since_ms.max(line.unwrap_or_default().answered_ms) + ANSWERED_WAIT_MS,
            };
            if now_ms >= ends_ms {
                return;
            }
        }
    }

    /// `None`: the message is recalled or has expired, or nobody answers.
    async fn line(&self, call: CallId) -> Option<CallValue> {
        let key = RowKey::Reactions(call.seq);
        let read = self.core.cluster_port.row_at_home(call.group, key);
        match timeout(ROWS_WAIT, read).await.ok()?.ok()??.value? {
            row::Value::Reactions(all) => all.call,
            _ => None,
        }
    }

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

    /// The group and the user can have different homes, so neither check waits for the other.
    async fn check_seat(&self, call: CallId, group: &GroupValue, seat: u64, holder: &Holder) {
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

    /// A copy that is cut off still answers, but it hears of no ban.
    async fn confirm_seat(&self, call: CallId, group: &GroupValue, seat: u64, holder: &Holder) {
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
