//! This node's part of the cluster's backup: the shards that it leads, the files that it has, and
//! the kit if it is the first node with the key of the CA. Logs, states, files, the archive and the
//! cleanup each have a task, so that a large state or file does not delay the logs. The *kit* has
//! the cluster's keys and configuration. A shard's *state* is a snapshot of its data.

mod archive;
mod cleanup;
mod copies;
mod file_replicas;
mod kept_logs;
mod last_round;
mod lease;
pub mod original;
pub mod served;
mod states;
mod waiting_folders;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_cluster::questions;
use folkmoot_consensus::Sequencer;
use folkmoot_data_folder::Folder;
use folkmoot_media::Media;
use folkmoot_ports::restored::{is_paused, live_since_ms, setting};
use folkmoot_replication::meta::creators::Credential;
use folkmoot_replication::placement::FOUNDER;
use folkmoot_wire::{Code, Fault, NodeId, ShardId, UserId};
use futures_util::future::join_all;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::calendar::DAY_MS;
use crate::file_owner;
use crate::files::{self, losses};
use crate::folder_copies::Runs;
use crate::host::Host;
use crate::live::{self, Replaced};
use crate::names::Series;
use crate::repository::Repository;
use crate::settings::{self, Settings};
use crate::shard_writer::{Diverged, ShardWriter};
use file_replicas::Replicas;
use served::Served;

/// The topic that asks a node for its [`Progress`], with an optional [`Request`].
pub const PROGRESS: &str = "backup_progress";
/// The topic that asks a node to write and read an object with these [`Settings`].
pub const TRY_OUT: &str = "backup_try_out";

/// Interval between backup rounds. After a round that has failed, `RETRY` applies instead.
const ROUND_EVERY: Duration = Duration::from_secs(60);
const RETRY: Duration = Duration::from_secs(10);
/// Interval between checks for shards that cannot wait for the next round.
const POLL_EVERY: Duration = Duration::from_secs(2);
/// Maximum number of shard logs that a node saves concurrently.
const LOGS_AT_ONCE: usize = 16;
/// How long the notes about deleted files are kept while the backup is turned off. If the same
/// backup is resumed later than that, it keeps these files and reports them as lost.
const NOTES_WAIT_MS: u64 = 365 * DAY_MS;
/// Time between two removals of old deletion notes while there is no backup.
const NOTES_EVERY: Duration = Duration::from_secs(3_600);

/// A request to run a backup round now.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Request {
    /// The version of the meta state that has the settings.
    pub version: u64,
    /// Saves the states too, even if they are not due.
    pub state: bool,
    /// Accepts the loss of the uploaded files that are missing now.
    pub accepts_loss: bool,
}

/// The progress of a node's backup.
#[derive(Serialize, Deserialize)]
pub struct Progress {
    /// Whether the node is still working on the last [`Request`].
    pub is_busy: bool,
    pub error: Option<String>,
    /// For each shard that the node leads, the time up to which the backup can restore it.
    pub shards: BTreeMap<u32, u64>,
    /// The earliest time at which the backup can restore all shards that the node leads.
    pub from_ms: u64,
    /// The index of the last saved entry of each shard that the node leads.
    pub saved: BTreeMap<u32, u64>,
}

/// The values of the metrics. The ages are 0 while backups are off.
#[derive(Default)]
pub struct Figures {
    pub is_on: bool,
    /// The span of time whose data a restore would lose.
    pub age_ms: u64,
    /// The time since the last successful check of the backup, or since the backup began.
    pub checked_age_ms: u64,
    /// Uploaded files that this node has lost, and that no other node has.
    pub lost_files: u64,
    /// The numbers of the nodes to which those files were uploaded.
    pub uploaders_of_lost_files: BTreeSet<u32>,
}

/// Counts the requests for a backup round, in total and by what they ask for.
#[derive(Clone, Copy, Default)]
struct Requests {
    all: u64,
    /// Requests to verify that the backup still has everything. They come from an operator, or
    /// follow a loss.
    comparing: u64,
    with_state: u64,
    accepting_loss: u64,
}

/// What the task that saves the logs passes to the other tasks after each round.
#[derive(Clone, Default)]
struct Round {
    requests: Requests,
    /// The opened backup, or `None` if it could not be opened.
    repository: Option<Repository>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Task {
    Logs,
    States,
    Files,
    Archive,
    Cleanup,
}

/// How the last round of a task has ended.
#[derive(Default)]
struct Outcome {
    /// The value of `Requests::all` when the round began.
    requests: u64,
    /// The error of the failing rounds, and when they began to fail, in milliseconds since 1970.
    failure: Option<(String, u64)>,
    /// Whether the failure is [`Replaced`].
    is_replaced: bool,
}

/// Runs this node's backup tasks, and reports their progress.
pub struct Backups {
    node: Host,
    folder: Folder,
    /// The configuration to save in the kit, the part of the backup that has the cluster's secrets.
    configuration: BTreeMap<String, String>,
    requests: watch::Sender<Requests>,
    /// The shards that this node leads, each with its term.
    writers: Mutex<BTreeMap<ShardId, (u64, Arc<ShardWriter>)>>,
    outcomes: Mutex<BTreeMap<Task, Outcome>>,
    /// The number of lost files that the last round has found, and the nodes that had uploaded them.
    lost_files: Mutex<(u64, BTreeSet<u32>)>,
    served: Mutex<Served>,
    runs: Arc<Runs>,
}

impl Backups {
    /// Creates the service, and registers its handlers for requests from other nodes. The node must
    /// also [`run`](Self::run) it.
    pub fn new(
        node: Host,
        folder: Folder,
        runs: Arc<Runs>,
        configuration: BTreeMap<String, String>,
    ) -> Arc<Self> {
        let backups = Arc::new(Self {
            node,
            served: Mutex::new(Served::read(&folder)),
            folder,
            configuration,
            requests: watch::Sender::default(),
            writers: Mutex::default(),
            outcomes: Mutex::default(),
            lost_files: Mutex::default(),
            runs,
        });
        let (cluster, weak) = (&backups.node.cluster, Arc::downgrade(&backups));
        questions::serve(cluster, PROGRESS, move |request: Option<Request>| {
            answer(Weak::clone(&weak), request)
        });
        let weak = Arc::downgrade(&backups);
        questions::serve(cluster, last_round::SAVE_LOGS, move |(): ()| {
            last_round::answer(Weak::clone(&weak))
        });
        let me = cluster.me();
        questions::serve(cluster, TRY_OUT, move |settings: Settings| {
            try_out(settings, me)
        });
        backups
    }

    fn now_ms(&self) -> u64 {
        self.node.cluster.wall_ms()
    }

    /// The settings, if this node must write backups now.
    fn active_settings(&self) -> Option<(Settings, Series)> {
        let placement = self.node.cluster.view.placement();
        let settings = Settings::of(placement.state()).filter(|_| !is_paused(placement.state()))?;
        let series = settings.series?;
        Some((settings, series))
    }

    /// Opens the backup to write it.
    async fn open(&self, settings: &Settings) -> anyhow::Result<Repository> {
        let repository = settings.open().await?;
        let since_ms = live_since_ms(self.node.cluster.view.placement().state());
        live::claim(&repository, since_ms).await?;
        self.check_copies(settings, &repository, since_ms).await?;
        Ok(repository)
    }

    /// Fails while the backup is paused, because its location may belong to an owner who has left.
    /// The rounds then fail, which the findings and the metrics show like any other failure.
    fn check_creator(&self) -> Result<(), Fault> {
        let placement = self.node.cluster.view.placement();
        let state = placement.state();
        Credential::Backup(state.backup_by.as_ref()).check(state, self.now_ms())
    }

    /// Like [`Self::open`], but for writing users' data, so it fails while the backup is paused.
    async fn open_for_data(&self, settings: &Settings) -> anyhow::Result<Repository> {
        self.check_creator()?;
        self.open(settings).await
    }

    /// Records in the backup that `user` was erased, so that a restore erases them again. Returns
    /// whether it was recorded. Returns false if there is no backup, or if writing fails while the
    /// backup is turned off: it can still be restored, but its location may be gone.
    pub async fn note_erasure(
        &self,
        user: UserId,
        keeps_messages: bool,
        wait: Duration,
    ) -> anyhow::Result<bool> {
        let placement = self.node.cluster.view.placement();
        let Some(settings) = Settings::of(placement.state()) else {
            return Ok(false);
        };
        // A trial restore must not erase people from the real cluster.
        folkmoot_ports::restored::check_live(placement.state())?;
        let note = async {
            let repository = self.open(&settings).await?;
            crate::erased::note(&repository, user, keeps_messages).await
        };
        let late = |_| Err(anyhow::anyhow!("the backup does not answer"));
        match timeout(wait, note).await.unwrap_or_else(late) {
            Err(error) if settings.series.is_some() => Err(error),
            noted => Ok(noted.is_ok()),
        }
    }

    /// Writes backups whenever the cluster has a backup location. Runs until it is dropped.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(self.follow_settings(), self.save_served());
    }

    /// Runs the backup tasks, and restarts them whenever the backup's settings change.
    async fn follow_settings(&self) {
        if let Some(media) = &self.node.media {
            file_owner::check_at_start(media.objects().fence()).await;
        }
        let mut changes = self.node.cluster.view.watch();
        loop {
            let active = self.active_settings();
            let work = async {
                let Some((settings, series)) = &active else {
                    *self.served.lock() = Served::default();
                    self.node.serving.set_lease(u64::MAX);
                    self.release_logs();
                    return self.remove_deletion_notes().await;
                };
                let (rounds, next_round) = watch::channel(Round::default());
                tokio::join!(
                    self.keep_lease(settings),
                    self.keep_logs(),
                    self.save_logs(settings, *series, rounds),
                    self.save_states(*series, next_round.clone()),
                    self.save_files(next_round.clone()),
                    self.save_archive(next_round.clone()),
                    self.clean_up(next_round),
                );
            };
            let changed = async {
                while self.active_settings() == active && changes.changed().await.is_ok() {}
            };
            tokio::select! {
                () = work => {}
                () = changed => {}
            }
            self.writers.lock().clear();
            self.outcomes.lock().clear();
            *self.lost_files.lock() = Default::default();
        }
    }

    fn writers(&self) -> Vec<Arc<ShardWriter>> {
        let writers = self.writers.lock();
        writers
            .values()
            .map(|(_, writer)| Arc::clone(writer))
            .collect()
    }

    /// Gives each shard that this node leads a writer. Returns whether it created a writer, and the
    /// writers of the shards that this node no longer leads.
    fn update_writers(&self, series: Series) -> (bool, Vec<Arc<ShardWriter>>) {
        let cluster = &self.node.cluster;
        let (mut writers, mut has_new) = (self.writers.lock(), false);
        let (mut former, mut ended) = (std::mem::take(&mut *writers), Vec::new());
        for shard in cluster.view.placement().all_shards() {
            let Some(raft) = cluster.raft_of(shard.id) else {
                continue;
            };
            let status = raft.status();
            let (leads, term) = (status.leader == Some(cluster.me()), status.term);
            let mut kept = former.remove(&shard.id);
            ended.extend(kept.take_if(|_| !leads).map(|(_, writer)| writer));
            kept.take_if(|(its_term, writer)| {
                *its_term != term || !Arc::ptr_eq(&writer.raft, &raft)
            });
            if leads {
                has_new |= kept.is_none();
                let new = || Arc::new(ShardWriter::new(shard.id, raft, series, self.now_ms()));
                writers.insert(shard.id, kept.unwrap_or_else(|| (term, new())));
            }
        }
        (has_new, ended)
    }

    /// Saves the remaining log entries of the shards that this node has stopped leading. A failure
    /// is only logged: the next leader has the entries, or saves a state.
    async fn save_log_tails(&self, settings: &Settings, ended: &[Arc<ShardWriter>]) {
        let saved = async {
            let (repository, journal) = (
                self.open_for_data(settings).await?,
                &self.node.cluster.journal,
            );
            for writer in ended {
                writer
                    .save_log_tail(&repository, journal, self.now_ms())
                    .await?;
            }
            anyhow::Ok(())
        };
        if let Err(error) = saved.await {
            tracing::info!("the backup did not get the rest of a former leader's log: {error:#}");
        }
    }

    /// Saves the logs of the shards that this node leads: each minute, on request, and when a shard
    /// cannot wait. Announces each round to the other tasks through `rounds`.
    async fn save_logs(&self, settings: &Settings, series: Series, rounds: watch::Sender<Round>) {
        let (mut incoming, mut due) = (self.requests.subscribe(), Instant::now());
        let mut answered = 0;
        loop {
            let requests = *incoming.borrow_and_update();
            let (has_new, ended) = self.update_writers(series);
            if !ended.is_empty() {
                self.save_log_tails(settings, &ended).await;
            }
            let is_urgent = {
                let placement = self.node.cluster.view.placement();
                (self.writers().iter()).any(|writer| writer.is_urgent(&placement))
            };
            let began = Instant::now();
            if has_new || is_urgent || requests.all > answered || began >= due {
                let (repository, result) = match self.open_for_data(settings).await {
                    Ok(repository) => {
                        let result = self.save_each_log(settings, &repository).await;
                        (Some(repository), result)
                    }
                    Err(error) => (None, Err(error)),
                };
                due = began + ROUND_EVERY;
                if result.is_err() {
                    due = Instant::now() + RETRY;
                }
                self.finish(Task::Logs, requests, result);
                answered = requests.all;
                rounds.send_replace(Round {
                    requests,
                    repository,
                });
            }
            tokio::select! {
                () = sleep_until(self.node.cluster.view.next_beat(POLL_EVERY)) => {}
                _ = incoming.changed() => {}
            }
        }
    }

    async fn save_each_log(
        &self,
        settings: &Settings,
        repository: &Repository,
    ) -> anyhow::Result<()> {
        let (cluster, mut result) = (&self.node.cluster, Ok(()));
        for writers in self.writers().chunks(LOGS_AT_ONCE) {
            let mut saves = Vec::new();
            for writer in writers {
                saves.push(writer.save_log(repository, &cluster.journal, self.now_ms()));
            }
            for (writer, saved) in writers.iter().zip(join_all(saves).await) {
                match saved {
                    Err(error) if error.is::<Diverged>() => {
                        tracing::warn!("{error}: all shards save their states again");
                        let settings = settings.clone().with_new_series(cluster);
                        return Ok(settings.store(cluster).await?);
                    }
                    // Report an error only if this node still leads the shard. Otherwise the next
                    // leader continues.
                    Err(error) if writer.raft.status().is_leader => {
                        let error = error.context(format!("the log of shard {}", writer.shard));
                        result = result.and(Err(error));
                    }
                    _ => {}
                }
            }
        }
        result
    }

    /// Saves the media service's folders that have changed. Saves all folders once a day, when an
    /// operator asks, and when this node takes them over.
    async fn save_files(&self, mut rounds: watch::Receiver<Round>) {
        let (mut waiting, mut compared_ms, mut answered) = (BTreeSet::new(), 0, 0);
        let mut accepted = self.requests.borrow().accepting_loss;
        let mut compared = BTreeSet::new();
        while rounds.changed().await.is_ok() {
            let round = rounds.borrow_and_update().clone();
            // Accept losses only in this round, because the operator has not seen later ones.
            let accepts_loss = round.requests.accepting_loss > accepted;
            accepted = round.requests.accepting_loss;
            let mut result = Ok(());
            if let (Some(repository), Some(media)) = (&round.repository, &self.node.media) {
                waiting.extend(media.take_changed_folders());
                if round.requests.comparing > answered || compared_ms + DAY_MS <= self.now_ms() {
                    (compared_ms, answered) = (self.now_ms(), round.requests.comparing);
                    compared.clear();
                    Box::pin(media.review_losses()).await;
                }
                let owners = BTreeSet::from_iter(self.folders_of_files(media));
                waiting_folders::update_for_owners(&mut waiting, &compared, &owners);
                compared = owners;
                if accepts_loss {
                    result = self.accept_losses(repository, media).await;
                }
                let saved = self.save_folders(repository, media, &mut waiting);
                result = result.and(saved.await);
            }
            self.finish(Task::Files, round.requests, result);
        }
    }

    async fn accept_losses(&self, repository: &Repository, media: &Media) -> anyhow::Result<()> {
        Box::pin(media.accept_losses()).await;
        let (objects, others) = (media.objects(), Replicas::new(media, true));
        for owner in self.owners_of_files() {
            let (folder, now_ms) = (owner.to_string(), self.now_ms());
            let count =
                losses::accept_lost_originals(repository, objects, &others, &folder, now_ms)
                    .await?;
            if count > 0 {
                tracing::warn!(%owner, count, "an operator has accepted the loss of uploaded files");
            }
        }
        Ok(())
    }

    /// Saves the folders in `waiting`. Those that fail or have lost files stay in `waiting`.
    async fn save_folders(
        &self,
        repository: &Repository,
        media: &Media,
        waiting: &mut BTreeSet<String>,
    ) -> anyhow::Result<()> {
        let (mut result, mut lost, mut owners) = (Ok(()), 0, BTreeSet::new());
        let folders = std::mem::take(waiting);
        let own: BTreeSet<String> = self
            .owners_of_files()
            .iter()
            .map(NodeId::to_string)
            .collect();
        for folder in &folders {
            let owner = folder.split('/').next().unwrap_or_default();
            if owner != folder && folders.contains(owner) {
                continue;
            }
            let others = Replicas::new(media, own.contains(owner));
            match files::save(repository, media.objects(), &others, folder, self.now_ms()).await {
                // Keep the folder waiting: the other node that should save a new file may die
                // first.
                Ok(0) if others.has_delegated() && owner != folder => {}
                Ok(0) => continue,
                Ok(count) => {
                    lost += count;
                    owners.insert(owner);
                }
                Err(error) => result = result.and(Err(error.context("uploaded files"))),
            }
            waiting.insert(folder.clone());
        }
        result?;

        let uploaders = owners.iter().filter_map(|owner| owner.parse::<u32>().ok());
        *self.lost_files.lock() = (lost as u64, uploaders.collect());
        anyhow::ensure!(
            lost == 0,
            "uploaded files are missing ({lost}) that this node has not deleted. The backup keeps their copies. Check `media` and `s3_bucket`, or bring them back on this node with `folkmoot restore URL --key FILE --config FILE --files-of {}`. To give them up, run `folkmoot backup now --accept-loss`",
            Vec::from_iter(owners).join(",")
        );
        Ok(())
    }

    /// Keeps the deletion notes from piling up while no backup reads them. Runs until it is dropped.
    async fn remove_deletion_notes(&self) {
        loop {
            sleep(NOTES_EVERY).await;
            let Some(media) = &self.node.media else {
                continue;
            };
            let may_continue = Settings::of(self.node.cluster.view.placement().state()).is_some();
            let wait_ms = if may_continue { NOTES_WAIT_MS } else { DAY_MS };
            let before_ms = self.now_ms().saturating_sub(wait_ms);
            for owner in self.folders_of_files(media) {
                let folder = owner.to_string();
                let removed = files::remove_deletion_notes(media.objects(), &folder, before_ms);
                if let Err(error) = removed.await {
                    tracing::warn!("the notes about deleted files stay for now: {error:#}");
                }
            }
        }
    }

    /// The nodes whose uploads this node saves. Without a shared bucket, that is all nodes, because
    /// this one can hold replicas of any node's uploads.
    fn folders_of_files(&self, media: &Media) -> Vec<NodeId> {
        if media.objects().is_shared() {
            return self.owners_of_files();
        }
        let next_node = self.node.cluster.view.placement().state().next_node;
        (FOUNDER.0..next_node).map(NodeId).collect()
    }

    /// The nodes whose uploads this node checks for lost files. With a shared bucket, the first
    /// live node also checks those of removed nodes and of dead temporary ones.
    fn owners_of_files(&self) -> Vec<NodeId> {
        let (placement, me) = (self.node.cluster.view.placement(), self.node.cluster.me());
        let nodes = (FOUNDER.0..placement.state().next_node).map(NodeId);
        let media = self.node.media.as_ref();
        let mut members = placement.nodes().map(|(id, _)| id);
        let is_first = !members.any(|id| id < me && self.node.cluster.view.alive(id));
        let adopts = is_first && media.is_some_and(|media| media.objects().is_shared());
        let is_gone = |id| {
            placement.has_left(id)
                || (placement.is_temporary(id) && !self.node.cluster.view.alive(id))
        };
        let is_mine = |node: &NodeId| {
            folkmoot_ports::restored::owner_of_files(placement.state(), *node) == me
                || (adopts && is_gone(*node))
        };
        nodes.filter(is_mine).collect()
    }

    /// Records the outcome of a task's round, and logs when the task starts or stops failing.
    fn finish(&self, task: Task, requests: Requests, result: anyhow::Result<()>) {
        let mut outcomes = self.outcomes.lock();
        let outcome = outcomes.entry(task).or_default();
        outcome.requests = requests.all;
        let since_ms = outcome.failure.take().map(|(_, since_ms)| since_ms);
        let is_replaced = matches!(&result, Err(error) if error.is::<Replaced>());
        let was_replaced = std::mem::replace(&mut outcome.is_replaced, is_replaced);
        match result {
            Ok(()) if since_ms.is_some() => tracing::info!("the backup works again"),
            Ok(()) => {}
            Err(error) => {
                let claim = error.downcast_ref::<Replaced>();
                let why = match claim.and_then(|claim| self.served.lock().warning(claim.0)) {
                    Some(warning) => format!("{warning}; {error:#}"),
                    None => format!("{error:#}"),
                };
                if since_ms.is_none() || is_replaced != was_replaced {
                    tracing::error!(why, "the backup fails: trying again");
                }
                outcome.failure = Some((why, since_ms.unwrap_or(self.now_ms())));
            }
        }
    }

    /// Returns the current failures of all tasks as one text, and the time at which the oldest
    /// began. All are included, so that lost files do not hide a failure to save a log.
    pub fn failure(&self) -> Option<(String, u64)> {
        let outcomes = self.outcomes.lock();
        let failures = outcomes
            .values()
            .filter_map(|outcome| outcome.failure.clone());
        let (reasons, times): (Vec<String>, Vec<u64>) = failures.unzip();
        Some((reasons.join("; "), times.into_iter().min()?))
    }

    /// Whether a restored cluster has taken over the backup.
    pub fn is_replaced(&self) -> bool {
        let outcomes = self.outcomes.lock();
        outcomes.values().any(|outcome| outcome.is_replaced)
    }

    fn progress(&self) -> Progress {
        let asked = self.requests.borrow().all;
        let answered = |task: &Task| self.outcomes.lock().get(task).map(|done| done.requests);
        let tasks = [Task::Logs, Task::States, Task::Files, Task::Archive];
        let is_behind = tasks.iter().any(|task| answered(task) < Some(asked));
        let writers = self.writers();
        let restorable = writers.iter().filter(|writer| writer.is_restorable());
        Progress {
            is_busy: is_behind && self.active_settings().is_some(),
            error: self.failure().map(|(why, _)| why),
            shards: restorable
                .map(|writer| (writer.shard.0, writer.safe_ms()))
                .collect(),
            from_ms: (writers.iter().map(|writer| writer.restorable_from_ms()))
                .max()
                .unwrap_or(0),
            saved: (writers.iter())
                .filter_map(|writer| Some((writer.shard.0, writer.saved_index()?)))
                .collect(),
        }
    }

    pub fn figures(&self) -> Figures {
        let placement = self.node.cluster.view.placement();
        let state = placement.state();
        let losses = self.losses();
        let Some(series) = Settings::of(state).and_then(|settings| settings.series) else {
            return losses;
        };
        let time_in = |key: &str| setting(state, key).parse::<u64>().ok();
        let writers = self.writers().into_iter();
        let safe_ms = writers
            .map(|writer| writer.safe_ms())
            .chain(self.failure().map(|(_, since_ms)| since_ms))
            .chain(time_in(folkmoot_ports::restored::PAUSED));
        let checked_ms = time_in(settings::CHECKED).unwrap_or(0).max(series.began_ms);
        Figures {
            is_on: true,
            age_ms: safe_ms
                .min()
                .map_or(0, |ms| self.now_ms().saturating_sub(ms)),
            checked_age_ms: self.now_ms().saturating_sub(checked_ms),
            ..losses
        }
    }

    /// Returns statistics on lost files. It combines the backup's findings with the media
    /// service's, so it also works with backups off.
    fn losses(&self) -> Figures {
        let (mut lost_files, mut uploaders_of_lost_files) = self.lost_files.lock().clone();
        if let Some(media) = &self.node.media {
            lost_files = lost_files.max(media.lost_files());
            let uploaders = media.uploaders_of_lost_files().into_iter();
            uploaders_of_lost_files.extend(uploaders.map(|node| node.0));
        }
        Figures {
            lost_files,
            uploaders_of_lost_files,
            ..Figures::default()
        }
    }
}

/// Handles [`PROGRESS`]: triggers a round if there is a `request`, and returns the progress without
/// waiting for that round.
async fn answer(backups: Weak<Backups>, request: Option<Request>) -> Result<Progress, Fault> {
    let backups = backups.upgrade().ok_or(Code::Unavailable)?;
    if let Some(request) = request {
        let has_settings = backups.node.cluster.view.wait_for_version(request.version);
        let waited = timeout(questions::WAIT / 2, has_settings).await;
        waited.map_err(|_| Code::Unavailable)?;
        // While backups are off, no round follows, so accept the losses here.
        if request.accepts_loss
            && backups.active_settings().is_none()
            && let Some(media) = &backups.node.media
        {
            Box::pin(media.accept_losses()).await;
        }
        backups.requests.send_modify(|requests| {
            requests.all += 1;
            requests.comparing += 1;
            requests.with_state += u64::from(request.state);
            requests.accepting_loss += u64::from(request.accepts_loss);
        });
    }
    Ok(backups.progress())
}

/// Tests whether this node can use the backup, and returns the error text if it cannot.
async fn try_out(settings: Settings, me: NodeId) -> Result<Option<String>, Fault> {
    let tried = async { settings.open().await?.try_out(me.0).await };
    Ok(tried.await.err().map(|error| format!("{error:#}")))
}
