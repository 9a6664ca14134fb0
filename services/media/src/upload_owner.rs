//! Runs each step of an upload on its owner. That is the node at which the upload began, unless that
//! node is abroad for the group: then it chooses an owner in the jurisdiction, and passes the data
//! on from memory.

use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use folkmoot_wire::proto::{
    ContinueUpload, EndUpload, FinishUpload, ReadUpload, StoredObject, StoredUpload, UploadState,
    media_reply, media_request,
};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId, limits};
use futures_util::stream::{Stream, StreamExt};
use tokio::time::timeout;

use crate::Media;
use crate::lookup::{Reply, unexpected};
use crate::uploads::{self, IDLE_TIMEOUT};

fn state_of(reply: media_reply::What) -> Result<UploadState, Fault> {
    match reply {
        media_reply::What::Upload(state) => Ok(state),
        other => unexpected(other),
    }
}

impl Media {
    /// Begins an upload into `group`. Returns the id of its file, which names the owner.
    pub(crate) async fn begin_upload(
        &self,
        group: GroupId,
        upload: StoredUpload,
    ) -> Result<(ObjectId, UploadState), Fault> {
        if !self.is_abroad(group) {
            let file = self.new_id();
            return Ok((file, self.begin_here(file, &upload).await?));
        }
        let what = media_request::What::BeginUpload(upload);
        let begun = self.ask_in_jurisdiction(group, None, what).await?;
        Ok((begun.0, state_of(begun.1)?))
    }

    /// Begins an upload whose owner is this node.
    pub(crate) async fn begin_here(
        &self,
        file: ObjectId,
        upload: &StoredUpload,
    ) -> Result<UploadState, Fault> {
        let (group, user) = uploads::origin(upload).ok_or(Code::Invalid)?;
        let _permit = self.confirmed_permit(group).await?;
        self.records.check_writable()?;
        self.check_bucket_not_paused()?;
        self.check_mounted(group)?;
        self.uploads.create(&file, upload)?;
        self.uploads.take(&file, user).await?.state().await
    }

    /// Reports how many bytes of an upload have arrived.
    pub(crate) async fn state_at_owner(
        &self,
        file: ObjectId,
        user: UserId,
    ) -> Result<UploadState, Fault> {
        if self.is_owner(&file) {
            return self.uploads.take(&file, user).await?.state().await;
        }
        let user = user.to_bytes();
        let what = media_request::What::ReadUpload(ReadUpload { user });
        state_of(self.ask_about_upload(&file, what).await?)
    }

    /// Appends data that begins at `offset`. Keeps what has arrived if the data ends early.
    pub(crate) async fn append_at_owner<E>(
        &self,
        file: ObjectId,
        user: UserId,
        mut offset: u64,
        mut data: impl Stream<Item = Result<Bytes, E>> + Unpin,
    ) -> Result<UploadState, Fault> {
        if self.is_owner(&file) {
            let open = self.uploads.take(&file, user).await?;
            return open.append(offset, data).await;
        }
        let (mut waiting, mut has_ended) = (BytesMut::new(), false);
        loop {
            while waiting.len() < limits::MEDIA_PART && !has_ended {
                match timeout(IDLE_TIMEOUT, data.next()).await {
                    Ok(Some(Ok(bytes))) => waiting.extend_from_slice(&bytes),
                    _ => has_ended = true,
                }
            }
            let length = waiting.len().min(limits::MEDIA_PART);
            let what = media_request::What::ContinueUpload(ContinueUpload {
                user: user.to_bytes(),
                offset,
                bytes: waiting.split_to(length).freeze(),
            });
            let state = state_of(self.ask_about_upload(&file, what).await?)?;
            if has_ended {
                return Ok(state);
            }
            offset = state.offset;
        }
    }

    /// Finishes an upload. Idempotent: a second call returns the same record.
    pub(crate) async fn finish_at_owner(
        self: &Arc<Self>,
        file: ObjectId,
        user: UserId,
    ) -> Result<StoredObject, Fault> {
        if self.is_owner(&file) {
            return self.finish_upload(file, user).await;
        }
        let what = media_request::What::FinishUpload(FinishUpload {
            user: user.to_bytes(),
        });
        match self.ask_about_upload(&file, what).await {
            Ok(media_reply::What::Object(record)) => Ok(record),
            Ok(other) => unexpected(other),
            // The owner may have died after it made the second replica, so the file may be
            // finished.
            Err(fault) if fault.code == Code::TargetNotFound => {
                self.finished_upload(file, user, fault).await
            }
            Err(fault) => Err(fault),
        }
    }

    /// Cancels an upload, and deletes its data.
    pub(crate) async fn end_at_owner(&self, file: ObjectId, user: UserId) -> Result<(), Fault> {
        if self.is_owner(&file) {
            return self.uploads.take(&file, user).await?.delete().await;
        }
        let user = user.to_bytes();
        let what = media_request::What::EndUpload(EndUpload { user });
        self.ask_about_upload(&file, what).await.map(drop)
    }

    /// Forwards a request to the owner of an upload. If that node is down, reports the upload as
    /// missing, so that the client begins again.
    pub(crate) async fn ask_about_upload(
        &self,
        file: &ObjectId,
        what: media_request::What,
    ) -> Reply {
        let (owner, port) = (self.owner(file), &self.cluster_port);
        if !port.is_alive(owner) || port.placement().has_left(owner) {
            return Err(uploads::missing());
        }
        self.ask_owner(file, what).await
    }
}
