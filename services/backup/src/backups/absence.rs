//! A cluster whose nodes were all down a while may have been restored elsewhere. Only the backup can
//! tell, so its nodes then get no lease until they have read it. Each node keeps in its data folder
//! when its cluster last served.

use std::sync::Weak;
use std::time::Duration;

use folkmoot_cluster::questions;
use folkmoot_data_folder::Folder;
use folkmoot_wire::{Code, Fault};
use serde::{Deserialize, Serialize};
use tokio::task::spawn_blocking;
use tokio::time::sleep_until;

use super::Backups;
use crate::calendar::format_rfc3339;

/// The topic that asks a node when its cluster last served.
pub(super) const SERVED: &str = "backup_served";
/// The file in the data folder that says when the cluster last served.
pub const FILE: &str = "served.json";

/// A shorter absence is a restart or a reboot, which must not depend on the backup.
const ABSENCE_MS: u64 = 10 * 60_000;
/// How far the file may be behind.
const SAVE_EVERY_MS: u64 = 60_000;
const CHECK_EVERY: Duration = Duration::from_secs(2);

/// What decides whether a node may serve without an answer from the backup.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Served {
    /// When the cluster last served, or the backup had no newer claim. `None`: never with this backup,
    /// or the node ran an older release.
    last_ms: Option<u64>,
    /// The machine's uptime then, if this process saw it. A step of the clock does not change it.
    #[serde(skip)]
    last_uptime: Option<Duration>,
    /// The last answer of the backup named a restored cluster.
    is_replaced: bool,
}

impl Served {
    pub(super) fn read(folder: &Folder) -> Self {
        let json = std::fs::read(folder.path().join(FILE)).unwrap_or_default();
        serde_json::from_slice(&json).unwrap_or_default()
    }

    fn write(self, folder: &Folder) -> anyhow::Result<()> {
        folder.write(FILE, &serde_json::to_vec(&self)?)
    }

    /// Whether the node may have a lease that begins at `since_ms`. Notes it if so, also on a node
    /// without a majority: a cut-off region loses the bucket too, and must go on serving.
    pub(super) fn renew(&mut self, since_ms: u64, uptime: Duration) -> bool {
        let absent_ms = match self.last_uptime {
            Some(last) => uptime.saturating_sub(last).as_millis() as u64,
            None => since_ms.saturating_sub(self.last_ms.unwrap_or(since_ms)),
        };
        if self.is_replaced || absent_ms > ABSENCE_MS {
            return false;
        }
        (self.last_ms, self.last_uptime) = (Some(since_ms), Some(uptime));
        true
    }

    /// Notes that the backup had no newer claim at `at_ms`.
    pub(super) fn confirm(&mut self, at_ms: u64, uptime: Duration) {
        self.is_replaced = false;
        self.last_uptime = self.last_uptime.max(Some(uptime));
        self.last_ms = self.last_ms.max(Some(at_ms));
    }

    pub(super) fn replace(&mut self) {
        self.is_replaced = true;
    }

    /// Takes what the other nodes [report](Self::for_others): one node's absence is not the cluster's.
    fn adopt(&mut self, others_ms: Option<u64>) {
        if !self.is_replaced && others_ms > self.last_ms {
            (self.last_ms, self.last_uptime) = (others_ms, None);
        }
    }

    fn for_others(self) -> Option<u64> {
        self.last_ms.filter(|_| !self.is_replaced)
    }

    /// Tells the operator if the cluster has served after the claim of a restored one.
    pub(super) fn warning(self, claimed_ms: u64) -> Option<String> {
        let last_ms = self.last_ms.filter(|last_ms| *last_ms > claimed_ms)?;
        Some(format!(
            "this cluster took messages after it was replaced, until about {}. No other cluster has them: save their groups with `folkmoot group export`",
            format_rfc3339(last_ms)
        ))
    }

    fn is_worth_saving(self, saved: Self) -> bool {
        match self.last_ms.zip(saved.last_ms) {
            Some((now_ms, saved_ms)) if self.is_replaced == saved.is_replaced => {
                now_ms.abs_diff(saved_ms) >= SAVE_EVERY_MS
            }
            _ => self != saved,
        }
    }
}

impl Backups {
    /// Keeps the file up to date, and asks the other nodes while this one has no lease. Runs until it
    /// is dropped.
    pub(super) async fn track_absence(&self) {
        let (cluster, mut saved) = (&self.node.cluster, Served::read(&self.folder));
        loop {
            if self.node.serving.awaits_backup() {
                let answers = questions::ask_all::<Option<u64>>(cluster, SERVED, &()).await;
                let others_ms = answers.into_values().filter_map(Result::ok).max();
                self.served.lock().adopt(others_ms.flatten());
            }
            let served = *self.served.lock();
            if served.is_worth_saving(saved) {
                let folder = self.folder.clone();
                // A disk that fails has its own finding, and an old time only makes the node careful.
                if let Ok(Ok(())) = spawn_blocking(move || served.write(&folder)).await {
                    saved = served;
                }
            }
            sleep_until(cluster.view.next_beat(CHECK_EVERY)).await;
        }
    }
}

pub(super) async fn answer(backups: Weak<Backups>) -> Result<Option<u64>, Fault> {
    let backups = backups.upgrade().ok_or(Code::Unavailable)?;
    let served = *backups.served.lock();
    Ok(served.for_others())
}

#[cfg(test)]
mod tests {
    use super::*;

    const LATE_MS: u64 = 1_000 + ABSENCE_MS + 1;

    /// Renews the lease of a node whose clock is steady.
    fn renew(served: &mut Served, at_ms: u64) -> bool {
        served.renew(at_ms, Duration::from_millis(at_ms))
    }

    fn served_at(at_ms: u64) -> Served {
        let mut served = Served::default();
        assert!(renew(&mut served, at_ms), "a node without a file serves");
        served
    }

    #[test]
    fn an_outage_of_the_backup_stops_no_cluster_that_runs_or_restarts() {
        let mut served = served_at(1_000);
        assert!((1..=100).all(|restarts| renew(&mut served, 1_000 + restarts * ABSENCE_MS)));
    }

    #[test]
    fn after_an_absence_a_node_needs_the_backup_or_a_node_that_has_served() {
        let (mut first, mut second) = (served_at(1_000), served_at(1_000));
        first.adopt(second.for_others());
        assert!(!renew(&mut first, LATE_MS) && !renew(&mut second, LATE_MS));
        first.confirm(LATE_MS, Duration::from_millis(LATE_MS));
        second.adopt(first.for_others());
        assert!(renew(&mut first, LATE_MS) && renew(&mut second, LATE_MS));
    }

    #[test]
    fn a_step_of_the_clock_is_no_absence_unless_the_node_has_restarted() {
        let (mut running, uptime) = (served_at(1_000), Duration::from_secs(6));
        let json = serde_json::to_vec(&running).unwrap();
        let mut restarted: Served = serde_json::from_slice(&json).unwrap();
        assert!(running.renew(LATE_MS, uptime));
        assert!(!restarted.renew(LATE_MS, uptime));
    }

    #[test]
    fn a_restart_does_not_forget_the_replacement_or_the_messages_after_it() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = Folder::new(temporary.path().to_owned());
        let saved = served_at(9_000);
        let mut served = saved;
        served.replace();
        assert!(served.is_worth_saving(saved));
        served.write(&folder).unwrap();

        let mut served = Served::read(&folder);
        served.adopt(Some(20_000));
        assert!(!renew(&mut served, 20_000));
        assert_eq!(served.for_others(), None);
        assert!(served.warning(8_000).unwrap().contains("group export"));
        assert_eq!(served.warning(10_000), None);
        // The operator has begun a backup at an empty place.
        served.confirm(30_000, Duration::from_millis(30_000));
        assert!(renew(&mut served, 30_000));
    }

    #[test]
    fn the_file_is_written_once_a_minute_and_never_without_a_backup() {
        let (none, saved) = (Served::default(), served_at(0));
        assert!(!none.is_worth_saving(none));
        assert!(saved.is_worth_saving(none) && none.is_worth_saving(saved));
        assert!(!served_at(SAVE_EVERY_MS - 1).is_worth_saving(saved));
        assert!(served_at(SAVE_EVERY_MS).is_worth_saving(saved));
    }
}
