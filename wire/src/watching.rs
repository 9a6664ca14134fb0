//! Groups that people read without joining them, and the application's keys of groups.

use prost::Message;

use crate::limits::live::GROUP_KEY_MAX;
use crate::proto::{GroupValue, Kind, ProfileBody, SealedEntry, SettingsChange};
use crate::{Code, Fault};

impl GroupValue {
    /// Whether non-members may read the group now. Only an ordinary group without encryption can be
    /// `watchable`.
    #[must_use]
    pub fn admits_watchers(&self) -> bool {
        self.watchable && self.open && !self.dissolved
    }

    /// Returns the row without the fields that concern only members.
    #[must_use]
    pub fn for_watchers(self) -> Self {
        Self {
            applicants: 0,
            call: None,
            unanswered: None,
            key: String::new(),
            next_removed: bytes::Bytes::new(),
            ..self
        }
    }
}

impl SettingsChange {
    /// Whether this change has a setting that nodes before apply version 17 would skip.
    #[must_use]
    pub fn has_live_settings(&self) -> bool {
        self.watchable.is_some() || self.members_send_values.is_some()
    }
}

impl SealedEntry {
    /// Whether this entry closes its group to watchers.
    #[must_use]
    pub fn ends_watching(&self) -> bool {
        match self.kind() {
            Kind::Dissolve => true,
            Kind::Profile => {
                let body = ProfileBody::decode(self.body.clone()).unwrap_or_default();
                let change = body.settings.unwrap_or_default();
                change.watchable == Some(false) || change.open == Some(false)
            }
            _ => false,
        }
    }
}

/// Checks the form of a key that an application gives to a group.
///
/// # Errors
/// `invalid` if it is empty, `too_large` beyond [`GROUP_KEY_MAX`].
pub fn check_group_key(key: &str) -> Result<(), Fault> {
    let code = match key.len() {
        0 => Code::Invalid,
        1..=GROUP_KEY_MAX => return Ok(()),
        _ => Code::TooLarge,
    };
    let detail = format!("the key of a group must have 1 to {GROUP_KEY_MAX} bytes");
    Err(Fault::new(code, detail))
}
