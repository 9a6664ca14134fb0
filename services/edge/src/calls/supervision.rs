//! The task of one call at its forwarder. It ends the seats of those who have lost their right, and
//! the call when it is over.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::running_call;
use folkmoot_ports::calls::{CallId, group_of};
use folkmoot_wire::UserId;
use folkmoot_wire::limits::calls::{
    ONLY_LISTENERS, RIGHTS_EVERY, RIGHTS_SEATS, RING_MS, SEAT_KEPT,
};
use folkmoot_wire::proto::change_call::Change;
use folkmoot_wire::proto::{CallValue, EndCall, GroupValue, SeatEnd, row};
use folkmoot_wire::row::RowKey;
use futures_util::future::join_all;
use tokio::time::{Instant, sleep, timeout};

use super::Calls;
use super::rights::Holder;

/// Time between two looks at who is in the call.
const ROSTER_EVERY: Duration = Duration::from_millis(250);
/// How long a direct call waits for a person who has accepted, and may be asked for the microphone.
const ANSWERED_WAIT_MS: u64 = 60_000;
/// How long a check waits for its rows.
const ROWS_WAIT: Duration = Duration::from_secs(3);

impl Calls {
    /// Runs until the call has ended here.
    pub(super) async fn supervise(self: Arc<Self>, call: CallId) {
        let (why, is_own_end) = tokio::select! {
            biased;
            () = self.core.draining.cancelled() => (SeatEnd::Moved, false),
            why = self.follow_group(call) => (why, false),
            () = self.until_over(call) => (SeatEnd::CallEnded, true),
            () = self.until_unanswered(call) => (SeatEnd::CallEnded, true),
            () = self.keep_checking_seats(call) => (SeatEnd::CallEnded, true),
        };
        // The people must not stay connected while a distant home takes its time.
        self.forwarder.end(call, why);
        if is_own_end {
            let cluster_port = &self.core.cluster_port;
            let forwarder = cluster_port.node().0;
            let end = call.change(Change::End(EndCall { forwarder }));
            if let Err(fault) = cluster_port.propose(call.group, end).await {
                tracing::debug!(%fault, "cannot end a call: its home does so later");
            }
        }
        // Under the lock, so that no seat of the meantime stays without this task.
        let mut all = self.forwarded.lock();
        self.forwarder.end(call, why);
        all.remove(&call);
    }

    fn newest_group(&self, call: CallId) -> GroupValue {
        let all = self.forwarded.lock();
        let group = all.get(&call).map(|forwarded| forwarded.group.clone());
        group.unwrap_or_default()
    }

    /// Returns when the row of the group no longer names this node for the call.
    async fn follow_group(&self, call: CallId) -> SeatEnd {
        let cluster_port = &self.core.cluster_port;
        loop {
            let read = timeout(ROWS_WAIT, cluster_port.row(call.group, RowKey::Group));
            if let Ok(Ok(row)) = read.await
                && let Some(forwarded) = self.forwarded.lock().get_mut(&call)
            {
                forwarded.learn(group_of(row));
            }
            match running_call(&self.newest_group(call), call.seq) {
                Ok(running) if running.forwarder == cluster_port.node().0 => {}
                Ok(_) => return SeatEnd::Moved,
                Err(_) => return SeatEnd::CallEnded,
            }
            sleep(RIGHTS_EVERY).await;
        }
    }

    /// Returns when the last person has left, or one of the two in a direct call, or nobody comes.
    async fn until_over(&self, call: CallId) {
        let since = Instant::now();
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
            }
            let has_left = |user: &UserId| {
                (roster.people.iter()).all(|person| person.user != user.as_bytes()[..])
            };
            let has_waited = !arrived.is_empty() || since.elapsed() >= SEAT_KEPT;
            let is_over = match is_direct {
                true => arrived.iter().any(has_left) || arrived.is_empty() && has_waited,
                false => present.is_empty() && has_waited,
            };
            if is_over || roster.is_ended_by_admin {
                return;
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

    /// Returns when nobody has had the right to talk for a while.
    async fn keep_checking_seats(&self, call: CallId) {
        let (mut last, mut talker_seen) = (0, Instant::now());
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
                        .map(|(seat, holder)| (*seat, *holder)),
                )
            });
            let (turn, group) = (turn.unwrap_or_default(), self.newest_group(call));
            last = turn.last().map_or(0, |(seat, _)| *seat);
            let checks =
                (turn.iter()).map(|(seat, holder)| self.check_seat(call, &group, *seat, holder));
            if join_all(checks).await.contains(&true) {
                talker_seen = Instant::now();
            } else if talker_seen.elapsed() >= ONLY_LISTENERS {
                return;
            }
        }
    }

    /// The group and the user can have different homes, so neither check waits for the other. Returns
    /// false if the seat is known not to talk.
    async fn check_seat(
        &self,
        call: CallId,
        group: &GroupValue,
        seat: u64,
        holder: &Holder,
    ) -> bool {
        let credential = async {
            if holder.check_credential(&self.core).await.is_err() {
                self.forwarder.remove(call, seat);
            }
        };
        let member = async {
            match timeout(ROWS_WAIT, holder.rights(&self.core, call.group, group)).await {
                Ok(Ok((rights, _))) => {
                    self.forwarder.set_rights(call, seat, rights);
                    rights.may_send
                }
                Ok(Err(fault)) if !fault.code.temporary() => {
                    self.forwarder.remove(call, seat);
                    false
                }
                // A running call goes on while its home is unreachable.
                _ => true,
            }
        };
        tokio::join!(biased; credential, member).1
    }
}
