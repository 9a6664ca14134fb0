//! Requests and answers about backups and the archive.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The place and the keys of a backup.
// Not `Debug`, because of the secret.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct NewBackup {
    /// An absolute path, or `s3://BUCKET/PREFIX`.
    pub url: String,
    /// The access key of a bucket, with `secret`.
    #[serde(default)]
    pub key_id: String,
    #[serde(default)]
    pub secret: String,
    /// Of the recovery key. By default the one that the cluster has.
    pub public_key: Option<String>,
    /// Given if `public_key` was made only for the case that the place is a new one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub if_known: Option<IfBackupKnown>,
}

/// What to do if the place has the cluster's backup, under whichever URL.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum IfBackupKnown {
    KeepKey,
    Refuse,
}

/// The place to which the backup goes from now on.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupPlace {
    pub url: String,
    /// The bucket only hides deleted objects.
    pub keeps_versions: bool,
    /// The place already had the cluster's backup.
    pub known: bool,
    pub in_data_folder: bool,
}

/// A backup that is turned off.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct StoppedBackup {
    pub url: String,
    pub on: bool,
}

/// Where the backup goes, and how far the nodes are.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupStatus {
    #[schema(required)]
    pub url: Option<String>,
    pub on: bool,
    /// The cluster is restored, and not live yet.
    pub paused: bool,
    pub now_ms: u64,
    /// All shards are saved up to this time. Null: some are not saved.
    #[schema(required)]
    pub saved_ms: Option<u64>,
    /// The newest states serve restores from this time on.
    pub from_ms: u64,
    /// The last successful check.
    #[schema(required)]
    pub checked_ms: Option<u64>,
    /// A node has not finished the round that was asked for.
    pub busy: bool,
    pub unsaved_shards: Vec<u32>,
    pub silent_nodes: Vec<u32>,
    pub errors: Vec<String>,
}

/// What a round of the backup saves.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupRound {
    /// Also the whole state.
    #[serde(default)]
    pub state: bool,
}

/// What a backup can restore.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupPeriods {
    /// Pairs of the first and the last time, in milliseconds since 1970.
    #[schema(value_type = Vec<Vec<u64>>)]
    pub periods: Vec<(u64, u64)>,
    /// The size without uploaded files.
    pub bytes: u64,
    /// What is not usable.
    pub problems: Vec<String>,
}

/// What a successful check of the backup has read.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupCheck {
    pub objects: usize,
    pub bytes: u64,
}

/// A successful check with the recovery key, for the audit log.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct RecoveryKeyCheck {
    /// It has also restored the backup.
    pub deep: Option<bool>,
}

/// The cluster has noted a check of the backup.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NotedBackupCheck {
    pub checked: bool,
}

/// How a restored cluster goes live.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct GoLiveRequest {
    /// Replaces the original cluster, even if it still runs.
    #[serde(default)]
    pub accept_loss: bool,
}

/// A restored cluster that has gone live.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct LiveCluster {
    pub live: bool,
    /// The URL of its backup.
    #[schema(required)]
    pub backup: Option<String>,
    /// `restore --at` with this time gives the last state of the original.
    #[schema(required)]
    pub original_until: Option<String>,
}

/// The result of a check of the archive that has left no loss open.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct ArchiveCheck {
    pub objects: u64,
    pub given_up_objects: u64,
    pub given_up_entries: u64,
}

/// How to delete the former objects of the archive.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ArchivePurge {
    /// Deletes them, although restores to earlier times may need them.
    #[serde(default)]
    pub accept_loss: bool,
}

/// Numbers of former objects of the archive. All but the deleted ones stay.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PurgedObjects {
    pub deleted: u64,
    /// Written within the last day, so their rows may still come.
    pub young: u64,
    /// Another cluster may need them.
    pub claimed: u64,
    /// Their groups have lost these messages.
    pub lost: u64,
    /// The homes of their groups do not answer.
    pub unanswered: u64,
}
