//! Pages for clients that cannot verify a blank entry. They know deleted entries, so they hear that
//! the blank ones are gone.

#[cfg(test)]
mod tests;

use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{Covers, Floor, LogSlice, SealedEntry};

/// The entries up to the next blank one, in the direction in which the client reads. Forwards, the
/// page skips the blank entries at its beginning, and names the last of them as the floor.
pub(super) fn cut(page: LogPage, backward: bool) -> LogPage {
    if !page.entries().any(SealedEntry::is_blank) {
        return page;
    }
    let mut slice = LogSlice::from(page);
    let entries = &mut slice.entries;
    let skipped = match backward {
        true => (entries.iter().rposition(SealedEntry::is_blank)).map_or(0, |last| last + 1),
        false => entries.iter().take_while(|entry| entry.is_blank()).count(),
    };
    let last_skipped = entries.drain(..skipped).next_back();
    if let Some(next) = entries.iter().position(SealedEntry::is_blank) {
        entries.truncate(next);
    }
    let from = slice.covers.unwrap_or_default().from + skipped as u64;
    let to = (from + entries.len() as u64).saturating_sub(1);
    slice.covers = Some(Covers { from, to });
    if let Some(blank) = last_skipped {
        slice.gone = true;
        slice.chain_before = blank.chain.clone();
        // A floor makes clients drop the earlier messages. Those who scroll back need none.
        if let (false, Some(head), Ok(header)) = (backward, &mut slice.head, blank.decode_header())
        {
            head.floor = Some(Floor {
                seq: header.seq,
                count: header.count,
                at_all: header.at_all,
                chain: blank.chain,
            });
        }
    }
    slice.into()
}
