//! Where the current value of each key is, and how much of each file is still needed.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

use bytes::Bytes;

use super::file::JournalFile;
use super::record::{self, Change, HEADER};
use crate::{Direction, Pair, StoreError, Table};

/// A file is freed early if at most 1 / `LIVE_PART` of its bytes are live, because copying so few
/// costs little.
const LIVE_PART: u64 = 8;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Location {
    position: u64,
    length: u32,
    checksum: u32,
}

/// A value that can be read without a lock, even after its file was deleted.
pub(super) struct Located {
    pub(super) key: Bytes,
    file: Arc<JournalFile>,
    location: Location,
}

impl Located {
    pub(super) fn read(&self) -> Result<Bytes, StoreError> {
        let Location {
            position,
            length,
            checksum,
        } = self.location;
        let value = self.file.read(position, length as usize)?;
        if crc32fast::hash(&value) != checksum {
            return Err(self.file.damaged(position, "has a damaged value"));
        }
        Ok(value.into())
    }

    pub(super) fn into_pair(self) -> Result<Pair, StoreError> {
        let value = self.read()?;
        Ok((self.key, value))
    }

    pub(super) fn length(&self) -> usize {
        self.location.length as usize
    }
}

#[derive(Clone)]
struct FileUse {
    file: Arc<JournalFile>,
    /// The bytes of the current values in this file, with their keys.
    live: u64,
}

/// The in-memory index of the journal: the location of each key's current value. It needs about 100
/// bytes of memory for each key.
#[derive(Clone, Default)]
pub(super) struct Index {
    tables: BTreeMap<Table, BTreeMap<Box<[u8]>, Location>>,
    /// The files of the journal, in the order of their positions.
    files: Vec<FileUse>,
    /// The position after the last record.
    end: u64,
}

/// The index in `files` of the file that contains `position`. An empty value can be at the very end
/// of its file, but no value is at the very start.
fn file_of(files: &[FileUse], position: u64) -> usize {
    files.partition_point(|used| used.file.start < position) - 1
}

impl Index {
    pub(super) fn end(&self) -> u64 {
        self.end
    }

    /// The size of all files.
    pub(super) fn bytes(&self) -> u64 {
        let oldest = self.files.first();
        oldest.map_or(0, |oldest| self.end - oldest.file.start)
    }

    /// The file that contains `position`, unless it was freed, and all later files.
    pub(super) fn files_from(&self, position: u64) -> Vec<Arc<JournalFile>> {
        let next = self
            .files
            .partition_point(|used| used.file.start <= position);
        let files = &self.files[next.saturating_sub(1)..];
        files.iter().map(|used| Arc::clone(&used.file)).collect()
    }

    /// Adds the next file, without its records.
    pub(super) fn add_file(&mut self, file: Arc<JournalFile>) {
        self.end = file.start;
        self.files.push(FileUse { file, live: 0 });
    }

    /// Indexes the next record of the newest file. Returns `None` if its body is malformed.
    pub(super) fn add_record(&mut self, mut body: &[u8]) -> Option<()> {
        self.end += (HEADER + body.len()) as u64;
        let files = &mut self.files;
        while !body.is_empty() {
            let (table, key, change) = record::take_change(&mut body)?;
            let keys = self.tables.entry(table).or_default();
            let mut release = |key: &[u8], old: Location| {
                let number = file_of(files, old.position);
                files[number].live -= record::put_bytes(table, key, old.length);
            };
            match change {
                Change::Put { value } => {
                    let location = Location {
                        position: self.end - (body.len() + value.len()) as u64,
                        length: u32::try_from(value.len()).ok()?,
                        checksum: crc32fast::hash(value),
                    };
                    if let Some(old) = keys.insert(key.into(), location) {
                        release(key, old);
                    }
                    files.last_mut()?.live += record::put_bytes(table, key, location.length);
                }
                Change::Delete => {
                    if let Some(old) = keys.remove(key) {
                        release(key, old);
                    }
                }
                Change::DeleteRange { to } => {
                    let range = Box::<[u8]>::from(key)..Box::from(to);
                    for (key, old) in keys.extract_if(range, |_, _| true) {
                        release(&key, old);
                    }
                }
            }
        }
        Some(())
    }

    fn locate(&self, key: &[u8], location: Location) -> Located {
        Located {
            key: Bytes::copy_from_slice(key),
            file: Arc::clone(&self.files[file_of(&self.files, location.position)].file),
            location,
        }
    }

    pub(super) fn get(&self, table: Table, key: &[u8]) -> Option<Located> {
        Some(self.locate(key, *self.tables.get(&table)?.get(key)?))
    }

    /// Whether this is still the value of its key.
    pub(super) fn is_current(&self, table: Table, value: &Located) -> bool {
        let keys = self.tables.get(&table);
        keys.and_then(|keys| keys.get(&value.key[..])) == Some(&value.location)
    }

    pub(super) fn scan(
        &self,
        table: Table,
        (from, to): (&[u8], &[u8]),
        limit: usize,
        direction: Direction,
    ) -> Vec<Located> {
        let Some(keys) = self.tables.get(&table).filter(|_| from < to) else {
            return Vec::new();
        };
        let range = keys.range::<[u8], _>((Bound::Included(from), Bound::Excluded(to)));
        let range = range.map(|(key, location)| self.locate(key, *location));
        match direction {
            Direction::Forward => range.take(limit).collect(),
            Direction::Backward => range.rev().take(limit).collect(),
        }
    }

    /// Scans up to `limit` keys from `from` on. Returns those of their values that are in the
    /// oldest file, and the key at which to continue (`None`: the scan is complete).
    pub(super) fn in_oldest_file(
        &self,
        table: Table,
        from: &[u8],
        limit: usize,
    ) -> (Vec<Located>, Option<Box<[u8]>>) {
        let (Some(keys), [oldest, next, ..]) = (self.tables.get(&table), &self.files[..]) else {
            return (Vec::new(), None);
        };
        if oldest.live == 0 {
            return (Vec::new(), None);
        }
        let mut range = keys.range::<[u8], _>((Bound::Included(from), Bound::Unbounded));
        let found = range.by_ref().take(limit);
        let found = found.filter(|(_, location)| location.position <= next.file.start);
        let found = found.map(|(key, location)| self.locate(key, *location));
        (found.collect(), range.next().map(|(key, _)| key.clone()))
    }

    /// The start of the second file, if there is one.
    pub(super) fn second_file(&self) -> Option<u64> {
        self.files.get(1).map(|used| used.file.start)
    }

    /// Whether to free the oldest file: little of it is live, or it keeps too many dead values of
    /// later files on the disk. `slack`: the bytes that the journal may have beyond twice its live
    /// values.
    pub(super) fn is_oldest_due(&self, slack: u64) -> bool {
        let [oldest, next, ..] = &self.files[..] else {
            return false;
        };
        let live: u64 = self.files.iter().map(|used| used.live).sum();
        oldest.live * LIVE_PART <= next.file.start - oldest.file.start
            || self.bytes() > 2 * live + slack
    }

    /// Forgets the oldest file, unless it is the only one or still has live values.
    pub(super) fn remove_oldest(&mut self) -> Option<Arc<JournalFile>> {
        let is_dead = matches!(&self.files[..], [oldest, _, ..] if oldest.live == 0);
        is_dead.then(|| self.files.remove(0).file)
    }
}
