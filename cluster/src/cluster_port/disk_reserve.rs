//! Refuses new messages and groups while their shard lacks a majority of voters with disk space. A
//! full disk stops a node, so some space is reserved to keep reads, recalls and moderation working.

use folkmoot_replication::placement::outage::voter_without_space;
use folkmoot_wire::entry::{APPEND_CALL, APPEND_PACKET, APPEND_POLL};
use folkmoot_wire::error::Reason;
use folkmoot_wire::proto::{Kind, Streaming, command};
use folkmoot_wire::{Code, Fault, GroupId, limits};

use super::NodePort;

impl NodePort {
    /// The position of the first command that has to wait for disk space, and the reason. The
    /// commands after it wait too, so that they keep their order.
    pub(super) fn first_without_space(
        &self,
        group: &GroupId,
        ops: &[command::Op],
    ) -> Option<(usize, Fault)> {
        let short = self.view.short_of_disk();
        if short.is_empty() {
            return None;
        }
        let home = self.view.home_of(group)?;
        let node = voter_without_space(&home, &short, |node| self.view.alive(node))?;
        let position = ops.iter().position(adds_content)?;
        let detail = Reason::DISK_SHORT.with(node);
        let fault = Fault::new(Code::Busy, detail).retry_after(limits::DISK_RETRY_MS);
        Some((position, fault))
    }
}

/// Whether a command adds content. Recalls, moderation and changes of members do not count, so they
/// may use the reserved space.
pub(super) fn adds_content(op: &command::Op) -> bool {
    use command::Op::{AddHistory, AddScheduled, EditNote, MigrateMessages, SetSticker};
    if matches!(
        op,
        AddHistory(_) | MigrateMessages(_) | AddScheduled(_) | EditNote(_)
    ) || matches!(op, SetSticker(set) if !set.removed)
    {
        return true;
    }
    op.append().is_some_and(|append| {
        matches!(append.kind, APPEND_POLL | APPEND_PACKET | APPEND_CALL)
            || append.keep_ms > 0
            || matches!(append.streaming(), Streaming::Writing | Streaming::Finished)
            || matches!(
                append.kind(),
                Kind::Message | Kind::Action | Kind::Notice | Kind::Edit | Kind::Create
            )
    })
}
