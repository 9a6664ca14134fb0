//! Records who has set the providers, roles and shared configuration keys through which a person
//! can gain access, or receive data. `creators.rs` decides what happens to them when that creator
//! leaves.
//!
//! Only the person is recorded, and not their API key: the rotation of a script's key must not lock
//! users out. A *paused* setting has no effect until an owner replaces it, or *adopts* it by
//! becoming its creator.

use bytes::Bytes;
use folkmoot_wire::proto::{Creator, MetaState, SettingCreator};
use folkmoot_wire::{UserId, version};

use super::checks::supports;

const PROVIDER: &str = "provider:";
/// Stands in for the unknown creator of a setting once an owner has left. No person has this id, so
/// the setting is paused until an owner adopts or replaces it.
pub(super) const ANY_FORMER_OWNER: &[u8] = b"a former owner";
/// Stands in for the creator of a credential that a restore has brought back although it was removed or
/// replaced. No person has this id either.
pub(super) const REMOVED: &[u8] = b"removed";
/// The keys of the shared configuration whose values verify client tokens.
pub const TOKEN_KEYS: [&str; 4] = [
    "jwt_secret",
    "jwt_old_secret",
    "jwt_public_key",
    "jwt_public_key_url",
];
/// The keys of the shared configuration whose values are addresses that receive notifications.
const PUSH_KEYS: [&str; 4] = ["push_url", "apns_url", "apns_sandbox_url", "fcm_url"];
/// The keys of the shared configuration whose values together are the address of the bucket.
pub const BUCKET_KEYS: [&str; 2] = ["s3_bucket", "s3_endpoint"];
/// The key of the shared configuration whose value is the address of the CDN.
pub const CDN_KEY: &str = "media_url";
/// The key of the shared configuration whose value is the address of the ledger.
pub const LEDGER_KEY: &str = "ledger_url";

/// The keys of the shared configuration whose values are addresses that receive users' data. A node
/// uses the values with which it has started.
pub fn address_keys() -> impl Iterator<Item = &'static str> {
    let keys = PUSH_KEYS.into_iter().chain(BUCKET_KEYS);
    keys.chain([CDN_KEY, LEDGER_KEY])
}

/// The name of the setting that stands for a provider.
#[must_use]
pub fn of_provider(name: &str) -> String {
    format!("{PROVIDER}{name}")
}

/// Whether this setting may be paused. A role may not, because the cluster could lose all its owners.
pub(super) fn can_pause(name: &str) -> bool {
    name.starts_with(PROVIDER)
        || TOKEN_KEYS.contains(&name)
        || address_keys().any(|key| key == name)
}

/// The `Creator` to record for this person. An empty `user` stands for the machine of a node.
pub(super) fn person(user: Bytes) -> Creator {
    Creator {
        user,
        ..Creator::default()
    }
}

/// Records `user` as the person who has set the setting `name`. `None`: the setting was removed.
pub(super) fn record(state: &mut MetaState, name: String, user: Option<Bytes>) {
    // Before version 18, nothing is recorded.
    if supports(state, version::APPLY_18) {
        state.setting_creators.retain(|held| held.name != name);
        let by = user.map(person);
        let setting = by.is_some().then_some(SettingCreator { name, by });
        state.setting_creators.extend(setting);
    }
}

/// As [`record`], for a key of the shared configuration. Ignores keys that cannot be paused.
pub(super) fn record_key(state: &mut MetaState, key: String, user: Option<Bytes>) {
    if can_pause(&key) {
        record(state, key, user);
    }
}

/// As [`record`], for the role of `holder`.
pub(super) fn record_role(state: &mut MetaState, holder: &[u8], user: Option<Bytes>) {
    if let Ok(holder) = UserId::from_slice(holder) {
        record(state, format!("role:{holder}"), user);
    }
}

/// Pauses the settings whose creator is unknown, because the owner who leaves now may have set them.
/// Departures before apply version 18 do not count: the upgrade alone must lock nobody out.
pub(super) fn pause_unknown(state: &mut MetaState) {
    for held in &mut state.setting_creators {
        if held.by.is_none() {
            held.by = Some(person(Bytes::from_static(ANY_FORMER_OWNER)));
        }
    }
}

/// Whether this provider would pause if this person left.
pub(super) fn provider_depends_on(state: &MetaState, provider: &str, user: &Bytes) -> bool {
    let name = of_provider(provider);
    let mut all = state.setting_creators.iter();
    all.any(|held| held.name == name && held.by.as_ref().is_none_or(|by| by.user == *user))
}

/// Resets the creator of a provider to unknown, so that it keeps working and is reported until an
/// owner adopts it (becomes its creator). Used when the provider itself has ended an owner's role:
/// that owner evidently does not control it, and pausing it would lock everybody else out.
pub(super) fn release_provider(state: &mut MetaState, provider: &str) {
    let name = of_provider(provider);
    if let Some(held) = (state.setting_creators.iter_mut()).find(|held| held.name == name) {
        held.by = None;
    }
}

/// At the upgrade to version 18, records an unknown creator for all providers, and for those of
/// these shared keys that give access. Those that a restore has paused stay paused.
pub(super) fn note_upgrade(state: &mut MetaState, keys: impl Iterator<Item = String>) {
    let providers = state.providers.iter().map(|held| of_provider(&held.name));
    let names = providers.chain(keys.filter(|key| can_pause(key)));
    let mut all = std::mem::take(&mut state.setting_creators);
    all.retain(|held| (held.by.as_ref()).is_some_and(|by| by.user[..] == *REMOVED));
    for name in names {
        if all.iter().all(|held| held.name != name) {
            all.push(SettingCreator { name, by: None });
        }
    }
    state.setting_creators = all;
}
