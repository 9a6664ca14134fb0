//! Changes of groups.

use async_trait::async_trait;
use folkmoot_wire::proto::{Outcome, SealedEntry, command};
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use crate::Progress;

/// Sends commands to the homes of groups.
#[async_trait]
pub trait WritePort: Send + Sync + 'static {
    /// Proposes a command to the home of `group`, and waits until the shard has applied or
    /// refused it.
    ///
    /// # Errors
    /// The refusal. After `busy`, `unavailable` and `deadline` the caller may retry with the
    /// same ids. The cluster handles `NotLeader` itself.
    async fn propose(&self, group: GroupId, op: command::Op) -> Result<Outcome, Fault> {
        self.propose_many(group, vec![op], false)
            .await
            .pop()
            .unwrap_or_else(|| Err(Code::Internal.into()))
    }

    /// Proposes commands of one session for one group, and keeps their order. Returns the
    /// answers in the same order. With `tentative`, messages may be answered with `accepted`
    /// while the home is unreachable.
    async fn propose_many(
        &self,
        group: GroupId,
        ops: Vec<command::Op>,
        tentative: bool,
    ) -> Vec<Result<Outcome, Fault>>;

    /// Messages of the group that this region has accepted and the home has not committed yet.
    fn tentative(&self, group: &GroupId) -> Vec<SealedEntry>;

    /// Moves a read cursor, or notes a delivery. This node merges the changes of all its sessions,
    /// sends them to the home, and repeats them until the home acknowledges them. Returns false
    /// when too many changes are already waiting.
    #[must_use]
    fn move_cursor(&self, group: GroupId, user: UserId, progress: Progress) -> bool;
}
