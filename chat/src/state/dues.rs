//! Timed tasks ("dues"): the payments that follow from applied commands, scheduled messages, the
//! checks of calls and of streamed messages, automatic reports to moderators, and sweeps. The
//! leader of the shard runs them, at least once, and in no particular order.
//!
//! They are not in the outbox itself, because a ledger that does not answer would delay all later
//! deliveries.

use bytes::Bytes;
use folkmoot_storage::{Direction, Read, StoreError, Table, keys, value};
use folkmoot_wire::proto::{DueDone, ScheduledMessage, SendScheduled, StoredDue};
use folkmoot_wire::{GroupId, ShardId, UserId};
use prost::Message;

use super::State;

/// The due time under which the tasks of sweeps are stored. This time is never reached: sweeps take
/// long, so the leader runs them separately. Erasures that only wait for their certificate use
/// `SWEEPS_MS + 1`.
pub const SWEEPS_MS: u64 = 1 << 62;

/// The offset that is added to the due times of tasks with reports. These tasks may have to wait
/// for moderators, so the leader runs them separately.
pub const REPORTS_MS: u64 = 1 << 61;

/// A task and the time at which it is due.
#[derive(Debug, Clone, PartialEq)]
pub struct Due {
    /// The time from which it is due, in milliseconds since 1970.
    pub ms: u64,
    /// Distinguishes the task from others with the same due time.
    pub id: Bytes,
    /// What to do.
    pub task: StoredDue,
}

impl Due {
    /// The command that postpones this task until `again_ms`, or removes it if that is 0.
    #[must_use]
    pub fn done(&self, again_ms: u64) -> DueDone {
        DueDone {
            due_ms: self.ms,
            id: self.id.clone(),
            again_ms,
        }
    }
}

/// Derives the id of a task. Two tasks may share an id only if either one does the work of both,
/// because a postponed task can get any time, and replaces a task with the same time and id.
fn task_id(task: &StoredDue) -> Vec<u8> {
    if let Some(report) = &task.report {
        let hash = blake3::hash(&report.encode_to_vec());
        return [
            &task.group[..],
            &task.seq.to_be_bytes()[..],
            &hash.as_bytes()[..8],
            // The task of a repeated message must not replace the one with the text.
            &[u8::from(task.entry.is_some())],
        ]
        .concat();
    }
    match (&task.payment, &task.scheduled) {
        (Some(payment), _) => payment.id.to_vec(),
        (None, Some(send)) => {
            let mut id = [&task.group[..], &send.user[..], &send.id.to_be_bytes()[..]].concat();
            // Tasks from before apply version 16 have no `made_ms`, and keep their ids.
            if send.made_ms > 0 {
                id.extend(send.at_ms.to_be_bytes());
            }
            id
        }
        (None, None) if task.sweep_run > 0 => {
            [&task.group[..], &task.sweep_run.to_be_bytes()[..]].concat()
        }
        (None, None) if task.call.is_some() => {
            [&task.group[..], &task.seq.to_be_bytes()[..], b"call"].concat()
        }
        (None, None) if task.interrupts => {
            [&task.group[..], &task.seq.to_be_bytes()[..], b"stream"].concat()
        }
        (None, None) => Vec::new(),
    }
}

/// The task that posts a scheduled message.
pub(crate) fn scheduled_task(
    group: GroupId,
    user: UserId,
    message: &ScheduledMessage,
) -> StoredDue {
    StoredDue {
        group: group.to_bytes(),
        scheduled: Some(SendScheduled {
            user: user.to_bytes(),
            id: message.id,
            at_ms: message.at_ms,
            disabled: false,
            made_ms: message.made_ms,
        }),
        ..StoredDue::default()
    }
}

/// The first `limit` tasks of a shard that are due between these two times.
///
/// # Errors
/// When the store fails or a record does not decode.
pub fn dues(
    read: &dyn Read,
    shard: ShardId,
    (from, to): (u64, u64),
    limit: usize,
) -> Result<Vec<Due>, StoreError> {
    let from = keys::outbox::due(shard, from, &[]);
    let to = keys::outbox::due(shard, to.saturating_add(1), &[]);
    let found = read.scan(Table::Outbox, &from, &to, limit, Direction::Forward)?;
    let due = |(key, bytes): (Bytes, Bytes)| {
        let (ms, id) = keys::outbox::parse_due(&key)?;
        let id = key.slice_ref(id);
        let task = value::decode_value(bytes)?;
        Ok(Due { ms, id, task })
    };
    found.into_iter().map(due).collect()
}

impl State {
    /// Adds a task that is due at `ms`.
    pub(crate) fn add_due(&mut self, ms: u64, task: &StoredDue) {
        let key = keys::outbox::due(self.config.shard, ms, &task_id(task));
        self.view.put(Table::Outbox, key, value::encode_value(task));
        self.dues_added += 1;
    }

    /// Removes a task, if this shard has it for the time `ms`.
    pub(crate) fn remove_due(&mut self, ms: u64, task: &StoredDue) {
        let key = keys::outbox::due(self.config.shard, ms, &task_id(task));
        self.view.delete(Table::Outbox, key);
    }
}
