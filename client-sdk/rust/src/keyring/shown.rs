//! Remembers which message the application was given for each seq.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Weak};

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::Kind;

use crate::core::messages::Message;
use crate::core::versions::{self, Version};
use crate::entry::Entry;
use crate::keys::Showing;

/// Maximum number of messages that a client remembers: enough for ten full views. Beyond it, the
/// earliest are forgotten, and must be read again before they can be forwarded.
const SHOWN: usize = 50_000;

/// What the application was given for one seq of a group.
#[derive(Default)]
struct Place {
    versions: Vec<Version>,
    /// Whether the node has returned different messages for this seq.
    is_disputed: bool,
    /// The view that shows the message.
    view: Weak<()>,
}

#[derive(Default)]
pub(super) struct Shown {
    places: BTreeMap<(GroupId, u64), Place>,
    order: VecDeque<(GroupId, u64)>,
}

impl Shown {
    pub(super) fn note(&mut self, showing: Showing<'_>) {
        match showing {
            Showing::InView(message, view) => {
                *self.place(message) = Place {
                    versions: message.versions.clone(),
                    is_disputed: false,
                    view: Arc::downgrade(view),
                };
            }
            Showing::LookedUp(message) => self.note_outside_view(message, false),
            Showing::InStream(edit) if edit.kind() == Kind::Edit => {
                if let Some(place) = self.target(edit).filter(|it| it.view.strong_count() == 0) {
                    versions::add_edit(&mut place.versions, Version::of(edit));
                }
            }
            Showing::InStream(entry) => self.note_outside_view(&entry.clone().into(), true),
            Showing::PastView(edit) => {
                if let Some(place) = self.target(edit) {
                    place.view = Weak::new();
                }
            }
        }
    }

    /// Records a message that the application got outside of a view. An open view takes precedence,
    /// because the user does not see what the application looks up for a quote. Without a view,
    /// only the log may replace the message, as after a restore from a backup; a lookup that
    /// differs marks it as disputed.
    fn note_outside_view(&mut self, message: &Message, is_from_log: bool) {
        let place = self.place(message);
        if place.view.strong_count() > 0 {
            return;
        }
        let mut firsts = place.versions.first().into_iter().zip(&message.versions);
        let differs = firsts.any(|(known, new)| !known.is_same_entry(new));
        place.is_disputed = !is_from_log && (place.is_disputed || differs);
        place.versions.clone_from(&message.versions);
    }

    /// Returns the versions of the message that the application was given for `seq`. `None` if it
    /// was given no message, and empty if it was given conflicting ones.
    pub(super) fn get(&self, group: GroupId, seq: u64) -> Option<Vec<Version>> {
        let place = self.places.get(&(group, seq))?;
        Some(match place.is_disputed {
            true => Vec::new(),
            false => place.versions.clone(),
        })
    }

    fn target(&mut self, edit: &Entry) -> Option<&mut Place> {
        self.places.get_mut(&(edit.group, edit.header.target))
    }

    fn place(&mut self, message: &Message) -> &mut Place {
        let name = (message.entry.group, message.seq());
        if !self.places.contains_key(&name) {
            self.order.push_back(name);
            if self.order.len() > SHOWN
                && let Some(oldest) = self.order.pop_front()
            {
                self.places.remove(&oldest);
            }
        }
        self.places.entry(name).or_default()
    }
}
