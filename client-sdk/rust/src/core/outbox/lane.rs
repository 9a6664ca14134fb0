//! The queue of one group.

use std::collections::VecDeque;
use std::time::Duration;

use super::{Item, LocalId, State, is_wrapped};

/// The send queue of one group, in the order in which the messages were queued.
#[derive(Debug, Default)]
pub(super) struct Lane {
    pub(super) items: VecDeque<Item>,
    /// The number of messages in flight.
    pub(super) sending: usize,
    /// The number of messages in the queue with at least one failed attempt.
    pub(super) failed: usize,
    /// No message is sent before this time.
    pub(super) held_until: Option<Duration>,
    /// Whether the queue waits because the home was unreachable.
    pub(super) for_home: bool,
}

impl Lane {
    /// Returns the next message to send: the first queued one within the window. A message with a
    /// failed attempt blocks all later ones, and a wrapped request is sent alone.
    pub(super) fn next(&mut self, window: usize) -> Option<&mut Item> {
        let at = self.next_at(window)?;
        let goes_alone = |at: usize| is_wrapped(&self.items[at].send);
        if at > 0 && (goes_alone(0) || goes_alone(at)) {
            return None;
        }
        self.items.get_mut(at)
    }

    fn next_at(&self, window: usize) -> Option<usize> {
        if self.held_until.is_some() {
            return None;
        }
        // Messages are sent in order. If none has failed, the messages in
        // flight are therefore the first ones.
        if self.failed == 0 {
            let at = self.sending;
            debug_assert!(
                self.items
                    .iter()
                    .take(at)
                    .all(|i| i.state == State::Sending)
            );
            debug_assert!(self.items.iter().skip(at).all(|i| i.state == State::Queued));
            return (at < window && at < self.items.len()).then_some(at);
        }
        for (at, item) in self.items.iter().take(window).enumerate() {
            if item.state == State::Queued {
                return Some(at);
            }
            if item.failures > 0 {
                return None;
            }
        }
        None
    }

    /// The index in `items` of the message with this local number.
    pub(super) fn find(&self, local: LocalId) -> Option<usize> {
        self.items
            .binary_search_by_key(&local, |item| item.local)
            .ok()
    }

    /// Removes a message.
    pub(super) fn remove(&mut self, local: LocalId) -> Option<Item> {
        let item = self.items.remove(self.find(local)?)?;
        self.sending -= usize::from(item.state == State::Sending);
        self.failed -= usize::from(item.failures > 0);
        Some(item)
    }

    /// Puts accepted messages back into the queue, in their original order, to send them again.
    pub(super) fn put_back(&mut self, items: VecDeque<Item>) {
        let queued = items.into_iter().map(|item| Item {
            state: State::Queued,
            ..item
        });
        self.items.extend(queued);
        let all = self.items.make_contiguous();
        all.sort_by_key(|item| item.local);
    }

    /// Notes that no message is in flight any longer.
    pub(super) fn disconnected(&mut self) {
        for item in &mut self.items {
            item.state = State::Queued;
        }
        self.sending = 0;
    }
}
