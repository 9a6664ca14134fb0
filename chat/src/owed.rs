//! Keeps the positions of the consumers of events, so that a new leader continues there.

use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::proto::{KeepPositions, KeptPosition};
use folkmoot_wire::{Code, GroupId, ShardId, limits, version};

use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};
use crate::events::Position;

/// Entries that a group already had when it came to this shard, and that some consumer may lack.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Owed {
    pub group: GroupId,
    /// The first and the last of them.
    pub entries: (u64, u64),
}

impl ChatMachine {
    /// The position of the last batch; the smallest one before the first batch since the start.
    #[must_use]
    pub fn position(&self) -> Position {
        self.position
    }

    /// The entries that came with moved groups since the last call.
    pub fn take_owed(&mut self) -> Vec<Owed> {
        std::mem::take(&mut self.owed)
    }

    pub(super) fn supports_events(&self) -> bool {
        self.apply_version() >= version::APPLY_CHAT
    }

    pub(super) fn position_of(&self, step: &Step) -> Position {
        Position {
            index: step.at.index,
            generation: step.epoch.generation,
            term: step.epoch.term,
            hlc: step.proposed,
        }
    }

    pub(super) fn keep_positions(&mut self, keep: &KeepPositions) -> Answer {
        if !self.supports_events() {
            // The answer of builds that do not know this command.
            return refuse(Code::UnknownRequest, "the command has no operation");
        }
        if keep.positions.len() > limits::CONSUMERS_MAX {
            return refuse(Code::TooLarge, "the command has too many positions");
        }
        let shard = self.config.shard;
        for new in &keep.positions {
            let key = keys::outbox::position(shard, new.consumer);
            let old = match self.view.get(Table::Outbox, &key)? {
                Some(bytes) => value::decode_value::<KeptPosition>(bytes)?,
                None => KeptPosition::default(),
            };
            // A former leader can be late.
            let at = |kept: &KeptPosition| Position::from(&kept.position.unwrap_or_default());
            if at(new) > at(&old) {
                self.view.put(Table::Outbox, key, value::encode_value(new));
            }
        }
        for consumer in &keep.removed {
            let key = keys::outbox::position(shard, *consumer);
            if self.view.get(Table::Outbox, &key)?.is_some() {
                self.view.delete(Table::Outbox, key);
            }
        }
        done()
    }

    /// Gives a shard that is split off the positions of this one.
    pub(super) fn copy_positions(&mut self, child: ShardId) -> Result<(), ApplyError> {
        if !self.supports_events() {
            return Ok(());
        }
        let (from, to) = keys::outbox::positions(self.config.shard);
        for (_, bytes) in self.view.range(Table::Outbox, &from, &to)? {
            let kept: KeptPosition = value::decode_value(bytes.clone())?;
            let key = keys::outbox::position(child, kept.consumer);
            self.view.put(Table::Outbox, key, bytes);
        }
        Ok(())
    }
}
