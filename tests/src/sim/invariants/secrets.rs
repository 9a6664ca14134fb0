//! No write to a disk, no frame and no event has a text or a reaction of an encrypted conversation.
//! Push notifications are made of events.

use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_ports::events::Event;
use folkmoot_storage::{Batch, Op};
use folkmoot_transport::sim::Delivery;
use memchr::memmem;
use prost::Message;

use crate::sim::book::inflated;
use crate::sim::findings::Findings;

/// Begins each text, each draft and the name of each device.
pub const MARK: &str = "for-members-only";
/// The reaction. It has too many bytes to appear by chance.
pub const EMOJI: &str = "👩\u{200d}🚀";
/// The name of each group. Nodes see it, which shows that the search works.
pub const GROUP_NAME: &str = "a name that nodes know";

#[derive(Debug, Clone, Copy)]
enum Medium {
    Disk,
    Network,
    Events,
}

/// Searches all bytes that nodes have.
pub struct Secrets {
    findings: Findings,
    /// For each [`Medium`], whether the search has found the group's name, and whether it has found
    /// a secret.
    had_name: [AtomicBool; 3],
    had_secret: [AtomicBool; 3],
}

impl Secrets {
    /// Has searched nothing yet.
    #[must_use]
    pub fn new(findings: Findings) -> Self {
        Self {
            findings,
            had_name: Default::default(),
            had_secret: Default::default(),
        }
    }

    /// Searches a write to a journal or a state store.
    pub fn write(&self, machine: usize, batch: &Batch) {
        for op in batch {
            if let Op::Put { table, key, value } = op {
                let place = || format!("{table:?} {key:x} of machine {machine}");
                self.search(Medium::Disk, key, place);
                self.search(Medium::Disk, value, place);
            }
        }
    }

    /// Searches a request, an answer or a push.
    pub fn delivery(&self, delivery: &Delivery<'_>) {
        self.search(Medium::Network, &inflated(delivery), || {
            format!("a frame from {} to {}", delivery.from, delivery.to)
        });
    }

    /// Searches an event.
    pub fn event(&self, event: &Event) {
        let place = || format!("the event {}", event.id());
        self.search(Medium::Events, &event.header.encode_to_vec(), place);
        self.search(Medium::Events, &event.body, place);
    }

    fn search(&self, medium: Medium, bytes: &[u8], place: impl Fn() -> String) {
        let find = |text: &str| memmem::find(bytes, text.as_bytes());
        if find(GROUP_NAME).is_some() {
            self.had_name[medium as usize].store(true, Ordering::Relaxed);
        }
        if let Some(at) = find(MARK).or_else(|| find(EMOJI))
            && !self.had_secret[medium as usize].swap(true, Ordering::Relaxed)
        {
            let around = &bytes[at.saturating_sub(60)..bytes.len().min(at + 60)];
            self.findings
                .add(format!("{} has {}", place(), around.escape_ascii()));
        }
    }

    /// Checks at the end that each search can find something.
    pub fn check_searches(&self) {
        for medium in [Medium::Disk, Medium::Network, Medium::Events] {
            let had_name = self.had_name[medium as usize].load(Ordering::Relaxed);
            self.findings.check(had_name, || {
                format!("the search of {medium:?} did not even find the name of a group")
            });
        }
    }
}
