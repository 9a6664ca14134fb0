//! Opens the cases that word lists and the check ask for. A sender hears of success only when the
//! case is stored, so the repetition after a crash also repeats the report.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_ports::cases::{count_open, report_by_rule, resume_late_copies};
use folkmoot_ports::evidence::own_region;
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_wire::proto::{Append, Kind, Outcome, outcome};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, text};
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, timeout};

use crate::texts;

/// How long a sender waits for a case. Slower files follow it.
const CASE_WAIT: Duration = limits::reports::EVIDENCE_WAIT.saturating_add(Duration::from_secs(1));
/// The first and the longest pause between two attempts.
const PAUSES: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(30));
/// A report that always fails must not keep its place for ever.
const GIVE_UP_AFTER: Duration = Duration::from_hours(24);

#[derive(Clone)]
pub(crate) struct Reports {
    cluster_port: Arc<dyn ClusterPort>,
    media: Option<Arc<dyn MediaService>>,
    places: Arc<Semaphore>,
    retried: Subjects,
}

/// The group and the seq of each case for which a task keeps trying.
type Subjects = Arc<Mutex<BTreeSet<(GroupId, u64)>>>;

/// Makes a task the only one for its case, until it is dropped.
struct Claim {
    subjects: Subjects,
    subject: (GroupId, u64),
}

impl Claim {
    fn acquire(subjects: &Subjects, subject: (GroupId, u64)) -> Option<Self> {
        let is_free = subjects.lock().insert(subject);
        is_free.then(|| Self {
            subjects: Arc::clone(subjects),
            subject,
        })
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.subjects.lock().remove(&self.subject);
    }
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
            retried: Subjects::default(),
        }
    }

    pub(crate) async fn resume_copies(&self) {
        if let Some(media) = &self.media {
            resume_late_copies(&self.cluster_port, media).await;
        }
    }

    /// Whether the record of cases fails to answer. A message then waits: its case can only follow
    /// it, and not every sender repeats one that is delivered.
    pub(crate) async fn are_unreachable(&self) -> bool {
        let port = &*self.cluster_port;
        let count = async { count_open(port, GroupId::reports(own_region(port)?)).await };
        !matches!(timeout(CASE_WAIT, count).await, Ok(Ok(_)))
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

/// A report with its subject.
pub(crate) struct Case {
    report: Report,
    group: GroupId,
    seq: u64,
}

impl Report {
    /// About a message, the group for its settings, or else the sender. `None`: it was refused.
    pub(crate) fn about_entry(
        self,
        group: GroupId,
        append: &Append,
        outcome: &Outcome,
    ) -> Option<Case> {
        let written = || texts::of(append).join(" ");
        let sender = UserId::from_slice(&append.sender);
        Some(match (&outcome.result, texts::kind_of(append), sender) {
            (Some(outcome::Result::Rejected(_)), ..) => return None,
            (Some(outcome::Result::Committed(entry)), ..) if texts::has_content(append) => Case {
                report: self,
                group,
                seq: entry.seq,
            },
            (_, Kind::Create | Kind::Profile, _) | (.., Err(_)) => {
                self.with_quote(group, &written())
            }
            (.., Ok(sender)) => self.about_person(sender, &written()),
        })
    }

    pub(crate) fn about_person(self, user: UserId, written: &str) -> Case {
        self.with_quote(user.self_group(), written)
    }

    fn with_quote(mut self, group: GroupId, written: &str) -> Case {
        let quote = text::cut(written, limits::reports::REPORT_TEXT_MAX);
        self.why = format!("{}, in: {quote}", self.why);
        Case {
            report: self,
            group,
            seq: 0,
        }
    }
}

impl Case {
    /// For a text that is not stored yet. `false`: its sender has to try again.
    pub(crate) async fn open_first(self) -> bool {
        matches!(timeout(CASE_WAIT, self.attempt()).await, Ok(Ok(())))
    }

    /// For a text that is stored. `false`: there is no case yet, and the attempts go on.
    pub(crate) async fn open_afterwards(self) -> bool {
        // Otherwise the repetitions of one message would take all places.
        let Some(claim) = Claim::acquire(&self.report.reports.retried, (self.group, self.seq))
        else {
            return self.open_first().await;
        };
        let task = tokio::spawn(async move {
            let _claim = claim;
            let (begun, mut pause) = (Instant::now(), PAUSES.0);
            while let Err(fault) = self.attempt().await {
                if begun.elapsed() >= GIVE_UP_AFTER {
                    return self.give_up(&fault);
                }
                sleep(pause).await;
                pause = PAUSES.1.min(pause * 2);
            }
        });
        matches!(timeout(CASE_WAIT, task).await, Ok(Ok(())))
    }

    /// Fails only if another attempt can help.
    async fn attempt(&self) -> Result<(), Fault> {
        let Report { reports, why, .. } = &self.report;
        let (port, media) = (&reports.cluster_port, reports.media.as_ref());
        if let Err(fault) = report_by_rule(port, media, self.group, self.seq, why).await {
            // A full queue of cases asks for a long wait, which would stop the chat.
            let is_brief = fault.code.temporary() && fault.retry_after_ms < 60_000;
            // The shards of a new region take a moment to reach the newest apply version.
            if is_brief || fault.code == Code::UnknownRequest {
                return Err(fault);
            }
            self.give_up(&fault);
        }
        Ok(())
    }

    fn give_up(&self, fault: &Fault) {
        let (group, seq) = (self.group, self.seq);
        tracing::warn!(%group, seq, %fault, "moderators get no case for a text that a word list or the check has reported");
    }
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::{GroupId, RegionId};

    use super::{Claim, Subjects};

    #[test]
    fn one_task_at_a_time_retries_a_case() {
        let (subjects, group) = (Subjects::default(), GroupId::reports(RegionId(1)));
        let is_free = |seq| Claim::acquire(&subjects, (group, seq)).is_some();
        let first = Claim::acquire(&subjects, (group, 1));
        assert_eq!([1, 1, 2].map(is_free), [false, false, true]);
        drop(first);
        assert!(is_free(1));
    }
}
