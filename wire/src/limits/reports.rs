//! Limits of reports, cases and evidence.

use std::time::Duration;

/// A day, in milliseconds.
pub const DAY_MS: u64 = 24 * 3600 * 1000;

/// Characters in the text of a report, a decision or an answer. Beyond it: `too_large`.
pub const REPORT_TEXT_MAX: usize = 300;
/// Characters that a reporter quotes of a message. Beyond it: `too_large`.
pub const QUOTE_MAX: usize = 4_000;
/// Reports of one user at one node in a day. Beyond it: `too_many_requests`.
pub const REPORTS_PER_DAY: u64 = 20;
/// Users whose reports a node counts. Beyond it, it forgets those with the fewest.
pub const COUNTED_REPORTERS: usize = 100_000;
/// Open cases in a region. Beyond it: `busy`. Rules stop at the half, which leaves room for people.
pub const OPEN_CASES: u32 = 10_000;
/// Reporters of one case. Further ones are neither counted nor told.
pub const CASE_REPORTERS: usize = 1_000;
/// Texts of reports in one case. Further ones are only counted.
pub const CASE_REPORTS: usize = 10;
/// Copies that a case names: the first one and the latest ones.
pub const CASE_COPIES: usize = 5;
/// Decisions that a case keeps, and decided cases that are listed for an author: the latest ones.
pub const CASE_HISTORY: usize = 20;
/// How long a case stays after its last copy, and a notice after its decision, in milliseconds.
pub const CASE_KEEP_MS: u64 = 180 * DAY_MS;
/// Entries before and after a reported message that are copied with it...
pub const CONTEXT_ENTRIES: u64 = 5;
/// ...and the characters of each.
pub const CONTEXT_TEXT_MAX: usize = 1_000;
/// Pages of the log in which a report looks for the edits between the message and its latest one...
pub const EDIT_PAGES: usize = 4;
/// ...and the bytes of those that it copies.
pub const EDITS_BYTES: usize = 32 * 1024;
/// Size of one copy without its files, in bytes. Beyond it: `too_large`.
pub const EVIDENCE_MAX: usize = 384 * 1024;
/// How long a report waits for the files, earlier edits and neighbours of its message. Then it goes
/// without them.
pub const EVIDENCE_WAIT: Duration = Duration::from_secs(4);
