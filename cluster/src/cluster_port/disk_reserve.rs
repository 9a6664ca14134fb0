//! Refuses new messages and groups while a node that would store them is short of disk space. A
//! full disk stops a node, and the voters of a shard fill their disks at the same pace.

use folkmoot_wire::entry::{APPEND_CALL, APPEND_PACKET, APPEND_POLL};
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
        let me = self.read_router.peers.me();
        let stores = |node| {
            node == me
                || self
                    .view
                    .home_of(group)
                    .is_some_and(|home| home.voters.contains(&node))
        };
        let node = self
            .view
            .short_of_disk()
            .into_iter()
            .find(|node| stores(*node))?;
        let position = ops.iter().position(needs_space)?;
        let detail = format!("the server is short of disk space on node {node}");
        let fault = Fault::new(Code::Busy, detail).retry_after(limits::DISK_RETRY_MS);
        Some((position, fault))
    }
}

/// Whether a command adds content. Recalls, moderation and changes of members use the reserve.
fn needs_space(op: &command::Op) -> bool {
    use command::Op::{AddHistory, AddScheduled, EditNote, SetSticker};
    if matches!(op, AddHistory(_) | AddScheduled(_) | EditNote(_))
        || matches!(op, SetSticker(set) if !set.removed)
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
