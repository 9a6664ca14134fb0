//! The identities of an account at OpenID Connect providers. These functions change the
//! credentials, and the caller stores them.

use folkmoot_wire::proto::{CredentialsValue, DetachIdentity, ProviderIdentity};
use folkmoot_wire::{Code, limits, providers};

use super::sessions;
use crate::answer::{Checked, refuse};
use crate::state::group::Group;

/// Adds an identity, or replaces the existing one with the same realm.
pub(super) fn attach(
    group: &mut Group,
    held: &mut CredentialsValue,
    new: ProviderIdentity,
) -> Checked<()> {
    if new.realm.is_empty() || new.sub.is_empty() {
        return refuse(Code::Invalid, "the identity has no realm or no `sub`");
    }
    let mut all = providers::identities(held);
    let new = ProviderIdentity {
        paused: false,
        ..new
    };
    if let Some(index) = all.iter().position(|old| old.realm == new.realm) {
        if all.remove(index).sub != new.sub {
            end_sessions(group, &new.provider, &all)?;
        }
        all.insert(index, new);
    } else if all.len() < limits::ACCOUNT_IDENTITIES {
        all.push(new);
    } else {
        let most = limits::ACCOUNT_IDENTITIES;
        let detail = format!("an account can have {most} providers: an owner must detach one");
        return refuse(Code::TooLarge, detail);
    }
    keep(held, all);
    Ok(())
}

/// Updates an attached identity with the names from a sign-in. A slow sign-in does not restore a
/// detached identity.
pub(super) fn describe(held: &mut CredentialsValue, new: ProviderIdentity) -> Checked<()> {
    let mut all = providers::identities(held);
    let is_same = |old: &&mut ProviderIdentity| old.realm == new.realm && old.sub == new.sub;
    let Some(old) = all.iter_mut().find(is_same).filter(|old| !old.paused) else {
        let detail = "the provider is no longer attached to this account";
        return refuse(Code::Forbidden, detail);
    };
    *old = ProviderIdentity {
        paused: false,
        ..new
    };
    keep(held, all);
    Ok(())
}

/// Removes identities, and ends the sessions that began at their provider.
pub(super) fn detach(
    group: &mut Group,
    held: &mut CredentialsValue,
    detach: &DetachIdentity,
) -> Checked<()> {
    let mut all = providers::identities(held);
    all.retain(|old| !detach.realms.contains(&old.realm));
    keep(held, all);
    end_sessions(group, &detach.provider, &held.identities)
}

/// Ends the sessions of an identity that was removed at `provider`. Other providers may share its
/// realm, so a session at a provider stays only if a remaining identity in `left` names that
/// provider.
fn end_sessions(group: &mut Group, provider: &str, left: &[ProviderIdentity]) -> Checked<()> {
    let stays = |name: &str| {
        name.is_empty() || (name != provider && left.iter().any(|held| held.provider == name))
    };
    sessions::update(group, |all, _| all.retain(|held| stays(&held.provider)))?;
    Ok(())
}

/// Sets the account's identities. In an account without a sign-in name, `issuer` and `sub` come
/// from the first identity.
fn keep(held: &mut CredentialsValue, all: Vec<ProviderIdentity>) {
    let first = all.first().filter(|_| held.name.is_empty());
    let key = first.map(|first| (first.realm.clone(), first.sub.clone()));
    (held.issuer, held.sub) = key.unwrap_or_default();
    held.identities = all;
}
