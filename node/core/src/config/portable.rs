//! The configuration in a form that a backup can keep for another machine.

use std::collections::BTreeMap;

use super::url::IMPLIED;
use super::{Config, KEYS, shared};

/// Keys that only the first start of one node needs.
const OF_FIRST_START: [&str; 2] = ["join", "token"];

impl Config {
    /// The keys that the operator has set, with their secrets and with absolute paths.
    #[must_use]
    pub fn portable(&self) -> BTreeMap<String, String> {
        let mut chosen = BTreeMap::new();
        for key in KEYS
            .iter()
            .filter(|key| !OF_FIRST_START.contains(&key.name))
        {
            let value = self.values.get(key.name).filter(|_| self.is_set(key.name));
            let Some(value) = value.filter(|value| value.origin != IMPLIED) else {
                continue;
            };
            // The backup has the shared values, but a restore needs these before it reads them.
            let is_for_restore = key.name.starts_with("s3_") || key.name == "issuer";
            if value.origin == shared::ORIGIN && !is_for_restore {
                continue;
            }
            // A restored node is alone, so it must take clients.
            if key.name == "sessions" && matches!(self.sessions(), Ok(0)) {
                continue;
            }
            let text = match std::path::absolute(&value.text) {
                Ok(path) if key.path => path.to_string_lossy().into_owned(),
                _ => value.text.clone(),
            };
            chosen.insert(key.name.to_owned(), text);
        }
        chosen
    }
}
