//! Changes a setting of the cluster, without undoing what somebody else changes at the same time.

use std::time::Duration;

use folkmoot_ports::PlacementPort;
use folkmoot_wire::proto::{Creator, MetaState, ReplaceSetting, Setting, meta_command::Op};
use folkmoot_wire::{Code, Fault};
use tokio::time::timeout;

use super::state::Admin;
use crate::access;

/// Maximum number of retries after a conflict with a concurrent change, and how long each retry
/// waits for that change to reach this node.
const RETRIES: (u32, Duration) = (10, Duration::from_secs(1));

/// Stores the setting that `edit` derives from the cluster's state, and returns its other result.
/// If `check_by` is given, it becomes the creator of the moderation check in the same command.
pub(super) async fn replace<T>(
    admin: &Admin,
    check_by: Option<&Creator>,
    edit: impl Fn(&MetaState) -> Result<(Setting, T), Fault>,
) -> Result<T, Fault> {
    let cluster = &admin.running.node.cluster;
    let mut retries = 0..RETRIES.0;
    loop {
        let placement = cluster.view.placement();
        let (setting, edited) = edit(placement.state())?;
        let read_version = placement.state().version;
        let replace = Op::ReplaceSetting(ReplaceSetting {
            setting: Some(setting),
            read_version,
            check_by: check_by.cloned(),
            backup_by: None,
        });
        match access::change(&admin.running, replace).await {
            Err(fault) if fault.code == Code::Conflict && retries.next().is_some() => {
                let arrived = cluster.cluster_port.placement_newer_than(read_version);
                let _ = timeout(RETRIES.1, arrived).await;
            }
            changed => return changed.map(|()| edited),
        }
    }
}
