//! Reads messages together with their latest changes.

use folkmoot_wire::limits;
use folkmoot_wire::proto::{GetMessages, Head, Messages, SealedEntry};

use super::{latest_change, replies};
use crate::{Place, Read, StoreError, archive, log};

/// Replies in a page, if the request does not say how many.
const REPLIES: usize = 50;

/// The messages that a client asks for, as far as the store has them and the reader may see them.
///
/// # Errors
/// If the store fails.
pub fn messages(
    read: &dyn Read,
    place: &Place,
    wanted: &GetMessages,
    visible_from: u64,
) -> Result<Messages, StoreError> {
    let keyspace = place.keyspace(read);
    let head = log::read_head(&keyspace, &place.group)?.unwrap_or_default();
    messages_from(read, (place, &head), wanted, visible_from, |_| Ok(None))
}

/// Like [`messages`], but also reads archived entries, through the callback `archived`.
///
/// # Errors
/// If the store fails.
pub fn messages_from(
    read: &dyn Read,
    (place, head): (&Place, &Head),
    wanted: &GetMessages,
    visible_from: u64,
    mut archived: impl FnMut(u64) -> Result<Option<SealedEntry>, StoreError>,
) -> Result<Messages, StoreError> {
    if wanted.at_ms > 0 {
        return Ok(Messages {
            group: place.group.to_bytes(),
            seq_at_time: seq_at_time(read, (place, head), wanted.at_ms, visible_from)?,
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
            all_replies(read, (place, head), root, wanted.before, limit)?
        }
    };
    let keyspace = place.keyspace(read);
    let mut found = Messages {
        group: place.group.to_bytes(),
        ..Messages::default()
    };
    let mut entry_at = |seq| match head.is_archived(seq) {
        true => archived(seq),
        false => log::read_entry(&keyspace, &place.group, seq),
    };
    let mut bytes = 0;
    // Goes from newest to oldest, so that a page that reaches its size limit has the newest
    // messages.
    for seq in seqs.into_iter().rev().filter(|seq| *seq >= visible_from) {
        let change = match current_change(read, (place, head), seq)? {
            Some(change) => entry_at(change)?,
            None => None,
        };
        let Some(entry) = entry_at(seq)? else {
            continue;
        };
        // As in pages of the log, an edit of a message that the reader may not see is erased: it
        // has the message's whole text.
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

/// Like [`replies`], but also finds archived replies.
fn all_replies(
    read: &dyn Read,
    (place, head): (&Place, &Head),
    root: u64,
    before: u64,
    limit: usize,
) -> Result<(Vec<u64>, bool), StoreError> {
    let (mut seqs, more) = replies(read, place, root, before, limit)?;
    if more {
        return Ok((seqs, true));
    }
    let links = archive::links(&place.keyspace(read), &place.group, head, root..=root)?;
    let earlier = links
        .iter()
        .flat_map(|(_, links)| links.replies.iter().rev());
    let mut earlier = earlier.filter(|seq| before == 0 || **seq < before);
    if !seqs.is_empty() {
        // Archived replies wait for the next page, so that the newest ones do not depend on the
        // archive being reachable.
        return Ok((seqs, earlier.next().is_some()));
    }
    seqs.extend(earlier.by_ref().take(limit));
    seqs.sort_unstable();
    Ok((seqs, earlier.next().is_some()))
}

/// Like [`latest_change`], but also finds archived changes.
fn current_change(
    read: &dyn Read,
    (place, head): (&Place, &Head),
    seq: u64,
) -> Result<Option<u64>, StoreError> {
    if let Some(change) = latest_change(read, place, seq)? {
        return Ok(Some(change));
    }
    let links = archive::links(&place.keyspace(read), &place.group, head, seq..=seq)?;
    let recalls = links.iter().map(|(_, links)| links.recall);
    let edits = links.iter().map(|(_, links)| links.edit);
    Ok(recalls.chain(edits).find(|change| *change > 0))
}

/// The seq of the first visible entry at or after a time, or else of the newest one; 0 if no entry
/// is visible. A binary search finds it, because timestamps rise with the seq.
fn seq_at_time(
    read: &dyn Read,
    (place, head): (&Place, &Head),
    at_ms: u64,
    visible_from: u64,
) -> Result<u64, StoreError> {
    let keyspace = place.keyspace(read);
    let (mut low, mut high) = (visible_from.max(head.floor_seq() + 1), head.seq);
    if low > high {
        return Ok(0);
    }
    while low < high {
        let middle = low + (high - low) / 2;
        let header = archive::position(&keyspace, &place.group, head, middle)?;
        match header.is_some_and(|header| header.hlc_ms() >= at_ms) {
            true => high = middle,
            false => low = middle + 1,
        }
    }
    Ok(low)
}
