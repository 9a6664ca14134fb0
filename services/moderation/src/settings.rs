//! The setting `moderation` of the cluster.

use std::collections::BTreeSet;

use folkmoot_ports::restored::setting;
use folkmoot_wire::limits::{self, words};
use folkmoot_wire::proto::{MetaState, Setting};
use folkmoot_wire::text::check_length;
use folkmoot_wire::{Code, Fault, GroupId};
use serde::{Deserialize, Serialize};

use crate::matcher::compared_form;

pub(crate) const KEY: &str = folkmoot_ports::moderation::SETTING;

/// All rules of the operator.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Settings {
    pub lists: Vec<WordList>,
    pub check: Option<Check>,
    /// For how many hours a user counts as new; 0 turns this off.
    pub new_user_hours: u32,
}

/// Words, and what happens to a text with one of them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct WordList {
    pub name: String,
    pub action: Action,
    /// Whole words and phrases. A `*` at either end is a wildcard.
    pub words: Vec<String>,
    /// Strings that match anywhere, even inside a word.
    pub parts: Vec<String>,
    /// Words and phrases inside which matches are ignored. They are compared with their accents.
    pub exceptions: Vec<String>,
    /// The ids of the groups in which the list applies. If empty, it applies in all groups, and to
    /// texts outside of groups.
    pub groups: Vec<String>,
    /// The message for a sender whose text is refused. If empty, a default message names the word.
    pub message: String,
}

/// What happens to a text that a list matches, from the mildest action to the strictest.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Action {
    Count,
    Report,
    #[default]
    Refuse,
}

/// The settings of the webhook that judges each message. It has no `Debug`, because of its secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    pub url: String,
    pub secret: String,
    pub deadline_ms: u64,
    pub on_failure: OnFailure,
}

/// What happens to a message for which the check has no valid answer in time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum OnFailure {
    #[default]
    Deliver,
    /// Refuse the message with `busy`, so that the client keeps it and retries.
    Refuse,
}

fn invalid(detail: String) -> Fault {
    Fault::new(Code::Invalid, detail)
}

impl Settings {
    /// The rules in a state of the cluster.
    ///
    /// # Errors
    /// `internal` if this build cannot read them.
    pub fn of(state: &MetaState) -> Result<Self, Fault> {
        match setting(state, KEY) {
            "" => Ok(Self::default()),
            json => serde_json::from_str(json)
                .map_err(|_| Fault::new(Code::Internal, "this node cannot read the word lists")),
        }
    }

    /// Checks the rules, and encodes them for the meta shard.
    ///
    /// # Errors
    /// `invalid` or `too_large`, with the field.
    pub fn to_setting(&self) -> Result<Setting, Fault> {
        if self.lists.len() > words::LISTS {
            let detail = format!("a cluster can have at most {} word lists", words::LISTS);
            return Err(Fault::new(Code::TooLarge, detail));
        }
        if self.new_user_hours > words::NEW_USER_HOURS_MAX {
            return Err(invalid(format!(
                "hours: at most {}",
                words::NEW_USER_HOURS_MAX
            )));
        }
        let deadlines = words::CHECK_DEADLINES_MS;
        if self
            .check
            .as_ref()
            .is_some_and(|check| !deadlines.contains(&check.deadline_ms))
        {
            let (least, most) = deadlines.into_inner();
            return Err(invalid(format!("deadline_ms: must be {least} to {most}")));
        }
        let value = serde_json::to_string(self).map_err(|_| Code::Internal)?;
        let (bytes, most) = (value.len(), words::SETTING_BYTES);
        if bytes > most {
            let detail = format!(
                "all word lists would have {bytes} bytes, at most {most}: leave longer lists to the check"
            );
            return Err(Fault::new(Code::TooLarge, detail));
        }
        self.lists.iter().try_for_each(WordList::check)?;
        Ok(Setting {
            key: KEY.to_owned(),
            value,
        })
    }
}

impl WordList {
    /// Removes the spaces around entries, and the entries that are empty or repeated.
    pub fn tidy(&mut self) {
        for entries in [&mut self.words, &mut self.parts, &mut self.exceptions] {
            let mut seen = BTreeSet::new();
            entries.retain_mut(|entry| {
                *entry = entry.trim().to_owned();
                !entry.is_empty() && seen.insert(entry.to_lowercase())
            });
        }
    }

    fn check(&self) -> Result<(), Fault> {
        let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_');
        let most = words::LIST_NAME_MAX;
        if !(1..=most).contains(&self.name.len()) || !self.name.bytes().all(is_allowed) {
            return Err(invalid(format!(
                "name: must have 1 to {most} lowercase letters, digits, `-` or `_`"
            )));
        }
        check_length("message", &self.message, limits::REASON_MAX)?;
        if let Some(group) = self.groups.iter().find(|id| id.parse::<GroupId>().is_err()) {
            return Err(invalid(format!(
                "groups: `{group:.40}` is not the id of a group"
            )));
        }
        for (field, entries) in [
            ("words", &self.words),
            ("parts", &self.parts),
            ("exceptions", &self.exceptions),
        ] {
            for entry in entries {
                let shown = format!("{field}: `{entry:.40}`");
                check_length(&shown, entry, words::WORD_MAX)?;
                if compared_form(entry).trim_matches(['*', ' ']).is_empty() {
                    return Err(invalid(format!("{shown} would match every text")));
                }
            }
        }
        Ok(())
    }
}
