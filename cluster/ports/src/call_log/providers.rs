//! Remembers how the last sign-ins at each provider have ended, for operators.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use super::{CallLog, LastCalls};

/// Maximum number of providers, including removed ones, whose last groups are kept.
const PROVIDERS_MAX: usize = 64;
/// Maximum number of groups that are kept of one sign-in. `GROUP_BYTES_MAX` limits the length of
/// each name.
const GROUPS_MAX: usize = 50;
const GROUP_BYTES_MAX: usize = 200;

/// The groups that an identity provider reported for the last person whom it authenticated.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LastGroups {
    /// The time of the sign-in, in milliseconds since 1970.
    pub at_ms: u64,
    /// The names of the groups, or `None` if the provider sent no list.
    pub groups: Option<Vec<String>>,
    /// Number of consecutive sign-ins, up to this one, that were refused because no group allowed
    /// them. 0: this one was allowed.
    pub turned_away: u32,
}

/// The last sign-ins by the name of their provider, since the node started.
#[derive(Debug, Default)]
pub struct ProviderLog {
    calls: CallLog<String>,
    groups: Mutex<BTreeMap<String, LastGroups>>,
}

impl ProviderLog {
    /// Records that the provider has authenticated a person with these groups, and whether the
    /// groups allow the sign-in.
    pub fn vouched(&self, name: &str, now_ms: u64, groups: Option<&[String]>, is_allowed: bool) {
        let cut = |group: &String| group[..group.floor_char_boundary(GROUP_BYTES_MAX)].to_owned();
        let mut all = self.groups.lock();
        if all.len() >= PROVIDERS_MAX && !all.contains_key(name) {
            all.pop_first();
        }
        let last = all.entry(name.to_owned()).or_default();
        last.at_ms = now_ms;
        last.groups = groups.map(|groups| groups.iter().take(GROUPS_MAX).map(cut).collect());
        last.turned_away = match is_allowed {
            true => 0,
            false => last.turned_away.saturating_add(1),
        };
        if is_allowed {
            self.calls.note(name.to_owned(), now_ms, None);
        }
    }

    /// Records a failure of the provider or of its settings; `why` must contain no secrets. Do not
    /// record failures that any visitor can cause, such as a wrong code, because an entry here
    /// raises an alert.
    pub fn failed(&self, name: &str, now_ms: u64, why: &str) {
        self.calls.note(name.to_owned(), now_ms, Some(why));
    }

    #[must_use]
    pub fn last_calls(&self) -> Vec<(String, LastCalls)> {
        self.calls.range(..)
    }

    #[must_use]
    pub fn last_groups(&self) -> BTreeMap<String, LastGroups> {
        self.groups.lock().clone()
    }
}

#[cfg(test)]
mod tests;
