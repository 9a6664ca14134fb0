//! The recalled messages of a group, stored as runs: ranges of consecutive values of the group's
//! running message counts. Messages that expire one after the other make a single run.

use std::ops::Range;

use bytes::Bytes;
use folkmoot_wire::proto::{CountRun, Recalls};
use folkmoot_wire::{MentionHeader, limits};

use crate::{Place, Read, StoreError, Table, keys, value};

/// For each group and seq in `behind`, the runs of recalled messages that end after that seq.
pub fn recalls(read: &dyn Read, behind: &[(Place, u64)]) -> Vec<Result<Recalls, StoreError>> {
    let key = |(place, _): &(Place, u64)| keys::mentions::recalls(&place.key());
    let keys: Vec<Bytes> = behind.iter().map(key).collect();
    let records = read.get_many(Table::Mentions, &keys).into_iter();
    let later = records.zip(behind).map(|(stored, (_, seq))| {
        let mut recalls = decode(stored?)?;
        remove(&mut recalls, &(0..seq.saturating_add(1)));
        Ok(recalls)
    });
    later.collect()
}

pub(super) fn decode(stored: Option<Bytes>) -> Result<Recalls, StoreError> {
    stored.map_or(Ok(Recalls::default()), value::decode_value)
}

/// Adds a recalled message to the runs. A message from before apply version 16, which lacks
/// `hlc_in_event_id`, is skipped and so keeps counting as unread: an upgrade must not change any
/// count.
pub(super) fn add_message(recalls: &mut Recalls, message: &MentionHeader) {
    if message.hlc_in_event_id {
        add_counts(recalls, message);
    }
}

/// Adds a recalled message of any apply version.
pub(super) fn add_counts(recalls: &mut Recalls, message: &MentionHeader) {
    if message.countable {
        add(&mut recalls.messages, message.count, message.seq);
    }
    add_mention_of_all(recalls, message);
}

/// If a message mentioned everybody, adds it to the runs of such mentions that no longer count.
pub(super) fn add_mention_of_all(recalls: &mut Recalls, message: &MentionHeader) {
    if message.mentions_all {
        add(&mut recalls.at_all, message.at_all, message.seq);
    }
}

/// Adds the entry `seq`, whose running count is `count`, and merges it with adjacent runs. Drops
/// the oldest run beyond the limit.
fn add(runs: &mut Vec<CountRun>, count: u64, seq: u64) {
    let Some(before) = count.checked_sub(1) else {
        return;
    };
    let from = runs.partition_point(|run| run.last < before);
    let to = runs.partition_point(|run| run.before <= count);
    let new = CountRun {
        before,
        last: count,
        first_seq: seq,
        last_seq: seq,
    };
    let joined = runs.drain(from..to).fold(new, |a, b| CountRun {
        before: a.before.min(b.before),
        last: a.last.max(b.last),
        first_seq: a.first_seq.min(b.first_seq),
        last_seq: a.last_seq.max(b.last_seq),
    });
    runs.insert(from, joined);
    if runs.len() > limits::RECALL_RUNS {
        runs.remove(0);
    }
}

/// Removes the runs that lie entirely within these seqs. A run that is only partly deleted stays
/// whole, which is harmless because unread counts begin after the deleted entries.
pub(super) fn remove(recalls: &mut Recalls, seqs: &Range<u64>) {
    for runs in [&mut recalls.messages, &mut recalls.at_all] {
        runs.retain(|run| !(seqs.contains(&run.first_seq) && seqs.contains(&run.last_seq)));
    }
}

#[cfg(test)]
mod tests;
