//! The link with which somebody becomes an owner of the cluster.

use folkmoot_wire::proto::{MetaState, OwnerLink};
use folkmoot_wire::{Code, Fault, UserId};

use super::creator_roles::is_still_owner;

/// Length of the hash of the secret, in bytes.
const HASH_LEN: usize = 32;

/// Replaces the owner's link. A cluster has at most one.
pub(super) fn set(state: &mut MetaState, link: OwnerLink) -> Result<u32, Fault> {
    if link.hash.len() != HASH_LEN || !link.user.is_empty() {
        let detail = "a new link needs the hash of its secret, and no user";
        return Err(Fault::new(Code::Invalid, detail));
    }
    // A repeated command must not make a used link new again.
    if (state.owner_link.as_ref()).is_none_or(|held| held.hash != link.hash) {
        state.owner_link = Some(link);
    }
    Ok(0)
}

/// Records that `used.user` has used the link. Fails if the secret is wrong, the link has expired,
/// another user has used it, or its creator is no longer an owner.
pub(super) fn take(state: &mut MetaState, now: u64, used: OwnerLink) -> Result<u32, Fault> {
    if UserId::from_slice(&used.user).is_err() {
        return Err(Fault::new(Code::Invalid, "the user is missing"));
    }
    let by = state.owner_link.as_ref().and_then(|link| link.by.as_ref());
    let has_creator = is_still_owner(state, by, now);
    let link = state.owner_link.as_mut().filter(|link| {
        let is_free = link.user.is_empty() || link.user == used.user;
        link.hash == used.hash && link.until_ms > now && is_free && has_creator
    });
    let link = link.ok_or_else(|| Fault::new(Code::NotFound, "the owner's link has ended"))?;
    link.user = used.user;
    Ok(0)
}

#[cfg(test)]
mod tests;
