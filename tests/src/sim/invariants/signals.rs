//! No outsider and no banned user gets a signal, and no count arrives twice.
//!
//! Signals are not ordered with entries, so a ban needs time to reach an edge. From then on it holds:
//!
//! - A session gets signals only after its activation, and none after its ban or `AccessLost`.
//! - A region that is cut off delivers none after its [lease](super::leases).
//! - After the faults, they reach exactly those who may see the group.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::send_signal::Signal;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Deliver, Kind, SendSignal, Signals};
use folkmoot_wire::{Code, GroupId, UserId};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::leases::Leases;
use super::members;
use crate::sim::findings::Findings;
use crate::sim::oracle::Oracle;
use crate::sim::sometimes::{Sometimes, State};

/// Without faults, each session gets a value of the owner in this time.
const ROUND: Duration = Duration::from_secs(4);
/// After the faults, everything works again within this time. A clock may have been a minute ahead.
pub const WITHIN: Duration = Duration::from_secs(120);

/// How somebody asks for the groups.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Member,
    Watcher,
    /// The token names both groups.
    Visitor,
    /// Is no member, and does not ask to watch.
    Outsider,
}

/// When somebody is banned. No ban is lifted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ban {
    Never,
    /// Before the group is watchable, so no copy of it can admit the user.
    Before,
    DuringFaults,
}

/// A person who tries to get signals. The first one owns the groups.
#[derive(Debug, Clone, Copy)]
pub struct Viewer {
    pub number: usize,
    /// `None`: a visitor.
    pub user: Option<UserId>,
    pub role: Role,
    pub ban: Ban,
}

/// What one session has received.
pub struct Inbox {
    viewer: Viewer,
    edge: IpAddr,
    active: BTreeSet<GroupId>,
    counts: BTreeMap<(GroupId, String), u64>,
}

impl Inbox {
    /// That of a new session.
    #[must_use]
    pub fn new(viewer: Viewer, edge: IpAddr) -> Self {
        Self {
            viewer,
            edge,
            active: BTreeSet::new(),
            counts: BTreeMap::new(),
        }
    }

    /// Whether the edge has activated the group, and has not ended the access.
    #[must_use]
    pub fn is_active(&self, group: GroupId) -> bool {
        self.active.contains(&group)
    }
}

#[derive(Default)]
struct Seen {
    /// The signals that an edge may have taken: the sum for each name, and the values with their senders.
    counts: BTreeMap<(GroupId, String), u64>,
    values: BTreeSet<(GroupId, Bytes, String)>,
    /// The viewers who have got a value of the owner in this round.
    reached: BTreeSet<(usize, GroupId)>,
}

/// Compares what the viewers get with what they have sent.
pub struct SignalCheck {
    /// An open group that is watchable, and a closed one.
    pub groups: [GroupId; 2],
    pub viewers: Vec<Viewer>,
    pub findings: Findings,
    sometimes: Sometimes,
    leases: Arc<Leases>,
    start: Instant,
    seen: Mutex<Seen>,
}

impl SignalCheck {
    /// Nothing was sent yet.
    #[must_use]
    pub fn new(oracle: &Oracle, groups: [GroupId; 2], viewers: Vec<Viewer>) -> Self {
        Self {
            groups,
            viewers,
            findings: oracle.findings.under("signals"),
            sometimes: oracle.sometimes.clone(),
            leases: Arc::clone(&oracle.leases),
            start: Instant::now(),
            seen: Mutex::default(),
        }
    }

    /// Whether a viewer may see a group before the faults.
    #[must_use]
    pub fn admits(&self, viewer: Viewer, group: GroupId) -> bool {
        let is_let_in = match viewer.role {
            Role::Member => true,
            Role::Watcher | Role::Visitor => group == self.groups[0],
            Role::Outsider => false,
        };
        is_let_in && viewer.ban != Ban::Before
    }

    /// A signal for a session to send. One that the edge must refuse is not recorded, so its arrival
    /// is a finding.
    pub fn new_signal(&self, inbox: &Inbox, group: GroupId, is_value: bool) -> Option<SendSignal> {
        let (viewer, now) = (inbox.viewer, self.start.elapsed());
        let is_admitted = self.admits(viewer, group);
        // A recorded count that the edge refuses could hide a doubled one.
        if is_admitted && !inbox.is_active(group) {
            return None;
        }
        // All share a name for a second, so that counts merge, and a loss hides little.
        let name = format!("second {}", now.as_secs());
        let mut seen = self.seen.lock();
        let signal = if is_value {
            let value = now.as_millis().to_string();
            if let Some(user) = viewer.user.filter(|_| viewer.role == Role::Member) {
                seen.values.insert((group, user.to_bytes(), value.clone()));
            }
            Signal::Value(value)
        } else {
            *seen.counts.entry((group, name.clone())).or_default() += u64::from(is_admitted);
            Signal::Count(1)
        };
        Some(SendSignal {
            group: group.to_bytes(),
            name,
            signal: Some(signal),
        })
    }

    /// Takes a frame at the moment of its arrival.
    pub fn receive(&self, inbox: &mut Inbox, body: &Body) {
        let id = |group: &Bytes| GroupId::from_slice(group).ok();
        let (ended, is_ban) = match body {
            Body::Signals(signals) => return self.check(inbox, signals),
            Body::Activated(told) if told.error.is_none() => {
                return inbox.active.extend(id(&told.group));
            }
            Body::Deliver(push) if bans(push, inbox.viewer) => (id(&push.group), true),
            Body::AccessLost(lost) => (
                id(&lost.group),
                Code::from_u32(lost.code) == Some(Code::Banned),
            ),
            _ => return,
        };
        if ended.is_some_and(|group| inbox.active.remove(&group)) && is_ban {
            self.sometimes.saw(match inbox.viewer.role {
                Role::Member => State::BanEndedSignals,
                _ => State::BanEndedWatching,
            });
        }
    }

    fn check(&self, inbox: &mut Inbox, signals: &Signals) {
        let (viewer, edge) = (inbox.viewer, inbox.edge);
        let number = viewer.number;
        let report = |what: String| {
            let finding = format!("viewer {number} at {edge} gets {what}");
            self.findings.add(finding);
        };
        let Ok(group) = GroupId::from_slice(&signals.group) else {
            return report("signals without a group".into());
        };
        if !self.admits(viewer, group) {
            return report(format!("signals of {group} as {viewer:?}"));
        }
        if !inbox.is_active(group) {
            return report(format!("signals of {group}, which is not active"));
        }
        self.leases.check_signals(edge, group);
        let mut seen = self.seen.lock();
        for one in &signals.counts {
            let key = (group, one.name.clone());
            let sent = seen.counts.get(&key).copied().unwrap_or_default();
            let got = inbox.counts.entry(key).or_default();
            *got += one.count;
            if *got > sent {
                report(format!("{got} of {sent} for {:?} in {group}", one.name));
            }
            if one.count > 1 {
                self.sometimes.saw(State::CountsMerged);
            }
        }
        let owner = self.viewers[0].user;
        for one in &signals.values {
            let key = (group, one.sender.clone(), one.value.clone());
            if !seen.values.contains(&key) {
                report(format!("{one:?}, which no member has sent to {group}"));
            }
            if UserId::from_slice(&one.sender).ok() == owner {
                seen.reached.insert((number, group));
            }
        }
    }

    /// After the faults and the bans, waits for a round in which the right viewers get signals.
    pub async fn reach_the_right_viewers(&self) {
        let mut wanted = BTreeSet::new();
        for viewer in self.viewers.iter().filter(|one| one.ban == Ban::Never) {
            let groups = self.groups.into_iter();
            let groups = groups.filter(|group| self.admits(*viewer, *group));
            wanted.extend(groups.map(|group| (viewer.number, group)));
        }
        let end = Instant::now() + WITHIN;
        loop {
            self.seen.lock().reached.clear();
            sleep(ROUND).await;
            let reached = self.seen.lock().reached.clone();
            if reached == wanted {
                return;
            }
            if Instant::now() > end {
                let banned = Vec::from_iter(reached.difference(&wanted));
                let missed = Vec::from_iter(wanted.difference(&reached));
                return self.findings.add(format!(
                    "{WITHIN:?} after the faults, signals reach the banned {banned:?}, and miss {missed:?}"
                ));
            }
        }
    }
}

/// Whether a push has the ban of this viewer.
fn bans(push: &Deliver, viewer: Viewer) -> bool {
    let entries = push.entries.iter();
    let mut headers = entries.filter_map(|entry| entry.decode_header().ok());
    headers.any(|header| header.kind() == Kind::Ban && members::subject(&header) == viewer.user)
}
