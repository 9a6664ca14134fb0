//! Lets messages that expire wait while this node doubts a step of its clock. Their age counts from
//! their stamp, so they would expire early by the size of the step if it turns out to be right.

use folkmoot_actions::watching::group_of;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::error::Reason;
use folkmoot_wire::expiry::Period;
use folkmoot_wire::proto::{Head, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, limits};

use super::NodePort;
use super::disk_reserve::adds_content;

/// Why a message has to wait.
pub(crate) fn clock_is_doubted() -> Fault {
    Fault::new(Code::Busy, Reason::CLOCK_JUMPED.detail).retry_after(limits::CLOCK_RETRY_MS)
}

impl NodePort {
    /// The position of the first command that has to wait for the clock, and the reason.
    pub(super) async fn first_that_expires(
        &self,
        group: GroupId,
        ops: &[command::Op],
    ) -> Option<(usize, Fault)> {
        // If the home does not answer, it stamps the message only when it is back.
        let row = self.row(group, RowKey::Group).await.ok().flatten();
        let value = group_of(row).unwrap_or_default();
        let retention = self.view.placement().retention_limits();
        let has_period = Period::of(&group, &value, &Head::default(), &retention).keep_ms() > 0;
        let expires = |op: &command::Op| {
            op.append()
                .is_some_and(|append| append.keep_ms > 0 || (has_period && adds_content(op)))
        };
        Some((ops.iter().position(expires)?, clock_is_doubted()))
    }
}
