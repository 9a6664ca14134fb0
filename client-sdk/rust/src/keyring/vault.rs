//! The key store's values with a cache in memory, which is updated only after a write has
//! succeeded.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, MutexGuard};

use bytes::Bytes;
use folkmoot_keys::{Conversation, Device, Key};
use folkmoot_wire::GroupId;
use tokio::sync::watch;

use crate::error::{ClientError, Result};
use crate::mutex::Mutex;
use crate::store::KeyStore;

const DEVICE: &str = "device";
/// The name under which a device state that cannot be loaded is kept.
pub(super) const DAMAGED: &str = "damaged device";
/// The names of a conversation's stored parts: `STATE` is its key tree, `CHANGES` the changes of
/// its readers, and `CHECKED` the generation of the user's keys and the head at its last check.
pub(super) const STATE: &str = "state";
pub(super) const CHANGES: &str = "changes";
pub(super) const CHECKED: &str = "checked";
/// The name of the stored list of the users in a conversation's latest key tree. Like `CHANGES`, it
/// is kept when the tree is forgotten, because a node can make a device forget a tree.
pub(super) const READERS: &str = "readers";
/// The name of the stored list of the users in all key trees of a conversation that this device has
/// seen.
pub(super) const KNOWN_READERS: &str = "known readers";

/// Whether the value with this name is kept when its conversation's keys are forgotten.
fn outlives_keys(name: &str) -> bool {
    [CHANGES, READERS, KNOWN_READERS]
        .iter()
        .any(|part| name.ends_with(part))
}

pub(super) fn name(group: GroupId, part: &str) -> String {
    format!("{group}/{part}")
}

fn key_name(group: GroupId, number: u64) -> String {
    format!("{group}/key/{number}")
}

/// The values to set or delete in one write to the key store.
#[derive(Default)]
pub(super) struct Writes(BTreeMap<String, Option<Bytes>>);

impl Writes {
    pub(super) fn set(&mut self, name: String, value: Vec<u8>) {
        self.0.insert(name, Some(value.into()));
    }

    pub(super) fn set_key(&mut self, group: GroupId, number: u64, key: &Key) {
        self.set(key_name(group, number), key.to_vec());
    }
}

struct Memory {
    values: BTreeMap<String, Bytes>,
    device: Option<Arc<Device>>,
}

/// The device's secret values: the key store, with a copy in memory for reading.
pub(super) struct Vault {
    store: Arc<dyn KeyStore>,
    memory: Mutex<Memory>,
    writing: tokio::sync::Mutex<()>,
    changes: watch::Sender<()>,
}

impl Vault {
    /// Loads the key store. If the device's state is damaged, the device starts afresh, and needs a
    /// link or the recovery key.
    pub(super) async fn load(store: Arc<dyn KeyStore>, seed: Key) -> Result<Self> {
        let values = store.load().await?;
        let device = values
            .get(DEVICE)
            .and_then(|saved| Device::load(saved, seed).ok())
            .map(Arc::new);
        if let (None, Some(saved)) = (&device, values.get(DEVICE)) {
            // Keep the unreadable state, because a newer version may have written it.
            store
                .write(vec![(DAMAGED.to_owned(), Some(saved.clone()))])
                .await?;
        }
        Ok(Self {
            store,
            memory: Mutex::from(Memory { values, device }),
            writing: tokio::sync::Mutex::default(),
            changes: watch::Sender::default(),
        })
    }

    fn memory(&self) -> MutexGuard<'_, Memory> {
        self.memory.lock()
    }

    /// Creates the device's state with `new`, unless it already exists.
    pub(super) fn begin(&self, new: impl FnOnce() -> Device) {
        self.memory().device.get_or_insert_with(|| Arc::new(new()));
    }

    pub(super) fn device(&self) -> Result<Arc<Device>> {
        self.memory().device.clone().ok_or(ClientError::Closed)
    }

    /// Returns the value with this name, or empty bytes if there is none.
    pub(super) fn get(&self, name: &str) -> Bytes {
        self.memory().values.get(name).cloned().unwrap_or_default()
    }

    pub(super) fn key(&self, group: GroupId, number: u64) -> Option<Key> {
        Key::try_from(&self.get(&key_name(group, number))[..]).ok()
    }

    pub(super) fn has_key_before(&self, group: GroupId, number: u64) -> bool {
        let start = name(group, "key/");
        let names = self.names(&start);
        names.iter().any(|name| {
            name[start.len()..]
                .parse()
                .is_ok_and(|known: u64| known < number)
        })
    }

    /// Loads a conversation's state. If that is damaged, it starts empty, and the device rejoins
    /// the key tree.
    pub(super) fn conversation(&self, group: GroupId) -> Conversation {
        Conversation::load(&self.get(&name(group, STATE)))
            .unwrap_or_else(|_| Conversation::new(*group.as_bytes()))
    }

    fn names(&self, start: &str) -> Vec<String> {
        let memory = self.memory();
        let names = memory
            .values
            .range(start.to_owned()..)
            .map(|(name, _)| name);
        names
            .take_while(|name| name.starts_with(start))
            .cloned()
            .collect()
    }

    /// The conversations of which keys are stored.
    pub(super) fn groups(&self) -> BTreeSet<GroupId> {
        let memory = self.memory();
        let names = memory.values.keys().filter(|name| !outlives_keys(name));
        names
            .filter_map(|name| name.split_once('/')?.0.parse().ok())
            .collect()
    }

    /// Adds to `writes` the deletion of a conversation's keys and state. What is known about its
    /// readers stays.
    pub(super) fn forget(&self, group: GroupId, writes: &mut Writes) {
        let names = self
            .names(&name(group, ""))
            .into_iter()
            .filter(|name| !outlives_keys(name));
        writes.0.extend(names.map(|name| (name, None)));
    }

    /// Stores the device and the other values that `work` has changed, in one write. After an error,
    /// nothing has changed.
    pub(super) async fn change<T>(
        &self,
        work: impl FnOnce(&mut Device, &mut Writes) -> Result<T>,
    ) -> Result<T> {
        let _writing = self.writing.lock().await;
        let (mut device, mut writes) = (Device::clone(&*self.device()?), Writes::default());
        let result = work(&mut device, &mut writes)?;
        writes.set(DEVICE.to_owned(), device.save());
        let mut writes = Vec::from_iter(writes.0);
        writes.retain(|(name, value)| self.memory().values.get(name) != value.as_ref());
        if !writes.is_empty() {
            self.store.write(writes.clone()).await?;
            self.remember(device, writes);
        }
        Ok(result)
    }

    fn remember(&self, device: Device, writes: Vec<(String, Option<Bytes>)>) {
        // Do not announce changes of `STATE` and `CHECKED`: merely checking a conversation can
        // write them, which would wake the checker again.
        let is_news = writes
            .iter()
            .any(|(name, _)| !name.ends_with(STATE) && !name.ends_with(CHECKED));
        let mut memory = self.memory();
        memory.device = Some(Arc::new(device));
        for (name, value) in writes {
            match value {
                Some(value) => memory.values.insert(name, value),
                None => memory.values.remove(&name),
            };
        }
        drop(memory);
        if is_news {
            self.announce();
        }
    }

    /// Notifies the subscribers of `changes` that keys may have changed.
    pub(super) fn announce(&self) {
        self.changes.send_replace(());
    }

    pub(super) fn changes(&self) -> watch::Receiver<()> {
        self.changes.subscribe()
    }
}
