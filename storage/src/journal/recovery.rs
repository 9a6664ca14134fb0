//! Reads the files of a journal at startup.
//!
//! After a power failure, any unsynced part of the newest file can be missing or full of zeros, so
//! the journal ends at its first gap. A gap in the synced part looks the same, but there the disk
//! has lost acknowledged data. To tell the cases apart, each record says how far the journal was
//! synced before it, and so does the state store at each of its own syncs. Only damage to the last
//! sync can go unnoticed, if the machine fails before either of these notes has reached the disk.

use std::path::Path;
use std::sync::Arc;

use memchr::memmem;

use super::file::JournalFile;
use super::index::Index;
use super::record::{self, HEADER, Header};
use crate::StoreError;

/// Number of bytes that are read at once, unless a record is larger. The allocator would keep the
/// memory for a whole file long after the start.
pub(super) const PIECE_BYTES: usize = 256 * 1024;

/// What the files contain.
pub(super) struct Recovered {
    pub(super) index: Index,
    pub(super) newest: Arc<JournalFile>,
    /// The header of the last intact record.
    pub(super) header: Header,
    /// The intact records after the last known sync. They are all in the newest file.
    unsynced: Vec<u8>,
}

impl Recovered {
    /// Removes the torn end, and makes all records that were read durable, by writing the unsynced
    /// ones again.
    ///
    /// A sync alone is not enough. After a failed one, Linux keeps the pages readable but marks
    /// them as clean, so the next sync succeeds without writing them.
    pub(super) fn make_durable(&self, folder: &Path) -> Result<(), StoreError> {
        let end = self.index.end();
        let from = end - self.unsynced.len() as u64;
        self.newest.write(from, &self.unsynced)?;
        self.newest.truncate(folder, end)
    }
}

/// Reads a journal that is known to be synced up to `synced`. Changes no file, but with
/// `is_writable`, opens them for later writes.
pub(super) fn recover(
    folder: &Path,
    synced: u64,
    is_writable: bool,
) -> Result<Recovered, StoreError> {
    let damaged = |what: String| StoreError::Corrupt {
        detail: format!("the journal in {} {what}", folder.display()),
    };
    let starts = match folder.exists() {
        true => JournalFile::list(folder)?,
        false => Vec::new(),
    };
    let mut index = Index::default();
    let mut last = None;
    for (number, &start) in starts.iter().enumerate() {
        let file = Arc::new(JournalFile::open(folder, start, is_writable)?);
        index.add_file(Arc::clone(&file));
        let header = replay(&file, &mut index)?;
        // A file is synced before the next one begins.
        let next = starts.get(number + 1);
        if next.is_some_and(|next| *next != index.end()) {
            return Err(file.damaged(index.end(), "is not continued by the next file"));
        }
        last = Some((file, header));
    }
    let Some((newest, header)) = last else {
        return Err(damaged("is missing".into()));
    };
    if header.first < starts[0] {
        return Err(damaged(format!("lacks its file {:020}", header.first)));
    }
    if index.end() < synced {
        return Err(damaged(format!(
            "is damaged or older than the rest of the store: it is readable up to position {}, but was synced up to position {synced}",
            index.end()
        )));
    }
    let from = synced.max(header.synced).max(newest.start).min(index.end());
    Ok(Recovered {
        unsynced: newest.read(from, (index.end() - from) as usize)?,
        index,
        newest,
        header,
    })
}

/// Adds the records of a file to the index, up to the first gap. Returns the last header.
fn replay(file: &JournalFile, index: &mut Index) -> Result<Header, StoreError> {
    let (end, mut piece_bytes, mut last) = (file.end()?, PIECE_BYTES, None);
    let rest = loop {
        let from = index.end();
        let left = (end - from) as usize;
        let piece = file.read(from, left.min(piece_bytes))?;
        let mut records = &piece[..];
        while let Some((header, Some(body))) = record::decode(index.end(), records) {
            let position = index.end();
            let added = index.add_record(body);
            added.ok_or_else(|| file.damaged(position, "has a malformed record"))?;
            records = &records[HEADER + body.len()..];
            last = Some(header);
        }
        if index.end() == from {
            // Only the whole rest of the file tells a gap from a record that is larger than a piece.
            if piece.len() == left {
                break piece;
            }
            piece_bytes *= 2;
        }
    };
    let gap = index.end();
    let is_synced = |last: &Header| {
        let later = memmem::find_iter(&rest, &last.salt);
        let mut later = later.filter_map(|at| record::decode(gap + at as u64, &rest[at..]));
        later.any(|(header, _)| header.synced > gap)
    };
    // The first record is synced before the file gets its name.
    let last = last.filter(|last| !is_synced(last));
    last.ok_or_else(|| file.damaged(gap, "was synced, but has a damaged record"))
}
