//! Keeps the credentials in a restored state from working again if they have ended since.
//!
//! What an owner can adopt is paused and not removed, because undoing a removal may be the purpose
//! of the restore. An owner *adopts* a paused credential by becoming its creator, which makes it
//! work again.

use bytes::Bytes;
use folkmoot_wire::proto::{Creator, MetaState, SettingCreator};
use folkmoot_wire::providers;

use super::console_passkeys::console_passkeys;
use super::creators::is_removed;
use super::setting_creators::{self, REMOVED};
use super::shared_config;

/// The placeholder to record as the creator of a credential that was removed or replaced after the
/// restored time. It keeps the credential paused until an owner adopts it.
#[must_use]
pub fn removed_creator() -> Creator {
    setting_creators::person(Bytes::from_static(REMOVED))
}

/// Ends or pauses the credentials of a restored state that a `later` one lacks, apart from roles and
/// API keys. A credential that an earlier restore has paused counts as lacking.
pub fn end_credentials_as_in(state: &mut MetaState, later: &MetaState, now: u64) {
    for hook in state.hooks.iter_mut().flat_map(|all| &mut all.hooks) {
        let mut all = later.hooks.iter().flat_map(|all| &all.hooks);
        if !all.any(|held| held.secret == hook.secret && !is_removed(held.by.as_ref())) {
            hook.by = Some(removed_creator());
        }
    }
    for bot in &mut state.bots {
        let mut all = (later.bots.iter()).filter(|held| !is_removed(held.by.as_ref()));
        if !all.any(|held| held.secret == bot.secret && held.url == bot.url) {
            bot.by = Some(removed_creator());
        }
    }
    pause_settings(state, later, now);
    if state.owner_link != later.owner_link {
        state.owner_link = None;
    }
    // The later records also say which links for passkeys have been used.
    let mut holders = later.passkey_holders.clone();
    for holder in &mut holders {
        let restored = console_passkeys(state, &holder.user);
        holder.passkeys.retain(|hash| restored.contains(hash));
    }
    state.passkey_holders = holders;
}

/// Pauses those providers, keys for client tokens and addresses for users' data that the `later`
/// state has removed or replaced.
fn pause_settings(state: &mut MetaState, later: &MetaState, now: u64) {
    let stays = |name: &str| {
        let mut all = later.setting_creators.iter();
        !all.any(|held| held.name == name && is_removed(held.by.as_ref()))
    };
    let mut paused = Vec::new();
    for provider in &mut state.providers {
        let name = setting_creators::of_provider(&provider.name);
        let newer = providers::named(later, &provider.name);
        // The sessions from before `since_ms` stay ended, also after an adoption.
        match newer.filter(|newer| newer.issuer == provider.issuer && stays(&name)) {
            Some(newer) => provider.since_ms = provider.since_ms.max(newer.since_ms),
            None => {
                provider.since_ms = now;
                paused.push(name);
            }
        }
    }
    // Any key may have the value, because a rotation moves `jwt_secret` to `jwt_old_secret`.
    let mut remaining = shared_config::values(later);
    remaining.retain(|key, _| setting_creators::can_pause(key) && stays(key));
    for (key, value) in shared_config::values(state) {
        if setting_creators::can_pause(&key) && remaining.values().all(|held| *held != value) {
            paused.push(key);
        }
    }
    for name in paused {
        state.setting_creators.retain(|held| held.name != name);
        let by = Some(removed_creator());
        state.setting_creators.push(SettingCreator { name, by });
    }
}

#[cfg(test)]
mod tests;
