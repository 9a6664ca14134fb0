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
mod tests {
    use folkmoot_wire::{RegionId, Slot};

    use super::*;

    fn link(secret: u8, user: Option<u8>) -> OwnerLink {
        let user = user.map(|user| UserId::new(RegionId(1), Slot(2), [user; 11]).to_bytes());
        OwnerLink {
            hash: vec![secret; HASH_LEN].into(),
            until_ms: 100,
            user: user.unwrap_or_default(),
            by: None,
        }
    }

    #[test]
    fn one_user_takes_the_newest_link_in_time() {
        let state = &mut MetaState::default();
        assert!(take(state, 0, link(1, Some(1))).is_err());
        assert_eq!(set(state, link(1, None)), Ok(0));
        assert_eq!(set(state, link(2, None)), Ok(0));
        assert!(take(state, 0, link(1, Some(1))).is_err());
        assert!(take(state, 100, link(2, Some(1))).is_err());
        assert_eq!(take(state, 99, link(2, Some(1))), Ok(0));
        assert_eq!(take(state, 99, link(2, Some(1))), Ok(0));
        assert_eq!(set(state, link(2, None)), Ok(0));
        assert!(take(state, 99, link(2, Some(2))).is_err());
    }
}
