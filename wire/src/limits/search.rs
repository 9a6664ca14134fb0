//! The limits of the search for messages.

use std::time::Duration;

/// Maximum length of a query, in characters. Beyond it: `too_large`.
pub const QUERY_MAX: usize = 1_000;
/// Default number of hits in a page.
pub const HITS: usize = 50;
/// Maximum number of hits in a page. The next page has further ones.
pub const HITS_MAX: usize = 100;
/// With fewer hits than this, a search also finds similar words.
pub const FEW_HITS: usize = 10;
/// Number of the newest messages with all words of a query that a node reads to find those in which
/// the words stand together. Older ones rank as if the words stood apart.
pub const CHECKED_FOR_ORDER: usize = 200;
/// Number of a user's groups that a search covers. It leaves out further ones.
pub const GROUPS_MAX: usize = 10_000;
/// Number of searches per second of one user, and the size of a burst. Beyond them:
/// `too_many_requests`.
pub const USER_SEARCHES: (u32, u32) = (10, 50);
/// Maximum number of searches that read the index of a node at the same time. Further ones wait.
pub const AT_ONCE: usize = 4;
/// How long an edge waits for an indexing node. Then it asks another one, or names the region as
/// incomplete.
pub const NODE_WAIT: Duration = Duration::from_millis(1_500);
/// Interval at which a node adds new messages to its index.
pub const INDEX_EVERY: Duration = Duration::from_secs(2);
/// How long added messages stay uncommitted while nobody searches. Each commit writes a segment and
/// syncs it.
pub const COMMIT_AFTER: Duration = Duration::from_secs(30);
/// How long a search waits for the commit of the index. Then it searches what is committed, and
/// names the other groups as incomplete.
pub const COMMIT_WAIT: Duration = Duration::from_secs(1);
