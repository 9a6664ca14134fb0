//! Counts the viewers of groups. Each edge (a node that serves clients) reports its own viewers of
//! a group to the group's *hub*, the node that adds them up.
//!
//! An edge reports only changes to each hub. In each round (a periodic tick), one report renews
//! everything that the edge has reported before. The response has the totals that have changed. A
//! group in which nobody comes or goes therefore costs nothing. After a failure, the edge reports
//! all its groups to that hub again.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_wire::limits::live::{REPORTED_GROUPS, VIEWED_GROUPS, VIEWERS_KEPT_FOR};
use folkmoot_wire::proto::{GroupViewers, ViewerReport};
use folkmoot_wire::{Code, Fault, GroupId, NodeId};

/// The sessions that have a group active at one edge.
#[derive(Default, Clone, Copy, PartialEq, Eq)]
pub(super) struct Viewers {
    pub(super) all: u64,
    /// The sessions whose presence is hidden. They receive signals, but no total counts them.
    pub(super) hidden: u64,
}

impl Viewers {
    fn counted(self) -> u64 {
        self.all.saturating_sub(self.hidden)
    }
}

/// The edge's side of counting viewers: reports this edge's viewers to the hubs.
#[derive(Default)]
pub(super) struct Reporter {
    links: BTreeMap<NodeId, Link>,
    /// The number of the latest report to any hub.
    last_number: u64,
}

/// What one hub should know of this edge.
#[derive(Default)]
struct Link {
    viewers: BTreeMap<GroupId, Viewers>,
    unreported: BTreeSet<GroupId>,
    /// The number of the latest report to this hub. 0: the hub may know nothing, so the next report
    /// starts over.
    number: u64,
    state: State,
}

#[derive(Default, Clone, Copy, PartialEq, Eq)]
enum State {
    #[default]
    Ready,
    AwaitsAnswer,
    /// The last report has failed, and the next one waits for the next round.
    Failed,
}

impl Link {
    fn has_news(&self) -> bool {
        self.state == State::Ready && !self.unreported.is_empty()
    }
}

impl Reporter {
    /// Sets the viewers of a group at this edge, and schedules a report to `hub`. If there are any
    /// viewers, the hub answers with the group's total, even if nothing has changed.
    pub(super) fn set(&mut self, group: GroupId, viewers: Viewers, hub: NodeId) {
        for link in self.links.values_mut() {
            if link.viewers.remove(&group).is_some() {
                link.unreported.insert(group);
            }
        }
        if viewers.all > 0 {
            let link = self.links.entry(hub).or_default();
            link.viewers.insert(group, viewers);
            link.unreported.insert(group);
        }
    }

    pub(super) fn reroute(&mut self, hub_of: &dyn Fn(&GroupId) -> NodeId) {
        let mut moved = Vec::new();
        for (old_hub, link) in &self.links {
            for (group, viewers) in &link.viewers {
                let hub = hub_of(group);
                if hub != *old_hub {
                    moved.push((*group, *viewers, hub));
                }
            }
        }
        for (group, viewers, hub) in moved {
            self.set(group, viewers, hub);
        }
    }

    /// Whether a change can be reported to some hub now, without waiting for the next round.
    pub(super) fn has_news(&self) -> bool {
        self.links.values().any(Link::has_news)
    }

    /// Returns the reports to send, each with its hub. With `is_round`, hubs without changes get
    /// one too, as a renewal. Call [`Reporter::answered`] with the result of each.
    pub(super) fn due(&mut self, is_round: bool) -> Vec<(NodeId, ViewerReport)> {
        self.links.retain(|_, link| {
            !link.viewers.is_empty() || link.has_news() || link.state == State::AwaitsAnswer
        });
        let mut reports = Vec::new();
        for (hub, link) in &mut self.links {
            let is_due = link.has_news() || (is_round && link.state != State::AwaitsAnswer);
            if !is_due {
                continue;
            }
            if link.number == 0 {
                link.unreported = link.viewers.keys().copied().collect();
            }
            let viewers = &link.viewers;
            let groups = take_viewers(&mut link.unreported, |group| {
                viewers.get(&group).copied().unwrap_or_default()
            });
            self.last_number += 1;
            link.state = State::AwaitsAnswer;
            let report = ViewerReport {
                number: self.last_number,
                follows: std::mem::replace(&mut link.number, self.last_number),
                groups,
            };
            reports.push((*hub, report));
        }
        reports
    }

    /// Handles the response to a report; `sums` is `None` if the report has failed. Returns the
    /// viewer totals of the groups that still have this hub.
    pub(super) fn answered(
        &mut self,
        hub: NodeId,
        sums: Option<&[GroupViewers]>,
    ) -> Vec<(GroupId, u64)> {
        let Some(link) = self.links.get_mut(&hub) else {
            return Vec::new();
        };
        let Some(sums) = sums else {
            (link.state, link.number) = (State::Failed, 0);
            return Vec::new();
        };
        link.state = State::Ready;
        let sums = sums.iter().filter_map(decode);
        sums.filter(|(group, _)| link.viewers.contains_key(group))
            .map(|(group, sum)| (group, sum.all))
            .collect()
    }
}

/// The hub's side of counting viewers: the viewers that the edges have reported.
#[derive(Default)]
pub(super) struct Audiences {
    viewers: BTreeMap<(GroupId, NodeId), Viewers>,
    edges: BTreeMap<NodeId, KnownEdge>,
}

#[derive(Default)]
struct KnownEdge {
    /// The number of the edge's latest report. `reported_at` is the time at which that report
    /// arrived.
    number: u64,
    reported_at: Duration,
    /// The groups whose viewer totals the edge receives in the next response.
    changed_totals: BTreeSet<GroupId>,
}

impl Audiences {
    /// Handles an edge's report, and returns the viewer totals to send back to that edge.
    pub(super) fn handle_report(
        &mut self,
        from: NodeId,
        report: &ViewerReport,
        now: Duration,
    ) -> Result<Vec<GroupViewers>, Fault> {
        if report.follows == 0 {
            self.forget(from);
        } else if self.edges.get(&from).map(|edge| edge.number) != Some(report.follows) {
            let detail = "the hub lacks the previous report: report all viewers again";
            return Err(Fault::new(Code::Conflict, detail));
        }
        let mut changed_totals = self.edges.remove(&from).unwrap_or_default().changed_totals;
        for (group, viewers) in report.groups.iter().filter_map(decode) {
            let before = self.viewers.remove(&(group, from)).unwrap_or_default();
            if viewers.all > 0 && self.viewers.len() < VIEWED_GROUPS {
                self.viewers.insert((group, from), viewers);
                changed_totals.insert(group);
            }
            if viewers.counted() != before.counted() {
                self.sum_changed(group);
            }
        }
        let sums = take_viewers(&mut changed_totals, |group| Viewers {
            all: self.sum(group),
            hidden: 0,
        });
        let edge = KnownEdge {
            number: report.number,
            reported_at: now,
            changed_totals,
        };
        self.edges.insert(from, edge);
        Ok(sums)
    }

    /// The edges with viewers of a group, each with its number of viewers that are not hidden.
    pub(super) fn edges_of(&self, group: GroupId) -> Vec<(NodeId, u64)> {
        let all = (group, NodeId(0))..=(group, NodeId(u32::MAX));
        let found = self.viewers.range(all);
        found
            .map(|((_, edge), viewers)| (*edge, viewers.counted()))
            .collect()
    }

    pub(super) fn sum(&self, group: GroupId) -> u64 {
        let viewers = self.edges_of(group).into_iter().map(|(_, viewers)| viewers);
        viewers.fold(0, u64::saturating_add)
    }

    /// Forgets the edges that have been silent for too long.
    pub(super) fn expire(&mut self, now: Duration) {
        let edges = self.edges.iter();
        let silent = edges.filter(|(_, edge)| now > edge.reported_at + VIEWERS_KEPT_FOR);
        let silent: Vec<NodeId> = silent.map(|(node, _)| *node).collect();
        for node in silent {
            self.forget(node);
        }
    }

    fn forget(&mut self, node: NodeId) {
        if self.edges.remove(&node).is_none() {
            return;
        }
        let gone = self.viewers.extract_if(.., |(_, edge), _| *edge == node);
        let groups: Vec<GroupId> = gone.map(|((group, _), _)| group).collect();
        for group in groups {
            self.sum_changed(group);
        }
    }

    /// Schedules the group's new total for the next response to each edge with viewers of it.
    fn sum_changed(&mut self, group: GroupId) {
        for (node, _) in self.edges_of(group) {
            if let Some(edge) = self.edges.get_mut(&node) {
                edge.changed_totals.insert(group);
            }
        }
    }
}

/// Removes as many groups from `groups` as fit into one message, and returns them with their
/// viewers.
fn take_viewers(
    groups: &mut BTreeSet<GroupId>,
    viewers_of: impl Fn(GroupId) -> Viewers,
) -> Vec<GroupViewers> {
    let taken = std::iter::from_fn(|| groups.pop_first()).take(REPORTED_GROUPS);
    let encode = |group: GroupId| {
        let viewers = viewers_of(group);
        GroupViewers {
            group: group.to_bytes(),
            viewers: viewers.all,
            hidden: viewers.hidden,
        }
    };
    taken.map(encode).collect()
}

fn decode(told: &GroupViewers) -> Option<(GroupId, Viewers)> {
    let viewers = Viewers {
        all: told.viewers,
        hidden: told.hidden,
    };
    Some((GroupId::from_slice(&told.group).ok()?, viewers))
}
