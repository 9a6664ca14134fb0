//! The times that apply notes among the settings, in milliseconds since 1970.

use folkmoot_wire::proto::{MetaState, Setting};

/// When the cluster rose to apply version 17.
pub(super) const UPGRADED: &str = "upgraded_to_17";
/// When an owner last lost the role or was disabled while there were keys of unknown makers.
pub(super) const OWNER_LEFT: &str = "owner_left";

pub(super) fn get(state: &MetaState, key: &str) -> Option<u64> {
    let setting = state.settings.iter().find(|held| held.key == key)?;
    setting.value.parse().ok()
}

/// A time only rises. The end of access depends on it, so the limit of settings does not apply.
pub(super) fn raise(state: &mut MetaState, key: &str, time_ms: u64) {
    let value = time_ms.max(get(state, key).unwrap_or(0)).to_string();
    state.settings.retain(|held| held.key != key);
    let key = key.to_owned();
    state.settings.push(Setting { key, value });
}

/// When the cluster rose to apply version 17. `None`: it began with it, or has not reached it.
#[must_use]
pub fn upgraded_ms(state: &MetaState) -> Option<u64> {
    get(state, UPGRADED)
}
