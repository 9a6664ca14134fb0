//! A cluster with one group and two regions. A test decides how far the nearest copy is behind, and
//! which log does not answer. Methods that files do not need are unreachable.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::presence::{Answer, PresenceUpdate};
use folkmoot_ports::{
    ClockPort, ClusterPort, DirectoryPort, FollowPort, FoundMembers, LogRange, MediaService,
    MembersWanted, PeerPort, PlacementPort, Progress, ReadPort, ReadState, Readers, ReadersWanted,
    WritePort,
};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{
    Creator, Epoch, Floor, GetMessages, Head, LogSlice, MediaRequest, Messages, MetaOutcome,
    MetaState, NodeRecord, Outcome, RegionRecord, Row, SealedEntry, Setting, SettingCreator,
    ShardRecord, Threads, command, media_reply, media_request, meta_command,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, UserId, version};
use parking_lot::Mutex;
use ring::rand::{SecureRandom, SystemRandom};

use crate::Media;

#[derive(Default)]
pub(super) struct State {
    pub(super) now_ms: u64,
    /// The log of the group at its home.
    pub(super) log: Vec<SealedEntry>,
    /// The log of the nearest copy, while it is behind.
    pub(super) old_log: Option<Vec<SealedEntry>>,
    pub(super) tentative: Vec<SealedEntry>,
    /// The entries up to this one are cut.
    pub(super) floor: u64,
    /// The entries up to this one have expired.
    pub(super) expired: u64,
    /// Rises when the group moves.
    pub(super) generation: u32,
    pub(super) rows: BTreeMap<(GroupId, Bytes), Row>,
    /// Earlier versions of rows that the nearest replica still has.
    pub(super) old_rows: BTreeMap<(GroupId, Bytes), Row>,
    /// Whether the nearest copy has none of the rows yet.
    pub(super) lacks_rows: bool,
    /// Logs whose home does not answer.
    pub(super) silent: BTreeSet<GroupId>,
    /// Whether each read of entries fails.
    pub(super) fails_entries: bool,
    /// The entries up to this one are in the archive.
    pub(super) archived: u64,
    /// The questions that have needed the archive.
    pub(super) archive_reads: usize,
    pub(super) fails_archive: bool,
    /// Whether each answer ends after one entry.
    pub(super) has_short_pages: bool,
    /// The nodes that call each other, by number. Those from 10 on are in the second region.
    pub(super) nodes: BTreeMap<u32, Weak<Media>>,
    pub(super) voters: Vec<u32>,
    /// Whether each region has its own jurisdiction. The first is the home of the group.
    pub(super) has_jurisdiction: bool,
    /// Whether the nodes take the second region for the home, until they ask the home for its head.
    pub(super) has_missed_move: bool,
    pub(super) down: BTreeSet<u32>,
    /// This node goes down when it has sent so many further parts of files.
    pub(super) dies_after: Option<(u32, usize)>,
    /// Whether some node still runs the release before.
    pub(super) is_upgrading: bool,
    pub(super) setting: Option<Setting>,
    /// Whether the cluster was restored, and is not live yet.
    pub(super) is_paused: bool,
    /// The shared configuration keys that a former owner has set.
    pub(super) paused_keys: Vec<&'static str>,
    pub(super) requests: Vec<media_request::What>,
}

impl State {
    /// Begins a read at this entry. Returns the most entries of its answer.
    fn read_from(&mut self, seq: u64) -> Result<usize, Fault> {
        if seq <= self.archived {
            self.archive_reads += 1;
            if self.fails_archive {
                return Err(Code::Unavailable.into());
            }
        }
        Ok(if self.has_short_pages { 1 } else { usize::MAX })
    }

    fn nearest_log(&self) -> &[SealedEntry] {
        self.old_log.as_ref().unwrap_or(&self.log)
    }
}

/// The cluster, as the node with this number sees it.
pub(super) struct Cluster(pub(super) Arc<Mutex<State>>, pub(super) u32);

impl Default for Cluster {
    fn default() -> Self {
        Self(Arc::default(), 1)
    }
}

fn head_of(log: &[SealedEntry]) -> Head {
    Head {
        seq: log.len() as u64,
        ..Head::default()
    }
}

impl ClusterPort for Cluster {}

impl ClockPort for Cluster {
    fn random(&self, bytes: &mut [u8]) {
        SystemRandom::new().fill(bytes).unwrap();
    }

    fn wall_ms(&self) -> u64 {
        self.0.lock().now_ms
    }

    fn stamp(&self) -> Result<Hlc, Fault> {
        unreachable!()
    }
}

#[async_trait]
impl PlacementPort for Cluster {
    fn node(&self) -> NodeId {
        NodeId(self.1)
    }

    fn is_alive(&self, node: NodeId) -> bool {
        !self.0.lock().down.contains(&node.0)
    }

    fn placement(&self) -> Arc<Placement> {
        let region = |id| RegionRecord {
            id,
            name: format!("r{id}"),
            ..RegionRecord::default()
        };
        let node = |id: &u32| NodeRecord {
            id: *id,
            region: format!("r{}", 1 + id / 10),
            ..NodeRecord::default()
        };
        let of_former_owner = |key: &&str| SettingCreator {
            name: (*key).to_owned(),
            by: Some(Creator {
                user: "bob".into(),
                ..Creator::default()
            }),
        };
        let state = self.0.lock();
        let mut regions = vec![region(1), region(2)];
        if state.has_jurisdiction {
            regions[0].jurisdiction = "eu".to_owned();
            regions[1].jurisdiction = "us".to_owned();
        }
        let paused = state.is_paused.then(|| Setting {
            key: folkmoot_ports::restored::PAUSED.to_owned(),
            value: "1".to_owned(),
        });
        Arc::new(Placement::new(Arc::new(MetaState {
            apply_version: match state.is_upgrading {
                true => version::APPLY_18 - 1,
                false => version::APPLY,
            },
            nodes: state.nodes.keys().map(node).collect(),
            next_node: state.nodes.keys().last().map_or(0, |last| last + 1),
            regions,
            settings: state.setting.clone().into_iter().chain(paused).collect(),
            setting_creators: state.paused_keys.iter().map(of_former_owner).collect(),
            ..MetaState::default()
        })))
    }

    async fn change_cluster(&self, op: meta_command::Op) -> Result<MetaOutcome, Fault> {
        let meta_command::Op::SetSetting(change) = op else {
            unreachable!()
        };
        self.0.lock().setting = change.setting;
        Ok(MetaOutcome::default())
    }

    fn home_of(&self, _: &GroupId) -> Option<Shard> {
        let state = self.0.lock();
        Some(Shard::from(&ShardRecord {
            region: 1 + u32::from(state.has_missed_move),
            voters: state.voters.clone(),
            ..ShardRecord::default()
        }))
    }

    fn region(&self) -> String {
        unreachable!()
    }

    fn cluster(&self) -> String {
        unreachable!()
    }
}

#[async_trait]
impl WritePort for Cluster {
    fn tentative(&self, _: &GroupId) -> Vec<SealedEntry> {
        self.0.lock().tentative.clone()
    }

    async fn propose_many(
        &self,
        _: GroupId,
        _: Vec<command::Op>,
        _: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        unreachable!()
    }

    fn move_cursor(&self, _: GroupId, _: UserId, _: Progress) -> bool {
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
impl ReadPort for Cluster {
    async fn head(&self, _: GroupId) -> Result<Option<Head>, Fault> {
        let state = self.0.lock();
        let floor = Floor {
            seq: state.floor,
            ..Floor::default()
        };
        Ok(Some(Head {
            floor: Some(floor),
            archived: Some(Box::new(Floor {
                seq: state.archived,
                ..Floor::default()
            })),
            epoch: Some(Epoch {
                generation: state.generation,
                term: 1,
            }),
            ..head_of(state.nearest_log())
        }))
    }

    async fn home_head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        let mut state = self.0.lock();
        if state.silent.contains(&group) {
            return Err(Code::Unavailable.into());
        }
        state.has_missed_move = false;
        Ok(Some(head_of(&state.log)))
    }

    async fn row(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        let row = self.row_at_home(group, key).await?;
        let state = self.0.lock();
        let old = state.old_rows.get(&(group, key.to_bytes())).cloned();
        Ok(old.or(row).filter(|_| !state.lacks_rows))
    }

    async fn row_at_home(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        Ok(self.0.lock().rows.get(&(group, key.to_bytes())).cloned())
    }

    async fn rows(
        &self,
        group: GroupId,
        _: Option<RowKind>,
        after: Bytes,
        limit: u32,
    ) -> Result<(Vec<Row>, Bytes), Fault> {
        let state = self.0.lock();
        let rows = (state.rows.iter()).filter(|((of, key), _)| *of == group && *key > after);
        let rows = rows.take(limit as usize).map(|(_, row)| row.clone());
        Ok((rows.collect(), Bytes::new()))
    }

    async fn messages(
        &self,
        group: GroupId,
        mut wanted: GetMessages,
        _: u64,
    ) -> Result<Messages, Fault> {
        let expired = self.0.lock().expired;
        wanted.seqs.retain(|seq| *seq > expired);
        self.stored_messages(group, wanted).await
    }

    async fn stored_messages(&self, _: GroupId, wanted: GetMessages) -> Result<Messages, Fault> {
        let mut state = self.0.lock();
        if state.fails_entries {
            return Err(Code::Unavailable.into());
        }
        let most = state.read_from(wanted.seqs.first().copied().unwrap_or(u64::MAX))?;
        let entry = |seq: &u64| state.nearest_log().get(*seq as usize - 1).cloned();
        Ok(Messages {
            entries: wanted.seqs.iter().filter_map(entry).take(most).collect(),
            more: wanted.seqs.len() > most,
            ..Messages::default()
        })
    }

    async fn log(&self, group: GroupId, range: LogRange) -> Result<LogPage, Fault> {
        let head = self.head(group).await?;
        let mut state = self.0.lock();
        let after = range.after.max(state.floor);
        let most = state.read_from(after + 1)?;
        let entries = state.nearest_log().iter().skip(after as usize).take(most);
        Ok(LogPage::from(LogSlice {
            entries: entries.take(range.limit as usize).cloned().collect(),
            head,
            ..LogSlice::default()
        }))
    }

    async fn read_states(&self, _: UserId, _: &[GroupId]) -> Vec<Option<ReadState>> {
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
    async fn media(&self, to: NodeId, request: MediaRequest) -> Result<media_reply::What, Fault> {
        let node = {
            let state = &mut *self.0.lock();
            state.requests.extend(request.what.clone());
            let is_read = matches!(request.what, Some(media_request::What::Read(_)));
            match &mut state.dies_after {
                Some((node, 0)) => state.down.extend([*node]),
                Some((node, parts)) if is_read && *node == to.0 => *parts -= 1,
                _ => {}
            }
            let node = state.nodes.get(&to.0).and_then(Weak::upgrade);
            node.filter(|_| !state.down.contains(&to.0) && !state.down.contains(&self.1))
        };
        let node = node.ok_or(Code::Unavailable)?;
        // In its own task, as on a real node.
        tokio::spawn(async move { node.answer(request).await })
            .await
            .unwrap()
    }

    async fn presence(&self, _: ShardId, _: &PresenceUpdate) -> Result<(NodeId, Answer), Fault> {
        unreachable!()
    }
}
