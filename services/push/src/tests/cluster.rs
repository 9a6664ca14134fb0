//! A shard with one user, whose groups each have one unread message. Methods that a waiting
//! notification does not need are unreachable.

use std::collections::BTreeMap;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::presence::{Answer, PresenceUpdate};
use folkmoot_ports::push::{Connected, PushPort};
use folkmoot_ports::{
    ClockPort, ClusterPort, DirectoryPort, FollowPort, FoundMembers, LogRange, MembersWanted,
    PeerPort, PlacementPort, Progress, ReadPort, ReadState, Readers, ReadersWanted, WritePort,
};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{
    AbsentNews, Command, EntryHeader, GetMessages, Head, Kind, ListedValue, MemberAuthority,
    MemberStatus, MemberValue, Messages, MetaOutcome, MetaState, Outcome, PushDevice, PushValue,
    Row, SealedEntry, ShardRecord, Threads, command, meta_command, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, NodeId, RegionId, ShardId, Slot, UserId};
use parking_lot::Mutex;
use prost::Message;

pub(super) const NOW_MS: u64 = 1_800_000_000_000;

pub(super) fn user() -> UserId {
    UserId::new(RegionId(1), Slot(0), [9; 11])
}

pub(super) fn group(number: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(0), [number; 11])
}

#[derive(Default)]
pub(super) struct State {
    pub(super) term: u64,
    /// Whether a new term begins while the user's row is read.
    pub(super) loses_term_at_read: bool,
    /// The committed start of the user's wait.
    pub(super) stored_ms: u64,
    /// The start of the user's wait, as far as this leader has applied it.
    pub(super) applied_ms: u64,
    /// The time of each group's message.
    pub(super) messages: BTreeMap<GroupId, u64>,
    /// The group whose nearest replica lacks its message.
    pub(super) lagging: Option<GroupId>,
}

#[derive(Default)]
pub(super) struct Cluster(pub(super) Mutex<State>);

impl State {
    fn head(&self, group: &GroupId) -> Head {
        Head {
            seq: 1,
            hlc: Hlc::from_parts(self.messages[group], 0).as_u64(),
            ..Head::default()
        }
    }
}

fn row_of(key: RowKey, value: row::Value) -> Row {
    Row {
        key: key.to_bytes(),
        value: Some(value),
    }
}

#[async_trait]
impl PushPort for Cluster {
    fn connected(&self, _: &UserId) -> Connected {
        Connected::InUse
    }

    fn led_shards(&self) -> Vec<(ShardId, u64)> {
        vec![(ShardId(1), self.0.lock().term)]
    }

    async fn confirm_leader(&self, _: ShardId) -> Result<(), Fault> {
        let state = &mut *self.0.lock();
        state.applied_ms = state.stored_ms;
        Ok(())
    }

    async fn propose_as_leader(&self, _: ShardId, command: Command) -> Result<(), Fault> {
        let Some(command::Op::ChangePush(change)) = command.op else {
            unreachable!()
        };
        let state = &mut *self.0.lock();
        state.stored_ms = change.waiting_since_ms();
        state.applied_ms = state.stored_ms;
        Ok(())
    }

    fn users(&self, _: ShardId, _: Bytes) -> Result<(Vec<UserId>, Bytes), Fault> {
        unreachable!()
    }

    async fn tell_absent(&self, _: AbsentNews) -> Result<bool, Fault> {
        unreachable!()
    }

    async fn claim_token(&self, _: &str, _: UserId, _: Option<UserId>) -> Result<UserId, Fault> {
        unreachable!()
    }

    async fn set_setting(&self, _: &str, _: String) -> Result<(), Fault> {
        unreachable!()
    }
}

#[async_trait]
impl ReadPort for Cluster {
    async fn row(&self, _: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        let state = &mut *self.0.lock();
        state.term += u64::from(state.loses_term_at_read);
        let value = match key {
            RowKey::Push => row::Value::Push(PushValue {
                devices: vec![PushDevice::default()],
                waiting_since_ms: state.applied_ms,
                ..PushValue::default()
            }),
            RowKey::Member(_) => row::Value::Member(MemberValue {
                authority: Some(MemberAuthority {
                    status: MemberStatus::Member as i32,
                    ..MemberAuthority::default()
                }),
                self_: None,
            }),
            _ => return Ok(None),
        };
        Ok(Some(row_of(key, value)))
    }

    async fn rows(
        &self,
        _: GroupId,
        _: Option<RowKind>,
        _: Bytes,
        _: u32,
    ) -> Result<(Vec<Row>, Bytes), Fault> {
        let listed = |group: &GroupId| {
            let value = ListedValue {
                listed: true,
                ..ListedValue::default()
            };
            row_of(RowKey::Listed(*group), row::Value::Listed(value))
        };
        Ok((
            self.0.lock().messages.keys().map(listed).collect(),
            Bytes::new(),
        ))
    }

    async fn read_states(&self, _: UserId, groups: &[GroupId]) -> Vec<Option<ReadState>> {
        let state = self.0.lock();
        let read = |group: &GroupId| ReadState {
            head: (state.lagging != Some(*group)).then(|| state.head(group)),
            ..ReadState::default()
        };
        groups.iter().map(read).map(Some).collect()
    }

    async fn home_head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        Ok(Some(self.0.lock().head(&group)))
    }

    async fn messages(&self, group: GroupId, _: GetMessages, _: u64) -> Result<Messages, Fault> {
        let header = EntryHeader {
            seq: 1,
            kind: Kind::Message as i32,
            hlc: self.0.lock().head(&group).hlc,
            countable: true,
            ..EntryHeader::default()
        };
        let entry = SealedEntry {
            header: header.encode_to_vec().into(),
            ..SealedEntry::default()
        };
        Ok(Messages {
            entries: vec![entry],
            ..Messages::default()
        })
    }

    async fn row_at_home(&self, _: GroupId, _: RowKey) -> Result<Option<Row>, Fault> {
        unreachable!()
    }

    async fn head(&self, _: GroupId) -> Result<Option<Head>, Fault> {
        unreachable!()
    }

    async fn log(&self, _: GroupId, _: LogRange) -> Result<LogPage, Fault> {
        unreachable!()
    }

    async fn members(&self, _: GroupId, _: &MembersWanted) -> Result<FoundMembers, Fault> {
        unreachable!()
    }

    async fn readers(&self, _: GroupId, _: &[u64]) -> Result<Readers, Fault> {
        unreachable!()
    }

    async fn find_readers(&self, _: GroupId, _: &ReadersWanted) -> Result<FoundMembers, Fault> {
        unreachable!()
    }

    async fn threads(&self, _: GroupId, _: u64, _: u64) -> Result<Threads, Fault> {
        unreachable!()
    }
}

#[async_trait]
impl WritePort for Cluster {
    async fn propose_many(
        &self,
        _: GroupId,
        _: Vec<command::Op>,
        _: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        unreachable!("such a proposal could reach a later leader")
    }

    fn tentative(&self, _: &GroupId) -> Vec<SealedEntry> {
        unreachable!()
    }

    fn move_cursor(&self, _: GroupId, _: UserId, _: Progress) -> bool {
        unreachable!()
    }
}

#[async_trait]
impl PlacementPort for Cluster {
    fn placement(&self) -> Arc<Placement> {
        Arc::new(Placement::new(Arc::new(MetaState {
            shards: vec![ShardRecord {
                id: 1,
                region: 1,
                ..ShardRecord::default()
            }],
            ..MetaState::default()
        })))
    }

    fn node(&self) -> NodeId {
        unreachable!()
    }

    fn region(&self) -> String {
        unreachable!()
    }

    fn cluster(&self) -> String {
        unreachable!()
    }

    async fn change_cluster(&self, _: meta_command::Op) -> Result<MetaOutcome, Fault> {
        unreachable!()
    }

    fn home_of(&self, _: &GroupId) -> Option<Shard> {
        unreachable!()
    }
}

impl ClockPort for Cluster {
    fn wall_ms(&self) -> u64 {
        NOW_MS
    }

    fn random(&self, _: &mut [u8]) {
        unreachable!()
    }

    fn stamp(&self) -> Result<Hlc, Fault> {
        unreachable!()
    }
}

#[async_trait]
impl DirectoryPort for Cluster {
    fn known_user(&self, _: &str, _: &str) -> Option<UserId> {
        unreachable!()
    }

    async fn resolve_user(&self, _: &str, _: &str) -> Result<UserId, Fault> {
        unreachable!()
    }

    async fn find_user(&self, _: &str, _: &str) -> Result<Option<UserId>, Fault> {
        unreachable!()
    }
}

#[async_trait]
impl FollowPort for Cluster {
    async fn want(&self, _: GroupId) -> Result<(), Fault> {
        unreachable!()
    }

    fn unwant(&self, _: GroupId) {
        unreachable!()
    }
}

#[async_trait]
impl PeerPort for Cluster {
    async fn presence(&self, _: ShardId, _: &PresenceUpdate) -> Result<(NodeId, Answer), Fault> {
        unreachable!()
    }
}

impl ClusterPort for Cluster {}
