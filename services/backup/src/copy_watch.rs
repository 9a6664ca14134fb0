//! Makes the fence keep the uploaded files and the archive while a copy of this cluster may need them.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_cluster::Cluster;
use folkmoot_media::Media;
use folkmoot_object_store::Listed;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};
use tokio_util::task::AbortOnDropHandle;

use crate::calendar::{DAY_MS, format_rfc3339};
use crate::folder_copies::{FOLDER, Place, Runs};
use crate::settings::live_since_ms;

const RENEW_EVERY: Duration = Duration::from_secs(60);
/// The same after a failure.
const RETRY: Duration = Duration::from_secs(5);
/// Time between two looks whether a restored cluster has gone live.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// A cluster that has stopped may be the real one, and only down for a while.
const SILENCE: Duration = Duration::from_millis(DAY_MS);

/// Whether a copy uses the place for files.
#[derive(Default)]
pub struct CopyWatch {
    copy: Mutex<Option<Listed>>,
}

impl CopyWatch {
    /// Names the object of the copy.
    #[must_use]
    pub fn copy(&self) -> Option<String> {
        let copy = self.copy.lock().clone()?;
        Some(format!(
            "{}, of {}",
            copy.name,
            format_rfc3339(copy.changed_ms)
        ))
    }

    /// Watches until the handle is dropped. Nothing is deleted before its first look.
    /// `may_write` says whether this node may change the place now.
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
                    // A restored cluster and its original have other guards.
                    let since_ms = live_since_ms(cluster.view.placement().state());
                    let place = Place {
                        objects: &objects,
                        folder: format!("{FOLDER}/{cluster_id}-{since_ms}"),
                        silence: SILENCE,
                        now_ms: cluster.wall_ms(),
                    };
                    match runs.renew(&place).await {
                        Ok(copies) => {
                            for ended in &copies.stopped {
                                let _ = objects.delete(&ended.name).await;
                            }
                            let copy = copies.running.into_iter().min_by_key(|it| it.changed_ms);
                            let keeps = copy.is_some();
                            fence.keep_all(keeps);
                            self.note(copy);
                            if std::mem::replace(&mut has_kept, keeps) && !keeps {
                                media.store_withdrawals().await;
                            }
                            pause = RENEW_EVERY;
                        }
                        // With `s3_bucket`, its trial uses the same folder, and has a finding.
                        Err(error) => {
                            if std::mem::replace(&mut pause, RETRY) != RETRY {
                                tracing::warn!(%error, "cannot read `runs/` in the place for files. Nothing is deleted there until this node has read it once");
                            }
                        }
                    }
                    due = Instant::now() + pause;
                }
                sleep_until(cluster.view.next_beat(LOOK_EVERY)).await;
            }
        };
        AbortOnDropHandle::new(tokio::spawn(watch))
    }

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
