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
    /// The public half of the recovery key, the key pair that encrypts the backup. Default: the
    /// cluster's current public key.
    pub public_key: Option<String>,
    /// What to do if the destination already has this cluster's backup. Set this field if
    /// `public_key` should apply only when the destination has no such backup.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub if_known: Option<IfBackupKnown>,
    /// The jurisdiction in which the destination is located. Required if the cluster has a
    /// jurisdiction.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jurisdiction: Option<String>,
}

/// What to do if the destination already contains a backup of this cluster, even one made under
/// another URL: keep that backup's key, or refuse the request.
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
    /// All shards are saved up to this time. Null: some shards are not saved yet.
    #[schema(required)]
    pub saved_ms: Option<u64>,
    /// The earliest time to which the cluster can be restored from the newest snapshots.
    pub from_ms: u64,
    /// The time of the last successful check.
    #[schema(required)]
    pub checked_ms: Option<u64>,
    /// Whether a node is still working on the backup that `POST /backup/now` requested.
    pub busy: bool,
    pub unsaved_shards: Vec<u32>,
    pub silent_nodes: Vec<u32>,
    pub errors: Vec<String>,
}

/// Options for an immediate backup.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupRound {
    /// Also saves a full snapshot, in addition to the new data.
    #[serde(default)]
    pub state: bool,
}

/// The time ranges to which a backup can restore the cluster.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BackupPeriods {
    /// The start and end of each restorable period, in milliseconds since 1970.
    #[schema(value_type = Vec<Vec<u64>>)]
    pub periods: Vec<(u64, u64)>,
    /// The size of the backup in bytes, excluding uploaded files.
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
    /// Whether the check included a trial restore of the backup.
    pub deep: Option<bool>,
}

/// Confirms that the cluster has recorded a check of the backup.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NotedBackupCheck {
    pub checked: bool,
}

/// Options for going live, the step in which a restored cluster replaces the original cluster.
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
    /// The time to pass to `restore --at` to restore the last state of the original cluster.
    #[schema(required)]
    pub original_until: Option<String>,
}

/// The result of an archive check that found no missing or damaged objects, except those whose loss
/// has been accepted.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct ArchiveCheck {
    pub objects: u64,
    pub given_up_objects: u64,
    pub given_up_entries: u64,
}

/// Options for deleting the archive's obsolete objects.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ArchivePurge {
    /// Deletes the obsolete objects, although a restore to an earlier time may need them.
    #[serde(default)]
    pub accept_loss: bool,
}

/// The numbers of obsolete archive objects that were deleted, and that were kept for each reason.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PurgedObjects {
    pub deleted: u64,
    /// The number of objects kept because they are less than a day old, so a group may still store
    /// a reference to them.
    pub young: u64,
    /// The number of objects kept because another cluster that shares the bucket may need them.
    pub claimed: u64,
    /// The number of objects kept because they contain messages that their group has lost, for
    /// example in a restore.
    pub lost: u64,
    /// The number of objects kept because their group's home region does not answer.
    pub unanswered: u64,
}
