//! Reads a group's log from the data folder of a stopped node.

use std::path::Path;

use anyhow::{Context, bail};
use folkmoot_storage::{Read, RocksStore, log};
use folkmoot_wire::{GroupId, limits};

use crate::data_folder::Folder;
use crate::entry_line::EntryLine;

/// Opens the store in the data folder of a stopped node, read-only.
///
/// # Errors
/// When the folder has no store, or when the node is running.
pub fn open_offline(data: &Path) -> anyhow::Result<RocksStore> {
    let folder = Folder::new(data);
    if !folder.exists()? {
        bail!("{} is not the data folder of a node", data.display());
    }
    folder.check_access()?;
    RocksStore::open_read_only(folder.store()).with_context(|| data.display().to_string())
}

/// Passes the entries of a group's log after `after` to `each`. Returns the seq after which this
/// replica of the log begins; 0 if the replica is complete.
///
/// # Errors
/// When the store has no replica of the log, or when `each` fails.
pub fn read_offline(
    store: &dyn Read,
    group: &GroupId,
    mut after: u64,
    each: &mut dyn FnMut(EntryLine) -> anyhow::Result<()>,
) -> anyhow::Result<u64> {
    let copies = log::copies_of(store, group)?.into_iter();
    // Take the longest replica, because one that remains from before a move is shorter.
    let (place, head) = copies
        .max_by_key(|(_, head)| head.seq)
        .with_context(|| format!("this folder has no copy of the group {group}"))?;
    let keyspace = place.keyspace(store);
    while after < head.seq {
        let page = log::read_entries(
            &keyspace,
            group,
            after,
            head.seq + 1,
            limits::PAGE_ENTRIES as usize,
            limits::PAGE_BYTES,
        )?;
        let Some((last, _)) = page.last() else {
            bail!(
                "damaged log: entries after {after} are missing, but the last entry of {group} should be {}. Run `folkmoot node verify`",
                head.seq
            );
        };
        after = *last;
        for (_, entry) in page {
            let line = EntryLine::of(&entry)
                .context("damaged log: an entry has no valid header. Run `folkmoot node verify`")?;
            each(line)?;
        }
    }
    Ok(head.seq_before_first())
}
