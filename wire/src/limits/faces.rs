//! Limits of faces: the names and pictures that nodes push. A client asks for a face that does not
//! arrive, and again when it is old.

use std::time::Duration;

/// Maximum number of users in the cache of an edge. A full cache drops its older half.
pub const CACHED: usize = 50_000;
/// How long a cached face may be outdated.
pub const KEPT: Duration = Duration::from_secs(300);
/// The same for a failed read, and for a user without a name, who may be about to get one.
pub const KEPT_BRIEFLY: Duration = Duration::from_secs(2);
/// How long a large group learns of the changed face of a sender. Then clients have to ask.
pub const SHOWN_FOR: Duration = Duration::from_secs(3_600);
/// Maximum number of such senders that an edge remembers. Beyond it large groups learn of the changed
/// faces of all their members, for [`SHOWN_FOR`].
pub const SHOWN: usize = 200_000;
/// Maximum size of the faces in one push, in bytes. Further faces are left out.
pub const FRAME_BYTES: usize = 128 * 1024;

/// Number of faces that an edge reads at the same time for new entries. Further reads wait.
pub const READS: usize = 256;
/// Maximum number of such waiting reads. Beyond it entries go out without faces.
pub const WAITING_READS: usize = 4_096;
/// How long a page waits for the faces of its senders. Later ones follow it.
pub const PAGE_WAIT: Duration = Duration::from_millis(100);
/// Maximum number of pages of a session whose faces are still to follow. Further pages get only
/// those that arrive in time.
pub const LATE_PAGES: usize = 4;

/// Maximum number of changed faces that wait for a node to pass them on. It drops further ones.
pub const WAITING_CHANGES: usize = 4_096;
/// Maximum number of changed faces in one message between nodes. Further ones take the next.
pub const CHANGES_AT_ONCE: usize = 32;
/// Number of a user's groups that learn of a changed face. Further groups are left out.
pub const CHANGE_GROUPS: usize = 2_000;
/// The timeout of each read and each call to another node while a node announces a changed face.
pub const CHANGE_WAIT: Duration = Duration::from_secs(1);
