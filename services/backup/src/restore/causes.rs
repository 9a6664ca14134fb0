//! Keeps a restore from having an effect without its cause. The clocks of two leaders differ a
//! little, so a time alone can cut between a command in one shard and its cause in another.

use folkmoot_chat::{applied, home_record};
use folkmoot_replication::placement::Placement;
use folkmoot_storage::{Read, StoreError};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Command, HomePhase, StoredHome};
use folkmoot_wire::{GroupId, ShardId};

/// Whether the store already contains the causes of this command of `shard`: what other shards did
/// before it.
pub(super) fn has_causes(
    store: &dyn Read,
    placement: &Placement,
    shard: ShardId,
    command: &Command,
) -> Result<bool, StoreError> {
    let group = GroupId::from_slice(&command.group).ok();
    let home_in = |shard: ShardId| -> Result<StoredHome, StoreError> {
        let Some(group) = &group else {
            return Ok(StoredHome::default());
        };
        // The slot of the group may belong to a child of that shard by now.
        let own = home_record(store, shard, group)?;
        let heir = placement.shard_since(shard, group).map(|heir| heir.id);
        let inherited = heir.map(|heir| home_record(store, heir, group));
        Ok(own.or(inherited.transpose()?.flatten()).unwrap_or_default())
    };
    // Whether the other shard of a group's move is past `phase`. If there is no other shard, the
    // command is a duplicate.
    let has_left = |other: u32, epoch: u64, phase: HomePhase| -> Result<bool, StoreError> {
        if other == ShardId::META.0 {
            return Ok(true);
        }
        let there = home_in(ShardId(other))?;
        Ok(there.epoch > epoch || (there.epoch == epoch && there.phase() != phase))
    };
    match &command.op {
        Some(Op::Delivery(delivery) | Op::NewDelivery(delivery)) => {
            let source = applied(store, ShardId(delivery.source_shard))?;
            Ok(source.is_some_and(|source| delivery.number < source.next_outbox))
        }
        Some(Op::ActivateGroup(step)) => {
            has_left(home_in(shard)?.peer, step.epoch, HomePhase::Leaving)
        }
        Some(Op::EndMove(step)) => has_left(home_in(shard)?.peer, step.epoch, HomePhase::Arriving),
        Some(Op::SetRedirect(step)) => has_left(step.to_shard, step.epoch, HomePhase::Arriving),
        _ => Ok(true),
    }
}
