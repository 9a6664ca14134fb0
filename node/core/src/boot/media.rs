//! Opens the store for uploaded files: a folder, or a bucket in S3.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use folkmoot_backup::copy_watch::CopyWatch;
use folkmoot_backup::file_owner;
use folkmoot_backup::folder_copies::Runs;
use folkmoot_backup::restored_folder::WAITING_FILES;
use folkmoot_media::address_secrets::AddressSecrets;
use folkmoot_media::{Cdn, MediaOptions, Objects};
use folkmoot_object_store::{Bucket, Fence, Tokens};
use folkmoot_ops::{Folder, Identity};
use tokio_util::task::AbortOnDropHandle;

use crate::bucket_watch::{self, BucketWatch};
use crate::config::Config;
use crate::node::Node;

pub(super) const UNUSABLE_KEYS: &str =
    "check `s3_endpoint`, `s3_bucket`, `s3_region` and `s3_key_id`";

/// The minimum and maximum of [`MediaOptions::grace`]. Even the minimum outlasts a call to the
/// moderation webhook plus a Raft proposal.
const GRACE: (Duration, Duration) = (Duration::from_secs(10), Duration::from_mins(10));
/// The cache folder of a restored node that still shares its original's file storage. It must not
/// replace the original's cache.
const SEPARATE_CACHE: &str = "media-cache";
/// The file that lists which uploads the media folder should contain.
const INVENTORY: &str = "media.list";

/// Returns the settings of the media service, and the secrets from which the keys in file URLs are
/// made.
pub(super) fn parts(
    config: &Config,
    folder: &Folder,
    identity: &Identity,
    now_ms: u64,
) -> anyhow::Result<(MediaOptions, AddressSecrets)> {
    let secrets = AddressSecrets::open(folder, identity, now_ms)?;
    let withdrawals = folder.path().join("withdrawn");
    let withdrawals = Objects::in_folder(&withdrawals)
        .with_context(|| format!("cannot use {}", withdrawals.display()))?;
    let inventory = folder.path().join(INVENTORY);
    let is_shared = folder.path().join(WAITING_FILES).exists();
    let cache = folder.path().join(SEPARATE_CACHE);
    if !is_shared {
        // Ignore errors, because this cache usually does not exist.
        let _ = std::fs::remove_dir_all(&cache);
    }
    let (objects, folder) = objects(config, folder)?;
    let mut tokens = vec![Tokens::new(&objects, &identity.cluster)];
    if objects.is_shared() {
        // The node still deletes files in its folder, after it has moved them into the bucket.
        let before_bucket = Objects::in_folder(&folder)?;
        tokens.push(Tokens::new(&before_bucket, &identity.cluster));
    }
    let objects = objects.behind(Arc::new(Fence::new(tokens)));
    let megabytes = |key| Ok::<_, anyhow::Error>(u64::from(config.number(key)?) * 1_000_000);
    let purge_every = u64::from(config.number("purge_every")?);
    let url = config.optional("media_url");
    let options = MediaOptions {
        objects,
        folder,
        inventory,
        cache_in: is_shared.then_some(cache),
        withdrawals,
        largest: megabytes("media_file_mb")?,
        daily: megabytes("media_daily_mb")?,
        cache: megabytes("media_cache_mb")?,
        grace: Duration::from_secs(purge_every).clamp(GRACE.0, GRACE.1),
        cdn: url.map(|url| Cdn::new(url, Arc::new(secrets.clone()))),
    };
    Ok((options, secrets))
}

/// The store for finished files, and the folder for unfinished ones.
pub(super) fn objects(config: &Config, folder: &Folder) -> anyhow::Result<(Objects, PathBuf)> {
    let folder = match config.optional("media") {
        Some(path) => PathBuf::from(path),
        None => folder.path().join("media"),
    };
    let unusable = || format!("cannot use {} for uploaded files", folder.display());
    folkmoot_ops::private_folder::create(&folder).with_context(unusable)?;
    let objects = match bucket(config) {
        Some(bucket) => Objects::in_bucket(&bucket).context(UNUSABLE_KEYS)?,
        None => Objects::in_folder(&folder).with_context(unusable)?,
    };
    Ok((objects, folder))
}

/// Whether uploaded files are configured to live outside the data folder, so that a copy of the
/// folder would use the same files.
pub(super) fn has_outside_place(config: &Config) -> bool {
    config.optional("s3_bucket").is_some() || config.optional("media").is_some()
}

/// Starts the task that watches the file storage for signs that a copy of the cluster `cluster_id`
/// uses it too.
pub(super) fn watch_copies(
    node: &Arc<Node>,
    watch: &Arc<CopyWatch>,
    runs: &Arc<Runs>,
    cluster_id: String,
) -> Option<AbortOnDropHandle<()>> {
    let media = Arc::clone(&node.media.as_ref()?.0);
    let (cluster, node) = (Arc::clone(&node.cluster), Arc::clone(node));
    let may_write = move || bucket_watch::writer(&node).is_some();
    let (watch, runs) = (Arc::clone(watch), Arc::clone(runs));
    Some(watch.start(runs, cluster, cluster_id, media, may_write))
}

/// Starts the task that stops the node from serving once a restored cluster owns its files.
pub(super) fn watch_owner(node: &Arc<Node>) -> Option<AbortOnDropHandle<()>> {
    let fence = Arc::clone(node.media.as_ref()?.0.objects().fence());
    let watch = file_owner::give_way_when_replaced(Arc::clone(&node.cluster), fence, node.clone());
    Some(AbortOnDropHandle::new(tokio::spawn(watch)))
}

/// Starts the task that probes the bucket. Returns `None` if the files are in a folder.
pub(super) fn watch_bucket(
    node: &Arc<Node>,
    watch: &Arc<BucketWatch>,
) -> Option<AbortOnDropHandle<()>> {
    let (media, _) = node.media.as_ref()?;
    let objects = Some(media.objects().unfenced()).filter(Objects::is_shared)?;
    let trials = Arc::clone(watch).run(objects, Arc::clone(node));
    Some(AbortOnDropHandle::new(tokio::spawn(trials)))
}

/// Validates the bucket's configuration keys, without contacting the bucket.
pub(super) fn check(config: &Config) -> anyhow::Result<()> {
    if let Some(bucket) = bucket(config) {
        Objects::in_bucket(&bucket).context(UNUSABLE_KEYS)?;
    }
    Ok(())
}

pub(super) fn bucket(config: &Config) -> Option<Bucket> {
    let name = config.optional("s3_bucket")?;
    Some(Bucket {
        name: name.to_owned(),
        endpoint: config.optional("s3_endpoint").map(str::to_owned),
        is_in_host: config.text("s3_addressing") == "host",
        region: config.text("s3_region").to_owned(),
        key_id: config.text("s3_key_id").to_owned(),
        secret: config.text("s3_secret").to_owned(),
        session_token: None,
        uses_role: config.text("s3_credentials") == "role",
        sends_checksums: config.text("s3_checksums") == "on",
    })
}
