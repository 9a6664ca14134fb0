//! Decides which cluster owns the uploaded files and the archive. The folder or bucket itself has
//! the fencing token, so this also works while a backup is unreachable, paused or turned off. The
//! *fence* lets a cluster change files only while that storage has no higher token than its own.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use folkmoot_cluster::Cluster;
use folkmoot_object_store::{Fence, Fenced, Listed, ObjectError, Objects, Tokens};
use futures_util::TryStreamExt;
use tokio::time::{sleep, sleep_until, timeout};

use crate::folder_copies::FOLDER;
use crate::host::Serving;

/// Interval between reads of the tokens on a node that changes no files.
const READ_EVERY: Duration = Duration::from_secs(30);
/// Interval between checks of what the fence has found.
const CHECK_EVERY: Duration = Duration::from_secs(2);
/// After this time without a response from the file storage, a node that has just started serves
/// anyway: a broken bucket must not stop the chat.
const FIRST_READ_WAIT: Duration = Duration::from_secs(3);

fn is_replaced(fence: &Fence) -> bool {
    fence.check_write() == Err(ObjectError::Fenced(Fenced::Replaced))
}

/// Reads the tokens before a node begins to serve. If one is higher than this cluster's, waits until
/// [`give_way_when_replaced`] has had the time to act.
pub(crate) async fn check_at_start(fence: &Fence) {
    let _ = timeout(FIRST_READ_WAIT, fence.renew_lease()).await;
    if is_replaced(fence) {
        sleep(CHECK_EVERY * 3).await;
    }
}

/// Stops serving clients once the file storage has a higher token than this cluster.
pub async fn give_way_when_replaced(
    cluster: Arc<Cluster>,
    fence: Arc<Fence>,
    serving: Arc<dyn Serving>,
) {
    let read = async {
        loop {
            // Ignore errors: the probe of the bucket reports them.
            let _ = fence.renew_lease().await;
            sleep(READ_EVERY).await;
        }
    };
    let replaced = async {
        // Require two checks in a row: this node's replica of the token may be outdated, and only a
        // restart undoes what follows.
        let mut checks = 0;
        while checks < 2 {
            sleep_until(cluster.view.next_beat(CHECK_EVERY)).await;
            checks = if is_replaced(&fence) { checks + 1 } else { 0 };
        }
    };
    tokio::select! {
        () = read => {}
        () = replaced => serving.give_way_to_restored(),
    }
}

/// The objects by which the live clusters with the id `cluster_id` show that they use a store.
async fn traces_in(store: &Objects, cluster_id: &str) -> Result<Vec<Listed>, ObjectError> {
    let mut runs: Vec<Listed> = store.list(FOLDER).try_collect().await?;
    let prefix = format!("{FOLDER}/{cluster_id}-");
    runs.retain(|run| run.name.starts_with(&prefix));
    Ok(runs)
}

/// When a live cluster with the id `cluster_id` last used one of the fence's stores, by that
/// store's clock; 0: never.
///
/// # Errors
/// When a store fails.
pub async fn last_use_ms(fence: &Fence, cluster_id: &str) -> anyhow::Result<u64> {
    let mut last_ms = 0;
    for tokens in fence.tokens() {
        let traces = traces_in(tokens.store(), cluster_id).await.context(
            "cannot read `media` or `s3_bucket`, which shows whether the original cluster still runs",
        )?;
        last_ms = (traces.iter()).fold(last_ms, |last_ms, trace| last_ms.max(trace.changed_ms));
    }
    Ok(last_ms)
}

/// Adds a live cluster's `token` to a store that lacks it, as after a change of the bucket. If a
/// cluster with another token has used the store after `idle_since_ms`, returns its trace instead:
/// only `restore --go-live` may replace a cluster that still runs.
pub(crate) async fn claim_if_unused(
    store: &Objects,
    (cluster_id, token): (&str, u64),
    idle_since_ms: u64,
) -> Result<Option<Listed>, ObjectError> {
    let tokens = Tokens::new(store, cluster_id);
    if token == 0 || tokens.highest().await? >= token {
        return Ok(None);
    }
    let own = format!("{FOLDER}/{cluster_id}-{token}/");
    let mut traces = traces_in(store, cluster_id).await?.into_iter();
    let rival = traces.find(|it| !it.name.starts_with(&own) && it.changed_ms > idle_since_ms);
    if rival.is_none() {
        // The next check tries again. A full store must still allow deletions.
        let _ = tokens.add(token).await;
    }
    Ok(rival)
}
