//! The client.

use std::fmt;
use std::sync::{Arc, OnceLock, Weak};

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{GetUnread, GroupSummary, Groups, ListGroups, Unread};
use folkmoot_wire::{DeviceId, GroupId, UserId, limits};
use tokio::sync::{Semaphore, broadcast, mpsc, oneshot};

use crate::answer::Answer;
use crate::commands::Command;
use crate::error::{ClientError, Result};
use crate::event::{Event, Events};
use crate::expiry::Expiry;
use crate::faces::Faces;
use crate::feed::{Entries, Feed, feed};
use crate::file_requests::FileRequests;
#[cfg(feature = "encryption")]
use crate::keyring::Keyring;
use crate::note_claims::NoteClaims;
use crate::pages::all_pages;
use crate::rooms::Rooms;
use crate::shared::Shared;
use crate::store::{Archive, StoreError};

/// Maximum number of concurrent requests for streams. It is half of a client's limit, so the rest
/// stays free for the application.
pub(crate) const STREAM_CALLS: usize = 48;

/// A client of one user on one device. Clones are handles of the same client.
/// The client ends when it is closed or the last handle is dropped.
#[derive(Debug, Clone)]
pub struct Client {
    inner: Arc<Inner>,
}

/// The state behind all clones of a [`Client`].
pub(crate) struct Inner {
    pub(crate) commands: mpsc::Sender<Command>,
    pub(crate) events: broadcast::WeakSender<Event>,
    pub(crate) shared: Shared,
    pub(crate) note_claims: Arc<NoteClaims>,
    pub(crate) files: FileRequests,
    /// The object in `shared.keys`, with its concrete type.
    #[cfg(feature = "encryption")]
    pub(crate) keyring: Option<Arc<Keyring>>,
    pub(crate) user: UserId,
    pub(crate) device: DeviceId,
    /// Maximum number of entries that are buffered for the reader of a group.
    pub(crate) room: usize,
    /// Limits the concurrent requests of all streams of incoming messages and all writers of
    /// streamed messages.
    pub(crate) stream_calls: Semaphore,
    /// Why the client has ended.
    pub(crate) ended: Arc<OnceLock<ClientError>>,
}

impl fmt::Debug for Inner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut client = f.debug_struct("Client");
        client
            .field("user", &self.user)
            .field("device", &self.device);
        client.finish_non_exhaustive()
    }
}

impl Client {
    pub(crate) fn new(inner: Inner) -> Self {
        Self {
            inner: Arc::new(inner),
        }
    }

    /// A handle for a background task, which must not keep the client alive.
    pub(crate) fn downgrade(&self) -> Weak<Inner> {
        Arc::downgrade(&self.inner)
    }

    pub(crate) fn upgrade(inner: &Weak<Inner>) -> Option<Self> {
        inner.upgrade().map(|inner| Self { inner })
    }

    /// The user of this client.
    #[must_use]
    pub fn user(&self) -> UserId {
        self.inner.user
    }

    /// The device of this client.
    #[must_use]
    pub fn device(&self) -> DeviceId {
        self.inner.device
    }

    /// All events from now on.
    #[must_use]
    pub fn events(&self) -> Events {
        match self.inner.events.upgrade() {
            Some(events) => Events::new(events.subscribe()),
            // The client is closed, so return a reader that ends at once.
            None => Events::new(broadcast::channel(1).1),
        }
    }

    /// All groups in the user's list.
    ///
    /// # Errors
    /// When the edge refuses the request, or sends an endless list.
    pub async fn list_groups(&self) -> Result<Vec<GroupSummary>> {
        let fetch = |page| {
            self.request::<Groups>(Request::ListGroups(ListGroups {
                page,
                limit: limits::PAGE_ROWS,
                ..ListGroups::default()
            }))
        };
        let pages = all_pages("the list of groups", fetch, |page: &Groups| &page.next).await?;
        Ok(pages.into_iter().flat_map(|page| page.groups).collect())
    }

    /// The unread counts of all groups in the user's list. The edge counts, so
    /// this fetches no entries. See [`crate::badge`].
    ///
    /// # Errors
    /// When the edge refuses the request, or sends an endless list.
    pub async fn unread(&self) -> Result<Unread> {
        let fetch = |page| {
            self.request::<Unread>(Request::GetUnread(GetUnread {
                page,
                ..GetUnread::default()
            }))
        };
        let mut all = Unread::default();
        for page in all_pages("the list of groups", fetch, |page: &Unread| &page.next).await? {
            all.groups.extend(page.groups);
            all.unknown.extend(page.unknown);
        }
        Ok(all)
    }

    /// Why the local store works without its file, or lost a part of it. `None`
    /// if it works.
    #[must_use]
    pub fn store_problem(&self) -> Option<StoreError> {
        self.archive()?.problem()
    }

    /// Ends the session and the client. Pending calls fail with
    /// [`ClientError::Closed`], or with [`ClientError::OutcomeUnknown`] if they may have created
    /// something. A durable local store keeps unsent messages.
    pub async fn close(&self) {
        // An error means that the client has already ended.
        let _ = self.ask(|reply| Command::Close { reply }).await;
    }

    /// The state that this handle shares with the engine.
    pub(crate) fn shared(&self) -> &Shared {
        &self.inner.shared
    }

    pub(crate) fn note_claims(&self) -> &Arc<NoteClaims> {
        &self.inner.note_claims
    }

    pub(crate) fn commands(&self) -> mpsc::WeakSender<Command> {
        self.inner.commands.downgrade()
    }

    pub(crate) fn expiry(&self) -> &Expiry {
        &self.inner.shared.expiry
    }

    pub(crate) fn faces(&self) -> &Faces {
        &self.inner.shared.faces
    }

    pub(crate) fn rooms(&self) -> &Rooms {
        &self.inner.shared.rooms
    }

    pub(crate) fn files(&self) -> &FileRequests {
        &self.inner.files
    }

    /// The cache of what the user has seen. `None` if the local store has no cache, or has turned
    /// out to belong to another user or cluster.
    pub(crate) fn archive(&self) -> Option<&Arc<dyn Archive>> {
        let is_foreign = matches!(self.inner.ended.get(), Some(ClientError::WrongStore { .. }));
        self.inner.shared.archive.as_ref().filter(|_| !is_foreign)
    }

    #[cfg(feature = "encryption")]
    pub(crate) fn keyring(&self) -> Option<Arc<Keyring>> {
        self.inner.keyring.clone()
    }

    pub(crate) fn stream_calls(&self) -> &Semaphore {
        &self.inner.stream_calls
    }

    /// Creates the channel through which the engine passes a group's entries to a reader.
    pub(crate) fn feed(&self, group: GroupId) -> (Feed, Entries) {
        feed(group, self.inner.room, self.inner.shared.wakers.clone())
    }

    pub(crate) async fn command(&self, command: Command) -> Result<()> {
        let sent = self.inner.commands.send(command).await;
        sent.map_err(|_| self.ended())
    }

    /// Sends the command that `make` builds around the sender of its reply, and waits for the reply.
    pub(crate) async fn ask<T>(
        &self,
        make: impl FnOnce(oneshot::Sender<T>) -> Command,
    ) -> Result<T> {
        let (reply, answer) = oneshot::channel();
        self.command(make(reply)).await?;
        answer.await.map_err(|_| self.ended())
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.inner.ended.get().is_some()
    }

    /// Why the client has ended.
    pub(crate) fn ended(&self) -> ClientError {
        let reason = self.inner.ended.get();
        reason.cloned().unwrap_or(ClientError::Closed)
    }

    /// Sends a request that bypasses the guard against plain text. Use it only for content that is
    /// already encrypted.
    pub(crate) async fn call_encrypted(&self, request: Request) -> Result<Body> {
        let request = Box::new(request);
        self.ask(|reply| Command::EncryptedCall { request, reply })
            .await?
    }

    /// Sends a request, and requires a response of the type `A`.
    pub(crate) async fn request<A: Answer>(&self, request: Request) -> Result<A> {
        A::from_body(self.call(request).await?)
    }

    /// Sends a request to the edge, with retries, and returns the response.
    pub(crate) async fn call(&self, request: Request) -> Result<Body> {
        let request = Box::new(request);
        self.ask(|reply| Command::Call { request, reply }).await?
    }
}
