//! Pages of a snapshot: the pairs of the machine's ranges, read from a consistent view of
//! the store.
//!
//! Page: pairs of table (1) | key length (4) | key | value length (4) | value. On disk, the
//! page of a chunk begins with the range that it replaces: table with [`CLEAR`] (1) |
//! length (4) | first key | length (4) | key after the last one.

use std::io;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use folkmoot_storage::{Batch, Direction, Pair, Read, keys};

use crate::codec::damaged;
use crate::port::Range;
use crate::snapshot::chunker::{Chunk, RangeReader};
use crate::snapshot::pairs::{put_pair, table_code, table_of, take_pair};
use crate::wire::{WireRange, put_sized, take_sized};

/// The maximum number of ranges of a shard.
const RANGES: usize = 4_096;
/// The flag in a table's code that marks the range which a page replaces.
const CLEAR: u8 = 0x80;

/// Converts ranges to their form on disk and in messages.
pub(crate) fn to_wire(ranges: &[Range]) -> Vec<WireRange> {
    ranges
        .iter()
        .map(|(table, from, to)| (table_code(*table), from.clone(), to.clone()))
        .collect()
}

/// Converts a received range.
pub(crate) fn range_of((code, from, to): WireRange) -> io::Result<Range> {
    Ok((table_of(code)?, from, to))
}

/// Rejects more ranges than a shard can have.
pub(crate) fn check_ranges(ranges: &[WireRange]) -> io::Result<()> {
    if ranges.len() > RANGES {
        return Err(damaged(format!(
            "a snapshot lists {} ranges, which exceeds the limit",
            ranges.len()
        )));
    }
    Ok(())
}

/// The parts of `ranges` that are in none of `others`.
pub(crate) fn outside(ranges: Vec<Range>, others: &[Range]) -> Vec<Range> {
    let mut rest = ranges;
    for (table, from, to) in others {
        let mut left = Vec::with_capacity(rest.len());
        for range in rest {
            if range.0 != *table || range.2 <= *from || *to <= range.1 {
                left.push(range);
                continue;
            }
            if range.1 < *from {
                left.push((*table, range.1, from.clone()));
            }
            if *to < range.2 {
                left.push((*table, to.clone(), range.2));
            }
        }
        rest = left;
    }
    rest
}

/// Deletes all ranges.
pub(crate) fn delete(ranges: &[WireRange], batch: &mut Batch) -> io::Result<()> {
    check_ranges(ranges)?;
    for (code, from, to) in ranges {
        batch.delete_range(table_of(*code)?, from.clone(), to.clone());
    }
    Ok(())
}

/// Adds the pairs of a page to `batch`. Before them it deletes what `store` has in the
/// range that the page replaces.
pub(crate) fn put(mut page: Bytes, store: &dyn Read, batch: &mut Batch) -> io::Result<()> {
    if let Some((table, from, to)) = take_replaced_range(&mut page)? {
        // Delete the range only if it has keys, because even the deletion of an empty range slows
        // down later reads.
        let here = store.scan(table, &from, &to, 1, Direction::Forward);
        if !here.map_err(io::Error::other)?.is_empty() {
            batch.delete_range(table, from, to);
        }
    }
    while page.has_remaining() {
        let (table, (key, value)) = take_pair(&mut page)?;
        batch.put(table, key, value);
    }
    Ok(())
}

/// Removes the header of a stored page, and returns the range that the page replaces. `None`: the
/// page has no such header.
fn take_replaced_range(page: &mut Bytes) -> io::Result<Option<Range>> {
    let Some(code) = page.first().filter(|first| **first & CLEAR != 0) else {
        return Ok(None);
    };
    let table = table_of(code & !CLEAR)?;
    page.advance(1);
    let (from, to) = (take_sized(page)?, take_sized(page)?);
    Ok(Some((table, from, to)))
}

/// Reads a range as a page.
pub(crate) fn read(read: &dyn Read, range: &Range) -> io::Result<Bytes> {
    let mut page = BytesMut::new();
    let mut reader = RangeReader::new(range);
    while let Some((key, value)) = reader.next(read)? {
        put_pair(&mut page, range.0, &key, &value)?;
    }
    Ok(page.freeze())
}

/// Checks that a received page matches its chunk in the manifest.
pub(crate) fn check_chunk(page: &Bytes, chunk: &Chunk) -> io::Result<()> {
    let (table, from, to) = &chunk.range;
    let wrong = |what: &str| {
        let (from, to) = (hex(from), hex(to));
        damaged(format!(
            "the chunk of table {table} from {from} to {to} {what}"
        ))
    };
    let mismatch = "does not match the manifest";
    // Checked first, because a corrupt page may not even be readable.
    if !chunk.digest.matches_page(page) {
        return Err(wrong(mismatch));
    }
    let (mut rest, mut pairs, mut least) = (page.clone(), 0, from.clone());
    while rest.has_remaining() {
        let (of, (key, _)) = take_pair(&mut rest)?;
        if of != *table || key < least || key >= *to {
            return Err(wrong("contains keys outside its range"));
        }
        least = keys::successor(&key);
        pairs += 1;
    }
    if pairs != chunk.digest.pairs {
        return Err(wrong(mismatch));
    }
    Ok(())
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Converts a chunk to the form in which it waits on disk for the installation.
pub(crate) fn to_stage((table, from, to): &Range, page: &[u8]) -> io::Result<Bytes> {
    let mut staged = BytesMut::with_capacity(9 + from.len() + to.len() + page.len());
    staged.put_u8(table_code(*table) | CLEAR);
    put_sized(&mut staged, from)?;
    put_sized(&mut staged, to)?;
    staged.put_slice(page);
    Ok(staged.freeze())
}

/// Decodes the pairs of a chunk that [`to_stage`] has encoded.
pub(crate) fn staged_pairs(mut staged: Bytes) -> io::Result<Vec<Pair>> {
    take_replaced_range(&mut staged)?;
    let mut pairs = Vec::new();
    while staged.has_remaining() {
        pairs.push(take_pair(&mut staged)?.1);
    }
    Ok(pairs)
}
