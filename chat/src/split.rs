//! Splits slots off a shard into a new shard.
//!
//! Data under the keys of groups stays where it is; from this command on it
//! belongs to the new shard. Only the shard's own records about groups get new
//! keys. The cost of a split therefore depends on the number of moved groups,
//! not on all groups. Each replica of the new shard starts when it applies this
//! command, and all of them start with the same state.

use folkmoot_storage::{Read, StoreError, Table, keys, value};
use folkmoot_wire::proto::{HomePhase, SlotRange, SplitOff, StoredApplied, StoredHome};
use folkmoot_wire::{Code, GroupId, ShardId, Slot};

use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};
use folkmoot_storage::keys::slots::{Slots, has_slot};

/// The applied state of a local replica; `None` if it has applied nothing.
///
/// # Errors
/// When the store fails or the record does not decode.
pub fn applied(read: &dyn Read, shard: ShardId) -> Result<Option<StoredApplied>, StoreError> {
    let stored = read.get(Table::Shards, &keys::shards::key(shard))?;
    stored.map(value::decode_value).transpose()
}

fn range(slots: SlotRange) -> Slots {
    (Slot(slots.from as u16), Slot(slots.to as u16))
}

/// The slots of a shard by the applied state of a local replica; `None` if it
/// still has all slots from its creation.
///
/// # Errors
/// As [`applied`].
pub fn slots_held(read: &dyn Read, shard: ShardId) -> Result<Option<Slots>, StoreError> {
    Ok(applied(read, shard)?
        .and_then(|applied| applied.slots)
        .map(range))
}

impl ChatMachine {
    /// The first and last slot of the shard now.
    #[must_use]
    pub fn slots(&self) -> Slots {
        self.applied.slots.map_or(self.config.slots, range)
    }

    /// Whether the shard has records of moved groups.
    #[must_use]
    pub fn has_moves(&self) -> bool {
        self.applied.moves
    }

    /// The shard that was split off since the last call.
    pub fn take_child(&mut self) -> Option<ShardId> {
        self.child.take()
    }

    pub(super) fn split_off(&mut self, step: &Step, split: &SplitOff) -> Answer {
        let (first, last) = self.slots();
        let at = Slot(split.from as u16);
        if at > last {
            return done(); // already applied: it was proposed twice
        }
        if at <= first {
            return refuse(
                Code::Invalid,
                format!("the shard would keep no slots before {}", at.0),
            );
        }
        let child = ShardId(split.shard);
        let theirs = (at, last);
        let records = self.records_of(theirs)?;
        let us = self.config.shard.0;
        for (group, mut home) in records {
            // The new shard continues the move. The destination knows the group
            // as one of the old shard.
            if matches!(home.phase(), HomePhase::Leaving | HomePhase::Fenced) {
                home.leaves_as = match home.leaves_as {
                    0 => us,
                    earlier => earlier,
                };
            }
            self.view
                .delete(Table::Shards, keys::homes::key(self.config.shard, &group));
            let record = value::encode_value(&home);
            self.view
                .put(Table::Shards, keys::homes::key(child, &group), record);
        }
        let begins = StoredApplied {
            index: step.at.index,
            apply_version: self.applied.apply_version,
            next_outbox: 1,
            outbox_waits: self.undelivered(),
            last_hlc: self.applied.last_hlc,
            moves: self.applied.moves,
            slots: Some(slot_range(theirs)),
            ..StoredApplied::default()
        };
        self.view.put(
            Table::Shards,
            keys::shards::key(child),
            value::encode_value(&begins),
        );
        self.copy_positions(child)?;
        let ours = (first, Slot(at.0 - 1));
        self.applied.slots = Some(slot_range(ours));
        self.applied.split_at = step.at.index;
        self.applied.split_off = child.0;
        self.homes.keep(|group| has_slot(ours, group));
        self.child = Some(child);
        done()
    }

    /// The number up to which the old shard must deliver before the new shard
    /// may deliver: an effect must not overtake an earlier effect of the same
    /// group.
    fn undelivered(&self) -> u64 {
        let given = self.applied.next_outbox.saturating_sub(1);
        let waits = self.applied.outbox_acked < given || self.applied.outbox_waits > 0;
        if waits { given + 1 } else { 0 }
    }

    /// Lets the outbox start: the old shard has delivered everything up to
    /// `up_to`, and does not wait itself.
    pub(super) fn begin_outbox(&mut self, up_to: u64) -> Answer {
        if up_to.saturating_add(1) < self.applied.outbox_waits {
            return refuse(
                Code::Busy,
                "the old shard has not delivered everything from before the split",
            );
        }
        self.applied.outbox_waits = 0;
        done()
    }

    /// The home records of the groups in these slots.
    fn records_of(&self, slots: Slots) -> Result<Vec<(GroupId, StoredHome)>, ApplyError> {
        let (from, to) = keys::homes::shard_range(self.config.shard);
        let mut records = Vec::new();
        for (key, bytes) in self.view.range(Table::Shards, &from, &to)? {
            let (_, group) = keys::homes::parse(&key)?;
            if has_slot(slots, &group) {
                records.push((group, value::decode_value(bytes)?));
            }
        }
        Ok(records)
    }
}

fn slot_range((from, to): Slots) -> SlotRange {
    SlotRange {
        from: u32::from(from.0),
        to: u32::from(to.0),
    }
}
