//! Completes the erasure of a person after its sweep, which deletes their data from the store.
//! Records the erasure in the backup, so that a restore repeats it, purges the files of every node,
//! and writes a certificate to the audit log.
//!
//! The same purge removes data that a jurisdiction forbids on this node: see [`Settling`].

mod host;
mod local;
mod raft_logs;
mod records_abroad;
mod repeated;
mod settling;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_actions::erasure::progress;
use folkmoot_actions::holds;
use folkmoot_audit::{AuditLog, Entry, Way};
use folkmoot_backup::backups::Backups;
use folkmoot_cluster::questions;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::archive::setting_of;
use folkmoot_ports::erasure_proof::ErasureProof;
use folkmoot_wire::proto::SweepValue;
use folkmoot_wire::{Code, Fault, UserId};
use parking_lot::Mutex;
use serde::Serialize;
use serde_json::json;

pub use host::{Host, Services};
pub use local::Purged;
use local::{LocalPurges, Question, reason};
use raft_logs::{LOGS_PURGED, LogQuestion};
pub use repeated::RepeatedRemovals;
pub use settling::Settling;

/// The topic of the request that asks a node whether it has purged its files since a sweep.
const PURGED: &str = "erasure_purged";
/// The action of a certificate in the audit log.
const CERTIFICATE: &str = "person.erased";
/// How long a sweep waits for the backup.
const BACKUP_WAIT: Duration = Duration::from_secs(5);
/// Maximum number of people whom a node remembers having noted in the backup. Beyond it, the node
/// forgets them and writes their notes again.
const NOTED_MAX: usize = 10_000;

/// The data that remains after an erasure, as listed in its certificate.
const STAYS: [&str; 7] = [
    "the random id, with the times of its entries, its reactions and its votes",
    "what others wrote, quoted or forwarded, also the name in their @mentions",
    "what belongs to groups: names, settings, stickers and shared notes",
    "the evidence of reports, and the copies for holds",
    "the audit log, with the id and the addresses of its actions",
    "backups, until they expire",
    "what has left the cluster: devices, hooks, exports, logs, and the disks of removed nodes",
];
/// The item that is added to [`STAYS`] if the erasure keeps the messages.
const STAYS_IF_KEPT: &str = "the texts and files of the person's messages, without the name";
/// The item that is added to [`STAYS`] in a cluster with an archive.
const STAYS_IN_ARCHIVE: &str = "former objects of the archive, for about seven weeks";

/// What an erasure whose sweep has ended still waits for.
#[derive(Debug, Default, Serialize)]
pub struct Status {
    /// The progress of each node's purge, by node id.
    pub nodes: BTreeMap<u32, Purged>,
    /// Why the backup lacks the note of the erasure.
    pub backup_error: Option<String>,
}

/// Completes erasures.
pub struct Erasures {
    node: Arc<Host>,
    audit: Arc<AuditLog>,
    backups: Arc<Backups>,
    local: LocalPurges,
    pub settling: Settling,
    /// The people whom this node has noted in the backup.
    noted: Mutex<BTreeSet<UserId>>,
}

impl Erasures {
    /// Creates the service, which from now on answers sweeps and other nodes. The node must also
    /// [`run`](Self::run) it.
    pub fn new(node: &Arc<Host>, audit: &Arc<AuditLog>, backups: &Arc<Backups>) -> Arc<Self> {
        let erasures = Arc::new(Self {
            node: Arc::clone(node),
            audit: Arc::clone(audit),
            backups: Arc::clone(backups),
            local: LocalPurges::new(Arc::clone(node)),
            settling: Settling::new(Arc::clone(node)),
            noted: Mutex::default(),
        });
        let weak = Arc::downgrade(&erasures);
        node.cluster.purges.serve(weak.clone());
        questions::serve(&node.cluster, PURGED, move |question: Question| {
            let erasures = weak.upgrade();
            async move { erasures.ok_or(Code::Unavailable)?.local.answer(&question) }
        });
        let weak = Arc::downgrade(&erasures);
        questions::serve(&node.cluster, LOGS_PURGED, move |question: LogQuestion| {
            let erasures = weak.upgrade();
            async move {
                let erasures = erasures.ok_or(Code::Unavailable)?;
                erasures.settling.logs.answer(&question)
            }
        });
        erasures
    }

    /// Purges the files of this node when an erasure or a jurisdiction needs it. Runs until it is
    /// dropped.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(
            self.local.run(),
            self.settling.run(),
            self.settling.logs.run()
        );
    }

    /// Asks all nodes about an erasure whose sweep has ended. The request also schedules a purge on
    /// each node that has not purged yet.
    pub async fn status(&self, user: UserId, sweep: &SweepValue) -> Status {
        let question = Question {
            user: user.to_string(),
            ended_ms: sweep.ended_ms,
        };
        let mut status = Status::default();
        let cluster = &self.node.cluster;
        let answers = match require_no_released_copies(&*cluster.cluster_port, user).await {
            Ok(()) => questions::ask_all(cluster, PURGED, &question).await,
            Err(fault) => BTreeMap::from([(cluster.me(), Err(fault))]),
        };
        for (node, answer) in answers {
            let unknown = |fault: Fault| Purged {
                purged_ms: None,
                detail: reason(fault),
            };
            status.nodes.insert(node.0, answer.unwrap_or_else(unknown));
        }
        status.backup_error = self.note(user).await.err().map(reason);
        status
    }

    /// Returns the state of the sweep that erases `user`. Fails with `not_found` if there is none.
    async fn sweep_of(&self, user: UserId) -> Result<SweepValue, Fault> {
        let sweep = progress(&*self.node.cluster.cluster_port, user).await?;
        Ok(sweep.filter(|sweep| sweep.erases).ok_or(Code::NotFound)?)
    }

    /// Writes the note of an erasure to the backup. Returns whether a backup has the note.
    async fn write_note(&self, user: UserId, sweep: &SweepValue) -> Result<bool, Fault> {
        let written = self
            .backups
            .note_erasure(user, sweep.keeps_messages, BACKUP_WAIT);
        let written = written.await;
        let mut noted = self.noted.lock();
        if noted.len() >= NOTED_MAX {
            noted.clear();
        }
        match written.is_ok() {
            true => noted.insert(user),
            false => noted.remove(&user),
        };
        written.map_err(|error| Fault::new(Code::Unavailable, format!("{error:#}")))
    }
}

/// Fails while a copy of one of the person's messages, made for a legal hold, is no longer covered
/// by any hold: a purge would leave that copy behind.
async fn require_no_released_copies(port: &dyn ClusterPort, user: UserId) -> Result<(), Fault> {
    let placement = port.placement();
    let Some(retention) = placement.state().retention.clone() else {
        return Ok(());
    };
    let (mut coverage, sender) = (holds::Coverage::new(retention), user.to_bytes());
    for record in holds::records(&placement) {
        let unknown = |fault: Fault| {
            let detail = format!("cannot look for the copies of ended holds in {record}: {fault}");
            Fault::new(fault.code, detail)
        };
        let head = port.confirmed_head(record).await.map_err(unknown)?;
        let (mut after, last) = (0, head.map_or(0, |head| head.seq));
        while after < last {
            let page = holds::copies(port, record, after, last).await;
            let (mut copies, end) = page.map_err(unknown)?;
            copies.retain(|copy| copy.header.sender == sender);
            let released = coverage.uncovered(port, copies).await.map_err(unknown)?;
            if !released.is_empty() {
                let detail = "the copies of an ended hold are not erased yet";
                return Err(Fault::new(Code::Busy, detail));
            }
            after = end;
        }
    }
    Ok(())
}

#[async_trait]
impl ErasureProof for Erasures {
    async fn note(&self, user: UserId) -> Result<(), Fault> {
        if self.noted.lock().contains(&user) {
            return Ok(());
        }
        let sweep = self.sweep_of(user).await?;
        let placement = self.node.cluster.view.placement();
        let holds = placement.state().retention.as_ref();
        // Do not write the note yet: a restore to a time before the hold would then erase what the
        // hold must keep.
        if sweep.ended_ms == 0 && holds.is_some_and(|holds| holds.holds_user(&user)) {
            return Err(Fault::new(Code::Busy, "a hold names this person"));
        }
        self.write_note(user, &sweep).await.map(drop)
    }

    async fn certify(&self, user: UserId) -> Result<Option<u64>, Fault> {
        let sweep = self.sweep_of(user).await?;
        if sweep.ended_ms == 0 {
            return Ok(None);
        }
        let nodes = self.status(user, &sweep).await.nodes.into_iter();
        let times = nodes.map(|(node, purged)| Some((node, purged.purged_ms?)));
        let Some(purged_ms) = times.collect::<Option<BTreeMap<u32, u64>>>() else {
            return Ok(None);
        };
        // Write the note again, because the backup may have been set up or moved since.
        let is_noted = self.write_note(user, &sweep).await?;
        let mut stays = STAYS.to_vec();
        if sweep.keeps_messages {
            stays.push(STAYS_IF_KEPT);
        }
        if setting_of(self.node.cluster.view.placement().state()).is_some() {
            stays.push(STAYS_IN_ARCHIVE);
        }
        let mut entry = Entry::new(Way::Machine, CERTIFICATE).target(user.to_string());
        entry.new = json!({
            "begun_ms": sweep.begun_ms,
            "swept_ms": sweep.ended_ms,
            "all_groups": sweep.all_groups,
            "purged_ms": purged_ms,
            "noted_in_backup": is_noted,
            "stays": stays,
        });
        self.audit.certify(user.region(), entry).await.map(Some)
    }
}
