//! The users whose home was given up. Only that home knew who was disabled, so all of them are
//! refused until an owner decides. So are the people whom a lost part of the directory may have named.

use folkmoot_wire::proto::{LostUsers, MetaState, ShardRecord};
use folkmoot_wire::{Fault, RegionId, ShardId, Slot, UserId, version};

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
    providers::raise_apply_version(state, now, version::APPLY_17);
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

/// The id of a new user whose entry belongs to the shard `directory`, if a restore has lost that shard
/// and its users are not admitted yet. The person may have had a disabled user, which nothing names any
/// longer. So the id is one of the lost ones: in their slots, and without the mark.
#[must_use]
pub fn id_in_lost_directory(
    state: &MetaState,
    directory: ShardId,
    slot: Slot,
    unique: [u8; 11],
) -> Option<UserId> {
    let shard = state.shards.iter().find(|shard| shard.id == directory.0)?;
    let region = RegionId(shard.region as u16);
    // A split leaves a shard its first slot, and its part of the directory.
    let loss = latest(state, region, Slot(shard.slot_from as u16))?;
    let slot = loss.slot_from + u32::from(slot.0) % (loss.slot_to - loss.slot_from + 1);
    (!loss.admitted).then(|| UserId::new(region, Slot(slot as u16), unique))
}

/// The latest loss of this user's home, if the user is older than it.
#[must_use]
pub fn loss_of(state: &MetaState, user: UserId) -> Option<&LostUsers> {
    let loss = latest(state, user.region(), user.slot());
    loss.filter(|loss| !user.unique().starts_with(&loss.mark.to_be_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_whom_a_lost_directory_may_have_named_is_lost_until_the_admission() {
        let shards = [(1, 0, 99), (2, 100, 199)].map(|(id, slot_from, slot_to)| ShardRecord {
            id,
            region: 1,
            slot_from,
            slot_to,
            ..ShardRecord::default()
        });
        let mut state = MetaState {
            shards: shards.to_vec(),
            ..MetaState::default()
        };
        let new = |state: &MetaState, directory: u32, slot: u16| {
            id_in_lost_directory(state, ShardId(directory), Slot(slot), [7; 11])
        };
        assert_eq!(new(&state, 2, 0), None);

        lose_in_restore(&mut state, 5_000, &shards[1]);
        assert_eq!(new(&state, 1, 150), None);
        for slot in [0, 99, 100, u16::MAX] {
            let user = new(&state, 2, slot).unwrap();
            assert!(loss_of(&state, user).is_some_and(|loss| !loss.admitted));
        }

        admit(&mut state, 1).unwrap();
        assert_eq!(new(&state, 2, 0), None);
    }
}
