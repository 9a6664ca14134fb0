//! Stores the positions of the consumers of events, so that a new leader resumes from them.

use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::proto::{KeepPositions, KeptPosition};
use folkmoot_wire::{Code, ShardId, limits};

use crate::answer::{Answer, ApplyError, done, refuse};
use crate::events::Position;
use crate::state::State;

pub(crate) fn keep(state: &mut State, keep: KeepPositions) -> Answer {
    if keep.positions.len() > limits::CONSUMERS_MAX {
        return refuse(Code::TooLarge, "the command has too many positions");
    }
    let shard = state.config.shard;
    for new in &keep.positions {
        let key = keys::outbox::position(shard, new.consumer);
        let old = match state.view.get(Table::Outbox, &key)? {
            Some(bytes) => value::decode_value::<KeptPosition>(bytes)?,
            None => KeptPosition::default(),
        };
        // A position never moves back, because a former leader's command can arrive late.
        let at = |kept: &KeptPosition| Position::from(&kept.position.unwrap_or_default());
        if at(new) > at(&old) {
            state.view.put(Table::Outbox, key, value::encode_value(new));
        }
    }
    for consumer in keep.removed {
        let key = keys::outbox::position(shard, consumer);
        if state.view.get(Table::Outbox, &key)?.is_some() {
            state.view.delete(Table::Outbox, key);
        }
    }
    done()
}

/// Copies this shard's consumer positions to a shard that is split off.
pub(super) fn copy_to(state: &mut State, child: ShardId) -> Result<(), ApplyError> {
    let (from, to) = keys::outbox::positions(state.config.shard);
    for (_, bytes) in state.view.range(Table::Outbox, &from, &to)? {
        let kept: KeptPosition = value::decode_value(bytes.clone())?;
        let key = keys::outbox::position(child, kept.consumer);
        state.view.put(Table::Outbox, key, bytes);
    }
    Ok(())
}
