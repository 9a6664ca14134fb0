//! The cluster of the simulated edge: one group with a million members, to which every
//! user belongs. It answers the requests at the start of a session; everything else
//! arrives in the replayed pushes.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::presence::{Answer, PresenceUpdate};
use folkmoot_ports::{
    ClockPort, ClusterPort, DirectoryPort, FollowPort, FoundMembers, LogRange, MembersWanted,
    PeerPort, PlacementPort, Progress, ReadPort, ReadState, Readers, ReadersWanted, WritePort,
};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{
    GetMessages, GroupValue, Head, ListedValue, MemberAuthority, MemberStatus, MemberValue,
    Messages, Outcome, Row, SealedEntry, Threads, command, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, UserId, limits};

use crate::scale::home::{START_MS, user};

pub(super) struct OneGroup {
    group: GroupId,
    /// The head of the group before the replay.
    head: Head,
    stamps: AtomicU64,
}

impl OneGroup {
    pub(super) fn new(group: GroupId, head: Head) -> Self {
        Self {
            group,
            head,
            stamps: AtomicU64::new(Hlc::from_parts(START_MS, 1).as_u64()),
        }
    }

    fn head_of(&self, group: &GroupId) -> Option<Head> {
        (*group == self.group).then(|| self.head.clone())
    }
}

/// No client sends anything through this edge.
fn nobody_asks() -> Fault {
    Fault::new(Code::Unavailable, "the replay accepts no commands")
}

impl ClusterPort for OneGroup {}

impl ClockPort for OneGroup {
    fn stamp(&self) -> Result<Hlc, Fault> {
        Ok(Hlc::from_u64(self.stamps.fetch_add(1, Ordering::Relaxed)))
    }

    fn wall_ms(&self) -> u64 {
        START_MS
    }

    fn random(&self, out: &mut [u8]) {
        out.fill(7);
    }
}

impl PlacementPort for OneGroup {
    fn node(&self) -> NodeId {
        NodeId(1)
    }

    fn region(&self) -> String {
        "region-00".into()
    }

    fn cluster(&self) -> String {
        "07".repeat(16)
    }

    fn placement(&self) -> Arc<Placement> {
        Arc::default()
    }

    fn home_of(&self, _: &GroupId) -> Option<Shard> {
        None
    }
}

#[async_trait]
impl WritePort for OneGroup {
    async fn propose_many(
        &self,
        _: GroupId,
        ops: Vec<command::Op>,
        _: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        ops.iter().map(|_| Err(nobody_asks())).collect()
    }

    fn tentative(&self, _: &GroupId) -> Vec<SealedEntry> {
        Vec::new()
    }

    fn move_cursor(&self, _: GroupId, _: UserId, _: Progress) -> bool {
        true
    }
}

#[async_trait]
impl DirectoryPort for OneGroup {
    fn known_user(&self, _: &str, subject: &str) -> Option<UserId> {
        subject.parse().ok().map(user)
    }

    async fn resolve_user(&self, _: &str, subject: &str) -> Result<UserId, Fault> {
        let number = subject.parse();
        number.map(user).map_err(|_| Code::NotFound.into())
    }

    async fn find_user(&self, _: &str, _: &str) -> Result<Option<UserId>, Fault> {
        Err(nobody_asks())
    }
}

#[async_trait]
impl ReadPort for OneGroup {
    async fn head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        Ok(self.head_of(&group))
    }

    async fn home_head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        Ok(self.head_of(&group))
    }

    async fn read_states(&self, _: UserId, groups: &[GroupId]) -> Vec<Option<ReadState>> {
        let standing = |group| ReadState {
            head: self.head_of(group),
            ..ReadState::default()
        };
        groups.iter().map(|group| Some(standing(group))).collect()
    }

    async fn row(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        let value = match key {
            _ if group != self.group => None,
            RowKey::Member(_) => Some(row::Value::Member(MemberValue {
                authority: Some(MemberAuthority {
                    seq: 1,
                    status: MemberStatus::Member as i32,
                    ..MemberAuthority::default()
                }),
                self_: None,
            })),
            RowKey::Group => Some(row::Value::Group(GroupValue {
                member_count: limits::MEMBER_CAP_MAX,
                member_cap: limits::MEMBER_CAP_MAX,
                ..GroupValue::default()
            })),
            _ => None,
        };
        let key = key.to_bytes();
        let value = value.map(|value| Row {
            key,
            value: Some(value),
        });
        Ok(value)
    }

    async fn members(&self, _: GroupId, _: &MembersWanted) -> Result<FoundMembers, Fault> {
        Err(nobody_asks())
    }

    async fn readers(&self, _: GroupId, _: &[u64]) -> Result<Readers, Fault> {
        Err(nobody_asks())
    }

    async fn find_readers(&self, _: GroupId, _: &ReadersWanted) -> Result<FoundMembers, Fault> {
        Err(nobody_asks())
    }

    /// All users have the group in their list.
    async fn row_at_home(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        self.row(group, key).await
    }

    async fn rows(
        &self,
        _: GroupId,
        kind: Option<RowKind>,
        after: Bytes,
        _: u32,
    ) -> Result<(Vec<Row>, Bytes), Fault> {
        let listed = Row {
            key: RowKey::Listed(self.group).to_bytes(),
            value: Some(row::Value::Listed(ListedValue {
                source_seq: 1,
                source_quiet: 0,
                joined_seq: 0,
                has_nick: true,
                peer: Bytes::new(),
                listed: true,
                name: "everybody".into(),
            })),
        };
        let all = after.is_empty() && kind == Some(RowKind::Listed);
        Ok((all.then_some(listed).into_iter().collect(), Bytes::new()))
    }

    async fn messages(&self, _: GroupId, _: GetMessages, _: u64) -> Result<Messages, Fault> {
        Err(nobody_asks())
    }

    async fn threads(&self, _: GroupId, _: u64, _: u64) -> Result<Threads, Fault> {
        Err(nobody_asks())
    }

    async fn log(&self, _: GroupId, _: LogRange) -> Result<LogPage, Fault> {
        Err(Code::NotFound.into())
    }
}

#[async_trait]
impl FollowPort for OneGroup {
    async fn want(&self, _: GroupId) -> Result<(), Fault> {
        Ok(())
    }

    fn unwant(&self, _: GroupId) {}
}

#[async_trait]
impl PeerPort for OneGroup {
    async fn presence(&self, _: ShardId, _: &PresenceUpdate) -> Result<(NodeId, Answer), Fault> {
        Err(nobody_asks())
    }
}
