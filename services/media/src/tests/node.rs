//! A media service with its folders, and what a test does to its group.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

#[cfg(target_os = "linux")]
use folkmoot_ports::media::RECORD;
use folkmoot_ports::media::object_name;
use folkmoot_wire::entry::files::day_of;
use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::{
    Attachment, Content, EntryHeader, Kind, Row, SealedEntry, SentFileValue, StoredObject, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, NodeId, ObjectId, RegionId, Slot, UserId, limits, version};
use parking_lot::MutexGuard;
use prost::Message;

use super::cluster::{Cluster, State};
use crate::{Media, MediaOptions, NOTIFICATIONS_MAX, Objects};

pub(super) const DAY_MS: u64 = limits::MEDIA_UNUSED.as_millis() as u64;

pub(super) fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [2; 11])
}

pub(super) fn uploader() -> UserId {
    UserId::new(RegionId(1), Slot(1), [3; 11])
}

pub(super) fn reports(region: u16) -> GroupId {
    GroupId::reports(RegionId(region))
}

pub(super) struct Node {
    pub(super) folder: tempfile::TempDir,
    /// The store for files, in `folder`.
    store: PathBuf,
    pub(super) cluster: Arc<Cluster>,
    pub(super) media: Arc<Media>,
}

impl Node {
    pub(super) fn start() -> Self {
        Self::with_grace(0)
    }

    pub(super) fn with_grace(grace_ms: u64) -> Self {
        let cluster = Arc::new(Cluster::default());
        cluster.0.lock().now_ms = 100 * DAY_MS;
        let folder = tempfile::tempdir().unwrap();
        let store = folder.path().join("media");
        Self::open(folder, store, cluster, grace_ms)
    }

    /// Another node of this one's cluster, with an empty disk.
    pub(super) fn add_node(&self, number: u32) -> Self {
        let cluster = Arc::new(Cluster(Arc::clone(&self.cluster.0), number));
        let folder = tempfile::tempdir().unwrap();
        let store = folder.path().join("media");
        Self::open(folder, store, cluster, 0)
    }

    pub(super) fn restart(self) -> Self {
        Self::open(self.folder, self.store, self.cluster, self.media.grace_ms)
    }

    /// Moves the store to where the path of a record is the longest that Linux allows. A change first
    /// writes a file with a longer name, so it fails, also for root. Deleting still works.
    #[cfg(target_os = "linux")]
    pub(super) fn restart_with_unwritable_store(self, file: ObjectId) -> Self {
        let length = 4_095 - format!("/{}{RECORD}", object_name(&file)).len();
        let mut store = self.folder.path().canonicalize().unwrap();
        while length - store.as_os_str().len() > 250 {
            store.push("a".repeat(200));
        }
        std::fs::create_dir_all(&store).unwrap();
        store.push("a".repeat(length - store.as_os_str().len() - 1));
        std::fs::rename(&self.store, &store).unwrap();
        Self::open(self.folder, store, self.cluster, self.media.grace_ms)
    }

    fn open(
        folder: tempfile::TempDir,
        store: PathBuf,
        cluster: Arc<Cluster>,
        grace_ms: u64,
    ) -> Self {
        let options = MediaOptions {
            cache_in: None,
            inventory: folder.path().join("media.list"),
            objects: Objects::in_folder(&store).unwrap(),
            folder: folder.path().join("media"),
            withdrawals: Objects::in_folder(&folder.path().join("withdrawn")).unwrap(),
            largest: 100_000_000,
            // Enough for one small file.
            daily: 100_000,
            cache: 10_000_000,
            grace: Duration::from_millis(grace_ms),
            cdn: None,
        };
        let media = Media::open(Arc::<Cluster>::clone(&cluster), options).unwrap();
        cluster
            .0
            .lock()
            .nodes
            .insert(cluster.1, Arc::downgrade(&media));
        Self {
            folder,
            store,
            cluster,
            media,
        }
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.cluster.0.lock()
    }

    pub(super) async fn upload(&self, number: u8) -> ObjectId {
        self.upload_under(version::APPLY, number).await
    }

    pub(super) async fn upload_under(&self, apply_version: u32, number: u8) -> ObjectId {
        let file = ObjectId::new(NodeId(1), [number; 16]);
        let now_ms = self.state().now_ms;
        let searched = self.state().log.len() as u64;
        let record = StoredObject {
            group: group().to_bytes(),
            user: uploader().to_bytes(),
            made_ms: now_ms,
            searched,
            apply_version,
            attachment: Some(Attachment::default()),
            ..StoredObject::default()
        };
        let name = object_name(&file);
        self.media.objects().put(&name, "a photo").await.unwrap();
        self.media.records.write(&file, record).await.unwrap();
        file
    }

    /// Commits a message with the file, of which the owner does not learn.
    pub(super) fn post_unnoticed(&self, file: ObjectId) -> u64 {
        let mut state = self.state();
        let header = EntryHeader {
            seq: state.log.len() as u64 + 1,
            kind: Kind::Message as i32,
            holds: holds::FILE,
            ..EntryHeader::default()
        };
        let content = Content {
            attachments: vec![Attachment {
                object: file.to_bytes(),
                ..Attachment::default()
            }],
            ..Content::default()
        };
        state.log.push(SealedEntry {
            header: header.encode_to_vec().into(),
            body: content.encode_to_vec().into(),
            ..SealedEntry::default()
        });
        let key = RowKey::SentFile(day_of(state.now_ms), file).to_bytes();
        let row = Row {
            key: key.clone(),
            value: Some(row::Value::SentFile(SentFileValue { seq: header.seq })),
        };
        state.rows.insert((group(), key), row);
        header.seq
    }

    pub(super) async fn post(&self, file: ObjectId) -> u64 {
        let seq = self.post_unnoticed(file);
        let name = |record: &mut StoredObject| {
            record.seqs.push(seq);
            true
        };
        self.media.records.change(&file, name).await.unwrap();
        seq
    }

    /// Recalls a message. The owner of its file does not learn of it.
    pub(super) fn recall(&self, seq: u64) {
        let mut state = self.state();
        state.log[seq as usize - 1] = state.log[seq as usize - 1].erased();
        drop(state);
        // A recall is an entry too.
        self.post_texts(1);
    }

    /// Commits entries without files. Returns the seq of the last.
    pub(super) fn post_texts(&self, count: u64) -> u64 {
        let mut state = self.state();
        for _ in 0..count {
            let header = EntryHeader {
                seq: state.log.len() as u64 + 1,
                ..EntryHeader::default()
            };
            state.log.push(SealedEntry {
                header: header.encode_to_vec().into(),
                ..SealedEntry::default()
            });
        }
        state.log.len() as u64
    }

    pub(super) fn set_awaited(&self, log: GroupId, file: ObjectId, is_awaited: bool) {
        let key = (log, RowKey::AwaitedFile(file).to_bytes());
        match is_awaited {
            true => self.state().rows.insert(key, Row::default()),
            false => self.state().rows.remove(&key),
        };
    }

    pub(super) async fn search(&self) {
        let now_ms = self.state().now_ms;
        self.media.delete_unused(now_ms).await;
    }

    /// As if the last answer of the log had expired.
    pub(super) async fn read(&self, file: ObjectId) -> Result<(), Code> {
        self.media.log_answers.invalidate(&file).await;
        let record = self.media.record_in(group(), &file).await;
        record.map(drop).map_err(|fault| fault.code)
    }

    /// Waits until the owner has dealt with all that it was told.
    pub(super) async fn wait_for_news(&self) {
        drop(
            self.media
                .notifying
                .acquire_many(NOTIFICATIONS_MAX as u32)
                .await,
        );
    }

    pub(super) async fn is_withdrawn(&self, file: ObjectId) -> bool {
        self.media.records.read(&file).await.unwrap().withdrawn_ms > 0
    }

    pub(super) fn path(&self, file: ObjectId) -> PathBuf {
        self.store.join(object_name(&file))
    }
}
