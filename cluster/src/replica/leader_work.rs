//! Tells the tasks of a shard's leader that applied commands have created work for those tasks.
//! Most commands leave none, and then no task wakes or reads the store.

use std::collections::BTreeSet;

use folkmoot_chat::ChatMachine;
use folkmoot_wire::GroupId;
use folkmoot_wire::limits::retention::DEADLINES;
use tokio::sync::watch;

/// The signals that wake the leader's tasks of one replica. A signal changes only after the change
/// is visible in the store.
#[derive(Clone, Default)]
pub struct LeaderWork {
    /// Changes when the outbox may have new deliveries.
    pub outbox: watch::Sender<(u64, u64)>,
    /// Changes when there may be new timed tasks, such as payments for the ledger.
    pub dues: watch::Sender<u64>,
    /// Whether the shard has records of moved groups.
    pub has_moves: watch::Sender<bool>,
    /// The groups that got a retention period or an expiry timer since the leader last emptied this
    /// set. If the set has reached [`DEADLINES`] groups, others may be missing.
    pub deadlines: watch::Sender<BTreeSet<GroupId>>,
}

impl LeaderWork {
    /// Wakes the tasks for which the machine has something new.
    pub(crate) fn applied(&self, machine: &ChatMachine) {
        set(&self.outbox, machine.outbox_version());
        set(&self.dues, machine.dues_version());
        set(&self.has_moves, machine.has_moves());
    }

    /// Notes groups in which something will expire.
    pub(crate) fn add_deadlines(&self, groups: BTreeSet<GroupId>) {
        if groups.is_empty() {
            return;
        }
        self.deadlines.send_if_modified(|known| {
            let was_empty = known.is_empty();
            let room = DEADLINES.saturating_sub(known.len());
            known.extend(groups.into_iter().take(room));
            was_empty
        });
    }

    /// Wakes all tasks, because the machine has a new state.
    pub(crate) fn loaded(&self, machine: &ChatMachine) {
        self.outbox.send_replace(machine.outbox_version());
        self.dues.send_replace(machine.dues_version());
        self.has_moves.send_replace(machine.has_moves());
    }
}

/// Sets the value, and wakes the watchers only if it has changed.
fn set<T: Copy + PartialEq>(signal: &watch::Sender<T>, value: T) {
    signal.send_if_modified(|last| std::mem::replace(last, value) != value);
}
