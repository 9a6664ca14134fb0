//! Removes former values from the files of a database. An overwritten value stays in the
//! write-ahead log until all tables have been flushed, and in a table file until RocksDB rewrites
//! that file.

use std::collections::BTreeSet;

use bytes::Bytes;
use rocksdb::{BottommostLevelCompaction, CompactOptions, LiveFile};

use super::error::from_rocks;
use super::read::{Db, family};
use crate::{StoreError, Table, keys};

/// Writes all tables to table files. RocksDB then deletes the write-ahead log.
pub(super) fn flush(db: &Db) -> Result<(), StoreError> {
    for table in Table::ALL {
        db.flush_cf(family(db, table)?)
            .map_err(|error| from_rocks("write a table to its files", &error))?;
    }
    // RocksDB's default table has a key too: see `synced`.
    db.flush()
        .map_err(|error| from_rocks("write a table to its files", &error))
}

/// Extends the ranges to the bounds of the files on the last level, so that no file is rewritten
/// for each of its keys. Returns them in order, without overlaps.
pub(super) fn by_file(
    db: &Db,
    table: Table,
    ranges: &[(Bytes, Bytes)],
) -> Result<Vec<(Bytes, Bytes)>, StoreError> {
    let files = files_of(db, table)?;
    let last = files.iter().map(|file| file.level).max();
    let bounds = |file: &LiveFile| {
        let (first, last) = (file.start_key.as_ref()?, file.end_key.as_ref()?);
        Some((Bytes::copy_from_slice(first), keys::successor(last)))
    };
    let mut bounds: Vec<(Bytes, Bytes)> = files
        .iter()
        .filter(|file| Some(file.level) == last)
        .filter_map(bounds)
        .collect();
    bounds.sort_unstable();
    let mut ranges = ranges.to_vec();
    ranges.sort_unstable();
    let mut merged: Vec<(Bytes, Bytes)> = Vec::new();
    for (mut from, mut to) in ranges {
        let at = bounds.partition_point(|(_, end)| *end <= from);
        if let Some((first, end)) = bounds.get(at).filter(|(first, _)| *first < to) {
            from = from.min(first.clone());
            to = to.max(end.clone());
        }
        match merged.last_mut() {
            Some((_, end)) if from <= *end => *end = to.max(end.clone()),
            _ => merged.push((from, to)),
        }
    }
    Ok(merged)
}

/// Rewrites the files with keys in a range.
///
/// RocksDB's C interface does not return the result, so a failure is detected in two ways: the
/// error count rises if the compaction aborts, and the old files remain if it never starts.
pub(super) fn rewrite(
    db: &Db,
    table: Table,
    (from, to): &(Bytes, Bytes),
) -> Result<(), StoreError> {
    let mut options = CompactOptions::default();
    // Files on the last level may contain former values too.
    options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
    // Only files that begin inside the range must disappear. A file that spans the range may have
    // no key in it, and may then remain.
    let begins_inside = |file: &LiveFile| {
        let first = file.start_key.as_deref();
        first.is_some_and(|first| &from[..] <= first && first < &to[..])
    };
    let former = files_of(db, table)?.into_iter().filter(begins_inside);
    let former: BTreeSet<String> = former.map(|file| file.name).collect();
    let errors = background_errors(db)?;
    db.compact_range_cf_opt(family(db, table)?, Some(from), Some(to), &options);
    let files = files_of(db, table)?;
    if background_errors(db)? != errors || files.iter().any(|file| former.contains(&file.name)) {
        return Err(StoreError::Io {
            action: format!("rewrite the files of the table {}", table.name()),
            detail: format!(
                "the disk may be full or damaged, see {}",
                db.path().join("LOG").display()
            ),
        });
    }
    Ok(())
}

fn files_of(db: &Db, table: Table) -> Result<Vec<LiveFile>, StoreError> {
    let mut files = db
        .live_files()
        .map_err(|error| from_rocks("list the files of the store", &error))?;
    files.retain(|file| file.column_family_name == table.name());
    Ok(files)
}

/// How many flushes and compactions have failed, in all tables.
fn background_errors(db: &Db) -> Result<Option<u64>, StoreError> {
    db.property_int_value("rocksdb.background-errors")
        .map_err(|error| from_rocks("count the errors of the store", &error))
}
