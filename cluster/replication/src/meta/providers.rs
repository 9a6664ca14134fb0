//! The OpenID Connect providers at which people sign in.

use folkmoot_wire::proto::{MetaState, Provider};
use folkmoot_wire::{Code, Fault, providers, version};
use prost::Message;

use super::checks::{invalid, supports, too_many};
use super::{provider_roles, setting_creators, shared_config, times};

/// Maximum number of providers in a cluster.
const PROVIDERS_MAX: usize = 10;
/// Maximum size of all settings of one provider, in bytes. All nodes keep them in memory.
const PROVIDER_BYTES_MAX: usize = 4096;
/// Length of the longest name, in bytes.
const NAME_MAX: usize = 32;
/// Maximum number of former providers that the cluster remembers. A further one replaces the
/// oldest.
const FORMER_MAX: usize = 20;

/// Adds a provider, or replaces the one with the same name.
pub(super) fn set(state: &mut MetaState, now: u64, provider: Provider) -> Result<u32, Fault> {
    // Before version 16, the newer fields of a provider are dropped. From then on, they are kept,
    // and it has a realm.
    let knows_realms = supports(state, version::APPLY_16);
    let mut provider = match knows_realms {
        true => provider,
        false => providers::as_released(provider),
    };
    let set_by = std::mem::take(&mut provider.set_by);
    let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
    if !(1..=NAME_MAX).contains(&provider.name.len()) || !provider.name.bytes().all(is_allowed) {
        return Err(invalid(format!(
            "name: must have 1 to {NAME_MAX} small letters, digits or hyphens"
        )));
    }
    if provider.issuer.is_empty() || provider.client_id.is_empty() {
        return Err(invalid("a provider needs an issuer and a client id"));
    }
    if provider.encoded_len() > PROVIDER_BYTES_MAX {
        let detail = format!("the settings of a provider can have {PROVIDER_BYTES_MAX} bytes");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let held = providers::named(state, &provider.name).cloned();
    if held.is_none() && state.providers.len() >= PROVIDERS_MAX {
        return Err(too_many(PROVIDERS_MAX, "providers"));
    }
    // Record a new creator only if the issuer changes, which decides who can sign in. Another
    // change must not silently adopt the provider.
    if (held.as_ref()).is_none_or(|held| held.issuer != provider.issuer) {
        let name = setting_creators::of_provider(&provider.name);
        setting_creators::record(state, name, Some(set_by));
    }
    if knows_realms {
        let realms = [providers::realm(&provider), provider.subs_realm.as_str()];
        provider.since_ms = match held {
            Some(held) if realms.contains(&providers::realm(&held)) => held.since_ms,
            Some(held) => {
                retire(state, held);
                now
            }
            None => now,
        };
    }
    let all = &mut state.providers;
    match all.iter().position(|held| held.name == provider.name) {
        Some(index) => all[index] = provider,
        None => all.push(provider),
    }
    provider_roles::settle(state, now);
    Ok(0)
}

/// Raises the apply version to `next`, and prepares the providers for it. Before version 17,
/// rechecks were off unless an owner turned them on, and an explicit "off" was stored in the same
/// way as the default.
pub(super) fn raise_apply_version(state: &mut MetaState, now: u64, next: u32) {
    if next >= version::APPLY_17 && !supports(state, version::APPLY_17) {
        for provider in &mut state.providers {
            provider.recheck_by_default = provider.recheck_seconds == 0;
        }
        times::note_upgrade(state, now);
    }
    if next >= version::APPLY_18 && !supports(state, version::APPLY_18) {
        times::raise(state, times::UPGRADED_TO_18, now);
        let keys = shared_config::values(state).into_keys();
        setting_creators::note_upgrade(state, keys);
    }
    state.apply_version = state.apply_version.max(next);
}

/// Retires a provider that is removed or replaced. Its people lose the groups and roles that it
/// gave them. It is listed among the former providers, so that these people keep their accounts if
/// it is added again.
fn retire(state: &mut MetaState, old: Provider) {
    provider_roles::forget(state, &old.name);
    if state.former_providers.len() >= FORMER_MAX {
        state.former_providers.remove(0);
    }
    state.former_providers.push(Provider {
        name: old.name,
        issuer: old.issuer,
        client_id: old.client_id,
        realm: old.realm,
        subject_claim: old.subject_claim,
        subs_realm: old.subs_realm,
        ..Provider::default()
    });
}

/// Removes a provider.
pub(super) fn remove(state: &mut MetaState, now: u64, name: &str) -> Result<u32, Fault> {
    let Some(index) = state.providers.iter().position(|held| held.name == name) else {
        let detail = format!("there is no provider with the name {name}");
        return Err(Fault::new(Code::TargetNotFound, detail));
    };
    // Before version 16, the last provider can always be removed. From then on, it stays unless
    // passwords are open.
    let knows_realms = supports(state, version::APPLY_16);
    if knows_realms && state.providers.len() == 1 && !providers::passwords_are_open(state) {
        return Err(invalid(
            "only owners have passwords, so nobody else could sign in: first add another provider, \
             or run `folkmoot provider passwords everybody`",
        ));
    }
    let old = state.providers.remove(index);
    setting_creators::record(state, setting_creators::of_provider(name), None);
    if knows_realms {
        retire(state, old);
        provider_roles::settle(state, now);
    }
    Ok(0)
}

#[cfg(test)]
mod tests;
