//! Reads of groups, and their arguments and results. A group has a log of *entries*, *rows* with
//! its current state, and a *head* with its latest seq and counters. Its *home* is the shard that
//! commits its changes.

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_storage::{ReadersOf, Sorted};
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{
    Activity, ActivityQuery, GetMessages, Head, MemberPage, Messages, Row, Threads,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId, limits};

use crate::{Counts, ReadState};

/// A range of a group's log.
#[derive(Debug, Clone, Copy)]
pub struct LogRange {
    /// The range begins after this seq.
    pub after: u64,
    /// The range ends before this seq. 0: no bound.
    pub before: u64,
    /// Maximum number of entries to return.
    pub limit: u32,
    /// Maximum total size of the returned entries, in bytes.
    pub max_bytes: usize,
    /// Returns the last `limit` entries of the range instead of the first. They are still
    /// sorted by seq.
    pub backward: bool,
    /// The user who will see the entries. The replica that answers checks their membership itself,
    /// because a replica that was asked before may have been staler.
    pub reader: Option<UserId>,
}

impl LogRange {
    /// A full page of the first entries between two seqs, for the node's own use. `before` is 0 for
    /// no bound.
    #[must_use]
    pub fn between(after: u64, before: u64) -> Self {
        Self {
            after,
            before,
            limit: limits::PAGE_ENTRIES,
            max_bytes: limits::PAGE_BYTES,
            backward: false,
            reader: None,
        }
    }

    /// Only the entry `seq`, which must not be 0.
    #[must_use]
    pub fn entry(seq: u64) -> Self {
        Self {
            limit: 1,
            ..Self::between(seq - 1, seq + 1)
        }
    }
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
    /// Maximum number of members to check.
    pub limit: u32,
}

/// Reads the heads, rows and entries of groups, wherever they are stored.
#[async_trait]
pub trait ReadPort: Send + Sync + 'static {
    /// The head of the group, as far as this node knows.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn head(&self, group: GroupId) -> Result<Option<Head>, Fault>;

    /// The head of the group at its home. Needed because the local replica may be behind, while the
    /// user already knows of newer entries from elsewhere.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn home_head(&self, group: GroupId) -> Result<Option<Head>, Fault>;

    /// The head of the group with everything that was committed before the call. Unlike
    /// [`ReadPort::home_head`], it proves that a later entry does not exist, and it costs a round
    /// trip among the voters. The default suits a cluster with a single replica.
    ///
    /// # Errors
    /// When the home has no leader with a majority, or the group is moving.
    async fn confirmed_head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        self.home_head(group).await
    }

    /// The head of each group, and how far the user has read in it, in the order of `groups`.
    /// `None`: no node that has the group can be reached.
    async fn read_states(&self, user: UserId, groups: &[GroupId]) -> Vec<Option<ReadState>>;

    /// As [`ReadPort::read_states`], but only with the counters of the heads.
    async fn counts(&self, user: UserId, groups: &[GroupId]) -> Vec<Option<ReadState<Counts>>> {
        let read_states = self.read_states(user, groups).await.into_iter();
        read_states
            .map(|known| known.map(ReadState::from))
            .collect()
    }

    /// Like [`ReadPort::read_states`], but also fills in each `inbox`, and includes mentions that
    /// edits have added.
    async fn inboxes(&self, user: UserId, groups: &[GroupId]) -> Vec<Option<ReadState>> {
        self.read_states(user, groups).await
    }

    /// The newest message of each group that `query` selects, in the order of `groups`. The query's
    /// limit may apply to each part of the groups separately. `None`: no node that has the group
    /// can tell, which is also the default.
    async fn activities(
        &self,
        _user: UserId,
        groups: &[GroupId],
        _query: &ActivityQuery,
    ) -> Vec<Option<Activity>> {
        vec![None; groups.len()]
    }

    /// Reads one row.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn row(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault>;

    /// Reads one row at the home, because a local replica is always slightly behind. While the
    /// leader is unreachable, another voter may answer.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    async fn row_at_home(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault>;

    /// Reads one row with everything that was committed before the call, as
    /// [`ReadPort::confirmed_head`] reads a head. The default suits a cluster with a single
    /// replica.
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

    /// Like [`ReadPort::messages`], but also returns messages that have expired and are still
    /// stored.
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

    /// Reads entries of a group. Expired entries count as deleted: either the floor in the page's
    /// head is after them, or they are returned erased.
    ///
    /// # Errors
    /// When no node that has the entries can be reached.
    async fn log(&self, group: GroupId, range: LogRange) -> Result<LogPage, Fault>;

    /// As [`ReadPort::log`], with the entries that have expired and are still stored.
    ///
    /// # Errors
    /// When no node that has the entries can be reached.
    async fn stored_log(&self, group: GroupId, range: LogRange) -> Result<LogPage, Fault> {
        self.log(group, range).await
    }
}
