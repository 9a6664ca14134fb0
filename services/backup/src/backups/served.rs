//! What a node remembers over a restart: whether a restored cluster has replaced its own, and when it
//! last served clients.

use std::time::Duration;

use folkmoot_data_folder::Folder;
use serde::{Deserialize, Serialize};
use tokio::task::spawn_blocking;
use tokio::time::sleep_until;

use super::Backups;
use crate::calendar::format_rfc3339;

/// The file in the data folder that stores `Served`.
pub const FILE: &str = "served.json";

/// Maximum time by which the file's `last_ms` may lag behind.
const SAVE_EVERY_MS: u64 = 60_000;
const CHECK_EVERY: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Served {
    /// When the last lease began. `None`: the node has not served with this backup.
    last_ms: Option<u64>,
    /// Whether the last check of the backup found the claim of a restored cluster.
    pub is_replaced: bool,
}

impl Served {
    pub(super) fn read(folder: &Folder) -> Self {
        let json = std::fs::read(folder.path().join(FILE)).unwrap_or_default();
        serde_json::from_slice(&json).unwrap_or_default()
    }

    fn write(self, folder: &Folder) -> anyhow::Result<()> {
        folder.write(FILE, &serde_json::to_vec(&self)?)
    }

    /// Records a lease for serving clients that begins at `since_ms`, and returns true. If a
    /// restored cluster has replaced this one, records nothing and returns false.
    pub(super) fn renew(&mut self, since_ms: u64) -> bool {
        if !self.is_replaced {
            self.last_ms = Some(since_ms);
        }
        !self.is_replaced
    }

    /// Returns a warning for the operator if this cluster served clients after a restored one
    /// claimed the backup at `claimed_ms`.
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
    /// Keeps the file up to date. Runs until it is dropped.
    pub(super) async fn save_served(&self) {
        let mut saved = Served::read(&self.folder);
        loop {
            let served = *self.served.lock();
            if served.is_worth_saving(saved) {
                let folder = self.folder.clone();
                // Ignore errors: a failing disk has its own finding.
                if let Ok(Ok(())) = spawn_blocking(move || served.write(&folder)).await {
                    saved = served;
                }
            }
            sleep_until(self.node.cluster.view.next_beat(CHECK_EVERY)).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::calendar::DAY_MS;

    fn served_at(at_ms: u64) -> Served {
        let mut served = Served::default();
        assert!(served.renew(at_ms), "a node without a file serves");
        served
    }

    #[test]
    fn a_node_serves_without_the_backup_however_long_it_was_down() {
        assert!(served_at(1_000).renew(365 * DAY_MS));
    }

    #[test]
    fn a_restart_does_not_forget_the_replacement_or_the_messages_after_it() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = Folder::new(temporary.path().to_owned());
        let saved = served_at(9_000);
        let mut served = saved;
        served.is_replaced = true;
        assert!(served.is_worth_saving(saved));
        served.write(&folder).unwrap();

        let mut served = Served::read(&folder);
        assert!(!served.renew(20_000));
        assert!(served.warning(8_000).unwrap().contains("group export"));
        assert_eq!(served.warning(10_000), None);
        // The operator has begun a backup at an empty place.
        served.is_replaced = false;
        assert!(served.renew(30_000));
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
