//! The list of a user's groups: one row for each group, in the user's self group.

use bytes::Bytes;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    DepartureValue, ListedBody, ListedEffect, ListedValue, MemberStatus, PairValue,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId, version};

use super::{contacts, names, private};
use crate::answer::ApplyError;
use crate::state::group::Group;
use crate::state::order::Age;

/// Adds this group to the list of a user. `peer`: the other member of a new direct group.
pub(super) fn add(
    group: &mut Group,
    user: UserId,
    age: Age,
    peer: Option<UserId>,
) -> Result<(), ApplyError> {
    send(group, user, age, true, peer)
}

/// Removes this group from the list of a user.
pub(super) fn remove(group: &mut Group, user: UserId, age: Age) -> Result<(), ApplyError> {
    send(group, user, age, false, None)
}

/// Tells the user's self group to add this group to its list if `listed`, or else to remove it.
fn send(
    group: &mut Group,
    user: UserId,
    age: Age,
    listed: bool,
    peer: Option<UserId>,
) -> Result<(), ApplyError> {
    let value = group.value()?.unwrap_or_default();
    let member = group.member(user)?;
    // Retention removes a dissolved group with all that its members wrote.
    let is_removed = value.dissolved && member.status() == MemberStatus::None;
    // Record no departure for a user who was only added. Otherwise strangers could fill the self
    // group by adding and removing its user.
    let has_traces = !is_removed && !member.authority.only_added;
    let notes_departure = !listed && has_traces && group.supports(version::APPLY_15);
    let peer = peer.or_else(|| value.peer_of(user).filter(|_| listed));
    // Before version 18, the self group does not learn the nick of a new member.
    let (nick_hash, joined_ms) = match listed && group.supports(version::APPLY_18) {
        true => (
            names::nick_hash(&member.own.nick),
            group.proposed().millis(),
        ),
        false => (0, 0),
    };
    let effect = ListedEffect {
        user: user.to_bytes(),
        nick_hash,
        joined_ms,
        listed: Some(ListedBody {
            group: group.id().to_bytes(),
            listed,
            source_seq: age.seq,
            source_quiet: age.quiet,
            // The name of a deleted group must not outlast it in the self groups of its members.
            name: match value.deleted {
                true => String::new(),
                false => value.name,
            },
            peer: peer.map(|peer| peer.to_bytes()).unwrap_or_default(),
            left_ms: match notes_departure {
                true => group.proposed().millis(),
                false => 0,
            },
        }),
    };
    group.send_effect(user.self_group(), Effect::Listed(effect));
    Ok(())
}

/// Changes the list in this self group, unless it has a later change for the same group.
pub(crate) fn receive(group: &mut Group, effect: &ListedEffect) -> Result<(), ApplyError> {
    let Some(change) = &effect.listed else {
        return Ok(());
    };
    let Ok(source) = GroupId::from_slice(&change.group) else {
        return Ok(());
    };
    let held = group.row::<ListedValue>(RowKey::Listed(source))?;
    if let Some(held) = &held
        && (held.source_seq, held.source_quiet) >= (change.source_seq, change.source_quiet)
    {
        return Ok(());
    }
    let former_peer = held.as_ref().and_then(peer_in);
    if held.as_ref().is_none_or(|held| !held.listed) {
        names::correct_late_join(group, source, effect)?;
        if change.listed {
            private::set_join_refusal(group, source, None)?;
        }
    }
    let joined_seq = match held {
        _ if !change.listed || !group.supports(version::APPLY_16) => 0,
        // A request to join lists the group again for its admins.
        Some(held) if held.listed => held.joined().unwrap_or(0),
        _ => change.source_seq,
    };
    // A shard can get effects from one that is already at version 18. Until it is too, it must
    // ignore their new fields, as older voters do.
    let is_upgraded = group.supports(version::APPLY_18);
    let has_nick = effect.joined_ms > 0 && effect.nick_hash != names::nick_hash("");
    let listed = ListedValue {
        joined_seq,
        has_nick: has_nick && is_upgraded,
        source_seq: change.source_seq,
        source_quiet: change.source_quiet,
        listed: change.listed,
        name: change.name.clone(),
        // The id of a direct group follows from its users, so it needs no index.
        peer: match source.is_direct() || !is_upgraded {
            true => Bytes::new(),
            false => change.peer.clone(),
        },
    };
    index_by_peer(group, source, former_peer, &listed)?;
    group.put(RowKey::Listed(source), listed)?;
    // Before version 15, a departure leaves no row. From then on, the user keeps a list of the
    // groups that they have left.
    if change.left_ms > 0 && group.supports(version::APPLY_15) && !group.is_full()? {
        let key = RowKey::Departure(source);
        let before: DepartureValue = group.row_or_default(key)?;
        let departure = DepartureValue {
            left_ms: change.left_ms.max(before.left_ms + 1),
            name: change.name.clone(),
        };
        group.put(key, departure)?;
    }
    if let Ok(peer) = UserId::from_slice(&change.peer) {
        contacts::repeat_block(group, peer, source)?;
    }
    Ok(())
}

/// Updates the row by which a block finds the conversation `source`, and the number of such rows.
fn index_by_peer(
    group: &mut Group,
    source: GroupId,
    former_peer: Option<UserId>,
    listed: &ListedValue,
) -> Result<(), ApplyError> {
    let peer = peer_in(listed);
    if let Some(former) = former_peer.filter(|former| Some(*former) != peer) {
        group.delete(RowKey::Pair(former, source))?;
    }
    if let Some(peer) = peer {
        let pair = PairValue {
            source_seq: listed.source_seq,
            source_quiet: listed.source_quiet,
        };
        group.put(RowKey::Pair(peer, source), pair)?;
    }
    if peer.is_some() == former_peer.is_some() {
        return Ok(());
    }
    let mut value = group.value()?.unwrap_or_default();
    value.pair_rows = match peer {
        Some(_) => value.pair_rows + 1,
        None => value.pair_rows.saturating_sub(1),
    };
    let age = group.next_age(&value)?;
    group.put_value(age, value)
}

fn peer_in(listed: &ListedValue) -> Option<UserId> {
    UserId::from_slice(&listed.peer).ok()
}
