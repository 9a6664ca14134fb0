//! The errors of a store.

use std::path::{Path, PathBuf};

use folkmoot_wire::{Code, Fault, GroupId};

/// Why a store could not do what was requested. The message says what the operator can do about
/// the store. The caller adds the next step, such as restarting the node.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// The store was closed.
    #[error("the store is closed")]
    Closed,
    /// An earlier write or sync failed; the store neither reads nor writes any more.
    #[error("the store stopped after a failure ({cause}): repair the disk or free space on it")]
    Failed {
        /// The first failure.
        cause: String,
    },
    /// The disk is full.
    #[error("no space left on the disk of the store ({detail}): free some space")]
    NoSpace {
        /// The message of the system.
        detail: String,
    },
    /// The system failed to read or write.
    #[error("could not {action}: {detail}")]
    Io {
        /// What was attempted.
        action: String,
        /// The message of the system.
        detail: String,
    },
    /// The data of the store is corrupt.
    #[error(
        "the store is damaged ({detail}): with the node stopped, `folkmoot node verify --data DIR` lists the damaged parts, and `folkmoot node repair --data DIR` removes them, so that the next start fetches them from the other nodes"
    )]
    Corrupt {
        /// What is wrong.
        detail: String,
    },
    /// A write to a store that was opened read-only.
    #[error("the store was opened read-only")]
    ReadOnly,
    /// The queue of a committer that cannot wait was full.
    #[error("more than {limit} batches are waiting to be committed: retry")]
    Busy {
        /// The limit of the queue.
        limit: usize,
    },
    /// Bytes that are not a key of their table.
    #[error("not a key of table {table}: {detail}")]
    Key {
        /// The table's name.
        table: &'static str,
        /// What is wrong.
        detail: String,
    },
    /// Bytes that are not a stored value.
    #[error("a stored {what} cannot be read: {detail}")]
    Value {
        /// Kind of value.
        what: &'static str,
        /// What is wrong.
        detail: String,
    },
    /// A value of a version that this build does not support.
    #[error(
        "a stored {what} has version {found}, but this build reads versions up to {supported}: start a newer version of Folkmoot on this data folder"
    )]
    ValueVersion {
        /// Kind of value.
        what: &'static str,
        /// Its version byte.
        found: u8,
        /// The highest version that this build reads.
        supported: u8,
    },
    /// An entry of a group's log cannot be read.
    #[error("entry {seq} of group {group}: {source}")]
    Entry {
        /// The group.
        group: GroupId,
        /// The entry's seq.
        seq: u64,
        /// What is wrong.
        #[source]
        source: Box<StoreError>,
    },
    /// A head or a row of a group cannot be read.
    #[error("{what} of group {group}: {source}")]
    OfGroup {
        /// The group.
        group: GroupId,
        /// Which head or row.
        what: String,
        /// What is wrong.
        #[source]
        source: Box<StoreError>,
    },
    /// Another process has the folder open.
    #[error("{} is in use by another process: stop the node that runs on it first", path.display())]
    Locked {
        /// The store's folder.
        path: PathBuf,
    },
    /// The folder contains other data.
    #[error(
        "{} is not a folkmoot store (it contains {found:?}): give the node an empty folder, or the data folder that it used before",
        path.display()
    )]
    Foreign {
        /// The folder.
        path: PathBuf,
        /// One of the files in it.
        found: String,
    },
    /// The folder contains no store, but should be read.
    #[error("{} contains no folkmoot store: check the path", path.display())]
    Missing {
        /// The folder.
        path: PathBuf,
    },
    /// A newer build has written the folder.
    #[error(
        "{} has store format {found}, but this build reads formats up to {supported}: start the version of Folkmoot that wrote it, or a newer one",
        path.display()
    )]
    NewerFormat {
        /// The folder.
        path: PathBuf,
        /// The format according to the folder.
        found: String,
        /// The highest format that this build reads.
        supported: u32,
    },
}

impl StoreError {
    /// An I/O error of the system.
    pub(crate) fn io(action: impl Into<String>, error: &std::io::Error) -> Self {
        if error.kind() == std::io::ErrorKind::StorageFull {
            return Self::NoSpace {
                detail: error.to_string(),
            };
        }
        Self::Io {
            action: action.into(),
            detail: error.to_string(),
        }
    }

    /// Adds to the error that it concerns entry `seq` of `group`.
    pub(crate) fn of_entry(self, group: &GroupId, seq: u64) -> Self {
        Self::Entry {
            group: *group,
            seq,
            source: Box::new(self),
        }
    }

    /// Adds to the error that it concerns `what` of `group`.
    pub(crate) fn of_group(self, group: &GroupId, what: impl Into<String>) -> Self {
        Self::OfGroup {
            group: *group,
            what: what.into(),
            source: Box::new(self),
        }
    }
}

/// The error for an `action`, such as "read", that failed on a file or folder.
pub(crate) fn failed(action: &str, path: &Path, error: &std::io::Error) -> StoreError {
    StoreError::io(format!("{action} {}", path.display()), error)
}

impl From<&StoreError> for Fault {
    /// The error for other nodes. Paths and causes stay in the log of this node.
    fn from(error: &StoreError) -> Self {
        match error {
            StoreError::Busy { .. } => Code::Busy.into(),
            StoreError::Closed => Code::Draining.into(),
            _ => Code::StorageFailed.into(),
        }
    }
}
