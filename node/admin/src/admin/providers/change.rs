//! Turns a request into the settings of a provider, and decides whether its people keep the
//! accounts of an earlier provider or get new ones.

use folkmoot_ops::api::providers::{ClientAuth, ProviderChange, ProviderPeople};
use folkmoot_sign_in::oidc::check_sign_out_url;
use folkmoot_wire::proto::{MetaState, Provider, ProviderRole};
use folkmoot_wire::{Code, Fault, limits, providers, text};

use crate::access::Role;

/// The shortest and the longest time between two checks of a person, in seconds.
const RECHECK_SECONDS: std::ops::RangeInclusive<u32> = 5..=30 * 24 * 3600;
/// Claims that people can change, or that pass to somebody else.
const UNSTABLE_CLAIMS: [&str; 8] = [
    "email",
    "mail",
    "name",
    "nickname",
    "phone_number",
    "preferred_username",
    "unique_name",
    "upn",
];

fn invalid<T>(detail: impl Into<String>) -> Result<T, Fault> {
    Err(Fault::new(Code::Invalid, detail.into()))
}

/// The present providers, and then the former ones, newest first.
fn known(state: &MetaState) -> impl Iterator<Item = &Provider> {
    (state.providers.iter()).chain(state.former_providers.iter().rev())
}

/// Finds the provider whose accounts the changed one may take over: the current one of the same
/// name, or else one with the same issuer. If the request sets `people`, a former one of the same
/// name also counts.
fn predecessor<'a>(change: &ProviderChange, state: &'a MetaState) -> Option<&'a Provider> {
    let has_issuer = |old: &&Provider| Some(&old.issuer) == change.issuer.as_ref();
    let has_client = |old: &&Provider| Some(&old.client_id) == change.client_id.as_ref();
    let had_name = |old: &&Provider| old.name == change.name && change.people.is_some();
    providers::named(state, &change.name)
        .or_else(|| known(state).filter(has_issuer).find(has_client))
        .or_else(|| known(state).find(has_issuer))
        .or_else(|| known(state).find(had_name))
}

/// Applies `change`, and returns the provider's new settings. `unique` is a string that no realm
/// contains yet, for naming a new realm.
pub(super) fn apply(
    change: ProviderChange,
    state: &MetaState,
    unique: &str,
) -> Result<Provider, Fault> {
    let before = predecessor(&change, state);
    let held = providers::named(state, &change.name).cloned();
    let is_new = held.is_none();
    let held = held.unwrap_or_else(|| Provider {
        label: change.name.clone(),
        scopes: ["openid", "profile"].map(str::to_owned).into(),
        subject_claim: before.map_or_else(String::new, |old| old.subject_claim.clone()),
        name_claim: "name".to_owned(),
        picture_claim: "picture".to_owned(),
        roles_claim: "groups".to_owned(),
        recheck_seconds: providers::RECHECK_DEFAULT_SECONDS,
        ..Provider::default()
    });
    let is_other_issuer = change
        .issuer
        .as_ref()
        .is_some_and(|new| *new != held.issuer);
    let keeps_secret = !held.client_secret.is_empty() && change.client_secret.is_none();
    let roles = change.roles.map(|roles| {
        let roles = roles.into_iter();
        roles
            .map(|(group, role)| ProviderRole { group, role })
            .collect()
    });
    let in_form = change.client_auth.map(|way| way == ClientAuth::Post);
    let mut provider = Provider {
        name: change.name,
        label: text::clean_name(&change.label.unwrap_or(held.label)),
        issuer: change.issuer.unwrap_or(held.issuer),
        client_id: change.client_id.unwrap_or(held.client_id),
        client_secret: change.client_secret.unwrap_or(held.client_secret),
        secret_in_form: in_form.unwrap_or(held.secret_in_form),
        scopes: change.scopes.unwrap_or(held.scopes),
        subject_claim: change.subject_claim.unwrap_or(held.subject_claim),
        name_claim: change.name_claim.unwrap_or(held.name_claim),
        picture_claim: change.picture_claim.unwrap_or(held.picture_claim),
        roles_claim: change.roles_claim.unwrap_or(held.roles_claim),
        roles: roles.unwrap_or(held.roles),
        allow: change.allow.unwrap_or(held.allow),
        recheck_seconds: change.recheck_seconds.unwrap_or(held.recheck_seconds),
        recheck_by_default: held.recheck_by_default && change.recheck_seconds.is_none(),
        sign_out_url: change.sign_out_url.unwrap_or(held.sign_out_url),
        ..Provider::default()
    };
    validate_and_complete(&mut provider)?;
    (provider.realm, provider.subs_realm) = match (change.realm, change.people) {
        (Some(_), Some(_)) => return invalid("give either `people` or `realm`"),
        (Some(realm), None) if known(state).any(|old| providers::realm(old) == realm) => {
            (realm, String::new())
        }
        (Some(realm), None) => return invalid(format!("realm: no provider had {realm:?}")),
        (None, people) => realms(&provider, (before, is_new), people, unique)?,
    };
    if provider.realm == provider.issuer {
        provider.realm.clear();
    }
    if is_other_issuer && keeps_secret {
        return invalid("client_secret: another issuer must not get the old one");
    }
    Ok(provider)
}

/// Returns the `realm` of a provider, which names its set of accounts, and its `subs_realm`, in
/// which older accounts are still found by their `sub`. `before` is its [`predecessor`], and
/// `is_added` says that no current provider has its name.
///
/// A person's id is valid only for one issuer, and at some providers only for one client. So after
/// a change, only an owner can say, in `people`, whether the ids name the same people.
fn realms(
    new: &Provider,
    (before, is_added): (Option<&Provider>, bool),
    people: Option<ProviderPeople>,
    unique: &str,
) -> Result<(String, String), Fault> {
    let fresh = format!("{}#{unique}", new.issuer);
    let Some(old) = before else {
        return match people {
            Some(ProviderPeople::Same) => {
                invalid("people: no earlier provider had this name or issuer")
            }
            Some(ProviderPeople::Other) => Ok((fresh, String::new())),
            None => Ok((String::new(), String::new())),
        };
    };
    let kept = providers::realm(old).to_owned();
    // A newly added client of a known issuer shares that issuer's accounts.
    let has_client = old.issuer == new.issuer && (is_added || old.client_id == new.client_id);
    let has_claim = old.subject_claim == new.subject_claim;
    match people {
        Some(ProviderPeople::Other) => Ok((fresh, String::new())),
        _ if has_client && has_claim => Ok((kept, old.subs_realm.clone())),
        // Tokens still have the `sub`, so each account gets its new id at its next sign-in.
        _ if has_client && old.subject_claim.is_empty() => Ok((fresh, kept)),
        Some(ProviderPeople::Same) => Ok((kept, String::new())),
        None => {
            let claim = providers::subject_claim(new);
            invalid(format!(
                "people: with another issuer, client id or subject claim, say whom the ids name. \
                 \"same\" (--same-people): everybody's `{claim}` is the id that they had, and they \
                 keep their accounts. \"other\" (--other-people): everybody gets a new account, \
                 also those who are disabled"
            ))
        }
    }
}

/// Validates the settings of a provider, and fills in defaults.
fn validate_and_complete(provider: &mut Provider) -> Result<(), Fault> {
    if provider.issuer.is_empty() || provider.client_id.is_empty() {
        return invalid("a provider needs `issuer` and `client_id`");
    }
    if provider.label.is_empty() {
        provider.label.clone_from(&provider.name);
    }
    text::check_length("label", &provider.label, limits::NICK_MAX)?;
    if !provider.scopes.iter().any(|scope| scope == "openid") {
        provider.scopes.insert(0, "openid".to_owned());
    }
    let mut roles = provider.roles.iter().map(|held| &held.role);
    if let Some(role) = roles.find(|role| Role::named(role).is_none()) {
        return invalid(format!(
            "roles: {role:?} is none of owner, operator, moderator, auditor"
        ));
    }
    if provider.subject_claim == "sub" {
        provider.subject_claim.clear();
    }
    let last_key = provider.subject_claim.rsplit('.').next();
    if UNSTABLE_CLAIMS.contains(&last_key.unwrap_or_default()) {
        return invalid(
            "subject_claim: whoever gets this name or address next would get the account. Choose an id that never changes",
        );
    }
    if provider.recheck_seconds != 0 && !RECHECK_SECONDS.contains(&provider.recheck_seconds) {
        return invalid("recheck_seconds: must be from 5 seconds to 30 days, or 0 for never");
    }
    let checked = check_sign_out_url(&provider.sign_out_url);
    checked.or_else(|_| invalid("sign_out_url: must begin with https://, or be `off` or empty"))
}

#[cfg(test)]
mod tests;
