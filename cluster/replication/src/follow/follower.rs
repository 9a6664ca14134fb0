//! Keeps a replica of a shard up to date on a node that does not vote on the shard.
//!
//! The follower receives pushes from another node, its upstream. It stores logs and rows, verifies
//! every hash chain, and fetches what the pushes left out. Its watermark, the shard version up to
//! which it has everything, advances only when no fetch is open. It publishes its changes as pushes
//! of its own, for local sessions and for the nodes that follow this one.
//!
//! The head of a group summarizes the group's state: its last entry, its version and the digest of
//! its rows. A node subscribes to a head by "naming" the group.

mod copy;
mod derived;
mod evict;
mod fetch;
mod gone;
mod log;
mod moved;
mod pushes;
mod repair;
mod rows;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{Batch, Keyspace, Place, Read, StoreError, Table, keys, value};
use folkmoot_wire::proto::{
    FollowOpen, FollowPush, GroupMoved, GroupPush, Head, LogSlice, ReconcileRows, RowDiff,
    StoredFollow,
};
use folkmoot_wire::{GroupId, RegionId, ShardId, safeguard};

use super::feed::HeadSource;
use super::recent_heads::RecentHeads;
use crate::reconcile::RowSums;
use copy::Replicas;
use fetch::{Fetches, RowComparison};
use folkmoot_chat::{ApplyError, moved_groups};

/// The configuration of a follower.
#[derive(Debug, Clone)]
pub struct Config {
    /// The shard.
    pub shard: ShardId,
    /// The region of the shard.
    pub region: RegionId,
    /// The slots of the shard. The upstream may not know yet that other slots
    /// were split off.
    pub slots: Slots,
    /// The cluster id, which is part of every chain.
    pub cluster: [u8; 16],
    /// The key of row fingerprints.
    pub digest_key: [u8; 32],
    /// Whether to follow every group in full, instead of only wanted groups.
    pub all_groups: bool,
    /// Maximum number of missing entries to fetch. A replica that lacks more restarts with the
    /// newest entries, unless the follower follows every group.
    pub catch_up: u64,
}

impl Config {
    /// The place of a group in the store of this shard.
    fn place(&self, group: GroupId) -> Place {
        Place {
            region: self.region,
            group,
        }
    }
}

/// An event for a follower.
#[derive(Debug)]
pub enum Event {
    /// A push arrived.
    Push(FollowPush),
    /// Compare the replica of a group with this head from its leader. Needed because a quiet group
    /// has no pushes that would reveal a wrong replica.
    Check { group: GroupId, head: Box<Head> },
    /// The answer to [`Fetch::Log`].
    Log { group: GroupId, slice: LogSlice },
    /// The answer to [`Fetch::Rows`].
    Rows { group: GroupId, diff: RowDiff },
    /// A fetch failed. The follower repeats it after the next tick.
    FetchFailed { group: GroupId },
    /// Follow these groups in full from now on.
    Want { groups: Vec<GroupId> },
    /// Stop following these groups in full.
    Unwant { groups: Vec<GroupId> },
    /// Free memory, because the store keeps this shard there: delete the replicas that were already
    /// unwanted at the previous such event, and shorten the wanted ones. They keep
    /// [`Config::catch_up`] entries, or only a few if the memory is full.
    Evict { is_full: bool },
    /// Time has passed.
    Tick,
    /// Continue with unfinished work: see [`Output::more`].
    Continue,
}

/// The entries of a log to fetch, and the node to ask.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Entries {
    /// Entries after this seq, from the upstream.
    After(u64),
    /// This many of the newest entries, from the upstream.
    Newest(u32),
    /// Entries after this seq, from a voter, because the upstream's replica starts later.
    OfVoter(u64),
}

/// A request to another node: the upstream, unless stated otherwise.
#[derive(Debug, Clone, PartialEq)]
pub enum Fetch {
    /// A page of entries.
    Log { group: GroupId, entries: Entries },
    /// The rows in which the two replicas differ.
    Rows {
        group: GroupId,
        asked: ReconcileRows,
        /// Whether only the leader of the shard may answer, after a quorum has confirmed it. Needed
        /// when the answer replaces rows, because any other node can be behind this replica.
        of_leader: bool,
    },
}

/// The cost and the result of comparing the rows of one group.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reconciled {
    /// The group.
    pub group: GroupId,
    /// Number of answers received.
    pub answers: u64,
    /// Bytes of all messages, in both directions.
    pub bytes: u64,
    /// Number of rows that the upstream had and this replica lacked, or had in another version.
    pub rows: u64,
    /// Number of rows of this replica that were deleted or replaced, because the upstream has no
    /// such rows.
    pub wrong: u64,
}

impl Reconciled {
    fn new(group: GroupId) -> Self {
        Self {
            group,
            answers: 0,
            bytes: 0,
            rows: 0,
            wrong: 0,
        }
    }
}

/// Work for the driver, in this order: write the batch, publish the pushes,
/// send the fetches.
#[derive(Debug, Default)]
pub struct Output {
    /// The new source of this node's heads, if it has changed. The feed must get it before the
    /// pushes.
    pub source: Option<HeadSource>,
    /// The changes to the store, which the driver must write before the next event.
    pub batch: Batch,
    /// The changes, for local sessions and for the relay's feed.
    pub pushes: Vec<GroupPush>,
    /// The new watermark, if any: this node now has everything up to this shard version.
    pub watermark: Option<u64>,
    /// Requests to send. An event answers each of them.
    pub fetches: Vec<Fetch>,
    /// Groups whose replica was deleted because its chain differed from the upstream's. A disk or
    /// another node returned wrong data.
    pub diverged: Vec<GroupId>,
    /// Finished comparisons of rows.
    pub reconciled: Vec<Reconciled>,
    /// Number of rows deleted because the home deleted them.
    pub gone: u64,
    /// Whether work remains. If so, write the batch, then send [`Event::Continue`]. Other events
    /// may come in between.
    pub more: bool,
}

/// The follower of one shard.
pub struct Follower {
    config: Config,
    keyspace: Arc<Keyspace>,
    sums: Arc<RowSums>,
    replicas: Replicas,
    fetches: Fetches,
    /// The groups that [`Event::Want`] has asked to follow in full.
    wanted: BTreeSet<GroupId>,
    /// The groups that had a replica but were not wanted at the last [`Event::Evict`].
    idle: BTreeSet<GroupId>,
    /// Heads of groups that are not followed in full. When such a group becomes wanted, fetching
    /// can begin without waiting for the upstream's head.
    known: RecentHeads,
    source: HeadSource,
    /// Whether the next push is the first of a subscription.
    is_opening: bool,
    /// Groups that moved to another shard.
    moved: BTreeMap<GroupId, GroupMoved>,
    /// For groups whose upstream lacks entries that are missing here: the seq after which the
    /// upstream's replica starts.
    upstream_starts: BTreeMap<GroupId, u64>,
    watermark: u64,
    /// A watermark that takes effect when all open fetches are done.
    next_watermark: u64,
}

impl Follower {
    /// Opens a follower on the state in the store. `sums` must learn of every
    /// write to the store.
    ///
    /// # Errors
    /// When the store fails.
    pub fn open(
        config: Config,
        store: Arc<dyn Read>,
        sums: Arc<RowSums>,
    ) -> Result<Self, StoreError> {
        let key = keys::node::follow(config.shard);
        let held = match store.get(Table::Node, &key)? {
            Some(bytes) => value::decode_value::<StoredFollow>(bytes)?.watermark,
            None => 0,
        };
        // The heads of groups that are not followed are not stored, so only a replica of every
        // group can continue from its watermark.
        let (held, source) = match config.all_groups {
            true => (held, HeadSource::Store),
            false => (0, HeadSource::Named),
        };
        let moved = moved_groups(&*store, config.shard)?;
        let keyspace = Arc::new(Keyspace::new(store, config.region));
        Ok(Self {
            sums,
            replicas: Replicas::new(keyspace.clone(), config.cluster, config.digest_key),
            keyspace,
            moved,
            fetches: Fetches::default(),
            wanted: BTreeSet::new(),
            idle: BTreeSet::new(),
            known: RecentHeads::default(),
            source,
            is_opening: false,
            upstream_starts: BTreeMap::new(),
            watermark: held,
            next_watermark: held,
            config,
        })
    }

    /// Builds the message that subscribes at any upstream, continuing from the current state. With
    /// `named`, this node asks only for the heads of the groups that it names.
    #[must_use]
    pub fn open_message(&mut self, named: bool) -> FollowOpen {
        self.upstream_starts.clear();
        self.is_opening = true;
        FollowOpen {
            shard: self.config.shard.0,
            // Send 0 if only named heads have arrived so far: an upstream that ignores names must
            // send all heads, including those that earlier upstreams left out.
            watermark: match self.source {
                HeadSource::Named => 0,
                HeadSource::Store | HeadSource::Unnamed => self.watermark,
            },
            named: named && !self.config.all_groups,
            all_groups: self.config.all_groups,
            groups: self.wanted.iter().map(GroupId::to_bytes).collect(),
            subscription: 0, // the driver sets it
        }
    }

    /// This node has everything up to this shard version.
    #[must_use]
    pub fn watermark(&self) -> u64 {
        self.watermark
    }

    /// Where the heads of this node come from now.
    #[must_use]
    pub fn source(&self) -> HeadSource {
        self.source
    }

    /// The groups that have moved to another shard, as far as this node knows. Each new
    /// subscription must ask for their heads, because a group may have returned in the meantime.
    /// Otherwise this node would send its readers to the wrong shard forever.
    #[must_use]
    pub fn moved_groups(&self) -> &BTreeMap<GroupId, GroupMoved> {
        &self.moved
    }

    /// The newest known head of a group that is not followed in full.
    #[cfg(test)]
    pub(crate) fn known_head(&self, group: &GroupId) -> Option<&Head> {
        self.known.get(group)
    }

    /// Handles one event.
    ///
    /// # Errors
    /// When the store fails or contains invalid data.
    pub fn handle(&mut self, event: Event) -> Result<Output, ApplyError> {
        let mut out = Output::default();
        self.replicas.settled();
        match event {
            Event::Push(push) if push.shard != self.config.shard.0 => {}
            Event::Push(push) => {
                if std::mem::take(&mut self.is_opening) {
                    self.opened(push.named, &mut out);
                }
                for group in push.groups {
                    self.take(group, &mut out)?;
                }
                self.next_watermark = self.next_watermark.max(push.watermark);
            }
            Event::Check { group, head } => {
                if self.follows(&group) && !self.moved.contains_key(&group) {
                    self.compare(group, &head, &mut out)?;
                }
            }
            Event::Log { group, slice } => self.log(group, slice, &mut out)?,
            Event::Rows { group, diff } => self.rows(group, diff, &mut out)?,
            Event::FetchFailed { group } => self.fetches.failed(group),
            Event::Want { groups } => self.want(groups, &mut out)?,
            Event::Unwant { groups } => {
                for group in groups {
                    self.unwant(group, &mut out)?;
                }
            }
            Event::Evict { is_full } => self.evict(is_full, &mut out)?,
            Event::Tick => self.fetches.retry(),
            Event::Continue => {}
        }
        self.start(&mut out)?;
        self.advance_watermark(&mut out);
        out.batch = self.keyspace.batch(out.batch);
        Ok(out)
    }

    /// Handles the upstream's first push of a new subscription. `named` tells whether the upstream
    /// sends only the heads of named groups.
    fn opened(&mut self, named: bool, out: &mut Output) {
        let source = match (self.source, named) {
            (HeadSource::Store, _) => return,
            (_, true) => HeadSource::Named,
            (_, false) => HeadSource::Unnamed,
        };
        if std::mem::replace(&mut self.source, source) == source {
            return;
        }
        if source == HeadSource::Unnamed {
            (self.watermark, self.next_watermark) = (0, 0);
        }
        out.source = Some(source);
    }

    fn follows(&self, group: &GroupId) -> bool {
        self.config.all_groups || self.wanted.contains(group)
    }

    fn want(&mut self, groups: Vec<GroupId>, out: &mut Output) -> Result<(), ApplyError> {
        for group in groups {
            self.wanted.insert(group);
            if let Some(head) = self.known.remove(&group) {
                self.compare(group, &head, out)?;
            }
        }
        Ok(())
    }

    fn unwant(&mut self, group: GroupId, out: &mut Output) -> Result<(), ApplyError> {
        if !self.wanted.remove(&group) || self.config.all_groups {
            return Ok(());
        }
        self.check(group, out)?;
        // From now on, the target of the open fetch is the known head of the
        // group.
        let head = match self.fetches.cancel(&group) {
            Some(target) => target,
            None => self.replicas.head(&group)?,
        };
        if head.seq > 0 {
            self.known.insert(group, head);
        }
        Ok(())
    }

    /// Checks a replica when its head is loaded from the store, and discards its log if the head
    /// does not match it. If every group is followed, also discards a log that lacks its oldest
    /// entries.
    fn check(&mut self, group: GroupId, out: &mut Output) -> Result<(), ApplyError> {
        if !self.replicas.head_matches_log(&group)? {
            self.replicas.discard(group, out)?;
            out.diverged.push(group);
        } else if self.config.all_groups && self.replicas.head(&group)?.start.is_some() {
            self.replicas.discard(group, out)?;
        }
        Ok(())
    }

    /// Compares this replica with the upstream's `head`, and fetches the difference. A head without
    /// a chain is a placeholder that only says that a newer head exists; the response to the fetch
    /// contains that head.
    fn compare(&mut self, group: GroupId, head: &Head, out: &mut Output) -> Result<(), ApplyError> {
        self.check(group, out)?;
        let local = self.replicas.head(&group)?;
        if safeguard!(GapDetection, local.seq < head.seq) || lacks_chain(head) {
            let entries = self.missing_entries(&group, local.seq, head.seq);
            self.fetches.want_log(group, entries, head.clone());
        } else if self
            .replicas
            .diverges_from(&group, head, self.newest(&group))?
        {
            self.diverged(group, head, out)?;
        } else if local.seq > head.seq {
            // This replica is ahead of the upstream, which will catch up.
        } else if local.version > head.version {
            self.fetches.settled(&group, local.version);
        } else if local.rows_digest != head.rows_digest || local.rows_count != head.rows_count {
            let mut comparison = RowComparison::new(group, 0, false);
            // Use the replica's version, not its `tombstones` value: that value can come from a
            // previous shard of the group, which had higher versions.
            comparison.deletes_local_rows = local.version < head.tombstones;
            self.fetches.want_rows(group, comparison, head.clone());
        } else {
            self.fetches.settled(&group, head.version);
            self.replicas.complete(group, head, out)?;
        }
        Ok(())
    }

    /// The version that the group's open fetch must reach, or 0 if no fetch is open.
    fn newest(&self, group: &GroupId) -> u64 {
        self.fetches.target(group).map_or(0, |head| head.version)
    }

    /// Discards a log that differs from the upstream's, reports that, and fetches it again.
    fn diverged(
        &mut self,
        group: GroupId,
        head: &Head,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        self.replicas.discard(group, out)?;
        out.diverged.push(group);
        let entries = self.missing_entries(&group, 0, head.seq);
        self.fetches.want_log(group, entries, head.clone());
        Ok(())
    }

    /// Advances the watermark when no fetch is open.
    fn advance_watermark(&mut self, out: &mut Output) {
        if self.next_watermark <= self.watermark || !self.fetches.is_idle() {
            return;
        }
        self.watermark = self.next_watermark;
        out.watermark = Some(self.watermark);
        if self.config.all_groups {
            let record = StoredFollow {
                watermark: self.watermark,
            };
            out.batch.put(
                Table::Node,
                keys::node::follow(self.config.shard),
                value::encode_value(&record),
            );
        }
    }
}

/// Whether `head` is a placeholder: it has entries, but no chain hash.
fn lacks_chain(head: &Head) -> bool {
    head.seq > 0 && head.chain.is_empty()
}

/// The head with the higher version. `answer` wins a tie.
fn newer(target: Head, answer: Option<Head>) -> Head {
    match answer {
        Some(head) if head.version >= target.version => head,
        _ => target,
    }
}
