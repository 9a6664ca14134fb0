//! The configuration that all nodes share. Each key is a setting `config.KEY`.

use std::collections::BTreeMap;

use folkmoot_wire::proto::{ChangeConfig, MetaState, Setting};
use folkmoot_wire::{Code, Fault, limits, version};

use super::checks::check_supported;
use super::setting_creators;

const PREFIX: &str = "config.";

/// The shared configuration: values by their keys, without the prefix `config.`.
pub type Values = BTreeMap<String, String>;

/// All values of the shared configuration, including the secret ones.
#[must_use]
pub fn values(state: &MetaState) -> Values {
    let value = |setting: &Setting| {
        let key = setting.key.strip_prefix(PREFIX)?;
        Some((key.to_owned(), setting.value.clone()))
    };
    state.settings.iter().filter_map(value).collect()
}

/// The values after a change, in which an empty value removes its key.
#[must_use]
pub fn values_after(state: &MetaState, changes: &[Setting]) -> Values {
    let mut values = values(state);
    let changes = changes.iter().cloned();
    values.extend(changes.map(|change| (change.key, change.value)));
    values.retain(|_, value| !value.is_empty());
    values
}

/// Removes the keys for which `is_removed` holds.
pub fn remove(state: &mut MetaState, is_removed: impl Fn(&str) -> bool) {
    let settings = &mut state.settings;
    settings.retain(|setting| !setting.key.strip_prefix(PREFIX).is_some_and(&is_removed));
}

/// Adds values to the shared configuration. The state must not have their keys yet.
pub fn add(state: &mut MetaState, values: Values) {
    for (key, value) in values {
        let key = format!("{PREFIX}{key}");
        state.settings.push(Setting { key, value });
    }
}

pub(super) fn change(state: &mut MetaState, change: ChangeConfig) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    let new = values_after(state, &change.values);
    // Refuse if the state has changed, because the proposer has validated the change against the
    // values that it read.
    if state.version != change.read_version && new != values(state) {
        let detail = "the cluster has changed meanwhile: try again";
        return Err(Fault::new(Code::Conflict, detail));
    }
    let bytes: usize = new.iter().map(|(key, text)| key.len() + text.len()).sum();
    if bytes > limits::SHARED_CONFIG_BYTES {
        let most = limits::SHARED_CONFIG_BYTES;
        let detail = format!("the shared configuration can have at most {most} bytes");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    for Setting { key, value } in change.values {
        let user = (!value.is_empty()).then(|| change.set_by.clone());
        setting_creators::record_key(state, key, user);
    }
    remove(state, |_| true);
    add(state, new);
    Ok(0)
}

#[cfg(test)]
mod tests;
