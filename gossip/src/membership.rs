//! Membership as a state machine without I/O: `handle(event, now) -> actions`.
//!
//! It uses SWIM with suspicion (Das, Gupta, Motivala, "SWIM", 2002), implemented by foca,
//! and adds what foca leaves to its user: encryption, reconnecting after a partition of
//! any length, leaving as opposed to dying, and draining. The events and the random
//! numbers determine everything.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use foca::{AccumulatingRuntime, Foca, NoCustomBroadcast, OwnedNotification};
use folkmoot_wire::NodeId;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};

use crate::addresses::candidates;
use crate::identity::Identity;
use crate::seal::{Refused, Seal};
use crate::stats::GossipStats;
use crate::swim::{SwimCodec, SwimConfig, SwimConfigError};

mod event;
mod member;
mod suspect_timeout;

pub use event::{Action, Event, Timer};
pub use member::{Member, MemberState};
use member::{own_state, state_of};
use suspect_timeout::SuspectTimeout;

/// Maximum number of seeds. Further ones are ignored.
pub const SEEDS_MAX: usize = 64;
/// Maximum number of addresses of members that are kept for reconnecting. Further ones are not
/// stored.
const LOST_MAX: usize = 4_096;
/// Number of announcements in one round while this node is alone or lost nodes are returning.
const ANNOUNCES_AT_ONCE: usize = 8;
/// How long all other lost nodes are contacted after one node has returned. After a partition each
/// side considers all nodes of the other side dead, and a node can rejoin only once it learns that
/// it is considered dead.
const RETURNS_FOR: Duration = Duration::from_secs(10);
/// Interval between rounds of announcements during [`RETURNS_FOR`].
const RETURNS_EVERY: Duration = Duration::from_millis(500);
/// Maximum number of sources whose rejected packets are reported. Those of further
/// sources are only counted.
const SOURCES_MAX: usize = 256;

/// The membership state machine of one node.
pub struct Membership {
    foca: Foca<Identity, SwimCodec, StdRng, NoCustomBroadcast>,
    runtime: AccumulatingRuntime<Identity>,
    seal: Seal,
    rng: Box<dyn Rng + Send>,
    config: SwimConfig,
    view: BTreeMap<NodeId, Member>,
    seeds: Vec<SocketAddr>,
    /// The resolved addresses of the nodes that advertise a host name.
    resolved: BTreeMap<NodeId, Vec<SocketAddr>>,
    /// The last address of each other node that has not left, even after foca has forgotten it. A
    /// node is "lost" while it is in here and not active.
    lost: BTreeMap<NodeId, SocketAddr>,
    /// The index into the addresses of seeds and lost members at which the next round of
    /// announcements starts.
    next_announce: usize,
    announced_at: Option<Duration>,
    /// Whether a node that was considered dead, possibly this one, has just rejoined.
    returned: bool,
    returned_at: Option<Duration>,
    suspect_timeout: SuspectTimeout,
    /// The timer of the next gossip round, which is held back here while there are no updates to
    /// send.
    next_round: Option<Timer>,
    connected: bool,
    left: bool,
    /// The sources and reasons of rejected packets that have already been reported.
    warned: BTreeSet<(SocketAddr, Refused)>,
    stats: GossipStats,
}

impl Membership {
    /// Creates the state of a node that knows no others yet. [`Event::Announce`] makes it contact
    /// the seeds.
    ///
    /// # Errors
    /// If the timings contradict each other.
    pub fn new(
        me: Identity,
        config: SwimConfig,
        seal: Seal,
        mut rng: Box<dyn Rng + Send>,
    ) -> Result<Self, SwimConfigError> {
        config.validate()?;
        let swim_rng = StdRng::from_rng(&mut *rng);
        let codec = SwimCodec { me: me.clone() };
        let mut membership = Self {
            foca: Foca::new(me, config.foca(), swim_rng, codec),
            runtime: AccumulatingRuntime::new(),
            seal,
            rng,
            config,
            view: BTreeMap::new(),
            seeds: Vec::new(),
            resolved: BTreeMap::new(),
            lost: BTreeMap::new(),
            next_announce: 0,
            announced_at: None,
            returned: false,
            returned_at: None,
            suspect_timeout: SuspectTimeout::default(),
            next_round: None,
            connected: false,
            left: false,
            warned: BTreeSet::new(),
            stats: GossipStats::default(),
        };
        membership.refresh_view();
        Ok(membership)
    }

    /// All known nodes including this one, by node id. Nodes that died or left stay in
    /// the list for [`SwimConfig::forget_after`].
    pub fn members(&self) -> impl Iterator<Item = &Member> {
        self.view.values()
    }

    /// The state of a node as seen from here.
    #[must_use]
    pub fn state_of(&self, node: NodeId) -> Option<MemberState> {
        self.view.get(&node).map(|member| member.state)
    }

    /// The current identity of this node.
    #[must_use]
    pub fn me(&self) -> &Identity {
        self.foca.identity()
    }

    /// Whether this node sees at least one other active node.
    #[must_use]
    pub fn connected(&self) -> bool {
        self.connected
    }

    /// The counters.
    #[must_use]
    pub fn stats(&self) -> &GossipStats {
        &self.stats
    }

    /// Processes one event. `now` is the time on any clock that does not run backwards.
    pub fn handle(&mut self, event: Event, now: Duration) -> Vec<Action> {
        let mut actions = Vec::new();
        match event {
            Event::Keys(keyring) => self.seal.set_keyring(keyring),
            Event::Leave => self.leave(),
            // A node that left neither answers nor contacts others, even if its process
            // still runs for a while.
            _ if self.left => {}
            Event::Packet { from, bytes } => self.packet(from, &bytes, &mut actions),
            Event::Timer(Timer(timer)) => {
                let result = self.foca.handle_timer(timer, &mut self.runtime);
                self.count_swim_error(result);
            }
            Event::Tick => {
                self.announce_if_due(now);
                self.raise_old_suspicions(now);
            }
            Event::Announce(seeds) => {
                self.seeds = seeds;
                self.seeds.truncate(SEEDS_MAX);
                self.announce(SEEDS_MAX, now);
            }
            Event::Resolved(resolved) => {
                if self.resolved != resolved {
                    self.resolved = resolved;
                    // The next tick sends announcements.
                    self.announced_at = None;
                }
            }
            Event::Drain => {
                if !self.me().draining() {
                    let identity = self.me().with_draining();
                    self.replace_identity(identity);
                }
            }
        }
        self.collect(&mut actions);
        if self.refresh_view() {
            actions.push(Action::Changed);
        }
        if std::mem::take(&mut self.returned) && !self.left {
            self.returned_at = Some(now);
            self.announce_if_due(now);
            self.collect(&mut actions);
        }
        actions
    }

    fn packet(&mut self, from: SocketAddr, bytes: &[u8], actions: &mut Vec<Action>) {
        self.stats.packets_in += 1;
        self.stats.bytes_in += bytes.len() as u64;
        let refused = match self.seal.open(bytes) {
            Err(reason) => reason,
            Ok(plain) => match self.foca.handle_data(&plain, &mut self.runtime) {
                Ok(()) => return,
                Err(foca::Error::DataFromOurselves) => Refused::OwnId,
                Err(
                    foca::Error::DataTooBig
                    | foca::Error::MalformedPacket
                    | foca::Error::Decode(_)
                    | foca::Error::CustomBroadcast(_)
                    | foca::Error::IndirectForOurselves,
                ) => Refused::Malformed,
                Err(error) => return self.count_swim_error(Err(error)),
            },
        };
        *self.stats.refused.entry(refused).or_default() += 1;
        if self.warned.len() < SOURCES_MAX && self.warned.insert((from, refused)) {
            actions.push(Action::Warn {
                from,
                reason: refused,
            });
        }
    }

    /// Counts an error of foca in the statistics.
    fn count_swim_error(&mut self, result: Result<(), foca::Error>) {
        if result.is_err() {
            self.stats.swim_errors += 1;
        }
    }

    fn announce_if_due(&mut self, now: Duration) {
        let returning = self
            .returned_at
            .is_some_and(|at| now.saturating_sub(at) < RETURNS_FOR);
        let (every, many) = if returning {
            (RETURNS_EVERY, ANNOUNCES_AT_ONCE)
        } else if self.connected {
            (self.config.announce_every, 1)
        } else {
            (self.config.announce_alone_every, ANNOUNCES_AT_ONCE)
        };
        let due = self
            .announced_at
            .is_none_or(|at| now.saturating_sub(at) >= every);
        if due {
            self.announce(many, now);
        }
    }

    /// Announces this node to the next `many` addresses, in turn, among the seeds, the lost members
    /// and the resolved host names. Skips those of active members.
    fn announce(&mut self, many: usize, now: Duration) {
        self.announced_at = Some(now);
        let is_active = |node: &NodeId| {
            let member = self.view.get(node);
            member.is_some_and(|member| member.state.is_active())
        };
        let active: BTreeSet<SocketAddr> = self
            .view
            .values()
            .filter(|member| member.state.is_active())
            .map(|member| member.addr)
            .collect();
        let resolved = self.resolved.iter().filter(|(node, _)| !is_active(node));
        let away: BTreeSet<SocketAddr> = self
            .seeds
            .iter()
            .chain(self.lost.values())
            .chain(resolved.flat_map(|(_, addrs)| addrs))
            .filter(|addr| !active.contains(addr))
            .copied()
            .collect();
        let away: Vec<SocketAddr> = away.into_iter().collect();
        for _ in 0..many.min(away.len()) {
            let to = away[self.next_announce % away.len()];
            self.next_announce = self.next_announce.wrapping_add(1);
            let result = self.foca.announce(Identity::seed(to), &mut self.runtime);
            self.count_swim_error(result);
        }
    }

    fn raise_old_suspicions(&mut self, now: Duration) {
        let limit = self.config.suspect_for + self.config.probe_period;
        let members = self.foca.iter_membership_state();
        let overdue = self.suspect_timeout.take_overdue(members, limit, now);
        if !overdue.is_empty() {
            let overdue = overdue.into_iter();
            let result = self.foca.apply_many(overdue, true, &mut self.runtime);
            self.count_swim_error(result);
        }
    }

    /// Changes the identity of this node and publishes it.
    fn replace_identity(&mut self, identity: Identity) {
        let result = self.foca.change_identity(identity, &mut self.runtime);
        self.count_swim_error(result);
        self.reconnect();
    }

    /// Makes foca resume probing after a change of identity. foca then considers itself alone, and
    /// would neither probe nor report this until another node sends a message.
    fn reconnect(&mut self) {
        let result = self
            .foca
            .apply_many(std::iter::empty(), false, &mut self.runtime);
        self.count_swim_error(result);
    }

    fn leave(&mut self) {
        if self.left {
            let result = self.foca.gossip(&mut self.runtime);
            self.count_swim_error(result);
            return;
        }
        // The last identity has the flag "leaving" and is then declared down, so that the
        // others can tell a departure from a death.
        let identity = self.me().with_leaving();
        self.replace_identity(identity);
        let result = self.foca.leave_cluster(&mut self.runtime);
        self.count_swim_error(result);
        self.left = true;
    }

    /// Converts the results of foca to actions.
    fn collect(&mut self, actions: &mut Vec<Action>) {
        while let Some(notification) = self.runtime.to_notify() {
            match notification {
                OwnedNotification::Active => self.connected = true,
                OwnedNotification::Idle => {
                    self.connected = false;
                    self.stats.idles += 1;
                    // The next tick sends announcements.
                    self.announced_at = None;
                }
                OwnedNotification::Defunct => self.connected = false,
                OwnedNotification::Rejoin(_) => {
                    self.stats.rejoins += 1;
                    self.connected = false;
                    self.announced_at = None;
                    self.returned = true;
                    self.reconnect();
                }
                // foca does not report suspicions, so `refresh_view` detects changes of members
                // instead.
                OwnedNotification::MemberUp(_)
                | OwnedNotification::MemberDown(_)
                | OwnedNotification::Rename(..) => {}
            }
        }
        while let Some((to, plain)) = self.runtime.to_send() {
            let Some(packet) = self.seal.seal(&plain, &mut *self.rng) else {
                self.stats.swim_errors += 1;
                continue;
            };
            let packet = Bytes::from(packet);
            let resolved = self.resolved.get(&to.node()).map_or(&[][..], Vec::as_slice);
            for to in candidates(Some(to.gossip_addr()), resolved) {
                self.stats.packets_out += 1;
                self.stats.bytes_out += packet.len() as u64;
                let packet = packet.clone();
                actions.push(Action::Send { to, packet });
            }
        }
        while let Some((after, timer)) = self.runtime.to_schedule() {
            let is_round = matches!(timer, foca::Timer::PeriodicGossip(_));
            let timer = Timer(timer);
            match is_round {
                // This may replace an earlier timer, which foca no longer needs.
                true => self.next_round = Some(timer),
                false => actions.push(Action::Schedule { after, timer }),
            }
        }
        if let Some(timer) = self.next_round.take_if(|_| self.foca.updates_backlog() > 0) {
            let after = self.config.gossip_every;
            actions.push(Action::Schedule { after, timer });
        }
    }

    /// Updates `view`, `lost` and `returned` from foca's members. Returns whether the view changed.
    fn refresh_view(&mut self) -> bool {
        let mut changed = false;
        let mut seen = BTreeSet::new();
        let me = self.foca.identity();
        let own = (me, own_state(me, self.left));
        let others = self
            .foca
            .iter_membership_state()
            // Others may still report earlier identities of this node.
            .filter(|member| member.id().node() != me.node())
            .map(|member| (member.id(), state_of(member)));
        for (identity, state) in std::iter::once(own).chain(others) {
            let node = identity.node();
            seen.insert(node);
            let current = self.view.get(&node).is_some_and(|member| {
                member.state == state
                    && member.incarnation == identity.incarnation()
                    && member.addr == identity.gossip_addr()
                    && member.quic == identity.quic_addr()
                    && member.region == identity.region()
            });
            if current {
                continue;
            }
            changed = true;
            let was_away = match self.view.get(&node) {
                Some(member) => member.state == MemberState::Dead,
                None => self.lost.contains_key(&node),
            };
            self.returned |= was_away && state.is_active();
            match state {
                MemberState::Left => {
                    self.lost.remove(&node);
                }
                _ if node == me.node() => {}
                _ => {
                    if self.lost.len() < LOST_MAX || self.lost.contains_key(&node) {
                        self.lost.insert(node, identity.gossip_addr());
                    }
                }
            }
            self.view.insert(node, Member::seen(identity, state));
        }
        if seen.len() < self.view.len() {
            changed = true;
            self.view.retain(|node, _| seen.contains(node));
        }
        changed
    }
}

#[cfg(test)]
mod tests;
