//! Handles the requests of the edge and of other nodes to the media service. A file's *record* is
//! its metadata. A *withdrawn* file is unreadable, and awaits its deletion.

use std::collections::BTreeSet;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_object_store::ObjectError;
use folkmoot_ports::MediaService;
use folkmoot_ports::media::{Arrival, FileBytes, NewFile, WatcherId, object_name};
use folkmoot_wire::proto::{
    Attachment, CopyObject, Done, MediaRequest, MediaStarted, NameObject, ReplicaStates,
    StoredObject, UnnameObject, media_reply, media_request,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ObjectId, UserId};
use futures_util::future::{join_all, try_join_all};
use futures_util::stream;

use crate::Media;
use crate::checksums::{PART, size_of};
use crate::lookup::{Reply, group_of, unexpected};
use crate::objects::{failed, missing};
use crate::replicas::COMPARED_MAX;
use crate::search::REMOVED_PICTURE;

/// Maximum number of messages that can name the same file, unless it is a sticker.
const MESSAGES_MAX: usize = 1_000;
/// Number of files of a comparison that are checked concurrently. With a bucket, checking them one
/// by one would miss the deadline.
const CHECKS_AT_ONCE: usize = 16;

fn invalid(detail: impl Into<String>) -> Fault {
    Fault::new(Code::Invalid, detail)
}

#[async_trait]
impl MediaService for Media {
    async fn check(&self, group: GroupId, attachments: &[Attachment]) -> Result<(), Fault> {
        let checks = attachments.iter().map(|one| self.check_one(group, one));
        try_join_all(checks).await?;
        Ok(())
    }

    async fn check_sender(
        &self,
        group: GroupId,
        user: UserId,
        files: &[ObjectId],
    ) -> Result<(), Fault> {
        if group.self_user().is_some() {
            return Ok(());
        }
        let checks = files
            .iter()
            .map(|file| self.check_known_to(user, group, *file));
        try_join_all(checks).await?;
        Ok(())
    }

    async fn store(&self, group: GroupId, file: NewFile) -> Result<Attachment, Fault> {
        let media = self.me.upgrade().ok_or(Code::Unavailable)?;
        // Run it in its own task, so that an incomplete upload is deleted even if the application
        // disconnects.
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
        // Allow the files of expired messages, which the export of a legal hold needs. `describe`
        // refuses them.
        let record = self.listed_record(group, &file).await?;
        let record = Box::pin(self.unless_ended(group, file, &record)).await?;
        let record = record.ok_or_else(missing)?;
        let about = record.attachment.clone().unwrap_or_default();
        let bytes = media.read(file, 0, about.size).await?;
        Ok((about, bytes))
    }

    async fn copy_into(
        &self,
        group: GroupId,
        file: ObjectId,
        record: GroupId,
    ) -> Result<ObjectId, Fault> {
        let original = self.record(&file, Some(group)).await?;
        if original.group != group.to_bytes() {
            return Err(missing());
        }
        let uploader = UserId::from_slice(&original.user).map_err(|e| invalid(e.to_string()))?;
        self.copy(file, &original, record, uploader).await
    }

    fn arrive(&self, group: GroupId, watcher: WatcherId, from: u64) -> Arrival {
        self.arrivals.add(group, watcher, from)
    }

    fn named(&self, seq: u64, files: Vec<ObjectId>) {
        self.notify(files, move || {
            media_request::What::Name(NameObject { seqs: vec![seq] })
        });
    }

    fn recalled(&self, seqs: Vec<u64>, files: Vec<ObjectId>) {
        self.notify(files, move || {
            media_request::What::Unname(UnnameObject { seqs: seqs.clone() })
        });
    }

    async fn end_picture(&self, picture: ObjectId) -> Result<(), Fault> {
        let media = self.me.upgrade().ok_or(Code::Unavailable)?;
        let record = match self.record(&picture, None).await {
            Err(fault) if fault.code == Code::NotFound => return Ok(()),
            record => record?,
        };
        // Remove the original first, because only the preview's record names it, and a retry must
        // find it.
        for file in (ObjectId::from_slice(&record.original).into_iter()).chain([picture]) {
            let what = media_request::What::Unname(UnnameObject {
                seqs: vec![REMOVED_PICTURE],
            });
            match media.notify_replicas(file, what).await {
                Err(fault) if fault.code != Code::NotFound => return Err(fault),
                _ => self.records.forget(&file).await,
            }
            self.locations.invalidate(&file).await;
        }
        Ok(())
    }

    async fn answer(&self, request: MediaRequest) -> Reply {
        let id = |bytes: &[u8]| ObjectId::from_slice(bytes).map_err(|e| invalid(e.to_string()));
        match request.what.ok_or(Code::UnknownRequest)? {
            media_request::What::Compare(wanted) if wanted.objects.len() > COMPARED_MAX => {
                Err(Code::TooLarge.into())
            }
            media_request::What::Compare(wanted) => {
                let (mut answer, verify) = (ReplicaStates::default(), wanted.verify);
                for objects in wanted.objects.chunks(CHECKS_AT_ONCE) {
                    let mut looks = Vec::new();
                    for object in objects {
                        let file = id(object)?;
                        looks.push(async move { self.state_here(&file, verify).await });
                    }
                    for state in try_join_all(looks).await? {
                        answer.push_states(state);
                    }
                }
                Ok(media_reply::What::Replicas(answer))
            }
            media_request::What::Started(MediaStarted { node }) => {
                tracing::debug!(node, "a node has started: comparing its replicas");
                self.inventory.mark_uncompared(|entry| {
                    entry.is_lost() || entry.holders.contains(&NodeId(node))
                });
                Ok(media_reply::What::Done(Done {}))
            }
            media_request::What::Arrival(wanted) => self.arrivals.answer(&wanted),
            what => {
                let this = self.me.upgrade().ok_or(Code::Unavailable)?;
                this.answer_here(id(&request.object)?, what).await
            }
        }
    }
}

impl Media {
    /// Checks that the user has uploaded the file, or can see it in their history of the group.
    async fn check_known_to(
        &self,
        user: UserId,
        group: GroupId,
        file: ObjectId,
    ) -> Result<(), Fault> {
        let record = self.listed_record(group, &file).await;
        let record = record.map_err(not_uploaded)?;
        if record.user == user.to_bytes() {
            return Ok(());
        }
        let reader = (Some(user), self.check_member(group, user).await?);
        let is_known = self.is_in_history(group, file, &record, reader).await?;
        is_known.ok_or_else(|| not_uploaded(missing()))
    }

    /// Checks that an attachment describes a file of this group correctly, and that the file and
    /// its preview may still be sent.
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
        let is_picture = preview.attachment.iter().any(|file| file.width > 0);
        is_picture.ok_or_else(|| invalid(format!("{file}: a preview must be a picture")))
    }

    /// The record of a file, if it belongs to the group and its members may still read it.
    pub(crate) async fn record_in(
        &self,
        group: GroupId,
        file: &ObjectId,
    ) -> Result<Arc<StoredObject>, Fault> {
        let record = self.listed_record(group, file).await?;
        let is_readable = self.is_readable(group, *file, &record).await?;
        is_readable.then_some(record).ok_or_else(missing)
    }

    /// The record of a file of this group that is not withdrawn.
    async fn listed_record(
        &self,
        group: GroupId,
        file: &ObjectId,
    ) -> Result<Arc<StoredObject>, Fault> {
        let record = self.record(file, Some(group)).await?;
        if record.group != group.to_bytes() {
            return Err(missing());
        }
        if record.withdrawn_ms == 0 {
            return Ok(record);
        }
        let restored = Box::pin(self.as_before_withdrawal(group, *file, &record)).await?;
        restored.ok_or_else(missing)
    }

    /// Like `record_in`, but bypasses the cached answer of the log, because a recall a moment ago
    /// would delete the file.
    async fn record_to_send(
        &self,
        group: GroupId,
        file: &ObjectId,
    ) -> Result<Arc<StoredObject>, Fault> {
        self.log_answers.invalidate(file).await;
        self.record_in(group, file).await.map_err(not_uploaded)
    }

    /// Adds the seqs of entries that name the file to its record. An entry that was in flight while
    /// the others were recalled brings a withdrawn file back.
    async fn add_entries(&self, file: ObjectId, seqs: Vec<u64>) -> Result<(), Fault> {
        let mut is_newest = false;
        let add = |record: &mut StoredObject| {
            is_newest = seqs.iter().max() > record.seqs.last();
            record.seqs.extend(&seqs);
            record.seqs.sort_unstable();
            record.seqs.dedup();
            // Any number of messages can name a sticker, so the list may be incomplete. The log
            // decides when the file is unused.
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

    /// Copies a file for a message in another group. Returns the id of the copy.
    pub(crate) async fn copy(
        &self,
        file: ObjectId,
        original: &StoredObject,
        group: GroupId,
        user: UserId,
    ) -> Result<ObjectId, Fault> {
        let wanted = CopyObject {
            group: group.to_bytes(),
            user: user.to_bytes(),
            head: self.head_of(group).await?,
            original_group: original.group.clone(),
        };
        let copy = if self.is_abroad(group) {
            let what = media_request::What::Copy(wanted);
            match self.ask_in_jurisdiction(group, Some(file), what).await? {
                (_, media_reply::What::Object(copy)) => copy,
                (_, other) => return unexpected(other),
            }
        } else {
            Box::pin(self.copy_here(file, original, wanted)).await?
        };
        let copy = copy.attachment.unwrap_or_default();
        ObjectId::from_slice(&copy.object).map_err(|e| invalid(e.to_string()))
    }

    async fn copy_here(
        &self,
        file: ObjectId,
        original: &StoredObject,
        wanted: CopyObject,
    ) -> Result<StoredObject, Fault> {
        let group = GroupId::from_slice(&wanted.group).map_err(|e| invalid(e.to_string()))?;
        let _permit = self.confirmed_permit(group).await?;
        self.check_mounted(group)?;
        let id = self.new_id();
        let checksums = self.copy_bytes(&file, original, &id).await?;
        let start = self.new_record(group).await;
        let record = StoredObject {
            group: wanted.group,
            user: wanted.user,
            made_ms: self.cluster_port.wall_ms(),
            attachment: Some(Attachment {
                object: id.to_bytes(),
                ..original.attachment.clone().unwrap_or_default()
            }),
            searched: wanted.head.max(start.searched),
            checksums,
            ..start
        };
        self.records.write(&id, record.clone()).await?;
        self.replicate_new(id, &record).await;
        Ok(record)
    }

    /// Stores the bytes of a file under another id. Returns their checksums.
    async fn copy_bytes(
        &self,
        file: &ObjectId,
        original: &StoredObject,
        id: &ObjectId,
    ) -> Result<Vec<u32>, Fault> {
        self.records.check_writable()?;
        let (objects, to) = (&self.records.objects, object_name(id));
        // In a folder the copy is a link, which would share any damage, so verify the original
        // first.
        if objects.is_shared() || self.records.verify(file).await.is_ok() {
            match objects
                .copy(&object_name(file), &to, size_of(original))
                .await
            {
                Ok(()) => return Ok(original.checksums.clone()),
                Err(ObjectError::NotFound) => {}
                Err(error) => return Err(failed(error)),
            }
        }
        self.check_bucket_not_paused()?;
        let source = self.locations.get(file).await.map(|found| found.node);
        let (scratch, checksums) = self.fetch_file(file, original, source, id).await?;
        self.records.put_content(id, &scratch.0).await?;
        Ok(checksums)
    }

    /// The seq of a group's newest entry. Only later entries can name a file that is uploaded now.
    pub(crate) async fn head_of(&self, group: GroupId) -> Result<u64, Fault> {
        let head = self.cluster_port.head(group).await?;
        Ok(head.map_or(0, |head| head.seq))
    }

    /// Notifies the replicas of `files` in the background. If a node cannot be reached, or too many
    /// notifications are pending, that node's search for unused files catches up later.
    fn notify(
        &self,
        files: Vec<ObjectId>,
        what: impl Fn() -> media_request::What + Send + 'static,
    ) {
        let Some(media) = self.me.upgrade() else {
            return;
        };
        let Ok(turn) = Arc::clone(&self.notifying).try_acquire_owned() else {
            return;
        };
        tokio::spawn(async move {
            let _turn = turn;
            for file in files {
                if let Err(fault) = media.notify_replicas(file, what()).await {
                    tracing::debug!(%file, %fault, "no replica of a file has learnt of a message");
                }
            }
        });
    }

    /// Sends a notification to all known replicas of a file. Succeeds if at least one has accepted
    /// it.
    async fn notify_replicas(self: &Arc<Self>, file: ObjectId, what: media_request::What) -> Reply {
        if self.records.objects.is_shared() {
            match Box::pin(self.notify_owner(file, what.clone())).await {
                // The file is not in the bucket, but may still be in the folders of some nodes.
                Err(fault) if fault.code == Code::NotFound => {}
                reply => return reply,
            }
        }
        let record = self.record(&file, None).await?;
        let mut nodes = BTreeSet::from_iter(self.possible_holders(&file, group_of(&record)).0);
        nodes.extend(self.locations.get(&file).await.map(|found| found.node));
        nodes.extend(self.inventory.get(&file).unwrap_or_default().holders);
        let mut calls = Vec::new();
        for node in nodes {
            calls.push(self.ask(node, Some(&file), what.clone()));
        }
        let here = Box::pin(self.answer_here(file, what));
        let (mut best, others) = tokio::join!(here, join_all(calls));
        for reply in others {
            if reply.is_ok()
                || best
                    .as_ref()
                    .is_err_and(|fault| fault.code == Code::NotFound)
            {
                best = reply;
            }
        }
        best
    }

    /// Notifies the owner of a file in S3. If the owner has left or is unreachable, this node
    /// updates the record itself.
    async fn notify_owner(self: &Arc<Self>, file: ObjectId, what: media_request::What) -> Reply {
        let has_left = self.cluster_port.placement().has_left(self.owner(&file));
        if !(self.is_owner(&file) || has_left) {
            // While another cluster may share the bucket, only the owner may handle a recall:
            // this node would keep the withdrawal locally, and miss a message that undoes it.
            // Meanwhile the check of the log refuses the recalled file.
            let needs_owner = self.records.is_keeping_all()
                && matches!(&what, media_request::What::Unname(it) if it.seqs != [REMOVED_PICTURE]);
            match self.ask_owner(&file, what.clone()).await {
                Err(fault) if !needs_owner && fault.code.temporary() => {}
                reply => return reply,
            }
        }
        self.answer_here(file, what).await
    }

    /// Handles a request about one file or upload on this node.
    async fn answer_here(self: &Arc<Self>, file: ObjectId, what: media_request::What) -> Reply {
        let user = |bytes: &Bytes| UserId::from_slice(bytes).map_err(|e| invalid(e.to_string()));
        match what {
            media_request::What::Read(wanted) => {
                if !wanted.from.is_multiple_of(PART) {
                    return Err(invalid("a read must begin where a part begins"));
                }
                let bytes = self.part_here(&file, wanted.from / PART).await?;
                Ok(media_reply::What::Bytes(bytes))
            }
            media_request::What::Describe(_) => {
                let record = match self.record_here(&file).await {
                    Ok(record) => (*record).clone(),
                    // Report the deletion, so that the asking node does not wait for a replica that
                    // is down.
                    Err(_) if self.records.was_deleted(&file).await => StoredObject {
                        withdrawn_ms: self.cluster_port.wall_ms(),
                        ..StoredObject::default()
                    },
                    Err(fault) => return Err(fault),
                };
                Ok(media_reply::What::Object(record))
            }
            media_request::What::Name(NameObject { seqs }) => {
                self.move_into_bucket(file).await?;
                self.add_entries(file, seqs).await?;
                Ok(media_reply::What::Done(Done {}))
            }
            media_request::What::Unname(UnnameObject { seqs }) => {
                self.move_into_bucket(file).await?;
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
                let group = GroupId::from_slice(&wanted.original_group).ok();
                let original = self.record(&file, group).await?;
                let copy = Box::pin(self.copy_here(file, &original, wanted)).await?;
                Ok(media_reply::What::Object(copy))
            }
            media_request::What::Store(wanted) => {
                self.receive_replica(file, NodeId(wanted.source)).await?;
                Ok(media_reply::What::Done(Done {}))
            }
            media_request::What::Compare(_)
            | media_request::What::Started(_)
            | media_request::What::Arrival(_) => Err(invalid("this request is not about one file")),
            media_request::What::BeginUpload(upload) => {
                let state = self.begin_here(file, &upload).await?;
                Ok(media_reply::What::Upload(state))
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
