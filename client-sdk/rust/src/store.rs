//! The local store has everything that must survive a restart of the application: the outbox, the
//! id of the device, and the read position of each group. With an [`Archive`], it also has what the
//! user has seen.

mod archive;
mod file;
mod keys;
mod memory;
pub(crate) mod owner;
mod record;
#[cfg(feature = "sqlite")]
mod sqlite;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_wire::proto::Send as SendRequest;
use folkmoot_wire::{ClientMsgId, DeviceId, GroupId, UserId};

use crate::core::outbox::LocalId;
use crate::core::timeline::Point;

pub use archive::Archive;
pub use file::FileStore;
pub use keys::KeyStore;
pub use memory::MemoryStore;
#[cfg(feature = "sqlite")]
pub use sqlite::SqliteStore;

/// The owner of a store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Identity {
    /// The id of the cluster.
    pub cluster: [u8; 16],
    /// The user.
    pub user: UserId,
}

/// A hash that identifies the user whom a token names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    /// A hash of the claims `iss` and `sub`, which is the same for all tokens of one user.
    Named([u8; 32]),
    /// A hash of a token without the claim `sub`. The user's next token may have another one.
    Opaque([u8; 32]),
}

/// The stored evidence by which an offline client tells whether its user owns the store.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Claim {
    /// The subject of the owner's token in the last session.
    pub subject: Option<Subject>,
    /// Whether the last user who was seen with this store was not its owner.
    pub is_contested: bool,
}

impl Claim {
    /// Encodes the claim for a store.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let (kind, hash): (u8, &[u8]) = match &self.subject {
            None => (0, &[]),
            Some(Subject::Named(hash)) => (1, hash),
            Some(Subject::Opaque(hash)) => (2, hash),
        };
        [&[u8::from(self.is_contested), kind], hash].concat()
    }

    /// Decodes the result of [`Claim::to_bytes`]. Returns `None` for any other bytes.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let subject = match bytes.get(1..)? {
            [0] => None,
            [1, hash @ ..] => Some(Subject::Named(hash.try_into().ok()?)),
            [2, hash @ ..] => Some(Subject::Opaque(hash.try_into().ok()?)),
            _ => return None,
        };
        Some(Self {
            subject,
            is_contested: bytes[0] != 0,
        })
    }
}

/// One change of the stored state.
#[derive(Debug, Clone, PartialEq)]
pub enum Record {
    /// The id of this device.
    Device(DeviceId),
    /// The owner of the store, known since the first session.
    Identity(Identity),
    /// How to recognize the owner without a connection.
    Claim(Claim),
    /// A message was queued.
    Queued {
        /// The number of the message.
        local: LocalId,
        /// The group.
        group: GroupId,
        /// The request, without an id. Store every field unchanged: a red packet, a reaction or a
        /// read mark uses a `kind` that the schema does not define.
        send: Box<SendRequest>,
    },
    /// A message got its id, just before it is sent for the first time.
    Assigned {
        /// The number of the message.
        local: LocalId,
        /// The id.
        id: ClientMsgId,
    },
    /// A message was committed.
    Settled {
        /// The number of the message.
        local: LocalId,
    },
    /// A message was refused permanently or cancelled. It must not be sent again, because it
    /// might succeed now.
    Refused {
        /// The number of the message.
        local: LocalId,
    },
    /// The group was read up to this position.
    Read {
        /// The group.
        group: GroupId,
        /// The last entry that was read.
        point: Point,
    },
}

impl Record {
    /// Whether this record must be on disk before the client continues. Losing a record for which
    /// this is false only causes a harmless repetition.
    #[must_use]
    pub fn needs_sync(&self) -> bool {
        !matches!(self, Self::Settled { .. } | Self::Read { .. })
    }
}

/// A message that is neither committed nor refused.
#[derive(Debug, Clone, PartialEq)]
pub struct SavedMessage {
    /// The group.
    pub group: GroupId,
    /// The id, if the message may have been sent.
    pub id: Option<ClientMsgId>,
    /// The request.
    pub send: SendRequest,
}

/// The complete stored state.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Saved {
    /// The id of this device.
    pub device: Option<DeviceId>,
    /// The owner of the store.
    pub identity: Option<Identity>,
    /// How to recognize the owner without a connection.
    pub claim: Claim,
    /// Messages that are neither committed nor refused.
    pub outbox: BTreeMap<LocalId, SavedMessage>,
    /// The read position of each group.
    pub read: BTreeMap<GroupId, Point>,
}

impl Saved {
    /// Applies a change.
    pub fn apply(&mut self, record: Record) {
        match record {
            Record::Device(device) => self.device = Some(device),
            Record::Identity(identity) => self.identity = Some(identity),
            Record::Claim(claim) => self.claim = claim,
            Record::Queued { local, group, send } => {
                let message = SavedMessage {
                    group,
                    id: None,
                    send: *send,
                };
                self.outbox.insert(local, message);
            }
            Record::Assigned { local, id } => {
                if let Some(message) = self.outbox.get_mut(&local) {
                    message.id = Some(id);
                }
            }
            Record::Settled { local } | Record::Refused { local } => {
                self.outbox.remove(&local);
            }
            Record::Read { group, point } => {
                self.read.insert(group, point);
            }
        }
    }

    /// The shortest list of records that results in this state.
    #[must_use]
    pub fn records(&self) -> Vec<Record> {
        let mut records = Vec::new();
        records.extend(self.device.map(Record::Device));
        records.extend(self.identity.map(Record::Identity));
        if self.claim != Claim::default() {
            records.push(Record::Claim(self.claim));
        }
        for (&local, message) in &self.outbox {
            records.push(Record::Queued {
                local,
                group: message.group,
                send: Box::new(message.send.clone()),
            });
            records.extend(message.id.map(|id| Record::Assigned { local, id }));
        }
        let read = self.read.iter();
        records.extend(read.map(|(&group, &point)| Record::Read { group, point }));
        records
    }
}

/// Why a local store cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// An operation on the file failed.
    #[error("local store {path}: cannot {what}: {reason}")]
    Io {
        /// The file.
        path: String,
        /// The operation.
        what: &'static str,
        /// The error of the system.
        reason: String,
    },
    /// Another client uses the file.
    #[error("local store {path}: another client is using it")]
    InUse {
        /// The file.
        path: String,
    },
    /// The file is not a local store, or it has a newer version.
    #[error("{path} is not a local store, or a newer version wrote it")]
    Foreign {
        /// The file.
        path: String,
    },
    /// The file is damaged in the middle, and not only truncated.
    #[error(
        "local store {path}: damaged at byte {at}. It may contain unsent messages: move the file away to start with an empty store"
    )]
    Damaged {
        /// The file.
        path: String,
        /// The position of the damage.
        at: u64,
    },
    /// An earlier write failed.
    #[error("local store {path}: an earlier write failed: create the client again")]
    Failed {
        /// The file.
        path: String,
    },
}

impl StoreError {
    /// The error for the operation `what` on the file `path`.
    pub(crate) fn io(path: &Path, what: &'static str, reason: impl ToString) -> Self {
        let (path, reason) = (path.display().to_string(), reason.to_string());
        Self::Io { path, what, reason }
    }
}

/// Keeps records across restarts.
#[async_trait]
pub trait LocalStore: Send {
    /// Reads the stored state. The client calls this once, before anything
    /// else.
    ///
    /// # Errors
    /// When the stored state cannot be used.
    async fn load(&mut self) -> Result<Saved, StoreError>;

    /// Appends records, in order. If the process crashes, either all of them
    /// are stored or none. If one of them [needs it](Record::needs_sync), all
    /// are on disk when this returns.
    ///
    /// # Errors
    /// When the write failed. The client then stops sending.
    async fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError>;

    /// The edges that were best in the last session, the best one first. Only
    /// clients that [name a cluster](crate::ClientBuilder::cluster) use them.
    /// By default, the store has none.
    async fn edges(&mut self) -> Vec<String> {
        Vec::new()
    }

    /// Remembers the best edges. By default, does nothing: the client then
    /// begins with the name of the cluster.
    async fn remember_edges(&mut self, _edges: &[String]) {}

    /// Releases the locks on files, because iOS terminates a suspended application that holds one.
    /// The store must keep working while paused. By default, does nothing.
    async fn pause(&mut self) {}

    /// Ends a pause. By default, does nothing.
    fn resume(&mut self) {}

    /// The cache of what the user has seen. By default, the store has none, and the client reads
    /// everything from the edge.
    fn archive(&self) -> Option<Arc<dyn Archive>> {
        None
    }

    /// The place for the keys of encrypted conversations. By default, the store has none, and the
    /// client cannot have such conversations.
    fn keys(&self) -> Option<Arc<dyn KeyStore>> {
        None
    }
}
