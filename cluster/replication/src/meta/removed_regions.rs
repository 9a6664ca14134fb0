//! Removes regions. The ids of groups and users contain the region in which they were created, so
//! that region's shards exist forever: another region, the *heir*, takes them over. A lost shard
//! starts again empty, under a new id, so that nothing mistakes it for the old one.

#[cfg(test)]
mod tests;

use folkmoot_wire::proto::{MetaState, RemoveRegion, ShardRecord};
use folkmoot_wire::{Code, Fault, limits, version};

use super::checks::{check_supported, invalid};
use super::{jurisdictions, lost_users};
use crate::placement::plan::takes_votes;

/// The state remembers this many lost shards, and then forgets the oldest.
const GIVEN_UP_MAX: usize = 4 * limits::SHARDS_PER_REGION_MAX as usize;

/// Gives the shards of a region to its heir, drains its nodes, and replaces the lost shards in
/// `remove.give_up` with empty ones. A repetition changes nothing.
pub(super) fn remove(state: &mut MetaState, now: u64, remove: &RemoveRegion) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_17)?;
    let named = |name: &str| state.regions.iter().find(|region| region.name == name);
    let id = named(&remove.region).ok_or(Code::UnknownRegion)?.id;
    let node = state.nodes.iter().find(|node| node.id == remove.heir_node);
    let node = node.filter(|node| !node.left && takes_votes(node));
    let heir = node.and_then(|node| named(&node.region));
    let Some(heir) = heir.filter(|heir| heir.id != id && heir.heir == 0) else {
        return Err(invalid(
            "the shards need a node with votes in a region that stays",
        ));
    };
    jurisdictions::check_heir(state, id, &heir.name)?;
    let heir = heir.id;
    let regions = state.regions.iter();
    let kept = regions.filter(|region| region.id == id || region.heir == id);
    let kept: Vec<u32> = kept.map(|region| region.id).collect();
    check_loss(state, &kept, &remove.give_up)?;

    let confined = jurisdictions::confined(state);
    for region in &mut state.regions {
        if kept.contains(&region.id) {
            region.heir = heir;
        }
    }
    jurisdictions::start_settling(state, &confined);
    for node in &mut state.nodes {
        node.draining |= node.region == remove.region && !node.left;
    }
    for shard in &remove.give_up {
        give_up(state, now, *shard, remove.heir_node);
    }
    Ok(0)
}

/// Checks that the shards in `lost` may be given up. `kept` lists the regions whose shards the
/// removed region hosts, including itself.
fn check_loss(state: &MetaState, kept: &[u32], lost: &[u32]) -> Result<(), Fault> {
    if state
        .directory
        .iter()
        .any(|range| lost.contains(&range.shard))
    {
        return Err(invalid(
            "the lost shards have the user directory, without which nobody is known: restore the cluster instead",
        ));
    }
    for shard in &state.shards {
        let (id, is_lost) = (shard.id, lost.contains(&shard.id));
        if is_lost && !kept.contains(&shard.region) {
            return Err(invalid(format!("shard {id} belongs to another region")));
        }
        if shard.unborn && is_lost != lost.contains(&shard.parent) {
            let detail = format!("shard {id} is being split off");
            return Err(Fault::new(Code::Busy, detail));
        }
    }
    Ok(())
}

/// Replaces a lost shard with an empty one on the node `voter`, and records the users of the lost
/// shard as lost.
fn give_up(state: &mut MetaState, now: u64, shard: u32, voter: u32) {
    let Some(at) = state.shards.iter().position(|record| record.id == shard) else {
        return;
    };
    let lost = state.shards.remove(at);
    state.shards.push(ShardRecord {
        id: state.next_shard,
        region: lost.region,
        slot_from: lost.slot_from,
        slot_to: lost.slot_to,
        voters: vec![voter],
        // The Raft terms start again, so raise the generation to keep the epochs increasing.
        generation: lost.generation + 1,
        ..ShardRecord::default()
    });
    state.next_shard += 1;
    lost_users::add(state, now, &lost);
    if state.given_up.len() >= GIVEN_UP_MAX {
        state.given_up.remove(0);
    }
    state.given_up.push(lost);
}
