//! Deletes files that nobody needs any longer: those that no message has named within a day, and
//! those whose messages were recalled or deleted. Each replica is usually notified of its messages
//! at once; this search also catches what the node has missed. If anything cannot be read, the file
//! stays. A file's *record* is its metadata. A *withdrawn* file is unreadable, and awaits its
//! deletion.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_ports::restored;
use folkmoot_wire::proto::{Head, MetaState, NodeRecord, StoredObject};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ObjectId, limits};
use futures_util::stream::StreamExt;

use crate::kept_by_rows::{Files, seqs_of};
use crate::objects::Records;
use crate::{Media, SEARCH_INTERVAL};

/// Maximum number of files that are checked in one batch.
const FILES_AT_ONCE: usize = 1_000;
/// Lost files are checked only once in this many searches, because that reads their logs from the
/// beginning.
const LOSSES_EVERY: u64 = 24;
/// A pseudo seq in a list of recalled entries. It stands for the row of a profile picture that a
/// moderator removes.
pub(crate) const REMOVED_PICTURE: u64 = 0;

/// Returns the removed nodes whose files `me` must search now; empty if it is not its turn. The
/// node with the lowest number always searches them. Because it may be down, the others also take
/// turns.
pub(crate) fn adopted_nodes(
    nodes: &[NodeRecord],
    next_node: u32,
    me: NodeId,
    now_ms: u64,
) -> Vec<NodeId> {
    let members = nodes.iter().filter(|node| !node.left);
    let members: BTreeSet<NodeId> = members.map(|node| NodeId(node.id)).collect();
    // Go by node numbers, because the records of removed nodes are eventually deleted.
    let removed = (1..next_node)
        .map(NodeId)
        .filter(|id| !members.contains(id));
    let turn = (now_ms / SEARCH_INTERVAL.as_millis() as u64) as usize % members.len().max(1);
    match members.iter().position(|member| *member == me) {
        Some(position) if position == 0 || position == turn => removed.collect(),
        _ => Vec::new(),
    }
}

/// The time before which a file must have been uploaded to be deleted for lack of a message.
pub(crate) fn unused_before(now_ms: u64) -> u64 {
    now_ms.saturating_sub(limits::MEDIA_UNUSED.as_millis() as u64)
}

impl Media {
    /// Runs one search for unused files of this node, and deletes them. With S3, also covers the
    /// files of nodes that have left the cluster. `now_ms` is in milliseconds since 1970.
    pub async fn delete_unused(&self, now_ms: u64) {
        if self.records.check_writable().is_err() {
            return;
        }
        if let Err(error) = self.uploads.delete_untouched(unused_before(now_ms)) {
            tracing::warn!(%error, "cannot delete abandoned uploads");
        }
        let placement = self.cluster_port.placement();
        let state = placement.state();
        // A trial restore or a copy may share its bucket with the real cluster.
        if restored::is_paused(state) || self.records.check_deletable().is_err() {
            return;
        }
        for owner in self.searched_owners(state, now_ms) {
            self.search_owner(owner, unused_before(now_ms)).await;
        }
        if (now_ms / SEARCH_INTERVAL.as_millis() as u64).is_multiple_of(LOSSES_EVERY) {
            Box::pin(self.end_unneeded_losses(now_ms)).await;
        }
        if let Err(fault) = self.drop_orphaned_withdrawals().await {
            tracing::warn!(%fault, "cannot check the records of withdrawn files");
        }
    }

    /// Deletes the withdrawal records of files that no longer exist. Does nothing while files are
    /// still outside the bucket, because their withdrawals would look orphaned.
    pub(crate) async fn drop_orphaned_withdrawals(&self) -> Result<(), Fault> {
        if self.before_bucket.is_some() && !self.inventory.is_empty() {
            return Ok(());
        }
        self.records.drop_orphaned_withdrawals().await
    }

    /// The nodes whose uploads this node searches now. With a folder, all nodes. With a bucket,
    /// itself and the nodes whose files it has inherited or adopted.
    pub(crate) fn searched_owners(&self, state: &MetaState, now_ms: u64) -> BTreeSet<NodeId> {
        let me = self.cluster_port.node();
        if !self.records.objects.is_shared() {
            return self.all_uploaders();
        }
        let mut owners = BTreeSet::from([me]);
        owners.extend(restored::inherited_files(state, me));
        owners.extend(adopted_nodes(&state.nodes, state.next_node, me, now_ms));
        owners
    }

    /// Checks all stored files that were uploaded to the node `owner`, and deletes the unused ones.
    /// A file that no message has named counts as unused only if it was stored before `before_ms`.
    async fn search_owner(&self, owner: NodeId, before_ms: u64) {
        let objects = self.records.objects.list(&owner.to_string());
        let mut objects = objects.chunks(FILES_AT_ONCE);
        while let Some(chunk) = objects.next().await {
            let mut groups: BTreeMap<GroupId, Files> = BTreeMap::new();
            for listed in chunk {
                let listed = match listed {
                    Ok(listed) => listed,
                    Err(error) => {
                        tracing::warn!(%owner, %error, "cannot list the files of a node");
                        return;
                    }
                };
                let Some(file) = Records::file_of(&listed.name) else {
                    continue;
                };
                match self.records.read(&file).await {
                    Ok(record) => {
                        if let Ok(group) = GroupId::from_slice(&record.group) {
                            groups.entry(group).or_default().push((file, record));
                        }
                    }
                    // A file without a record: the node stopped between writing the two. If the
                    // record was lost instead, the backup keeps both.
                    Err(fault) if fault.code == Code::NotFound => {
                        if listed.changed_ms < before_ms {
                            self.delete(&file).await;
                        }
                    }
                    Err(Fault { detail, .. }) => {
                        tracing::warn!(%file, detail, "cannot read the record of a file: the file stays");
                    }
                }
            }
            for (group, files) in groups {
                if let Err(fault) = self.search_group_by_notes(group, files, before_ms).await {
                    tracing::debug!(%group, %fault, "cannot check the files of a group now");
                }
            }
        }
    }

    async fn delete(&self, file: &ObjectId) {
        match self.records.delete(file).await {
            Ok(()) => tracing::debug!(%file, "deleted a file that no message names"),
            Err(fault) => tracing::warn!(%file, %fault, "cannot delete a file"),
        }
    }

    /// Withdraws or deletes those of a group's `files` that are no longer in use. A file that no
    /// message has named counts as unused only if it was stored before `before_ms`.
    pub(crate) async fn search_group(
        &self,
        group: GroupId,
        files: Files,
        before_ms: u64,
    ) -> Result<(), Fault> {
        let ended = self.ended_entries(group, &seqs_of(&files)).await?;
        self.release_unused(group, files, ended, before_ms).await
    }

    /// Like `search_group`, for the periodic search: reuses what earlier searches have found out
    /// about archived entries, and may leave a file to the next search.
    async fn search_group_by_notes(
        &self,
        group: GroupId,
        mut files: Files,
        before_ms: u64,
    ) -> Result<(), Fault> {
        for (file, undone) in self.drop_undone_entries(group, &mut files).await? {
            let forget = |record: &mut StoredObject| {
                record.seqs.retain(|seq| !undone.contains(seq));
                true
            };
            if let Err(fault) = self.records.change(&file, forget).await {
                tracing::debug!(%file, %fault, "cannot change the record of a file now");
            }
        }
        let ended = self.ended_entries_by_notes(group, &mut files).await?;
        self.release_unused(group, files, ended, before_ms).await
    }

    /// Calls `release` for the files that may be unused: those that are withdrawn, have an entry in
    /// `recalled`, or have no entry and were stored before `before_ms`.
    async fn release_unused(
        &self,
        group: GroupId,
        mut files: Files,
        (head, recalled): (Head, BTreeSet<u64>),
        before_ms: u64,
    ) -> Result<(), Fault> {
        files.retain(|(_, record)| match record.seqs.is_empty() {
            _ if record.withdrawn_ms > 0 => true,
            true => record.made_ms < before_ms,
            false => record.seqs.iter().any(|seq| recalled.contains(seq)),
        });
        // A restored backup can bring a withdrawn file back. A lagging replica of the log, which
        // lacks the recall or the cut, must not.
        let comes_back = |record: &StoredObject| {
            record.withdrawn_ms > 0 && record.seqs.iter().any(|seq| !recalled.contains(seq))
        };
        if files.iter().any(|(_, record)| comes_back(record))
            && !self.is_current(group, &head).await
        {
            files.retain(|(_, record)| !comes_back(record));
        }
        // Search the log separately for the files that need the archive, so that an archive that
        // does not answer delays only those.
        let (older, newer): (Files, Files) = (files.into_iter()).partition(|(_, record)| {
            head.is_archived(self.search_start(record).max(head.floor_seq()) + 1)
        });
        let result = self.release(group, newer, &recalled).await;
        result.and(self.release(group, older, &recalled).await)
    }

    /// Whether `head` is up to date: the home confirms that it has no later entry and no later cut.
    async fn is_current(&self, group: GroupId, head: &Head) -> bool {
        matches!(
            self.cluster_port.confirmed_head(group).await,
            Ok(Some(home)) if home.seq <= head.seq && home.floor_seq() <= head.floor_seq()
        )
    }

    /// Takes the `recalled` entries out of the records of these files, and deletes the files that
    /// no other entry names. Asks the log first, because a record may have missed an entry.
    pub(crate) async fn release(
        &self,
        group: GroupId,
        files: Files,
        recalled: &BTreeSet<u64>,
    ) -> Result<(), Fault> {
        if restored::is_paused(self.cluster_port.placement().state()) {
            return Ok(());
        }
        let ignored_row = recalled
            .contains(&REMOVED_PICTURE)
            .then_some(RowKey::Person);
        let files = self
            .without_files_of_rows(group, files, ignored_row)
            .await?;
        let Some(after) = files
            .iter()
            .map(|(_, record)| self.search_start(record))
            .min()
        else {
            return Ok(());
        };
        let wanted = files.iter().map(|(file, _)| *file).collect();
        let mut found = self.all_naming_entries(group, after, &wanted).await?;
        let mut result = Ok(());
        for (file, before) in files {
            let seqs = found.seqs.remove(&file).unwrap_or_default();
            let is_named = |record: &mut StoredObject| {
                record.seqs.extend(&seqs);
                record.seqs.sort_unstable();
                record.seqs.dedup();
                record.searched = record.searched.max(found.searched);
                // A withdrawn file keeps its seqs, because a restored backup can bring those
                // entries back. If a concurrent search has withdrawn the file, it found all earlier
                // entries recalled.
                let is_newly_withdrawn = before.withdrawn_ms == 0 && record.withdrawn_ms > 0;
                let is_named = record.seqs.iter().any(|seq| {
                    !(recalled.contains(seq) || is_newly_withdrawn && before.seqs.contains(seq))
                });
                if is_named {
                    record.seqs.retain(|seq| !recalled.contains(seq));
                }
                is_named
            };
            match self.withdraw_unless(group, file, is_named).await {
                // Another search has deleted it.
                Err(fault) if fault.code == Code::NotFound => {}
                changed => result = result.and(changed),
            }
        }
        result
    }
}
