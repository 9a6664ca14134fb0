//! What the user keeps for themselves about groups, as this device knows it: the
//! state of the home, and drafts that the home does not have yet.
//!
//! The home accepts a draft only from a device that knows the current one. If
//! two devices have written different texts, this device puts both into one
//! draft, so that none is lost.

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
    fn can_travel(&self, known: Option<&OwnValue>) -> bool {
        let draft = known.map_or("", |value| &value.draft);
        self.text != draft && self.text.len() <= limits::DRAFT_MAX
    }
}

/// What the user keeps about all groups.
#[derive(Debug, Default)]
pub(crate) struct Owned {
    groups: BTreeMap<GroupId, OwnValue>,
    unsaved: BTreeMap<GroupId, Unsaved>,
    /// The changes up to this time are known.
    since: u64,
}

/// What is different after a new state.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Changed {
    /// The group, if other entries are hidden now.
    pub(crate) hidden: Option<GroupId>,
    /// The unsaved draft of a group, if it is another one now. `None`: the home
    /// has it.
    pub(crate) unsaved: Option<(GroupId, Option<String>)>,
}

impl Owned {
    pub(crate) fn since(&self) -> u64 {
        self.since
    }

    /// The answer to a request for all changes is complete.
    pub(crate) fn knows(&mut self, since: u64) {
        self.since = self.since.max(since);
    }

    /// From now on, each state of the home replaces the known one, even an older
    /// state.
    pub(crate) fn doubt(&mut self) {
        self.since = 0;
        for value in self.groups.values_mut() {
            value.changed = 0;
        }
    }

    /// Empty states for the groups of which the home has sent none since
    /// [`Owned::doubt`].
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

    pub(crate) fn hidden(&self, group: &GroupId) -> &[HiddenRange] {
        self.get(group).map_or(&[], |value| &value.hidden)
    }

    pub(crate) fn draft(&self, group: &GroupId) -> &str {
        match self.unsaved.get(group) {
            Some(unsaved) => &unsaved.text,
            None => self.get(group).map_or("", |value| &value.draft),
        }
    }

    /// The user has written this.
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

    /// Whether the home has all drafts. Long ones stay on this device.
    pub(crate) fn is_saved(&self) -> bool {
        let mut unsaved = self.unsaved.iter();
        unsaved.all(|(group, unsaved)| !unsaved.can_travel(self.groups.get(group)))
    }

    /// The drafts that the home should get.
    pub(crate) fn begin_saving(&mut self) -> Vec<(GroupId, UpdateOwn)> {
        let mut updates = Vec::new();
        for (group, unsaved) in &mut self.unsaved {
            let known = self.groups.get(group);
            if !unsaved.can_travel(known) {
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

    /// Takes a state of the home. `None` if this device knows it, or a later one.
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
                // It is from this device, whose user may have written more.
            } else if unsaved.text == before.draft {
                unsaved.text.clone_from(&now.draft);
            } else {
                unsaved.text = both(&unsaved.text, &now.draft);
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

    /// Everything that the home has told.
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

/// One text with what the user has written on two devices.
fn both(mine: &str, theirs: &str) -> String {
    if theirs.contains(mine) {
        theirs.to_owned()
    } else if mine.contains(theirs) {
        mine.to_owned()
    } else {
        format!("{theirs}\n{mine}")
    }
}
