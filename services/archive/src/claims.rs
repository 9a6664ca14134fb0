//! Claims on the archive's objects. After a restore, several clusters with the same id can share
//! one bucket, and each knows only its own rows. So each writes a claim there, which keeps the
//! others from deleting objects that it may need.

use folkmoot_backup::calendar::DAY_MS;
use folkmoot_object_store::{Listed, ObjectError};
use folkmoot_ports::restored::{PAUSED, live_since_ms, setting};
use folkmoot_wire::proto::MetaState;
use futures_util::TryStreamExt;

use super::bucket::Bucket;

/// Names the claim of one cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Claim {
    /// A restored cluster that is not live yet, with the time at which the restore began.
    Paused(u64),
    /// A live cluster, with the time of `--go-live`, or 0 if it was never restored.
    Live(u64),
}

impl Claim {
    pub(super) fn of(state: &MetaState) -> Self {
        let paused_ms = setting(state, PAUSED).parse();
        paused_ms.map_or(Self::Live(live_since_ms(state)), Self::Paused)
    }

    pub(crate) fn name(self, bucket: &Bucket) -> String {
        match self {
            Self::Paused(ms) => format!("{}/paused-{ms}", bucket.claims()),
            Self::Live(ms) => format!("{}/live-{ms}", bucket.claims()),
        }
    }

    /// Claims the objects that were in use at `from_ms` or later.
    pub(crate) async fn write(self, bucket: &Bucket, from_ms: u64) -> Result<(), ObjectError> {
        let name = self.name(bucket);
        // Bypass the fence: a cluster that may not change anything else must still protect its
        // objects.
        let objects = bucket.objects.unfenced();
        objects.put(&name, from_ms.to_string()).await
    }

    /// Writes the claim again with the same content. Its new modification time shows other clusters
    /// that this one still runs.
    pub(super) async fn renew(self, bucket: &Bucket) -> Result<(), ObjectError> {
        let from_ms = claimed_from_ms(bucket, &self.name(bucket)).await?;
        self.write(bucket, from_ms).await
    }

    /// Finds another cluster's claim that covers an object which this cluster has not used since
    /// `marked_ms`. Only claims that were renewed at `renewed_ms` or later count.
    pub(super) async fn find_other(
        self,
        bucket: &Bucket,
        marked_ms: u64,
        renewed_ms: u64,
    ) -> Result<Option<Listed>, ObjectError> {
        let (own, mut claims) = (self.name(bucket), bucket.objects.list(&bucket.claims()));
        while let Some(claim) = claims.try_next().await? {
            if claim.name == own || claim.changed_ms < renewed_ms {
                continue;
            }
            // Allow a day's margin, because a mark carries the time at which the work on its slice
            // began.
            if claimed_from_ms(bucket, &claim.name).await? <= marked_ms.saturating_add(DAY_MS) {
                return Ok(Some(claim));
            }
        }
        Ok(None)
    }
}

/// Reads the time from which a claim covers objects. Returns 0, which covers all objects, if the
/// claim has no readable time.
async fn claimed_from_ms(bucket: &Bucket, name: &str) -> Result<u64, ObjectError> {
    match bucket.objects.get(name).await {
        Err(ObjectError::NotFound) => Ok(0),
        content => Ok(String::from_utf8_lossy(&content?).parse().unwrap_or(0)),
    }
}
