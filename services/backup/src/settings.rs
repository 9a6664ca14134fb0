//! Where the cluster keeps its backup. All nodes read this from the meta state.

use folkmoot_cluster::{Cluster, questions};
use folkmoot_ports::PlacementPort;
use folkmoot_ports::restored::setting;
use folkmoot_wire::proto::{
    Creator, MetaState, ReplaceSetting, SetSetting, Setting, meta_command::Op,
};
use folkmoot_wire::{Code, Fault};
use serde::{Deserialize, Serialize};

use crate::keys::PublicKey;
use crate::location::Location;
use crate::names::Series;
use crate::repository::Repository;

pub use folkmoot_replication::meta::LIVE_SINCE;

/// The setting with [`Settings`] as JSON.
pub(crate) const BACKUP: &str = "backup";
/// The setting with the time of the last successful check, in milliseconds since 1970.
pub const CHECKED: &str = "backup_checked";
/// Maximum number of retries of a change that conflicts with a concurrent change of the cluster.
const RETRIES: usize = 10;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    pub location: Location,
    pub public_key: String,
    /// The series to which new backups are written. `None` if an operator has turned backups off.
    pub series: Option<Series>,
}

impl Settings {
    pub fn of(state: &MetaState) -> Option<Self> {
        serde_json::from_str(setting(state, BACKUP)).ok()
    }

    pub async fn open(&self) -> anyhow::Result<Repository> {
        Repository::open(&self.location, PublicKey::parse(&self.public_key)?).await
    }

    /// Gives these settings to all nodes.
    pub async fn store(&self, cluster: &Cluster) -> Result<(), Fault> {
        let json = serde_json::to_string(self).map_err(|_| Code::Internal)?;
        set(cluster, BACKUP, json).await
    }

    /// Like [`Self::store`], but also records the creator of the backup in the same command.
    pub async fn store_as(&self, cluster: &Cluster, creator: &Creator) -> Result<(), Fault> {
        let value = serde_json::to_string(self).map_err(|_| Code::Internal)?;
        let key = BACKUP.to_owned();
        let (setting, mut retries) = (Setting { key, value }, 0..RETRIES);
        loop {
            let read_version = cluster.view.placement().state().version;
            let replace = Op::ReplaceSetting(ReplaceSetting {
                setting: Some(setting.clone()),
                read_version,
                check_by: None,
                backup_by: Some(creator.clone()),
            });
            match change(cluster, replace).await {
                Err(fault) if fault.code == Code::Conflict && retries.next().is_some() => {
                    wait_for_replica(cluster, read_version + 1).await;
                }
                changed => return changed,
            }
        }
    }

    /// Returns these settings with a series that begins now, so all shards save their states again.
    pub fn with_new_series(self, cluster: &Cluster) -> Self {
        let series = Some(Series {
            began_ms: cluster.wall_ms(),
            first_new_shard: cluster.view.placement().state().next_shard,
        });
        Self { series, ..self }
    }
}

/// Changes a setting of the cluster, and waits until this node has it.
pub async fn set(cluster: &Cluster, key: &str, value: String) -> Result<(), Fault> {
    let key = key.to_owned();
    let setting = Some(Setting { key, value });
    change(cluster, Op::SetSetting(SetSetting { setting })).await
}

async fn change(cluster: &Cluster, op: Op) -> Result<(), Fault> {
    let outcome = cluster.cluster_port.change_cluster(op).await?;
    // The change is committed, even if the wait for this node's replica times out.
    wait_for_replica(cluster, outcome.version).await;
    Ok(())
}

/// Waits until this node's replica of the meta state has `version`, or until a timeout.
async fn wait_for_replica(cluster: &Cluster, version: u64) {
    let arrived = cluster.view.wait_for_version(version);
    let _ = tokio::time::timeout(questions::WAIT, arrived).await;
}
