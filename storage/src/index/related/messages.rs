//! Reads messages together with their latest changes.

use folkmoot_wire::limits;
use folkmoot_wire::proto::{GetMessages, Messages};

use super::{latest_change, replies};
use crate::{Place, Read, StoreError, log};

/// Replies in a page, if the request does not say how many.
const REPLIES: usize = 50;

/// The messages that a client asks for, as far as the reader may see them.
///
/// # Errors
/// If the store fails.
pub fn messages(
    read: &dyn Read,
    place: &Place,
    wanted: &GetMessages,
    visible_from: u64,
) -> Result<Messages, StoreError> {
    if wanted.at_ms > 0 {
        return Ok(Messages {
            group: place.group.to_bytes(),
            seq_at_time: seq_at_time(read, place, wanted.at_ms, visible_from)?,
            ..Messages::default()
        });
    }
    let (seqs, mut more) = match wanted.thread {
        0 => {
            let mut seqs: Vec<u64> = wanted.seqs.iter().copied().take(limits::MESSAGES).collect();
            seqs.sort_unstable();
            seqs.dedup();
            (seqs, false)
        }
        root => {
            let limit = match wanted.limit as usize {
                0 => REPLIES,
                limit => limit.min(limits::MESSAGES),
            };
            replies(read, place, root, wanted.before, limit)?
        }
    };
    let keyspace = place.keyspace(read);
    let mut found = Messages {
        group: place.group.to_bytes(),
        ..Messages::default()
    };
    let mut bytes = 0;
    // Of too many bytes, the newest messages remain.
    for seq in seqs.into_iter().rev().filter(|seq| *seq >= visible_from) {
        let Some(entry) = log::read_entry(&keyspace, &place.group, seq)? else {
            continue;
        };
        let change = match latest_change(read, place, seq)? {
            Some(change) => log::read_entry(&keyspace, &place.group, change)?,
            None => None,
        };
        // As in pages of the log: an edit has the whole text of its message.
        let entry = match entry.edits_before(visible_from) {
            true => entry.erased(),
            false => entry,
        };
        bytes += entry.header.len() + entry.body.len();
        bytes += change
            .as_ref()
            .map_or(0, |by| by.header.len() + by.body.len());
        if bytes > limits::PAGE_BYTES && !found.entries.is_empty() {
            more = true;
            break;
        }
        found.entries.push(entry);
        found.changes.extend(change);
    }
    found.entries.reverse();
    found.changes.reverse();
    found.more = more;
    Ok(found)
}

/// The first visible entry at or after a time, or else the newest one. HLCs rise with the seq.
fn seq_at_time(
    read: &dyn Read,
    place: &Place,
    at_ms: u64,
    visible_from: u64,
) -> Result<u64, StoreError> {
    let keyspace = place.keyspace(read);
    let head = log::read_head(&keyspace, &place.group)?.unwrap_or_default();
    let (mut low, mut high) = (visible_from.max(head.floor_seq() + 1), head.seq);
    if low > high {
        return Ok(0);
    }
    while low < high {
        let middle = low + (high - low) / 2;
        let entry = log::read_entry(&keyspace, &place.group, middle)?;
        let header = entry.and_then(|entry| entry.decode_header().ok());
        match header.is_some_and(|header| header.hlc_ms() >= at_ms) {
            true => high = middle,
            false => low = middle + 1,
        }
    }
    Ok(low)
}
