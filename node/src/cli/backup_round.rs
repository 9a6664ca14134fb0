//! Asks the nodes to back up their new data, and waits until they have finished.

use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_backup::catalog::CLOCKS_DIFFER_MS;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::backup::{BackupRound, BackupStatus};
use tokio::time::sleep;

use super::output::note;
use super::table;

/// Interval between two requests for the progress.
const POLL: Duration = Duration::from_millis(200);
/// Limits for requesting a backup round: the total number of attempts (such as while shards have no
/// leader), and the number of attempts that may end with errors.
const ATTEMPTS: (u32, u32) = (15, 2);
/// Maximum number of further rounds to wait until the saved time can be restored from the newest
/// states.
const ROUNDS_AFTER_STATE: u32 = 5;

/// Makes the nodes save what is new, and returns the time up to which the backup can then restore
/// the cluster.
pub(super) async fn save_now(api: &AdminClient, with_state: bool) -> anyhow::Result<u64> {
    save_once(api, with_state).await?;
    for _ in 0..ROUNDS_AFTER_STATE {
        // Wait, because a new state can only restore times that are a little later than itself.
        sleep(Duration::from_millis(CLOCKS_DIFFER_MS)).await;
        let progress = save_once(api, false).await?;
        let saved_ms = progress.saved_ms.context("the response has no time")?;
        if saved_ms < progress.from_ms {
            continue;
        }
        let silent = table::text(&progress.silent_nodes);
        if !silent.is_empty() {
            note!(
                "The backup may lack the newest files of these nodes, which do not answer: {silent}"
            );
        }
        return Ok(saved_ms);
    }
    bail!(
        "the backup cannot restore the present time: it keeps losing objects, or the clocks of the nodes differ. See `folkmoot backup ls` and `folkmoot doctor`"
    )
}

/// Requests backup rounds from all nodes, until each shard has been saved. Returns their progress.
async fn save_once(api: &AdminClient, with_state: bool) -> anyhow::Result<BackupStatus> {
    let (mut attempts, mut failures) = (0, 0);
    loop {
        let round = BackupRound { state: with_state };
        let mut progress: BackupStatus = api.submit("/v1/backup/now", &round).await?.body;
        let began_ms = progress.now_ms;
        while progress.busy {
            sleep(POLL).await;
            progress = api.read("/v1/backup", &[]).await?.body;
        }
        let errors = table::text(&progress.errors);
        let is_fresh = |saved_ms: u64| saved_ms + CLOCKS_DIFFER_MS / 2 >= began_ms;
        if errors.is_empty() && progress.saved_ms.is_some_and(is_fresh) {
            return Ok(progress);
        }
        attempts += 1;
        failures += u32::from(!errors.is_empty());
        if failures == ATTEMPTS.1 {
            bail!("the backup fails, and the nodes keep trying: {errors}");
        }
        if attempts == ATTEMPTS.0 {
            let shards = table::text(&progress.unsaved_shards);
            bail!("no leader has saved these shards: {shards}. See `folkmoot status`");
        }
        sleep(5 * POLL).await;
    }
}
