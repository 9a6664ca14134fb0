//! Chooses which of a member's followed threads to drop when the member follows another one.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::UserId;
use folkmoot_wire::limits::threads::{FOLLOWED, FOLLOWED_MAX, IDLE_MS};
use folkmoot_wire::proto::{FollowedThread, FollowedValue, FollowersValue, Head};
use folkmoot_wire::row::RowKey;

use super::set_follower;
use crate::answer::ApplyError;
use crate::state::group::Group;

/// Maximum number of threads that are dropped for one new thread, so that an oversized row shrinks
/// again.
const AT_ONCE: usize = 2;

/// What a member would miss if a thread were dropped, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Loss {
    Nothing,
    Unknown,
    Replies,
    Mention,
}

/// Drops threads from a member's row to make room for `root`, unless the row has it. Below
/// [`FOLLOWED_MAX`] threads, drops only those that are read and idle.
pub(super) fn make_room(
    group: &mut Group,
    user: UserId,
    row: &mut FollowedValue,
    root: u64,
) -> Result<(), ApplyError> {
    if row.threads.len() < FOLLOWED || row.threads.iter().any(|held| held.root == root) {
        return Ok(());
    }
    for (loss, position, root) in least_missed(group, &mut row.threads)? {
        let count = row.threads.len();
        let is_spare = count >= FOLLOWED && loss == Loss::Nothing && is_idle(group, position)?;
        if count < FOLLOWED_MAX && !is_spare {
            break;
        }
        if loss != Loss::Nothing {
            row.dropped_up_to = row.dropped_up_to.max(root);
        }
        row.threads.retain(|held| held.root != root);
        set_follower(group, root, user, false)?;
    }
    Ok(())
}

/// Returns the threads to drop first, each as its loss, the member's read position, and its root.
fn least_missed(
    group: &mut Group,
    threads: &mut [FollowedThread],
) -> Result<Vec<(Loss, u64, u64)>, ApplyError> {
    let head = group.head()?.unwrap_or_default();
    let mut oldest_first = Vec::from_iter(threads);
    oldest_first.sort_by_key(|thread| thread.read);
    let (mut found, mut read) = (Vec::new(), 0);
    for thread in oldest_first {
        let loss = loss(group, &head, thread)?;
        found.push((loss, thread.read, thread.root));
        read += usize::from(loss == Loss::Nothing);
        if read == AT_ONCE {
            break;
        }
    }
    found.sort_unstable();
    found.truncate(AT_ONCE);
    Ok(found)
}

/// Returns what the member would miss without this thread. Also sets `thread.end` on first finding
/// that the thread's first message has expired.
fn loss(group: &mut Group, head: &Head, thread: &mut FollowedThread) -> Result<Loss, ApplyError> {
    let read = thread.read.max(head.floor_seq());
    if thread.off {
        return Ok(Loss::Nothing);
    }
    if thread.named > read {
        return Ok(Loss::Mention);
    }
    if thread.root <= head.floor_seq() {
        // The row of followers was deleted with the first message. Further replies count in the
        // group.
        if thread.end == 0 {
            thread.end = head.seq;
        }
        return Ok(if thread.end <= read {
            Loss::Nothing
        } else {
            Loss::Unknown
        });
    }
    let followers: FollowersValue = group.row_or_default(RowKey::Followers(thread.root))?;
    Ok(match followers.last_reply {
        0 => Loss::Unknown,
        last if last > read => Loss::Replies,
        _ => Loss::Nothing,
    })
}

/// Whether the first entry after a position is older than [`IDLE_MS`], or has expired.
fn is_idle(group: &mut Group, position: u64) -> Result<bool, ApplyError> {
    if position >= group.last_seq()? {
        return Ok(false);
    }
    let now_ms = group.proposed().millis();
    let next = group.position(position + 1)?;
    Ok(next.is_none_or(|next| Hlc::from_u64(next.hlc).millis() + IDLE_MS < now_ms))
}
