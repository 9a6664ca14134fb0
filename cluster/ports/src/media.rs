//! Uploaded files, as the edge and other nodes see them.

use std::fmt::Debug;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::proto::{
    Attachment, Content, GetMessages, MediaRequest, Row, SealedEntry, media_reply, media_request,
    row,
};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId, entry, limits};
use futures_util::stream::BoxStream;
use prost::Message;

use crate::ReadPort;

/// The suffix that turns the [`object_name`] of a file into the name of its record (its metadata).
pub const RECORD: &str = ".about";
/// The folder for deletion notes. A node that deletes a file leaves an empty object here, under the
/// file's [`object_name`]. The backup thus tells a deleted file from a lost one, and removes the
/// note later.
pub const DELETION_NOTES: &str = "deleted";
/// An empty file in the data folder, with which a restore tells the running node to look at its
/// files again.
pub const RESTORE_MARK: &str = "media.restored";

/// The name of a file in its store. It begins with the node that took the upload, and spreads the
/// objects over many folders.
#[must_use]
pub fn object_name(file: &ObjectId) -> String {
    let text = file.to_string();
    let (_, end) = text.split_at(text.len() - 2);
    format!("{}/{end}/{text}", file.node())
}

/// The file to which the object with this name belongs, be it the file itself or its record.
#[must_use]
pub fn file_of_object(name: &str) -> Option<ObjectId> {
    let last = name.rsplit('/').next()?;
    last.trim_end_matches(RECORD).parse().ok()
}

/// The bytes of a file, piece by piece.
pub type FileBytes = BoxStream<'static, Result<Bytes, Fault>>;

/// A file that an application sends in one request.
pub struct NewFile {
    pub name: String,
    /// The media type that the application claims. The service detects the real type from the
    /// content.
    pub media_type: String,
    /// The size of the file in bytes.
    pub size: u64,
    pub bytes: FileBytes,
}

/// Identifies a watcher (a reader who has not joined) in both sessions and downloads: the id of a
/// user, or a hash of a visitor's token.
pub type WatcherId = [u8; 16];

/// Lets a watcher download files until it is dropped. See [`MediaService::arrive`].
pub type Arrival = Box<dyn Send + Sync>;

/// The media service of this node.
#[async_trait]
pub trait MediaService: Debug + Send + Sync + 'static {
    /// Checks that the attachments of a message describe files of this group.
    ///
    /// # Errors
    /// `invalid` for a file that is missing or different. A temporary code when no replica
    /// can be reached.
    async fn check(&self, group: GroupId, attachments: &[Attachment]) -> Result<(), Fault>;

    /// Checks that a user may attach these files to a message, which makes them readable for all
    /// members.
    ///
    /// # Errors
    /// As [`MediaService::check`]: a file from before the user's history counts as missing.
    async fn check_sender(
        &self,
        group: GroupId,
        user: UserId,
        files: &[ObjectId],
    ) -> Result<(), Fault>;

    /// Stores a file of an application for this group. Returns the attachment for its messages.
    ///
    /// # Errors
    /// When the file is too large or damaged, fewer bytes arrive, or the store fails.
    async fn store(&self, group: GroupId, file: NewFile) -> Result<Attachment, Fault>;

    /// The attachment for a file of this group.
    ///
    /// # Errors
    /// `not_found` if the group has no such file. A temporary code when no replica can be reached.
    async fn describe(&self, group: GroupId, file: ObjectId) -> Result<Attachment, Fault>;

    /// Reads a file of this group. The caller checks who may read it.
    ///
    /// # Errors
    /// As [`MediaService::describe`].
    async fn download(
        &self,
        group: GroupId,
        file: ObjectId,
    ) -> Result<(Attachment, FileBytes), Fault>;

    /// Copies a file of this group into `record`, a log that keeps evidence, even a file that is
    /// about to be deleted. Returns the id of the copy, which an entry of the record must refer to
    /// within a day.
    ///
    /// # Errors
    /// As [`MediaService::describe`].
    async fn copy_into(
        &self,
        group: GroupId,
        file: ObjectId,
        record: GroupId,
    ) -> Result<ObjectId, Fault>;

    /// Notes that a session of a watcher reads the group from the seq `from` on, so that the watcher
    /// may download the files of these messages, from any node.
    fn arrive(&self, group: GroupId, watcher: WatcherId, from: u64) -> Arrival;

    /// Notes that the entry `seq` refers to these files from now on. Does not wait.
    fn named(&self, seq: u64, files: Vec<ObjectId>);

    /// Notes that the entries `seqs`, which referred to these files, were recalled. Empty `seqs`
    /// mean that a report no longer delays the deletion of the files. Does not wait.
    fn recalled(&self, seqs: Vec<u64>, files: Vec<ObjectId>);

    /// Deletes a picture that a moderator has removed, even if a row still refers to it, and the
    /// larger original from which it was made. A file that a message refers to stays.
    ///
    /// # Errors
    /// When no replica or the home of its group answers, or the store fails.
    async fn end_picture(&self, picture: ObjectId) -> Result<(), Fault>;

    /// Answers another node about a file of this node.
    ///
    /// # Errors
    /// The reason for the refusal.
    async fn answer(&self, request: MediaRequest) -> Result<media_reply::What, Fault>;
}

/// How long a node may take to answer this request.
#[must_use]
pub fn deadline(request: &MediaRequest) -> Duration {
    use media_request::What;
    match request.what {
        Some(
            What::Describe(_)
            | What::Name(_)
            | What::Unname(_)
            | What::Started(_)
            | What::BeginUpload(_),
        )
        | None => limits::MEDIA_DEADLINE,
        Some(What::Arrival(_)) => limits::RPC_DEADLINE,
        Some(What::Compare(ref compare)) if !compare.verify => limits::MEDIA_DEADLINE,
        Some(
            What::Read(_)
            | What::Copy(_)
            | What::Compare(_)
            | What::Store(_)
            | What::ReadUpload(_)
            | What::ContinueUpload(_)
            | What::FinishUpload(_)
            | What::EndUpload(_),
        ) => limits::MEDIA_TRANSFER_DEADLINE,
    }
}

/// The ids of all files that an entry refers to. Empty for an erased entry.
#[must_use]
pub fn files_of(entry: &SealedEntry) -> Vec<ObjectId> {
    match entry.decode_header() {
        Ok(header) if !entry.is_erased() => entry::files::named_by(&header, &entry.body),
        _ => Vec::new(),
    }
}

/// The ids of all files that a row refers to: pictures, stickers, and those of scheduled messages.
#[must_use]
pub fn files_of_row(row: Row) -> Vec<ObjectId> {
    let id = |bytes: &[u8]| ObjectId::from_slice(bytes).ok();
    match row.value {
        Some(row::Value::Group(group)) => Vec::from_iter(id(&group.picture)),
        Some(row::Value::Person(person)) => Vec::from_iter(id(&person.picture)),
        Some(row::Value::Stickers(value)) => {
            let stickers = value.stickers.iter();
            stickers.filter_map(|sticker| id(&sticker.object)).collect()
        }
        Some(row::Value::Scheduled(value)) => (value.messages.into_iter())
            .filter_map(|message| Content::decode(message.body).ok())
            .flat_map(|content| files(&content.attachments))
            .collect(),
        _ => Vec::new(),
    }
}

/// Returns the seqs of those versions of a message (the original and its latest edit) that refer to
/// files, and these files. `None`: there are no files, or the message cannot be read now.
pub async fn files_of_message(
    cluster_port: &dyn ReadPort,
    group: GroupId,
    seq: u64,
) -> Option<(Vec<u64>, Vec<ObjectId>)> {
    let wanted = GetMessages {
        group: group.to_bytes(),
        seqs: vec![seq],
        ..GetMessages::default()
    };
    let found = cluster_port.messages(group, wanted, 0).await.ok()?;
    let all = found.entries.iter().chain(&found.changes);
    let named = all.filter_map(|entry| Some((entry.decode_header().ok()?.seq, files_of(entry))));
    let with_files = named.filter(|(_, files)| !files.is_empty());
    let (seqs, files): (Vec<u64>, Vec<Vec<ObjectId>>) = with_files.unzip();
    (!seqs.is_empty()).then(|| (seqs, files.concat()))
}

/// The ids of all files in these attachments.
#[must_use]
pub fn files(attachments: &[Attachment]) -> Vec<ObjectId> {
    let ids = attachments
        .iter()
        .flat_map(|one| [&one.object, &one.thumbnail]);
    ids.filter_map(|id| ObjectId::from_slice(id).ok()).collect()
}

/// The id of the file that becomes the picture of a user: the smaller form, if there is one.
///
/// # Errors
/// `invalid` if the attachment is no picture.
pub fn picture_id(picture: &Attachment) -> Result<Bytes, Fault> {
    if !picture.r#type.starts_with("image/") || picture.width == 0 {
        return Err(Fault::new(Code::Invalid, "the file is not a picture"));
    }
    Ok(match picture.thumbnail.is_empty() {
        true => picture.object.clone(),
        false => picture.thumbnail.clone(),
    })
}
