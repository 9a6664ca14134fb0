//! The anti-entropy loop. It compares the files of this node with where they belong, and copies,
//! recovers or deletes replicas until both agree.
//!
//! A file that is where it belongs costs no I/O until the next hourly scan. A file belongs on its
//! *storage nodes*; a replica elsewhere is *surplus*. A node is *abroad* for a group if it is
//! outside the jurisdiction of the group's home region.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::time::Duration;

use folkmoot_ports::media::{RECORD, file_of_object};
use folkmoot_ports::restored::is_paused;
use folkmoot_wire::proto::{MediaStarted, ReplicaState, media_request};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ObjectId, ShardId};
use futures_util::future::{FutureExt, join_all};
use futures_util::stream::{self, StreamExt};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::Media;
use crate::inventory::{Condition, Entry, origin_of};
use crate::lookup::{Location, group_of};
use crate::objects::{Replica, failed, is_unneeded, missing};
use crate::replicas::COMPARED_MAX;

/// Interval between checks for files that need a repair.
const REPAIR_EVERY: Duration = Duration::from_secs(3);
/// Interval between checks for groups that have moved to another home.
const HOMES_EVERY: Duration = Duration::from_secs(60);
const SCAN_EVERY: Duration = Duration::from_secs(3600);
/// Each file is read once within this many hours, to find damage before its other replicas are
/// gone.
const SCRUB_HOURS: u64 = 30 * 24;
/// Maximum number of files that one round repairs. The others wait for the next round, so that new
/// damage does not queue behind all the files that an upgrade has to replicate.
pub(crate) const ROUND_MAX: usize = 1_024;
/// Maximum number of files that are repaired concurrently.
const REPAIRS_AT_ONCE: usize = 4;
/// Maximum pause after a step of a repair. Below this limit, the pause is as long as the step took.
const REST_MAX: Duration = Duration::from_secs(1);
/// Timeout for reading the head of a group's log during a repair.
const LOG_WAIT: Duration = Duration::from_secs(2);
/// Base delay before the next attempt for a file that still needs a repair.
const RETRY: Duration = Duration::from_secs(10);
/// Added to [`RETRY`] for each file that is waiting for a repair.
const RETRY_PER_FILE: Duration = Duration::from_millis(5);
/// Multiplies the retry delay for a lost file.
const LOST_RETRY_FACTOR: u32 = 30;
/// How long a lost file is reported, in milliseconds.
const LOST_FOR_MS: u64 = 30 * 24 * 3_600_000;
/// Minimum age of a file before a surplus replica is deleted, in milliseconds. Until then, the
/// message that names it is probably about to arrive. A replica abroad does not wait.
const SURPLUS_AGE_MS: u64 = 60_000;

/// What one round of repairs has already asked or found unreachable, so that each failure costs
/// time only once.
#[derive(Default)]
struct Round {
    asked_groups: Mutex<BTreeSet<GroupId>>,
    silent_shards: Mutex<BTreeSet<ShardId>>,
    failed_nodes: Mutex<BTreeSet<NodeId>>,
}

/// Runs a step, and then pauses for as long as it took, up to [`REST_MAX`].
async fn paced(step: impl Future<Output = ()>) {
    let began = Instant::now();
    step.await;
    sleep(began.elapsed().min(REST_MAX)).await;
}

impl Media {
    /// Runs the loop that repairs the replicas of this node's files. Never returns.
    pub(crate) async fn repair_forever(&self) {
        let port = &self.cluster_port;
        let other_nodes = || {
            let mut nodes: Vec<NodeId> = port.placement().nodes().map(|(id, _)| id).collect();
            nodes.retain(|node| *node != port.node() && !self.records.objects.is_shared());
            nodes
        };
        let mut uninformed = other_nodes();
        let (mut scan_at, mut homes_at) = (Instant::now(), Instant::now() + HOMES_EVERY);
        let mut was_draining = false;
        loop {
            if self.inventory.take_restore_mark() {
                self.accept_folder();
                (uninformed, scan_at) = (other_nodes(), Instant::now());
            }
            if self.has_returned_to_a_group() {
                uninformed = other_nodes();
            }
            uninformed = self.announce_start(uninformed).await;
            let is_draining = (port.placement().node(port.node())).is_some_and(|me| me.draining);
            let scans = scan_at <= Instant::now() || is_draining != was_draining;
            if scans {
                match self.scan().await {
                    Ok(()) => (scan_at, was_draining) = (Instant::now() + SCAN_EVERY, is_draining),
                    Err(fault) => tracing::warn!(%fault, "cannot list the files of this node"),
                }
            }
            if homes_at <= Instant::now() {
                self.find_moved_groups().await;
                homes_at = Instant::now() + HOMES_EVERY;
            }
            // Until a restored cluster is live, the files in its folder may be those of its original.
            let waits = self.before_bucket.is_some() && is_paused(port.placement().state());
            if !self.inventory.is_empty() && !waits {
                self.repair().await;
                if scans {
                    self.scrub(port.wall_ms() / 3_600_000).await;
                }
            }
            self.update_moved_nodes().await;
            sleep_until(port.next_beat(REPAIR_EVERY)).await;
        }
    }

    /// Whether this node has become a storage node of a group again, since it deleted surplus
    /// replicas of its files. The other storage nodes may have found such a replica just before its
    /// deletion, and would count it until their next scan.
    pub(crate) fn has_returned_to_a_group(&self) -> bool {
        let (mut left, me) = (self.left_groups.lock(), self.cluster_port.node());
        left.retain(|_, deleted| deleted.elapsed() < 2 * SCAN_EVERY);
        let before = left.len();
        left.retain(|group, _| !self.storage_nodes(*group).contains(&me));
        left.len() < before
    }

    /// Tells nodes that this one may have lost or regained files. Returns those that do not know it yet.
    pub(crate) async fn announce_start(&self, nodes: Vec<NodeId>) -> Vec<NodeId> {
        let (me, placement) = (self.cluster_port.node(), self.cluster_port.placement());
        let mut calls = Vec::new();
        for node in nodes.into_iter().filter(|node| !placement.has_left(*node)) {
            calls.push(async move {
                let what = media_request::What::Started(MediaStarted { node: me.0 });
                let answer = self.ask(node, None, what).await;
                answer
                    .is_err_and(|fault| fault.code.temporary())
                    .then_some(node)
            });
        }
        join_all(calls).await.into_iter().flatten().collect()
    }

    /// Lists this node's folder, and makes the next repair compare all files.
    pub(crate) async fn scan(&self) -> Result<(), Fault> {
        let mut files = Vec::new();
        for uploader in self.all_uploaders() {
            let mut objects = self.folder_records().objects.list(&uploader.to_string());
            while let Some(listed) = objects.next().await {
                let name = listed.map_err(failed)?.name;
                files.extend(file_of_object(&name).filter(|_| name.ends_with(RECORD)));
            }
        }
        if let Err(error) = self.inventory.add_all(files) {
            tracing::warn!(%error, "cannot write the list of this node's files");
        }
        self.inventory.mark_uncompared(|_| true);
        let _ = self.scanned.set(());
        Ok(())
    }

    /// Verifies the files whose turn is in this hour. The next repair replaces those that are
    /// damaged.
    pub(crate) async fn scrub(&self, hour: u64) {
        let files = self.inventory.select(|file, entry| {
            let turn = u64::from(crc32fast::hash(&file.to_bytes())) % SCRUB_HOURS;
            (turn == hour % SCRUB_HOURS && entry.condition == Condition::Stored).then_some(file)
        });
        for file in files {
            paced(async { drop(self.folder_records().verify(&file).await) }).await;
        }
    }

    /// Reads the head of each group that has files here, so that this node learns of new homes.
    pub(crate) async fn find_moved_groups(&self) {
        let round = Round::default();
        for group in BTreeSet::from_iter(self.inventory.select(|_, entry| entry.group)) {
            self.reaches_log(group, &round).await;
        }
    }

    /// Whether the log of a group answers. Asking it also tells this node about a new home.
    async fn reaches_log(&self, group: GroupId, round: &Round) -> bool {
        let home = || self.cluster_port.home_of(&group).map(|home| home.id);
        let is_silent = || home().is_none_or(|home| round.silent_shards.lock().contains(&home));
        let is_new = round.asked_groups.lock().insert(group);
        if is_new && !is_silent() {
            let head = timeout(LOG_WAIT, self.cluster_port.head(group)).await;
            if head.map_or(true, |head| head.is_err_and(|fault| fault.code.temporary())) {
                round.silent_shards.lock().extend(home());
            }
        }
        !is_silent()
    }

    /// Runs one round of repairs. All comparisons come first, so that the counts for operators are
    /// right long before the last file is copied.
    pub(crate) async fn repair(&self) {
        self.repair_up_to(ROUND_MAX).await;
    }

    /// Runs one round of repairs for at most `most` files.
    pub(crate) async fn repair_up_to(&self, most: usize) {
        if self.records.check_writable().is_err() {
            return;
        }
        let round = Round::default();
        let doubted = (self.inventory).select(|file, entry| (!entry.is_compared).then_some(file));
        self.compare_all(&doubted, &round).await;
        let mut due = self.due_files();
        let retry = RETRY + RETRY_PER_FILE * u32::try_from(due.len()).unwrap_or(u32::MAX);
        due.truncate(most);
        // Compare the due files that were not compared above: another node may have repaired them
        // since.
        let fresh: HashSet<ObjectId> = doubted.into_iter().collect();
        let stale = Vec::from_iter(due.iter().copied().filter(|file| !fresh.contains(file)));
        self.compare_all(&stale, &round).await;
        let steps = stream::iter(due.clone())
            .for_each_concurrent(REPAIRS_AT_ONCE, |file| self.repair_file(file, &round));
        FutureExt::boxed(steps).await;
        let mut storage_nodes = HashMap::new();
        for file in &due {
            self.inventory.update(file, |entry| {
                let factor = match entry.condition {
                    Condition::Lost(_) => LOST_RETRY_FACTOR,
                    _ => 1,
                };
                let is_wrong =
                    entry.is_compared && self.needs_repair(file, entry, &mut storage_nodes);
                entry.retry_at = is_wrong.then(|| Instant::now() + retry * factor);
            });
        }
    }

    /// The files that need a repair now. Untried ones come first, beginning with the least safe.
    /// Then come those that have waited longest.
    pub(crate) fn due_files(&self) -> Vec<ObjectId> {
        let (now, mut storage_nodes) = (Instant::now(), HashMap::new());
        let mut due = self.inventory.select(|file, entry| {
            let may_try = entry.is_compared && entry.retry_at.is_none_or(|at| at <= now);
            let rank = (entry.retry_at, !entry.is_broken(), entry.holders.len());
            (may_try && self.needs_repair(&file, entry, &mut storage_nodes)).then_some((rank, file))
        });
        due.sort_by_key(|(rank, _)| *rank);
        due.into_iter().map(|(_, file)| file).collect()
    }

    /// Whether a repair could change anything now. `known` caches the storage nodes of groups.
    fn needs_repair(
        &self,
        file: &ObjectId,
        entry: &Entry,
        known: &mut HashMap<GroupId, Vec<NodeId>>,
    ) -> bool {
        if entry.is_broken() || self.before_bucket.is_some() {
            return true;
        }
        let (Some(group), Condition::Stored) = (entry.group, entry.condition) else {
            return false;
        };
        let nodes = known
            .entry(group)
            .or_insert_with(|| self.storage_nodes(group));
        self.is_surplus(entry, nodes) || !self.receivers(file, entry, nodes).is_empty()
    }

    /// The live nodes that should get the file: the storage nodes that lack it, and then stand-ins if
    /// this node has the only replica. None of them is abroad.
    fn receivers(&self, file: &ObjectId, entry: &Entry, storage_nodes: &[NodeId]) -> Vec<NodeId> {
        let port = &self.cluster_port;
        let lacks = |node: &NodeId| *node != port.node() && !entry.holders.contains(node);
        let mut nodes: Vec<NodeId> = storage_nodes.iter().copied().filter(lacks).collect();
        nodes.retain(|node| port.is_alive(*node));
        if let Some(group) = entry.group {
            nodes = self.without_abroad(group, nodes);
            if entry.holders.is_empty() {
                nodes.extend(self.stand_ins(file, group, storage_nodes));
            }
        }
        nodes
    }

    /// Whether this node's replica may be deleted: it is not a storage node of the file, all
    /// storage nodes are alive, at home and have the file, and all nodes run a version that
    /// replicates files.
    fn is_surplus(&self, entry: &Entry, storage_nodes: &[NodeId]) -> bool {
        // This node is never among the holders.
        let has_it =
            |node: &NodeId| entry.holders.contains(node) && self.cluster_port.is_alive(*node);
        storage_nodes.iter().all(has_it)
            && (entry.group).is_some_and(|group| self.are_at_home(group, storage_nodes))
            && self.is_upgrade_complete()
    }

    async fn compare_all(&self, files: &[ObjectId], round: &Round) {
        for files in files.chunks(COMPARED_MAX) {
            paced(self.compare(files, round)).await;
        }
    }

    /// Checks this node's replicas of these files, and asks the other nodes about theirs, with one
    /// request per node.
    async fn compare(&self, files: &[ObjectId], round: &Round) {
        Box::pin(self.look_for_lost(files)).await;
        let (mut stored, mut questions) = (Vec::new(), BTreeMap::<NodeId, Vec<ObjectId>>::new());
        for file in files {
            let Some(group) = self.inspect(file).await else {
                continue;
            };
            stored.push((*file, group));
            if self.before_bucket.is_none() {
                self.reaches_log(group, round).await;
                let mut nodes = self.inventory.get(file).unwrap_or_default().holders;
                nodes.extend(self.storage_nodes(group));
                nodes.remove(&self.cluster_port.node());
                for node in nodes {
                    questions.entry(node).or_default().push(*file);
                }
            }
        }
        let mut calls = Vec::new();
        for (node, files) in &questions {
            calls.push(self.compare_with(*node, files, round));
        }
        let ended: BTreeSet<ObjectId> = join_all(calls).await.into_iter().flatten().collect();
        let placement = self.cluster_port.placement();
        for (file, group) in stored {
            let is_open = ended.contains(&file) && !self.follow_end(file, group, round).await;
            let storage_nodes = self.storage_nodes(group);
            self.inventory.update(&file, |entry| {
                entry.group = Some(group);
                entry.is_compared &= !is_open;
                // Once all storage nodes have the file, forget the other holders: they are about to
                // delete their replicas.
                let is_complete = self.receivers(&file, entry, &storage_nodes).is_empty()
                    && storage_nodes
                        .iter()
                        .all(|node| self.cluster_port.is_alive(*node));
                let stays = |node: &NodeId| !is_complete || storage_nodes.contains(node);
                entry
                    .holders
                    .retain(|node| stays(node) && !placement.has_left(*node));
            });
        }
    }

    /// Updates the inventory with the condition of this node's replica. Returns the file's group if
    /// other nodes should have the file.
    async fn inspect(&self, file: &ObjectId) -> Option<GroupId> {
        self.inventory
            .update(file, |entry| entry.is_compared = true);
        let was_unneeded = |entry: Entry| entry.condition == Condition::Unneeded;
        let (condition, group) = match self.folder_records().replica(file).await {
            Ok(Replica::Stored(record)) => {
                self.inventory
                    .update(file, |entry| entry.origin = origin_of(&record));
                (Condition::Stored, group_of(&record))
            }
            Ok(Replica::Ended) => (Condition::Unneeded, None),
            // A file that was waiting for its deletion is no loss.
            Ok(Replica::Missing) if self.inventory.get(file).is_some_and(was_unneeded) => {
                self.inventory.remove(file);
                return None;
            }
            Ok(Replica::Missing) | Err(_) => {
                self.inventory.mark_broken(file);
                return None;
            }
        };
        if group.is_none() && self.folder_records().read(file).await.is_err() {
            // The file was deleted, but a crash kept that out of the journal.
            self.inventory.remove(file);
        }
        self.inventory
            .update(file, |entry| entry.condition = condition);
        group
    }

    /// Asks `node` which of these files it has, and updates the inventory. Returns those that it
    /// has withdrawn or deleted.
    async fn compare_with(&self, node: NodeId, files: &[ObjectId], round: &Round) -> Vec<ObjectId> {
        let mut ended = Vec::new();
        if round.failed_nodes.lock().contains(&node) {
            return ended;
        }
        let Ok(states) = self.states_at(node, files, false).await else {
            round.failed_nodes.lock().insert(node);
            return ended;
        };
        for (file, state) in files.iter().zip(states) {
            ended.extend((state == ReplicaState::Ended).then_some(*file));
            self.inventory.update(file, |entry| {
                match state {
                    ReplicaState::Missing => entry.holders.remove(&node),
                    ReplicaState::Stored | ReplicaState::Ended => entry.holders.insert(node),
                };
            });
        }
        ended
    }

    /// Asks the log about a file that another node has withdrawn or deleted, and does the same here
    /// if the log agrees. Returns false if that check failed and must be repeated.
    async fn follow_end(&self, file: ObjectId, group: GroupId, round: &Round) -> bool {
        let record = match self.records.read(&file).await {
            Ok(record) if record.withdrawn_ms == 0 => record,
            _ => return true,
        };
        let search = Box::pin(self.search_group(group, vec![(file, record)], u64::MAX));
        self.reaches_log(group, round).await && search.await.is_ok()
    }

    async fn repair_file(&self, file: ObjectId, round: &Round) {
        let Some(entry) = self.inventory.get(&file) else {
            return;
        };
        if !entry.is_compared || !self.needs_repair(&file, &entry, &mut HashMap::new()) {
            return;
        }
        let step = async {
            let done = match entry.group {
                _ if entry.is_broken() => self.recover(file, &entry).await,
                _ if self.before_bucket.is_some() => self.move_into_bucket(file).await,
                Some(group) => self.rebalance(file, group, &entry, round).await,
                None => Ok(()),
            };
            if let Err(fault) = done {
                tracing::debug!(%file, %fault, "cannot repair the replicas of a file now");
            }
        };
        paced(Box::pin(step)).await;
    }

    /// Copies a file to the nodes that lack it, or deletes this node's surplus replica.
    async fn rebalance(
        &self,
        file: ObjectId,
        group: GroupId,
        entry: &Entry,
        round: &Round,
    ) -> Result<(), Fault> {
        let storage_nodes = self.storage_nodes(group);
        let mut receivers = self.receivers(&file, entry, &storage_nodes);
        receivers.retain(|node| !round.failed_nodes.lock().contains(node));
        if self.is_surplus(entry, &storage_nodes) {
            let made_ms = self.records.read(&file).await?.made_ms;
            let age_ms = self.cluster_port.wall_ms().abs_diff(made_ms);
            if age_ms >= SURPLUS_AGE_MS || self.is_abroad(group) {
                self.delete_surplus(file, &storage_nodes).await?;
                self.left_groups.lock().insert(group, Instant::now());
            }
        }
        if receivers.is_empty() {
            return Ok(());
        }
        let record = self.records.read(&file).await?;
        // This node may have missed a recall. If the log cannot tell, an extra replica does no
        // harm.
        if record.withdrawn_ms == 0 && self.reaches_log(group, round).await {
            let check = timeout(LOG_WAIT, Box::pin(self.unless_ended(group, file, &record)));
            if matches!(check.await, Ok(Ok(None))) {
                return Ok(());
            }
        }
        if record.checksums.is_empty() {
            self.records.verify(&file).await?;
        }
        let mut has_second = !entry.holders.is_empty();
        for node in receivers {
            if has_second && !storage_nodes.contains(&node) {
                break;
            }
            match self.send_replica(node, file).await {
                Ok(()) => has_second = true,
                // This node's own replica is missing or damaged, so the receiver is not to blame.
                Err(fault) if fault.code == Code::NotFound => return Err(fault),
                Err(_) => round.failed_nodes.lock().extend([node]),
            }
        }
        Ok(())
    }

    /// Replaces this node's missing or damaged replica, or finds that the file is lost. A node
    /// abroad deletes it instead, once the voters at home have intact ones.
    async fn recover(&self, file: ObjectId, entry: &Entry) -> Result<(), Fault> {
        let is_in_bucket = self.before_bucket.is_some()
            && !matches!(self.records.replica(&file).await?, Replica::Missing);
        if is_in_bucket || self.folder_records().verify(&file).await.is_ok() {
            self.inventory.mark_intact(&file);
            return self.move_into_bucket(file).await;
        }
        let recovered = match self.locate(&file, entry.group).await {
            Ok(found) if is_unneeded(&found.record) => {
                self.give_up(&file).await;
                return Ok(());
            }
            Ok(found) => self.replace_broken(file, found).await,
            Err(fault) => Err(fault),
        };
        let now_ms = self.cluster_port.wall_ms();
        // Only an operator decides to delete what is left of a lost file, so abroad it stays listed.
        let expires = (entry.known_group()).is_none_or(|group| !self.is_abroad(group));
        match (&recovered, entry.condition) {
            (Err(_), Condition::Lost(since_ms)) if expires && now_ms > since_ms + LOST_FOR_MS => {
                self.inventory.remove(&file);
            }
            (Err(fault), Condition::Broken) if fault.code == Code::NotFound => {
                // Any node that does not answer may have it.
                if !self.kept_elsewhere(&[file]).await.is_empty() {
                    return recovered;
                }
                tracing::error!(%file, "an uploaded file is lost: no node has an intact replica");
                let lost = |entry: &mut Entry| entry.condition = Condition::Lost(now_ms);
                self.inventory.update(&file, lost);
            }
            _ => {}
        }
        recovered
    }

    /// Fetches a broken replica again from the node in `found`. A node abroad deletes it instead.
    async fn replace_broken(&self, file: ObjectId, found: Location) -> Result<(), Fault> {
        let group = group_of(&found.record).ok_or_else(missing)?;
        if self.confirmed_permit(group).await.is_ok() {
            return self.receive_replica(file, found.node).await;
        }
        let storage_nodes = self.storage_nodes(group);
        if self.are_at_home(group, &storage_nodes) {
            self.delete_surplus(file, &storage_nodes).await?;
        }
        self.inventory.get(&file).map_or(Ok(()), |_| Err(missing()))
    }
}
