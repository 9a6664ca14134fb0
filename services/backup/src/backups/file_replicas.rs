//! Divides the saving of uploaded files among the nodes that have their replicas.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_media::Media;
use folkmoot_wire::ObjectId;

use crate::files::OtherNodes;

/// Tells what the other nodes that hold replicas will save or keep, while this node saves one
/// folder of files.
pub(super) struct Replicas<'a> {
    media: &'a Media,
    /// Whether this node reports the folder's lost files. Only one node does.
    reports_losses: bool,
    has_delegated: AtomicBool,
}

impl<'a> Replicas<'a> {
    pub(super) fn new(media: &'a Media, reports_losses: bool) -> Self {
        Self {
            media,
            reports_losses,
            has_delegated: AtomicBool::new(false),
        }
    }

    /// Whether this node has skipped a file that the backup lacks, because another node will save
    /// it.
    pub(super) fn has_delegated(&self) -> bool {
        self.has_delegated.load(Ordering::Relaxed)
    }
}

impl OtherNodes for Replicas<'_> {
    fn will_save(&self, file: &ObjectId) -> bool {
        let will_save = self.media.is_saved_by_other(file);
        self.has_delegated.fetch_or(will_save, Ordering::Relaxed);
        will_save
    }

    async fn keep(&self, files: Vec<ObjectId>) -> BTreeSet<ObjectId> {
        match self.reports_losses {
            true => self.media.kept_elsewhere(&files).await,
            false => BTreeSet::from_iter(files),
        }
    }
}
