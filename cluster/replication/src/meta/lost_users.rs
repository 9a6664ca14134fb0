//! The users whose home was given up. Only that home knew who was disabled, so all of them are
//! refused until an owner decides.

use folkmoot_wire::proto::{LostUsers, MetaState, ShardRecord};
use folkmoot_wire::{Fault, RegionId, Slot, UserId, version};

use super::checks::invalid;
use super::providers;

/// Replaces the earlier losses of these slots. The list is bounded, because only splits make ranges.
pub(super) fn add(state: &mut MetaState, now: u64, lost: &ShardRecord) {
    // A restored shard keeps its id, and can be lost again. A restore to an earlier time also
    // forgets marks, so they follow the clock.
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

/// Records that a restore begins this shard empty. The node that restores is the only voter, so it
/// can raise the apply version: an older release must not run this state, and let the users in.
pub fn lose_in_restore(state: &mut MetaState, now: u64, lost: &ShardRecord) {
    providers::raise_apply_version(state, now, version::APPLY_RECOVERY);
    add(state, now, lost);
}

/// Lets the lost users of a region in again. No state has any before apply version 17.
pub(super) fn admit(state: &mut MetaState, region: u32) -> Result<u32, Fault> {
    if state.lost_users.iter().all(|held| held.region != region) {
        return Err(invalid("no shard of this region was given up"));
    }
    for held in &mut state.lost_users {
        held.admitted |= held.region == region;
    }
    Ok(0)
}

fn latest(state: &MetaState, region: RegionId, slot: Slot) -> Option<&LostUsers> {
    state.lost_users.iter().rfind(|held| {
        held.region == u32::from(region.0)
            && (held.slot_from..=held.slot_to).contains(&u32::from(slot.0))
    })
}

/// The id of a new user. After a loss, `unique` begins with the mark of that loss, which
/// tells the user from the lost ones without a request.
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

/// The latest loss of this user's home, if the user is older than it.
#[must_use]
pub fn loss_of(state: &MetaState, user: UserId) -> Option<&LostUsers> {
    let loss = latest(state, user.region(), user.slot());
    loss.filter(|loss| !user.unique().starts_with(&loss.mark.to_be_bytes()))
}
