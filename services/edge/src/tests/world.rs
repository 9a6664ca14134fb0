//! A node in memory with one shard, one edge, and the real state machine.

mod cluster_port;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::meetings::Meetings;
use folkmoot_actions::presence::{BOUNDS, Home};
use folkmoot_chat::{At, ChatMachine, ShardConfig, pending};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::placement::Placement;
use folkmoot_storage::{Batch, Indexed, MemStore, Read, Store, Table, keys, value};
use folkmoot_wire::proto::{
    Command, CommandBatch, GroupPush, Head, OutboxAck, Outcome, PersonValue, ResolveUser, Row,
    SealedEntry, SetPerson, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, NodeId, RegionId, ShardId, Slot, UserId};
use parking_lot::Mutex;
use prost::Message;
use tokio::time::Instant;

use super::fixtures::placement;
pub(super) use super::fixtures::{EPOCH_MS, SECRET, token};
use super::merged_pushes::merged;
use crate::auth::Auth;
use crate::{Edge, EdgeOptions};
use folkmoot_ports::{ClockPort, ClusterPort, EdgePort};

const CLUSTER: [u8; 16] = [3; 16];

pub(super) struct World {
    pub(super) store: Arc<dyn Store>,
    apply: Mutex<ChatMachine>,
    index: AtomicU64,
    stamps: AtomicU64,
    random: AtomicU64,
    pub(super) start: Instant,
    /// How long the machine has slept. Timers do not count this time.
    pub(super) slept_ms: AtomicU64,
    pub(super) placement: Mutex<Arc<Placement>>,
    edge: OnceLock<Arc<Edge>>,
    /// The number of commands in each call of `propose_many`.
    pub(super) calls: Mutex<Vec<usize>>,
    /// If set, the next calls fail with this fault.
    pub(super) fail: Mutex<Option<Fault>>,
    /// The delay of proposals, and the age of heads when they arrive.
    pub(super) latency: Mutex<Duration>,
    /// The number of calls of `want` minus those of `unwant`.
    pub(super) wanted: Mutex<BTreeMap<GroupId, i64>>,
    /// Rows that only the home has so far.
    pub(super) only_at_home: Mutex<BTreeSet<RowKey>>,
    /// Rows that only a confirmed leader has: the other voters have not applied them.
    pub(super) only_at_leader: Mutex<BTreeSet<RowKey>>,
    /// The number of rows that a leader had to confirm.
    pub(super) confirmed_rows: AtomicU64,
    /// Rows that are still on their way to their home.
    pub(super) not_yet_at_home: Mutex<BTreeSet<RowKey>>,
    /// Rows that only the copy answers for.
    pub(super) silent_at_home: Mutex<BTreeSet<RowKey>>,
    /// Groups for whose single rows no copy answers.
    pub(super) silent_groups: Mutex<BTreeSet<GroupId>>,
    /// The number of pages of logs that were read.
    pub(super) log_reads: AtomicU64,
    /// The age of rows when they arrive.
    pub(super) row_latency: Mutex<Duration>,
    /// If set, the age of the rows of contacts instead.
    pub(super) contact_latency: Mutex<Option<Duration>>,
    /// An additional delay for each read of a person's row.
    pub(super) person_latency: Mutex<Duration>,
    /// The self group of each read of a person's row, except for the reads at the home.
    pub(super) person_reads: Mutex<Vec<GroupId>>,
    /// For each group, the reads of its own row or of a member that would have gone to its home.
    pub(super) home_reads: Mutex<BTreeMap<GroupId, usize>>,
    /// If set, the local copy ends at this head.
    pub(super) head_here: Mutex<Option<Head>>,
    /// If set, the local copy has this row in place of the one with its key.
    pub(super) row_here: Mutex<Option<(RowKey, Row)>>,
    pub(super) tentative: Mutex<BTreeMap<GroupId, Vec<SealedEntry>>>,
    /// The disk has failed, so that there are no further stamps.
    pub(super) no_stamp: AtomicBool,
    /// The home of the presence of all users.
    pub(super) home: Mutex<Home>,
    /// The users that were looked up in the directory.
    pub(super) users: Mutex<BTreeMap<String, UserId>>,
    /// If set, homes are unreachable with this fault.
    pub(super) homes_unreachable: Mutex<Option<Fault>>,
    /// The lease of the homes has ended, so that the node refuses to read pages of rows.
    pub(super) refuses_rows: AtomicBool,
    pub(super) hold_pushes: AtomicBool,
    pub(super) held_pushes: Mutex<Vec<GroupPush>>,
    meetings: Mutex<Meetings>,
}

impl World {
    pub(super) fn new() -> Arc<Self> {
        Self::with(EdgeOptions {
            page_token_key: Some(crate::PageTokenKey::derive(&[5; 32])),
            ..EdgeOptions::default()
        })
    }

    pub(super) fn with(options: EdgeOptions) -> Arc<Self> {
        let store = Indexed::over(Arc::new(MemStore::new())).unwrap();
        let config = ShardConfig {
            shard: ShardId(1),
            region: RegionId(1),
            slots: (Slot(0), Slot(u16::MAX)),
            generation: 1,
            cluster: CLUSTER,
            digest_key: [4; 32],
        };
        let apply = ChatMachine::open(config, Arc::clone(&store) as Arc<dyn Read>).unwrap();
        let world = Arc::new(Self {
            store,
            apply: Mutex::new(apply),
            index: AtomicU64::new(0),
            stamps: AtomicU64::new(Hlc::from_parts(EPOCH_MS, 0).as_u64()),
            random: AtomicU64::new(1),
            start: Instant::now(),
            slept_ms: AtomicU64::new(0),
            placement: Mutex::new(Arc::new(placement())),
            edge: OnceLock::new(),
            calls: Mutex::default(),
            fail: Mutex::default(),
            latency: Mutex::default(),
            wanted: Mutex::default(),
            only_at_home: Mutex::default(),
            only_at_leader: Mutex::default(),
            confirmed_rows: AtomicU64::new(0),
            not_yet_at_home: Mutex::default(),
            silent_at_home: Mutex::default(),
            silent_groups: Mutex::default(),
            log_reads: AtomicU64::new(0),
            row_latency: Mutex::default(),
            contact_latency: Mutex::default(),
            person_latency: Mutex::default(),
            person_reads: Mutex::default(),
            home_reads: Mutex::default(),
            head_here: Mutex::default(),
            row_here: Mutex::default(),
            tentative: Mutex::default(),
            no_stamp: AtomicBool::new(false),
            home: Mutex::new(Home::new(ShardId(1), 1, BOUNDS)),
            users: Mutex::default(),
            homes_unreachable: Mutex::default(),
            refuses_rows: AtomicBool::default(),
            hold_pushes: AtomicBool::new(false),
            held_pushes: Mutex::default(),
            meetings: Mutex::default(),
        });
        let auth = Auth::new("app", "folkmoot").with_hs256("k", &SECRET);
        let edge = Edge::new(Arc::clone(&world) as Arc<dyn ClusterPort>, auth, options);
        assert!(world.edge.set(edge).is_ok());
        world
    }

    pub(super) fn edge(&self) -> &Arc<Edge> {
        self.edge.get().unwrap()
    }

    /// Applies commands, and delivers the outbox at once.
    fn apply(&self, commands: Vec<Command>) -> Vec<Outcome> {
        let mut apply = self.apply.lock();
        let (outcomes, pushes) = self.apply_one(&mut apply, commands);
        self.publish(pushes);
        loop {
            let waiting = pending(&*self.store, ShardId(1), 0, 100).unwrap();
            let Some(last) = waiting.last() else {
                return outcomes;
            };
            let ack = Command {
                group: Bytes::new(),
                op: Some(command::Op::OutboxAck(OutboxAck { up_to: last.number })),
            };
            let commands = waiting
                .into_iter()
                .map(|p| p.command)
                .chain([ack])
                .collect();
            let (_, pushes) = self.apply_one(&mut apply, commands);
            self.publish(pushes);
        }
    }

    fn apply_one(
        &self,
        apply: &mut ChatMachine,
        commands: Vec<Command>,
    ) -> (Vec<Outcome>, Vec<GroupPush>) {
        let at = At {
            index: self.index.fetch_add(1, Ordering::SeqCst) + 1,
            term: 1,
            leader: NodeId(1),
        };
        let payload = CommandBatch {
            proposed_hlc: self.stamp().unwrap().as_u64(),
            commands,
        };
        let mut batch = Batch::default();
        let done = apply
            .apply(at, &payload.encode_to_vec().into(), &mut batch)
            .unwrap();
        self.store.write(batch).unwrap();
        apply.settled();
        done
    }

    fn publish(&self, pushes: Vec<GroupPush>) {
        if self.hold_pushes.load(Ordering::SeqCst) {
            self.held_pushes.lock().extend(pushes);
        } else if let Some(edge) = self.edge.get() {
            edge.publish(&pushes);
        }
    }

    /// Creates a user with a name and without a session.
    pub(super) fn add_person(&self, slot: u16, name: &str) {
        let user = UserId::new(RegionId(1), Slot(slot), [0; 11]);
        let resolve = command::Op::ResolveUser(ResolveUser {
            realm: "many".into(),
            subject: slot.to_string(),
            candidate: user.to_bytes(),
            ..ResolveUser::default()
        });
        let set = command::Op::SetPerson(SetPerson {
            by_token: false,
            person: Some(PersonValue {
                name: name.into(),
                hlc: self.stamp().unwrap().as_u64(),
                ..PersonValue::default()
            }),
        });
        for (group, op) in [(Bytes::new(), resolve), (user.self_group().to_bytes(), set)] {
            let op = Some(op);
            self.apply(vec![Command { group, op }]);
        }
    }

    /// Publishes all held pushes at once.
    pub(super) fn release_pushes(&self) {
        self.hold_pushes.store(false, Ordering::SeqCst);
        let held = std::mem::take(&mut *self.held_pushes.lock());
        self.publish(merged(held));
    }

    async fn wait(&self) {
        let latency = *self.latency.lock();
        tokio::time::sleep(latency).await;
    }

    fn head_of(&self, group: &GroupId) -> Option<Head> {
        let bytes = self
            .store
            .get(Table::Heads, &keys::heads::key(group))
            .unwrap()?;
        Some(value::decode_value(bytes).unwrap())
    }
}
