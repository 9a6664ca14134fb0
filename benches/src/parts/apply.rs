//! Processor time that one replica needs to apply messages, without consensus, network and
//! disk.

use std::sync::Arc;
use std::time::Instant;

use anyhow::ensure;
use bytes::Bytes;
use folkmoot_chat::{At, ChatMachine, ShardConfig, encode_outcomes};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::{Batch, MemStore, Store};
use folkmoot_wire::proto::{
    Append, Command, CommandBatch, CreateBody, GroupKind, Kind, SetApplyVersion, command,
};
use folkmoot_wire::{
    ClientMsgId, GroupId, MessageId, NodeId, RegionId, ShardId, Slot, UserId, version,
};
use prost::Message;

const REGION: RegionId = RegionId(1);
const MEMBERS: u64 = 16;
const BODY: usize = 256;
const START_MS: u64 = 1_800_000_000_000;

/// Flags of `folkmoot-bench apply`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Messages to apply
    #[arg(long, default_value_t = 100_000)]
    messages: u64,
    /// Groups that take turns
    #[arg(long, default_value_t = 1)]
    groups: u64,
    /// Messages in one entry of the Raft log
    #[arg(long, default_value_t = 256)]
    batch: u64,
}

fn id(number: u64) -> (Slot, [u8; 11]) {
    let mut unique = [0; 11];
    unique[3..].copy_from_slice(&number.to_be_bytes());
    (Slot(number as u16), unique)
}

fn user(number: u64) -> UserId {
    let (slot, unique) = id(number);
    UserId::new(REGION, slot, unique)
}

fn group(number: u64) -> GroupId {
    let (slot, unique) = id(number);
    GroupId::new(REGION, slot, unique)
}

/// A replica, and the commands that it gets.
struct Replica {
    store: Arc<MemStore>,
    apply: ChatMachine,
    index: u64,
    /// Number of appends so far.
    appends: u64,
}

impl Replica {
    fn new() -> anyhow::Result<Self> {
        let store = Arc::new(MemStore::new());
        let config = ShardConfig {
            shard: ShardId(1),
            region: REGION,
            slots: (Slot(0), Slot(u16::MAX)),
            generation: 1,
            cluster: [7; 16],
            digest_key: [9; 32],
        };
        Ok(Self {
            apply: ChatMachine::open(config, Arc::clone(&store) as _)?,
            store,
            index: 0,
            appends: 0,
        })
    }

    fn append(&mut self, to: GroupId, sender: UserId, kind: Kind, body: Vec<u8>) -> Command {
        self.appends += 1;
        let hlc = Hlc::from_parts(START_MS + self.appends / 16, self.appends as u16 % 16);
        let append = Append {
            id: MessageId {
                hlc,
                node: NodeId(1),
            }
            .to_bytes(),
            sender: sender.to_bytes(),
            device: 1,
            client_msg_id: ClientMsgId::new(hlc, self.appends).to_bytes(),
            kind: kind as i32,
            salt: Bytes::from_static(&[5; 16]),
            body: body.into(),
            ..Append::default()
        };
        Command {
            group: to.to_bytes(),
            op: Some(command::Op::Append(append)),
        }
    }

    fn payload(&self, commands: Vec<Command>) -> Bytes {
        let batch = CommandBatch {
            proposed_hlc: Hlc::from_parts(START_MS + self.appends / 16, u16::MAX).as_u64(),
            commands,
        };
        batch.encode_to_vec().into()
    }

    /// Applies a payload as a leader does: with the answers for the senders.
    fn apply(&mut self, payload: &Bytes) -> anyhow::Result<()> {
        self.index += 1;
        let at = At {
            index: self.index,
            term: 1,
            leader: NodeId(1),
        };
        let mut batch = Batch::new();
        let (outcomes, pushes) = self.apply.apply(at, payload, &mut batch)?;
        drop((encode_outcomes(outcomes), pushes));
        self.store.write(batch)?;
        self.apply.settled();
        Ok(())
    }

    /// Creates groups with members.
    fn found(&mut self, groups: u64) -> anyhow::Result<()> {
        let version = SetApplyVersion {
            version: version::APPLY,
        };
        let raise = Command {
            group: Bytes::new(),
            op: Some(command::Op::SetApplyVersion(version)),
        };
        self.apply(&self.payload(vec![raise]))?;
        let body = CreateBody {
            kind: GroupKind::Group as i32,
            name: "bench".into(),
            open: true,
            nick: "owner".into(),
            ..CreateBody::default()
        };
        for number in 0..groups {
            let to = group(number);
            let mut commands = vec![self.append(to, user(0), Kind::Create, body.encode_to_vec())];
            for member in 1..MEMBERS {
                commands.push(self.append(to, user(member), Kind::Join, Vec::new()));
            }
            self.apply(&self.payload(commands))?;
        }
        Ok(())
    }
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    ensure!(
        options.groups > 0 && options.batch > 0,
        "--groups and --batch must not be 0"
    );
    let mut replica = Replica::new()?;
    replica.found(options.groups)?;
    let mut payloads = Vec::new();
    for first in (0..options.messages).step_by(usize::try_from(options.batch)?) {
        let numbers = first..(first + options.batch).min(options.messages);
        let commands = numbers.map(|number| {
            let sender = user(number / options.groups % MEMBERS);
            let body = vec![number as u8; BODY];
            replica.append(group(number % options.groups), sender, Kind::Message, body)
        });
        let commands = commands.collect();
        payloads.push(replica.payload(commands));
    }
    let begun = Instant::now();
    for payload in &payloads {
        replica.apply(payload)?;
    }
    let each = begun.elapsed().as_nanos() as f64 / options.messages as f64 / 1_000.0;
    println!(
        "{} messages to {} groups, {} at once: {each:.2} µs each",
        options.messages, options.groups, options.batch
    );
    Ok(())
}
