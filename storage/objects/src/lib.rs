//! Objects in a folder or in S3. An object is complete and durable, or it does not exist.

mod deadlines;
mod fence;
#[cfg(test)]
mod tests;
mod tokens;
mod transfer;

use std::error::Error;
use std::fmt;
use std::io::{ErrorKind, Read, Seek, SeekFrom};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;
use futures_util::stream::{BoxStream, StreamExt};
use object_store::aws::{AmazonS3Builder, Checksum};
use object_store::local::LocalFileSystem;
use object_store::path::Path as Name;
use object_store::{ObjectStore, ObjectStoreExt, RetryConfig};
// Without its feature for TLS, object_store does not compile.
use reqwest as _;

pub use fence::{ClusterState, Fence, Fenced};
pub use tokens::Tokens;
use transfer::Transfers;

/// Maximum number of retries of a request to S3.
const S3_RETRIES: usize = 3;
/// The largest object that S3 copies with one request, in bytes.
const S3_COPY_MAX: u64 = 5_000_000_000;
/// The environment variables that provide the credentials of a pod's, task's or person's AWS role.
/// Without them, the role of the instance is used. Other variables, such as `AWS_ENDPOINT_URL_S3`,
/// are ignored because they would lead to another bucket.
const ROLE_VARIABLES: [&str; 11] = [
    "AWS_ACCESS_KEY_ID",
    "AWS_SECRET_ACCESS_KEY",
    "AWS_SESSION_TOKEN",
    "AWS_WEB_IDENTITY_TOKEN_FILE",
    "AWS_ROLE_ARN",
    "AWS_ROLE_SESSION_NAME",
    "AWS_ENDPOINT_URL_STS",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
    "AWS_METADATA_ENDPOINT",
];

/// Why an operation on an object failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ObjectError {
    /// There is no such object.
    #[error("there is no such object")]
    NotFound,
    /// The disk is full.
    #[error("the disk is full")]
    Full,
    /// The [`Fence`] has refused the change.
    #[error("{0}")]
    Fenced(Fenced),
    /// The folder or the server failed. The same operation may succeed later.
    #[error("{0}")]
    Failed(String),
}

type Result<T> = std::result::Result<T, ObjectError>;

impl From<object_store::Error> for ObjectError {
    fn from(error: object_store::Error) -> Self {
        if matches!(error, object_store::Error::NotFound { .. }) {
            return Self::NotFound;
        }
        let mut cause: Option<&(dyn Error + 'static)> = Some(&error);
        while let Some(inner) = cause {
            let io = inner.downcast_ref::<std::io::Error>();
            if io.is_some_and(is_full) {
                return Self::Full;
            }
            cause = inner.source();
        }
        Self::Failed(error.to_string())
    }
}

impl From<std::io::Error> for ObjectError {
    fn from(error: std::io::Error) -> Self {
        match error.kind() {
            ErrorKind::NotFound => Self::NotFound,
            _ if is_full(&error) => Self::Full,
            _ => Self::Failed(error.to_string()),
        }
    }
}

fn is_full(error: &std::io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded
    )
}

/// A bucket of an S3 server.
#[derive(Clone, Default)]
pub struct Bucket {
    pub name: String,
    /// The address of the server. `None`: that of AWS for the region.
    pub endpoint: Option<String>,
    /// Whether URLs have the bucket's name in the host (virtual-hosted style), instead of in the
    /// path.
    pub is_in_host: bool,
    pub region: String,
    pub key_id: String,
    pub secret: String,
    /// The session token that belongs to a temporary access key.
    pub session_token: Option<String>,
    /// Whether to get credentials from the AWS role of the machine or pod, instead of using
    /// `key_id` and `secret`.
    pub uses_role: bool,
    /// Whether writes carry a checksum. Object Lock demands it, and some servers refuse it.
    pub sends_checksums: bool,
}

impl Bucket {
    fn builder_with_credentials(&self) -> AmazonS3Builder {
        if self.uses_role {
            return builder_with_role(|name| std::env::var(name).ok());
        }
        let builder = AmazonS3Builder::new()
            .with_access_key_id(&self.key_id)
            .with_secret_access_key(&self.secret);
        match &self.session_token {
            Some(token) => builder.with_token(token),
            None => builder,
        }
    }

    /// Checks that the settings fit into a URL or a header. Otherwise `object_store` would panic at
    /// its first request.
    fn check(&self) -> Result<()> {
        let invalid = |what: &str| Err(ObjectError::Failed(what.to_owned()));
        if !fits_into_url(&self.name) || !fits_into_url(&self.region) {
            return invalid(
                "the name of the bucket or its region has a character that no URL can have",
            );
        }
        let token = self.session_token.as_deref().unwrap_or_default();
        if self.key_id.contains(char::is_control) || token.contains(char::is_control) {
            return invalid("the access key has a line break or another control character");
        }
        let Some(endpoint) = self.full_endpoint() else {
            let name = if self.is_in_host { &self.name } else { "s3" };
            return match is_url(&format!("https://{name}.{}.amazonaws.com", self.region)) {
                true => Ok(()),
                false => invalid("AWS has no bucket or region with such a name"),
            };
        };
        match is_url(&endpoint) {
            true => Ok(()),
            false => invalid("the endpoint must be a URL such as https://s3.example.org"),
        }
    }

    /// The endpoint as `object_store` wants it: with `is_in_host`, the bucket's name is part of the
    /// host.
    fn full_endpoint(&self) -> Option<String> {
        let endpoint = self.endpoint.as_deref()?.trim_end_matches('/');
        Some(match self.is_in_host {
            true => endpoint.replacen("://", &format!("://{}.", self.name), 1),
            false => endpoint.to_owned(),
        })
    }
}

fn fits_into_url(text: &str) -> bool {
    let fits = |byte: u8| byte.is_ascii_graphic() && !b"\"<>`\\^{}|?#".contains(&byte);
    text.bytes().all(fits)
}

fn is_url(text: &str) -> bool {
    let scheme = text
        .split_once("://")
        .map(|(scheme, _)| scheme.to_ascii_lowercase());
    matches!(scheme.as_deref(), Some("http" | "https"))
        && fits_into_url(text)
        && reqwest::Url::parse(text).is_ok()
}

/// Returns a builder with the credentials from `ROLE_VARIABLES`. The callback `variable` reads an
/// environment variable.
fn builder_with_role(variable: impl Fn(&str) -> Option<String>) -> AmazonS3Builder {
    let mut builder = AmazonS3Builder::new();
    for name in ROLE_VARIABLES {
        let value = variable(name).filter(|value| !value.is_empty());
        if let (Ok(key), Some(value)) = (name.to_ascii_lowercase().parse(), value) {
            builder = builder.with_config(key, value);
        }
    }
    builder
}

impl fmt::Debug for Bucket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Bucket({})", self.name)
    }
}

/// The metadata of an object, as [`Objects::list`] returns it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listed {
    pub name: String,
    /// When the object was last modified, in milliseconds since 1970.
    pub changed_ms: u64,
    /// The size in bytes.
    pub size: u64,
}

/// An object store in a folder or in S3. The names of objects are paths with `/`.
#[derive(Debug, Clone)]
pub struct Objects {
    store: Arc<dyn ObjectStore>,
    /// The local folder with the objects; `None` if they are in S3.
    folder: Option<PathBuf>,
    transfers: Arc<Transfers>,
    fence: Arc<Fence>,
}

impl Objects {
    /// Opens a folder, and creates it if it is missing.
    ///
    /// # Errors
    /// When the folder cannot be used.
    pub fn in_folder(folder: &Path) -> Result<Self> {
        std::fs::create_dir_all(folder)?;
        let folder = folder.canonicalize()?;
        let store = LocalFileSystem::new_with_prefix(&folder)?.with_fsync(true);
        Ok(Self {
            store: Arc::new(store),
            folder: Some(folder),
            transfers: Arc::default(),
            fence: Arc::default(),
        })
    }

    /// Uses a bucket. This sends no request yet.
    ///
    /// # Errors
    /// When the address of the server, a name or the key has an invalid form.
    pub fn in_bucket(bucket: &Bucket) -> Result<Self> {
        bucket.check()?;
        let retry = RetryConfig {
            max_retries: S3_RETRIES,
            retry_timeout: deadlines::SILENCE,
            ..RetryConfig::default()
        };
        let mut builder = bucket
            .builder_with_credentials()
            .with_bucket_name(&bucket.name)
            .with_region(&bucket.region)
            .with_virtual_hosted_style_request(bucket.is_in_host)
            // Not all servers know the request that deletes several objects.
            .with_disable_bulk_delete(true)
            .with_http_connector(deadlines::Connector)
            .with_retry(retry);
        if bucket.sends_checksums {
            builder = builder.with_checksum_algorithm(Checksum::SHA256);
        }
        if let Some(endpoint) = &bucket.full_endpoint() {
            builder = builder
                .with_endpoint(endpoint)
                .with_allow_http(endpoint.to_ascii_lowercase().starts_with("http://"));
        }
        Ok(Self {
            store: Arc::new(builder.build()?),
            folder: None,
            transfers: Arc::default(),
            fence: Arc::default(),
        })
    }

    /// The fence that each change must pass. Clones share it.
    #[must_use]
    pub fn fence(&self) -> &Arc<Fence> {
        &self.fence
    }

    /// Returns this object store with another fence.
    #[must_use]
    pub fn behind(self, fence: Arc<Fence>) -> Self {
        Self { fence, ..self }
    }

    /// Returns a handle to this object store without a fence. Only for changes that cannot harm
    /// another cluster, such as the objects by which clusters notice each other.
    #[must_use]
    pub fn unfenced(&self) -> Self {
        self.clone().behind(Arc::default())
    }

    /// Whether all nodes see the same objects: true for a bucket, false for a local folder.
    #[must_use]
    pub fn is_shared(&self) -> bool {
        self.folder.is_none()
    }

    /// Checks that the bucket accepts the credentials, or that an object can be written to the
    /// folder.
    ///
    /// # Errors
    /// When the check fails.
    pub async fn try_out(&self) -> Result<()> {
        if self.is_shared() {
            return self.list("runs").next().await.transpose().map(drop);
        }
        self.put("trial", "").await?;
        self.delete("trial").await
    }

    /// Stores a small object.
    ///
    /// # Errors
    /// When the folder or the server fails.
    pub async fn put(&self, name: &str, bytes: impl Into<Bytes>) -> Result<()> {
        self.fence.pass(Fence::check_write).await?;
        match self.store.put(&Name::from(name), bytes.into().into()).await {
            Ok(_) => Ok(()),
            // For a write, "not found" means that the bucket is missing, not an object.
            Err(error @ object_store::Error::NotFound { .. }) => {
                Err(ObjectError::Failed(error.to_string()))
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Stores a file as an object. For a folder, this moves the file, which must be on the same
    /// disk.
    ///
    /// # Errors
    /// When the folder or the server fails. The file then still exists.
    pub async fn put_file(&self, name: &str, file: &Path) -> Result<()> {
        self.fence.pass(Fence::check_write).await?;
        match &self.folder {
            Some(folder) => self.take_file(folder, name, file).await,
            None => self.send_file(name, file).await,
        }
    }

    /// Syncs `file`, which must be inside `folder`, and renames it to the object `name`.
    async fn take_file(&self, folder: &Path, name: &str, file: &Path) -> Result<()> {
        tokio::fs::File::open(file).await?.sync_all().await?;
        // Renames through the object store, which also syncs the folders. For that, the file must
        // be inside the folder.
        let file = file.canonicalize()?;
        let from = file.strip_prefix(folder).ok().and_then(Path::to_str);
        let from = from.ok_or_else(|| {
            let what = format!("{} is not in the folder of the objects", file.display());
            ObjectError::Failed(what)
        })?;
        Ok(self
            .store
            .rename(&Name::from(from), &Name::from(name))
            .await?)
    }

    async fn send_file(&self, name: &str, file: &Path) -> Result<()> {
        let (name, size) = (Name::from(name), tokio::fs::metadata(file).await?.len());
        let read = |range| read_file(file, range);
        self.transfers.send(&*self.store, &name, size, read).await
    }

    /// Reads an object.
    ///
    /// # Errors
    /// When there is no such object, or the folder or the server fails.
    pub async fn get(&self, name: &str) -> Result<Bytes> {
        Ok(self.store.get(&Name::from(name)).await?.bytes().await?)
    }

    /// The size of an object, in bytes.
    ///
    /// # Errors
    /// As [`Objects::get`].
    pub async fn size(&self, name: &str) -> Result<u64> {
        Ok(self.store.head(&Name::from(name)).await?.size)
    }

    /// Whether an object has a version id, as in a bucket that keeps deleted objects. Use it only
    /// for small objects, because it requests the content too.
    ///
    /// # Errors
    /// As [`Objects::get`].
    pub async fn has_version(&self, name: &str) -> Result<bool> {
        let version = self.store.get(&Name::from(name)).await?.meta.version;
        Ok(version.is_some_and(|version| version != "null"))
    }

    /// Reads a part of an object, or less if the object ends within that part.
    ///
    /// # Errors
    /// As [`Objects::get`].
    pub async fn read(&self, name: &str, range: Range<u64>) -> Result<Bytes> {
        let name = Name::from(name);
        match &self.folder {
            // `object_store` would first fill its buffer with zeros, byte by byte in an unoptimised
            // build.
            Some(folder) => read_file(&folder.join(name.to_string()), range).await,
            None => Ok(self.store.get_range(&name, range).await?),
        }
    }

    /// Copies an object with `size` bytes. If it is too large for S3 to copy in one request, this
    /// node downloads and uploads it.
    ///
    /// # Errors
    /// As [`Objects::get`].
    pub async fn copy(&self, from: &str, to: &str, size: u64) -> Result<()> {
        self.fence.pass(Fence::check_write).await?;
        let to = Name::from(to);
        if self.is_shared() && size > S3_COPY_MAX {
            let read = |range| self.read(from, range);
            return self.transfers.send(&*self.store, &to, size, read).await;
        }
        Ok(self.store.copy(&Name::from(from), &to).await?)
    }

    /// Deletes an object. Succeeds if there is none.
    ///
    /// # Errors
    /// When the folder or the server fails.
    pub async fn delete(&self, name: &str) -> Result<()> {
        self.fence.pass(Fence::check_delete).await?;
        match self
            .store
            .delete(&Name::from(name))
            .await
            .map_err(Into::into)
        {
            Err(ObjectError::NotFound) => Ok(()),
            result => result,
        }
    }

    /// Lists the objects whose names begin with the folder `prefix`, in any order.
    pub fn list(&self, prefix: &str) -> BoxStream<'static, Result<Listed>> {
        let found = self.store.list(Some(&Name::from(prefix)));
        let listed = found.map(|found| {
            let found = found?;
            Ok(Listed {
                name: found.location.to_string(),
                changed_ms: found.last_modified.timestamp_millis().unsigned_abs(),
                size: found.size,
            })
        });
        listed.boxed()
    }
}

async fn read_file(path: &Path, range: Range<u64>) -> Result<Bytes> {
    let (path, length) = (path.to_owned(), range.end - range.start);
    let read = tokio::task::spawn_blocking(move || -> std::io::Result<Vec<u8>> {
        let mut file = std::fs::File::open(path)?;
        file.seek(SeekFrom::Start(range.start))?;
        let mut bytes = Vec::with_capacity(length as usize);
        if file.take(length).read_to_end(&mut bytes)? == 0 && length > 0 {
            return Err(ErrorKind::UnexpectedEof.into());
        }
        Ok(bytes)
    });
    let bytes = read.await.map_err(std::io::Error::other)??;
    Ok(bytes.into())
}
