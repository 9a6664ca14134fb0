//! Gives clients an *offer*, the signed URL of a file at a CDN, and verifies such URLs.
//!
//! An offer is not a redirect: some browsers send the token along when they follow one, and the
//! client needs hashes to check what the CDN sends.

#[cfg(test)]
mod tests;

use std::fmt;
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_replication::meta::setting_creators::CDN_KEY;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, limits};
use futures_util::future::join_all;
use moka::future::Cache;
use ring::digest::{Digest, SHA256, digest};
use ring::hmac;
use serde_json::{Value, json};
use tokio::time::timeout;

use crate::Media;

/// The content type of an offer. A reader asks for one by naming it in `Accept`.
pub(crate) const OFFER_TYPE: &str = "application/vnd.folkmoot.cdn+json";
/// All readers of a file get the same URL for this many seconds. It then stays valid for one more
/// period.
const PERIOD: u64 = 3_600;
/// Maximum lifetime of a CDN URL, in milliseconds.
pub(crate) const ADDRESS_MS: u64 = 2 * PERIOD * 1_000;
const PART: u64 = limits::MEDIA_PART as u64;

/// The secrets that sign CDN URLs. They are the same on all nodes.
pub trait CdnSecrets: Send + Sync {
    /// The secret that signs new URLs.
    fn current(&self) -> [u8; 32];
    /// The secrets whose signatures are accepted at `now_ms`, in milliseconds since 1970.
    fn valid_at(&self, now_ms: u64) -> Vec<[u8; 32]>;
}

/// A CDN that uses the nodes as its origin servers.
#[derive(Clone)]
pub struct Cdn {
    url: String,
    secrets: Arc<dyn CdnSecrets>,
    /// Caches the SHA-256 hashes of parts, by file and part number.
    hashes: Cache<(ObjectId, u64), Digest>,
}

impl fmt::Debug for Cdn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cdn").finish_non_exhaustive()
    }
}

fn key(secret: &[u8; 32]) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, secret)
}

/// Whether a file is large enough, and can have enough readers, to justify the extra request to the
/// CDN.
fn is_worth_caching(group: GroupId, size: u64) -> bool {
    size >= limits::CDN_FILE_MIN && !group.is_direct() && group.self_user().is_none()
}

impl Cdn {
    /// The CDN that clients reach at `url`.
    #[must_use]
    pub fn new(url: &str, secrets: Arc<dyn CdnSecrets>) -> Self {
        Self {
            url: url.trim_end_matches('/').to_owned(),
            secrets,
            hashes: Cache::new(limits::CDN_HASHES_KEPT),
        }
    }

    /// The path of a file: `/v1/cached/GROUP/FILE/UNTIL/PROOF`.
    fn path(&self, group: GroupId, file: ObjectId, now_ms: u64) -> String {
        // Each file's period starts at a different offset, so that the URLs never expire all at
        // once.
        let shift = u64::from(crc32fast::hash(&file.to_bytes())) % PERIOD;
        let until = ((now_ms / 1_000 + shift) / PERIOD + 2) * PERIOD - shift;
        let signed = format!("/v1/cached/{group}/{file}/{until}");
        let proof = hmac::sign(&key(&self.secrets.current()), signed.as_bytes());
        format!("{signed}/{}", URL_SAFE_NO_PAD.encode(proof))
    }

    /// The file that a path names, and for how many more seconds the path is valid.
    ///
    /// # Errors
    /// `forbidden` if no node has made the path, or it has expired.
    pub(crate) fn check(&self, path: &str, now_ms: u64) -> Result<(GroupId, ObjectId, u64), Fault> {
        let refused = |why: &str| {
            let detail = format!("this address {why}: ask a node for the file");
            Fault::new(Code::Forbidden, detail)
        };
        let verified = self.verify_path(path, now_ms);
        let (group, file, until) = verified.ok_or_else(|| refused("is not valid"))?;
        match until.saturating_sub(now_ms / 1_000) {
            0 => Err(refused("has expired")),
            seconds => Ok((group, file, seconds)),
        }
    }

    /// Verifies the signature of a path. Returns its group, its file and its expiry in seconds
    /// since 1970, without checking that expiry.
    fn verify_path(&self, path: &str, now_ms: u64) -> Option<(GroupId, ObjectId, u64)> {
        let (signed, proof) = path.rsplit_once('/')?;
        let proof = URL_SAFE_NO_PAD.decode(proof).ok()?;
        let fits =
            |secret: &[u8; 32]| hmac::verify(&key(secret), signed.as_bytes(), &proof).is_ok();
        if !self.secrets.valid_at(now_ms).iter().any(fits) {
            return None;
        }
        let (group, rest) = signed.strip_prefix("/v1/cached/")?.split_once('/')?;
        let (file, until) = rest.split_once('/')?;
        Some((group.parse().ok()?, file.parse().ok()?, until.parse().ok()?))
    }
}

impl Media {
    /// The CDN for a group's files. A group with a jurisdiction has none, because a CDN stores files
    /// all over the world.
    pub(crate) fn cdn_for(&self, group: GroupId) -> Option<&Cdn> {
        let (cdn, port) = (self.cdn.as_ref()?, &self.cluster_port);
        let (placement, home) = (port.placement(), port.home_region(&group));
        placement.jurisdiction(home).is_none().then_some(cdn)
    }

    /// The offer of a file with the content type `kind`, from the byte `from` on. `None`: the node
    /// has to send the bytes itself. The caller checks who may read the file.
    pub(crate) async fn offer(
        &self,
        group: GroupId,
        file: ObjectId,
        kind: &str,
        size: u64,
        from: u64,
    ) -> Option<Value> {
        let cdn = self.cdn_for(group)?;
        let is_paused = self.cluster_port.is_address_paused(CDN_KEY);
        if is_paused || !is_worth_caching(group, size) || !from.is_multiple_of(PART) {
            return None;
        }
        let mut hashing = Vec::new();
        for number in (from / PART..size.div_ceil(PART)).take(limits::MEDIA_PARTS_AHEAD) {
            let hash = Box::pin(self.hash_part(file, number));
            hashing.push(cdn.hashes.optionally_get_with((file, number), hash));
        }
        let found = timeout(limits::CDN_OFFER_TIME, join_all(hashing)).await;
        let mut hashes = Vec::new();
        for hash in found.ok()? {
            hashes.push(URL_SAFE_NO_PAD.encode(hash?));
        }
        let path = cdn.path(group, file, self.cluster_port.wall_ms());
        Some(json!({
            "url": format!("{}{path}", cdn.url),
            "type": kind,
            "size": size,
            "part": PART,
            "hashes": hashes,
        }))
    }

    /// Returns the SHA-256 hash of a part, or `None` if it cannot be read. The direct download that
    /// follows then reports why.
    async fn hash_part(&self, file: ObjectId, number: u64) -> Option<Digest> {
        let bytes = self.part(file, number).await.ok()?;
        let hash = tokio::task::spawn_blocking(move || digest(&SHA256, &bytes));
        hash.await.ok()
    }
}
