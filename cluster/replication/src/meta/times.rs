//! Timestamps that the cluster stores among its settings, in milliseconds since 1970.

use folkmoot_wire::proto::{MetaState, Setting};

/// The setting that records when the cluster was upgraded to apply version 17.
const UPGRADED: &str = "upgraded_to_17";
/// How far [`UPGRADED`] may be ahead of the actual time of the upgrade. It is limited because the
/// rechecks of identity providers also count from that timestamp.
const AHEAD_MAX_MS: u64 = 10 * 60_000;
/// The setting that records when an owner last lost the role or was disabled. Before apply version
/// 18, it was only updated while there were API keys with a role and an unknown creator.
pub const OWNER_LEFT: &str = "owner_left";
/// The setting that records when a node finished searching the audit log for former owners that
/// [`OWNER_LEFT`] does not cover.
pub const OWNERS_SEARCHED: &str = "former_owners_searched";
/// The setting that records when a node refused a paused webhook that names no API key. Nodes
/// update it at most once per [`REFUSAL_LASTS_MS`].
pub const OLD_WEBHOOK_REFUSED: &str = "old_webhook_refused";
/// How long after [`OLD_WEBHOOK_REFUSED`] the cluster assumes that such webhooks are still in use.
const REFUSAL_LASTS_MS: u64 = 7 * 24 * 3_600_000;
/// The setting that records when the cluster was upgraded to apply version 18.
pub const UPGRADED_TO_18: &str = "upgraded_to_18";

pub(super) fn get(state: &MetaState, key: &str) -> Option<u64> {
    let setting = state.settings.iter().find(|held| held.key == key)?;
    setting.value.parse().ok()
}

/// Sets the timestamp `key` to `time_ms`, unless it is already later. The limit on the number of
/// settings does not apply, because revoking access depends on these timestamps.
pub(super) fn raise(state: &mut MetaState, key: &str, time_ms: u64) {
    let value = time_ms.max(get(state, key).unwrap_or(0)).to_string();
    state.settings.retain(|held| held.key != key);
    let key = key.to_owned();
    state.settings.push(Setting { key, value });
}

/// Records the upgrade to apply version 17, with a time no earlier than the creation of any API key
/// without a creator. The node that created such a key may have had a fast clock, so a creation
/// time more than [`AHEAD_MAX_MS`] in the future is lowered to that limit.
pub(super) fn note_upgrade(state: &mut MetaState, now: u64) {
    let mut upgraded = now;
    for key in &mut state.api_keys {
        if key.by.is_none() && key.user.is_empty() {
            key.created_ms = key.created_ms.min(now.saturating_add(AHEAD_MAX_MS));
            upgraded = upgraded.max(key.created_ms);
        }
    }
    raise(state, UPGRADED, upgraded);
}

/// When the cluster was upgraded to apply version 17. `None` if it never ran an older version, or
/// has not reached version 17 yet.
#[must_use]
pub fn upgraded_ms(state: &MetaState) -> Option<u64> {
    get(state, UPGRADED)
}

/// Whether the cluster was upgraded to apply version 18 from an older one, and so may have
/// credentials and former owners that were not recorded.
#[must_use]
pub fn began_before_18(state: &MetaState) -> bool {
    get(state, UPGRADED_TO_18).is_some()
}

/// Whether a paused webhook that names no API key was refused recently. This is the cluster's only
/// sign that such webhooks exist, because they are stored in their groups.
#[must_use]
pub fn has_refused_old_webhook(state: &MetaState, now_ms: u64) -> bool {
    let refused_ms = get(state, OLD_WEBHOOK_REFUSED);
    refused_ms.is_some_and(|refused_ms| now_ms.saturating_sub(refused_ms) < REFUSAL_LASTS_MS)
}

#[cfg(test)]
mod tests;
