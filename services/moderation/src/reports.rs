//! Opens the cases that word lists and the check ask for, without delaying the sender.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_ports::cases::report_by_rule;
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_wire::proto::{Append, Kind, Outcome, outcome};
use folkmoot_wire::{GroupId, UserId, limits, text};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::sleep;

use crate::texts;

/// The pauses between the attempts, in seconds.
const PAUSES: [u64; 5] = [1, 3, 10, 30, 120];

#[derive(Clone)]
pub(crate) struct Reports {
    cluster_port: Arc<dyn ClusterPort>,
    media: Option<Arc<dyn MediaService>>,
    places: Arc<Semaphore>,
}

/// A report that has a place, but no subject yet.
pub(crate) struct Report {
    reports: Reports,
    why: String,
    _place: OwnedSemaphorePermit,
}

impl Reports {
    pub(crate) fn new(
        cluster_port: Arc<dyn ClusterPort>,
        media: Option<Arc<dyn MediaService>>,
    ) -> Self {
        let places = Arc::new(Semaphore::new(limits::words::REPORTS_WAITING));
        Self {
            cluster_port,
            media,
            places,
        }
    }

    /// `None`: too many reports wait.
    pub(crate) fn reserve(&self, why: String) -> Option<Report> {
        Some(Report {
            _place: Arc::clone(&self.places).try_acquire_owned().ok()?,
            reports: self.clone(),
            why,
        })
    }
}

impl Report {
    /// Reports a message, the group for its settings, or else the sender.
    pub(crate) fn about_entry(self, group: GroupId, append: &Append, outcome: &Outcome) {
        let written = || texts::of(append).join(" ");
        match (
            &outcome.result,
            texts::kind_of(append),
            UserId::from_slice(&append.sender),
        ) {
            (Some(outcome::Result::Rejected(_)), ..) => {}
            (Some(outcome::Result::Committed(entry)), ..) if texts::has_content(append) => {
                tokio::spawn(self.send(group, entry.seq));
            }
            (_, Kind::Create | Kind::Profile, _) | (.., Err(_)) => {
                self.with_quote(group, &written())
            }
            (.., Ok(sender)) => self.about_person(sender, &written()),
        }
    }

    pub(crate) fn about_person(self, user: UserId, written: &str) {
        self.with_quote(user.self_group(), written);
    }

    fn with_quote(mut self, group: GroupId, written: &str) {
        let quote = text::cut(written, limits::reports::REPORT_TEXT_MAX);
        self.why = format!("{}, in: {quote}", self.why);
        tokio::spawn(self.send(group, 0));
    }

    async fn send(self, group: GroupId, seq: u64) {
        let (cluster_port, media) = (&*self.reports.cluster_port, self.reports.media.as_deref());
        let why = text::cut(&self.why, limits::reports::REPORT_TEXT_MAX);
        let mut pauses = PAUSES.into_iter();
        while let Err(fault) = report_by_rule(cluster_port, media, group, seq, why).await {
            // A full queue of cases asks for a long wait, which would stop the chat.
            let is_brief = fault.retry_after_ms < 60_000;
            let Some(seconds) = pauses.next().filter(|_| fault.code.temporary() && is_brief) else {
                tracing::warn!(%group, seq, %fault, "moderators get no case for a text that a word list or the check has reported");
                return;
            };
            sleep(Duration::from_secs(seconds)).await;
        }
    }
}
