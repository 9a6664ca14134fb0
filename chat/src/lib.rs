//! The deterministic state machine of a shard.
//!
//! Apply reads only what apply wrote, and no clock. Replicas that apply the
//! same commands at the same log positions therefore write the same bytes.
//! Apply also decides whether a command is allowed, so every replica gives the
//! same answer.

mod access;
mod application;
mod authority;
mod balances;
mod bots;
mod bulk_joins;
mod contacts;
mod create;
mod dedup;
mod dedup_watermark;
mod directory;
mod dues;
pub mod events;
mod group;
mod home_records;
mod homes;
mod import_group;
mod invites;
mod members;
mod messages;
mod outbox;
mod owed;
mod packets;
mod person;
mod polls;
mod posting;
mod private;
mod profile;
mod push;
mod reactions;
mod row_commands;
pub mod rows;
mod sequence;
mod settings;
mod slow;
mod split;
mod tombstones;
mod view;

#[cfg(any(test, feature = "testing"))]
pub mod tally;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::{Batch, Read, StoreError, Table, keys, value};
use folkmoot_wire::proto::{
    Command, CommandBatch, Done, Epoch, GroupPush, Kind, Outcome, Rejected, StoredApplied, command,
    outcome,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, RegionId, ShardId, version};
use prost::Message;

use crate::events::Position;
use dedup_watermark::DedupWatermark;
use folkmoot_storage::keys::slots::Slots;
use homes::Homes;
use view::View;

pub use directory::{PUSH_TOKEN_REALM, directory_place};
pub use dues::{Due, dues};
pub use home_records::{HomeRecord, away, away_groups, home_record, home_records, moved_groups};
pub use invites::{invitation, is_valid, may_invite};
pub use members::departure;
pub use outbox::{Pending, pending};
pub use owed::Owed;
pub use person::sender_name;
pub use posting::{begins_thread, may_post, may_set, needs_home};
pub use sequence::{implied_cursor, unplaced};
pub use slow::must_wait;
pub use split::{applied, slots_held};
pub use tombstones::{Collectable, tombstones};

/// The configuration of a shard, which is the same on every replica.
#[derive(Debug, Clone)]
pub struct ShardConfig {
    /// The shard.
    pub shard: ShardId,
    /// The region that is the home of the shard's groups.
    pub region: RegionId,
    /// The first and last slot at the creation of the shard. The store knows
    /// about later splits.
    pub slots: Slots,
    /// The placement generation: the first half of the epoch.
    pub generation: u32,
    /// The cluster id, which is part of every chain.
    pub cluster: [u8; 16],
    /// The key of row fingerprints.
    pub digest_key: [u8; 32],
}

/// The position of a batch in the Raft log.
#[derive(Debug, Clone, Copy)]
pub struct At {
    /// Index in the Raft log.
    pub index: u64,
    /// Raft term: the second half of the epoch.
    pub term: u64,
    /// The leader that proposed the batch.
    pub leader: NodeId,
}

/// Apply cannot continue, and the replica must stop.
#[derive(Debug, thiserror::Error)]
pub enum ApplyError {
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A committed batch does not decode, because a newer version proposed it.
    #[error("committed batch at index {index} does not decode: {source}")]
    Batch {
        index: u64,
        source: prost::DecodeError,
    },
    /// The shard uses rules that this build does not support. Applying them
    /// wrongly would make this replica differ from the others.
    #[error(
        "shard {shard} uses apply version {version}, but this build supports only versions up to {}: install a newer build on this node",
        version::APPLY
    )]
    Newer { shard: ShardId, version: u32 },
    /// A value that apply wrote does not decode.
    #[error("corrupt stored state of group {group}: {what}")]
    Corrupt { group: GroupId, what: String },
}

/// The answer to one command. The inner `Err` is a refusal, which is a valid
/// result; the outer one stops the replica.
type Answer = Result<Result<Outcome, Fault>, ApplyError>;

/// The state machine of one shard.
pub struct ChatMachine {
    config: ShardConfig,
    store: Arc<dyn Read>,
    view: View,
    dedup_watermark: DedupWatermark,
    homes: Homes,
    applied: StoredApplied,
    /// The shard version after the current batch.
    version: u64,
    /// The shard that the current batch split off.
    child: Option<ShardId>,
    /// The last batch.
    position: Position,
    owed: Vec<Owed>,
}

impl ChatMachine {
    /// Opens the state machine on the state in the store.
    ///
    /// # Errors
    /// When the store fails or its record does not decode.
    pub fn open(config: ShardConfig, store: Arc<dyn Read>) -> Result<Self, ApplyError> {
        let applied = match store.get(Table::Shards, &keys::shards::key(config.shard))? {
            Some(bytes) => value::decode_value(bytes)?,
            None => StoredApplied {
                // Released builds store this until the log raises the version.
                apply_version: 1,
                next_outbox: 1,
                ..StoredApplied::default()
            },
        };
        check_version(config.shard, applied.apply_version)?;
        Ok(Self {
            view: View::new(Arc::clone(&store), config.region, config.digest_key),
            store,
            dedup_watermark: DedupWatermark::default(),
            homes: Homes::default(),
            config,
            version: applied.index,
            applied,
            child: None,
            position: Position::default(),
            owed: Vec::new(),
        })
    }

    /// The shard.
    #[must_use]
    pub fn shard(&self) -> ShardId {
        self.config.shard
    }

    /// Index of the last applied batch.
    #[must_use]
    pub fn applied_index(&self) -> u64 {
        self.applied.index
    }

    /// Drops all cached state, because the store was replaced.
    ///
    /// # Errors
    /// As [`ChatMachine::open`].
    pub fn reload(&mut self) -> Result<(), ApplyError> {
        *self = Self::open(self.config.clone(), Arc::clone(&self.store))?;
        Ok(())
    }

    /// Applies one committed batch. Writes all changes into `batch`, and
    /// returns one outcome for each command, in order, and the pushes for the
    /// followers.
    ///
    /// # Errors
    /// Only errors that must stop the replica. A refused command is an outcome.
    pub fn apply(
        &mut self,
        at: At,
        payload: &Bytes,
        batch: &mut Batch,
    ) -> Result<(Vec<Outcome>, Vec<GroupPush>), ApplyError> {
        // The commands share the memory of the payload, so copy what apply
        // keeps.
        let commands =
            CommandBatch::decode(payload.clone()).map_err(|source| ApplyError::Batch {
                index: at.index,
                source,
            })?;
        let step = Step {
            at,
            epoch: Epoch {
                generation: self.config.generation,
                term: at.term,
            },
            proposed: Hlc::from_u64(commands.proposed_hlc),
            cluster: self.config.cluster,
        };
        self.version = at.index;
        self.position = self.position_of(&step);
        let mut outcomes = Vec::with_capacity(commands.commands.len());
        for command in commands.commands {
            let outcome = match self.command(&step, command)? {
                Ok(outcome) => outcome,
                Err(fault) => rejected(&fault),
            };
            outcomes.push(outcome);
        }
        self.applied.index = at.index;
        self.applied.term = at.term;
        self.applied.leader = at.leader.0;
        self.view.put(
            Table::Shards,
            keys::shards::key(self.config.shard),
            value::encode_value(&self.applied),
        );
        let pushes = self.view.finish(at.index, batch)?;
        Ok((outcomes, self.visible_pushes(pushes)?))
    }

    /// The store has written everything that was applied so far, so apply can
    /// drop its staged copies.
    pub fn settled(&mut self) {
        self.view.settled();
        self.dedup_watermark.settled();
        self.homes.settled();
    }

    /// The apply version whose rules apply.
    fn apply_version(&self) -> u32 {
        self.applied.apply_version.max(version::APPLY_OLDEST)
    }

    fn command(&mut self, step: &Step, command: Command) -> Answer {
        let Some(op) = command.op else {
            return refuse(Code::UnknownRequest, "the command has no operation");
        };
        match op {
            command::Op::ResolveUser(resolve) => self.resolve_user(&resolve),
            command::Op::ClaimPushToken(claim) => self.claim_push_token(claim),
            command::Op::OutboxAck(ack) => self.outbox_ack(ack.up_to),
            command::Op::SplitOff(split) => self.split_off(step, &split),
            command::Op::BeginOutbox(begin) => self.begin_outbox(begin.up_to),
            command::Op::DueDone(done) => self.due_done(&done),
            command::Op::KeepPositions(keep) => self.keep_positions(&keep),
            command::Op::SetApplyVersion(set) => {
                check_version(self.config.shard, set.version)?;
                self.applied.apply_version = self.applied.apply_version.max(set.version);
                done()
            }
            op => {
                let group = match GroupId::from_slice(&command.group) {
                    Ok(group) => group,
                    Err(error) => return refuse(Code::Invalid, error.to_string()),
                };
                self.group_command(step, group, op)
            }
        }
    }

    fn group_command(&mut self, step: &Step, group: GroupId, op: command::Op) -> Answer {
        if is_step_of_move(&op) {
            return self.move_command(group, op);
        }
        if let Some(answer) = self.redirected(&group)? {
            return Ok(Ok(answer));
        }
        match op {
            command::Op::Append(append) => {
                self.append(step, group, append, &sequence::Source::User)
            }
            command::Op::ForApplication(asked) => self.for_application(step, group, asked),
            command::Op::Cursors(cursors) => self.cursors(group, &cursors),
            command::Op::SelfRows(rows) => self.self_rows(step, group, rows),
            command::Op::React(react) => self.react(step, group, react),
            command::Op::Vote(vote) => self.vote(step, group, vote),
            command::Op::SetInvite(set) => self.set_invite(step, group, set),
            command::Op::AskToJoin(ask) => self.ask_to_join(step, group, ask),
            command::Op::TurnDown(turn) => self.turn_down(group, &turn),
            command::Op::ClosePoll(close) => self.close_poll(group, &close),
            command::Op::SetPerson(set) => self.set_person(step, group, set),
            command::Op::Take(take) => self.take(step, group, take),
            command::Op::SettlePacket(settle) => self.settle_packet(step, group, settle),
            command::Op::ChangeAccount(change) => self.change_account(step, group, change),
            command::Op::SetContact(set) => self.set_contact(step, group, set),
            command::Op::SetAccess(set) => self.set_access(step, group, set),
            command::Op::SetOwn(set) => self.set_own(step, group, set),
            command::Op::Tell(tell) => self.tell(step, group, tell),
            command::Op::ChangePush(change) => self.change_push(step, group, change),
            command::Op::ChangeBots(change) => self.change_bots(group, change),
            command::Op::Collect(collect) => self.collect(group, &collect),
            command::Op::Delivery(delivery) => self.delivery(step, group, &delivery),
            command::Op::NewDelivery(delivery) if self.supports_contacts() => {
                self.delivery(step, group, &delivery)
            }
            _ => refuse(
                Code::UnknownRequest,
                "the command does not apply to a group",
            ),
        }
    }

    fn append(
        &mut self,
        step: &Step,
        group: GroupId,
        mut append: sequence::Append,
        source: &sequence::Source,
    ) -> Answer {
        let poll = match polls::take_rules(&mut append, self.apply_version()) {
            Ok(poll) => poll,
            Err(fault) => return Ok(Err(fault)),
        };
        if let Err(fault) = settings::take_kind(&mut append, self.apply_version()) {
            return Ok(Err(fault));
        }
        if let Err(fault) = packets::check_rules(&mut append, self.apply_version()) {
            return Ok(Err(fault));
        }
        let mut request = match sequence::Request::check(step, group, append, poll, source) {
            Ok(request) => request,
            Err(fault) => return Ok(Err(fault)),
        };
        let known = match source {
            sequence::Source::Application {
                earlier: Some(earlier),
                ..
            } => self.deduplicate_for_application(&mut request, *earlier)?,
            _ => self.deduplicate(&request)?,
        };
        if let Some(answer) = known {
            return Ok(answer);
        }
        let verdict = self.judge(step, &request)?;
        self.remember_without_entry(&request, &verdict)?;
        Ok(verdict)
    }

    fn judge(&mut self, step: &Step, request: &sequence::Request) -> Answer {
        match request.kind {
            Kind::Create => self.create(step, request),
            Kind::Join => self.join(step, request),
            Kind::Leave => self.leave(step, request),
            Kind::Rename => self.rename(step, request),
            Kind::Role => self.role(step, request),
            Kind::Mute => self.mute(step, request),
            Kind::Ban => self.ban(step, request),
            Kind::Unban => self.unban(step, request),
            Kind::Profile => self.profile(step, request),
            Kind::Message | Kind::Action => self.post(step, request),
            Kind::Notice => self.notice(step, request),
            Kind::Edit => self.edit(step, request),
            Kind::Recall => self.recall(step, request),
            Kind::Dissolve => self.dissolve(step, request),
            Kind::Slow => self.slow(step, request),
            Kind::Listed | Kind::Unspecified => {
                refuse(Code::Invalid, "clients cannot send entries of this kind")
            }
        }
    }
}

fn check_version(shard: ShardId, version: u32) -> Result<(), ApplyError> {
    match version > version::APPLY {
        true => Err(ApplyError::Newer { shard, version }),
        false => Ok(()),
    }
}

fn is_step_of_move(op: &command::Op) -> bool {
    use command::Op;
    matches!(
        op,
        Op::BeginMove(_)
            | Op::FenceGroup(_)
            | Op::ImportGroup(_)
            | Op::ActivateGroup(_)
            | Op::CancelImport(_)
            | Op::SetRedirect(_)
            | Op::EndMove(_)
            | Op::AbortMove(_)
            | Op::DropGroup(_)
    )
}

/// Data that is the same for all commands of a batch.
struct Step {
    at: At,
    epoch: Epoch,
    proposed: Hlc,
    cluster: [u8; 16],
}

fn done() -> Answer {
    Ok(Ok(Outcome {
        result: Some(outcome::Result::Done(Done {})),
    }))
}

fn refuse(code: Code, detail: impl Into<String>) -> Answer {
    Ok(Err(Fault::new(code, detail)))
}

fn rejected(fault: &Fault) -> Outcome {
    Outcome {
        result: Some(outcome::Result::Rejected(Rejected {
            code: fault.code as u32,
            detail: fault.detail.clone(),
            retry_after_ms: fault.retry_after_ms,
        })),
    }
}

/// Encodes the outcomes for the proposer.
#[must_use]
pub fn encode_outcomes(outcomes: Vec<Outcome>) -> Bytes {
    Bytes::from(folkmoot_wire::proto::Outcomes { outcomes }.encode_to_vec())
}
