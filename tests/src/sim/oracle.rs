//! All observers of a running history.

use std::sync::Arc;

use parking_lot::Mutex;

use super::book::Book;
use super::bucket::Bucket;
use super::calls::Forwarders;
use super::diary::Diary;
use super::findings::Findings;
use super::invariants::appenders::Appenders;
use super::invariants::archive::Archive;
use super::invariants::calls::Bans;
use super::invariants::clocks::GivenStamps;
use super::invariants::cursors::Cursors;
use super::invariants::events::Events;
use super::invariants::holds::Holds;
use super::invariants::leases::Leases;
use super::invariants::residency::Residency;
use super::invariants::retention::Retention;
use super::invariants::secrets::Secrets;
use super::plan::Plan;
use super::sometimes::Sometimes;
use super::texts::Texts;
use super::trace::Trace;

/// Clones share the same oracle.
#[derive(Clone)]
pub struct Oracle {
    pub trace: Arc<Trace>,
    pub book: Arc<Book>,
    pub findings: Findings,
    pub sometimes: Sometimes,
    pub appenders: Arc<Appenders>,
    pub cursors: Arc<Cursors>,
    pub events: Arc<Events>,
    pub holds: Arc<Holds>,
    pub leases: Arc<Leases>,
    pub residency: Arc<Residency>,
    pub retention: Arc<Retention>,
    pub texts: Arc<Texts>,
    pub stamps: Arc<GivenStamps>,
    /// Only in histories with an archive.
    pub archive: Option<Arc<Archive>>,
    /// Only in histories with encrypted conversations.
    pub secrets: Option<Arc<Secrets>>,
    pub diary: Diary,
    /// Only in histories with calls.
    pub forwarders: Option<Arc<Forwarders>>,
    /// Encrypted messages and the requests of phones, which the book lacks: all, and the acknowledged.
    pub other_acts: Arc<Mutex<(usize, usize)>>,
}

impl Oracle {
    /// A new oracle.
    #[must_use]
    pub fn new(plan: &Plan) -> Self {
        let (findings, sometimes) = (Findings::default(), Sometimes::default());
        let read = findings.under("timelines");
        let book = Book::new(plan.people, read, sometimes.clone());
        let book = Arc::new(book);
        let secrets = plan
            .is_encrypted()
            .then(|| Arc::new(Secrets::new(findings.under("secrets"))));
        let diary = Diary::default();
        let forwarders = plan.has_calls().then(|| {
            let bans = Bans::new(findings.under("seats"), sometimes.clone());
            Arc::new(Forwarders::new(bans, sometimes.clone(), diary.clone()))
        });
        let archive = plan.has_archive().then(|| {
            let bucket = Bucket::new(plan.seed, sometimes.clone(), diary.clone());
            Arc::new(Archive::new(bucket, findings.clone(), sometimes.clone()))
        });
        Self {
            trace: Arc::new(Trace::new()),
            appenders: Arc::new(Appenders::new(
                findings.under("appenders"),
                sometimes.clone(),
                Arc::clone(&book),
            )),
            cursors: Arc::new(Cursors::new(findings.under("cursors"))),
            events: Arc::new(Events::new(
                plan.seed,
                findings.under("events"),
                sometimes.clone(),
                secrets.clone(),
            )),
            leases: Arc::new(Leases::new(
                plan,
                findings.under("leases"),
                sometimes.clone(),
            )),
            residency: Arc::new(Residency::new(
                findings.under("residency"),
                sometimes.clone(),
            )),
            retention: Arc::new(Retention::new(
                findings.under("retention"),
                sometimes.clone(),
            )),
            holds: Arc::default(),
            texts: Arc::default(),
            stamps: Arc::default(),
            archive,
            secrets,
            diary,
            forwarders,
            other_acts: Arc::default(),
            book,
            findings,
            sometimes,
        }
    }
}
