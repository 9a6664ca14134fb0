//! Writes and reads the objects of a backup. Each object's name is a label followed by a hash of
//! that label and the bytes, so a reader notices an object that was changed or swapped with
//! another.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use futures_util::stream::{self, BoxStream, StreamExt};
use serde::{Deserialize, Serialize};
use tokio::task::spawn_blocking;

use crate::keys::{PublicKey, RecoveryKey};
use crate::location::{Location, Storage};
use crate::names::WEEKS;

/// The name of the object that identifies the cluster to which this backup belongs.
const LABEL: &str = "repository.json";
/// The format that this build writes and reads.
const FORMAT: u32 = 1;
/// Maximum number of attempts to read an object whose bytes are wrong. They may have been corrupted
/// in transit.
const READS: usize = 3;
/// Timeout for reading from another backup location, which may no longer exist.
const OTHER_PLACE_WAIT: Duration = Duration::from_secs(10);
/// Maximum number of objects that are transferred concurrently.
pub(crate) const AT_ONCE: usize = 8;

#[derive(Serialize, Deserialize)]
struct Label {
    format: u32,
    cluster: String,
    /// A hash made with the public key, to tell a wrong key from a damaged backup.
    key: String,
}

/// An object is not what the cluster has written.
#[derive(Debug, thiserror::Error)]
#[error("{0} is damaged: its bytes do not have the hash in its name")]
pub struct Damaged(pub String);

/// A backup opened with only the public key, which can write and verify objects but not decrypt
/// them.
#[derive(Clone)]
pub struct Repository {
    pub storage: Storage,
    /// The id of the cluster, in hex.
    pub cluster: String,
    pub(crate) key: Arc<PublicKey>,
}

impl Repository {
    /// Begins a backup, or continues one of the same cluster and key.
    ///
    /// # Errors
    /// When the place has another backup or is inside one, or cannot be written.
    pub async fn create(
        location: &Location,
        key: PublicKey,
        cluster: &str,
    ) -> anyhow::Result<Self> {
        check_outside_of_backups(Path::new(&location.url)).await?;
        let storage = location.create().await?;
        let label = Label {
            format: FORMAT,
            cluster: cluster.to_owned(),
            key: key.hash(LABEL, &[]),
        };
        // A different label alone is no conflict: a failed attempt may have left one, but no data.
        if let Some(found) = read_label(&storage).await?
            && (found.cluster != label.cluster || found.key != label.key)
            && !storage.list(WEEKS).await?.is_empty()
        {
            let url = &storage.url;
            ensure!(
                found.cluster == cluster,
                "{url} has the backup of another cluster: choose another folder or prefix"
            );
            bail!(
                "{url} has a backup with another recovery key: name that key with --key, or choose another folder or prefix"
            );
        }
        storage.put(LABEL, serde_json::to_vec(&label)?).await?;
        Self::open(location, key).await
    }

    /// Opens a backup.
    ///
    /// # Errors
    /// When there is none, or it has another key.
    pub async fn open(location: &Location, key: PublicKey) -> anyhow::Result<Self> {
        let storage = location.open().await?;
        let (label, url) = (require_label(&storage).await?, &storage.url);
        ensure!(
            label.key == key.hash(LABEL, &[]),
            "this is not the recovery key of the backup in {url}"
        );
        Ok(Self {
            cluster: label.cluster,
            storage,
            key: Arc::new(key),
        })
    }

    /// Writes, reads and deletes an object.
    ///
    /// # Errors
    /// When one of these fails, or the place answers with other bytes.
    pub async fn try_out(&self, node: u32) -> anyhow::Result<()> {
        let name = self
            .put_sealed(&format!("trial-{node}"), Bytes::new())
            .await?;
        let read = self.get(&name).await;
        self.storage.delete(&name).await?;
        read.map(drop)
    }

    /// Whether another URL leads to this very place, and not to a copy of it.
    ///
    /// # Errors
    /// When this place cannot be written. The other one may be gone.
    pub async fn is_also_at(&self, other: &Location) -> anyhow::Result<bool> {
        // Encryption is randomized, so no copy of the backup has an object with this name.
        let name = self.put_sealed("trial-place", Bytes::new()).await?;
        let read = async { other.open().await?.get(&name).await };
        let read = tokio::time::timeout(OTHER_PLACE_WAIT, read).await;
        self.storage.delete(&name).await?;
        Ok(matches!(read, Ok(Ok(Some(_)))))
    }

    /// Whether the place is a bucket with versions, in which deleting only hides an object.
    ///
    /// # Errors
    /// When the repository fails.
    pub async fn keeps_versions(&self) -> anyhow::Result<bool> {
        self.storage.has_version(LABEL).await
    }

    /// Stores bytes that are no secret. Returns the name of the object.
    pub(crate) async fn put(&self, label: &str, bytes: Vec<u8>) -> anyhow::Result<String> {
        let name = format!("{label}.{}", self.key.hash(label, &bytes));
        self.storage.put(&name, bytes).await?;
        Ok(name)
    }

    /// Stores bytes that only the recovery key opens. Returns the name of the object.
    pub(crate) async fn put_sealed(&self, label: &str, plain: Bytes) -> anyhow::Result<String> {
        let key = Arc::clone(&self.key);
        let sealed = spawn_blocking(move || key.seal(&plain)).await??;
        self.put(label, sealed).await
    }

    /// The verified bytes of an object; `None`: it does not exist.
    pub(crate) async fn find(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        let (label, hash) = name.rsplit_once('.').unwrap_or((name, ""));
        for _ in 0..READS {
            match self.storage.get(name).await? {
                Some(bytes) if self.key.hash(label, &bytes) != hash => {}
                found => return Ok(found),
            }
        }
        Err(Damaged(name.to_owned()).into())
    }

    pub(crate) async fn get(&self, name: &str) -> anyhow::Result<Bytes> {
        let found = self.find(name).await?;
        found.with_context(|| format!("{name} is missing in {}", self.storage.url))
    }
}

/// Fails if `place` is inside the folder of another backup, because it would be deleted or moved
/// with that one.
async fn check_outside_of_backups(place: &Path) -> anyhow::Result<()> {
    let exists = |path: PathBuf| async move { tokio::fs::try_exists(path).await.unwrap_or(false) };
    if !place.is_absolute() || exists(place.join(LABEL)).await {
        return Ok(());
    }
    let folders: Vec<&Path> = place.ancestors().skip(1).collect();
    for folder in folders {
        ensure!(
            !(exists(folder.join(LABEL)).await && exists(folder.join(WEEKS)).await),
            "{} is inside the backup in {}: choose a folder outside of it",
            place.display(),
            folder.display()
        );
    }
    Ok(())
}

/// Opens the place of a backup, for what needs no key.
///
/// # Errors
/// When it has no backup.
pub async fn open_storage(location: &Location) -> anyhow::Result<Storage> {
    let storage = location.open().await?;
    require_label(&storage).await?;
    Ok(storage)
}

async fn require_label(storage: &Storage) -> anyhow::Result<Label> {
    let label = read_label(storage).await?;
    ensure!(
        label.is_some() || storage.list(WEEKS).await?.is_empty(),
        "the backup in {} has lost {LABEL}. Its recovery key still restores it, and in a live \
         cluster `folkmoot backup URL` writes the file again",
        storage.url
    );
    label.with_context(|| {
        format!(
            "{} has no backup: {LABEL} is missing. Check the URL, and that a folder is mounted. If \
             the place was emptied, begin a new backup with `folkmoot backup URL`",
            storage.url
        )
    })
}

async fn read_label(storage: &Storage) -> anyhow::Result<Option<Label>> {
    let Some(bytes) = storage.get(LABEL).await? else {
        return Ok(None);
    };
    let url = &storage.url;
    let label: Label =
        serde_json::from_slice(&bytes).with_context(|| format!("{LABEL} in {url} is damaged"))?;
    ensure!(
        label.format == FORMAT,
        "a newer version of Folkmoot has written the backup in {url}: use that version"
    );
    Ok(Some(label))
}

/// A backup with its recovery key.
#[derive(Clone)]
pub struct Reader {
    pub repository: Repository,
    key: Arc<RecoveryKey>,
}

impl Reader {
    /// Opens a backup.
    ///
    /// # Errors
    /// As [`Repository::open`].
    pub async fn open(
        location: &Location,
        key: impl Into<Arc<RecoveryKey>>,
    ) -> anyhow::Result<Self> {
        let key = key.into();
        let repository = Repository::open(location, key.public()).await?;
        Ok(Self { repository, key })
    }

    /// Opens a backup whose label is lost or damaged, without the id of its cluster.
    pub(crate) async fn without_label(location: &Location, key: Arc<RecoveryKey>) -> Option<Self> {
        let storage = location.open().await.ok()?;
        let label = storage.get(LABEL).await.ok()?;
        // Do not bypass an intact label, which may have rejected the key or this version.
        if label.is_some_and(|json| serde_json::from_slice::<serde_json::Map<_, _>>(&json).is_ok())
        {
            return None;
        }
        let repository = Repository {
            storage,
            cluster: String::new(),
            key: Arc::new(key.public()),
        };
        Some(Self { repository, key })
    }

    /// The content of a sealed object.
    pub(crate) async fn get(&self, name: &str) -> anyhow::Result<Bytes> {
        let (sealed, key) = (self.repository.get(name).await?, Arc::clone(&self.key));
        let plain = spawn_blocking(move || key.open(&sealed)).await?;
        Ok(plain.with_context(|| format!("cannot open {name}"))?.into())
    }

    /// The contents of sealed objects, in order. The next ones load while the caller works.
    pub(crate) fn get_all(&self, names: Vec<String>) -> BoxStream<'static, anyhow::Result<Bytes>> {
        let reader = self.clone();
        let loads = stream::iter(names).map(move |name| {
            let reader = reader.clone();
            tokio::spawn(async move { reader.get(&name).await })
        });
        loads.buffered(AT_ONCE).map(|loaded| loaded?).boxed()
    }
}
