//! The finished files of this node, or of all nodes if they are in S3, and the record of each. A
//! file's *record* is its metadata. A *withdrawn* file is unreadable, and awaits its deletion. The
//! store's *fence* blocks changes that could harm another copy of the cluster.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_object_store::{ObjectError, Objects};
use folkmoot_ports::ClusterPort;
use folkmoot_ports::media::{DELETION_NOTES, RECORD, object_name};
use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use futures_util::stream::StreamExt;
use moka::future::Cache;
use prost::Message;
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::checksums;
use crate::inventory::{Condition, Entry, Inventory, origin_of};

/// Maximum number of records in a cache. When it is full, the least recently used one is dropped.
pub(crate) const RECORDS: u64 = 10_000;
/// How long a cached record is used before it is read again.
pub(crate) const FRESH: Duration = Duration::from_secs(30);
/// How long a cached record may be used while the store does not answer, so that messages can still
/// name files.
pub(crate) const STALE: Duration = Duration::from_secs(3600);
/// Placeholder for the time of a withdrawal that was saved as an empty file, for lack of space. The
/// next search for unused files sets a real time.
pub(crate) const UNDATED: u64 = u64::MAX;

/// The error for a file that does not exist, or that the user may not see.
pub(crate) fn missing() -> Fault {
    Fault::new(Code::NotFound, "there is no such file in this group")
}

/// Converts an error of the object store to the one that a user sees. The details are only logged.
pub(crate) fn failed(error: ObjectError) -> Fault {
    match error {
        ObjectError::NotFound => missing(),
        ObjectError::Full => Fault::new(Code::Unavailable, "the disk for files is full"),
        ObjectError::Fenced(why) => Fault::new(Code::Unavailable, why.to_string()),
        ObjectError::Failed(reason) => {
            tracing::warn!(reason, "the store for files failed");
            Fault::new(Code::Unavailable, "the store for files does not work now")
        }
    }
}

/// Converts an error of this node's disk to the one that a user sees.
pub(crate) fn disk(error: std::io::Error) -> Fault {
    failed(error.into())
}

/// Whether a file is deleted, or only waits for that: it is withdrawn, and no report needs it.
pub(crate) fn is_unneeded(record: &StoredObject) -> bool {
    record.attachment.is_none() || record.unneeded_ms > 0
}

/// The state of a file in a folder or bucket.
pub(crate) enum Replica {
    /// The record exists, the content has the right size, and no read has found damage.
    Stored(Arc<StoredObject>),
    /// The file [`is_unneeded`], or was deleted recently.
    Ended,
    Missing,
}

/// The files of one folder or bucket, each with its record (its metadata).
pub(crate) struct Records {
    pub(crate) objects: Objects,
    /// Caches records, each with the time at which it was cached.
    known: Cache<ObjectId, (Arc<StoredObject>, Instant)>,
    /// A second store for the records of withdrawn files, used if `objects` has refused the write
    /// or another cluster may need the file. A record stays here until its next change.
    withdrawals: Objects,
    /// Lists the files of a folder; `None` for a bucket.
    inventory: Option<Arc<Inventory>>,
    /// Tells which groups this node may store records of in `withdrawals`. `None` allows all.
    cluster_port: Option<Arc<dyn ClusterPort>>,
    /// The lock that serializes the changes of records.
    changing: Mutex<()>,
    /// The folders in which this node has written or deleted objects.
    changed_folders: parking_lot::Mutex<BTreeSet<String>>,
}

impl Records {
    pub(crate) fn new(objects: Objects, withdrawals: Objects) -> Self {
        Self {
            objects,
            known: Cache::builder()
                .max_capacity(RECORDS)
                .time_to_live(STALE)
                .build(),
            withdrawals,
            inventory: None,
            cluster_port: None,
            changing: Mutex::default(),
            changed_folders: parking_lot::Mutex::default(),
        }
    }

    pub(crate) fn with_inventory(self, inventory: Option<Arc<Inventory>>) -> Self {
        Self { inventory, ..self }
    }

    pub(crate) fn with_cluster(self, cluster_port: Arc<dyn ClusterPort>) -> Self {
        Self {
            cluster_port: Some(cluster_port),
            ..self
        }
    }

    /// Fails if the fence of `objects` forbids writes. Call this before work that leads to a write.
    pub(crate) fn check_writable(&self) -> Result<(), Fault> {
        self.objects.fence().check_write().map_err(failed)
    }

    /// Fails if the fence of `objects` forbids deletions. Call this before work that leads to one.
    pub(crate) fn check_deletable(&self) -> Result<(), Fault> {
        self.objects.fence().check_delete().map_err(failed)
    }

    /// Whether all files must be kept, because a copy of the cluster may need them. Recalled files
    /// then stay in the store, but cannot be read.
    pub(crate) fn is_keeping_all(&self) -> bool {
        self.objects.fence().keeps_all()
    }

    /// Parses a file's id from the name of its object. `None` for the name of a record.
    pub(crate) fn file_of(name: &str) -> Option<ObjectId> {
        name.rsplit('/').next()?.parse().ok()
    }

    fn record_name(file: &ObjectId) -> String {
        object_name(file) + RECORD
    }

    fn note_name(file: &ObjectId) -> String {
        format!("{DELETION_NOTES}/{}", object_name(file))
    }

    fn note_change(&self, file: &ObjectId) {
        if let Some((folder, _)) = object_name(file).rsplit_once('/') {
            self.changed_folders.lock().insert(folder.to_owned());
        }
    }

    pub(crate) fn take_changed_folders(&self) -> BTreeSet<String> {
        std::mem::take(&mut *self.changed_folders.lock())
    }

    /// Returns the cached record of a file, if it is younger than [`FRESH`].
    pub(crate) async fn known(&self, file: &ObjectId) -> Option<Arc<StoredObject>> {
        let (record, since) = self.known.get(file).await?;
        (since.elapsed() < FRESH).then_some(record)
    }

    /// Returns the cached record of a file even if it is stale, or else `fault`. The fallback for
    /// when the store or the file's owner does not answer.
    pub(crate) async fn old(
        &self,
        file: &ObjectId,
        fault: Fault,
    ) -> Result<Arc<StoredObject>, Fault> {
        let known = self.known.get(file).await;
        known.map(|(record, _)| record).ok_or(fault)
    }

    pub(crate) async fn remember(&self, file: ObjectId, record: Arc<StoredObject>) {
        self.known.insert(file, (record, Instant::now())).await;
    }

    pub(crate) async fn forget(&self, file: &ObjectId) {
        self.known.invalidate(file).await;
    }

    /// Reads a record, which may be out of date. Only `not_found` means that there is none.
    pub(crate) async fn read(&self, file: &ObjectId) -> Result<Arc<StoredObject>, Fault> {
        if let Some(known) = self.known(file).await {
            return Ok(known);
        }
        match self.read_from_store(file).await {
            Err(fault) if fault.code == Code::Unavailable => self.old(file, fault).await,
            record => record,
        }
    }

    async fn read_from_store(&self, file: &ObjectId) -> Result<Arc<StoredObject>, Fault> {
        let stored = self.objects.get(&Self::record_name(file)).await;
        if stored == Err(ObjectError::NotFound) {
            self.forget(file).await;
        }
        let stored = stored.map_err(failed)?;
        let (bytes, is_undated) = match self.withdrawal(file).await? {
            Some(bytes) if bytes.is_empty() => (stored, true),
            bytes => (bytes.unwrap_or(stored), false),
        };
        let record = StoredObject::decode(bytes).ok();
        // A record that was cut off may still decode.
        let record = record.filter(|record| record.attachment.is_some());
        let damaged = || Fault::new(Code::Internal, format!("the record of {file} is damaged"));
        let mut record = record.ok_or_else(damaged)?;
        if is_undated {
            record.withdrawn_ms = UNDATED;
        }
        let record = Arc::new(record);
        self.remember(*file, Arc::clone(&record)).await;
        Ok(record)
    }

    /// Reads the file's encoded record from `withdrawals`; `None` if it has none there. Empty bytes
    /// mean that the file is withdrawn, but the disk had no room for the record, or is abroad.
    async fn withdrawal(&self, file: &ObjectId) -> Result<Option<Bytes>, Fault> {
        match self.withdrawals.get(&file.to_string()).await {
            Err(ObjectError::NotFound) => Ok(None),
            found => found.map(Some).map_err(failed),
        }
    }

    async fn drop_withdrawal(&self, file: &ObjectId) -> Result<(), Fault> {
        let deleted = self.withdrawals.delete(&file.to_string()).await;
        deleted.map_err(failed)
    }

    /// Stores the local file at `path` as the content of `file`.
    pub(crate) async fn put_content(&self, file: &ObjectId, path: &Path) -> Result<(), Fault> {
        let stored = self.objects.put_file(&object_name(file), path).await;
        stored.map_err(failed)
    }

    /// Writes the record of a file. The file exists from then on.
    pub(crate) async fn write(&self, file: &ObjectId, record: StoredObject) -> Result<(), Fault> {
        let name = Self::record_name(file);
        let stored = self.objects.put(&name, record.encode_to_vec()).await;
        stored.map_err(failed)?;
        self.note_change(file);
        if let Some(inventory) = &self.inventory {
            inventory.add(*file, origin_of(&record));
            let condition = match is_unneeded(&record) {
                true => Condition::Unneeded,
                false => Condition::Stored,
            };
            inventory.update(file, |entry| {
                if !entry.is_broken() && entry.condition != condition {
                    (entry.condition, entry.is_compared) = (condition, false);
                }
            });
        }
        self.remember(*file, Arc::new(record)).await;
        Ok(())
    }

    /// Writes the record of a file whose bytes have just come from another replica. A record that is
    /// already here stays, and a file that was deleted meanwhile does not come back.
    pub(crate) async fn adopt(&self, file: &ObjectId, record: StoredObject) -> Result<(), Fault> {
        match self.read_from_store(file).await {
            Ok(_) => Ok(()),
            Err(fault) if fault.code == Code::Unavailable => Err(fault),
            Err(_) if self.was_deleted(file).await => self.delete(file).await,
            Err(_) => self.write(file, record).await,
        }
    }

    /// Deletes this replica of a file that other nodes or the bucket still have.
    pub(crate) async fn discard(&self, file: &ObjectId) -> Result<(), Fault> {
        let _turn = self.changing.lock().await;
        self.delete(file).await
    }

    /// Whether the file has a deletion note, a marker that stays for at least a day after its
    /// deletion.
    pub(crate) async fn was_deleted(&self, file: &ObjectId) -> bool {
        self.objects.size(&Self::note_name(file)).await.is_ok()
    }

    /// Returns the state of a file in this store, without reading its content.
    pub(crate) async fn replica(&self, file: &ObjectId) -> Result<Replica, Fault> {
        let record = match self.read_from_store(file).await {
            Ok(record) if is_unneeded(&record) => return Ok(Replica::Ended),
            Ok(record) => record,
            Err(fault) if fault.code == Code::Unavailable => return Err(fault),
            Err(_) if self.was_deleted(file).await => return Ok(Replica::Ended),
            Err(_) => return Ok(Replica::Missing),
        };
        let entry = self.inventory.as_ref().and_then(|all| all.get(file));
        let is_damaged = entry.as_ref().is_some_and(Entry::is_broken);
        match self.objects.size(&object_name(file)).await {
            Ok(size) if size == checksums::size_of(&record) && !is_damaged => {
                Ok(Replica::Stored(record))
            }
            Ok(_) | Err(ObjectError::NotFound) => Ok(Replica::Missing),
            Err(error) => Err(failed(error)),
        }
    }

    /// Reads a part of a file, and checks it. In a folder, a failure starts the repair of the file,
    /// and counts as `not_found`.
    pub(crate) async fn part(&self, file: &ObjectId, number: u64) -> Result<Bytes, Fault> {
        let record = self.read(file).await?;
        let (name, range) = (object_name(file), checksums::range(&record, number)?);
        let bytes = match checksums::parts_of(&record).end {
            // Some servers do not support ranges well.
            1 if self.objects.is_shared() => self.objects.get(&name).await,
            _ => self.objects.read(&name, range).await,
        };
        match (bytes, &self.inventory) {
            (Ok(bytes), _) if checksums::fits(&record, number, &bytes) => Ok(bytes),
            (_, Some(inventory)) => {
                inventory.mark_broken(file);
                Err(missing())
            }
            (Ok(_), None) => Err(failed(ObjectError::Failed(format!("{name} is damaged")))),
            (Err(error), None) => Err(failed(error)),
        }
    }

    /// Reads and checks a whole file. Returns its record, which has checksums from then on.
    pub(crate) async fn verify(&self, file: &ObjectId) -> Result<StoredObject, Fault> {
        let mut record = StoredObject::clone(&*self.read_from_store(file).await?);
        let size = self.objects.size(&object_name(file)).await;
        if size.map_err(failed)? != checksums::size_of(&record) {
            if let Some(inventory) = &self.inventory {
                inventory.mark_broken(file);
            }
            return Err(missing());
        }
        let mut sums = Vec::new();
        for number in checksums::parts_of(&record) {
            sums.push(crc32fast::hash(&self.part(file, number).await?));
        }
        if record.checksums != sums {
            record.checksums.clone_from(&sums);
            let add = |record: &mut StoredObject| {
                record.checksums = sums;
                true
            };
            // Ignore a failure: a full disk must not keep the file from being replicated.
            let _ = self.change(file, add).await;
        }
        Ok(record)
    }

    /// Updates a file's record with `change`. If `change` returns false, the file is deleted
    /// instead.
    pub(crate) async fn change(
        &self,
        file: &ObjectId,
        change: impl FnOnce(&mut StoredObject) -> bool,
    ) -> Result<(), Fault> {
        let _turn = self.changing.lock().await;
        // With S3, another node may have changed it.
        let before = self.read_from_store(file).await?;
        let mut record = (*before).clone();
        if !change(&mut record) {
            return self.delete_with_note(file).await;
        }
        // Another cluster may share this record but have a different log, so seqs may only be
        // added.
        let is_kept = self.is_keeping_all();
        if is_kept {
            let seqs = BTreeSet::from_iter(record.seqs.iter().chain(&before.seqs).copied());
            (record.seqs, record.searched) = (Vec::from_iter(seqs), before.searched);
        }
        if record == *before && self.withdrawal(file).await?.is_none() {
            return Ok(());
        }
        if is_kept && record.withdrawn_ms > 0 {
            return self.keep_withdrawal(file, record).await;
        }
        let written = self.write(file, record.clone()).await;
        if written.is_ok() || record.withdrawn_ms == 0 {
            let dropped = self.drop_withdrawal(file).await;
            if written.is_err() {
                self.forget(file).await;
            }
            return written.and(dropped);
        }
        // A full store must not keep a removed file readable.
        self.keep_withdrawal(file, record).await.and(written)
    }

    /// Saves the record of a withdrawn file in `withdrawals` instead of `objects`.
    async fn keep_withdrawal(&self, file: &ObjectId, record: StoredObject) -> Result<(), Fault> {
        // The record has the file's name, so a node abroad saves only that the file is withdrawn.
        let bytes = match (&self.cluster_port, GroupId::from_slice(&record.group)) {
            (Some(port), Ok(group)) if !port.may_store_group(&group) => Vec::new(),
            _ => record.encode_to_vec(),
        };
        self.remember(*file, Arc::new(record)).await;
        let name = file.to_string();
        let mut kept = self.withdrawals.put(&name, bytes).await;
        if kept.is_err() && self.withdrawal(file).await?.is_none() {
            // Both stores may be on the same full disk. An empty file needs no data block.
            kept = self.withdrawals.put(&name, "").await;
        }
        kept.map_err(failed)
    }

    /// Lists the files that have a record in `withdrawals`, each with its group.
    pub(crate) async fn list_withdrawals(&self) -> Result<Vec<(ObjectId, GroupId)>, Fault> {
        let (mut withdrawals, mut found) = (self.withdrawals.list(""), Vec::new());
        while let Some(listed) = withdrawals.next().await {
            if let Some(file) = Self::file_of(&listed.map_err(failed)?.name)
                && let Some(bytes) = self.withdrawal(&file).await?
                && let Ok(record) = StoredObject::decode(bytes)
                && let Ok(group) = GroupId::from_slice(&record.group)
            {
                found.push((file, group));
            }
        }
        Ok(found)
    }

    /// Empties the file's record in `withdrawals`, if it has one. The file stays withdrawn.
    pub(crate) async fn blank_withdrawal(&self, file: &ObjectId) -> Result<(), Fault> {
        let _turn = self.changing.lock().await;
        if self.withdrawal(file).await?.is_none() {
            return Ok(());
        }
        let blanked = self.withdrawals.put(&file.to_string(), "").await;
        blanked.map_err(failed)
    }

    /// Moves the records in `withdrawals` into `objects`, for files that no entry names. For the
    /// other files the log decides, because a newer message may have put one back into use.
    pub(crate) async fn store_withdrawals(&self) -> Result<(), Fault> {
        let mut withdrawals = self.withdrawals.list("");
        while let Some(listed) = withdrawals.next().await {
            let Some(file) = Self::file_of(&listed.map_err(failed)?.name) else {
                continue;
            };
            let stored = match self.objects.get(&Self::record_name(&file)).await {
                Err(ObjectError::NotFound) => continue,
                stored => stored.map_err(failed)?,
            };
            if StoredObject::decode(stored).is_ok_and(|record| record.seqs.is_empty()) {
                self.change(&file, |_| true).await?;
            }
        }
        Ok(())
    }

    /// Deletes the records in `withdrawals` whose files another node has deleted. They must not
    /// stay, because they contain the id of the uploader.
    pub(crate) async fn drop_orphaned_withdrawals(&self) -> Result<(), Fault> {
        let mut withdrawals = self.withdrawals.list("");
        while let Some(listed) = withdrawals.next().await {
            let Some(file) = Self::file_of(&listed.map_err(failed)?.name) else {
                continue;
            };
            match self.objects.get(&Self::record_name(&file)).await {
                Err(ObjectError::NotFound) => self.drop_withdrawal(&file).await?,
                found => drop(found.map_err(failed)?),
            }
        }
        Ok(())
    }

    /// Deletes a file that nobody needs, and lets the backup drop its copy.
    pub(crate) async fn delete_with_note(&self, file: &ObjectId) -> Result<(), Fault> {
        self.check_deletable()?;
        let note = Self::note_name(file);
        let noted = self.objects.put(&note, "").await;
        self.delete(file).await?;
        // If the store was full, the deletion has made room for the note.
        if noted.is_err() {
            self.objects.put(&note, "").await.map_err(failed)?;
        }
        Ok(())
    }

    /// Deletes a file, but not its copy in the backup. Its record goes first, so that no record is
    /// without its file.
    pub(crate) async fn delete(&self, file: &ObjectId) -> Result<(), Fault> {
        self.forget(file).await;
        for name in [Self::record_name(file), object_name(file)] {
            self.objects.delete(&name).await.map_err(failed)?;
        }
        self.forget(file).await;
        self.note_change(file);
        if let Some(inventory) = &self.inventory {
            inventory.remove(file);
        }
        self.drop_withdrawal(file).await
    }
}
