//! The traits between an edge and the cluster. The edge calls [`ClusterPort`] for everything that
//! its sessions need, wherever the data is stored. Code that calls the traits belongs in
//! `folkmoot_actions`.

pub mod archive;
pub mod bots;
pub mod call_log;
pub mod calls;
mod edge_port;
pub mod erasure_proof;
pub mod events;
pub mod ledger;
pub mod media;
pub mod moderation;
pub mod presence;
pub mod previews;
mod progress;
pub mod push;
mod read_state;
pub mod restored;
pub mod search;
pub mod signals;
pub mod spans;
pub mod streamed;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use crate::presence::{Answer, PresenceUpdate};
use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_chat::departure;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{
    CallReply, CallRequest, ClaimGroupKey, EntryHeader, GetMessages, Head, MediaRequest,
    MemberPage, MemberStatus, MemberValue, Messages, MetaOutcome, Outcome, Resolved, Row,
    ScannedGroups, SealedEntry, Threads, Visit, Visited, command, media_reply, meta_command, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, UserId};
use tokio::time::Instant;

pub use edge_port::{EdgePort, FaceChange, Sessions};
pub use folkmoot_storage::{ReadersOf, Sorted};
pub use media::MediaService;
pub use progress::Progress;
pub use read_state::{Counts, DeletedCounts, HeadCounters, ReadState};

/// The error for a user with this status, who is not a member.
#[must_use]
pub fn refusal(status: MemberStatus) -> Code {
    match status {
        MemberStatus::Banned => Code::Banned,
        MemberStatus::None | MemberStatus::Left | MemberStatus::Member => Code::NotFound,
    }
}

/// Whether the row belongs to a current member.
#[must_use]
pub fn is_member(value: &MemberValue) -> bool {
    let authority = value.authority.as_ref();
    authority.is_some_and(|a| a.status() == MemberStatus::Member)
}

/// The member row of a user.
///
/// # Errors
/// If the user is not a member. The error does not reveal whether the group exists.
pub async fn member(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    user: UserId,
) -> Result<MemberValue, Fault> {
    let local = cluster_port.row(group, RowKey::Member(user)).await?;
    // The home may have accepted a new member a moment before the row arrives here.
    match member_of(local) {
        Ok(member) => Ok(member),
        Err(_) => member_at_home(cluster_port, group, user).await,
    }
}

/// The member row of a user at the home of the group.
///
/// # Errors
/// As [`member`]. Clients take a refusal as final, so only a confirmed leader gives one: after a
/// leader has failed, the other voters may not have applied the last join that it acknowledged.
pub async fn member_at_home(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    user: UserId,
) -> Result<MemberValue, Fault> {
    let key = RowKey::Member(user);
    match member_of(cluster_port.row_at_home(group, key).await?) {
        Ok(member) => Ok(member),
        Err(_) => Ok(member_of(cluster_port.confirmed_row(group, key).await?)?),
    }
}

/// The value of a row if it belongs to a current member, or the error for this user.
///
/// # Errors
/// If the user is not a member.
pub fn member_of(row: Option<Row>) -> Result<MemberValue, Code> {
    let Some(row::Value::Member(value)) = row.and_then(|row| row.value) else {
        return Err(Code::NotFound);
    };
    if is_member(&value) {
        return Ok(value);
    }
    let authority = value.authority.as_ref();
    Err(refusal(
        authority.map_or(MemberStatus::None, |a| a.status()),
    ))
}

/// The user whom an entry removes from its group, and the error that this user gets from then
/// on.
#[must_use]
pub fn removed_user(header: &EntryHeader) -> Option<(UserId, Code)> {
    departure(header).map(|(user, status)| (user, refusal(status)))
}

/// A range of a group's log.
#[derive(Debug, Clone, Copy)]
pub struct LogRange {
    /// Exclusive.
    pub after: u64,
    /// Exclusive; 0: no bound.
    pub before: u64,
    /// Most entries to return.
    pub limit: u32,
    /// Most bytes of entries to return.
    pub max_bytes: usize,
    /// Returns the last `limit` entries of the range instead of the first. They are still
    /// sorted by seq.
    pub backward: bool,
    /// The user who will see the entries. The copy that answers checks the membership itself,
    /// because another copy that was asked before may have been older.
    pub reader: Option<UserId>,
}

/// Selects a page of members, sorted by role or nick.
#[derive(Debug, Clone, PartialEq)]
pub struct MembersWanted {
    pub sorted: Sorted,
    /// The end of the previous page, as returned with it. Empty: the first page.
    pub after: Bytes,
    pub limit: u32,
}

/// A page of members.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct FoundMembers {
    /// Member rows. A member who left in the meantime may be missing.
    pub rows: Vec<Row>,
    /// Where the next page starts. Empty: this was the last page.
    pub next: Bytes,
    /// Number of members with each role.
    pub by_role: Vec<u64>,
}

impl From<MemberPage> for FoundMembers {
    fn from(page: MemberPage) -> Self {
        Self {
            rows: page.rows,
            next: page.next,
            by_role: page.by_role,
        }
    }
}

impl From<FoundMembers> for MemberPage {
    fn from(found: FoundMembers) -> Self {
        Self {
            rows: found.rows,
            next: found.next,
            by_role: found.by_role,
        }
    }
}

/// How many members have read entries.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Readers {
    /// Number of readers of each requested seq, in the order of the request.
    pub by_seq: Vec<u64>,
    /// Number of members in the group.
    pub members: u64,
}

/// Selects a page of the members who have read an entry, or have not.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadersWanted {
    pub of: ReadersOf,
    /// The end of the previous page, as returned with it. Empty: the first page.
    pub after: Bytes,
    /// Most members to check.
    pub limit: u32,
}

/// Selects a page of the ordinary groups of the cluster, or of its users.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GroupsWanted {
    /// Lists the self groups of users instead of ordinary groups.
    pub users: bool,
    /// A part of the name, or of the `sub` of a user, in any case. Empty: all.
    pub search: String,
    /// `next` of the previous page. Empty: the first page.
    pub from: Bytes,
    pub limit: u32,
}

/// Everything that an edge needs from the cluster.
#[async_trait]
pub trait ClusterPort: Send + Sync + 'static {
    /// The id of this node.
    fn node(&self) -> NodeId;

    /// The region of this node.
    fn region(&self) -> String;

    /// The id of the cluster, in hex.
    fn cluster(&self) -> String;

    /// Gives a stamp of this node's hybrid logical clock.
    ///
    /// # Errors
    /// `storage_failed` when the bound of the clock cannot be persisted: after a restart the
    /// node could give the same stamp again.
    fn stamp(&self) -> Result<Hlc, Fault>;

    /// The best known real time in milliseconds since 1970, for the expiry of tokens.
    fn wall_ms(&self) -> u64;

    /// The time by which tokens expire: the later one, while it is open whether a step of the
    /// system clock was right.
    fn latest_ms(&self) -> u64 {
        self.wall_ms()
    }

    /// Fills `out` with random bytes, for salts and ids.
    fn random(&self, out: &mut [u8]);

    /// The nodes and shards of the cluster.
    fn placement(&self) -> Arc<Placement>;

    /// Whether it is worth calling this node: gossip does not report it as dead.
    fn is_alive(&self, _: NodeId) -> bool {
        true
    }

    /// Waits until the state in the placement has a higher version. Without a cluster, it never has.
    async fn placement_newer_than(&self, _version: u64) {
        std::future::pending().await
    }

    /// The next time for work that repeats with this interval. A node chooses the times so that all
    /// such work shares few wake-ups.
    fn next_beat(&self, interval: Duration) -> Instant {
        Instant::now() + interval
    }

    /// The home of the group, as far as this node knows.
    fn home_of(&self, group: &GroupId) -> Option<Shard>;

    /// Whether the home of the group has answered this node within `authority_lease`. The default
    /// suits a cluster with a single copy.
    fn has_lease(&self, _: &GroupId) -> bool {
        true
    }

    /// Whether this node reads the rows of the group without asking its home. The default suits a
    /// cluster with a single copy.
    fn has_current_copy(&self, _: &GroupId) -> bool {
        true
    }

    /// Changes the state of the meta shard. Without a cluster, this always fails.
    ///
    /// # Errors
    /// The refusal, or when the meta shard has no leader.
    async fn change_cluster(&self, _: meta_command::Op) -> Result<MetaOutcome, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Proposes a command to the home of `group`, and waits until the shard has applied or
    /// refused it.
    ///
    /// # Errors
    /// The refusal. After `busy`, `unavailable` and `deadline` the caller may retry with the
    /// same ids. The cluster handles `NotLeader` itself.
    async fn propose(&self, group: GroupId, op: command::Op) -> Result<Outcome, Fault>;

    /// Proposes commands of one session for one group, and keeps their order. Returns the
    /// answers in the same order. With `tentative`, messages may be answered with `accepted`
    /// while the home is unreachable.
    async fn propose_many(
        &self,
        group: GroupId,
        ops: Vec<command::Op>,
        tentative: bool,
    ) -> Vec<Result<Outcome, Fault>>;

    /// Messages of the group that this region has accepted and the home has not committed yet.
    fn tentative(&self, group: &GroupId) -> Vec<SealedEntry>;

    /// The user of `(realm, subject)` if this node has it cached. Never sends a request.
    fn known_user(&self, realm: &str, subject: &str) -> Option<UserId>;

    /// Finds or creates the user of `(realm, subject)`. A new user is created in the region of
    /// this node. Unless the user is cached, this asks the directory.
    ///
    /// # Errors
    /// As [`ClusterPort::propose`].
    async fn resolve_user(&self, realm: &str, subject: &str) -> Result<UserId, Fault>;

    /// As [`ClusterPort::resolve_user`], for a token that was issued at this time, in milliseconds
    /// since 1970. The default suits a port that erases nobody.
    ///
    /// # Errors
    /// Also `token_expired`, in place of a new user, if the token may be that of an erased one.
    async fn resolve_token(&self, realm: &str, sub: &str, _ms: u64) -> Result<UserId, Fault> {
        self.resolve_user(realm, sub).await
    }

    /// Gives `(realm, subject)` to an existing user, unless it has a user. Returns the user that it
    /// has afterwards. Without a cluster, this always fails.
    ///
    /// # Errors
    /// As [`ClusterPort::propose`].
    async fn link_user(&self, _realm: &str, _subject: &str, _: UserId) -> Result<UserId, Fault> {
        Err(Code::Unavailable.into())
    }

    /// The value of the claim with which a token proves that `user` is the user of `(realm,
    /// subject)`. Call it only with an answer of the directory. `None` without a cluster.
    fn user_claim(&self, _realm: &str, _subject: &str, _user: UserId) -> Option<String> {
        None
    }

    /// The user whom a [claim](ClusterPort::user_claim) names, if it is valid for `(realm,
    /// subject)`. Never sends a request.
    async fn claimed_user(&self, _realm: &str, _subject: &str, _claim: &str) -> Option<UserId> {
        None
    }

    /// Finds the user of `(realm, subject)`, and creates none.
    ///
    /// # Errors
    /// When the directory cannot be reached.
    async fn find_user(&self, realm: &str, subject: &str) -> Result<Option<UserId>, Fault>;

    /// The same without the cache, which can still have an erased user of this subject.
    ///
    /// # Errors
    /// When the directory cannot be reached.
    async fn find_user_uncached(
        &self,
        realm: &str,
        subject: &str,
    ) -> Result<Option<UserId>, Fault> {
        self.find_user(realm, subject).await
    }

    /// The group that has this key of the application, once it is ready. Without a cluster, this
    /// always fails.
    ///
    /// # Errors
    /// When the key is not cached, and the directory cannot be reached.
    async fn group_by_key(&self, _key: &str) -> Result<Option<GroupId>, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Proposes this claim to the directory. Without a cluster, this always fails.
    ///
    /// # Errors
    /// As [`ClusterPort::propose`].
    async fn claim_group_key(&self, _: ClaimGroupKey) -> Result<Resolved, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Lists groups or users, shard by shard. A page may be short or empty although more pages
    /// follow; `next` is empty after the last one. Without a cluster, this always fails.
    ///
    /// # Errors
    /// When a shard cannot be reached.
    async fn scan_groups(&self, _: &GroupsWanted) -> Result<ScannedGroups, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Reads all accounts, and returns the first ones that a name fits, by `PersonName::fits`.
    /// Without a cluster, this always fails.
    ///
    /// # Errors
    /// When a shard cannot be reached, or the cluster has too many groups.
    async fn scan_accounts(&self, _name: &str) -> Result<Vec<UserId>, Fault> {
        Err(Code::Unavailable.into())
    }

    /// The head of the group, as far as this node knows.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn head(&self, group: GroupId) -> Result<Option<Head>, Fault>;

    /// The head of the group at its home. The local copy may be behind, and the user may
    /// already know of newer entries from elsewhere.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn home_head(&self, group: GroupId) -> Result<Option<Head>, Fault>;

    /// The head of the group with everything that was committed before the call. Unlike
    /// [`ClusterPort::home_head`], it proves that a later entry does not exist, and it costs a round
    /// among the voters. The default suits a cluster with a single copy.
    ///
    /// # Errors
    /// When the home has no leader with a majority, or the group is moving.
    async fn confirmed_head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        self.home_head(group).await
    }

    /// The head of each group, and how far the user has read in it, in the order of `groups`.
    /// `None`: no node that has the group can be reached.
    async fn read_states(&self, user: UserId, groups: &[GroupId]) -> Vec<Option<ReadState>>;

    /// As [`ClusterPort::read_states`], but only with the counters of the heads.
    async fn counts(&self, user: UserId, groups: &[GroupId]) -> Vec<Option<ReadState<Counts>>> {
        let read_states = self.read_states(user, groups).await.into_iter();
        read_states
            .map(|known| known.map(ReadState::from))
            .collect()
    }

    /// As [`ClusterPort::read_states`], with the inboxes, and with the mentions of edits.
    async fn inboxes(&self, user: UserId, groups: &[GroupId]) -> Vec<Option<ReadState>> {
        self.read_states(user, groups).await
    }

    /// Reads one row.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn row(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault>;

    /// Reads one row at the home, because a local copy is always slightly behind. While the
    /// leader is unreachable, another voter may answer.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn row_at_home(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault>;

    /// Reads one row with everything that was committed before the call, as
    /// [`ClusterPort::confirmed_head`] reads a head. The default suits a cluster with a single copy.
    ///
    /// # Errors
    /// When the home has no leader with a majority, or the group is moving.
    async fn confirmed_row(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        self.row_at_home(group, key).await
    }

    /// Reads rows of one kind, or of all kinds, after the row key `after` (empty: from the
    /// first row). Also returns the key after which the next page starts, empty at the end.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn rows(
        &self,
        group: GroupId,
        kind: Option<RowKind>,
        after: Bytes,
        limit: u32,
    ) -> Result<(Vec<Row>, Bytes), Fault>;

    /// Reads members, sorted by role or by nick.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn members(&self, group: GroupId, wanted: &MembersWanted) -> Result<FoundMembers, Fault>;

    /// Counts the members who have read each seq.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn readers(&self, group: GroupId, seqs: &[u64]) -> Result<Readers, Fault>;

    /// Lists the members who have read an entry, or have not. A page may be empty although more
    /// pages follow.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn find_readers(
        &self,
        group: GroupId,
        wanted: &ReadersWanted,
    ) -> Result<FoundMembers, Fault>;

    /// Reads single messages or a thread, from the entry `visible_from` on. Messages that have
    /// expired are missing or erased.
    ///
    /// # Errors
    /// When no node that has the entries can be reached.
    async fn messages(
        &self,
        group: GroupId,
        wanted: GetMessages,
        visible_from: u64,
    ) -> Result<Messages, Fault>;

    /// As [`ClusterPort::messages`], with those that have expired and are still stored.
    ///
    /// # Errors
    /// When no node that has the entries can be reached.
    async fn stored_messages(
        &self,
        group: GroupId,
        wanted: GetMessages,
    ) -> Result<Messages, Fault> {
        self.messages(group, wanted, 0).await
    }

    /// Counts the replies in the threads that begin with the entries `from` to `to`.
    ///
    /// # Errors
    /// When no node that has the entries can be reached.
    async fn threads(&self, group: GroupId, from: u64, to: u64) -> Result<Threads, Fault>;

    /// Reads entries of a group. Those that have expired count as deleted: the head of the page
    /// has a floor after them, or they are erased.
    ///
    /// # Errors
    /// When no node that has the entries can be reached.
    async fn log(&self, group: GroupId, range: LogRange) -> Result<LogPage, Fault>;

    /// As [`ClusterPort::log`], with the entries that have expired and are still stored.
    ///
    /// # Errors
    /// When no node that has the entries can be reached.
    async fn stored_log(&self, group: GroupId, range: LogRange) -> Result<LogPage, Fault> {
        self.log(group, range).await
    }

    /// Follows a group in full, because the first session of this node has activated it.
    /// Returns when the local copy has caught up with its upstream.
    ///
    /// # Errors
    /// When the upstream of the group cannot be reached.
    async fn want(&self, group: GroupId) -> Result<(), Fault>;

    /// Stops following a group in full, because no session has it active any longer.
    fn unwant(&self, group: GroupId);

    /// Publishes the head of a group soon, and again after each change, because a session has
    /// the group passive. Does not wait. A port that publishes every change needs nothing here.
    fn want_head(&self, _: GroupId) {}

    /// Ends [`ClusterPort::want_head`]. Does not wait.
    fn unwant_head(&self, _: GroupId) {}

    /// Moves a read cursor, or notes a delivery. This node merges the changes of all its sessions,
    /// sends them to the home, and repeats them until the home acknowledges them. Returns false
    /// when too many changes are already waiting.
    #[must_use]
    fn move_cursor(&self, group: GroupId, user: UserId, progress: Progress) -> bool;

    /// Asks another node about a file that it keeps. Without other nodes, this always fails.
    ///
    /// # Errors
    /// When the node cannot be reached, or the reason for its refusal.
    async fn media(&self, _: NodeId, _: MediaRequest) -> Result<media_reply::What, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Asks the forwarder of a call, which may be this node.
    ///
    /// # Errors
    /// When the node cannot be reached or forwards no calls, or the reason for its refusal.
    async fn call(&self, _: NodeId, _: CallRequest) -> Result<CallReply, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Sends a presence update to the leader of a shard. Returns the leader and its answer.
    ///
    /// # Errors
    /// When the leader cannot be reached, or the shard has none.
    async fn presence(
        &self,
        shard: ShardId,
        news: &PresenceUpdate,
    ) -> Result<(NodeId, Answer), Fault>;

    /// The groups in which these people are or have been, also those of which their lists have not
    /// heard yet. Without people: the groups of which anybody's list has not. A shard whose leader has
    /// an older release adds nothing to the lists. Without a cluster, this always fails.
    ///
    /// # Errors
    /// While any shard does not answer.
    async fn confirmed_groups(&self, _people: &[UserId]) -> Result<BTreeSet<GroupId>, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Charges a user's look-up of another one with [`EdgePort::may_find`] at the user's home. `None`:
    /// no node there has answered.
    async fn count_look_up(&self, _: UserId) -> Option<Result<(), Duration>> {
        None
    }

    /// Asks who is at the same place and typed the same digits. Without a cluster, this always
    /// fails.
    ///
    /// # Errors
    /// When the leader that has the meeting cannot be reached, or the reason for its refusal.
    async fn visit(&self, _: Visit) -> Result<Visited, Fault> {
        Err(Code::Unavailable.into())
    }
}
