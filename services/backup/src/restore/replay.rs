//! Loads the states of the shards and applies their logs again.
//!
//! Each shard is first replayed independently, up to one second before the wanted time. For that
//! last second, the shards take turns, and a batch waits for its [causes](super::causes). A batch
//! whose causes never arrive is left out, with all later batches of its shard.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use anyhow::{Context, ensure};
use bytes::Bytes;
use folkmoot_chat::rows::digest_key;
use folkmoot_chat::{At, ChatMachine, ShardConfig, applied};
use folkmoot_consensus::export::batch_of_page;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_replication::state_ranges;
use folkmoot_storage::{Batch, Read, Store};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Command, CommandBatch, SplitOff};
use folkmoot_wire::{NodeId, ShardId, Slot};
use futures_util::TryStreamExt;
use prost::Message;

use super::causes::has_causes;
use super::plan::{Plan, ShardPlan};
use crate::catalog::CLOCKS_DIFFER_MS;
use crate::contents::{Batches, Point, digest_of_groups};
use crate::repository::Reader;

/// The batches of a shard's last second.
type Tail = VecDeque<(At, CommandBatch)>;

/// Brings all shards to the time of the plan. Returns the number of states that it has compared.
pub(super) async fn all_shards(
    reader: &Reader,
    plan: &Plan,
    store: &Arc<dyn Store>,
    progress: &mut dyn FnMut(u64),
) -> anyhow::Result<usize> {
    let cluster = plan.meta.cluster[..].try_into();
    let mut replay = Replay {
        reader,
        plan,
        store,
        cluster: cluster.context("the backup has no valid id of its cluster")?,
        placement: Placement::new(Arc::new(plan.meta.clone())),
        machines: BTreeMap::new(),
        compared_states: 0,
    };
    // Parents come before their children.
    let shards: Vec<Shard> = replay.placement.shards().cloned().collect();
    let (mut tails, mut bytes) = (Vec::new(), 0);
    for shard in &shards {
        let steps = plan.shards.get(&shard.id).context("a shard has no plan")?;
        if let Some(state) = &steps.state {
            replay.split_off(shard)?;
            let mut pages = 0;
            let mut report = || {
                pages += 1;
                progress(bytes + steps.state_bytes * pages / state.pages.len() as u64);
            };
            replay.load(shard, state, &mut report).await?;
        }
        let tail = replay.apply_until_last_second(shard, steps).await;
        tails.push((shard, tail.with_context(|| format!("shard {}", shard.id))?));
        bytes += steps.bytes();
        progress(bytes);
    }
    let mut has_moved = true;
    while std::mem::take(&mut has_moved) {
        for (shard, tail) in &mut tails {
            has_moved |= replay.apply_caused(shard, tail)?;
        }
    }
    for shard in &shards {
        replay.split_off(shard)?;
    }
    Ok(replay.compared_states)
}

struct Replay<'a> {
    reader: &'a Reader,
    plan: &'a Plan,
    store: &'a Arc<dyn Store>,
    cluster: [u8; 16],
    placement: Placement,
    machines: BTreeMap<ShardId, ChatMachine>,
    compared_states: usize,
}

impl Replay<'_> {
    /// Replaces what the shard has from its parent with a state of its own.
    async fn load(
        &self,
        shard: &Shard,
        state: &Point,
        after_page: &mut dyn FnMut(),
    ) -> anyhow::Result<()> {
        if shard.parent.is_some() {
            let mut batch = Batch::new();
            for (table, from, to) in state_ranges(shard, shard.made, &[]) {
                batch.delete_range(table, from, to);
            }
            self.store.write(batch)?;
        }
        let mut pages = self.reader.get_all(state.pages.clone());
        while let Some(page) = pages.try_next().await? {
            self.store.write(batch_of_page(page)?)?;
            after_page();
        }
        Ok(())
    }

    /// Returns the state machine of a shard, or `None` if its parent has not split it off yet.
    fn machine(&mut self, shard: &Shard) -> anyhow::Result<Option<&mut ChatMachine>> {
        if !self.machines.contains_key(&shard.id) {
            if shard.parent.is_some() && applied(&**self.store, shard.id)?.is_none() {
                return Ok(None);
            }
            let machine = open_machine(shard, self.cluster, self.store)?;
            let mut short_shards = self.plan.short_shards.iter();
            let inherits = self.plan.shards.get(&shard.id);
            let inherits = inherits.filter(|steps| steps.state.is_none());
            ensure!(
                inherits.is_none_or(|steps| steps.after <= machine.applied_index())
                    || short_shards.any(|(id, _)| Some(*id) == shard.parent),
                "the backup lacks the beginning of the log of shard {}: choose a later time",
                shard.id
            );
            self.machines.insert(shard.id, machine);
        }
        Ok(self.machines.get_mut(&shard.id))
    }

    fn apply(&mut self, shard: &Shard, at: At, payload: &Bytes) -> anyhow::Result<()> {
        let store = self.store;
        let machine = self
            .machine(shard)?
            .context("the shard does not exist yet")?;
        apply_batch(machine, &**store, at, payload)
    }

    /// Applies a shard's log up to one second before the plan's time. Returns the remaining batches
    /// up to that time.
    async fn apply_until_last_second(
        &mut self,
        shard: &Shard,
        steps: &ShardPlan,
    ) -> anyhow::Result<Tail> {
        let mut later_state = steps.later_states.first();
        let (mut tail, mut read) = (Tail::new(), steps.after);
        let mut pieces = self.reader.get_all(steps.piece_names());
        'log: while let Some(piece) = pieces.try_next().await? {
            for batch in Batches::decode(piece)?.batches {
                if batch.index <= read {
                    continue;
                }
                if let Some((_, state)) = later_state.take_if(|later| later.0 < batch.index) {
                    self.compare(shard, state, &tail)?;
                }
                read = batch.index;
                let commands = CommandBatch::decode(batch.payload.clone())?;
                let proposed_ms = Hlc::from_u64(commands.proposed_hlc).millis();
                if proposed_ms > self.plan.at_ms || self.makes_unknown_shard(&commands) {
                    // The later state may have come after this batch.
                    later_state = None;
                    break 'log;
                }
                let at = At {
                    index: batch.index,
                    term: batch.term,
                    leader: NodeId(batch.leader),
                };
                let is_early = proposed_ms + CLOCKS_DIFFER_MS <= self.plan.at_ms;
                let last_slot = self.machine(shard)?.map(|machine| machine.slots().1);
                match last_slot {
                    Some(last) if tail.is_empty() && (is_early || self.must_split(shard, last)) => {
                        self.apply(shard, at, &batch.payload)?;
                    }
                    _ => tail.push_back((at, commands)),
                }
            }
        }
        if let Some((_, state)) = later_state {
            self.compare(shard, state, &tail)?;
        }
        Ok(tail)
    }

    /// Whether the batch splits off a shard that the meta state does not know. That happens only if
    /// the meta shard's backup ends early.
    fn makes_unknown_shard(&self, batch: &CommandBatch) -> bool {
        batch.commands.iter().any(|command| {
            matches!(&command.op, Some(Op::SplitOff(split)) if self.placement.shard(ShardId(split.shard)).is_none())
        })
    }

    /// Whether the shard still has slots of a child that will load its own state into them.
    fn must_split(&self, shard: &Shard, last_slot: Slot) -> bool {
        self.placement.shards().any(|child| {
            let steps = self.plan.shards.get(&child.id);
            child.parent == Some(shard.id)
                && child.made.0 <= last_slot
                && steps.is_some_and(|steps| steps.state.is_some())
        })
    }

    /// Fails if the replayed groups differ from those in `state`, which the running cluster saved
    /// after the same batch. Skips the comparison if batches are still `waiting` to be applied.
    fn compare(&mut self, shard: &Shard, state: &Point, waiting: &Tail) -> anyhow::Result<()> {
        if !waiting.is_empty() {
            return Ok(());
        }
        let slots = (shard.made.0, Slot(state.last_slot));
        let key = &self.reader.repository.key;
        ensure!(
            digest_of_groups(&**self.store, (shard.region, slots), key)? == state.groups,
            "the saved log gives other groups than the running cluster had"
        );
        self.compared_states += 1;
        Ok(())
    }

    /// Applies batches from the front of `tail` for as long as their causes are in the store.
    /// Returns whether it applied any.
    fn apply_caused(&mut self, shard: &Shard, tail: &mut Tail) -> anyhow::Result<bool> {
        if self.machine(shard)?.is_none() {
            return Ok(false);
        }
        let before = tail.len();
        'batches: while let Some((at, batch)) = tail.front_mut() {
            for command in &batch.commands {
                if !has_causes(&**self.store, &self.placement, shard.id, command)? {
                    break 'batches;
                }
            }
            // Drop the acknowledgements, so that the deliveries are sent again: the receiver may
            // lack them, and it ignores duplicates.
            let is_ack = |command: &Command| matches!(command.op, Some(Op::OutboxAck(_)));
            batch.commands.retain(|command| !is_ack(command));
            self.apply(shard, *at, &Bytes::from(batch.encode_to_vec()))?;
            tail.pop_front();
        }
        Ok(tail.len() < before)
    }

    /// Finishes the split that creates this shard, if the meta shard has decided it and the log of
    /// the parent has not come so far.
    fn split_off(&mut self, child: &Shard) -> anyhow::Result<()> {
        let parent = child.parent.and_then(|parent| self.placement.shard(parent));
        let Some(parent) = parent.cloned() else {
            return Ok(());
        };
        let (store, at_ms) = (self.store, self.plan.at_ms);
        let machine = self.machine(&parent)?.context("a parent is missing")?;
        finish_split(machine, &**store, child, at_ms)
    }
}

pub(super) fn open_machine(
    shard: &Shard,
    cluster: [u8; 16],
    store: &Arc<dyn Store>,
) -> anyhow::Result<ChatMachine> {
    let config = ShardConfig {
        shard: shard.id,
        region: shard.region,
        slots: shard.made,
        generation: shard.generation,
        cluster,
        digest_key: digest_key(&cluster),
    };
    Ok(ChatMachine::open(
        config,
        Arc::clone(store) as Arc<dyn Read>,
    )?)
}

pub(super) fn apply_batch(
    machine: &mut ChatMachine,
    store: &dyn Store,
    at: At,
    payload: &Bytes,
) -> anyhow::Result<()> {
    let mut batch = Batch::new();
    machine.apply(at, payload, &mut batch)?;
    store.write(batch)?;
    machine.settled();
    machine.take_owed();
    Ok(())
}

/// Splits `child` off, if its parent still has its slots.
pub(super) fn finish_split(
    parent: &mut ChatMachine,
    store: &dyn Store,
    child: &Shard,
    at_ms: u64,
) -> anyhow::Result<()> {
    if parent.slots().1 < child.made.0 {
        return Ok(());
    }
    let at = At {
        index: parent.applied_index() + 1,
        term: 0,
        leader: NodeId(0),
    };
    let split = SplitOff {
        from: child.made.0.0.into(),
        shard: child.id.0,
    };
    let batch = CommandBatch {
        proposed_hlc: Hlc::from_parts(at_ms, 0).as_u64(),
        commands: vec![Command {
            group: Bytes::new(),
            op: Some(Op::SplitOff(split)),
        }],
    };
    apply_batch(parent, store, at, &Bytes::from(batch.encode_to_vec()))
}
