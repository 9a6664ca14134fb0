//! Uploads and downloads of files.

mod body;
mod encrypted;
mod place;
mod source;

use std::fmt;
use std::io::SeekFrom;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use folkmoot_wire::proto::Attachment;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use futures_util::stream;
use rand::rngs::StdRng;
use reqwest::{Method, Response};
use serde::Deserialize;
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncSeekExt};

use crate::core::backoff::Backoff;
use crate::error::{ClientError, Result};
use crate::file_requests::{FileRequests, broken};
use crate::group::Group;
use body::Body;
use encrypted::{Decryption, EncryptedFile};
use source::{Source, unreadable};

/// Maximum number of bytes in one upload request. Some proxies forward only complete requests.
const PIECE: u64 = 8 * 1024 * 1024;
/// Minimum size of an upload request. When a proxy refuses a request as too large, its size is
/// halved; at this size, the upload fails instead.
const PIECE_MIN: u64 = 64 * 1024;
/// Bytes that are read from the disk at once.
const CHUNK: usize = 64 * 1024;
/// Number of consecutive failures after which an upload gives up. Lost connections do not count.
const TRIES: u32 = 10;
/// Maximum retry delay that an upload accepts. A longer one means that the user has uploaded too
/// much today, and the upload fails.
const PAUSE_MAX: Duration = Duration::from_secs(60);
/// Maximum size in bytes of a file that is forwarded by downloading it into memory and uploading it
/// again.
const REUPLOAD_MAX: usize = 128 * 1024 * 1024;

type Progress = Arc<dyn Fn(u64, u64) + Send + Sync>;

/// A file to upload. It tracks its progress, so that an interrupted upload can resume.
#[derive(Clone)]
pub struct Upload {
    source: Source,
    name: String,
    kind: String,
    is_group_picture: bool,
    /// The encrypted form of the file and its group, if it goes to an encrypted conversation.
    encrypted: Option<(GroupId, Arc<EncryptedFile>)>,
    progress: Option<Progress>,
    /// The path of the upload at the edge, once it has begun.
    begun: Option<String>,
    /// Number of bytes that the edge has.
    sent: u64,
    /// Maximum number of bytes in one request of this upload.
    piece: u64,
}

impl fmt::Debug for Upload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut upload = f.debug_struct("Upload");
        upload
            .field("path", &self.source.path)
            .field("size", &self.source.size);
        upload.finish_non_exhaustive()
    }
}

impl Upload {
    /// Prepares the upload of a file on disk.
    ///
    /// # Errors
    /// When the file cannot be read.
    pub async fn open(path: impl AsRef<Path>) -> Result<Self> {
        let path = path.as_ref().to_owned();
        let about = tokio::fs::metadata(&path)
            .await
            .map_err(|error| unreadable(&path, &error))?;
        let name = path
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        Ok(Self::new(
            name,
            Source {
                path,
                size: about.len(),
                blanked: Vec::new(),
                start: Bytes::new(),
            },
        ))
    }

    fn new(name: String, source: Source) -> Self {
        Self {
            source,
            name,
            kind: String::new(),
            is_group_picture: false,
            encrypted: None,
            progress: None,
            begun: None,
            sent: 0,
            piece: PIECE,
        }
    }

    /// Marks the file as the group's picture, which is never encrypted.
    #[must_use]
    pub fn group_picture(mut self) -> Self {
        self.is_group_picture = true;
        self
    }

    /// The number of bytes that the edge gets.
    fn size(&self) -> u64 {
        self.encrypted
            .as_ref()
            .map_or(self.source.size, |(_, file)| file.size())
    }

    /// Sets the media type, such as `text/csv`. The edge finds out most types by
    /// itself.
    #[must_use]
    pub fn kind(mut self, kind: impl Into<String>) -> Self {
        self.kind = kind.into();
        self
    }

    /// Calls `report` with the number of bytes sent and the size of the file.
    #[must_use]
    pub fn progress(mut self, report: impl Fn(u64, u64) + Send + Sync + 'static) -> Self {
        self.progress = Some(Arc::new(report));
        self
    }

    /// Halves the size of the upload's requests. Returns false if that cannot help, because the
    /// edge has refused the whole file or the requests are already small.
    fn halve_piece(&mut self) -> bool {
        let refused = self.piece.min(self.size().saturating_sub(self.sent));
        let helps = self.begun.is_some() && refused > PIECE_MIN;
        if helps {
            self.piece = refused.div_ceil(2);
        }
        helps
    }
}

/// The failures of an upload since its last progress.
#[derive(Default)]
struct Failures {
    /// All failures, including lost connections. This number sets the backoff.
    all: u32,
    /// The failures that count towards [`TRIES`]: all but lost connections.
    counted: u32,
}

impl Failures {
    /// Notes a failure, and returns whether the upload may try again. `is_lost` means that the
    /// connection was lost, which does not use up a try.
    fn allow_retry_after(&mut self, is_lost: bool) -> bool {
        self.all += 1;
        self.counted += u32::from(!is_lost);
        self.counted <= TRIES
    }
}

/// A download in progress.
pub struct Download(Body, Option<Box<Decryption>>);

impl fmt::Debug for Download {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Download").finish_non_exhaustive()
    }
}

impl Download {
    /// The next part of the file; `None` at its end.
    ///
    /// # Errors
    /// When the connection broke, or an encrypted file differs from the one that was sent. That may
    /// show only at the end, so do not use any part until then.
    pub async fn next(&mut self) -> Result<Option<Bytes>> {
        match &mut self.1 {
            Some(decryption) => decryption.next(&mut self.0).await,
            None => self.0.chunk().await,
        }
    }

    /// The rest of the file, in memory.
    ///
    /// # Errors
    /// When the connection broke.
    pub async fn bytes(self) -> Result<Bytes> {
        self.at_most(usize::MAX).await
    }

    /// Reads the rest of the file into memory. Fails if it has more than `limit` bytes.
    async fn at_most(mut self, limit: usize) -> Result<Bytes> {
        let mut bytes = Vec::new();
        while let Some(part) = self.next().await? {
            bytes.extend_from_slice(&part);
            if bytes.len() > limit {
                let detail =
                    format!("the file has more than {limit} bytes: save it, and upload it");
                return Err(Fault::new(Code::TooLarge, detail).into());
            }
        }
        Ok(bytes.into())
    }
}

/// The edge's JSON description of a file whose upload is complete.
#[derive(Deserialize)]
struct Finished {
    object: String,
    r#type: String,
    name: String,
    size: u64,
    #[serde(default)]
    width: u32,
    #[serde(default)]
    height: u32,
    #[serde(default)]
    thumbhash: String,
    thumbnail: Option<String>,
}

fn id_bytes(id: &str) -> Result<Bytes> {
    let id = id.parse::<ObjectId>();
    id.map(|id| id.to_bytes()).map_err(ClientError::protocol)
}

impl Group {
    fn files(&self) -> &FileRequests {
        self.client.files()
    }

    /// Uploads a file for this group, for [`Post::attach`](crate::Post::attach).
    /// Continues after lost connections. To pause, drop the future; the next call
    /// with the same `upload` continues.
    ///
    /// In an encrypted conversation, the file is encrypted, and gets no thumbnail.
    ///
    /// # Errors
    /// When the edge refuses the file, or fails ten times in a row, or the file cannot be read.
    pub async fn upload(&self, upload: &mut Upload) -> Result<Attachment> {
        self.encrypt_if_needed(upload).await?;
        let (backoff, mut rng) = (Backoff::default(), rand::make_rng::<StdRng>());
        let mut failures = Failures::default();
        loop {
            let before = upload.sent;
            let error = match self.try_upload(upload).await {
                Ok(file) => return Ok(file),
                Err(error) => error,
            };
            match error.code() {
                // The edge deleted the upload, or has more of it than the client knows.
                Some(Code::TargetNotFound) => upload.begun = None,
                Some(Code::Conflict) => {}
                Some(Code::TooLarge) if upload.halve_piece() => continue,
                _ if error.is_temporary() => {}
                _ => return Err(error),
            }
            let asked = error.retry_after();
            let is_lost = matches!(error, ClientError::Transport(_));
            if upload.sent > before {
                failures = Failures::default();
            }
            if asked > PAUSE_MAX || !failures.allow_retry_after(is_lost) {
                return Err(error);
            }
            tokio::time::sleep(backoff.delay(failures.all, asked, &mut rng)).await;
        }
    }

    async fn encrypt_if_needed(&self, upload: &mut Upload) -> Result<()> {
        let keys = self.keys()?.filter(|_| !upload.is_group_picture);
        if upload.encrypted.as_ref().map(|(group, _)| *group) != keys.as_ref().map(|_| self.id) {
            (upload.encrypted, upload.begun, upload.sent) = (None, None, 0);
            if let Some(keys) = keys {
                let file = EncryptedFile::new(keys, upload.source.clone()).await?;
                upload.encrypted = Some((self.id, Arc::new(file)));
            }
        }
        Ok(())
    }

    async fn try_upload(&self, upload: &mut Upload) -> Result<Attachment> {
        let files = self.files();
        let path = match upload.begun.clone() {
            Some(path) => path,
            None => {
                let path = self.begin_upload(upload).await?;
                upload.begun.insert(path).clone()
            }
        };
        let state = files.request(Method::HEAD, &path).await?;
        let mut offset = match files.send(state).await {
            Ok(state) => {
                upload.sent = offset_of(&state)?;
                upload.sent
            }
            // The edge may have finished the upload, and its answer was lost.
            Err(error) if error.code() == Some(Code::TargetNotFound) => upload.size(),
            Err(error) => return Err(error),
        };
        while offset < upload.size() {
            let piece = piece(upload, offset).await?;
            let request = files
                .request(Method::PATCH, &path)
                .await?
                .header("upload-offset", offset)
                .header("content-type", "application/offset+octet-stream")
                .body(piece);
            offset = offset_of(&files.send(request).await?)?;
            upload.sent = offset;
        }
        let finish = files.request(Method::POST, &path).await?;
        let finished = files.send(finish).await?.json::<Finished>().await;
        let file = finished.map_err(|error| broken(&error))?;
        if let Some((_, encrypted)) = &upload.encrypted {
            return Ok(encrypted.attachment(id_bytes(&file.object)?, &upload.name, &upload.kind));
        }
        Ok(Attachment {
            object: id_bytes(&file.object)?,
            r#type: file.r#type,
            name: file.name,
            size: file.size,
            width: file.width,
            height: file.height,
            thumbhash: STANDARD.decode(file.thumbhash).unwrap_or_default().into(),
            thumbnail: file
                .thumbnail
                .as_deref()
                .map(id_bytes)
                .transpose()?
                .unwrap_or_default(),
            ..Attachment::default()
        })
    }

    /// Creates the upload at the edge, and returns its path.
    async fn begin_upload(&self, upload: &Upload) -> Result<String> {
        let (name, kind) = match (self.id.is_encrypted(), upload.is_group_picture) {
            (true, false) => ("", "application/octet-stream"),
            // The edge inspects a file only if it is declared with an image type.
            (true, true) => ("", "image/jpeg"),
            (false, _) => (upload.name.as_str(), upload.kind.as_str()),
        };
        let (name, kind) = (STANDARD.encode(name), STANDARD.encode(kind));
        let request = self
            .files()
            .request(Method::POST, &format!("/{}", self.id))
            .await?
            .header("upload-length", upload.size())
            .header(
                "upload-metadata",
                format!("filename {name},filetype {kind}"),
            );
        let created = self.files().send(request).await?;
        let location = created.headers().get("location");
        let location = location
            .and_then(|value| value.to_str().ok())
            .unwrap_or_default();
        let id = location.rsplit('/').next().unwrap_or_default();
        Ok(format!("/uploads/{id}"))
    }

    /// Downloads a file by its id, which is the `object` or `thumbnail` of an attachment. In an
    /// encrypted conversation, this works only for the group's picture: use
    /// [`Group::download_file`] for attachments.
    ///
    /// # Errors
    /// When there is no such file in this group, or no edge is reachable.
    pub async fn download(&self, file: &[u8]) -> Result<Download> {
        let download = self.download_with(file, "").await?;
        if self.id.is_encrypted() && !download.0.kind().starts_with("image/") {
            let detail = "the file is encrypted: read it with `download_file`";
            return Err(Fault::new(Code::Invalid, detail).into());
        }
        Ok(download)
    }

    /// Downloads an attachment, and decrypts it if it is encrypted.
    ///
    /// # Errors
    /// As [`Group::download`].
    pub async fn download_file(&self, file: &Attachment) -> Result<Download> {
        self.download_opened(&file.object, &file.key, &file.hash)
            .await
    }

    /// Downloads the thumbnail of an attachment, and decrypts it if it is encrypted.
    ///
    /// # Errors
    /// As [`Group::download`].
    pub async fn download_thumbnail(&self, file: &Attachment) -> Result<Download> {
        self.download_opened(&file.thumbnail, &file.thumbnail_key, &file.thumbnail_hash)
            .await
    }

    /// Downloads a file. In an encrypted conversation, decrypts it with `key` and checks its
    /// `hash`.
    async fn download_opened(&self, file: &[u8], key: &[u8], hash: &Bytes) -> Result<Download> {
        let decryption = self
            .keys()?
            .map(|keys| Decryption::new(keys, key, hash))
            .transpose()?;
        let Download(body, _) = self.download_with(file, "").await?;
        Ok(Download(body, decryption.map(Box::new)))
    }

    /// Copies a file into or out of an encrypted conversation by downloading and uploading it
    /// again, so that no node sees the same file twice.
    pub(crate) async fn reupload_file(&self, file: &Attachment, to: &Group) -> Result<Attachment> {
        let start = self
            .download_file(file)
            .await?
            .at_most(REUPLOAD_MAX)
            .await?;
        let source = Source {
            path: PathBuf::new(),
            size: start.len() as u64,
            blanked: Vec::new(),
            start,
        };
        let mut upload = Upload::new(file.name.clone(), source).kind(&file.r#type);
        let mut copy = to.upload(&mut upload).await?;
        if copy.width == 0 {
            (copy.width, copy.height) = (file.width, file.height);
            copy.thumbhash.clone_from(&file.thumbhash);
        }
        (copy.duration_ms, copy.waveform) = (file.duration_ms, file.waveform.clone());
        Ok(copy)
    }

    /// Downloads a file by its id without decrypting it. `query` is appended to the URL.
    pub(crate) async fn download_with(&self, file: &[u8], query: &str) -> Result<Download> {
        let file = ObjectId::from_slice(file).map_err(|error| {
            let fault = Fault::new(Code::Invalid, error.to_string());
            ClientError::from(fault)
        })?;
        let path = format!("/{}/{file}{query}", self.id);
        Ok(Download(Body::open(self.files(), path).await?, None))
    }

    /// Copies files for a message in another group. Returns the new ids.
    pub(crate) async fn copy_files(&self, files: &[Bytes], to: &Group) -> Result<Vec<Bytes>> {
        let ids = files.iter().filter_map(|id| ObjectId::from_slice(id).ok());
        let ids: Vec<String> = ids.map(|id| id.to_string()).collect();
        let wanted = json!({ "from": self.id.to_string(), "objects": ids });
        let request = self
            .files()
            .request(Method::POST, &format!("/{}/copies", to.id))
            .await?
            .json(&wanted);
        let copies = self
            .files()
            .send(request)
            .await?
            .json::<Vec<String>>()
            .await;
        let copies = copies.map_err(|error| broken(&error))?;
        copies.iter().map(|id| id_bytes(id)).collect()
    }
}

fn offset_of(response: &Response) -> Result<u64> {
    let offset = response.headers().get("upload-offset");
    let offset = offset.and_then(|value| value.to_str().ok()?.parse().ok());
    offset.ok_or_else(|| ClientError::Protocol("an upload without an offset".into()))
}

/// Returns the body of the upload request that starts at `offset`. An unencrypted file is read from
/// disk while it is sent.
async fn piece(upload: &Upload, offset: u64) -> Result<reqwest::Body> {
    if let Some((_, file)) = &upload.encrypted {
        let (size, report) = (upload.source.size, upload.progress.clone());
        let bytes = file.read(offset, upload.piece).await?;
        let chunks = (0..bytes.len()).step_by(CHUNK).map(move |start| {
            let end = bytes.len().min(start + CHUNK);
            if let Some(report) = &report {
                report(size.min(offset + end as u64), size);
            }
            Ok::<_, std::io::Error>(bytes.slice(start..end))
        });
        return Ok(reqwest::Body::wrap_stream(stream::iter(chunks)));
    }
    if !upload.source.start.is_empty() {
        return Ok(upload.source.read(offset, upload.piece).await?.into());
    }
    let fault = |error: std::io::Error| unreadable(&upload.source.path, &error);
    let mut file = tokio::fs::File::open(&upload.source.path)
        .await
        .map_err(fault)?;
    file.seek(SeekFrom::Start(offset)).await.map_err(fault)?;
    let (size, report) = (upload.size(), upload.progress.clone());
    let start = (file.take(upload.piece), offset);
    let chunks = stream::try_unfold(start, move |(mut file, sent)| {
        let report = report.clone();
        async move {
            let mut chunk = Vec::with_capacity(CHUNK);
            let read = (&mut file)
                .take(CHUNK as u64)
                .read_to_end(&mut chunk)
                .await?;
            let sent = sent + read as u64;
            if let Some(report) = report.filter(|_| read > 0) {
                report(sent, size);
            }
            let next = (Bytes::from(chunk), (file, sent));
            Ok::<_, std::io::Error>((read > 0).then_some(next))
        }
    });
    Ok(reqwest::Body::wrap_stream(chunks))
}

#[cfg(test)]
mod tests {
    use super::{Failures, TRIES};

    #[test]
    fn an_outage_uses_up_no_tries_of_an_upload() {
        let mut failures = Failures::default();
        assert!((0..100).all(|_| failures.allow_retry_after(true)));
        assert!((0..TRIES).all(|_| failures.allow_retry_after(false)));
        assert!(failures.allow_retry_after(true));
        assert!(!failures.allow_retry_after(false));
    }
}
