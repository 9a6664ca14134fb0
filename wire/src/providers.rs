//! What the settings of OpenID Connect providers mean for accounts, sessions and roles.

use crate::UserId;
use crate::limits::ROLE_CLOCKS_DIFFER_MS;
use crate::proto::{
    AccountSession, CredentialsValue, MetaState, Provider, ProviderIdentity, RoleRecord,
};

/// The setting that says who may use a password or a passkey: [`OWNERS`], or else everybody.
pub const PASSWORDS: &str = "passwords";
/// The value of the setting [`PASSWORDS`] with which everybody except owners must sign in at a
/// provider.
pub const OWNERS: &str = "owners";
/// The setting with the time at which the restriction to [`OWNERS`] was last lifted, in
/// milliseconds since 1970. The sessions that the restriction had ended stay ended.
pub const PASSWORDS_SINCE: &str = "passwords_since";
/// The setting with the first time at which [`OWNERS`] was chosen, in milliseconds since 1970.
pub const PASSWORDS_CLOSED: &str = "passwords_closed";
/// Default interval at which nodes recheck a person at their provider, in seconds. Without checks,
/// somebody who has left the organization would stay signed in for weeks.
pub const RECHECK_DEFAULT_SECONDS: u32 = 3600;

/// The interval at which nodes ask a provider whether its people still have access, in seconds; 0:
/// never.
#[must_use]
pub fn recheck_seconds(provider: &Provider) -> u32 {
    match provider.recheck_by_default {
        true => RECHECK_DEFAULT_SECONDS,
        false => provider.recheck_seconds,
    }
}

/// The provider with this name.
#[must_use]
pub fn named<'a>(state: &'a MetaState, name: &str) -> Option<&'a Provider> {
    state.providers.iter().find(|held| held.name == name)
}

/// The provider's realm: the set of people to which its user ids belong. Defaults to the issuer.
#[must_use]
pub fn realm(provider: &Provider) -> &str {
    match provider.realm.as_str() {
        "" => &provider.issuer,
        realm => realm,
    }
}

/// The name under which the user directory stores a [`realm`].
#[must_use]
pub fn directory_realm(realm: &str) -> String {
    format!("folkmoot:provider {realm}")
}

/// Returns the provider without the fields that a voter from before apply version 16 would drop.
#[must_use]
pub fn as_released(provider: Provider) -> Provider {
    Provider {
        realm: String::new(),
        subject_claim: String::new(),
        subs_realm: String::new(),
        since_ms: 0,
        recheck_seconds: 0,
        secret_in_form: false,
        sign_out_url: String::new(),
        ..provider
    }
}

/// The claim that identifies a person.
#[must_use]
pub fn subject_claim(provider: &Provider) -> &str {
    match provider.subject_claim.as_str() {
        "" => "sub",
        claim => claim,
    }
}

/// The provider at which a session began, unless it has since been removed or switched to another
/// set of people.
#[must_use]
pub fn began_at<'a>(state: &'a MetaState, session: &AccountSession) -> Option<&'a Provider> {
    named(state, &session.provider).filter(|provider| provider.since_ms <= session.created_ms)
}

/// The identities that an account has at providers. If `identities` is empty, the fields `issuer`
/// and `sub` give the only one, provided that they are set.
#[must_use]
pub fn identities(credentials: &CredentialsValue) -> Vec<ProviderIdentity> {
    if !credentials.identities.is_empty() || credentials.issuer.is_empty() {
        return credentials.identities.clone();
    }
    vec![ProviderIdentity {
        realm: credentials.issuer.clone(),
        sub: credentials.sub.clone(),
        ..ProviderIdentity::default()
    }]
}

/// The identity that an account has in one realm.
#[must_use]
pub fn identity(credentials: &CredentialsValue, realm: &str) -> Option<ProviderIdentity> {
    (identities(credentials).into_iter()).find(|held| held.realm == realm)
}

/// The role that an owner has given; empty: none.
#[must_use]
pub fn given_role(record: &RoleRecord) -> &str {
    (record.claimed.as_ref()).map_or(&record.role, |claimed| &claimed.given)
}

/// The name of the provider whose group grants the role; `None` if an owner has given the role.
#[must_use]
pub fn source_of_role(record: &RoleRecord) -> Option<&str> {
    let claimed = record.claimed.as_ref()?;
    (claimed.given != record.role).then_some(claimed.provider.as_str())
}

fn setting<'a>(state: &'a MetaState, key: &str) -> &'a str {
    let found = state.settings.iter().find(|setting| setting.key == key);
    found.map_or("", |setting| &setting.value)
}

/// Whether everybody may use a password.
#[must_use]
pub fn passwords_are_open(state: &MetaState) -> bool {
    setting(state, PASSWORDS) != OWNERS
}

/// The value of [`PASSWORDS_CLOSED`]; `None`: passwords have always been open.
#[must_use]
pub fn passwords_closed_ms(state: &MetaState) -> Option<u64> {
    setting(state, PASSWORDS_CLOSED).parse().ok()
}

/// Whether a sign-in with a password or a passkey at `at_ms`, in milliseconds since 1970, is valid.
/// Owners may always use these, because somebody must be able to repair a provider's settings. But
/// becoming an owner does not revive a sign-in that had already ended.
#[must_use]
pub fn admits_password(state: &MetaState, user: UserId, at_ms: u64) -> bool {
    let since_ms: u64 = setting(state, PASSWORDS_SINCE).parse().unwrap_or(0);
    let is_owner = |held: &RoleRecord| {
        (held.user[..] == user.as_bytes()[..] && given_role(held) == "owner")
            && (held.since_ms <= at_ms.saturating_add(ROLE_CLOCKS_DIFFER_MS)
                || passwords_closed_ms(state).is_none_or(|closed_ms| held.since_ms <= closed_ms))
    };
    (passwords_are_open(state) && since_ms <= at_ms) || state.roles.iter().any(is_owner)
}

#[cfg(test)]
mod tests;
