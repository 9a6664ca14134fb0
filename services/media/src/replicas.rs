//! Moves single files between nodes, and from the folder into the bucket.
//!
//! A node that has a file asks another one to store it. That one reads the file part by part, as
//! for a download, and answers when it is on its disk. A replica is *surplus* if its node is not
//! among the *storage nodes*, where the file belongs.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::sync::Arc;

use folkmoot_ports::media::object_name;
use folkmoot_wire::proto::{
    CompareReplicas, ReplicaState, StoreReplica, StoredObject, media_reply, media_request,
};
use folkmoot_wire::{Code, Fault, NodeId, ObjectId, limits};
use futures_util::future::join_all;
use futures_util::stream::{self, StreamExt};
use tokio::task::spawn_blocking;

use crate::Media;
use crate::checksums::{parts_of, size_of};
use crate::inventory::Condition;
use crate::lookup::{group_of, unexpected};
use crate::objects::{Replica, disk, is_unneeded, missing};
use crate::uploads::Scratch;

/// Maximum number of files in one comparison with another node. A request with more is refused.
pub(crate) const COMPARED_MAX: usize = 256;
/// Extension of a file that is still arriving.
const ARRIVING: &str = "replica";
/// Extension of a marker file, which says that this node is about to delete its surplus replica.
const LEAVING: &str = "leaving";

impl Media {
    /// Waits until a new file has a second replica, and makes the others in the background. If no
    /// other node takes the file, it stays only on this one until a repair copies it.
    pub(crate) async fn replicate_new(&self, file: ObjectId, record: &StoredObject) {
        let (Some(group), Some(entry)) = (group_of(record), self.inventory.get(&file)) else {
            return;
        };
        if !entry.holders.is_empty() || self.records.objects.is_shared() {
            return;
        }
        let storage_nodes = self.storage_nodes(group);
        let stand_ins = self.stand_ins(&file, group, &storage_nodes);
        let voters = self.without_abroad(group, storage_nodes);
        let mut voters = self.nearest_first(&file, voters).into_iter();
        for node in voters.by_ref().chain(stand_ins) {
            if self.send_replica(node, file).await.is_ok() {
                break;
            }
        }
        self.inventory.update(&file, |entry| {
            (entry.group, entry.is_compared) = (Some(group), true);
        });
        // Send the file to the remaining voters in the background. Without a permit, the next
        // repair does it.
        let turn = Arc::clone(&self.notifying).try_acquire_owned();
        if let (Some(media), Ok(turn)) = (self.me.upgrade(), turn) {
            tokio::spawn(async move {
                let _turn = turn;
                join_all(voters.map(|node| media.send_replica(node, file))).await;
            });
        }
    }

    /// Asks `node` to store a replica of the file, and returns once it is on that node's disk.
    pub(crate) async fn send_replica(&self, node: NodeId, file: ObjectId) -> Result<(), Fault> {
        // The semaphore is never closed.
        let _turn = self.sending.acquire().await;
        let source = self.cluster_port.node().0;
        let what = media_request::What::Store(StoreReplica { source });
        if let Err(fault) = self.ask(node, Some(&file), what).await {
            tracing::debug!(%file, %node, %fault, "a node has not stored a file");
            return Err(fault);
        }
        self.inventory.update(&file, |entry| {
            entry.holders.insert(node);
        });
        Ok(())
    }

    /// Runs one transfer of a file at a time. Callers that arrive meanwhile share its result.
    async fn transfer_once(
        &self,
        file: ObjectId,
        transfer: impl Future<Output = Result<(), Fault>> + Send,
    ) -> Result<(), Fault> {
        let done = self.transfers.try_get_with(file, Box::pin(transfer)).await;
        self.transfers.invalidate(&file).await;
        done.map_err(|fault| Fault::clone(&fault))
    }

    /// Fetches and stores a replica of a file that `source` has, unless this node has it intact, or
    /// knows that it is no longer needed.
    pub(crate) async fn receive_replica(
        &self,
        file: ObjectId,
        source: NodeId,
    ) -> Result<(), Fault> {
        self.transfer_once(file, async {
            self.records.check_writable()?;
            self.check_bucket_not_paused()?;
            if !matches!(self.records.replica(&file).await?, Replica::Missing) {
                return Ok(());
            }
            let record = self.describe_at(source, &file).await?;
            if is_unneeded(&record) {
                return Err(missing());
            }
            let group = group_of(&record).ok_or_else(missing)?;
            let _permit = self.confirmed_permit(group).await?;
            self.check_mounted(group)?;
            let (scratch, checksums) = self.fetch_file(&file, &record, Some(source), &file).await?;
            self.records.put_content(&file, &scratch.0).await?;
            // Read the record again: during the transfer, this node missed any notification of a
            // message or a recall.
            let newer = self
                .describe_at(source, &file)
                .await
                .unwrap_or_else(|_| Arc::clone(&record));
            if newer.attachment.is_none() {
                return self.records.discard(&file).await;
            }
            let record = StoredObject {
                checksums,
                ..StoredObject::clone(&newer)
            };
            self.records.adopt(&file, record).await?;
            self.locations.invalidate(&file).await;
            self.inventory.update(&file, |entry| {
                (entry.condition, entry.is_compared) = (Condition::Stored, false);
                entry.holders.insert(source);
            });
            Ok(())
        })
        .await
    }

    /// Downloads a file from any intact replicas into a scratch file that is named after `target`.
    /// Returns the scratch file and the checksums.
    pub(crate) async fn fetch_file(
        &self,
        file: &ObjectId,
        record: &StoredObject,
        source: Option<NodeId>,
        target: &ObjectId,
    ) -> Result<(Scratch, Vec<u32>), Fault> {
        // The semaphore is never closed.
        let _turn = self.receiving.acquire().await;
        self.uploads.check_room(size_of(record))?;
        let scratch = Scratch(self.uploads.scratch_path(target, ARRIVING));
        let output = tokio::fs::File::create(&scratch.0).await.map_err(disk)?;
        // Tokio's file would copy each part before it writes it.
        let output = Arc::new(output.into_std().await);
        let parts = stream::iter(parts_of(record))
            .map(|number| self.fetch_part(file, record, number, source));
        let mut parts = parts.buffered(limits::MEDIA_PARTS_AHEAD).boxed();
        let mut checksums = record.checksums.clone();
        while let Some(bytes) = parts.next().await {
            let bytes = bytes?;
            // Other writers use the same disk, so the check at the beginning is not enough.
            self.uploads.check_room(bytes.len() as u64)?;
            if record.checksums.is_empty() {
                checksums.push(crc32fast::hash(&bytes));
            }
            let output = Arc::clone(&output);
            let written = spawn_blocking(move || (&*output).write_all(&bytes)).await;
            let written = written.unwrap_or_else(|error| Err(io::Error::other(error)));
            written.map_err(disk)?;
        }
        Ok((scratch, checksums))
    }

    /// Asks a node for the state of its replicas of up to [`COMPARED_MAX`] files, in their order.
    /// With `verify`, that node reads and checks each whole file first.
    pub(crate) async fn states_at(
        &self,
        node: NodeId,
        files: &[ObjectId],
        verify: bool,
    ) -> Result<Vec<ReplicaState>, Fault> {
        let objects = files.iter().map(ObjectId::to_bytes).collect();
        let what = media_request::What::Compare(CompareReplicas { objects, verify });
        match self.ask(node, None, what).await? {
            media_reply::What::Replicas(answer) if answer.states.len() == files.len() => {
                Ok(answer.states().collect())
            }
            other => unexpected(other),
        }
    }

    /// The state that this node reports for a file in a comparison. With `verify`, it reads the
    /// whole file first, and expects the asking node to delete its replica.
    pub(crate) async fn state_here(
        &self,
        file: &ObjectId,
        verify: bool,
    ) -> Result<ReplicaState, Fault> {
        if verify {
            self.expect_deletion(file);
        }
        // A restore or a mount may have brought it back.
        let is_broken = (self.inventory.get(file)).is_some_and(|entry| entry.is_broken());
        if is_broken && self.folder_records().verify(file).await.is_ok() {
            self.inventory.mark_intact(file);
        }
        let mut replica = self.records.replica(file).await?;
        if let (Replica::Missing, Some(folder), false) = (&replica, &self.before_bucket, verify) {
            replica = folder.replica(file).await?;
        }
        let is_leaving = || self.uploads.scratch_path(file, LEAVING).exists();
        Ok(match replica {
            // Report a withdrawn file as ended, because the other node may have missed the recall.
            Replica::Stored(record) if !verify && record.withdrawn_ms > 0 => ReplicaState::Ended,
            Replica::Stored(_) if !verify => ReplicaState::Stored,
            Replica::Stored(_) if !is_leaving() && self.records.verify(file).await.is_ok() => {
                ReplicaState::Stored
            }
            Replica::Ended => ReplicaState::Ended,
            _ => ReplicaState::Missing,
        })
    }

    /// Stops relying on a surplus replica that another node is about to delete. Otherwise that node
    /// would still count as a holder when it becomes a storage node again.
    ///
    /// The request does not name that node, so this one forgets all holders of surplus replicas.
    /// The two nodes may disagree about the placement, so the next repair also compares the file.
    fn expect_deletion(&self, file: &ObjectId) {
        let group = self.inventory.get(file).and_then(|entry| entry.group);
        let storage_nodes = group.map_or_default(|group| self.storage_nodes(group));
        self.inventory.update(file, |entry| {
            entry.holders.retain(|node| storage_nodes.contains(node));
            entry.is_compared = false;
        });
    }

    /// Deletes this node's replica, if each of the `storage_nodes` has just verified its own. The
    /// request to verify also tells them to [expect the deletion](Self::expect_deletion).
    ///
    /// Meanwhile a marker file makes this node report its replica as missing. So two nodes that
    /// disagree about the placement, or share a folder, cannot both delete the file, each relying
    /// on the other.
    pub(crate) async fn delete_surplus(
        &self,
        file: ObjectId,
        storage_nodes: &[NodeId],
    ) -> Result<(), Fault> {
        self.records.check_deletable()?;
        let mark = self.uploads.scratch_path(&file, LEAVING);
        tokio::fs::File::create_new(&mark).await.map_err(disk)?;
        let _mark = Scratch(mark);
        for node in storage_nodes {
            if self.states_at(*node, &[file], true).await? != [ReplicaState::Stored] {
                return Ok(());
            }
        }
        self.folder_records().discard(&file).await
    }

    /// Puts a file of this node's folder into the bucket, unless the bucket has it or has deleted it.
    /// Then deletes it from the folder. Does nothing without a bucket, or without the file.
    pub(crate) async fn move_into_bucket(&self, file: ObjectId) -> Result<(), Fault> {
        let (Some(folder), Some(_)) = (&self.before_bucket, self.inventory.get(&file)) else {
            return Ok(());
        };
        self.transfer_once(file, async {
            if matches!(self.records.replica(&file).await?, Replica::Missing) {
                self.check_bucket_not_paused()?;
                let record = folder.verify(&file).await?;
                let path = self.folder.join(object_name(&file));
                self.records.put_content(&file, &path).await?;
                self.records.adopt(&file, record).await?;
            }
            if self.records.is_keeping_all() {
                return Ok(());
            }
            folder.discard(&file).await
        })
        .await
    }

    /// Returns those of the `files` that are not lost although [`objects`](Self::objects) lacks
    /// them: another node has them, has deleted them, or does not answer and so may have them.
    pub async fn kept_elsewhere(&self, files: &[ObjectId]) -> BTreeSet<ObjectId> {
        self.found_elsewhere(files, true).await
    }

    /// Looks again for those of the `files` that count as lost. One that any node has counts as
    /// broken instead, so that the next repair recovers it.
    pub(crate) async fn look_for_lost(&self, files: &[ObjectId]) {
        let mut lost = files.to_vec();
        lost.retain(|file| (self.inventory.get(file)).is_some_and(|entry| entry.is_lost()));
        let found = self.found_elsewhere(&lost, false).await;
        for file in &lost {
            let here = self.state_here(file, false).await;
            if found.contains(file) || matches!(here, Ok(ReplicaState::Stored)) {
                self.inventory.update(file, |entry| {
                    if entry.is_lost() {
                        (entry.condition, entry.retry_at) = (Condition::Broken, None);
                    }
                });
            }
        }
    }

    /// Returns those of the `files` that another node has stored, withdrawn or recently deleted, or
    /// that still wait in this node's folder for their move into the bucket. With `counts_silence`
    /// and no bucket, a node that does not answer is assumed to have all of them.
    async fn found_elsewhere(
        &self,
        files: &[ObjectId],
        counts_silence: bool,
    ) -> BTreeSet<ObjectId> {
        let mut kept = BTreeSet::new();
        let is_shared = self.records.objects.is_shared();
        for files in files.chunks(COMPARED_MAX) {
            let is_in_folder = |file: &&ObjectId| {
                self.inventory
                    .get(file)
                    .is_some_and(|entry| !entry.is_broken())
            };
            kept.extend(files.iter().filter(|_| is_shared).filter(is_in_folder));
            let (likely, others) = self.possible_holders(&files[0], None);
            for node in likely.into_iter().chain(others) {
                match self.states_at(node, files, false).await {
                    Ok(states) => {
                        let answers = files.iter().zip(states);
                        let found = answers.filter(|(_, state)| *state != ReplicaState::Missing);
                        kept.extend(found.map(|(file, _)| *file));
                    }
                    // A node that is down must not hide a loss in the bucket. An older node
                    // refuses the question, and has no replicas.
                    Err(fault) if !counts_silence || is_shared || fault.code == Code::Invalid => {}
                    Err(_) => kept.extend(files),
                }
            }
        }
        kept
    }

    /// Whether another live node has this file and is responsible for backing it up. That is the
    /// node that received the upload, or else the holder with the lowest number.
    #[must_use]
    pub fn is_saved_by_other(&self, file: &ObjectId) -> bool {
        let (me, owner) = (self.cluster_port.node(), self.owner(file));
        let holders = self.inventory.get(file).unwrap_or_default().holders;
        let comes_first = |node: &NodeId| *node == owner || *node < me;
        let is_alive = |node: &NodeId| self.cluster_port.is_alive(*node);
        owner != me
            && holders
                .iter()
                .any(|node| comes_first(node) && is_alive(node))
    }
}
