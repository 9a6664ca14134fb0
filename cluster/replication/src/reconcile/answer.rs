//! Answers a reconciliation. The answering node keeps no state between
//! messages, and it limits the work for each message.

use std::collections::BTreeMap;

use folkmoot_wire::limits;
use folkmoot_wire::proto::{Head, ListedRows, ReconcileRows, RowDiff, RowList};
use prost::Message;

use super::local_rows::between;
use super::span::{Span, ascending_ranges};
use super::sums::Sums;
use super::{Range, Shape, fingerprint_word, sum_word};
use folkmoot_chat::ApplyError;

/// Number of rows that are read at once to answer a list of fingerprints.
const CHUNK: usize = 512;

/// The space and the work that are left for one answer.
struct AnswerBudget {
    ranges: usize,
    bytes: usize,
    /// The value of [`Sums::reads`] at which the answer must stop reading.
    reads_until: u64,
}

impl AnswerBudget {
    fn is_left(&self, sums: &Sums) -> bool {
        self.ranges > 0 && self.bytes > 0 && sums.reads() < self.reads_until
    }
}

/// Compares the ranges and fingerprints in `asked` with the local rows, and returns as many
/// differences as fit into one answer. The caller must read the group's `head` before this call.
///
/// # Errors
/// When the store fails or contains invalid data.
pub fn answer(
    sums: &mut Sums,
    shape: &Shape,
    asked: &ReconcileRows,
    head: Option<Head>,
) -> Result<RowDiff, ApplyError> {
    let mut diff = RowDiff {
        group: asked.group.clone(),
        head,
        ..RowDiff::default()
    };
    let mut room = AnswerBudget {
        ranges: limits::RECONCILE_ANSWER_RANGES,
        bytes: limits::RECONCILE_ANSWER_BYTES,
        reads_until: sums.reads() + limits::RECONCILE_ANSWER_READS as u64,
    };
    for (range, theirs) in ascending_ranges(&asked.spans).take(2 * limits::RECONCILE_RANGES) {
        if !room.is_left(sums) {
            return Ok(diff);
        }
        diff.compared += 1;
        let ours = sums.sum(&range)?;
        if sum_word(&ours, asked.word) == theirs {
            continue;
        }
        let mut span = Span::new(&range.from);
        if ours.count <= shape.leaf as u64 {
            span.push(&range.to, sum_word(&ours, asked.word));
            room.ranges = room.ranges.saturating_sub(1);
        } else {
            for part in sums.split(&range, shape.parts)? {
                span.push(&part.end, sum_word(&part.digest, asked.word));
                room.ranges = room.ranges.saturating_sub(1);
            }
        }
        diff.spans.push(span.done());
    }
    for list in asked.lists.iter().take(limits::RECONCILE_RANGES) {
        if !room.is_left(sums) {
            break;
        }
        let listed = listed(sums, list, asked.word, &mut room)?;
        diff.listed.push(listed);
    }
    Ok(diff)
}

/// Answers a list of the asking node's row fingerprints: returns the rows that it lacks, and the
/// positions of the fingerprints whose rows are missing here. Sets `upto` if `room` runs out before
/// the end of the range.
fn listed(
    sums: &mut Sums,
    list: &RowList,
    word: u32,
    room: &mut AnswerBudget,
) -> Result<ListedRows, ApplyError> {
    let mut range = Range {
        from: list.from.clone(),
        to: list.to.clone(),
    };
    let mut theirs: BTreeMap<u32, bool> = list.prints.iter().map(|p| (*p, false)).collect();
    let mut answer = ListedRows::default();
    while range.is_valid() {
        // Read one more row to learn whether, and where, the range continues.
        let mut rows = sums.read(&range, CHUNK + 1)?.into_iter();
        let mut last = None;
        for held in rows.by_ref().take(CHUNK) {
            last = Some(held.row.key.clone());
            if let Some(seen) = theirs.get_mut(&fingerprint_word(&held.fingerprint, word)) {
                *seen = true;
            } else {
                room.bytes = room.bytes.saturating_sub(held.row.encoded_len());
                answer.rows.push(held.row);
            }
            // A whole chunk of large rows would not fit into a frame.
            if room.bytes == 0 {
                break;
            }
        }
        let (Some(last), Some(more)) = (last, rows.next()) else {
            break;
        };
        range.from = between(&last, &more.row.key);
        if !room.is_left(sums) {
            answer.upto = range.from;
            break;
        }
    }
    let places = list.prints.iter().zip(0..);
    let missing = places.filter(|(print, _)| theirs.get(*print) == Some(&false));
    answer.missing = missing.map(|(_, place)| place).collect();
    Ok(answer)
}
