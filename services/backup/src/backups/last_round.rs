//! The final backup round before a node stops. Without it, a planned move would lose the last
//! minute.

use std::collections::BTreeMap;
use std::sync::Weak;
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_cluster::questions;
use folkmoot_wire::{Code, Fault};
use futures_util::future::join_all;
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::{Backups, Progress, Task};
use crate::catalog::CLOCKS_DIFFER_MS;

/// The topic that asks a node to save what is new. It answers when its logs are saved.
pub(super) const SAVE_LOGS: &str = "backup_save_logs";

/// Timeout of the final round. It is chosen so that a stop, including the drain and both
/// hand-overs, takes at most 45 s more than `leave_seconds`.
pub(super) const WAIT: Duration = Duration::from_secs(8);
/// The pause before the second attempt: a successor may not lead yet.
const NEW_LEADER: Duration = Duration::from_millis(500);
const POLL: Duration = Duration::from_millis(20);

impl Backups {
    /// Disconnects the clients, and then backs up all that they have written. Call this after the
    /// node has handed over its leaderships, while it still votes. A failure is only logged,
    /// because the node must stop.
    pub async fn save_before_stop(&self) {
        if self.active_settings().is_none() {
            return;
        }
        self.node.serving.drain().await;
        let (logs, files) = tokio::join!(self.save_all_logs(), self.save_own_files());
        match logs.and(files) {
            Ok(()) => tracing::info!("the backup has all that was written before this stop"),
            Err(error) => tracing::warn!(
                why = format!("{error:#}"),
                "the backup may lack the last changes. Keep the data folder until `folkmoot backup now` has succeeded in the running cluster"
            ),
        }
    }

    async fn save_all_logs(&self) -> anyhow::Result<()> {
        let deadline = Instant::now() + WAIT;
        let saved = self.ask_leaders(deadline).await;
        if saved.is_ok() || Instant::now() + 2 * NEW_LEADER > deadline {
            return saved;
        }
        sleep(NEW_LEADER).await;
        self.ask_leaders(deadline).await
    }

    /// Asks all nodes to save their logs, because this node may be the voter without which their
    /// shards lose their majority.
    async fn ask_leaders(&self, deadline: Instant) -> anyhow::Result<()> {
        let (cluster, began_ms) = (&self.node.cluster, self.now_ms());
        let placement = cluster.view.placement();
        let mut calls = Vec::new();
        for (node, _) in placement.nodes() {
            let call = questions::ask::<Progress>(cluster, node, SAVE_LOGS, &(), WAIT);
            calls.push(timeout_at(deadline, call));
        }
        let answers = join_all(calls).await.into_iter().flatten().flatten();
        let shards = placement.all_shards().map(|shard| shard.id.0);
        require_saved(shards, answers, began_ms)
    }

    async fn save_own_files(&self) -> anyhow::Result<()> {
        let failure = timeout(WAIT, self.next_round_of(Task::Files)).await;
        match failure.context("the uploaded files take too long")? {
            Some(why) => bail!(why),
            None => Ok(()),
        }
    }

    /// Requests a round that saves only changes, and waits until `task` has finished it. Returns
    /// the task's error, if any.
    async fn next_round_of(&self, task: Task) -> Option<String> {
        self.requests.send_modify(|requests| requests.all += 1);
        let asked = self.requests.borrow().all;
        loop {
            if let Some(outcome) = self.outcomes.lock().get(&task)
                && outcome.requests >= asked
            {
                return outcome.failure.clone().map(|(why, _)| why);
            }
            sleep(POLL).await;
        }
    }
}

/// Handles [`SAVE_LOGS`]: waits for a new round to save the logs, and returns the progress.
pub(super) async fn answer(backups: Weak<Backups>) -> Result<Progress, Fault> {
    let backups = backups.upgrade().ok_or(Code::Unavailable)?;
    let round = timeout(WAIT, backups.next_round_of(Task::Logs)).await;
    round.map_err(|_| Code::Unavailable)?;
    Ok(backups.progress())
}

/// Fails unless the answers show that each shard was saved after `began_ms`.
fn require_saved(
    shards: impl Iterator<Item = u32>,
    answers: impl Iterator<Item = Progress>,
    began_ms: u64,
) -> anyhow::Result<()> {
    let (mut saved, mut errors) = (BTreeMap::new(), Vec::new());
    for mut progress in answers {
        (progress.shards).retain(|_, saved_ms| *saved_ms + CLOCKS_DIFFER_MS / 2 >= began_ms);
        saved.append(&mut progress.shards);
        errors.extend(progress.error);
    }
    let unsaved: Vec<u32> = shards.filter(|id| !saved.contains_key(id)).collect();
    // Check for errors even if all times are recent: a round can fail right after a successful one.
    if !errors.is_empty() {
        bail!(errors.join("; "));
    }
    if !unsaved.is_empty() {
        bail!("no leader has saved the shards {unsaved:?}, as when most of their voters are down");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shard_without_an_answer_or_with_an_old_time_is_not_saved() {
        let check = |times: &[(u32, u64)], error: Option<&str>| {
            let answers = times.iter().map(|time| Progress {
                is_busy: false,
                error: error.map(str::to_owned),
                shards: BTreeMap::from([*time]),
                from_ms: 0,
                saved: BTreeMap::new(),
            });
            require_saved(0..2, answers, 60_000).map_err(|error| error.to_string())
        };
        assert_eq!(check(&[(0, 60_000), (1, 60_001), (1, 5)], None), Ok(()));
        for times in [&[(0, 60_000)][..], &[(0, 60_000), (1, 50_000)]] {
            assert!(check(times, None).unwrap_err().contains("[1]"));
        }
        let failed = check(&[(0, 60_000), (1, 60_000)], Some("full"));
        assert!(failed.unwrap_err().contains("full"));
    }
}
