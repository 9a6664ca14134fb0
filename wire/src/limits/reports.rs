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
/// Open cases in a region. Beyond it: `busy`. The reports of rules wait from the half on, which
/// leaves room for people.
pub const OPEN_CASES: u32 = 10_000;
/// The wait that a full queue asks for, in milliseconds.
pub const QUEUE_FULL_RETRY_MS: u64 = DAY_MS / 24;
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
/// How long a report waits for the earlier edits and the neighbours of its message, and then its
/// sender for the copies of the files. The report goes without the former, and the copies follow it.
pub const EVIDENCE_WAIT: Duration = Duration::from_secs(4);
/// Files of one copy: those of a message and of its latest edit, each with a preview. Beyond it,
/// earlier edits are left out.
pub const EVIDENCE_FILES: usize = 4 * super::ATTACHMENTS_MAX;
/// How long the deletion of a file waits for a region that does not say whether it was reported, in
/// milliseconds. Then the file goes.
pub const SILENT_REGION_MS: u64 = 7 * DAY_MS;
