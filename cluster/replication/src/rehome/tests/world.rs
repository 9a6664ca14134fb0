//! Three shards on one store. Each has a second replica that writes only from
//! time to time.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_storage::{Batch, Keyspace, MemStore, Read, Store, Table, keys, log, value};
use folkmoot_wire::proto::{
    Append, BeginMove, Command, CursorBatch, CursorChange, Floor, HomePhase, HomeState, Kind,
    OutboxAck, Outcome, StoredHome, command, outcome,
};
use folkmoot_wire::{Code, Fault, GroupId, RegionId, ShardId, entry};
use prost::Message;

use crate::rehome::{At, Next, Rehoming, leftovers};
use folkmoot_chat::testing::{
    CLUSTER, Got, START_MS, append, at, command, config, digest, dump, got, group, head, open_body,
    payload, rows_of, user,
};
use folkmoot_chat::{At as Position, ChatMachine, HomeRecord, ShardConfig, home_records};

/// Payloads that the second replica applies before it writes.
const LAZY: usize = 7;

struct Lazy {
    store: Arc<MemStore>,
    apply: ChatMachine,
    waiting: Vec<Batch>,
}

impl Lazy {
    fn write(&mut self) {
        for batch in self.waiting.drain(..) {
            self.store.write(batch).expect("writes");
        }
        self.apply.settled();
    }
}

struct Shard {
    apply: ChatMachine,
    index: u64,
    lazy: Lazy,
}

fn open(n: usize, store: &Arc<MemStore>) -> ChatMachine {
    let config = ShardConfig {
        shard: ShardId(n as u32),
        region: RegionId(n as u16),
        ..config()
    };
    ChatMachine::open(config, Arc::clone(store) as Arc<dyn Read>).expect("opens")
}

/// Shards 1 to 3 in regions 1 to 3.
pub(super) struct World {
    pub(super) store: Arc<MemStore>,
    shards: Vec<Shard>,
    ms: u64,
    /// Proposed commands, and the shard of each.
    pub(super) proposed: Vec<(usize, Command)>,
    pub(super) group: GroupId,
}

impl World {
    /// Three shards without a group.
    pub(super) fn empty() -> Self {
        let store = Arc::new(MemStore::new());
        let shard = |n: usize| {
            let lazy = Arc::new(MemStore::new());
            Shard {
                apply: open(n, &store),
                index: 0,
                lazy: Lazy {
                    apply: open(n, &lazy),
                    store: lazy,
                    waiting: Vec::new(),
                },
            }
        };
        Self {
            shards: (1..=3).map(shard).collect(),
            store,
            ms: START_MS,
            proposed: Vec::new(),
            group: group(1),
        }
    }

    /// Creates an open group of user 1 in shard 1.
    pub(super) fn new() -> Self {
        let mut world = Self::empty();
        let create = Append {
            body: open_body().encode_to_vec().into(),
            ..append(user(1), Kind::Create, START_MS, 0)
        };
        assert_eq!(world.send(1, create), Got::Seq(1));
        world
    }

    /// Applies one payload in shard `n`.
    pub(super) fn run(&mut self, n: usize, commands: Vec<Command>) -> Vec<Outcome> {
        let shard = &mut self.shards[n - 1];
        shard.index += 1;
        self.ms += 10;
        let bytes = payload(self.ms, commands);
        // The terms of different shards are independent.
        let at = Position {
            term: 10 - n as u64,
            ..at(shard.index)
        };
        let mut batch = Batch::new();
        let (outcomes, _) = shard.apply.apply(at, &bytes, &mut batch).expect("applies");
        self.store.write(batch).expect("writes");
        shard.apply.settled();

        let (lazy, mut batch) = (&mut shard.lazy, Batch::new());
        let (again, _) = lazy.apply.apply(at, &bytes, &mut batch).expect("applies");
        assert_eq!(outcomes, again, "replicas answer alike");
        lazy.waiting.push(batch);
        if lazy.waiting.len() >= LAZY {
            lazy.write();
        }
        outcomes
    }

    /// Marks the log in shard 1 as archived up to `seq`, in both replicas.
    pub(super) fn archive(&mut self, seq: u64) {
        let last = log::read_entry(&*self.store, &self.group, seq).expect("reads");
        let last = last.expect("is there");
        let last = Floor::at(&last.decode_header().expect("a header"), &last);
        let mut head = head(&*self.store, self.group);
        head.archived = Some(Box::new(last));
        let Shard { apply, lazy, .. } = &mut self.shards[0];
        lazy.write();
        for (store, apply) in [(&self.store, apply), (&lazy.store, &mut lazy.apply)] {
            let mut batch = Batch::new();
            let (from, to) = keys::log::range(&self.group, 0, seq + 1);
            batch.delete_range(Table::Log, from, to);
            let key = keys::heads::key(&self.group);
            batch.put(Table::Heads, key, value::encode_value(&head));
            store.write(batch).expect("writes");
            apply.reload().expect("reloads");
        }
    }

    fn send(&mut self, n: usize, append: Append) -> Got {
        got(&self.run(n, vec![command(self.group, append)])[0])
    }

    /// Sends the message with this number, possibly again.
    pub(super) fn say(&mut self, n: usize, who: u8, number: u64) -> Got {
        self.send(n, append(user(who), Kind::Message, START_MS, number))
    }

    pub(super) fn join(&mut self, n: usize, who: u8, number: u64) -> Got {
        let join = Append {
            body: Bytes::new(),
            ..append(user(who), Kind::Join, START_MS, number)
        };
        self.send(n, join)
    }

    /// Marks entries up to `seq` as read by user 1.
    pub(super) fn read(&mut self, n: usize, seq: u64) -> Outcome {
        let change = CursorChange {
            user: user(1).to_bytes(),
            seq,
            ..CursorChange::default()
        };
        let cursors = CursorBatch {
            changes: vec![change],
        };
        let command = self.of_group(command::Op::Cursors(cursors));
        self.run(n, vec![command]).remove(0)
    }

    fn of_group(&self, op: command::Op) -> Command {
        Command {
            group: self.group.to_bytes(),
            op: Some(op),
        }
    }

    pub(super) fn step(&mut self, n: usize, op: command::Op) -> Result<HomeState, Fault> {
        self.propose(n, self.of_group(op))
    }

    pub(super) fn begin(&mut self, n: usize, epoch: u64, to_shard: u32) -> Result<(), Fault> {
        let begin = command::Op::BeginMove(BeginMove { epoch, to_shard });
        self.step(n, begin).map(|_| ())
    }

    pub(super) fn propose(&mut self, n: usize, command: Command) -> Result<HomeState, Fault> {
        match self.run(n, vec![command]).remove(0).result {
            Some(outcome::Result::HomeState(state)) => Ok(state),
            Some(outcome::Result::Rejected(rejected)) => Err(Fault::new(
                Code::from_u32(rejected.code).expect("a code"),
                rejected.detail,
            )),
            other => panic!("{other:?}"),
        }
    }

    pub(super) fn record(&self, n: usize) -> Option<HomeRecord> {
        let records = home_records(&*self.store, ShardId(n as u32), None, 9);
        records.expect("reads").pop()
    }

    pub(super) fn home(&self, n: usize) -> StoredHome {
        let phase = match n {
            1 => HomePhase::Here,
            _ => HomePhase::Unknown,
        };
        let born = StoredHome {
            phase: phase as i32,
            ..StoredHome::default()
        };
        self.record(n).map_or(born, |record| record.home)
    }

    pub(super) fn phase(&self, n: usize) -> HomePhase {
        self.home(n).phase()
    }

    pub(super) fn keyspace(&self, n: usize) -> Keyspace {
        let store = Arc::clone(&self.store) as Arc<dyn Read>;
        Keyspace::new(store, RegionId(n as u16))
    }

    /// The core that drives the move in the record of shard `n`.
    pub(super) fn driver(&self, n: usize) -> Option<Rehoming> {
        let record = self.record(n)?;
        let under_way = matches!(self.phase(n), HomePhase::Leaving | HomePhase::Fenced);
        under_way.then(|| Rehoming::new(ShardId(n as u32), &record))
    }

    /// Runs one step of a move at shard `n`. Returns whether there is more to
    /// do.
    pub(super) fn drive(&mut self, n: usize, driver: &mut Rehoming, lost: bool) -> bool {
        let (keyspace, home) = (self.keyspace(n), self.home(n));
        match driver.next(&keyspace, &home).expect("reads") {
            Next::Done => false,
            Next::Again => true,
            Next::Wait => {
                self.deliver(n);
                true
            }
            Next::Propose(at, command) => {
                let to = match at {
                    At::Source => n,
                    At::Target => driver.to().0 as usize,
                    At::Birth => unreachable!("is told when the move has ended"),
                };
                self.proposed.push((to, (*command).clone()));
                let answer = self.propose(to, (*command).clone());
                if !lost {
                    driver.answered(at, &command, answer);
                }
                true
            }
        }
    }

    /// Delivers the complete outbox of shard `n`.
    pub(super) fn deliver(&mut self, n: usize) {
        let ack = OutboxAck { up_to: u64::MAX };
        let ack = Command {
            group: Bytes::new(),
            op: Some(command::Op::OutboxAck(ack)),
        };
        self.run(n, vec![ack]);
    }

    pub(super) fn drive_to_the_end(&mut self, n: usize) {
        let mut driver = self.driver(n).expect("a move is under way");
        for _ in 0..200 {
            if !self.drive(n, &mut driver, false) {
                return;
            }
        }
        panic!("the move does not end");
    }

    /// Deletes what is left of the group where it is not at home, as far as
    /// this is possible now.
    pub(super) fn clean(&mut self, n: usize) {
        let Some(record) = self.record(n) else { return };
        for (at, command) in leftovers(&record, ShardId(n as u32), ShardId(1)) {
            let to = if matches!(at, At::Birth) { 1 } else { n };
            self.proposed.push((to, command.clone()));
            if self.propose(to, command).is_err() {
                return;
            }
        }
    }

    /// The shards that accept changes of the group.
    pub(super) fn homes(&self) -> Vec<usize> {
        let open = |n: &usize| matches!(self.phase(*n), HomePhase::Here | HomePhase::Leaving);
        (1..=3).filter(open).collect()
    }

    /// The client message ids in the log of shard `n`. Checks every entry.
    pub(super) fn log_of(&self, n: usize) -> Vec<Bytes> {
        let keyspace = self.keyspace(n);
        let entries = log::read_entries(&keyspace, &self.group, 0, 0, usize::MAX, usize::MAX);
        let mut chain = entry::genesis(&CLUSTER, &self.group);
        let (mut hlc, mut epoch, mut ids) = (0, (0, 0), Vec::new());
        for (seq, (_, sealed)) in (1..).zip(entries.expect("reads")) {
            let (header, next) = sealed.verify(&chain, seq).expect("the chain holds");
            let of = header.epoch.expect("an epoch");
            assert!(header.hlc > hlc, "HLCs rise");
            assert!((of.generation, of.term) >= epoch, "epochs rise");
            (chain, hlc, epoch) = (next, header.hlc, (of.generation, of.term));
            ids.push(header.client_msg_id);
        }
        let head = head(&keyspace, self.group);
        assert_eq!(head.seq, ids.len() as u64);
        let digest = digest(&keyspace, self.group);
        assert_eq!(head.rows_count, digest.count);
        if digest.count > 0 {
            assert_eq!(&head.rows_digest[..], &digest.sum[..]);
        }
        ids
    }

    pub(super) fn rows(&self, n: usize) -> usize {
        rows_of(&self.keyspace(n), self.group).len()
    }

    /// Both replicas of each shard have the same bytes.
    pub(super) fn check_replicas(&mut self) {
        let all = dump(&*self.store);
        for (n, shard) in (1_u16..).zip(&mut self.shards) {
            shard.lazy.write();
            let mut here = all.clone();
            here.retain(|(table, key), _| {
                match keys::slots::TABLES.contains(&Table::ALL[*table]) {
                    true => key[..2] == n.to_be_bytes(),
                    false => key[..4] == u32::from(n).to_be_bytes(),
                }
            });
            let there = dump(&*shard.lazy.store);
            assert!(here == there, "replicas of shard {n} differ");
        }
    }
}
