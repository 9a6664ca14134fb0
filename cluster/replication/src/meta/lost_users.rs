//! Tracks the users whose home shard was lost and given up. Only that home knew who was disabled,
//! so all these users are refused until an owner admits them. People whose entries may have been in
//! a lost part of the directory are refused too.
//!
//! Each loss has a number, its "mark". The ids of users who are created later contain the mark,
//! which tells them apart from the lost users.

use folkmoot_wire::proto::{LostUsers, MetaState, ShardRecord};
use folkmoot_wire::{Fault, RegionId, ShardId, Slot, UserId, version};

use super::checks::invalid;
use super::providers;

/// Records the loss of a shard's users, and replaces earlier losses within its slots. The list
/// stays bounded, because only splits create new ranges of slots.
pub(super) fn add(state: &mut MetaState, now: u64, lost: &ShardRecord) {
    // Choose a new mark for this loss: a restored shard keeps its id, and can be lost again. A
    // restore to an earlier time forgets marks, so marks also follow the clock.
    let marks = state.lost_users.iter().map(|held| held.mark);
    let unused = marks.max().unwrap_or(0).wrapping_add(1);
    let mark = unused.max(u32::try_from(now / 1_000).unwrap_or(0));
    state.lost_users.retain(|held| {
        held.region != lost.region || held.slot_from < lost.slot_from || held.slot_to > lost.slot_to
    });
    state.lost_users.push(LostUsers {
        region: lost.region,
        slot_from: lost.slot_from,
        slot_to: lost.slot_to,
        mark,
        lost_ms: now,
        admitted: false,
    });
}

/// Records that a restore starts this shard empty, so that its users are lost. Also raises the
/// apply version, because an older release must not run this state and let those users in. The
/// restoring node can do that, because it is the only voter.
pub fn lose_in_restore(state: &mut MetaState, now: u64, lost: &ShardRecord) {
    providers::raise_apply_version(state, now, version::APPLY_17);
    add(state, now, lost);
}

/// Admits the lost users of a region again. There are no lost users before apply version 17.
pub(super) fn admit(state: &mut MetaState, region: u32) -> Result<u32, Fault> {
    if state.lost_users.iter().all(|held| held.region != region) {
        return Err(invalid("no shard of this region was given up"));
    }
    for held in &mut state.lost_users {
        held.admitted |= held.region == region;
    }
    Ok(0)
}

/// The latest loss that includes this slot of the region.
fn latest(state: &MetaState, region: RegionId, slot: Slot) -> Option<&LostUsers> {
    state.lost_users.iter().rfind(|held| {
        held.region == u32::from(region.0)
            && (held.slot_from..=held.slot_to).contains(&u32::from(slot.0))
    })
}

/// Builds the id of a new user. After a loss of the slot's shard, the id's `unique` part begins
/// with the mark of that loss, which distinguishes the user from the lost users without a request.
#[must_use]
pub fn new_user_id(
    state: &MetaState,
    region: RegionId,
    slot: Slot,
    mut unique: [u8; 11],
) -> UserId {
    if let Some(loss) = latest(state, region, slot) {
        unique[..4].copy_from_slice(&loss.mark.to_be_bytes());
    }
    UserId::new(region, slot, unique)
}

/// Builds the id of a new user whose directory entry belongs to the shard `directory`, if a restore
/// has lost that shard and its users are not admitted yet; otherwise `None`. The person may have
/// had a disabled user, to which nothing refers any longer. So the new id looks like a lost user's:
/// it is in their slots, and lacks the mark.
#[must_use]
pub fn id_in_lost_directory(
    state: &MetaState,
    directory: ShardId,
    slot: Slot,
    unique: [u8; 11],
) -> Option<UserId> {
    let shard = state.shards.iter().find(|shard| shard.id == directory.0)?;
    let region = RegionId(shard.region as u16);
    // Find the loss by the shard's first slot: after a split, a shard keeps that slot and its part
    // of the directory.
    let loss = latest(state, region, Slot(shard.slot_from as u16))?;
    let slot = loss.slot_from + u32::from(slot.0) % (loss.slot_to - loss.slot_from + 1);
    (!loss.admitted).then(|| UserId::new(region, Slot(slot as u16), unique))
}

/// The latest loss of this user's home, if the user was created before that loss.
#[must_use]
pub fn loss_of(state: &MetaState, user: UserId) -> Option<&LostUsers> {
    let loss = latest(state, user.region(), user.slot());
    loss.filter(|loss| !user.unique().starts_with(&loss.mark.to_be_bytes()))
}

#[cfg(test)]
mod tests;
