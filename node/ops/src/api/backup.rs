//! Requests and answers about backups and the archive.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The destination and the keys of a new backup.
// Not `Debug`, because of the secret.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct NewBackup {
    /// An absolute path, or `s3://BUCKET/PREFIX`.
    pub url: String,
    /// The id of the bucket's access key. Set `secret` too.
    #[serde(default)]
    pub key_id: String,
    #[serde(default)]
    pub secret: String,
    /// The public part of the recovery key. Default: the one that the cluster already has.
    pub public_key: Option<String>,
    /// What to do if the destination already has this cluster's backup. Set it if `public_key` is
    /// meant only for a new destination.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub if_known: Option<IfBackupKnown>,
    /// States in which jurisdiction the destination lies. Required if the cluster has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jurisdiction: Option<String>,
}

/// What to do if the destination already has this cluster's backup, even under another URL.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum IfBackupKnown {
    KeepKey,
    Refuse,
}

/// The destination of the backup from now on.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupPlace {
    pub url: String,
    /// Whether the bucket has versioning on, so that deleted objects remain in it as old versions.
    pub keeps_versions: bool,
    /// The destination already had this cluster's backup.
    pub known: bool,
    pub in_data_folder: bool,
}

/// A backup that is turned off.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct StoppedBackup {
    pub url: String,
    pub on: bool,
}

/// The destination of the backup, and the progress of the nodes.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupStatus {
    #[schema(required)]
    pub url: Option<String>,
    pub on: bool,
    /// Backups are paused, because this restored cluster has not gone live yet.
    pub paused: bool,
    pub now_ms: u64,
    /// All shards are saved up to this time. Null: some are not saved.
    #[schema(required)]
    pub saved_ms: Option<u64>,
    /// The earliest time that can be restored from the newest saved states.
    pub from_ms: u64,
    /// The time of the last successful check.
    #[schema(required)]
    pub checked_ms: Option<u64>,
    /// A node has not finished the requested backup round.
    pub busy: bool,
    pub unsaved_shards: Vec<u32>,
    pub silent_nodes: Vec<u32>,
    pub errors: Vec<String>,
}

/// What a round of the backup saves.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupRound {
    /// Also saves the whole state, not only what is new.
    #[serde(default)]
    pub state: bool,
}

/// What a backup can restore.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupPeriods {
    /// The start and end of each restorable period, in milliseconds since 1970.
    #[schema(value_type = Vec<Vec<u64>>)]
    pub periods: Vec<(u64, u64)>,
    /// The size without uploaded files.
    pub bytes: u64,
    /// Descriptions of the parts of the backup that are not usable.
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
    /// The check has also restored the backup.
    pub deep: Option<bool>,
}

/// Confirms that the cluster has recorded a check of the backup.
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

/// The result of an archive check after which no loss remains unresolved.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct ArchiveCheck {
    pub objects: u64,
    pub given_up_objects: u64,
    pub given_up_entries: u64,
}

/// Options for deleting the archive's obsolete objects.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ArchivePurge {
    /// Deletes them, although restores to earlier times may need them.
    #[serde(default)]
    pub accept_loss: bool,
}

/// The numbers of obsolete archive objects that were deleted, and that were kept for each reason.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PurgedObjects {
    pub deleted: u64,
    /// Kept because they were written within the last day, so the rows that refer to them may still
    /// arrive.
    pub young: u64,
    /// Kept because another cluster may need them.
    pub claimed: u64,
    /// Kept because their groups have lost these messages.
    pub lost: u64,
    /// Kept because the homes of their groups do not answer.
    pub unanswered: u64,
}
