//! Adds the operator's retention limits to the commands with which a group records what has expired
//! so far. A shard does not know these limits itself.

use folkmoot_ports::restored;
use folkmoot_wire::entry::{APPEND_MARKS, APPEND_SETTINGS};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, ProfileBody};
use prost::Message;

use super::NodePort;
use super::archived_targets::append_of;

/// Whether an append changes the retention period of its group.
fn sets_period(append: &Append) -> bool {
    append.kind & !APPEND_MARKS == APPEND_SETTINGS
        && ProfileBody::decode(append.body.clone())
            .is_ok_and(|body| body.settings.is_some_and(|change| change.sets_period()))
}

impl NodePort {
    pub(super) fn add_retention_limits(&self, ops: &mut [Op]) {
        for op in ops {
            if let Op::AddHistory(history) = op {
                history.limits = Some(self.view.placement().retention_limits());
            } else if let Op::MigrateMessages(batch) = op {
                batch.limits = Some(self.view.placement().retention_limits());
            } else if let Op::RecallAll(recall) | Op::RecallAllKeepingMessages(recall) = op {
                let placement = self.view.placement();
                if let Some(check) = &mut recall.hold_check
                    && !restored::is_paused(placement.state())
                {
                    check.limits = Some(placement.retention_limits());
                }
            } else if let Some(append) = append_of(op).filter(|append| sets_period(append)) {
                let placement = self.view.placement();
                // Add no limits while a restored cluster is paused: somebody may be removing the
                // retention period to save messages.
                if !restored::is_paused(placement.state()) {
                    let check = append.hold_check.get_or_insert_default();
                    check.limits = Some(placement.retention_limits());
                }
            }
        }
    }
}
