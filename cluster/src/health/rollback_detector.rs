//! Detects that this node's data folder was restored from an old backup. No I/O.
//!
//! Each start of a node has a higher number than the one before, and other nodes remember the
//! highest. For each shard they also remember the highest mark of this node: the last term in which
//! it voted, and the last entry of that term that it had on disk. A folder that is behind these
//! records is an old one.
//!
//! A promise is the Raft term and the last entry that a replica has acknowledged. A node with an
//! old folder has lost some of its promises, and recovers them from the other voters.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use folkmoot_consensus::{LastEntry, Mark, Promise};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::PeerState;
use folkmoot_wire::{NodeId, ShardId, limits};

/// The evidence that the data folder is an old one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Older {
    /// Another node knows a start that the folder does not contain.
    Start { by: NodeId },
    /// Another node knows a vote or an entry that the folder does not contain.
    Mark {
        by: NodeId,
        shard: ShardId,
        known: Mark,
        here: Mark,
    },
    /// The folder itself is marked as old, by an earlier start that detected it or by a repair.
    Before,
}

impl fmt::Display for Older {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Start { by } => write!(
                f,
                "node {by} knows a later start of this node than the data folder does"
            ),
            Self::Mark {
                by,
                shard,
                known,
                here,
            } => write!(
                f,
                "this node once reported entry {} of term {} of shard {shard} to node {by}, but the data folder ends at entry {} of term {}",
                known.index, known.term, here.index, here.term
            ),
            Self::Before => f.write_str("an earlier start or a repair detected this"),
        }
    }
}

/// What another node's answer can reveal about this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Finding {
    /// The data folder is an old one.
    Older(Older),
    /// Another process has started with this node's id.
    Replaced { by: NodeId },
}

/// Another voter's promise.
#[derive(Debug, Clone, PartialEq, Eq)]
struct PeerPromise {
    promise: Promise,
    voters: Vec<NodeId>,
    /// Whether that voter's own data folder may be old, so that its promise cannot be trusted.
    unsure: bool,
}

/// The latest answer of another node: when it arrived, and that node's promise for each shard.
struct Answer {
    at: Duration,
    told: BTreeMap<ShardId, PeerPromise>,
}

/// Decides, for one start of the node, whether its data folder is an old one.
pub struct RollbackDetector {
    me: NodeId,
    /// The number of the previous start of this node, according to the data folder.
    before: u64,
    /// The number of the current start.
    start: u64,
    /// When the current start happened, by the caller's monotonic clock.
    begun: Duration,
    answers: BTreeMap<NodeId, Answer>,
    /// The nodes that have recorded the current start of this node.
    aware_of_start: BTreeSet<NodeId>,
    /// The evidence that the folder is an old one, and when it was found.
    older: Option<(Older, Duration)>,
    /// The nodes that have sent their placement since the folder was found to be old.
    placement_senders: BTreeSet<NodeId>,
    /// The shards whose lost promises this node has recovered.
    recovered: BTreeSet<ShardId>,
    /// The first shard that did not exist yet when this node lost its promises. Without it, two
    /// nodes that were both restored at some time would wait for each other after every split.
    horizon: Option<ShardId>,
}

impl RollbackDetector {
    /// Creates the detector for a start at `now`, which may come from any monotonic clock.
    #[must_use]
    pub fn new(me: NodeId, before: u64, start: u64, now: Duration) -> Self {
        Self {
            me,
            before,
            start,
            begun: now,
            answers: BTreeMap::new(),
            aware_of_start: BTreeSet::new(),
            older: None,
            placement_senders: BTreeSet::new(),
            recovered: BTreeSet::new(),
            horizon: None,
        }
    }

    /// The number of this start.
    #[must_use]
    pub fn start(&self) -> u64 {
        self.start
    }

    /// The last earlier start that the folder contains.
    #[must_use]
    pub fn before(&self) -> u64 {
        self.before
    }

    /// The evidence that the folder is an old one; `None`: there is none.
    #[must_use]
    pub fn older(&self) -> Option<Older> {
        self.older.map(|(why, _)| why)
    }

    /// Records that the folder is an old one. Returns whether this is a new finding.
    pub fn mark_as_old(&mut self, why: Older, now: Duration) -> bool {
        // An operator can restore a backup a second time, which also loses the promises that the
        // node has recovered since the first time. Only an unknown start proves that: marks can
        // stay ahead because no node has the entries any more.
        let again = |(known, _)| known == Older::Before && matches!(why, Older::Start { .. });
        let new = self.older.is_none_or(again);
        if new {
            self.older = Some((why, now));
            self.recovered.clear();
            self.placement_senders.clear();
            self.horizon = None;
        }
        new
    }

    /// Whether the folder is an old one, and no other node has sent the current placement yet.
    #[must_use]
    pub fn lacks_placement(&self) -> bool {
        self.older.is_some() && self.placement_senders.is_empty()
    }

    /// Notes that another node has sent the placement.
    pub fn record_placement(&mut self, by: NodeId) {
        self.placement_senders.insert(by);
    }

    /// Whether the folder is an old one, and this node cannot tell yet which shards were created
    /// after it lost its promises.
    #[must_use]
    pub fn lacks_horizon(&self) -> bool {
        self.older.is_some() && self.horizon.is_none()
    }

    /// Whether all these voters have sent their placement. A lost promise matters only if another
    /// replica received it, and that replica's node knows the shard. A shard that is in none of
    /// their placements was therefore created after the loss.
    #[must_use]
    pub fn has_placement_from(&self, mut voters: impl Iterator<Item = NodeId>) -> bool {
        !self.lacks_placement()
            && voters.all(|node| node == self.me || self.placement_senders.contains(&node))
    }

    /// Records that the shard `first` and all later ones were created after this node lost its
    /// promises.
    pub fn set_horizon(&mut self, first: ShardId) {
        self.horizon = Some(first);
    }

    /// Whether this node may have lost promises for the shard, and has not received them again.
    #[must_use]
    pub fn may_lack_promises(&self, shard: ShardId) -> bool {
        let is_younger = self.horizon.is_some_and(|first| shard >= first);
        self.older.is_some() && !is_younger && !self.recovered.contains(&shard)
    }

    /// Whether `node` has answered that it, too, may have lost promises for the shard.
    #[must_use]
    pub fn is_unsure(&self, node: NodeId, shard: ShardId) -> bool {
        let answer = self.answers.get(&node);
        let told = answer.and_then(|answer| answer.told.get(&shard));
        told.is_some_and(|told| told.unsure)
    }

    /// The replicas of a shard whose promises this node needs. If this node is only about to become
    /// a voter, it skips other restored nodes that are about to become voters too: they would wait
    /// for each other forever. If such a node has already become a voter, the old voters name it.
    #[must_use]
    pub fn sources(&self, shard: &Shard) -> Vec<NodeId> {
        let is_new = |node: NodeId| !shard.voters.contains(&node);
        let is_needless = |node| is_new(self.me) && is_new(node) && self.is_unsure(node, shard.id);
        let replicas = shard.replicas.iter().copied();
        replicas.filter(|node| !is_needless(*node)).collect()
    }

    /// The nodes among `others` whose answers this node needs before it trusts its list of voters;
    /// empty if it need not wait. An old folder can name this node as the only voter of a shard
    /// that has other voters now.
    ///
    /// With an old folder, the node waits until another node has sent the placement. Otherwise it
    /// waits for a few answers, for at most [`limits::ASK_ALL_FOR`] after its start.
    #[must_use]
    pub fn waits_for_others(
        &self,
        shard: ShardId,
        others: &[NodeId],
        now: Duration,
    ) -> Vec<NodeId> {
        if self.may_lack_promises(shard) {
            return match self.lacks_placement() {
                true => others.to_vec(),
                false => Vec::new(),
            };
        }
        if now >= self.begun + limits::ASK_ALL_FOR {
            return Vec::new();
        }
        let silent = |node: &&NodeId| !self.answers.contains_key(node);
        let asked = others.iter().take(limits::ASK_PEERS);
        asked.filter(silent).copied().collect()
    }

    /// Records that this node has recovered the promises that it may have lost for the shard.
    pub fn record_recovery(&mut self, shard: ShardId) {
        self.recovered.insert(shard);
    }

    /// Processes another node's answer, and returns what it reveals, if anything. `here` returns
    /// this node's mark for a shard, and must read it after the answer has arrived.
    pub fn handle_answer(
        &mut self,
        from: NodeId,
        now: Duration,
        known: &PeerState,
        here: impl Fn(ShardId) -> Option<Mark>,
    ) -> Option<Finding> {
        let told = known.promises.iter().map(|promise| {
            let told = PeerPromise {
                promise: Promise {
                    term: promise.term,
                    last: LastEntry {
                        term: promise.last_term,
                        index: promise.last_index,
                    },
                },
                voters: promise.voters.iter().copied().map(NodeId).collect(),
                unsure: promise.unsure,
            };
            (ShardId(promise.shard), told)
        });
        let told = told.collect();
        let first = self
            .answers
            .insert(from, Answer { at: now, told })
            .is_none();
        if known.start <= self.before || known.start == self.start {
            self.aware_of_start.insert(from);
        } else {
            if known.start > self.start && self.aware_of_start.contains(&from) {
                return Some(Finding::Replaced { by: from });
            }
            // The clock went back, but the number must still rise.
            self.before = known.start;
            self.start = self.start.max(known.start.saturating_add(1));
            return Some(Finding::Older(Older::Start { by: from }));
        }
        // Check the marks only in the first answer: later ones include what this node has reported
        // since it started.
        let marks = known.marks.iter().filter(|_| first);
        for mark in marks {
            let shard = ShardId(mark.shard);
            let known = Mark {
                term: mark.term,
                index: mark.index,
            };
            // An unreadable promise proves nothing here. The replica that needs it will fail.
            let Some(here) = here(shard) else { continue };
            if known > here {
                let by = from;
                let why = Older::Mark {
                    by,
                    shard,
                    known,
                    here,
                };
                return Some(Finding::Older(why));
            }
        }
        None
    }

    /// The voters whose answers the replica of a shard still needs; empty if the replica may start.
    /// At first it needs all voters, and after [`limits::ASK_ALL_FOR`] only enough for a majority
    /// together with this node.
    #[must_use]
    pub fn waits_for(&self, shard: ShardId, voters: &[NodeId], now: Duration) -> Vec<NodeId> {
        if self.recovered.contains(&shard) {
            return Vec::new();
        }
        let others: Vec<NodeId> = voters.iter().copied().filter(|n| *n != self.me).collect();
        if self.may_lack_promises(shard) {
            return match self.collect_promises(shard, voters) {
                Ok(_) if others.is_empty() => Vec::new(),
                Ok(_) => others,
                Err(missing) => missing,
            };
        }
        let missing: Vec<NodeId> = others
            .iter()
            .copied()
            .filter(|node| !self.answers.contains_key(node))
            .collect();
        let all = others.len() + 1;
        if all - missing.len() > all / 2 && now >= self.begun + limits::ASK_ALL_FOR {
            return Vec::new();
        }
        missing
    }

    /// The current promises of all other voters, including voters that are known only from the
    /// answers.
    ///
    /// # Errors
    /// Lists the voters that have not answered yet, or that may have lost promises themselves.
    pub fn collect_promises(
        &self,
        shard: ShardId,
        voters: &[NodeId],
    ) -> Result<Vec<Promise>, Vec<NodeId>> {
        let since = self.older.map_or(self.begun, |(_, since)| since);
        let since = since + limits::ASK_ANEW_AFTER;
        let mut todo: Vec<NodeId> = voters.to_vec();
        let mut seen = BTreeSet::from([self.me]);
        let (mut promises, mut missing) = (Vec::new(), Vec::new());
        while let Some(node) = todo.pop() {
            if !seen.insert(node) {
                continue;
            }
            let answer = self.answers.get(&node).filter(|answer| answer.at >= since);
            match answer.and_then(|answer| answer.told.get(&shard)) {
                Some(told) if !told.unsure => {
                    promises.push(told.promise);
                    todo.extend(&told.voters);
                }
                _ => missing.push(node),
            }
        }
        match missing.is_empty() {
            true => Ok(promises),
            false => {
                missing.sort_unstable();
                Err(missing)
            }
        }
    }
}

#[cfg(test)]
mod tests;
