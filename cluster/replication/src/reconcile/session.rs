//! The asking side of a reconciliation: tracks which ranges are still to be
//! compared, and interprets the answers.

use std::collections::VecDeque;

use bytes::Bytes;
use folkmoot_wire::limits;
use folkmoot_wire::proto::{ListedRows, ReconcileRows, Row, RowDiff, RowList};

use super::span::{Span, ascending_ranges};
use super::sums::Sums;
use super::{Range, Shape, fingerprint_word, sum_word};
use folkmoot_chat::ApplyError;

/// A range to compare, or a range that is known to differ.
#[derive(Debug, Clone)]
struct PendingRange {
    range: Range,
    /// The number of local rows in the range when they were last counted.
    count: u64,
    /// Whether the range is known to differ, so that it must be split.
    /// Otherwise it must be compared as it is.
    differs: bool,
}

/// A range for which a list of row fingerprints was sent.
#[derive(Debug, Clone)]
struct Listed {
    range: Range,
    /// The keys of the local rows, in the order of the sent fingerprints.
    keys: Vec<Bytes>,
}

/// The ranges of the last message, until its answer arrives.
#[derive(Debug, Clone, Default)]
struct SentRanges {
    ranges: Vec<PendingRange>,
    lists: Vec<Listed>,
}

/// The differences in an answer.
#[derive(Debug, Default)]
pub struct Found {
    /// Rows of the other node that are missing here or different.
    pub theirs: Vec<Row>,
    /// Keys of local rows that are missing at the other node or different
    /// there.
    pub ours: Vec<Bytes>,
    /// Whether the answer was empty, so that asking again at once would not help.
    pub stalled: bool,
}

/// One reconciliation with another node that has the group's rows.
#[derive(Debug, Clone)]
pub struct Session {
    shape: Shape,
    word: u32,
    /// The ranges that are still to be asked about.
    due: VecDeque<PendingRange>,
    asked: SentRanges,
    begun: bool,
    dropped: bool,
}

impl Session {
    /// Creates a session that compares the `word`-th 32 bits of the digests. Consecutive sessions
    /// use different words, so that each finds what the previous one missed.
    #[must_use]
    pub fn new(shape: Shape, word: u32) -> Self {
        Self {
            shape,
            word,
            due: VecDeque::new(),
            asked: SentRanges::default(),
            begun: false,
            dropped: false,
        }
    }

    /// Whether nothing is left to ask.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.begun && self.due.is_empty() && self.asked.is_empty()
    }

    /// Whether ranges were left out because too many differ. Another session
    /// must follow.
    #[must_use]
    pub fn dropped(&self) -> bool {
        self.dropped
    }

    /// The next message. Returns the same message again if there was no answer, and `None` if
    /// nothing is left to ask. `sums` must be up to date (see [`Sums::refresh`]).
    ///
    /// # Errors
    /// When the store fails or contains invalid data.
    pub fn ask(&mut self, sums: &mut Sums) -> Result<Option<ReconcileRows>, ApplyError> {
        self.requeue_unanswered();
        let first = !std::mem::replace(&mut self.begun, true);
        if first {
            let count = sums.total().count;
            let range = Range::default();
            self.due.push_back(PendingRange {
                range,
                count,
                differs: true,
            });
        }
        let parts = if first {
            self.shape.first
        } else {
            self.shape.parts
        };
        let mut message = ReconcileRows {
            group: sums.group.to_bytes(),
            word: self.word,
            ..ReconcileRows::default()
        };
        let mut prints = 0;
        while self.asked.ranges.len() + self.asked.lists.len() < limits::RECONCILE_RANGES
            && prints < limits::RECONCILE_PRINTS
            && let Some(due) = self.due.pop_front()
        {
            if !due.differs {
                self.compare(due, sums, &mut message)?;
            } else if due.count <= self.shape.leaf as u64 {
                prints += self.list(due, sums, &mut message)?;
            } else {
                prints += self.split(due, parts, sums, &mut message)?;
            }
        }
        let asks = !self.asked.is_empty();
        Ok(asks.then_some(message))
    }

    /// Schedules everything again that was asked but not answered.
    fn requeue_unanswered(&mut self) {
        let asked = std::mem::take(&mut self.asked);
        for list in asked.lists.into_iter().rev() {
            let count = list.keys.len() as u64;
            let range = list.range;
            self.due.push_front(PendingRange {
                range,
                count,
                differs: true,
            });
        }
        for due in asked.ranges.into_iter().rev() {
            self.due.push_front(due);
        }
    }

    /// Compares a range again without splitting it, together with the adjacent
    /// ranges.
    fn compare(
        &mut self,
        due: PendingRange,
        sums: &mut Sums,
        message: &mut ReconcileRows,
    ) -> Result<(), ApplyError> {
        let mut span = Span::new(&due.range.from);
        let mut next = Some(due);
        while let Some(due) = next.take() {
            let sum = sums.sum(&due.range)?;
            span.push(&due.range.to, sum_word(&sum, self.word));
            let end = due.range.to.clone();
            self.asked.ranges.push(due);
            let full = self.asked.ranges.len() >= limits::RECONCILE_RANGES;
            next = self
                .due
                .pop_front_if(|due| !full && !due.differs && due.range.from == end);
        }
        message.spans.push(span.done());
        Ok(())
    }

    /// Adds the digests of up to `parts` parts of a range to `message`. Falls back to
    /// [`Self::list`] if the range cannot be split. Returns the number of row fingerprints added.
    fn split(
        &mut self,
        due: PendingRange,
        parts: usize,
        sums: &mut Sums,
        message: &mut ReconcileRows,
    ) -> Result<usize, ApplyError> {
        let split = sums.split(&due.range, parts)?;
        if split.len() == 1 {
            return self.list(due, sums, message); // its rows were deleted in the meantime
        }
        let mut from = due.range.from;
        let mut span = Span::new(&from);
        for part in split {
            span.push(&part.end, sum_word(&part.digest, self.word));
            let range = Range {
                from,
                to: part.end.clone(),
            };
            let count = part.digest.count;
            self.asked.ranges.push(PendingRange {
                range,
                count,
                differs: false,
            });
            from = part.end;
        }
        message.spans.push(span.done());
        Ok(0)
    }

    /// Adds the fingerprints of the rows in a range to `message`, and returns their number.
    fn list(
        &mut self,
        due: PendingRange,
        sums: &mut Sums,
        message: &mut ReconcileRows,
    ) -> Result<usize, ApplyError> {
        let mut range = due.range;
        let limit = limits::RECONCILE_PRINTS;
        let mut rows = sums.read(&range, limit + 1)?;
        if rows.len() > limit {
            // Many rows were added in the meantime. Put the rest into another
            // list.
            let next = rows.split_off(limit).remove(0).row.key;
            let from = next.clone();
            let to = std::mem::replace(&mut range.to, next);
            let range = Range { from, to };
            let count = self.shape.leaf as u64;
            self.due.push_front(PendingRange {
                range,
                count,
                differs: true,
            });
        }
        let word = |held| fingerprint_word(held, self.word);
        message.lists.push(RowList {
            from: range.from.clone(),
            to: range.to.clone(),
            prints: rows.iter().map(|held| word(&held.fingerprint)).collect(),
        });
        let listed = rows.len();
        let keys = rows.into_iter().map(|held| held.row.key).collect();
        self.asked.lists.push(Listed { range, keys });
        Ok(listed)
    }

    /// Handles an answer. Ignores everything outside the ranges that were asked
    /// for.
    ///
    /// # Errors
    /// When the store fails or contains invalid data.
    pub fn answered(&mut self, sums: &mut Sums, diff: RowDiff) -> Result<Found, ApplyError> {
        let SentRanges { mut ranges, lists } = std::mem::take(&mut self.asked);
        let mut found = Found {
            stalled: diff.compared == 0 && diff.listed.is_empty(),
            ..Found::default()
        };
        let compared = (diff.compared as usize).min(ranges.len());
        let unasked = ranges.split_off(compared);
        let mut at = 0;
        for (range, theirs) in ascending_ranges(&diff.spans) {
            while at < ranges.len() && !range.is_inside(&ranges[at].range) {
                at += 1;
            }
            if at == ranges.len() {
                break;
            }
            let ours = sums.sum(&range)?;
            if sum_word(&ours, self.word) != theirs {
                let count = ours.count;
                self.enqueue(PendingRange {
                    range,
                    count,
                    differs: true,
                });
            }
        }
        for due in unasked {
            self.enqueue(due);
        }
        let mut answers = diff.listed.into_iter();
        for list in lists {
            match answers.next() {
                Some(answer) => self.listed(list, answer, &mut found),
                None => self.enqueue(PendingRange {
                    count: list.keys.len() as u64,
                    range: list.range,
                    differs: true,
                }),
            }
        }
        Ok(found)
    }

    /// Queues a range for a later message, or drops it if the queue is full.
    fn enqueue(&mut self, due: PendingRange) {
        if self.due.len() < limits::RECONCILE_PENDING {
            self.due.push_back(due);
        } else {
            self.dropped = true;
        }
    }

    /// Adds the differences in the answer to a list of fingerprints to `found`. Queues the part of
    /// the range that the answer did not reach.
    fn listed(&mut self, list: Listed, answer: ListedRows, found: &mut Found) {
        let Listed { mut range, keys } = list;
        if !answer.upto.is_empty() && answer.upto > range.from && range.holds(&answer.upto) {
            let to = std::mem::replace(&mut range.to, answer.upto.clone());
            let left = keys.iter().filter(|key| **key >= answer.upto).count();
            self.enqueue(PendingRange {
                range: Range {
                    from: answer.upto,
                    to,
                },
                count: left as u64,
                differs: true,
            });
        }
        let missing = answer.missing.iter();
        let ours = missing.filter_map(|place| keys.get(*place as usize));
        found
            .ours
            .extend(ours.filter(|key| range.holds(key)).cloned());
        let rows = answer.rows.into_iter();
        found
            .theirs
            .extend(rows.filter(|row| range.holds(&row.key)));
    }
}

impl SentRanges {
    fn is_empty(&self) -> bool {
        self.ranges.is_empty() && self.lists.is_empty()
    }
}
