//! Batches count signals, such as taps. However often the user taps, the edge gets only a few sums.

use std::collections::VecDeque;
use std::time::Duration;

use folkmoot_wire::GroupId;
use folkmoot_wire::limits::live::{SIGNAL_COUNT_MAX, SIGNAL_INTERVAL};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ClientFrame, SendSignal, send_signal};

use super::{Engine, Open};

/// Maximum number of sums sent in each `SIGNAL_INTERVAL`. This leaves part of `SIGNALS_PER_SECOND`
/// for signals that carry a value.
const SUMS_AT_ONCE: usize = 4;
/// Maximum number of queued sums. Counts that would need another one are dropped.
const SUMS_MAX: usize = 64;

#[derive(Debug)]
struct Sum {
    group: GroupId,
    name: String,
    count: u32,
}

#[derive(Debug, Default)]
pub(super) struct Counts {
    /// The queued sums, oldest first.
    sums: VecDeque<Sum>,
    not_before: Duration,
}

impl Counts {
    pub(super) fn wake_at(&self) -> Option<Duration> {
        self.sums.front().map(|_| self.not_before)
    }

    /// Drops the queued sums, because counts would be stale in the next session.
    pub(super) fn disconnected(&mut self) {
        self.sums.clear();
    }
}

impl Engine {
    /// Adds `count` to the queued sum of the signal `name`. Ignored if the group is not active.
    pub(super) fn count(&mut self, group: GroupId, name: String, count: u32) {
        if !self.follows.is_active(&group) {
            return;
        }
        let sums = &mut self.counts.sums;
        let is_same = |sum: &Sum| sum.group == group && sum.name == name;
        match sums.iter().position(is_same) {
            Some(at) => sums[at].count = (sums[at].count + count).min(SIGNAL_COUNT_MAX),
            None if sums.len() < SUMS_MAX => sums.push_back(Sum { group, name, count }),
            None => {}
        }
    }

    pub(super) fn pump_counts(&mut self, now: Duration) {
        if self.counts.wake_at().is_none_or(|at| at > now) {
            return;
        }
        self.counts.not_before = now + SIGNAL_INTERVAL;
        let has_signals = self.greeting.as_ref().is_some_and(|edge| edge.has_signals);
        for _ in 0..SUMS_AT_ONCE {
            if let Some(sum) = self.counts.sums.pop_front()
                && self.follows.is_active(&sum.group)
            {
                let request = Request::SendSignal(SendSignal {
                    group: sum.group.to_bytes(),
                    name: sum.name,
                    signal: Some(send_signal::Signal::Count(sum.count)),
                });
                if has_signals {
                    // Request id 0 tells the edge not to respond.
                    let request = Some(request);
                    self.push_frame(&ClientFrame { id: 0, request });
                } else {
                    self.request(request, Open::Count, now);
                }
            }
        }
    }
}
