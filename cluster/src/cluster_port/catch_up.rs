//! The answer to a commit can reach a client before the entry reaches the local copy. A read of
//! messages waits for the entries that its client may know.

use std::collections::VecDeque;

use folkmoot_wire::proto::{GetMessages, command};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use parking_lot::Mutex;

use super::reads::is_unreachable;

/// Most changes that a node remembers. It forgets the oldest, which its copies get first.
const CHANGES: usize = 1_024;

/// The last replies in threads, edits and recalls that were committed through this node. They change
/// the answer to a read that does not name their seqs.
#[derive(Default)]
pub(super) struct RecentChanges(Mutex<VecDeque<(GroupId, u64)>>);

impl RecentChanges {
    /// Whether the entry of a command has to be noted.
    pub(super) fn concerns(op: &command::Op) -> bool {
        op.append()
            .is_some_and(|append| append.thread != 0 || append.target != 0)
    }

    pub(super) fn note(&self, group: GroupId, seq: u64) {
        let mut changes = self.0.lock();
        if changes.len() == CHANGES {
            changes.pop_front();
        }
        changes.push_back((group, seq));
    }

    /// The seq of the newest one in a group; 0: there is none.
    pub(super) fn newest(&self, group: GroupId) -> u64 {
        let changes = self.0.lock();
        let of_group = changes.iter().filter(|(of, _)| *of == group);
        of_group.map(|(_, seq)| *seq).max().unwrap_or(0)
    }
}

/// The highest seq that a request says to exist.
pub(super) fn last_named(wanted: &GetMessages) -> u64 {
    match wanted.thread {
        0 => wanted.seqs.iter().copied().max().unwrap_or(0),
        root => root.max(wanted.before),
    }
}

/// Waits until the local copy has the entry `seq`, or all that the home has. `here` and `at_home`
/// give the newest seqs of the two, and `wait` waits a limited time for a seq.
///
/// # Errors
/// `unavailable` if the entry does not arrive: the copy would answer that it does not exist.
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
        // While the home is unreachable, an old copy is better than no answer.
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
