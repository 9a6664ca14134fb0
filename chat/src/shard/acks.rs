//! Commands with which the leader acknowledges finished work: delivered effects and completed
//! tasks.

use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::proto::{DueDone, OutboxAck, StoredDue};

use crate::answer::{Answer, done};
use crate::state::State;

/// Deletes the delivered effects from the outbox.
pub(crate) fn outbox_ack(state: &mut State, ack: OutboxAck) -> Answer {
    let up_to = ack.up_to.min(state.applied.next_outbox.saturating_sub(1));
    for number in state.applied.outbox_acked + 1..=up_to {
        let key = keys::outbox::key(state.config.shard, number);
        state.view.delete(Table::Outbox, key);
    }
    state.applied.outbox_acked = state.applied.outbox_acked.max(up_to);
    done()
}

/// Deletes a timed task, or postpones it.
pub(crate) fn due_done(state: &mut State, finished: DueDone) -> Answer {
    let key = keys::outbox::due(state.config.shard, finished.due_ms, &finished.id);
    let Some(bytes) = state.view.get(Table::Outbox, &key)? else {
        return done();
    };
    state.view.delete(Table::Outbox, key);
    if finished.again_ms > 0 {
        let mut task: StoredDue = value::decode_value(bytes)?;
        task.attempts += 1;
        state.add_due(finished.again_ms, &task);
    }
    done()
}
