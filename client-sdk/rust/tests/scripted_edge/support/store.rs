//! A store that loses writes without a sync, and one with an archive.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_client::{
    Archive, Entry, GroupId, LocalStore, MemoryStore, Message, Record, Saved, StoreError,
};

/// Keeps only records that were synced.
#[derive(Clone, Default)]
pub struct SlowStore(Arc<Mutex<Saved>>);

impl SlowStore {
    pub fn on_disk(&self) -> Saved {
        self.0.lock().unwrap().clone()
    }
}

#[async_trait]
impl LocalStore for SlowStore {
    async fn load(&mut self) -> Result<Saved, StoreError> {
        Ok(self.on_disk())
    }

    async fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        tokio::time::sleep(Duration::from_millis(20)).await;
        if records.iter().any(Record::needs_sync) {
            let mut saved = self.0.lock().unwrap();
            records.into_iter().for_each(|record| saved.apply(record));
        }
        Ok(())
    }
}

/// A store that also keeps what the user has seen in one group.
#[derive(Clone, Default)]
pub struct ArchiveStore {
    pub memory: MemoryStore,
    entries: Arc<Mutex<BTreeMap<u64, Entry>>>,
}

impl ArchiveStore {
    pub fn seqs(&self) -> Vec<u64> {
        self.entries.lock().unwrap().keys().copied().collect()
    }
}

#[async_trait]
impl LocalStore for ArchiveStore {
    async fn load(&mut self) -> Result<Saved, StoreError> {
        Ok(self.memory.saved())
    }

    async fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        self.memory.append(records).await
    }

    fn archive(&self) -> Option<Arc<dyn Archive>> {
        Some(Arc::new(self.clone()))
    }
}

#[async_trait]
impl Archive for ArchiveStore {
    fn keep(&self, entries: Vec<Entry>) {
        let entries = entries.into_iter().map(|entry| (entry.seq(), entry));
        self.entries.lock().unwrap().extend(entries);
    }

    fn forget(&self, _: GroupId) {
        self.entries.lock().unwrap().clear();
    }

    async fn page(&self, _: GroupId, before: Option<u64>, limit: usize) -> Vec<Entry> {
        let entries = self.entries.lock().unwrap();
        let earlier = entries.range(..before.unwrap_or(u64::MAX));
        let mut page: Vec<Entry> = earlier.map(|(_, entry)| entry.clone()).collect();
        page.split_off(page.len().saturating_sub(limit))
    }

    async fn search(&self, _: &str, _: Option<GroupId>, _: usize) -> Vec<Message> {
        Vec::new()
    }
}
