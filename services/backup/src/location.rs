//! Where a backup is: a folder, or a prefix in an S3 bucket.

use std::path::PathBuf;

use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use folkmoot_object_store::{Bucket, Listed, ObjectError, Objects};
use futures_util::TryStreamExt;
use serde::{Deserialize, Serialize};

/// The URL of a backup, and the access key if it is in S3.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Location {
    /// An absolute path, or `s3://BUCKET/PREFIX` with the optional parameters `endpoint`, `region`,
    /// `addressing` and `credentials`.
    pub url: String,
    #[serde(default)]
    pub key_id: String,
    #[serde(default)]
    pub secret: String,
    /// The third part of a temporary access key. A cluster never stores one, because it expires.
    #[serde(skip)]
    pub session_token: Option<String>,
    /// Whether the bucket has accepted a write with a checksum.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sends_checksums: bool,
}

enum Target {
    Folder(PathBuf),
    Bucket(Bucket, String),
}

impl Location {
    fn target(&self) -> anyhow::Result<Target> {
        let Some(rest) = self.url.strip_prefix("s3://") else {
            ensure!(
                self.url.starts_with('/'),
                "the place of a backup must be a folder such as /mnt/backups/chat, or s3://BUCKET/PREFIX"
            );
            return Ok(Target::Folder(PathBuf::from(&self.url)));
        };
        let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./".contains(c);
        let mut parts = path.split('/').filter(|part| !part.is_empty());
        let name = parts.next().filter(|_| path.chars().all(is_plain));
        let name = name.context("after s3:// must follow a bucket and an optional prefix, of letters, digits and - _ . /")?;
        let mut bucket = Bucket {
            name: name.to_owned(),
            endpoint: None,
            is_in_host: false,
            region: "us-east-1".to_owned(),
            key_id: self.key_id.clone(),
            secret: self.secret.clone(),
            session_token: self.session_token.clone(),
            uses_role: false,
            sends_checksums: self.sends_checksums,
        };
        for (parameter, value) in form_urlencoded::parse(query.as_bytes()) {
            let is_http = value.starts_with("https://") || value.starts_with("http://");
            match (&*parameter, &*value) {
                ("endpoint", _) if is_http => bucket.endpoint = Some(value.to_string()),
                ("region", region) => region.clone_into(&mut bucket.region),
                ("addressing", "host" | "path") => bucket.is_in_host = value == "host",
                ("credentials", "role") => bucket.uses_role = true,
                _ => bail!(
                    "the parameter `{parameter}` of the URL is unknown or wrong: there are endpoint=https://HOST, region=NAME, addressing=host and credentials=role"
                ),
            }
        }
        ensure!(
            bucket.uses_role || (!self.key_id.is_empty() && !self.secret.is_empty()),
            "a bucket needs an access key: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add credentials=role to the URL"
        );
        let prefix = parts.map(|part| format!("{part}/")).collect();
        Ok(Target::Bucket(bucket, prefix))
    }

    /// Whether each machine uses its own role of AWS instead of the access key.
    #[must_use]
    pub fn uses_role(&self) -> bool {
        matches!(self.target(), Ok(Target::Bucket(bucket, _)) if bucket.uses_role)
    }

    /// Opens the place. A missing folder is an error, because its disk may not be mounted.
    ///
    /// # Errors
    /// When the URL is invalid, or the folder cannot be used.
    pub async fn open(&self) -> anyhow::Result<Storage> {
        self.open_with(false).await
    }

    /// Opens the place, and creates a missing folder.
    ///
    /// # Errors
    /// As [`open`](Self::open).
    pub async fn create(&self) -> anyhow::Result<Storage> {
        self.open_with(true).await
    }

    async fn open_with(&self, creates_folder: bool) -> anyhow::Result<Storage> {
        let target = self.target()?;
        // A folder on the network can hang, and an S3 client reads the system's certificates.
        let opening = tokio::task::spawn_blocking(move || match target {
            Target::Folder(folder) => {
                let is_usable = creates_folder || folder.is_dir();
                ensure!(is_usable, "there is no folder {}", folder.display());
                let objects = Objects::in_folder(&folder)
                    .with_context(|| format!("cannot use the folder {}", folder.display()))?;
                anyhow::Ok((objects, String::new()))
            }
            Target::Bucket(bucket, prefix) => Ok((Objects::in_bucket(&bucket)?, prefix)),
        });
        let (objects, prefix) = opening.await??;
        let url = self.url.clone();
        Ok(Storage {
            url,
            objects,
            prefix,
        })
    }
}

/// The objects at a [`Location`], by their names without the prefix.
#[derive(Clone)]
pub struct Storage {
    pub(crate) url: String,
    objects: Objects,
    prefix: String,
}

impl Storage {
    /// Returns the underlying object store, and the full name that this folder of the backup has in
    /// it.
    #[must_use]
    pub fn folder(&self, name: &str) -> (&Objects, String) {
        (&self.objects, self.full_name(name))
    }

    pub(crate) async fn put(&self, name: &str, bytes: Vec<u8>) -> anyhow::Result<()> {
        let written = self.objects.put(&self.full_name(name), bytes).await;
        written.with_context(|| format!("cannot write to {}", self.url))
    }

    /// Reads an object, or returns `None` if it does not exist.
    pub(crate) async fn get(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        match self.objects.get(&self.full_name(name)).await {
            Ok(bytes) => Ok(Some(bytes)),
            Err(ObjectError::NotFound) => Ok(None),
            Err(error) => Err(error).with_context(|| format!("cannot read from {}", self.url)),
        }
    }

    /// Whether the storage reports a version id for this object, as a bucket with versioning does.
    pub(crate) async fn has_version(&self, name: &str) -> anyhow::Result<bool> {
        let answer = self.objects.has_version(&self.full_name(name)).await;
        answer.with_context(|| format!("cannot read from {}", self.url))
    }

    pub(crate) async fn delete(&self, name: &str) -> anyhow::Result<()> {
        let deleted = self.objects.delete(&self.full_name(name)).await;
        deleted.with_context(|| format!("cannot delete in {}", self.url))
    }

    /// All objects in a folder and below it.
    pub(crate) async fn list(&self, folder: &str) -> anyhow::Result<Vec<Listed>> {
        let objects = self.objects.list(&self.full_name(folder));
        let listed: Result<Vec<Listed>, _> = objects.try_collect().await;
        let mut listed = listed.with_context(|| format!("cannot list {}", self.url))?;
        for object in &mut listed {
            if let Some(name) = object.name.strip_prefix(&self.prefix) {
                object.name = name.to_owned();
            }
        }
        Ok(listed)
    }

    fn full_name(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }
}
