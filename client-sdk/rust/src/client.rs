//! The client.

use std::fmt;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Contacts, CreateGroup, GetUnread, GroupSummary, ListGroups, OpenDirect, Responses, Unread,
};
use folkmoot_wire::{DeviceId, GroupId, UserId, limits};
use tokio::sync::{broadcast, mpsc, oneshot};

use crate::builder::ClientBuilder;
use crate::core::messages::Message;
use crate::engine::Command;
use crate::error::{ClientError, Result};
use crate::event::{Event, Events};
use crate::feed::Wakers;
use crate::file_requests::FileRequests;
use crate::group::Group;
use crate::own::Own;
use crate::store::{Archive, StoreError};
use crate::unsent::Unsents;

/// The settings of a new group.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NewGroup {
    /// The name of the group.
    pub name: String,
    /// The home region. Empty: the region of the edge.
    pub region: String,
    /// The nick of the creator in the group.
    pub nick: String,
    /// Whether every user of the cluster may join.
    pub open: bool,
    /// The maximum number of members. 0: the default.
    pub member_cap: u32,
    /// Whether members see only entries from after their join.
    pub history_from_join: bool,
}

/// A client of one user on one device. Clones are handles of the same client.
/// The client ends when it is closed or the last handle is dropped.
#[derive(Debug, Clone)]
pub struct Client {
    inner: Arc<Inner>,
}

pub(crate) struct Inner {
    pub(crate) commands: mpsc::Sender<Command>,
    pub(crate) events: broadcast::WeakSender<Event>,
    pub(crate) wakers: Arc<Wakers>,
    pub(crate) unsents: Arc<Unsents>,
    /// Active groups with new entries, or with another read position.
    pub(crate) changed: broadcast::Sender<GroupId>,
    /// Changed reactions in active groups.
    pub(crate) responses: broadcast::Sender<Responses>,
    /// Changed contacts; empty if some changes were missed.
    pub(crate) contacts: broadcast::Sender<Contacts>,
    pub(crate) own: Arc<Own>,
    pub(crate) archive: Option<Arc<dyn Archive>>,
    pub(crate) files: FileRequests,
    pub(crate) user: UserId,
    pub(crate) device: DeviceId,
    pub(crate) room: usize,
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
    /// Configures a new client.
    #[must_use]
    pub fn builder() -> ClientBuilder {
        ClientBuilder::default()
    }

    pub(crate) fn new(inner: Inner) -> Self {
        Self {
            inner: Arc::new(inner),
        }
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

    /// A handle for a group. This sends no request yet.
    #[must_use]
    pub fn group(&self, group: GroupId) -> Group {
        Group::new(self.clone(), group)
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

    /// Creates a group. This user becomes its owner.
    ///
    /// # Errors
    /// When the edge refuses the request.
    pub async fn create_group(&self, group: NewGroup) -> Result<Group> {
        let request = Request::CreateGroup(CreateGroup {
            client_msg_id: Bytes::new(),
            name: group.name,
            region: group.region,
            member_cap: group.member_cap,
            history_from_join: group.history_from_join,
            open: group.open,
            nick: group.nick,
        });
        self.group_made(request).await
    }

    /// Opens the direct group with `peer`, and creates it if necessary.
    ///
    /// # Errors
    /// When the edge refuses the request.
    pub async fn open_direct(&self, peer: UserId) -> Result<Group> {
        let request = Request::OpenDirect(OpenDirect {
            peer: peer.to_bytes(),
            client_msg_id: Bytes::new(),
        });
        self.group_made(request).await
    }

    pub(crate) async fn group_made(&self, request: Request) -> Result<Group> {
        match self.call(request).await? {
            Body::GroupCreated(created) => {
                let group = GroupId::from_slice(&created.group)
                    .map_err(|error| ClientError::Protocol(error.to_string()))?;
                Ok(self.group(group))
            }
            other => Err(unexpected_answer(&other)),
        }
    }

    /// All groups in the user's list.
    ///
    /// # Errors
    /// When the edge refuses the request, or sends an endless list.
    pub async fn list_groups(&self) -> Result<Vec<GroupSummary>> {
        let mut groups = Vec::new();
        let mut page = Bytes::new();
        for _ in 0..limits::PAGE_ROWS {
            let request = Request::ListGroups(ListGroups {
                page,
                limit: limits::PAGE_ROWS,
                ..ListGroups::default()
            });
            match self.call(request).await? {
                Body::Groups(answer) => {
                    groups.extend(answer.groups);
                    page = answer.next;
                }
                other => return Err(unexpected_answer(&other)),
            }
            if page.is_empty() {
                return Ok(groups);
            }
        }
        Err(ClientError::Protocol(
            "the list of groups does not end".into(),
        ))
    }

    /// The unread counts of all groups in the user's list. The edge counts, so
    /// this fetches no entries. See [`crate::badge`].
    ///
    /// # Errors
    /// When the edge refuses the request, or sends an endless list.
    pub async fn unread(&self) -> Result<Unread> {
        let mut all = Unread::default();
        let mut page = Bytes::new();
        for _ in 0..limits::PAGE_ROWS {
            match self.call(Request::GetUnread(GetUnread { page })).await? {
                Body::Unread(answer) => {
                    all.groups.extend(answer.groups);
                    all.unknown.extend(answer.unknown);
                    page = answer.next;
                }
                other => return Err(unexpected_answer(&other)),
            }
            if page.is_empty() {
                return Ok(all);
            }
        }
        Err(ClientError::Protocol(
            "the list of groups does not end".into(),
        ))
    }

    /// The newest messages with this text that the user has seen. It also
    /// looks into file names and polls, and ignores case and accents. This
    /// searches the local store, also without a connection.
    pub async fn search(&self, text: &str, limit: usize) -> Vec<Message> {
        self.search_in(text, None, limit).await
    }

    pub(crate) async fn search_in(
        &self,
        text: &str,
        group: Option<GroupId>,
        limit: usize,
    ) -> Vec<Message> {
        match self.archive() {
            Some(archive) => archive.search(text, group, limit).await,
            None => Vec::new(),
        }
    }

    /// Why the local store works without its file, or lost a part of it. `None`
    /// if it works.
    #[must_use]
    pub fn store_problem(&self) -> Option<StoreError> {
        self.archive()?.problem()
    }

    /// Ends the session and the client. Pending calls fail with
    /// [`ClientError::Closed`]. A durable local store keeps unsent messages.
    pub async fn close(&self) {
        let (reply, closed) = oneshot::channel();
        if self
            .inner
            .commands
            .send(Command::Close { reply })
            .await
            .is_ok()
        {
            // An error means that the client has already ended.
            let _ = closed.await;
        }
    }

    pub(crate) fn wakers(&self) -> Arc<Wakers> {
        self.inner.wakers.clone()
    }

    pub(crate) fn changed_groups(&self) -> &broadcast::Sender<GroupId> {
        &self.inner.changed
    }

    pub(crate) fn responses(&self) -> &broadcast::Sender<Responses> {
        &self.inner.responses
    }

    pub(crate) fn changed_contacts(&self) -> &broadcast::Sender<Contacts> {
        &self.inner.contacts
    }

    /// Use [`Client::own`](crate::own) instead, which also follows it.
    pub(crate) fn own_state(&self) -> &Arc<Own> {
        &self.inner.own
    }

    pub(crate) fn commands(&self) -> mpsc::WeakSender<Command> {
        self.inner.commands.downgrade()
    }

    pub(crate) fn unsents(&self) -> &Arc<Unsents> {
        &self.inner.unsents
    }

    pub(crate) fn files(&self) -> &FileRequests {
        &self.inner.files
    }

    pub(crate) fn archive(&self) -> Option<&Arc<dyn Archive>> {
        self.inner.archive.as_ref()
    }

    pub(crate) fn room(&self) -> usize {
        self.inner.room
    }

    pub(crate) async fn command(&self, command: Command) -> Result<()> {
        let sent = self.inner.commands.send(command).await;
        sent.map_err(|_| self.ended())
    }

    /// Why the client has ended.
    pub(crate) fn ended(&self) -> ClientError {
        let reason = self.inner.ended.get();
        reason.cloned().unwrap_or(ClientError::Closed)
    }

    pub(crate) async fn call(&self, request: Request) -> Result<Body> {
        let (reply, answer) = oneshot::channel();
        let request = Box::new(request);
        self.command(Command::Call { request, reply }).await?;
        answer.await.unwrap_or_else(|_| Err(self.ended()))
    }
}

/// An answer that does not match the request.
pub(crate) fn unexpected_answer(body: &Body) -> ClientError {
    let text = format!("{body:?}");
    let kind = text.split('(').next().unwrap_or_default();
    ClientError::Protocol(format!("the answer {kind} does not match the request"))
}
