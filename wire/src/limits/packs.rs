//! Limits of imports and exports.

use std::time::Duration;

/// Maximum size of one record in an imported archive, such as a message with its replies, in bytes.
/// Beyond it the import fails before it has changed anything.
pub const RECORD_BYTES: usize = 16 * 1024 * 1024;
/// Maximum number of files in an imported archive. Beyond it the import fails before it has changed
/// anything.
pub const ARCHIVE_FILES: usize = 5_000_000;
/// Maximum number of messages in an imported archive. Beyond it the import fails before it has
/// changed anything. The command needs 32 bytes of memory for each message.
pub const ARCHIVE_MESSAGES: usize = 50_000_000;
/// Maximum number of people or groups in a pack, and of members in one of its groups. Beyond it the
/// import fails before it has changed anything.
pub const PACK_RECORDS: usize = 1_000_000;
/// Maximum number of messages of a group that a node imports or exports. Beyond it the command
/// fails. The node needs about 60 bytes of memory for each message.
pub const GROUP_MESSAGES: usize = 5_000_000;
/// Maximum number of exports that a node writes at the same time. Further ones get `busy`.
pub const EXPORTS_AT_ONCE: usize = 4;
/// Number of times per hour that a user can download their data at one node. Beyond it:
/// `too_many_requests`.
pub const OWN_EXPORTS_HOURLY: u32 = 5;
/// How long an import or an export waits for a shard, or for its reader. Then it fails.
pub const PATIENCE: Duration = Duration::from_secs(60);
/// Timeout for downloading a file that an imported archive refers to. After it the import leaves
/// the file out.
pub const DOWNLOAD_WAIT: Duration = Duration::from_secs(600);
