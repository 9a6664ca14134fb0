//! A region without contact to all others for longer than a lease serves no groups of
//! other regions, because its copy of members and bans is too old.
//!
//! The exception is a region with a majority of a shard's voters, which it gets when the home
//! region is away for long. It commits without the others, so its copy is the newest.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::{GroupId, NodeId};
use folkmoot_node_core::node::Node;
use folkmoot_transport::sim::{Delivered, Delivery};
use folkmoot_wire::limits;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Activated, ServerFrame};
use parking_lot::Mutex;
use prost::Message;
use tokio::time::Instant;

use crate::sim::book::inflated;
use crate::sim::faults::{Fault, Planned};
use crate::sim::findings::Findings;
use crate::sim::machine::SHORT_LEASE;
use crate::sim::net::{REGIONS, client_of, region_of};
use crate::sim::plan::Plan;
use crate::sim::sometimes::{Sometimes, State};

/// Time for data under way when a lease ends, and for a slow clock that extends a lease
/// across a restart.
const SLACK: Duration = Duration::from_secs(2);

/// Observes the network.
pub struct Leases {
    findings: Findings,
    sometimes: Sometimes,
    /// The regions to check.
    regions: BTreeSet<usize>,
    seen: Mutex<Seen>,
}

#[derive(Default)]
struct Seen {
    /// The last time when a region's nodes received data from another region.
    heard: BTreeMap<usize, Instant>,
    /// The home regions of groups that never move.
    homes: BTreeMap<GroupId, usize>,
    /// The last process of each machine.
    nodes: BTreeMap<IpAddr, Weak<Node>>,
}

impl Leases {
    /// A new check.
    #[must_use]
    pub fn new(plan: &Plan, findings: Findings, sometimes: Sometimes) -> Self {
        Self {
            findings,
            sometimes,
            regions: regions_to_check(plan),
            seen: Mutex::default(),
        }
    }

    /// Records a group that stays in its region.
    pub fn stays(&self, group: GroupId, region: usize) {
        self.seen.lock().homes.insert(group, region);
    }

    /// Records the start of a node.
    pub fn started(&self, ip: IpAddr, node: &Arc<Node>) {
        self.seen.lock().nodes.insert(ip, Arc::downgrade(node));
    }

    /// Records data from one node to another.
    pub fn between_nodes(&self, delivery: &Delivery<'_>) {
        let (from, to) = (region_of(delivery.from.ip()), region_of(delivery.to.ip()));
        if from != to {
            self.seen.lock().heard.insert(to, delivery.at);
        }
    }

    /// Checks data from an edge to a client.
    pub fn to_client(&self, delivery: &Delivery<'_>) {
        let edge = region_of(delivery.from.ip());
        if !self.regions.contains(&edge) || delivery.what != Delivered::Frame {
            return;
        }
        let Some((silence, elsewhere)) = self.silence(edge, delivery.at) else {
            return;
        };
        if silence <= SHORT_LEASE + SLACK {
            return;
        }
        self.sometimes.saw(State::LeaseOver);
        let reads_late = client_of(delivery.to.ip()).is_some_and(|client| client.raw);
        for group in served(&inflated(delivery), silence, reads_late) {
            if elsewhere(&group) {
                self.require_majority(delivery.from.ip(), &group, silence);
            }
        }
    }

    /// Checks signals that a device has got from an edge just now.
    pub fn check_signals(&self, edge: IpAddr, group: GroupId) {
        let region = region_of(edge);
        let Some((silence, elsewhere)) = self.silence(region, Instant::now()) else {
            return;
        };
        if silence <= SLACK || !elsewhere(&group) {
            return;
        }
        self.sometimes.saw(State::SignalsWithoutHome);
        // A voter whose lease ends later may have confirmed the session. The edge asks again after
        // its next renewal has failed.
        let is_late = silence > SHORT_LEASE + SLACK + limits::PROPOSE_DEADLINE;
        if is_late && self.regions.contains(&region) {
            self.require_majority(edge, &group, silence);
        }
    }

    fn require_majority(&self, edge: IpAddr, group: &GroupId, silence: Duration) {
        self.findings.check(self.has_majority(edge, group), || {
            let ms = silence.as_millis();
            format!("{edge} serves {group}, but its region has had no contact for {ms} ms")
        });
    }

    /// Whether the region of an edge has a majority of the group's voters, as far as the edge knows.
    fn has_majority(&self, edge: IpAddr, group: &GroupId) -> bool {
        let Some(node) = self.seen.lock().nodes.get(&edge).and_then(Weak::upgrade) else {
            return false;
        };
        let placement = node.cluster.view.placement();
        let region = Some(REGIONS[region_of(edge)]);
        let is_here = |voter: &&NodeId| placement.region_of_node(**voter) == region;
        let most_here =
            |voters: &[NodeId]| voters.iter().filter(is_here).count() > voters.len() / 2;
        // The planned voters may decide before the meta shard records the end of the change.
        let home = node.cluster.view.home_in(group, &placement);
        home.is_some_and(|home| most_here(&home.voters) || most_here(&home.next))
    }

    /// The time since a region last received data, and the groups of other regions.
    fn silence(
        &self,
        region: usize,
        now: Instant,
    ) -> Option<(Duration, impl Fn(&GroupId) -> bool)> {
        let heard = *self.seen.lock().heard.get(&region)?;
        let elsewhere = move |group: &GroupId| {
            let seen = self.seen.lock();
            seen.homes.get(group).is_some_and(|home| *home != region)
        };
        Some((now.saturating_duration_since(heard), elsewhere))
    }
}

/// Whether a machine may restart with another clock. Its leases are then longer by the time that
/// the clock was set back.
fn restarts_with_other_clock(faults: &[Planned], index: usize, region: usize) -> bool {
    let steps = |planned: &Planned| match planned.fault {
        Fault::Step { machine, by_ms } => machine == index && by_ms.unsigned_abs() > 1_000,
        Fault::StepAll { .. } => true,
        _ => false,
    };
    let restarts = |planned: &Planned| match planned.fault {
        Fault::Crash { machine, .. } | Fault::Disk { machine, .. } | Fault::Lie { machine, .. } => {
            machine == index
        }
        Fault::RegionLost { region: lost, .. } => lost == region,
        _ => false,
    };
    faults.iter().any(steps) && faults.iter().any(restarts)
}

/// The regions whose leases are short, and are extended by no clock.
fn regions_to_check(plan: &Plan) -> BTreeSet<usize> {
    let mut regions = BTreeSet::new();
    let mut first = 0;
    for (region, count) in plan.shape.nodes.into_iter().enumerate() {
        let extends = |machine| restarts_with_other_clock(&plan.faults, machine, region);
        if plan.shape.short_leases && !(first..first + count).any(extends) {
            regions.insert(region);
        }
        first += count;
    }
    regions
}

/// The groups in a frame to a client that the edge must have read after the end of its lease.
///
/// The network reports a frame when the client reads it. So if a client `reads_late`, the edge may
/// have queued a delivery during the lease.
fn served(frame: &[u8], silence: Duration, reads_late: bool) -> Vec<GroupId> {
    let activated = |answers: Vec<Activated>| {
        // The answer for one group waits for the other groups of its request.
        let is_late = silence > SHORT_LEASE + SLACK + limits::ACTIVATE_DEADLINE;
        let serves = |answer: &Activated| is_late && answer.error.is_none();
        let answers = answers.into_iter().filter(serves);
        answers.map(|answer| answer.group).collect()
    };
    let groups = match ServerFrame::decode(frame).ok().and_then(|frame| frame.body) {
        Some(Body::Deliver(deliver)) if !reads_late => vec![deliver.group],
        Some(Body::Log(page)) => vec![page.group],
        Some(Body::Tentative(push)) if !push.entries.is_empty() => vec![push.group],
        Some(Body::Activated(answer)) => activated(vec![answer]),
        Some(Body::Welcome(welcome)) => activated(welcome.active),
        _ => Vec::new(),
    };
    let id = |group: &Bytes| GroupId::from_slice(group).ok();
    groups.iter().filter_map(id).collect()
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::proto::{Deliver, LogSlice};

    use super::*;

    #[test]
    fn a_late_reader_may_get_queued_deliveries_but_no_pages() {
        let group: GroupId = "g000kxw6tjfn2gqbdjdn0bbz0".parse().unwrap();
        let frame = |body| {
            ServerFrame {
                id: 0,
                body: Some(body),
            }
            .encode_to_vec()
        };
        let deliver = frame(Body::Deliver(Deliver {
            group: group.to_bytes(),
            ..Deliver::default()
        }));
        let page = frame(Body::Log(LogSlice {
            group: group.to_bytes(),
            ..LogSlice::default()
        }));
        let silence = SHORT_LEASE * 2;
        assert_eq!(served(&deliver, silence, false), [group]);
        assert_eq!(served(&deliver, silence, true), []);
        assert_eq!(served(&page, silence, true), [group]);
    }
}
