//! After a restore, several clusters with one id can use one bucket, and each knows only its own
//! rows. So each has a claim there, which keeps the others from deleting what it may need.

use folkmoot_backup::calendar::DAY_MS;
use folkmoot_backup::settings::live_since_ms;
use folkmoot_object_store::{Listed, ObjectError};
use folkmoot_ports::restored::{PAUSED, setting};
use folkmoot_wire::proto::MetaState;
use futures_util::TryStreamExt;

use super::bucket::Bucket;

/// Names the claim of one cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Claim {
    /// With the time at which the restore began.
    Paused(u64),
    /// With the time of `--go-live`; 0: the cluster was never restored.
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
        // A cluster that may change nothing else still needs its objects.
        let objects = bucket.objects.unfenced();
        objects.put(&name, from_ms.to_string()).await
    }

    pub(super) async fn renew(self, bucket: &Bucket) -> Result<(), ObjectError> {
        let from_ms = claimed_from_ms(bucket, &self.name(bucket)).await?;
        self.write(bucket, from_ms).await
    }

    /// The claim of another cluster on an object that this one has not used since `marked_ms`.
    /// Only claims that were renewed at `renewed_ms` or later count.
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
            // A mark has the time at which the work on its slice began.
            if claimed_from_ms(bucket, &claim.name).await? <= marked_ms.saturating_add(DAY_MS) {
                return Ok(Some(claim));
            }
        }
        Ok(None)
    }
}

/// Without a readable time, the claim is for all objects.
async fn claimed_from_ms(bucket: &Bucket, name: &str) -> Result<u64, ObjectError> {
    match bucket.objects.get(name).await {
        Err(ObjectError::NotFound) => Ok(0),
        content => Ok(String::from_utf8_lossy(&content?).parse().unwrap_or(0)),
    }
}
