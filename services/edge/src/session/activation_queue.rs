//! The activations and deactivations of one session, which run one after the other.
//!
//! The session starts a task for them when the first one arrives, and the task ends with the
//! last one: an idle session needs no task.

use std::collections::VecDeque;

use folkmoot_wire::proto::{Activate, Deactivate};
use parking_lot::Mutex;

use super::PendingRequest;

pub(crate) enum ActivationRequest {
    Activate(PendingRequest, Activate),
    Deactivate(PendingRequest, Deactivate),
}

/// The waiting requests. The limit for open requests also limits this queue.
#[derive(Default)]
pub(crate) struct ActivationQueue(Mutex<Queue>);

#[derive(Default)]
struct Queue {
    waiting: VecDeque<ActivationRequest>,
    /// Whether the task that handles the requests has been started.
    running: bool,
    /// Whether any request since the task started asks to watch a group.
    watches: bool,
}

impl ActivationQueue {
    /// Drops all waiting requests.
    pub(crate) fn clear(&self) {
        let waiting = std::mem::take(&mut self.0.lock().waiting);
        drop(waiting);
    }

    /// Adds a request. Returns true if the caller has to start the task.
    pub(crate) fn push(&self, request: ActivationRequest) -> bool {
        let mut queue = self.0.lock();
        if let ActivationRequest::Activate(_, activate) = &request {
            queue.watches |= activate.groups.iter().any(|resume| resume.watch);
        }
        queue.waiting.push_back(request);
        !std::mem::replace(&mut queue.running, true)
    }

    /// Whether the session may be about to watch a group.
    pub(crate) fn is_about_to_watch(&self) -> bool {
        self.0.lock().watches
    }

    /// Takes the next request. After `None`, the task must end.
    pub(crate) fn pop(&self) -> Option<ActivationRequest> {
        let mut queue = self.0.lock();
        let next = queue.waiting.pop_front();
        if next.is_none() {
            // Also frees the memory of the list.
            *queue = Queue::default();
        }
        next
    }
}
