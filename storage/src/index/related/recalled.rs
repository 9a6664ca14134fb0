//! Removes the text of recalled messages. The write that adds a recall to a log also erases the
//! message and its edits, so no replica of the log keeps them, whichever node it is on.
//!
//! The deduplication record of an entry has a hash without a salt, from which somebody could guess
//! a short text. The hash is overwritten with zeros, which match every repetition of the message.

use std::collections::HashMap;
use std::ops::Range;

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::{Kind, SealedEntry, StoredDedup};
use folkmoot_wire::row::RowKey;

use super::{RelatedEntries, latest_change};
use crate::index::deleted;
use crate::index::outline::{Outline, entry_of};
use crate::{Batch, Direction, Op, Place, Read, StoreError, Table, keys, log, value};

/// Length of the hash in a deduplication record.
const HASH_LEN: usize = 16;

/// Erases the text of the entry with this key, and stores a note in table Node that the files of
/// the store may still have that text. The note is made even for an entry that arrives without
/// text, because a version from before the recall may have been stored here.
pub(super) fn erase(after: &mut After, key: &Bytes, out: &mut Batch) -> Result<(), StoreError> {
    let Some(stored) = after.get(Table::Log, key)? else {
        return Ok(());
    };
    // An unreadable entry is skipped: reads of the entry itself report the error.
    let Ok(sealed) = value::decode_value::<SealedEntry>(stored) else {
        return Ok(());
    };
    out.put(Table::Node, keys::node::erased(key), Bytes::new());
    if sealed.is_erased() {
        return Ok(());
    }
    let erased = value::encode_value(&sealed.erased());
    out.put(Table::Log, key.clone(), erased.clone());
    let last = (usize::MAX, Some(erased));
    after.changed.insert((Table::Log, key.clone()), last);
    let Some(record) = dedup_key(key, &sealed) else {
        return Ok(());
    };
    if let Some(stored) = after.get(Table::Dedup, &record)? {
        let dedup: StoredDedup = value::decode_value(stored)?;
        let without = StoredDedup {
            content_hash: Bytes::from_static(&[0; HASH_LEN]),
            ..dedup
        };
        out.put(Table::Dedup, record, value::encode_value(&without));
    }
    Ok(())
}

/// Takes the nick out of an erased entry.
pub(super) fn blank(after: &After, key: &Bytes, out: &mut Batch) -> Result<(), StoreError> {
    let stored = after.get(Table::Log, key)?;
    let sealed = stored.and_then(|stored| value::decode_value::<SealedEntry>(stored).ok());
    let Some(sealed) = sealed.filter(|sealed| !sealed.is_blank()) else {
        return Ok(());
    };
    out.put(
        Table::Log,
        key.clone(),
        value::encode_value(&sealed.blanked()),
    );
    note_again(after, key, out)
}

/// Takes the nick out of an entry, and keeps its text. Like [`erase`], it notes that the files of
/// the store may still have the former entry.
pub(super) fn anonymize(after: &mut After, key: &Bytes, out: &mut Batch) -> Result<(), StoreError> {
    let stored = after.get(Table::Log, key)?;
    let sealed = stored.and_then(|stored| value::decode_value::<SealedEntry>(stored).ok());
    let Some(sealed) = sealed.filter(|sealed| !sealed.is_blank() && !sealed.is_anonymous()) else {
        return Ok(());
    };
    let anonymous = value::encode_value(&sealed.anonymized());
    out.put(Table::Log, key.clone(), anonymous.clone());
    out.put(Table::Node, keys::node::erased(key), Bytes::new());
    let last = (usize::MAX, Some(anonymous));
    after.changed.insert((Table::Log, key.clone()), last);
    note_again(after, key, out)
}

/// If table Node already has a note that this entry was erased, adds a second note, in the form for
/// deleted entries. A running purge of the store's files may be about to delete the first note.
fn note_again(after: &After, key: &Bytes, out: &mut Batch) -> Result<(), StoreError> {
    let (table, key) = (Table::Log, key.clone());
    match after.read.get(Table::Node, &keys::node::erased(&key))? {
        Some(_) => deleted::note(after.read, &Op::Delete { table, key }, out),
        None => Ok(()),
    }
}

/// The key of the deduplication record of the entry with this key.
pub(super) fn dedup_key(key: &[u8], sealed: &SealedEntry) -> Option<Bytes> {
    let (place, _) = entry_of(key)?;
    let header = sealed.decode_header().ok()?;
    let device = header.device.to_be_bytes();
    let user = keys::dedup::user_of(&header.sender).ok()?;
    let parts = [place, &header.client_msg_id, user.as_bytes(), &device];
    Some(Bytes::from(parts.concat()))
}

/// A view of the store as it will be after a batch. The batch is indexed by key, because a message
/// can have thousands of edits, and looking up each must not scan the batch.
pub(super) struct After<'a> {
    read: &'a dyn Read,
    /// The last change of each key, with its position in the batch. `None`: deleted.
    changed: HashMap<(Table, Bytes), (usize, Option<Bytes>)>,
    /// The deleted ranges of each table, with their positions.
    cleared: HashMap<Table, Vec<(usize, Range<Bytes>)>>,
}

impl<'a> After<'a> {
    pub(super) fn new(read: &'a dyn Read, batch: &Batch) -> Self {
        let mut after = Self {
            read,
            changed: HashMap::new(),
            cleared: HashMap::new(),
        };
        for (position, op) in batch.iter().cloned().enumerate() {
            match op {
                Op::Put { table, key, value } => {
                    after.changed.insert((table, key), (position, Some(value)));
                }
                Op::Delete { table, key } => {
                    after.changed.insert((table, key), (position, None));
                }
                Op::DeleteRange { table, from, to } => {
                    let ranges = after.cleared.entry(table).or_default();
                    ranges.push((position, from..to));
                }
            }
        }
        after
    }

    pub(super) fn get(&self, table: Table, key: &Bytes) -> Result<Option<Bytes>, StoreError> {
        let changed = self.changed.get(&(table, key.clone()));
        let since = changed.map_or(0, |(position, _)| *position);
        let mut ranges = self.cleared.get(&table).into_iter().flatten();
        if ranges.any(|(position, range)| *position >= since && range.contains(key)) {
            return Ok(None);
        }
        match changed {
            Some((_, value)) => Ok(value.clone()),
            None => self.read.get(table, key),
        }
    }
}

/// Returns an entry from another node, erased if this replica has a recall for it, and without its
/// nick if the erasure of its sender has reached the group.
///
/// # Errors
/// If the store fails.
pub fn without_recalled(
    read: &dyn Read,
    place: &Place,
    seq: u64,
    sealed: &SealedEntry,
) -> Result<SealedEntry, StoreError> {
    let header = sealed.decode_header().unwrap_or_default();
    let target = match header.kind() {
        Kind::Edit => header.target,
        _ => seq,
    };
    let mut sealed = sealed.clone();
    if let Ok(sender) = UserId::from_slice(&header.sender)
        && matches!(
            header.kind(),
            Kind::Message | Kind::Action | Kind::Notice | Kind::Edit
        )
        && log::read_row(
            &place.keyspace(read),
            &place.group,
            &RowKey::Forgotten(sender),
        )?
        .is_some()
    {
        sealed = sealed.anonymized();
    }
    let at = place.key();
    if !RelatedEntries::over(read).is_recalled(&at, target)? {
        return Ok(sealed);
    }
    let recall = latest_change(read, place, target)?.unwrap_or_default();
    let recall = read.get(Table::Log, &[&at[..], &recall.to_be_bytes()].concat())?;
    Ok(match recall.as_ref().and_then(Outline::of) {
        Some(recall) if recall.header.forgets => sealed.blanked(),
        _ => sealed.erased(),
    })
}

/// The erased entries whose former text may still be in the files of the store: at most `limit`, in
/// order.
///
/// # Errors
/// If the store fails.
pub fn recalled_entries(read: &dyn Read, limit: usize) -> Result<Vec<Recalled>, StoreError> {
    let (from, to) = keys::node::all_erased();
    let noted = read.scan(Table::Node, &from, &to, limit, Direction::Forward)?;
    let recalled = |(note, _): (Bytes, Bytes)| {
        let log = note.slice(from.len()..);
        let stored = read.get(Table::Log, &log)?;
        let sealed = stored.map(value::decode_value::<SealedEntry>).transpose()?;
        let dedup = sealed.and_then(|sealed| dedup_key(&log, &sealed));
        Ok(Recalled { note, log, dedup })
    };
    noted.into_iter().map(recalled).collect()
}

/// An entry whose former text may still be in the files of the store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recalled {
    /// The key of the note about this entry, in table Node. Delete it once the text is gone from
    /// the files.
    pub note: Bytes,
    /// Key in table Log.
    pub log: Bytes,
    /// Key in table Dedup.
    pub dedup: Option<Bytes>,
}
