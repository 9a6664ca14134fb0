//! Blocks deletions of uploaded files and archived objects while a cluster that runs from a copy of
//! this one's data folders may need them. The *fence* is the guard that deletions must pass.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_cluster::Cluster;
use folkmoot_media::Media;
use folkmoot_object_store::{Listed, ObjectError};
use folkmoot_ports::restored::live_since_ms;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};
use tokio_util::task::AbortOnDropHandle;

use crate::calendar::{DAY_MS, format_rfc3339};
use crate::file_owner::claim_if_unused;
use crate::folder_copies::{FOLDER, Place, Runs};

const RENEW_EVERY: Duration = Duration::from_secs(60);
/// Delay before a failed renewal is retried.
const RETRY: Duration = Duration::from_secs(5);
/// Interval between checks whether a restored cluster has gone live.
const POLL_EVERY: Duration = Duration::from_secs(2);
/// How long a copy still counts as running after its last renewal. It is long because a stopped
/// cluster may be the real one, and only be down for a while.
const SILENCE: Duration = Duration::from_millis(DAY_MS);

/// Tracks whether a cluster from a copied data folder uses the same file storage as this one.
#[derive(Default)]
pub struct CopyWatch {
    copy: Mutex<Option<Listed>>,
}

impl CopyWatch {
    /// Returns the name and time of the object that reveals a copy, or `None` if there is no copy.
    #[must_use]
    pub fn copy(&self) -> Option<String> {
        let copy = self.copy.lock().clone()?;
        Some(format!(
            "{}, of {}",
            copy.name,
            format_rfc3339(copy.changed_ms)
        ))
    }

    /// Watches for copies until the handle is dropped. No files are deleted before the first check.
    /// `may_write` says whether this node may change the file storage now.
    pub fn start(
        self: Arc<Self>,
        runs: Arc<Runs>,
        cluster: Arc<Cluster>,
        cluster_id: String,
        media: Arc<Media>,
        may_write: impl Fn() -> bool + Send + Sync + 'static,
    ) -> AbortOnDropHandle<()> {
        let objects = media.objects().unfenced();
        let fence = Arc::clone(media.objects().fence());
        fence.keep_all(true);
        let watch = async move {
            let (mut due, mut pause) = (Instant::now(), RENEW_EVERY);
            let mut has_kept = true;
            loop {
                if due <= Instant::now() && may_write() {
                    // Include the time of going live in the folder name: the fencing tokens keep a
                    // restored cluster and its original apart.
                    let since_ms = live_since_ms(cluster.view.placement().state());
                    let place = Place {
                        objects: &objects,
                        folder: format!("{FOLDER}/{cluster_id}-{since_ms}"),
                        silence: SILENCE,
                        now_ms: cluster.wall_ms(),
                    };
                    match find_copy(&runs, &place, (&cluster_id, since_ms)).await {
                        Ok(copy) => {
                            let keeps = copy.is_some();
                            fence.keep_all(keeps);
                            self.note(copy);
                            if std::mem::replace(&mut has_kept, keeps) && !keeps {
                                media.store_withdrawals().await;
                            }
                            pause = RENEW_EVERY;
                        }
                        // Only log this: with `s3_bucket`, the test of the bucket uses the same
                        // folder, and reports a finding.
                        Err(error) => {
                            if std::mem::replace(&mut pause, RETRY) != RETRY {
                                tracing::warn!(%error, "cannot read `runs/` in the place for files. Nothing is deleted there until this node has read it once");
                            }
                        }
                    }
                    due = Instant::now() + pause;
                }
                sleep_until(cluster.view.next_beat(POLL_EVERY)).await;
            }
        };
        AbortOnDropHandle::new(tokio::spawn(watch))
    }

    /// Stores the object that reveals a copy, and logs when a copy appears or disappears.
    fn note(&self, copy: Option<Listed>) {
        let former = std::mem::replace(&mut *self.copy.lock(), copy);
        match (former, self.copy()) {
            (None, Some(object)) => tracing::warn!(
                object,
                "a node from a copy of a data folder has used the place for files, so this node deletes nothing there"
            ),
            (Some(_), None) => tracing::info!("no copy uses the place for files any longer"),
            _ => {}
        }
    }
}

/// Renews this node's run, and returns an object that reveals another running cluster which no
/// fencing token keeps out. `cluster` is this cluster's id and its token.
async fn find_copy(
    runs: &Arc<Runs>,
    place: &Place<'_>,
    cluster: (&str, u64),
) -> Result<Option<Listed>, ObjectError> {
    let copies = runs.renew(place).await?;
    for ended in &copies.stopped {
        let _ = place.objects.delete(&ended.name).await;
    }
    let rival =
        claim_if_unused(place.objects, cluster, place.now_ms.saturating_sub(DAY_MS)).await?;
    let running = copies.running.into_iter().chain(rival);
    Ok(running.min_by_key(|it| it.changed_ms))
}
