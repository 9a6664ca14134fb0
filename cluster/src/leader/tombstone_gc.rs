//! Deletes tombstones, at a shard's leader: rows that only record a deletion. The leader
//! proposes their deletion once every voter has them on disk.
//!
//! While a voter is unreachable, no tombstone is deleted, however old: a time limit could
//! delete a tombstone that this voter still needs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_chat::{home_record, tombstones};
use folkmoot_consensus::Sequencer;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{Place, StoreError, find_tombstones, keys};
use folkmoot_wire::proto::{CollectRows, Command, HomePhase, Retention, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, limits};
use tokio::time::sleep_until;

use crate::read::local_reads::storage;
use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;

/// Deletes the tombstones of one shard.
pub struct TombstoneGc {
    pub voter: LocalReplica,
    pub(crate) shared: Arc<Shared>,
}

/// The progress of one walk through the tombstones of the shard.
#[derive(Default)]
struct Walk {
    /// The last row that was read; empty: the next walk starts.
    after: Bytes,
    /// The delete commands that wait until every voter has their rows. `rows` is the number of
    /// these rows, and `seen_at` the version that contains all of them.
    found: Vec<Command>,
    rows: usize,
    seen_at: u64,
    /// The Raft log's applied index and the meta shard's version when a walk last found nothing to
    /// delete. No new walk starts until either changes; the version changes with the legal holds.
    none_at: Option<(u64, u64)>,
}

impl TombstoneGc {
    /// Runs until the replica ends.
    pub async fn run(self) {
        let mut walk = Walk::default();
        loop {
            sleep_until(self.shared.view.next_beat(limits::COLLECT_EVERY)).await;
            if !self.voter.raft.status().is_leader {
                walk = Walk::default();
                self.voter.raft.wait_until_leading().await;
                continue;
            }
            let placement = self.shared.view.placement();
            let shard = placement.shard(self.voter.id);
            // Wait while the voters change, because it is then unclear whose disks count.
            let Some(shard) = shard.filter(|shard| shard.next.is_empty()) else {
                continue;
            };
            if let Err(fault) = self.round(shard, &mut walk).await {
                tracing::debug!(shard = shard.id.0, %fault, "cannot delete tombstones now: trying again");
            }
        }
    }

    async fn round(&self, shard: &Shard, walk: &mut Walk) -> Result<(), Fault> {
        let meta_version = self.shared.view.placement().state().version;
        let applied = Some((self.voter.raft.status().last_applied, meta_version));
        if walk.found.is_empty() && walk.none_at != applied {
            let is_first_page = walk.after.is_empty();
            self.find_deletable(shard, walk).map_err(storage)?;
            let has_none = is_first_page && walk.after.is_empty() && walk.found.is_empty();
            walk.none_at = applied.filter(|_| has_none);
        }
        if walk.found.is_empty() || !self.all_voters_have(shard, walk.seen_at) {
            return Ok(());
        }
        // If the deletion is not committed, the next walk finds the rows again.
        let (found, rows) = (std::mem::take(&mut walk.found), walk.rows);
        self.shared.router.propose(shard, found).await?;
        self.voter.count_tombstones(rows as u64);
        Ok(())
    }

    /// Whether all voters have the log up to this version on disk. They apply it before
    /// later entries.
    fn all_voters_have(&self, shard: &Shard, version: u64) -> bool {
        let now = self.voter.raft.membership();
        let mut others = shard.voters.iter().filter(|node| **node != self.shared.me);
        others.all(|node| now.matched.get(node).is_some_and(|at| *at >= version))
    }

    /// Whether the group is moving out of this shard.
    fn is_moving(&self, group: &GroupId) -> Result<bool, StoreError> {
        let home = home_record(&*self.shared.store, self.voter.id, group)?;
        let phase = home.map_or(HomePhase::Here, |home| home.phase());
        Ok(matches!(phase, HomePhase::Leaving | HomePhase::Fenced))
    }

    /// Reads the next tombstones, at most as many as one command may name, and adds the commands
    /// that delete them to `walk.found`. The next walk finds skipped rows again.
    fn find_deletable(&self, shard: &Shard, walk: &mut Walk) -> Result<(), StoreError> {
        let (first, to) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
        let from = match &walk.after[..] {
            [] => first,
            after => keys::successor(after),
        };
        let keys = find_tombstones(&*self.shared.store, &from, &to, limits::COLLECT_ROWS)?;
        let mut groups: BTreeMap<Place, Vec<RowKey>> = BTreeMap::new();
        let placement = self.shared.view.placement();
        let state = placement.state();
        let held: BTreeSet<_> = state
            .retention
            .iter()
            .flat_map(Retention::held_people)
            .collect();
        for key in &keys {
            let (place, row) = Place::parse_row_key(key)?;
            // Keep the rows of people under a hold: they link a person to the groups that the
            // person leaves.
            let person = match row {
                RowKey::Member(user) => Some(user),
                RowKey::Listed(_) => place.group.self_user(),
                _ => None,
            };
            if person.is_none_or(|user| !held.contains(&user)) {
                groups.entry(place).or_default().push(row);
            }
        }
        walk.rows = 0;
        for (place, rows) in groups {
            // Skip a group that is moving: its next home has copied these rows, and would keep
            // them.
            if self.is_moving(&place.group)? {
                continue;
            }
            let found = tombstones(&place.keyspace(&*self.shared.store), &place.group, &rows)?;
            if found.rows.is_empty() {
                continue;
            }
            walk.seen_at = walk.seen_at.max(found.version);
            walk.rows += found.rows.len();
            walk.found.push(Command::for_group(
                &place.group,
                command::Op::Collect(CollectRows {
                    rows: found.rows,
                    meta_version: state.version,
                    ..CollectRows::default()
                }),
            ));
        }
        let is_last = keys.len() < limits::COLLECT_ROWS;
        walk.after = keys
            .into_iter()
            .next_back()
            .filter(|_| !is_last)
            .unwrap_or_default();
        Ok(())
    }
}
