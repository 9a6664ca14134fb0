//! Deletes the archive's unused objects at once, when an operator cannot wait for the collector.

use std::collections::BTreeSet;
use std::time::Duration;

use folkmoot_backup::archive::{Copies, PartCopy};
use folkmoot_backup::calendar::format_rfc3339;
use folkmoot_backup::settings::Settings;
use folkmoot_cluster::Cluster;
use folkmoot_object_store::ObjectError;
use folkmoot_ports::archive::PartName;
use folkmoot_ports::restored::{check_live, live_since_ms};
use folkmoot_wire::proto::MetaState;
use folkmoot_wire::{Code, Fault};
use tokio::time::{Instant, sleep};

use super::bucket::Bucket;
use super::collector::{Collected, Collector, Times};
use super::same_bucket::no_bucket;

/// Maximum number of groups that the error message lists as examples.
const NAMED_GROUPS: usize = 10;
/// How long a purge waits for the fence, the guard against deleting another cluster's objects, to
/// allow deletions. A node that has just started must first check for a copy of the cluster.
const FENCE_WAIT: Duration = Duration::from_secs(6);
/// Interval between checks of the fence during that wait.
const FENCE_PAUSE: Duration = Duration::from_millis(100);

fn failed(error: ObjectError) -> Fault {
    Fault::new(Code::Unavailable, format!("`s3_bucket`: {error}"))
}

/// Deletes now what the collector would delete after 35 days, with the same safety checks. Also
/// returns the number of objects that are kept because their rows may still be written.
///
/// # Errors
///
/// `conflict` if there is something to delete and `accepts_loss` is false. Other errors when the
/// bucket fails. A retry continues the work.
pub async fn purge(
    cluster: &Cluster,
    bucket: Option<&Bucket>,
    accepts_loss: bool,
) -> Result<(Collected, u64), Fault> {
    let (placement, now_ms) = (cluster.view.placement(), cluster.wall_ms());
    check_live(placement.state())?;
    let collector = Collector {
        bucket: bucket.ok_or_else(no_bucket)?,
        usage: cluster,
        times: Times {
            now_ms,
            restorable_ms: u64::MAX,
            live_since_ms: live_since_ms(placement.state()),
        },
    };
    let mut collected = Collected::default();
    let (unused, young) = collector
        .unused_objects(&mut collected)
        .await
        .map_err(failed)?;
    if !accepts_loss && !unused.is_empty() {
        let (count, unsaved) = (unused.len(), unsaved(placement.state(), &unused).await);
        let groups = BTreeSet::from_iter(unused.iter().map(|part| part.group.to_string()));
        let examples = Vec::from_iter(groups.into_iter().take(NAMED_GROUPS)).join(", ");
        let detail = format!(
            "nothing has changed: this deletes up to {count} former objects, of groups such as {examples}, which restores to times before {} may need. The backup lacks {unsaved} of them, whose messages such a restore would lose. To delete them, repeat the command with --accept-loss",
            format_rfc3339(now_ms)
        );
        return Err(Fault::new(Code::Conflict, detail));
    }
    let (fence, deadline) = (
        collector.bucket.objects.fence(),
        Instant::now() + FENCE_WAIT,
    );
    while !unused.is_empty() && fence.keeps_all() && Instant::now() < deadline {
        sleep(FENCE_PAUSE).await;
    }
    for part in &unused {
        let deleted = collector.delete_unless_needed(part, now_ms, &mut collected);
        deleted.await.map_err(failed)?;
    }
    Ok((collected, young))
}

/// Counts the parts that the backup lacks. A backup that cannot be listed counts as empty.
async fn unsaved(state: &MetaState, parts: &[PartName]) -> usize {
    let mut copies = Copies::default();
    if let Some(settings) = Settings::of(state)
        && let Ok(repository) = settings.open().await
    {
        copies = Copies::list(&repository).await.unwrap_or_default();
    }
    let is_saved = |part: &PartName| copies.parts.get(part).is_some_and(PartCopy::is_saved);
    parts.iter().filter(|part| !is_saved(part)).count()
}
