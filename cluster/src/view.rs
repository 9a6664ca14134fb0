//! This node's view of the cluster: the state of the meta shard, the members that gossip reports,
//! and the homes of groups that moved. The meta state is agreed on by consensus; gossip only gives
//! hints. A group's *home* is the shard that commits its changes.

mod node_keys;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use arc_swap::ArcSwap;
use folkmoot_gossip::{Member, MemberState, candidates};
use folkmoot_replication::meta::creators::is_setting_paused;
use folkmoot_replication::meta::setting_creators::address_keys;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::Place;
use folkmoot_transport::TransportError;
use folkmoot_wire::proto::{MetaState, Moved};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId};
use parking_lot::{Mutex, RwLock};
use tokio::sync::watch;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// Gossip reports every living node within this time after its first report.
pub(crate) const FIRST_REPORT: Duration = Duration::from_secs(10);

/// The reason with which nodes refuse the connections of a node whose region was removed.
pub(crate) const REGION_REMOVED: &str = "the region of this node was removed";

/// The members that gossip reports.
#[derive(Default)]
struct Members {
    /// The latest state of each node that gossip knows.
    now: BTreeMap<NodeId, Member>,
    /// When gossip first reported another node.
    first_report: Option<Instant>,
}

/// The cluster as this node sees it.
pub struct ClusterView {
    placement: ArcSwap<Placement>,
    members: RwLock<Members>,
    leaders: RwLock<BTreeMap<ShardId, NodeId>>,
    /// The resolved QUIC addresses of nodes that advertise a host name.
    resolved: RwLock<BTreeMap<NodeId, Vec<SocketAddr>>>,
    /// Living nodes with less free disk space than their reserve.
    short_of_disk: RwLock<Vec<NodeId>>,
    /// See [`ClusterView::set_paused_addresses`].
    paused_addresses: RwLock<Vec<&'static str>>,
    pub(crate) homes: Homes,
    /// Number of times that this node has learned that a group has another home.
    moves: AtomicU64,
    /// The shards whose voters need longer for a vote than the usual timeouts allow.
    pub(crate) slow_elections: Mutex<BTreeSet<ShardId>>,
    changed: watch::Sender<u64>,
    /// Nodes that refuse connections because this node has left the cluster.
    denied_by: Mutex<BTreeSet<NodeId>>,
    /// Cancelled once enough nodes have refused this one to prove that it was removed.
    denied: CancellationToken,
    /// The common origin of this node's periodic timers, so that they fire together.
    pub(crate) beats_from: Instant,
}

impl ClusterView {
    /// Starts with the last known state of the meta shard.
    #[must_use]
    pub fn new(meta: MetaState) -> Self {
        let paused = address_keys().filter(|key| is_setting_paused(&meta, key));
        let paused_addresses = RwLock::new(paused.collect());
        Self {
            placement: ArcSwap::from_pointee(Placement::new(Arc::new(meta))),
            members: RwLock::default(),
            leaders: RwLock::default(),
            resolved: RwLock::default(),
            short_of_disk: RwLock::default(),
            paused_addresses,
            homes: Homes::default(),
            moves: AtomicU64::new(0),
            slow_elections: Mutex::default(),
            changed: watch::Sender::new(0),
            denied_by: Mutex::default(),
            denied: CancellationToken::new(),
            beats_from: Instant::now(),
        }
    }

    /// Aligns the periodic timers with the full seconds of the wall clock, as the other nodes do.
    /// `wall_ms` is the current wall time.
    pub(crate) fn with_wall_clock(mut self, wall_ms: u64) -> Self {
        let second = Instant::now().checked_sub(Duration::from_millis(wall_ms % 1_000));
        self.beats_from = second.unwrap_or(self.beats_from);
        self
    }

    /// Returns when work that repeats at `interval` is next due. All such timers share one origin,
    /// so that they fire together: waking an idle node costs more than most of that work.
    #[must_use]
    pub fn next_beat(&self, interval: Duration) -> Instant {
        folkmoot_wire::beat::next_beat(self.beats_from, Instant::now(), interval)
    }

    /// The nodes and shards of the cluster.
    #[must_use]
    pub fn placement(&self) -> Arc<Placement> {
        self.placement.load_full()
    }

    /// Replaces the state of the meta shard by a newer one. Returns false, and changes nothing,
    /// unless `meta` is newer.
    pub fn set_meta(&self, meta: MetaState) -> bool {
        let meta = Arc::new(meta);
        let is_older = |held: &Placement| held.state().version < meta.version;
        // `rcu` stores the result only if no other writer has replaced `held` in the meantime.
        let before = self.placement.rcu(|held| match is_older(held) {
            true => Arc::new(Placement::new(Arc::clone(&meta))),
            false => Arc::clone(held),
        });
        let is_replaced = is_older(&before);
        if is_replaced {
            self.notify();
        }
        is_replaced
    }

    /// Sets the keys of the shared configuration that are paused: this node must send nothing new
    /// to the addresses that it has from them. The meta state alone cannot tell which these are,
    /// because a node uses a replaced address until it restarts, and may have an address of its
    /// own.
    pub fn set_paused_addresses(&self, keys: Vec<&'static str>) {
        *self.paused_addresses.write() = keys;
    }

    /// Whether the address that this node has from this shared configuration key is paused.
    pub(crate) fn is_address_paused(&self, key: &str) -> bool {
        let guard = self.paused_addresses.read();
        let paused: &[&str] = &guard;
        paused.contains(&key)
    }

    /// Waits until `condition` is true. Checks it whenever [`ClusterView::watch`] notifies.
    pub(crate) async fn wait_until(&self, condition: impl Fn() -> bool) {
        let mut changed = self.watch();
        // `changed` cannot fail: `self` holds the sender.
        while !condition() && changed.changed().await.is_ok() {}
    }

    /// Waits until this node has at least this version of the meta state.
    pub async fn wait_for_version(&self, version: u64) {
        let has_version = || self.placement().state().version >= version;
        self.wait_until(has_version).await;
    }

    /// Replaces the members with those that gossip reports. Returns true only once: for the first
    /// report that includes any node besides this one.
    pub fn set_members(&self, members: &[Member]) -> bool {
        let first = {
            let mut held = self.members.write();
            held.now = members.iter().map(|m| (m.node, m.clone())).collect();
            let first = held.first_report.is_none() && held.now.len() > 1;
            if first {
                held.first_report = Some(Instant::now());
            }
            first
        };
        self.notify();
        first
    }

    /// All members that gossip knows.
    #[must_use]
    pub fn members(&self) -> Vec<Member> {
        self.members.read().now.values().cloned().collect()
    }

    /// Whether this node should try to reach another one. Gossip forgets dead nodes after a
    /// while. A node that gossip does not know therefore counts as alive only until gossip has
    /// had the time to report all living nodes.
    #[must_use]
    pub fn alive(&self, node: NodeId) -> bool {
        let members = self.members.read();
        match members.now.get(&node) {
            Some(member) => !matches!(member.state, MemberState::Dead | MemberState::Left),
            None => members
                .first_report
                .is_none_or(|at| at.elapsed() < FIRST_REPORT),
        }
    }

    /// Whether gossip knows the node and does not report it as dead.
    #[must_use]
    pub fn is_seen(&self, node: NodeId) -> bool {
        self.members.read().now.contains_key(&node) && self.alive(node)
    }

    /// What gossip reports of a node; `None`: it does not know the node.
    #[must_use]
    pub fn state_of(&self, node: NodeId) -> Option<MemberState> {
        self.members
            .read()
            .now
            .get(&node)
            .map(|member| member.state)
    }

    /// The QUIC addresses of a node, the most probable one first: as gossip reports it, or as the
    /// meta shard recorded it; then those of the name that the node advertises.
    #[must_use]
    pub fn addresses(&self, node: NodeId) -> Vec<SocketAddr> {
        let member = self.members.read().now.get(&node).map(|member| member.quic);
        let known = member.or_else(|| self.placement.load().node(node)?.quic_addr.parse().ok());
        let resolved = self.resolved.read();
        let resolved = resolved.get(&node).map_or(&[][..], Vec::as_slice);
        candidates(known, resolved)
    }

    /// Replaces the resolved addresses of the nodes that advertise host names.
    pub(crate) fn set_resolved(&self, resolved: BTreeMap<NodeId, Vec<SocketAddr>>) {
        *self.resolved.write() = resolved;
    }

    /// The living nodes with less free disk space than their reserve.
    #[must_use]
    pub fn short_of_disk(&self) -> Vec<NodeId> {
        self.short_of_disk.read().clone()
    }

    /// Replaces the list of nodes that are short of disk space.
    pub fn set_short_of_disk(&self, nodes: Vec<NodeId>) {
        *self.short_of_disk.write() = nodes;
    }

    /// Finds a region whose name differs from `name` only in letter case, unless one matches
    /// exactly. Two such regions would be a mistake of the operator.
    #[must_use]
    pub fn region_in_other_case(&self, name: &str) -> Option<String> {
        let placement = self.placement();
        let regions = &placement.state().regions;
        if regions.iter().any(|region| region.name == name) {
            return None;
        }
        let name = name.to_lowercase();
        let found = regions
            .iter()
            .find(|region| region.name.to_lowercase() == name);
        found.map(|region| region.name.clone())
    }

    /// The last known leader of a shard.
    #[must_use]
    pub fn leader(&self, shard: ShardId) -> Option<NodeId> {
        self.leaders.read().get(&shard).copied()
    }

    /// A live voter of a shard, preferably its leader. Any voter has the complete state. `None` if
    /// no voter is alive.
    #[must_use]
    pub fn voter(&self, shard: ShardId) -> Option<NodeId> {
        let placement = self.placement();
        let voters = &placement.shard(shard)?.voters;
        let leader = self.leader(shard).filter(|node| voters.contains(node));
        let mut nodes = leader.into_iter().chain(voters.iter().copied());
        nodes.find(|node| self.alive(*node))
    }

    /// The voters of a shard, beginning with the last known leader if it is still one of them.
    pub(crate) fn voters_leader_first(&self, shard: &Shard) -> Vec<NodeId> {
        let leader = self.leader(shard.id);
        let mut voters = shard.voters.clone();
        voters.sort_by_key(|node| Some(*node) != leader);
        voters
    }

    /// Sets or clears the last known leader of a shard.
    pub fn set_leader(&self, shard: ShardId, leader: Option<NodeId>) {
        // Every answered proposal comes here, and nearly always names the known leader.
        if self.leader(shard) == leader {
            return;
        }
        let mut leaders = self.leaders.write();
        match leader {
            Some(leader) => leaders.insert(shard, leader),
            None => leaders.remove(&shard),
        };
    }

    /// Wakes all tasks that watch this view.
    pub fn notify(&self) {
        self.changed.send_modify(|n| *n += 1);
    }

    /// Handles the reason why a peer closed or refused a connection. A node that was offline
    /// when an operator removed it learns of the removal this way. More than half of the other
    /// nodes have to confirm it, because a single node may be wrong.
    pub(crate) fn handle_close(&self, peer: NodeId, why: &TransportError) {
        if !matches!(why, TransportError::Closed { code, .. } if *code == Code::Forbidden as u32) {
            return;
        }
        // Temporary nodes do not count, because all those that this node remembers may be gone.
        let placement = self.placement();
        if placement.is_temporary(peer) {
            return;
        }
        let lasting = placement.nodes().filter(|(_, node)| !node.temporary);
        let mut denied_by = self.denied_by.lock();
        denied_by.insert(peer);
        // Subtract this node, which its own placement still lists. If this node is temporary, it
        // was not counted, so half of the others suffice: it has no vote, and voters have copies of
        // the messages that it has accepted.
        let others = lasting.count().saturating_sub(1);
        // If this node's region was removed, one refusal suffices: the other nodes of that region
        // never confirm it, and may be the majority.
        let is_region =
            matches!(why, TransportError::Closed { reason, .. } if reason == REGION_REMOVED);
        if is_region || denied_by.len() * 2 > others {
            self.denied.cancel();
        }
    }

    /// Waits until this node was removed from the cluster.
    pub async fn wait_until_removed(&self, me: NodeId) {
        tokio::select! {
            biased;
            () = self.wait_until_left(me) => {}
            () = self.denied.cancelled() => {}
        }
    }

    /// Whether a node was removed from the cluster.
    #[must_use]
    pub fn has_left(&self, node: NodeId) -> bool {
        self.placement().has_left(node)
    }

    /// Waits until a node was removed from the cluster.
    pub async fn wait_until_left(&self, node: NodeId) {
        self.wait_until(|| self.has_left(node)).await;
    }

    /// A number that rises whenever [`ClusterView::watch`] notifies, or a group has another home.
    pub(crate) fn changes(&self) -> u64 {
        *self.changed.borrow() + self.moves.load(Ordering::Acquire)
    }

    /// Notifies when the meta state, the members or the slots of a local replica change, and at
    /// every [`ClusterView::notify`].
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<u64> {
        self.changed.subscribe()
    }
}

/// Maximum number of moved groups in the cache. When it is full, this node clears it and asks
/// again.
const MOVED_GROUPS: usize = 200_000;

/// Groups, each with its position in the request.
pub type IndexedGroups = Vec<(usize, GroupId)>;

/// The homes of groups that moved, as other nodes reported them.
#[derive(Default)]
pub struct Homes(RwLock<BTreeMap<GroupId, Moved>>);

impl Homes {
    /// Records the redirect `moved` from the shard `asked`, which is not the group's home. It names
    /// the new home, or shard 0 if `asked` does not know it.
    fn learn(&self, group: GroupId, asked: ShardId, moved: Moved, placement: &Placement) {
        let mut kept = self.0.write();
        let known = kept.get(&group).copied();
        let led_here = |known: &Moved| {
            let known = placement.shard_since(ShardId(known.shard), &group);
            known.is_some_and(|known| known.id == asked)
        };
        let known = known.filter(|known| known.shard != asked.0 && !led_here(known));
        match known {
            // The later epoch wins, whichever shard reports it.
            Some(known) if known.epoch >= moved.epoch => {}
            _ if moved.shard == 0 => {
                kept.remove(&group);
            }
            _ => {
                if kept.len() >= MOVED_GROUPS {
                    kept.clear();
                }
                kept.insert(group, moved);
            }
        }
    }

    /// The home of a group: the shard to which it is known to have moved, or else the shard in
    /// which it was created.
    fn shard<'a>(&self, group: &GroupId, placement: &'a Placement) -> Option<&'a Shard> {
        let known = self.0.read().get(group).map(|moved| ShardId(moved.shard));
        let known = known.and_then(|shard| placement.shard_since(shard, group));
        known.or_else(|| placement.birth_shard(group))
    }
}

impl ClusterView {
    /// The home of a group, as far as this node knows.
    #[must_use]
    pub fn home_of(&self, group: &GroupId) -> Option<Shard> {
        self.homes.shard(group, &self.placement()).cloned()
    }

    /// Like [`ClusterView::home_of`], but borrows the shard from `placement` instead of cloning it.
    #[must_use]
    pub fn home_in<'a>(&self, group: &GroupId, placement: &'a Placement) -> Option<&'a Shard> {
        self.homes.shard(group, placement)
    }

    /// The homes of many groups: each shard once, with its groups.
    #[must_use]
    pub fn homes_of(&self, groups: &[GroupId]) -> Vec<(Shard, IndexedGroups)> {
        let placement = self.placement();
        let mut homes: BTreeMap<ShardId, (&Shard, IndexedGroups)> = BTreeMap::new();
        for (at, group) in groups.iter().enumerate() {
            if let Some(home) = self.homes.shard(group, &placement) {
                let (_, asked) = homes.entry(home.id).or_insert((home, IndexedGroups::new()));
                asked.push((at, *group));
            }
        }
        let homes = homes.into_values();
        homes.map(|(home, asked)| (home.clone(), asked)).collect()
    }

    /// Whether `shard` is the home of a group, as far as this node knows.
    #[must_use]
    pub fn is_home(&self, group: &GroupId, shard: ShardId) -> bool {
        let placement = self.placement();
        let home = self.homes.shard(group, &placement);
        home.is_some_and(|home| home.id == shard)
    }

    /// Where the store of this node keeps a group, by its home's region.
    #[must_use]
    pub fn place_of(&self, group: &GroupId) -> Place {
        let placement = self.placement();
        let home = self.homes.shard(group, &placement);
        match home {
            Some(home) => home.place(*group),
            None => Place::of_origin(*group),
        }
    }

    /// Records that the shard `asked` is not the home of a group. Returns the error `moved`, on
    /// which the caller tries the new home, or `not_found` if the new home was lost with its
    /// region. Only the shard in which the group was created can confirm such a loss: the redirect
    /// of any other former home is out of date once the group moves again. Even that shard lags
    /// until the new home has announced itself, so a caller that would drop a queued command must
    /// ask all shards first.
    pub fn moved(&self, group: &GroupId, asked: ShardId, mut moved: Moved) -> Fault {
        tracing::debug!(%group, asked = asked.0, shard = moved.shard, epoch = moved.epoch, "the group has another home");
        let placement = self.placement();
        if placement.is_given_up(ShardId(moved.shard)) {
            // Compare regions, because a split changes the id of the shard.
            let is_birth_shard =
                |shard: Option<&Shard>| shard.is_some_and(|shard| shard.region == group.region());
            let known_home = self.homes.shard(group, &placement);
            if is_birth_shard(placement.shard(asked)) && is_birth_shard(known_home) {
                return group_lost();
            }
            // Forget the home, unless a later move is known.
            moved.shard = 0;
        }
        self.homes.learn(*group, asked, moved, &placement);
        self.moves.fetch_add(1, Ordering::Release);
        Code::Moved.into()
    }

    /// Like [`ClusterView::moved`], but returns `not_found` for every redirect to a lost shard. A
    /// read cannot wait for the shard in which the group was created to confirm the loss: an old
    /// local replica of that shard may redirect it to the same former home again and again.
    pub(crate) fn moved_during_read(&self, group: &GroupId, asked: ShardId, moved: Moved) -> Fault {
        let fault = self.moved(group, asked, moved);
        if self.placement().is_given_up(ShardId(moved.shard)) {
            return group_lost();
        }
        fault
    }
}

fn group_lost() -> Fault {
    Fault::new(Code::NotFound, "the group was lost with its region")
}
