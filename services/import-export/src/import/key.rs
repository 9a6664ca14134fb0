//! Gives an imported group the key by which an application finds it.
//!
//! The import claims the key before it adds messages, and marks it as ready after the members. An
//! application that creates the group meanwhile, or after an interruption, thus gets the same one.

use folkmoot_wire::proto::{ClaimGroupKey, Resolved, SetGroupKey, command};
use folkmoot_wire::{Code, Fault, GroupId};

use super::Import;
use crate::format::Group;
use crate::services::{patiently, wait};

/// The reason for leaving out a new group whose key is taken: its members would otherwise have the
/// conversation twice.
pub(super) const TAKEN: &str = "group whose key another group has";

fn key_of(group: &Group) -> Option<&str> {
    (!group.direct && !group.key.is_empty()).then_some(group.key.as_str())
}

/// Whether another group than `id` has the key. That is no obstacle to a copy of one of this
/// cluster's own groups, whose original keeps the key.
pub(super) fn is_taken(import: &Import, group: &Group, id: GroupId) -> Result<bool, Fault> {
    let Some(key) = key_of(group).filter(|_| import.source != import.services.source()) else {
        return Ok(false);
    };
    let port = &import.services.cluster_port;
    let holder = wait(patiently(|| port.group_by_key(key)))?;
    Ok(holder.is_some_and(|holder| holder != id))
}

/// Claims the key for `id`, a group that an import has created. Returns the claim if it still needs
/// [`finish`].
pub(super) fn claim(
    import: &Import,
    group: &Group,
    id: GroupId,
) -> Result<Option<ClaimGroupKey>, Fault> {
    let Some(key) = key_of(group) else {
        return Ok(None);
    };
    let mut claim = ClaimGroupKey {
        key: key.to_owned(),
        group: id.to_bytes(),
        ..ClaimGroupKey::default()
    };
    let mut held = propose(import, &claim)?;
    if let Ok(holder) = GroupId::from_slice(&held.user)
        && holder != id
        && (import.services.group(holder)?).is_some_and(|value| value.deleted)
    {
        claim.replaces = holder.to_bytes();
        held = propose(import, &claim)?;
    }
    if held.user != claim.group {
        import.note(group, "it does not get its key, which another group has");
        return Ok(None);
    }
    let store = command::Op::SetGroupKey(SetGroupKey { key: key.into() });
    match import.services.propose(id, &store) {
        // During a rolling upgrade the group cannot store its key. A later request tells it.
        Err(fault) if fault.code != Code::UnknownRequest => Err(fault),
        _ => Ok((!held.is_ready).then_some(claim)),
    }
}

/// Lets applications and clients find the group by its key.
pub(super) fn finish(import: &Import, mut claim: ClaimGroupKey) -> Result<(), Fault> {
    claim.is_ready = true;
    propose(import, &claim).map(drop)
}

fn propose(import: &Import, claim: &ClaimGroupKey) -> Result<Resolved, Fault> {
    let port = &import.services.cluster_port;
    wait(patiently(|| port.claim_group_key(claim.clone())))
}
