//! Limits of reports, cases and evidence.

use std::time::Duration;

/// A day, in milliseconds.
pub const DAY_MS: u64 = 24 * 3600 * 1000;

/// Maximum length of the text of a report, a decision or an objection, in characters. Beyond it:
/// `too_large`.
pub const REPORT_TEXT_MAX: usize = 300;
/// Maximum length of a reporter's quote of a message, in characters. Beyond it: `too_large`.
pub const QUOTE_MAX: usize = 4_000;
/// Number of reports that one user may send through one node per day. Beyond it:
/// `too_many_requests`.
pub const REPORTS_PER_DAY: u64 = 20;
/// Maximum number of users whose reports a node counts. Beyond it, the node forgets those with the
/// fewest.
pub const COUNTED_REPORTERS: usize = 100_000;
/// Maximum number of open cases in a region. Beyond it: `busy`. Automatic reports already wait at
/// half this number, which leaves room for reports by people.
pub const OPEN_CASES: u32 = 10_000;
/// Time after which a reporter should retry when the queue of cases is full, in milliseconds.
pub const QUEUE_FULL_RETRY_MS: u64 = DAY_MS / 24;
/// Maximum number of reporters of one case. Further ones are neither counted nor notified.
pub const CASE_REPORTERS: usize = 1_000;
/// Maximum number of reports whose texts a case keeps. Further ones are only counted.
pub const CASE_REPORTS: usize = 10;
/// Maximum number of copies of evidence that a case lists: the first one and the latest ones.
pub const CASE_COPIES: usize = 5;
/// Maximum number of decisions that a case keeps, and of decided cases that are listed for an
/// author. The latest ones are kept.
pub const CASE_HISTORY: usize = 20;
/// How long a case is kept after its last copy of evidence, and a notice after its decision, in
/// milliseconds.
pub const CASE_KEEP_MS: u64 = 180 * DAY_MS;
/// Number of entries before and after a reported message that are copied with it as context.
pub const CONTEXT_ENTRIES: u64 = 5;
/// Maximum length of the text of each entry that is copied as context, in characters.
pub const CONTEXT_TEXT_MAX: usize = 1_000;
/// Maximum number of log pages that a report searches for the edits between a message and its
/// latest edit.
pub const EDIT_PAGES: usize = 4;
/// Maximum size of the earlier edits that a report copies, in bytes.
pub const EDITS_BYTES: usize = 32 * 1024;
/// Maximum size of one copy of evidence without its files, in bytes. Beyond it: `too_large`.
pub const EVIDENCE_MAX: usize = 384 * 1024;
/// Timeout of two steps of a report. First, reading the message's earlier edits and context: after
/// the timeout the report is filed without them. Second, the reporter's wait for the files to be
/// copied: after the timeout the copies are added later.
pub const EVIDENCE_WAIT: Duration = Duration::from_secs(4);
/// Maximum number of files in one copy of evidence: enough for a message and its latest edit, each
/// file with a preview. Beyond it, earlier edits are left out.
pub const EVIDENCE_FILES: usize = 4 * super::ATTACHMENTS_MAX;
/// How long the deletion of a file waits for a region that does not say whether the file was
/// reported, in milliseconds. Then the file is deleted.
pub const SILENT_REGION_MS: u64 = 7 * DAY_MS;
