//! A group, and the requests about it.

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    self, Activated, CreateGroup, Cursors, Digest, DigestRows, GetCursors, GetGroup, GetMembers,
    GetProfile, GroupCreated, GroupInfo, History, JoinBody, Kind, LogSlice, MarkRead, MemberOrder,
    MemberSelf, Members, OpenDirect, ProfileBody, RenameBody, Role, UpdateSelf,
};
use folkmoot_wire::{GroupId, UserId, limits};
use prost::Message;
use tokio::sync::oneshot;

use crate::client::Client;
use crate::commands::Command;
use crate::core::timeline::{Point, Start};
use crate::error::{ClientError, Result, unexpected_answer};
use crate::feed::{Entries, Feed};
use crate::keys::Patience;
use crate::message::SendOptions;
use crate::open_groups::RowChange;
use crate::receipt::{Receipt, Sent};

/// The settings of a new group.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NewGroup {
    /// The name of the group.
    pub name: String,
    /// The home region. Empty: the user's region if it has a jurisdiction, otherwise the edge's.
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

/// A range of a group's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Range {
    /// Entries after this seq.
    pub after: u64,
    /// Entries before this seq. 0: no limit.
    pub before: u64,
    /// The maximum number of entries. 0: a full page.
    pub limit: u32,
    /// Return the last `limit` entries of the range instead of the first.
    pub backward: bool,
}

/// A group, as one client sees it.
#[derive(Debug, Clone)]
pub struct Group {
    pub(crate) client: Client,
    pub(crate) id: GroupId,
}

impl Client {
    /// A handle for a group. This sends no request yet.
    #[must_use]
    pub fn group(&self, group: GroupId) -> Group {
        let client = self.clone();
        Group { client, id: group }
    }

    /// Creates a group. This user becomes its owner.
    ///
    /// # Errors
    /// When the edge refuses the request.
    pub async fn create_group(&self, group: NewGroup) -> Result<Group> {
        self.create(group, false).await
    }

    pub(crate) async fn create(&self, group: NewGroup, encrypted: bool) -> Result<Group> {
        let request = Request::CreateGroup(CreateGroup {
            client_msg_id: Bytes::new(),
            name: group.name,
            region: group.region,
            first_region: String::new(),
            member_cap: group.member_cap,
            history_from_join: group.history_from_join,
            open: group.open,
            nick: group.nick,
            threads_apart: false,
            encrypted,
        });
        self.request_group(request).await
    }

    /// Opens the direct group with `peer`, and creates it if necessary.
    ///
    /// # Errors
    /// When the edge refuses the request.
    pub async fn open_direct(&self, peer: UserId) -> Result<Group> {
        let request = Request::OpenDirect(OpenDirect {
            peer: peer.to_bytes(),
            ..OpenDirect::default()
        });
        self.request_group(request).await
    }

    /// Sends a request that creates or opens a group, and returns a handle for that group.
    pub(crate) async fn request_group(&self, request: Request) -> Result<Group> {
        let created: GroupCreated = self.request(request).await?;
        let group = GroupId::from_slice(&created.group).map_err(ClientError::protocol)?;
        Ok(self.group(group))
    }
}

impl Group {
    /// The id of the group.
    #[must_use]
    pub fn id(&self) -> GroupId {
        self.id
    }

    /// Activates the group: the edge pushes all its entries from the last read
    /// position on. Does nothing if the group is already active. Waits for a
    /// session if necessary.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn activate(&self) -> Result<Activated> {
        self.start(Start::Stored, None).await
    }

    /// Deactivates the group. The client then only learns that it has new entries, through
    /// [`Event::Bump`](crate::Event::Bump).
    ///
    /// # Errors
    /// When the client is closed.
    pub async fn deactivate(&self) -> Result<()> {
        let group = self.id;
        self.client.command(Command::Deactivate { group }).await
    }

    /// Activates the group and reads its entries, in order and without
    /// duplicates. Starts at the last read position, or at the beginning, and
    /// continues with new entries. A group has one reader at a time: a new
    /// reader takes over from the previous one without a gap.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn entries(&self) -> Result<Entries> {
        self.entries_from(Start::Stored).await
    }

    /// Like [`Group::entries`], but starts at another position. If the group is
    /// already active, `start` has no effect.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn entries_from(&self, start: Start) -> Result<Entries> {
        let (feed, entries) = self.client.feed(self.id);
        let entries = entries.opened_by(self.keys()?, Patience::Endless);
        self.start(start, Some(feed)).await?;
        Ok(entries)
    }

    /// Reads the entries after `point`, whether the group is active or not. After a long
    /// disconnect, the reader continues with the newest ones. If `wait` is false, this returns
    /// without waiting for the edge to activate the group.
    pub(crate) async fn entries_after(&self, point: Point, wait: bool) -> Result<Entries> {
        let (feed, entries) = self.client.feed(self.id);
        let entries = entries.opened_by(self.keys()?, Patience::Brief);
        entries.set_view_from(point.seq.saturating_add(1));
        let group = self.id;
        let show = move |reply| Command::Show {
            group,
            point,
            feed,
            reply,
        };
        match wait {
            true => drop(self.client.ask(show).await??),
            false => self.client.command(show(oneshot::channel().0)).await?,
        }
        Ok(entries)
    }

    /// Activates the group, and makes `feed` its reader if one is given.
    pub(crate) async fn start(&self, start: Start, feed: Option<Feed>) -> Result<Activated> {
        let group = self.id;
        let activate = move |reply| Command::Activate {
            group,
            start,
            feed,
            reply,
        };
        self.client.ask(activate).await?
    }

    /// Sends a message and waits until it is committed.
    ///
    /// # Errors
    /// When the edge refuses the message permanently, or the client is closed.
    pub async fn send(&self, text: impl Into<String>) -> Result<Sent> {
        self.send_with(SendOptions::text(text)).await
    }

    /// Like [`Group::send`], with options.
    ///
    /// # Errors
    /// As [`Group::send`].
    pub async fn send_with(&self, message: SendOptions) -> Result<Sent> {
        self.submit(message).await?.await
    }

    /// Queues a message and returns a receipt to await later. With
    /// [`pipeline`](crate::ClientBuilder::pipeline), several messages are in
    /// flight at once.
    ///
    /// # Errors
    /// When the client is closed.
    pub async fn submit(&self, message: impl Into<SendOptions>) -> Result<Receipt> {
        self.queue(message.into().request(self.id)).await
    }

    pub(crate) async fn queue(&self, send: folkmoot_wire::proto::Send) -> Result<Receipt> {
        let (reply, receipt) = oneshot::channel();
        let command = Command::Submit {
            group: self.id,
            send: Box::new(send),
            reply,
        };
        self.client.command(command).await?;
        Ok(Receipt(receipt))
    }

    /// Removes a message or red packet from the outbox, so that later ones no longer wait for it.
    /// `local` is its [`Unsent::local`](crate::Unsent::local). Returns true if it was never sent:
    /// its receipt then fails with [`ClientError::Cancelled`]. Returns false, and changes nothing,
    /// if a node has confirmed it or it is not in the outbox.
    ///
    /// # Errors
    /// [`ClientError::OutcomeUnknown`], also for its receipt, if it is removed but an earlier
    /// attempt may have arrived. The message may then still appear, and the packet may be paid.
    pub async fn cancel(&self, local: u64) -> Result<bool> {
        let cancel = |reply| Command::Cancel {
            group: self.id,
            local,
            reply,
        };
        let result = self.client.ask(cancel).await?;
        self.client.stored().await?;
        result
    }

    /// Joins the group with a nick. Changes nothing if this user is already a
    /// member.
    ///
    /// # Errors
    /// When the edge refuses the request.
    pub async fn join(&self, nick: impl Into<String>) -> Result<Sent> {
        let body = JoinBody {
            nick: nick.into(),
            role: 0,
        };
        let join = SendOptions::of(Kind::Join, body.encode_to_vec());
        self.send_with(join).await
    }

    /// Leaves the group. Changes nothing if this user is not a member.
    ///
    /// # Errors
    /// When the edge refuses the request.
    pub async fn leave(&self) -> Result<Sent> {
        self.send_with(SendOptions::of(Kind::Leave, Vec::new()))
            .await
    }

    /// Changes the nick of this user.
    ///
    /// # Errors
    /// When the edge refuses the request.
    pub async fn rename(&self, from: impl Into<String>, to: impl Into<String>) -> Result<Sent> {
        let body = RenameBody {
            from: from.into(),
            to: to.into(),
        };
        let rename = SendOptions::of(Kind::Rename, body.encode_to_vec());
        self.send_with(rename).await
    }

    /// Marks all entries up to and including `seq` as read, with their mentions. If the edge has no
    /// capacity, the client tries again until the deadline for calls.
    ///
    /// # Errors
    /// When `seq` is ahead of the log, or no edge accepted it in time. In the
    /// second case, mark it again, or use [`Group::mark_seen`], which keeps it.
    pub async fn mark_read(&self, seq: u64) -> Result<()> {
        self.move_cursor(seq, None).await
    }

    /// Like [`Group::mark_read`], but the mentions stay unread until
    /// [`Group::mark_mentions_seen`] names them. Use it if the user may have skipped some.
    ///
    /// # Errors
    /// When `seq` is ahead of the log, or no edge accepted it in time.
    pub async fn mark_read_keeping_mentions(&self, seq: u64) -> Result<()> {
        self.move_cursor(seq, Some(0)).await
    }

    async fn move_cursor(&self, seq: u64, mentions_to: Option<u64>) -> Result<()> {
        if self.is_watching() {
            return Ok(());
        }
        let group = self.id.to_bytes();
        let request = Request::MarkRead(MarkRead {
            group,
            seq,
            mentions_to,
        });
        match self.client.call(request).await? {
            Body::Ok(_) | Body::Marked(_) => Ok(()),
            other => Err(unexpected_answer(&other)),
        }
    }

    /// Like [`Group::mark_read`], but for a screen that calls it for each message: it does not wait
    /// for the edge. In a large group, the client sends one mark after each pause that the edge
    /// asks for. It sends the latest mark before the user leaves the application, the group is
    /// deactivated, or the client pauses or closes. Offline, the mark waits in the stored outbox,
    /// and the list of conversations shows it at once.
    ///
    /// # Errors
    /// When the client has ended. If 64 other groups have pending marks, this falls back to
    /// [`Group::mark_read`] and has its errors.
    pub async fn mark_seen(&self, seq: u64) -> Result<()> {
        if self.is_watching() {
            return Ok(());
        }
        let group = self.id;
        let mark = move |reply| Command::MarkSeen { group, seq, reply };
        match self.client.ask(mark).await? {
            true => Ok(()),
            false => self.mark_read(seq).await,
        }
    }

    /// One page of the log, as the edge returns it. Check `covers`, `gone` and
    /// the chain yourself. To read continuously, use [`Group::entries`].
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn history(&self, range: Range) -> Result<LogSlice> {
        let request = Request::History(History {
            group: self.id.to_bytes(),
            after: range.after,
            before: range.before,
            limit: page(range.limit, limits::PAGE_ENTRIES),
            backward: range.backward,
        });
        self.client.request(request).await
    }

    /// One page of the members. Pass `next` of the previous page as `after`;
    /// empty for the first page. A `limit` of 0 returns a full page.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn members(&self, after: Bytes, limit: u32) -> Result<Members> {
        self.page_of_members(GetMembers {
            page: after,
            limit,
            ..GetMembers::default()
        })
        .await
    }

    /// One page of the members with a role. The first page also has the number
    /// of members of each role. Pass `next` of the previous page as `after`.
    ///
    /// # Errors
    /// When the group does not exist for this user, or the role is
    /// `Role::None`.
    pub async fn members_of_role(&self, role: Role, after: Bytes, limit: u32) -> Result<Members> {
        self.page_of_members(GetMembers {
            page: after,
            limit,
            order: MemberOrder::Role as i32,
            role: role as i32,
            ..GetMembers::default()
        })
        .await
    }

    /// One page of the members, ordered by nick. With a `prefix`, only members
    /// whose nick or a word in it starts with it, ignoring case and accents. Pages work as in
    /// [`Group::members_of_role`], but can be short or empty although more follow.
    ///
    /// # Errors
    /// When the group does not exist for this user, or the prefix is too long.
    pub async fn members_by_nick(
        &self,
        prefix: impl Into<String>,
        after: Bytes,
        limit: u32,
    ) -> Result<Members> {
        self.page_of_members(GetMembers {
            page: after,
            limit,
            order: MemberOrder::Nick as i32,
            prefix: prefix.into(),
            ..GetMembers::default()
        })
        .await
    }

    /// One page of the banned users. Pages work as in [`Group::members_by_nick`].
    ///
    /// # Errors
    /// When this user is not an admin.
    pub async fn bans(&self, after: Bytes) -> Result<Members> {
        let request = GetMembers {
            page: after,
            banned: true,
            ..GetMembers::default()
        };
        self.page_of_members(request).await
    }

    async fn page_of_members(&self, ask: GetMembers) -> Result<Members> {
        let request = Request::GetMembers(GetMembers {
            group: self.id.to_bytes(),
            limit: page(ask.limit, limits::PAGE_ROWS),
            ..ask
        });
        self.client.request(request).await
    }

    /// The read cursors of `users`. If `users` is empty, the cursors of all
    /// members; this works only in small groups.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn cursors(&self, users: &[UserId]) -> Result<Cursors> {
        let request = Request::GetCursors(GetCursors {
            group: self.id.to_bytes(),
            users: users.iter().map(UserId::to_bytes).collect(),
        });
        self.client.request(request).await
    }

    /// The settings and the head of the group, and the membership of this user.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn info(&self) -> Result<GroupInfo> {
        let group = self.id.to_bytes();
        self.client
            .request(Request::GetGroup(GetGroup { group }))
            .await
    }

    /// The profile of the group, an Automerge document.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn profile(&self) -> Result<Bytes> {
        let group = self.id.to_bytes();
        let profile: proto::Profile = self
            .client
            .request(Request::GetProfile(GetProfile { group }))
            .await?;
        Ok(profile.document)
    }

    /// Adds Automerge changes to the profile. Because changes can be merged,
    /// the edge also accepts them while the home of the group is unreachable,
    /// and they are applied later.
    ///
    /// # Errors
    /// When this user is not allowed to, or the changes do not fit the
    /// document.
    pub async fn update_profile(&self, changes: Vec<Bytes>) -> Result<Sent> {
        let body = ProfileBody {
            changes,
            settings: None,
        };
        let update = SendOptions::of(Kind::Profile, body.encode_to_vec());
        self.send_with(update).await
    }

    /// Changes this user's own settings in the group. To change the nick, use
    /// [`Group::rename`].
    ///
    /// # Errors
    /// When this user is not a member.
    pub async fn update_self(&self, own: MemberSelf) -> Result<()> {
        let request = Request::UpdateSelf(UpdateSelf {
            group: self.id.to_bytes(),
            self_: Some(own),
        });
        self.client.request::<()>(request).await?;
        self.client.shared().row_changed(RowChange::Other(self.id));
        Ok(())
    }

    /// The digest of the group's rows. Two edges have the same digest if and
    /// only if they have the same rows.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn digests(&self) -> Result<Digest> {
        let group = self.id.to_bytes();
        self.client
            .request(Request::DigestRows(DigestRows { group }))
            .await
    }
}

/// The page size to request: `limit`, but at most `full`. A `limit` of 0 means `full`.
fn page(limit: u32, full: u32) -> u32 {
    if limit == 0 { full } else { limit.min(full) }
}
