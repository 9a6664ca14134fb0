//! Limits of imports and exports.

use std::time::Duration;

/// Size of the largest record in an archive, such as a message with its replies, in bytes. Beyond
/// it the import ends before it has changed anything.
pub const RECORD_BYTES: usize = 16 * 1024 * 1024;
/// Most files in an archive, with the same rule.
pub const ARCHIVE_FILES: usize = 5_000_000;
/// Most messages in an archive, with the same rule. The command needs 32 bytes of memory for each.
pub const ARCHIVE_MESSAGES: usize = 50_000_000;
/// Most people or groups in a pack, and most members of one of its groups, with the same rule.
pub const PACK_RECORDS: usize = 1_000_000;
/// Most messages of a group that a node imports or exports. Beyond it the command fails. The node
/// needs about 60 bytes of memory for each.
pub const GROUP_MESSAGES: usize = 5_000_000;
/// Exports that a node writes at the same time. Further ones get `busy`.
pub const EXPORTS_AT_ONCE: usize = 4;
/// How often in an hour a user can download their data at one node. Beyond it: `too_many_requests`.
pub const OWN_EXPORTS_HOURLY: u32 = 5;
/// How long an import or an export waits for a shard, or for its reader. Then it fails.
pub const PATIENCE: Duration = Duration::from_secs(60);
/// How long the download of a file that an archive names may take. Then the import leaves it out.
pub const DOWNLOAD_WAIT: Duration = Duration::from_secs(600);
