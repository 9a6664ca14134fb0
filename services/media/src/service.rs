//! What the edge and other nodes ask of this service.

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_ports::MediaService;
use folkmoot_ports::media::{FileBytes, NewFile, object_name};
use folkmoot_wire::proto::{
    Attachment, CopyObject, DescribeObject, Done, MediaRequest, NameObject, ReadObject,
    StoredObject, UnnameObject, media_reply, media_request,
};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId, limits};
use futures_util::future::try_join_all;
use futures_util::stream;

use crate::Media;
use crate::objects::{failed, missing};
use crate::search::REMOVED_PICTURE;

/// Messages that can name the same file, unless it is a sticker.
const MESSAGES_MAX: usize = 1_000;

type Reply = Result<media_reply::What, Fault>;

fn invalid(detail: impl Into<String>) -> Fault {
    Fault::new(Code::Invalid, detail)
}

fn unexpected<T>(_: media_reply::What) -> Result<T, Fault> {
    Err(Fault::new(Code::Internal, "unexpected answer about a file"))
}

#[async_trait]
impl MediaService for Media {
    async fn check(&self, group: GroupId, attachments: &[Attachment]) -> Result<(), Fault> {
        let checks = attachments.iter().map(|one| self.check_one(group, one));
        try_join_all(checks).await?;
        Ok(())
    }

    async fn store(&self, group: GroupId, file: NewFile) -> Result<Attachment, Fault> {
        let media = self.me.upgrade().ok_or(Code::Unavailable)?;
        // In its own task: it deletes an incomplete upload even if the application disconnects.
        let stored = tokio::spawn(async move { media.store_whole(group, file).await });
        let record = stored.await.map_err(|_| Code::Internal)??;
        Ok(record.attachment.unwrap_or_default())
    }

    async fn describe(&self, group: GroupId, file: ObjectId) -> Result<Attachment, Fault> {
        let record = self.record_in(group, &file).await?;
        Ok(record.attachment.clone().unwrap_or_default())
    }

    async fn download(
        &self,
        group: GroupId,
        file: ObjectId,
    ) -> Result<(Attachment, FileBytes), Fault> {
        let media = self.me.upgrade().ok_or(Code::Unavailable)?;
        // The export of a hold has the files of expired messages. `describe` refuses them.
        let record = self.listed_record(group, &file).await?;
        let record = Box::pin(self.unless_ended(group, file, &record)).await?;
        let record = record.ok_or_else(missing)?;
        let about = record.attachment.clone().unwrap_or_default();
        let bytes = media.read(file, about.size, 0, about.size).await?;
        Ok((about, bytes))
    }

    async fn copy_into(
        &self,
        group: GroupId,
        file: ObjectId,
        record: GroupId,
    ) -> Result<ObjectId, Fault> {
        let has_left = self.cluster_port.placement().has_left(self.owner(&file));
        if has_left && !self.records.objects.is_shared() {
            return Err(missing());
        }
        let original = self.record(&file).await?;
        if original.group != group.to_bytes() {
            return Err(missing());
        }
        let uploader = UserId::from_slice(&original.user).map_err(|e| invalid(e.to_string()))?;
        self.copy(file, record, uploader).await
    }

    fn named(&self, seq: u64, files: Vec<ObjectId>) {
        self.tell(files, move || {
            media_request::What::Name(NameObject { seqs: vec![seq] })
        });
    }

    fn recalled(&self, seqs: Vec<u64>, files: Vec<ObjectId>) {
        self.tell(files, move || {
            media_request::What::Unname(UnnameObject { seqs: seqs.clone() })
        });
    }

    async fn end_picture(&self, picture: ObjectId) -> Result<(), Fault> {
        let media = self.me.upgrade().ok_or(Code::Unavailable)?;
        let has_left = self.cluster_port.placement().has_left(self.owner(&picture));
        let record = match self.record(&picture).await {
            Err(_) if has_left && !self.records.objects.is_shared() => return Ok(()),
            Err(fault) if fault.code == Code::NotFound => return Ok(()),
            record => record?,
        };
        // The original comes first, because only the record of the preview names it.
        for file in (ObjectId::from_slice(&record.original).into_iter()).chain([picture]) {
            let what = media_request::What::Unname(UnnameObject {
                seqs: vec![REMOVED_PICTURE],
            });
            match media.tell_owner(file, what).await {
                Err(fault) if fault.code != Code::NotFound => return Err(fault),
                _ => self.records.forget(&file).await,
            }
        }
        Ok(())
    }

    async fn answer(&self, request: MediaRequest) -> Reply {
        let file = ObjectId::from_slice(&request.object).map_err(|e| invalid(e.to_string()))?;
        let this = self.me.upgrade().ok_or(Code::Unavailable)?;
        this.answer_here(file, request.what.ok_or(Code::UnknownRequest)?)
            .await
    }
}

impl Media {
    async fn check_one(&self, group: GroupId, one: &Attachment) -> Result<(), Fault> {
        let file = ObjectId::from_slice(&one.object).map_err(|e| invalid(e.to_string()))?;
        let known = self.record_to_send(group, &file).await?;
        let upload = known.attachment.clone().unwrap_or_default();
        if known.seqs.len() >= MESSAGES_MAX && !self.sticker_files(group).await?.contains(&file) {
            let detail = format!("{file}: {MESSAGES_MAX} messages have this file: upload it again");
            return Err(invalid(detail));
        }
        let differs = |what: &str| Err(invalid(format!("{file}: {what} differs from the upload")));
        if one.size != upload.size {
            return differs("the size");
        }
        if one.r#type != upload.r#type {
            return differs("the type");
        }
        if upload.width > 0 && (one.width, one.height) != (upload.width, upload.height) {
            return differs("the width or height");
        }
        if one.thumbnail.is_empty() {
            return Ok(());
        }
        let file = ObjectId::from_slice(&one.thumbnail).map_err(|e| invalid(e.to_string()))?;
        let preview = self.record_to_send(group, &file).await?;
        match preview
            .attachment
            .as_ref()
            .is_some_and(|file| file.width > 0)
        {
            true => Ok(()),
            false => Err(invalid(format!("{file}: a preview must be a picture"))),
        }
    }

    /// The record of a file, if it belongs to the group and its members may still read it.
    pub(crate) async fn record_in(
        &self,
        group: GroupId,
        file: &ObjectId,
    ) -> Result<Arc<StoredObject>, Fault> {
        let record = self.listed_record(group, file).await?;
        match self.is_readable(group, *file, &record).await? {
            true => Ok(record),
            false => Err(missing()),
        }
    }

    /// The record of a file of this group that is not withdrawn.
    async fn listed_record(
        &self,
        group: GroupId,
        file: &ObjectId,
    ) -> Result<Arc<StoredObject>, Fault> {
        let record = self.record(file).await?;
        let is_listed = record.group == group.to_bytes() && record.withdrawn_ms == 0;
        is_listed.then_some(record).ok_or_else(missing)
    }

    /// As `record_in`, without a remembered answer: a recall of a moment ago deletes the file.
    async fn record_to_send(
        &self,
        group: GroupId,
        file: &ObjectId,
    ) -> Result<Arc<StoredObject>, Fault> {
        self.log_answers.invalidate(file).await;
        self.record_in(group, file).await.map_err(not_uploaded)
    }

    /// Notes entries that name the file. One that was on its way during the recall of the others
    /// brings a withdrawn file back.
    async fn add_entries(&self, file: ObjectId, seqs: Vec<u64>) -> Result<(), Fault> {
        let mut is_newest = false;
        let add = |record: &mut StoredObject| {
            is_newest = seqs.iter().max() > record.seqs.last();
            record.seqs.extend(&seqs);
            record.seqs.sort_unstable();
            record.seqs.dedup();
            // Any number of messages can have a sticker. The log decides about its end.
            record.seqs.truncate(MESSAGES_MAX);
            true
        };
        self.records.change(&file, add).await?;
        let record = self.records.read(&file).await?;
        if record.withdrawn_ms > 0 && is_newest {
            let group = GroupId::from_slice(&record.group).map_err(|_| missing())?;
            let (_, ended) = self.ended_entries(group, &record.seqs).await?;
            self.release(group, vec![(file, record)], &ended).await?;
            self.log_answers.invalidate(&file).await;
        }
        Ok(())
    }

    async fn record(&self, file: &ObjectId) -> Result<Arc<StoredObject>, Fault> {
        if self.is_owner(file) {
            return self.records.read(file).await;
        }
        if let Some(known) = self.records.known(file).await {
            return Ok(known);
        }
        if self.records.objects.is_shared() {
            return match self.withdrawal_at_owner(file).await {
                Some(record) => Ok(record),
                None => self.records.read(file).await,
            };
        }
        let what = media_request::What::Describe(DescribeObject {});
        match self.ask_owner(file, what).await {
            Ok(media_reply::What::Object(record)) => {
                let record = Arc::new(record);
                self.records.remember(*file, Arc::clone(&record)).await;
                Ok(record)
            }
            Ok(other) => unexpected(other),
            Err(fault) if fault.code.temporary() => self.records.old(file, fault).await,
            Err(fault) => {
                self.records.forget(file).await;
                Err(fault)
            }
        }
    }

    /// Reads the part `number` of a file with `size` bytes.
    pub(crate) async fn part(
        &self,
        file: ObjectId,
        number: u64,
        size: u64,
    ) -> Result<Bytes, Fault> {
        let from = number * limits::MEDIA_PART as u64;
        let to = size.min(from + limits::MEDIA_PART as u64);
        let objects = &self.records.objects;
        let read = || async {
            let name = object_name(&file);
            let bytes = match to - from == size {
                // Some servers do not support ranges well.
                true => objects.get(&name).await,
                false => objects.read(&name, from..to).await,
            };
            bytes.map_err(|error| failed(&error))
        };
        if objects.is_shared() {
            return self.parts.get((file, number), read).await;
        }
        if self.is_owner(&file) {
            return read().await;
        }
        let ask = || async {
            let length = (to - from) as u32;
            let what = media_request::What::Read(ReadObject { from, length });
            match self.ask_owner(&file, what).await? {
                media_reply::What::Bytes(bytes) => Ok(bytes),
                other => unexpected(other),
            }
        };
        self.parts.get((file, number), ask).await
    }

    /// Copies a file for a message in another group. Returns the id of the copy.
    pub(crate) async fn copy(
        &self,
        file: ObjectId,
        group: GroupId,
        user: UserId,
    ) -> Result<ObjectId, Fault> {
        let wanted = CopyObject {
            group: group.to_bytes(),
            user: user.to_bytes(),
            head: self.head_of(group).await?,
        };
        let copy = match self.is_owner(&file) || self.records.objects.is_shared() {
            true => self.copy_here(file, wanted).await?,
            false => match self
                .ask_owner(&file, media_request::What::Copy(wanted))
                .await?
            {
                media_reply::What::Object(copy) => copy,
                other => return unexpected(other),
            },
        };
        let copy = copy.attachment.unwrap_or_default();
        ObjectId::from_slice(&copy.object).map_err(|e| invalid(e.to_string()))
    }

    async fn copy_here(&self, file: ObjectId, wanted: CopyObject) -> Result<StoredObject, Fault> {
        let group = GroupId::from_slice(&wanted.group).map_err(|e| invalid(e.to_string()))?;
        let before = self.records.read(&file).await?;
        let id = self.new_id();
        let (from, to) = (object_name(&file), object_name(&id));
        let attachment = before.attachment.clone().unwrap_or_default();
        self.records.check_writable()?;
        let copied = self.records.objects.copy(&from, &to, attachment.size);
        copied.await.map_err(|error| failed(&error))?;
        let start = self.new_record(group).await;
        let record = StoredObject {
            group: wanted.group,
            user: wanted.user,
            made_ms: self.cluster_port.wall_ms(),
            attachment: Some(Attachment {
                object: id.to_bytes(),
                ..attachment
            }),
            searched: wanted.head.max(start.searched),
            ..start
        };
        self.records.write(&id, record.clone()).await?;
        Ok(record)
    }

    /// The newest entry of a group: only later ones can name a new file.
    pub(crate) async fn head_of(&self, group: GroupId) -> Result<u64, Fault> {
        let head = self.cluster_port.head(group).await?;
        Ok(head.map_or(0, |head| head.seq))
    }

    pub(crate) async fn ask_owner(&self, file: &ObjectId, what: media_request::What) -> Reply {
        let request = MediaRequest {
            object: file.to_bytes(),
            what: Some(what),
        };
        self.cluster_port.media(self.owner(file), request).await
    }

    /// Tells the owners of files something. If an owner cannot be reached, or too many are being
    /// told, the search finds out later.
    fn tell(&self, files: Vec<ObjectId>, what: impl Fn() -> media_request::What + Send + 'static) {
        let Some(media) = self.me.upgrade() else {
            return;
        };
        let Ok(turn) = Arc::clone(&self.telling).try_acquire_owned() else {
            return;
        };
        tokio::spawn(async move {
            let _turn = turn;
            for file in files {
                if let Err(fault) = media.tell_owner(file, what()).await {
                    tracing::debug!(%file, %fault, "the owner of a file did not learn of a message");
                }
            }
        });
    }

    /// With S3, this node changes the record itself if the owner cannot.
    async fn tell_owner(self: &Arc<Self>, file: ObjectId, what: media_request::What) -> Reply {
        let is_shared = self.records.objects.is_shared();
        let has_left = self.cluster_port.placement().has_left(self.owner(&file));
        if !(self.is_owner(&file) || (is_shared && has_left)) {
            // Beside a copy, this node would keep the withdrawal, and miss a message that undoes it.
            // The log refuses a recalled file meanwhile.
            let needs_owner = self.records.is_keeping_all()
                && matches!(&what, media_request::What::Unname(it) if it.seqs != [REMOVED_PICTURE]);
            match self.ask_owner(&file, what.clone()).await {
                Err(fault) if is_shared && !needs_owner && fault.code.temporary() => {}
                reply => return reply,
            }
        }
        self.answer_here(file, what).await
    }

    async fn answer_here(self: &Arc<Self>, file: ObjectId, what: media_request::What) -> Reply {
        let user = |bytes: &Bytes| UserId::from_slice(bytes).map_err(|e| invalid(e.to_string()));
        match what {
            media_request::What::Read(wanted) => {
                let (from, length) = (wanted.from, u64::from(wanted.length));
                if length > limits::MEDIA_PART as u64 {
                    return Err(Code::TooLarge.into());
                }
                let objects = &self.records.objects;
                let (name, to) = (object_name(&file), from.saturating_add(length));
                let bytes = objects.read(&name, from..to).await;
                let bytes = bytes.map_err(|error| failed(&error))?;
                Ok(media_reply::What::Bytes(bytes))
            }
            media_request::What::Describe(_) => {
                let record = self.records.read(&file).await?;
                Ok(media_reply::What::Object((*record).clone()))
            }
            media_request::What::Name(NameObject { seqs }) => {
                self.add_entries(file, seqs).await?;
                Ok(media_reply::What::Done(Done {}))
            }
            media_request::What::Unname(UnnameObject { seqs }) => {
                let record = self.records.read(&file).await?;
                let group = GroupId::from_slice(&record.group).map_err(|_| missing())?;
                if record.withdrawn_ms > 0 {
                    self.search_group(group, vec![(file, record)], u64::MAX)
                        .await?;
                } else if !seqs.is_empty() {
                    let recalled = seqs.into_iter().collect();
                    self.release(group, vec![(file, record)], &recalled).await?;
                }
                Ok(media_reply::What::Done(Done {}))
            }
            media_request::What::Copy(wanted) => {
                let copy = self.copy_here(file, wanted).await?;
                Ok(media_reply::What::Object(copy))
            }
            media_request::What::ReadUpload(wanted) => {
                let open = self.uploads.take(&file, user(&wanted.user)?).await?;
                Ok(media_reply::What::Upload(open.state().await?))
            }
            media_request::What::ContinueUpload(wanted) => {
                let open = self.uploads.take(&file, user(&wanted.user)?).await?;
                let data = stream::iter([Ok::<_, Fault>(wanted.bytes)]);
                let state = open.append(wanted.offset, data).await?;
                Ok(media_reply::What::Upload(state))
            }
            media_request::What::FinishUpload(wanted) => {
                let record = self.finish_upload(file, user(&wanted.user)?).await?;
                Ok(media_reply::What::Object(record))
            }
            media_request::What::EndUpload(wanted) => {
                let open = self.uploads.take(&file, user(&wanted.user)?).await?;
                open.delete().await?;
                Ok(media_reply::What::Done(Done {}))
            }
        }
    }
}

fn not_uploaded(fault: Fault) -> Fault {
    match fault.code {
        Code::NotFound => invalid("an attachment was not uploaded to this group, or was deleted"),
        _ => fault,
    }
}
