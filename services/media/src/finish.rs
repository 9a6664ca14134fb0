//! Turns a complete upload into a file that messages can name.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use folkmoot_ports::media::{NewFile, object_name};
use folkmoot_wire::proto::{Attachment, StoredObject, StoredUpload};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, RegionId, Slot, UserId, limits};
use tokio::io::AsyncReadExt;
use tokio::task::spawn_blocking;

use crate::Media;
use crate::checksums;
use crate::content::kind;
use crate::content::metadata::{self, Cleaned};
use crate::content::picture::{self, Picture, Preview};
use crate::objects::{disk, failed};
use crate::uploads::{self, LockedUpload, has_room};

/// Maximum length of a suffix that counts as a file name's extension, in bytes.
const EXTENSION_MAX: usize = 32;

/// A name that is safe to show and to store: without control characters and without folders.
pub(crate) fn clean_name(name: &str) -> String {
    // Bidirectional control characters, which can reverse text and so disguise a name's extension.
    let turns = |c: char| matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let last = name.rsplit(['/', '\\']).next().unwrap_or_default();
    let clean = last.replace(|c: char| c.is_control() || turns(c), "");
    match clean.trim() {
        "" | "." | ".." => "file".to_owned(),
        clean => shorten(clean),
    }
}

/// Cuts a name that is too long. Keeps the extension, by which computers choose a program.
fn shorten(name: &str) -> String {
    let dot = name.rfind('.');
    let dot = dot.filter(|dot| name.len() - dot <= EXTENSION_MAX);
    let stem = &name[..dot.unwrap_or(name.len())];
    let stem = stem.trim_suffix(".tar");
    let extension = &name[stem.len()..];
    let end = stem.floor_char_boundary(limits::FILE_NAME_MAX - extension.len());
    format!("{}{extension}", &stem[..end])
}

impl Media {
    /// Stores a file that an application sends in a single request. Such an upload cannot be
    /// resumed, so it is deleted if it fails.
    pub(crate) async fn store_whole(
        self: &Arc<Self>,
        group: GroupId,
        new: NewFile,
    ) -> Result<StoredObject, Fault> {
        self.check_size(new.size)?;
        // No region has the number 0, so no user has this id.
        let application = UserId::new(RegionId(0), Slot(0), [0; 11]);
        let record = StoredUpload {
            group: group.to_bytes(),
            user: application.to_bytes(),
            head: self.head_of(group).await?,
            size: new.size,
            name: clean_name(&new.name),
            r#type: new.media_type,
        };
        let (file, _) = self.begin_upload(group, record).await?;
        let stored = match self.append_at_owner(file, application, 0, new.bytes).await {
            Ok(_) => Box::pin(self.finish_at_owner(file, application)).await,
            Err(fault) => Err(fault),
        };
        if stored.is_err() {
            // If this fails too, the upload expires.
            let _ = self.end_at_owner(file, application).await;
        }
        stored.map_err(|fault| match fault.code {
            Code::TargetNotFound => Fault::new(Code::Unavailable, "the upload was interrupted"),
            _ => fault,
        })
    }

    /// Finishes an upload. Idempotent: a second call returns the same record.
    pub(crate) async fn finish_upload(
        self: &Arc<Self>,
        file: ObjectId,
        user: UserId,
    ) -> Result<StoredObject, Fault> {
        let open = match self.uploads.take(&file, user).await {
            Ok(open) => open,
            // An earlier request may have finished it.
            Err(fault) => {
                return self.finished_upload(file, user, fault).await;
            }
        };
        let media = Arc::clone(self);
        // Run it in its own task, so that a client's disconnect does not cancel it halfway.
        let finished = tokio::spawn(async move { media.finish(file, open).await });
        finished
            .await
            .unwrap_or_else(|_| Err(Code::Internal.into()))
    }

    /// Returns the file's record if this user has already finished the upload, and otherwise
    /// `fault`.
    pub(crate) async fn finished_upload(
        &self,
        file: ObjectId,
        user: UserId,
        fault: Fault,
    ) -> Result<StoredObject, Fault> {
        match self.record(&file, None).await {
            Ok(record) if record.user == user.to_bytes() => Ok((*record).clone()),
            Err(unreadable) if unreadable.code != Code::NotFound && self.is_owner(&file) => {
                Err(unreadable)
            }
            _ => Err(fault),
        }
    }

    /// Stores the file and its preview, and waits for their second replicas.
    async fn finish(&self, file: ObjectId, open: LockedUpload) -> Result<StoredObject, Fault> {
        let group = GroupId::from_slice(&open.record.group).map_err(|_| Code::Internal)?;
        let Ok(_permit) = self.confirmed_permit(group).await else {
            // The upload is older than the jurisdiction. The next one gets an owner there.
            open.delete().await?;
            return Err(uploads::missing());
        };
        let record = self.store_upload(file, &open).await?;
        let preview = async {
            if let Some(attachment) = &record.attachment
                && let Ok(preview) = ObjectId::from_slice(&attachment.thumbnail)
            {
                self.replicate_new(preview, &record).await;
            }
        };
        tokio::join!(self.replicate_new(file, &record), preview);
        open.delete().await?;
        Ok(record)
    }

    /// Removes the metadata of a complete upload, and stores its content, its preview and its
    /// record. Returns the existing record if the file is stored already.
    async fn store_upload(
        &self,
        file: ObjectId,
        open: &LockedUpload,
    ) -> Result<StoredObject, Fault> {
        // After a crash, an upload can still exist although it was finished. A message may name the
        // file by now.
        match self.records.read(&file).await {
            Ok(record) => return Ok((*record).clone()),
            Err(fault) if fault.code == Code::Unavailable => return Err(fault),
            Err(_) => {}
        }
        self.check_bucket_not_paused()?;
        let state = open.state().await?;
        if state.offset != state.size {
            let detail = format!("{} of {} bytes have arrived", state.offset, state.size);
            return Err(Fault::new(Code::Invalid, detail));
        }
        let upload = &open.record;
        let (kind, ready) = prepare(open).await?;
        let picture = self.picture(&ready, &kind).await?.unwrap_or_default();
        let mut attachment = Attachment {
            object: file.to_bytes(),
            name: upload.name.clone(),
            size: tokio::fs::metadata(&ready).await.map_err(disk)?.len(),
            r#type: kind,
            width: picture.width,
            height: picture.height,
            thumbhash: picture.thumbhash.into(),
            ..Attachment::default()
        };
        let checksums = checksums::of_file(&ready).await.map_err(disk)?;
        self.records.put_content(&file, &ready).await?;
        // Store the preview last, because each attempt creates a new one.
        if let Some(preview) = picture.preview {
            attachment.thumbnail = self.store_preview(file, upload, preview).await?.to_bytes();
        }
        let record = StoredObject {
            checksums,
            ..self.record_of(upload, attachment).await
        };
        self.records.write(&file, record.clone()).await?;
        Ok(record)
    }

    async fn record_of(&self, upload: &StoredUpload, attachment: Attachment) -> StoredObject {
        let start = match GroupId::from_slice(&upload.group) {
            Ok(group) => self.new_record(group).await,
            Err(_) => StoredObject::default(),
        };
        StoredObject {
            group: upload.group.clone(),
            user: upload.user.clone(),
            made_ms: self.cluster_port.wall_ms(),
            attachment: Some(attachment),
            searched: upload.head.max(start.searched),
            ..start
        }
    }

    /// Decodes a picture. `None` if the file is no picture, or is damaged or too large.
    async fn picture(&self, path: &Path, kind: &str) -> Result<Option<Picture>, Fault> {
        if !kind.starts_with("image/") {
            return Ok(None);
        }
        // The semaphore is never closed.
        let _turn = self.pictures.acquire().await;
        let (path, kind) = (path.to_owned(), kind.to_owned());
        let picture = spawn_blocking(move || picture::read(&path, &kind)).await;
        // A panic of the decoder counts as a damaged file.
        picture.unwrap_or(Ok(None)).map_err(disk)
    }

    async fn store_preview(
        &self,
        original: ObjectId,
        upload: &StoredUpload,
        preview: Preview,
    ) -> Result<ObjectId, Fault> {
        let (id, bytes) = (self.new_id(), preview.bytes);
        let attachment = Attachment {
            object: id.to_bytes(),
            r#type: "image/jpeg".into(),
            name: "preview.jpg".into(),
            size: bytes.len() as u64,
            width: preview.width,
            height: preview.height,
            ..Attachment::default()
        };
        let checksums = bytes
            .chunks(limits::MEDIA_PART)
            .map(crc32fast::hash)
            .collect();
        let name = object_name(&id);
        let stored = self.records.objects.put(&name, bytes).await;
        stored.map_err(failed)?;
        let record = StoredObject {
            original: original.to_bytes(),
            checksums,
            ..self.record_of(upload, attachment).await
        };
        self.records.write(&id, record).await?;
        Ok(id)
    }
}

/// Whether an upload is encrypted. In an encrypted conversation, all files are except its picture.
pub(crate) fn is_encrypted(upload: &StoredUpload) -> bool {
    GroupId::from_slice(&upload.group).is_ok_and(|group| group.is_encrypted())
        && !upload.r#type.starts_with("image/")
}

/// Detects the type of an upload and removes its metadata. Returns the type, and the path of the
/// file that others may receive.
pub(crate) async fn prepare(open: &LockedUpload) -> Result<(String, PathBuf), Fault> {
    // Encrypted bytes can begin like a picture by chance, and any change would destroy them.
    if is_encrypted(&open.record) {
        return Ok((kind::UNKNOWN.to_owned(), open.path.clone()));
    }
    let kind = type_of(&open.path, &open.record.r#type).await?;
    let ready = without_metadata(open, &kind).await?;
    Ok((kind, ready))
}

async fn type_of(path: &Path, claimed: &str) -> Result<String, Fault> {
    let file = tokio::fs::File::open(path).await.map_err(disk)?;
    let mut start = Vec::with_capacity(kind::START);
    let mut file = file.take(kind::START as u64);
    file.read_to_end(&mut start).await.map_err(disk)?;
    Ok(kind::of(&start, claimed))
}

/// Removes the metadata of an upload. Returns the file that others may receive. The upload stays,
/// so that the user can try again if the store fails.
async fn without_metadata(open: &LockedUpload, kind: &str) -> Result<PathBuf, Fault> {
    let (upload, copy) = (open.path.clone(), open.path.with_extension("clean"));
    if kind.starts_with("image/") && !has_room(&upload, open.record.size).map_err(disk)? {
        return Err(disk(io::ErrorKind::StorageFull.into()));
    }
    let ready = spawn_blocking(move || {
        metadata::remove(&upload, &copy).map(|cleaned| match cleaned {
            Cleaned::InPlace => upload,
            Cleaned::Copy => copy,
        })
    });
    let ready = ready.await.map_err(|_| Fault::from(Code::Internal))?;
    ready.map_err(|error| match error.kind() {
        io::ErrorKind::InvalidData => Fault::new(
            Code::Invalid,
            "the file is damaged, so the node cannot remove its metadata: send it in a ZIP archive",
        ),
        _ => disk(error),
    })
}
