//! A restore can bring back people who were erased, disabled or signed out after the restored time,
//! and credentials that have ended since. The restore lists these removals in files, and the node
//! repeats them before it serves anybody.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::Context;
use async_trait::async_trait;
use folkmoot_actions::access::{self, By, Change};
use folkmoot_actions::erasure::{self, progress};
use folkmoot_backup::ended_access::{self, PendingChanges};
use folkmoot_backup::erased::{Erased, FILE};
use folkmoot_cluster::Cluster;
use folkmoot_data_folder::Folder;
use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::role_record;
use folkmoot_transport::{Connection, Listener, PeerKind};
use folkmoot_wire::holds::KEEPS_ITEMS;
use folkmoot_wire::proto::{SweepWait, command};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use serde::de::DeserializeOwned;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::Erasures;

/// Interval between checks of the sweeps' progress. `LOG_EVERY` is the interval between warnings in
/// the log.
const POLL_EVERY: Duration = Duration::from_millis(250);
const LOG_EVERY: Duration = Duration::from_secs(10);
/// The number of groups whose credentials end at the same time, so that their commands share writes
/// to the disk.
const GROUPS_AT_ONCE: usize = 256;

/// The erasures and revocations of access that a node must repeat after a restore. It wraps the
/// node's listener, and refuses clients and joining nodes until all are repeated.
pub struct RepeatedRemovals {
    file: PathBuf,
    /// Each person, and whether their messages stay.
    people: Vec<(UserId, bool)>,
    access_file: PathBuf,
    changes: Vec<(UserId, Change)>,
    commands: BTreeMap<GroupId, Vec<command::Op>>,
    is_done: AtomicBool,
    listener: Arc<dyn Listener>,
}

fn unreadable(file: &Path) -> String {
    format!("cannot read {}: repeat the restore", file.display())
}

fn read_json<T: DeserializeOwned + Default>(file: &Path) -> anyhow::Result<T> {
    match std::fs::read(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(T::default()),
        json => Ok(serde_json::from_slice(&json?)?),
    }
}

fn remove(file: &Path) -> anyhow::Result<()> {
    std::fs::remove_file(file).with_context(|| format!("cannot delete {}", file.display()))
}

impl RepeatedRemovals {
    /// Reads the files that a restore has left in this folder, if there are any.
    pub fn read(folder: &Folder, listener: Arc<dyn Listener>) -> anyhow::Result<Arc<Self>> {
        let file = folder.path().join(FILE);
        let noted: Vec<Erased> = read_json(&file).with_context(|| unreadable(&file))?;
        let mut people = Vec::new();
        for erased in noted {
            let user = erased.user.parse::<UserId>();
            people.push((
                user.with_context(|| unreadable(&file))?,
                erased.keeps_messages,
            ));
        }
        let access_file = folder.path().join(ended_access::FILE);
        let ended: PendingChanges =
            read_json(&access_file).with_context(|| unreadable(&access_file))?;
        let commands = ended.commands().with_context(|| unreadable(&access_file))?;
        let mut changes = Vec::new();
        for (users, change) in [
            (ended.disabled, Change::Disable),
            (ended.signed_out, Change::SignOut),
        ] {
            for user in users {
                let user = user.parse::<UserId>();
                changes.push((user.with_context(|| unreadable(&access_file))?, change));
            }
        }
        Ok(Arc::new(Self {
            is_done: (people.is_empty() && changes.is_empty() && commands.is_empty()).into(),
            file,
            people,
            access_file,
            changes,
            commands,
            listener,
        }))
    }

    /// Repeats the revocations of access and the erasures, and returns when the node may serve.
    /// After an interruption, the next start continues.
    pub async fn run(&self, cluster: &Cluster, erasures: &Erasures) -> anyhow::Result<()> {
        if !self.changes.is_empty() || !self.commands.is_empty() {
            tokio::select! {
                () = self.end_access(cluster.cluster_port.clone()) => remove(&self.access_file)?,
                why = cluster.failed() => anyhow::bail!("the node stopped: {why}"),
            }
        }
        if !self.people.is_empty() {
            self.repeat_erasures(cluster, erasures).await?;
        }
        self.is_done.store(true, Ordering::Release);
        Ok(())
    }

    async fn end_access(&self, port: Arc<dyn ClusterPort>) {
        let mut logged = Instant::now();
        for &(user, change) in &self.changes {
            while let Err(fault) = access::change(&*port, user, change, By::Machine).await
                && fault.code != Code::NotFound
            {
                if logged.elapsed() >= LOG_EVERY {
                    logged = Instant::now();
                    tracing::warn!(%user, %fault, "the node serves nobody until it has ended the access of this person again");
                }
                sleep(POLL_EVERY).await;
            }
        }
        let mut running = JoinSet::new();
        for (group, ops) in &self.commands {
            running.spawn(end_credentials(Arc::clone(&port), *group, ops.clone()));
            if running.len() == GROUPS_AT_ONCE {
                std::mem::take(&mut running).join_all().await;
            }
        }
        running.join_all().await;
    }

    async fn repeat_erasures(&self, cluster: &Cluster, erasures: &Erasures) -> anyhow::Result<()> {
        tracing::info!("repeating the erasures that the backup has noted");
        let ended = tokio::select! {
            ended = self.erase_all(&*cluster.cluster_port) => ended,
            why = cluster.failed() => anyhow::bail!("the node stopped: {why}"),
        };
        // Request a purge explicitly: the restore has also written the values from before the
        // erasure, even if it has replayed the whole erasure. Such an erasure already has its
        // certificate, so no sweep asks for a purge.
        let noted = erasures.local.note_all(&ended);
        noted.context("cannot note the erasures in the store")?;
        remove(&self.file)
    }

    /// Erases all listed people, and waits for their sweeps. Returns those whose sweep has ended,
    /// each with the time of its end.
    async fn erase_all(&self, port: &dyn ClusterPort) -> Vec<(UserId, u64)> {
        let mut ended = Vec::new();
        let (mut left, mut logged) = (self.people.clone(), Instant::now());
        while !left.is_empty() {
            sleep(POLL_EVERY).await;
            let mut why = String::new();
            for (user, keeps_messages) in std::mem::take(&mut left) {
                match check_erased(port, user, keeps_messages).await {
                    Ok(ended_ms) => ended.extend(ended_ms.map(|ms| (user, ms))),
                    Err(fault) => {
                        why = format!("{user}: {fault}");
                        left.push((user, keeps_messages));
                    }
                }
            }
            if !left.is_empty() && logged.elapsed() >= LOG_EVERY {
                logged = Instant::now();
                tracing::warn!(
                    people = left.len(),
                    why,
                    "the node serves nobody until it has erased the people in {} again",
                    self.file.display()
                );
            }
        }
        ended
    }
}

async fn end_credentials(port: Arc<dyn ClusterPort>, group: GroupId, ops: Vec<command::Op>) {
    let mut logged = Instant::now();
    for op in ops {
        // A lasting refusal means that the group, the account or the creator is gone, and with it
        // the credential.
        while let Err(fault) = port.propose(group, op.clone()).await
            && fault.code.temporary()
        {
            if logged.elapsed() >= LOG_EVERY {
                logged = Instant::now();
                tracing::warn!(%group, %fault, "the node serves nobody until it has ended a credential in this group again");
            }
            sleep(POLL_EVERY).await;
        }
    }
}

/// Begins the erasure if necessary. Fails until the sweep has done what it can do now. Returns the
/// time of its end, or `None` if the person does not exist, or if the sweep waits for a legal hold
/// or for red packets.
async fn check_erased(
    port: &dyn ClusterPort,
    user: UserId,
    keeps_messages: bool,
) -> Result<Option<u64>, Fault> {
    // The person, or even their region, may have been created after the restored time.
    let home = user.self_group();
    let has_home = (port.placement().shard_of_slot(home.region(), home.slot())).is_some();
    if !has_home {
        return Ok(None);
    }
    let sweep = progress(port, user).await?;
    let sweep = sweep.filter(|sweep| sweep.erases && (keeps_messages || !sweep.keeps_messages));
    let Some(sweep) = sweep else {
        return match erase(port, user, keeps_messages).await {
            Err(fault) if fault.code == Code::NotFound => Ok(None),
            begun => begun.and(Err(Code::Busy.into())),
        };
    };
    if sweep.ended_ms > 0 {
        return Ok(Some(sweep.ended_ms));
    }
    let (reached, placement) = (sweep.progress.unwrap_or_default(), port.placement());
    let holds = placement.state().retention.as_ref();
    // Do not wait for red packets or holds: neither ends while the node waits. Check the hold
    // itself, because the sweep's progress can be older than the end of a hold.
    match reached.waits_for() {
        SweepWait::Packets => Ok(None),
        SweepWait::Hold if reached.detail == KEEPS_ITEMS => Ok(None),
        SweepWait::Hold if holds.is_some_and(|holds| holds.holds_user(&user)) => {
            tracing::warn!(%user, "a restored hold keeps an erased person, and members see their messages: see `folkmoot hold ls`");
            Ok(None)
        }
        _ => Err(Fault::new(Code::Busy, reached.detail)),
    }
}

/// Begins the erasure of a person, even one who was the last owner at the restored time: an
/// operator on the node's machine can appoint a new owner.
async fn erase(port: &dyn ClusterPort, user: UserId, keeps_messages: bool) -> Result<(), Fault> {
    if role_record(port.placement().state(), &user.to_bytes()).is_some() {
        access::change(port, user, Change::Disable, By::Machine).await?;
    }
    let erase = erasure::command(keeps_messages);
    port.propose(user.self_group(), erase).await.map(drop)
}

#[async_trait]
impl Listener for RepeatedRemovals {
    async fn accept(&self) -> Option<Arc<dyn Connection>> {
        loop {
            let connection = self.listener.accept().await?;
            // A node that joined now would serve clients too.
            let is_new = matches!(connection.peer(), PeerKind::Client | PeerKind::Joiner);
            if !is_new || self.is_done.load(Ordering::Acquire) {
                return Some(connection);
            }
            connection.close(Code::Unavailable as u32, "the node is starting");
        }
    }

    fn local(&self) -> SocketAddr {
        self.listener.local()
    }

    async fn close(&self) {
        self.listener.close().await;
    }
}
