//! Proposes the commands of sessions, or accepts them as tentative while their home is unreachable.
//! A *tentative* message is stored and shown in this region until its *home*, the shard that
//! commits the group's changes, can commit it.

use std::pin::pin;

use folkmoot_chat::refuse_plain;
use folkmoot_ports::{PlacementPort, WritePort};
use folkmoot_wire::proto::{Outcome, command, outcome};
use folkmoot_wire::{Code, Fault, GroupId, limits};

use super::NodePort;
use super::catch_up::RecentChanges;
use crate::replica::encoded_commands::EncodedCommands;
use crate::replica::meta_shard::unknown_home;
use crate::write::outcome::{effect_is_awaited, judged, may_be_tentative};

/// A batch of commands in flight. They are kept encoded while the response is pending, because
/// decoded commands take many times the memory.
pub(super) struct Proposal {
    commands: EncodedCommands,
    /// The positions of the commands whose effect must be visible on this node before the proposal
    /// returns.
    awaited: Vec<usize>,
    /// The positions of the commands that [`RecentChanges`] must record.
    changes: Vec<usize>,
    /// The number of leading commands that may be accepted as tentative while the home is
    /// unreachable.
    acceptable: usize,
}

impl Proposal {
    pub(super) fn new(group: &GroupId, ops: &[command::Op]) -> Self {
        let positions = |is_wanted: fn(&command::Op) -> bool| {
            (0..ops.len()).filter(|at| is_wanted(&ops[*at])).collect()
        };
        Self {
            commands: EncodedCommands::for_group(group, ops),
            // An application checks its migration by reading the messages back.
            awaited: positions(|op| {
                effect_is_awaited(op) || matches!(op, command::Op::MigrateMessages(_))
            }),
            changes: positions(RecentChanges::is_change),
            acceptable: ops.iter().take_while(|op| may_be_tentative(op)).count(),
        }
    }
}

/// The highest seq that the commands at these positions have committed.
fn newest_seq(outcomes: &[Outcome], positions: &[usize]) -> Option<u64> {
    let seq = |at: &usize| match &outcomes.get(*at)?.result {
        Some(outcome::Result::Committed(committed)) => Some(committed.seq),
        Some(outcome::Result::MigratedSeqs(migrated)) => migrated.seqs.iter().copied().max(),
        _ => None,
    };
    positions.iter().filter_map(seq).max()
}

impl NodePort {
    /// Refuses the commands that would write plaintext of an encrypted conversation into a journal,
    /// and proposes the others.
    pub(super) async fn propose_without_plain(
        &self,
        group: GroupId,
        mut ops: Vec<command::Op>,
        tentative: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        let checks: Vec<_> = ops.iter().map(refuse_plain).collect();
        ops.retain(|op| refuse_plain(op).is_ok());
        let mut results = self.propose_many(group, ops, tentative).await.into_iter();
        let mut next = || results.next().unwrap_or_else(|| Err(Code::Internal.into()));
        let checks = checks.into_iter();
        checks.map(|check| check.and_then(|()| next())).collect()
    }

    /// Proposes commands, and waits until their effects are visible on this node.
    ///
    /// # Errors
    /// As [`crate::write::router::Router::propose_of`].
    pub(super) async fn propose_committed(
        &self,
        group: GroupId,
        proposal: &Proposal,
    ) -> Result<Vec<Result<Outcome, Fault>>, Fault> {
        let commands = proposal.commands.clone();
        let (shard, outcomes) = self.router.propose_encoded(&group, commands).await?;
        if let Some(seq) = newest_seq(&outcomes, &proposal.changes) {
            self.recent_changes.note(group, seq);
        }
        // Box the steps that an ordinary message skips, to keep this future small.
        if let Some(seq) = newest_seq(&outcomes, &proposal.awaited)
            && let Some(shard) = self.view.placement().shard(shard)
            && let Err(fault) = Box::pin(self.read_router.wait_for_effect(shard, &group, seq)).await
        {
            tracing::warn!(%group, %fault, "the local copy is behind a committed entry");
        }
        Ok(outcomes.into_iter().map(judged).collect())
    }

    /// Proposes commands of a session that supports the response `accepted`. While the home is
    /// unreachable, the nodes of this region store messages durably as tentative, and respond in
    /// its place.
    pub(super) async fn propose_or_accept(
        &self,
        group: GroupId,
        proposal: &Proposal,
    ) -> Vec<Result<Outcome, Fault>> {
        let (count, acceptable) = (proposal.commands.count(), proposal.acceptable);
        let placement = self.view.placement();
        let Some(shard) = self.view.home_in(&group, &placement) else {
            let fault = unknown_home(&self.read_router.peers, &self.view, &group);
            return vec![Err(Box::pin(fault).await); count];
        };
        let mut last = None;
        if self.store_and_forward.may_propose(shard.id, &group).await {
            let tried = pin!(self.propose_committed(group, proposal));
            let within = if acceptable > 0 && placement.may_store(self.node(), shard.region) {
                limits::ACCEPT_AFTER
            } else {
                limits::PROPOSE_DEADLINE * 2
            };
            match self.router.while_answering(shard.id, within, tried).await {
                Some(Ok(results)) => return results,
                // The home refuses the commands because the group moves, and the next home may
                // be unreachable.
                Some(Err(fault)) if fault.code == Code::Moved => last = Some(as_unavailable(fault)),
                Some(Err(fault)) if !is_unreachable(&fault) || self.router.answers(shard.id) => {
                    return vec![Err(fault); count];
                }
                Some(Err(fault)) => last = Some(fault),
                None => {}
            }
        }
        // The first command that cannot be accepted has to wait, and all commands after it too.
        let appends = proposal.commands.decode().into_iter().take(acceptable);
        let appends = appends.filter_map(|command| match command.op {
            Some(command::Op::Append(append)) => Some(append),
            _ => None,
        });
        let (appends, now) = (appends.collect(), self.stamps.wall_ms());
        let mut results = Box::pin(self.store_and_forward.accept(shard, group, appends, now)).await;
        let last = last.unwrap_or_else(|| {
            let why = "earlier messages are still waiting for the home";
            Fault::new(Code::Unavailable, why).retry_after(limits::BUSY_RETRY_MS)
        });
        results.resize(count, Err(last));
        results
    }
}

/// Turns a `Moved` fault into `Unavailable`. Clients do not know about moves: to them the group is
/// unavailable for a moment.
pub(crate) fn as_unavailable(fault: Fault) -> Fault {
    match fault.code {
        Code::Moved => Fault {
            code: Code::Unavailable,
            ..fault
        },
        _ => fault,
    }
}

/// Whether a proposal has failed because the home did not answer.
fn is_unreachable(fault: &Fault) -> bool {
    matches!(fault.code, Code::Unavailable | Code::Deadline)
}
