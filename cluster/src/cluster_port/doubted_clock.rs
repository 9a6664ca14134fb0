//! Defers messages that expire while this node is unsure whether a jump of its clock was correct.
//! Their age counts from their timestamp, so if the jump turns out to be correct, they would expire
//! early by its size.

use folkmoot_actions::watching::group_of;
use folkmoot_ports::ReadPort;
use folkmoot_wire::error::Reason;
use folkmoot_wire::expiry::Period;
use folkmoot_wire::proto::{GroupValue, Head, RetentionLimits, Row, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, limits};

use super::NodePort;
use super::disk_reserve::adds_content;

/// The error for a message that has to wait until a jump of the clock is resolved.
pub(crate) fn clock_is_doubted() -> Fault {
    Fault::new(Code::Busy, Reason::CLOCK_JUMPED.detail).retry_after(limits::CLOCK_RETRY_MS)
}

/// Whether the messages of the group with this row may expire. If the row could not be read,
/// assumes that the group has a retention period.
fn may_have_period(
    group: &GroupId,
    row: Result<Option<Row>, Fault>,
    retention: &RetentionLimits,
) -> bool {
    let value = match row {
        Ok(row) => group_of(row).unwrap_or_default(),
        Err(fault) if fault.code == Code::NotFound => GroupValue::default(),
        Err(_) => return true,
    };
    Period::of(group, &value, &Head::default(), retention).keep_ms() > 0
}

impl NodePort {
    /// The position of the first command whose message would expire, and the error that makes it
    /// wait for the clock. `None` if there is no such command.
    pub(super) async fn first_that_expires(
        &self,
        group: GroupId,
        ops: &[command::Op],
    ) -> Option<(usize, Fault)> {
        // Read at the home, because the local replica may lack a retention period that was set a
        // moment ago.
        let row = self.row_at_home(group, RowKey::Group).await;
        let retention = self.view.placement().retention_limits();
        let has_period = may_have_period(&group, row, &retention);
        let expires = |op: &command::Op| {
            op.append()
                .is_some_and(|append| append.keep_ms > 0 || (has_period && adds_content(op)))
        };
        Some((ops.iter().position(expires)?, clock_is_doubted()))
    }
}

#[cfg(test)]
mod tests;
