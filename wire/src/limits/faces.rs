//! Limits of faces. A face is a user's name and picture, which nodes push to clients. A client
//! requests a face that does not arrive, and requests it again when it is old.

use std::time::Duration;

/// Maximum number of users in the cache of an edge. A full cache drops its older half.
pub const CACHED: usize = 50_000;
/// How long a face stays cached, and so may be outdated.
pub const KEPT: Duration = Duration::from_secs(300);
/// How long the cache keeps a failed read, or the face of a user without a name, who may be about
/// to get one.
pub const KEPT_BRIEFLY: Duration = Duration::from_secs(2);
/// How long after a sender's face was shown in a large group its changes are pushed there. Then
/// clients have to request the face.
pub const SHOWN_FOR: Duration = Duration::from_secs(3_600);
/// Maximum number of senders that an edge remembers as shown in large groups. Beyond it large
/// groups get the changed faces of all their members, for [`SHOWN_FOR`].
pub const SHOWN: usize = 200_000;
/// Maximum size of the faces in one push, in bytes. Further faces are left out.
pub const FRAME_BYTES: usize = 128 * 1024;

/// Number of faces that an edge reads at the same time for new entries. Further reads wait.
pub const READS: usize = 256;
/// Maximum number of queued reads of faces. Beyond it entries are sent without faces.
pub const WAITING_READS: usize = 4_096;
/// How long a history page waits for the faces of its senders. Faces that take longer are sent
/// after the page.
pub const PAGE_WAIT: Duration = Duration::from_millis(100);
/// Maximum number of pages of a session whose faces are still to follow. Further pages get only
/// those that arrive in time.
pub const LATE_PAGES: usize = 4;

/// Maximum number of changed faces that a node queues for forwarding. It drops further ones.
pub const WAITING_CHANGES: usize = 4_096;
/// Maximum number of changed faces in one message between nodes. Further ones go into the next
/// message.
pub const CHANGES_AT_ONCE: usize = 32;
/// Maximum number of a user's groups that are told of a changed face. Further groups are left out.
pub const CHANGE_GROUPS: usize = 2_000;
/// The timeout of each read and each call to another node while a node announces a changed face.
pub const CHANGE_WAIT: Duration = Duration::from_secs(1);
