//! The user's private state for each group, as this device knows it: the state stored at the home,
//! and drafts that the home does not have yet.
//!
//! The home accepts a draft only from a device that knows the current draft. If two devices have
//! written different texts, this device merges both into one draft, so that neither is lost.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use folkmoot_wire::proto::{HiddenRange, OwnState, OwnStates, OwnValue, UpdateOwn};
use folkmoot_wire::{GroupId, limits};

/// A draft that the home does not have yet.
#[derive(Debug, Default)]
struct Unsaved {
    text: String,
    /// The text that this device sent last. The home may have it already.
    sent: Option<String>,
}

impl Unsaved {
    /// Whether the draft should be uploaded: it differs from the home's, and is not too long.
    fn needs_upload(&self, known: Option<&OwnValue>) -> bool {
        let draft = known.map_or("", |value| &value.draft);
        self.text != draft && self.text.len() <= limits::DRAFT_MAX
    }
}

/// The user's private state for all groups, such as drafts and hidden entries.
#[derive(Debug, Default)]
pub(crate) struct PrivateState {
    groups: BTreeMap<GroupId, OwnValue>,
    unsaved: BTreeMap<GroupId, Unsaved>,
    /// The sync cursor: all changes up to this time are known.
    since: u64,
}

/// What has changed on this device after a new state arrived from the home.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Changed {
    /// The group, if its set of hidden entries has changed.
    pub(crate) hidden: Option<GroupId>,
    /// The group and its new unsaved draft, if that has changed. The text is `None` if the home now
    /// has the draft.
    pub(crate) unsaved: Option<(GroupId, Option<String>)>,
}

impl PrivateState {
    pub(crate) fn since(&self) -> u64 {
        self.since
    }

    /// Records that all changes up to `since` have been received.
    pub(crate) fn knows(&mut self, since: u64) {
        self.since = self.since.max(since);
    }

    /// Marks all known states as unconfirmed, so that the next state from the home replaces the
    /// known one even if it is older.
    pub(crate) fn doubt(&mut self) {
        self.since = 0;
        for value in self.groups.values_mut() {
            value.changed = 0;
        }
    }

    /// Returns an empty state for each group whose state the home has not sent since
    /// [`PrivateState::doubt`].
    pub(crate) fn unconfirmed(&self) -> OwnStates {
        let doubted = self.groups.iter().filter(|(_, value)| value.changed == 0);
        let empty = doubted.map(|(group, _)| OwnState {
            group: group.to_bytes(),
            value: Some(OwnValue {
                changed: 1,
                ..OwnValue::default()
            }),
        });
        OwnStates {
            groups: empty.collect(),
            ..OwnStates::default()
        }
    }

    pub(crate) fn get(&self, group: &GroupId) -> Option<&OwnValue> {
        self.groups.get(group)
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = (&GroupId, &OwnValue)> {
        self.groups.iter()
    }

    pub(crate) fn hidden(&self, group: &GroupId) -> &[HiddenRange] {
        self.get(group).map_or(&[], |value| &value.hidden)
    }

    pub(crate) fn draft(&self, group: &GroupId) -> &str {
        match self.unsaved.get(group) {
            Some(unsaved) => &unsaved.text,
            None => self.get(group).map_or("", |value| &value.draft),
        }
    }

    /// Sets the unsaved draft of a group to what the user has typed.
    pub(crate) fn write(&mut self, group: GroupId, text: String) {
        self.unsaved.entry(group).or_default().text = text;
    }

    /// Continues with a draft from before a restart.
    pub(crate) fn restore(&mut self, group: GroupId, text: String) {
        self.unsaved
            .entry(group)
            .or_insert(Unsaved { text, sent: None });
    }

    /// Drops the draft of a group that the user has left.
    pub(crate) fn forget(&mut self, group: &GroupId) {
        self.unsaved.remove(group);
    }

    /// Whether the home has all drafts, except those too long to upload, which stay on this device.
    pub(crate) fn is_saved(&self) -> bool {
        let mut unsaved = self.unsaved.iter();
        unsaved.all(|(group, unsaved)| !unsaved.needs_upload(self.groups.get(group)))
    }

    /// Returns the requests that upload the unsaved drafts to the home, and remembers their texts
    /// as sent.
    pub(crate) fn begin_saving(&mut self) -> Vec<(GroupId, UpdateOwn)> {
        let mut updates = Vec::new();
        for (group, unsaved) in &mut self.unsaved {
            let known = self.groups.get(group);
            if !unsaved.needs_upload(known) {
                continue;
            }
            unsaved.sent = Some(unsaved.text.clone());
            let update = UpdateOwn {
                group: group.to_bytes(),
                draft: Some(unsaved.text.clone()),
                after: known.map_or(0, |value| value.drafted),
                ..UpdateOwn::default()
            };
            updates.push((*group, update));
        }
        updates
    }

    /// Applies a state received from the home, and returns what changed. `None` if this device
    /// already has that state or a later one.
    pub(crate) fn take(&mut self, state: OwnState) -> Option<Changed> {
        let group = GroupId::from_slice(&state.group).ok()?;
        let now = state.value?;
        let before = self.groups.get(&group).cloned().unwrap_or_default();
        if before.changed >= now.changed {
            return None;
        }
        let mut changed = Changed {
            hidden: (before.hidden != now.hidden).then_some(group),
            unsaved: None,
        };
        if before.drafted != now.drafted
            && let Some(unsaved) = self.unsaved.get_mut(&group)
        {
            if unsaved.sent.take().as_ref() == Some(&now.draft) {
                // The new draft came from this device. Keep the local text, because the user may
                // have typed more.
            } else if unsaved.text == before.draft {
                unsaved.text.clone_from(&now.draft);
            } else {
                unsaved.text = merge_drafts(&unsaved.text, &now.draft);
            }
            let text = (unsaved.text != now.draft).then(|| unsaved.text.clone());
            if text.is_none() {
                self.unsaved.remove(&group);
            }
            changed.unsaved = Some((group, text));
        }
        self.groups.insert(group, now);
        Some(changed)
    }

    /// Returns all states received from the home.
    pub(crate) fn states(&self) -> OwnStates {
        let groups = self.groups.iter().map(|(group, value)| OwnState {
            group: group.to_bytes(),
            value: Some(value.clone()),
        });
        OwnStates {
            groups: groups.collect(),
            since: self.since,
            ..OwnStates::default()
        }
    }
}

/// Merges the drafts of two devices into one text.
fn merge_drafts(mine: &str, theirs: &str) -> String {
    if theirs.contains(mine) {
        theirs.to_owned()
    } else if mine.contains(theirs) {
        mine.to_owned()
    } else {
        format!("{theirs}\n{mine}")
    }
}
