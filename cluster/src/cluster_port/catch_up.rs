//! Makes a read of messages wait until the local replica has the entries that the client may know
//! of. The response to a commit can reach a client before the entry reaches the local replica.

use std::collections::VecDeque;

use folkmoot_wire::proto::{GetMessages, command};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use parking_lot::Mutex;

use super::reads::is_unreachable;

/// Maximum number of changes that a node remembers. It drops the oldest, which reach its local
/// replicas first.
const CHANGES_MAX: usize = 1_024;

/// The group and seq of the last thread replies, edits and recalls that were committed through this
/// node. A read must wait for these entries: they can change its answer even if it asks only for
/// other seqs.
#[derive(Default)]
pub(super) struct RecentChanges(Mutex<VecDeque<(GroupId, u64)>>);

impl RecentChanges {
    /// Whether a command is a thread reply, edit or recall, whose entry must be recorded here.
    pub(super) fn is_change(op: &command::Op) -> bool {
        op.append()
            .is_some_and(|append| append.thread != 0 || append.target != 0)
    }

    pub(super) fn note(&self, group: GroupId, seq: u64) {
        let mut changes = self.0.lock();
        if changes.len() == CHANGES_MAX {
            changes.pop_front();
        }
        changes.push_back((group, seq));
    }

    /// The seq of the newest recorded change in a group, or 0 if there is none.
    pub(super) fn newest(&self, group: GroupId) -> u64 {
        let changes = self.0.lock();
        let of_group = changes.iter().filter(|(of, _)| *of == group);
        of_group.map(|(_, seq)| *seq).max().unwrap_or(0)
    }
}

/// The highest seq that a request refers to, and so assumes to exist.
pub(super) fn highest_seq_in(wanted: &GetMessages) -> u64 {
    match wanted.thread {
        0 => wanted.seqs.iter().copied().max().unwrap_or(0),
        root => root.max(wanted.before),
    }
}

/// Waits until the local replica has the entry `seq`, or all entries that the home has. `here` and
/// `at_home` return the newest seq of the local replica and of the home. `wait` waits for a seq,
/// with a timeout.
///
/// # Errors
/// `unavailable` if the entry does not arrive: the replica would answer that it does not exist.
pub(super) async fn catch_up<W: Future<Output = Result<(), Fault>>>(
    seq: u64,
    here: impl Fn() -> Result<u64, Fault>,
    at_home: impl Future<Output = Result<u64, Fault>>,
    wait: impl FnOnce(u64) -> W,
) -> Result<(), Fault> {
    if here()? >= seq {
        return Ok(());
    }
    let needed = match at_home.await {
        Ok(newest) => seq.min(newest),
        // While the home is unreachable, an old replica is better than no answer.
        Err(fault) if is_unreachable(&fault) => return Ok(()),
        Err(fault) => return Err(fault),
    };
    wait(needed).await?;
    if here()? < needed {
        let behind = Fault::new(Code::Unavailable, "this node's copy of the group is behind");
        return Err(behind.retry_after(limits::BUSY_RETRY_MS));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
