//! Repairs the store of a stopped node. It copies all intact data into a new store and
//! keeps the old store under another name. After its next start, the node fetches the
//! missing data from other nodes, and votes on the damaged shards only when it has caught
//! up.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use bytes::Bytes;
use folkmoot_consensus::{Stored, replace_lost_vote};
use folkmoot_replication::placement::Placement;
use folkmoot_replication::state_ranges;
use folkmoot_storage::{
    Batch, Journal, Read, RocksOptions, RocksStore, Store, StoreError, Table, keys, scan_pages,
};
use folkmoot_wire::proto::MetaState;
use folkmoot_wire::{NodeId, ShardId};

use crate::data_folder::{Folder, Identity};
use crate::inspect::{Found, slots_here};

/// Records per read.
const PAGE: usize = 1_024;
/// A batch is written when it has this many bytes.
const BATCH: usize = 1024 * 1024;

const META_SHARD: &str = "the meta shard: the cluster's list of nodes, regions and shards";

/// Describes the data that the repair would lose, because no other node has a replica.
#[must_use]
pub fn losses(found: &[Found]) -> Vec<String> {
    let lost = found.iter().filter(|found| found.wrong > 0 && found.alone);
    lost.map(|found| match found.shard {
        0 => META_SHARD.to_owned(),
        shard => format!(
            "shard {shard} of region {}, with {} readable groups: this node is its only voter",
            found.region, found.groups
        ),
    })
    .collect()
}

/// Describes the data that is lost with the journal, because no other node has a replica.
#[must_use]
pub fn losses_of_journal(found: &[Found]) -> Vec<String> {
    let alone = found.iter().filter(|found| found.alone);
    let shards: Vec<String> = alone.map(|found| found.shard.to_string()).collect();
    if shards.is_empty() {
        return Vec::new();
    }
    vec![format!(
        "the changes of shard {} in the last seconds, unless the node stopped cleanly: this node is the only voter",
        shards.join(", ")
    )]
}

/// Describes the data that would be lost by replacing a store that does not open with an empty one.
/// It relies only on the files beside the store.
#[must_use]
pub fn losses_of_all(identity: &Identity, first: Option<&MetaState>) -> Vec<String> {
    let mut losses = Vec::new();
    if identity.founder {
        losses.push(META_SHARD.to_owned());
    }
    let regions = first.map_or(&[][..], |meta| &meta.regions);
    let region = regions.iter().find(|region| region.name == identity.region);
    if region.is_none_or(|region| region.voters < 2) {
        losses.push(format!(
            "all shards of region {} of which this node is the only voter",
            identity.region
        ));
    }
    losses
}

/// The paths of a repair.
pub struct Places {
    /// The store that the node uses.
    pub store: PathBuf,
    /// The new store, until it is complete.
    new: PathBuf,
    /// The old store after the repair.
    pub aside: PathBuf,
}

impl Places {
    /// Chooses the paths in a data folder. Removes the incomplete store of an interrupted
    /// repair.
    ///
    /// # Errors
    /// When it cannot remove that store.
    pub fn of(folder: &Folder) -> anyhow::Result<Self> {
        let path = folder.path();
        let mut aside = (1..).map(|n| path.join(format!("db.aside-{n}")));
        let aside = aside.find(|path| !path.exists());
        let new = path.join("db.new");
        if new.exists() {
            fs::remove_dir_all(&new).with_context(|| new.display().to_string())?;
        }
        Ok(Self {
            store: folder.store(),
            new,
            aside: aside.context("no free name for the old store")?,
        })
    }

    /// Moves the old store aside and puts the new store in its place.
    fn swap(&self) -> anyhow::Result<()> {
        let moved = |from: &Path, to: &Path| {
            fs::rename(from, to)
                .with_context(|| format!("moving {} to {}", from.display(), to.display()))
        };
        moved(&self.store, &self.aside)?;
        moved(&self.new, &self.store)?;
        if let Some(parent) = self.store.parent() {
            File::open(parent)?.sync_all()?;
        }
        Ok(())
    }
}

/// A repair that copies everything except the shards in `damaged`.
pub struct Repair<'a> {
    pub old: &'a dyn Store,
    /// The journal of the old store, if it has one that opens.
    pub journal: Option<&'a Journal>,
    /// Whether the journal fails to open. All replicas then keep their state and lose their Raft
    /// logs.
    pub is_journal_lost: bool,
    pub me: NodeId,
    pub placement: &'a Placement,
    pub damaged: &'a BTreeSet<ShardId>,
}

/// Start and end of a range of keys.
type KeyRange = (Bytes, Bytes);

impl Repair<'_> {
    /// Copies the intact data and swaps the two stores. Calls `each` with the number of
    /// copied records.
    ///
    /// # Errors
    /// When intact data cannot be read, or when the new store cannot be written.
    pub fn run(&self, places: &Places, each: &mut dyn FnMut(u64)) -> anyhow::Result<()> {
        let new = RocksStore::open(&places.new, &RocksOptions::default())?;
        let mut copied = 0;
        // The node computes the derived tables again from the others.
        for table in Table::ALL.into_iter().filter(|t| !t.is_derived()) {
            for range in self.intact(table) {
                copy(self.old, &new, table, range, &mut copied, each)?;
            }
        }
        if let Some(journal) = self.journal {
            for range in self.intact(Table::Raft) {
                copy(journal, &new, Table::Raft, range, &mut copied, each)?;
            }
        }
        release(&new)?;
        let (marker, is_first) = self.mark_as_old(&new)?;
        let mut batch = Batch::new();
        batch.delete(Table::Node, keys::node::INDEXED);
        for shard in self.placement.all_shards() {
            let mine = shard.voters.contains(&self.me);
            if mine && !self.damaged.contains(&shard.id) && is_first && !self.is_journal_lost {
                let key = keys::node::remembered(shard.id);
                batch.put(Table::Node, key, marker.clone());
            }
            let (journal, state) = (&new, &new);
            replace_lost_vote(shard.id, self.me, Stored { journal, state }, &mut batch)?;
        }
        new.write(batch)?;
        // Opening a journal moves the Raft logs from their table into it.
        new.open_journal()?.close()?;
        new.close()?;
        places.swap()
    }

    /// Marks the new store as older than the data that this node had, so that the node asks the
    /// other voters before it votes on damaged shards. Returns the marker, and whether the old
    /// store had no marker. If it had one, the intact shards may still need to ask too.
    fn mark_as_old(&self, new: &dyn Store) -> Result<(Bytes, bool), StoreError> {
        let read = |key: &[u8]| -> Result<u64, StoreError> {
            let value = new.get(Table::Node, key)?;
            let number = value.and_then(|bytes| <[u8; 8]>::try_from(&bytes[..]).ok());
            Ok(number.map_or(0, u64::from_be_bytes))
        };
        let before = read(keys::node::OLDER)?;
        let number = (read(keys::node::INCARNATION)? + 1).max(before + 1);
        Ok((write_marker(new, number)?, before == 0))
    }

    /// The key ranges of a table that the repair copies.
    fn intact(&self, table: Table) -> Vec<KeyRange> {
        let (mut ranges, mut from) = (Vec::new(), Bytes::new());
        for (hole, end) in self.holes(table) {
            ranges.push((std::mem::replace(&mut from, end), hole));
        }
        ranges.push((from, Bytes::from_static(keys::TABLE_END)));
        ranges
    }

    /// The key ranges of a table that the repair leaves out, in order.
    fn holes(&self, table: Table) -> Vec<KeyRange> {
        let mut holes = Vec::new();
        if table == Table::Node {
            holes.extend(keys::node::indexes());
        }
        for id in self.damaged {
            let Some(shard) = self.placement.shard(*id) else {
                continue;
            };
            let mut directory = self.placement.state().directory.clone();
            directory.retain(|range| range.shard == id.0);
            let state: &dyn Read = self.old;
            let journal = self.journal.map_or(state, |journal| journal);
            let slots = slots_here(shard, Stored { journal, state });
            let state = state_ranges(shard, slots, &directory).into_iter();
            holes.extend(
                state
                    .filter(|(of, _, _)| *of == table)
                    .map(|(_, from, to)| (from, to)),
            );
            match table {
                Table::Raft => holes.push(keys::raft::shard_range(*id)),
                Table::Node => {
                    let (first, last) = slots;
                    holes.push(keys::node::copies_of(shard.region, first, last));
                    let one = |key: Bytes| (key.clone(), keys::successor(&key));
                    holes.push(one(keys::node::follow(*id)));
                    holes.push(one(keys::node::replica(*id)));
                    holes.push(one(keys::node::remembered(*id)));
                }
                _ => {}
            }
        }
        holes.sort();
        holes
    }
}

/// Sets a store's incarnation to `number`, and marks the store as older than that incarnation.
/// Returns the encoded marker.
fn write_marker(store: &dyn Store, number: u64) -> Result<Bytes, StoreError> {
    let marker = Bytes::copy_from_slice(&number.to_be_bytes());
    let mut batch = Batch::new();
    for name in [keys::node::OLDER, keys::node::INCARNATION] {
        batch.put(Table::Node, Bytes::from_static(name), marker.clone());
    }
    store.write(batch)?;
    Ok(marker)
}

fn copy(
    old: &dyn Read,
    new: &dyn Store,
    table: Table,
    range: KeyRange,
    copied: &mut u64,
    each: &mut dyn FnMut(u64),
) -> anyhow::Result<()> {
    let mut batch = Batch::new();
    for page in scan_pages(old, table, range, PAGE) {
        let page = match page {
            Ok(page) => page,
            Err(error) if table == Table::Node => {
                eprintln!(
                    "a record of this node's own state is damaged: leaving out the rest of this state ({error})"
                );
                break;
            }
            Err(error) => bail!(
                "cannot read table {table} outside of the damaged shards ({error}). The repair changed nothing"
            ),
        };

        *copied += page.len() as u64;
        for (key, value) in page {
            batch.put(table, key, value);
        }
        if batch.len_bytes() >= BATCH {
            new.write(std::mem::take(&mut batch))?;
        }
        each(*copied);
    }
    if !batch.is_empty() {
        new.write(batch)?;
    }
    Ok(())
}

/// Lets a node vote although its data folder is older than the data that it had. Returns
/// whether the folder was older.
///
/// # Errors
/// When the store fails.
pub fn trust(store: &dyn Store, placement: &Placement) -> Result<bool, StoreError> {
    let Some(older) = store.get(Table::Node, keys::node::OLDER)? else {
        return Ok(false);
    };
    let mut batch = Batch::new();
    for shard in placement.all_shards() {
        batch.put(Table::Node, keys::node::remembered(shard.id), older.clone());
    }
    store.write(batch)?;
    store.sync()?;
    Ok(true)
}

/// Lets a node start again after it stopped because another process took over its node id. Returns
/// whether it had stopped for that reason.
///
/// # Errors
/// When the store fails.
pub fn release(store: &dyn Store) -> Result<bool, StoreError> {
    let name = Bytes::from_static(keys::node::REPLACED);
    let replaced = store.get(Table::Node, &name)?.is_some();
    let mut batch = Batch::new();
    batch.delete(Table::Node, name);
    store.write(batch)?;
    store.sync()?;
    Ok(replaced)
}

/// Puts an empty store in place of a store that does not open.
///
/// # Errors
/// When the new store cannot be created.
pub fn replace_all(places: &Places) -> anyhow::Result<()> {
    let new = RocksStore::open(&places.new, &RocksOptions::default())?;
    write_marker(&new, 1)?;
    new.close()?;
    places.swap()
}
