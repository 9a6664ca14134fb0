//! Finds the entries of a shard that a consumer of events does not have yet.
//!
//! A position is a batch of the shard's Raft log. The header of an entry does not name its batch,
//! but its epoch and its HLC show whether the entry came later: a shard has one leader in a term,
//! and the stamps of a leader rise. The HLC of an entry can be greater than the stamp of its batch,
//! so a consumer may get a few entries again, but it misses none.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::{Direction, Read, StoreError, Table, keys, log, value};
use folkmoot_wire::proto::{EntryHeader, Epoch, EventPosition, Head, KeptPosition, StoredHome};
use folkmoot_wire::{GroupId, ShardId, hooks};

/// The position of a batch in a shard's Raft log. Later batches compare as greater.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// Index in the Raft log. A shard that was split off continues the numbers.
    pub index: u64,
    pub generation: u32,
    pub term: u64,
    /// The timestamp of the batch.
    pub hlc: Hlc,
}

impl From<&EventPosition> for Position {
    fn from(stored: &EventPosition) -> Self {
        let epoch = stored.epoch.unwrap_or_default();
        Self {
            index: stored.index,
            generation: epoch.generation,
            term: epoch.term,
            hlc: Hlc::from_u64(stored.hlc),
        }
    }
}

impl From<Position> for EventPosition {
    fn from(at: Position) -> Self {
        Self {
            index: at.index,
            epoch: Some(Epoch {
                generation: at.generation,
                term: at.term,
            }),
            hlc: at.hlc.as_u64(),
        }
    }
}

/// Where a consumer starts in a shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Start {
    /// The consumer has everything up to this position.
    After(Position),
    /// The consumer needs the entries from this time on, in milliseconds since 1970.
    Since(u64),
}

/// Returns the number and the stored position of each consumer of a shard.
///
/// # Errors
/// When the store fails or a record does not decode.
pub fn kept_positions(read: &dyn Read, shard: ShardId) -> Result<Vec<(u32, Position)>, StoreError> {
    let (from, to) = keys::outbox::positions(shard);
    let pairs = read.scan(Table::Outbox, &from, &to, usize::MAX, Direction::Forward)?;
    let position = |(_, bytes)| {
        let kept: KeptPosition = value::decode_value(bytes)?;
        let at = kept.position.unwrap_or_default();
        Ok((kept.consumer, Position::from(&at)))
    };
    pairs.into_iter().map(position).collect()
}

/// Returns the first entry of a group that a consumer may lack. If deleted entries at the start of
/// the log may have been new to the consumer, returns the last deleted one. `read` is the store as
/// the shard sees it, and `home` is the shard's record of the group, if the group has moved.
///
/// # Errors
/// When the store fails or an entry does not decode.
pub fn first_missing(
    read: &dyn Read,
    group: &GroupId,
    head: &Head,
    home: Option<&StoredHome>,
    start: Start,
) -> Result<Option<u64>, StoreError> {
    let at = match start {
        Start::Since(ms) => {
            return first_of(read, group, head, |entry| {
                Hlc::from_u64(entry.hlc).millis() >= ms
            });
        }
        Start::After(at) if head.version <= at.index => return Ok(None),
        Start::After(at) => at,
    };
    let home = home.copied().unwrap_or_default();
    let found = first_of(read, group, head, |entry| {
        let epoch = entry.epoch.unwrap_or_default();
        // `lift` is the offset that this shard adds to the generations of a moved group. Once it is
        // subtracted, entries from an earlier home have a lower generation than the shard.
        let generation = epoch.generation.saturating_sub(home.lift);
        let entry = (generation, epoch.term, Hlc::from_u64(entry.hlc));
        entry > (at.generation, at.term, at.hlc)
    })?;
    let owed = home.events_from > 0 && home.version > at.index;
    let owed = owed.then_some(home.events_from);
    Ok(found.into_iter().chain(owed).min())
}

/// Finds the first entry of the log for which `is_new` is true. It must be true for all later
/// entries too.
fn first_of(
    read: &dyn Read,
    group: &GroupId,
    head: &Head,
    is_new: impl Fn(&EntryHeader) -> bool,
) -> Result<Option<u64>, StoreError> {
    let deleted = head.seq_before_stored();
    let is_new = |seq: u64| {
        let entry = log::read_entry(read, group, seq)?;
        // A damaged entry counts as new: repeating entries is better than losing them.
        let header = entry.and_then(|entry| entry.decode_header().ok());
        Ok::<_, StoreError>(header.is_none_or(|header| is_new(&header)))
    };
    if head.seq <= deleted || !is_new(head.seq)? {
        return Ok(None);
    }
    // Usually only the last entries are new, so the search begins there.
    let (mut old, mut new, mut step) = (deleted, head.seq, 1);
    while new - deleted > step {
        if !is_new(new - step)? {
            old = new - step;
            break;
        }
        new -= step;
        step *= 2;
    }
    while new - old > 1 {
        let middle = old + (new - old) / 2;
        match is_new(middle)? {
            true => new = middle,
            false => old = middle,
        }
    }
    Ok(Some(match deleted > 0 && new == deleted + 1 {
        true => deleted,
        false => new,
    }))
}

/// Returns the record of a moved group with the `events_from` that applies to this consumer.
#[must_use]
pub fn home_for(consumer: u32, mut home: StoredHome) -> StoredHome {
    if hooks::is_delayed(consumer) && home.delayed_events_from > 0 {
        home.events_from = home.delayed_events_from;
    }
    home
}

/// Returns the first entry of a group that some consumer may lack, or 0 if none lacks any. The
/// group's next home continues from that entry. `delayed` selects either the consumers that run
/// behind the log on purpose, or the others.
///
/// # Errors
/// As [`first_missing`].
pub fn owed(
    read: &dyn Read,
    shard: ShardId,
    group: &GroupId,
    head: &Head,
    home: &StoredHome,
    delayed: bool,
) -> Result<u64, StoreError> {
    let mut owed = None;
    for (consumer, at) in kept_positions(read, shard)? {
        if hooks::takes_rows(consumer) || hooks::is_delayed(consumer) != delayed {
            continue;
        }
        let home = home_for(consumer, *home);
        let missing = first_missing(read, group, head, Some(&home), Start::After(at))?;
        owed = owed.into_iter().chain(missing).min();
    }
    Ok(owed.unwrap_or(0))
}

#[cfg(test)]
mod tests;
