//! Which message the application has got for each seq.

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

/// Messages that a client remembers: those of ten full views. Beyond it, the earliest must be read
/// again before it is forwarded.
const SHOWN: usize = 50_000;

#[derive(Default)]
struct Place {
    versions: Vec<Version>,
    /// The node has answered with different messages.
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

    /// An open view has the last word: the user does not see what the application looks up for a
    /// quote. Without one, only the log can bring another message, as after a restored backup.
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

    /// `None`: the application has not got this message. Empty: it has got different ones.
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
