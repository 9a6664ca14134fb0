//! Which providers an account has, and whether they replace its password.

use folkmoot_wire::proto::{CredentialsValue, MetaState, Provider, ProviderIdentity};
use folkmoot_wire::{UserId, providers};

/// The realms (namespaces of user ids) in which a provider finds accounts: its current one, and the
/// one from before a change of the subject claim, if any.
pub(crate) fn realms(provider: &Provider) -> impl Iterator<Item = &str> {
    let both = [providers::realm(provider), provider.subs_realm.as_str()];
    both.into_iter().filter(|realm| !realm.is_empty())
}

/// The account's identity at a provider, if it has one that is not paused.
#[must_use]
pub fn identity_at(
    credentials: &CredentialsValue,
    provider: &Provider,
) -> Option<ProviderIdentity> {
    let mut all = realms(provider).filter_map(|realm| providers::identity(credentials, realm));
    all.find(|held| !held.paused)
}

/// Whether the user was explicitly made an owner, and does not have the role only through a
/// provider's group.
pub(crate) fn is_named_owner(state: &MetaState, user: UserId) -> bool {
    let mut records = state.roles.iter();
    records.any(|held| held.user == user.to_bytes() && providers::given_role(held) == "owner")
}

/// Whether this account can sign in only through a provider. Explicitly named owners keep their
/// password, because somebody must be able to repair a provider. A removed provider still counts:
/// otherwise the passwords of people who have left it would work again.
pub(crate) fn needs_provider(
    state: &MetaState,
    user: UserId,
    credentials: &CredentialsValue,
) -> bool {
    credentials.identities.iter().any(|held| !held.paused) && !is_named_owner(state, user)
}
