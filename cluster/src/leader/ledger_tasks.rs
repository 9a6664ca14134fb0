//! Does the tasks of the ledger, and posts scheduled messages, while this node leads the shard that
//! has them. A task that fails gets a later time, so it delays no other task.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_chat::{Due, dues, task_id};
use folkmoot_consensus::Sequencer;
use folkmoot_ports::ledger::Ledger;
use folkmoot_storage::Store;
use folkmoot_wire::proto::{
    Command, DueDone, PacketState, Payment, PaymentStep, SettlePacket, StoredDue, command,
};
use folkmoot_wire::{Code, Fault, GroupId, retry};
use futures_util::future::join_all;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

use super::scheduled_messages;
use crate::environment::Stamps;
use crate::read::read_router::ReadRouter;
use crate::replica::local_replica::LocalReplica;
use crate::view::ClusterView;
use crate::write::outcome::judged;
use crate::write::router::Router;

/// Tasks in one round, which run at the same time.
const ROUND: usize = 64;
/// The pause after a sign of new tasks, so that a busy shard reads them less often.
const GATHER: Duration = Duration::from_millis(20);
/// Time between two looks at the clock, which can jump.
const CHECK_CLOCK: Duration = Duration::from_secs(1);
/// First and longest time until a failed task is repeated.
const AGAIN_MS: (u64, u64) = (500, 30_000);
/// New tasks are rarely due earlier than this before the current time.
const LATE_MS: u64 = 60_000;
/// The tasks from before that time are read this often.
const READ_ALL: Duration = Duration::from_mins(1);

/// Does the tasks of one shard.
pub struct LedgerTasks {
    pub voter: LocalReplica,
    /// Changes when the shard may have new tasks.
    pub added: watch::Receiver<u64>,
    pub store: Arc<dyn Store>,
    pub router: Arc<Router>,
    pub read_router: Arc<ReadRouter>,
    pub view: Arc<ClusterView>,
    pub stamps: Arc<Stamps>,
    pub ledger: Arc<dyn Ledger>,
}

impl LedgerTasks {
    /// Runs until the replica ends.
    pub async fn run(self, stop: CancellationToken) {
        let _ = stop.run_until_cancelled(self.work()).await;
    }

    async fn work(mut self) {
        loop {
            self.voter.raft.wait_until_leading().await;
            self.lead().await;
        }
    }

    /// Does tasks as they become due, for as long as this node leads and at most for [`READ_ALL`]:
    /// a command can be committed long after its time.
    async fn lead(&mut self) {
        // There are no tasks from before this time. Without it, each round would read the
        // tombstones of all earlier tasks.
        let mut none_before = 0;
        // When the tasks must be read again.
        let mut due_ms = 0;
        let began = Instant::now();
        while self.voter.raft.status().is_leader && began.elapsed() < READ_ALL {
            if due_ms <= self.stamps.wall_ms() {
                due_ms = self.rounds(&mut none_before).await.unwrap_or_else(|fault| {
                    tracing::debug!(shard = self.voter.id.0, %fault, "cannot do the tasks of the ledger now: trying again");
                    0
                });
            }
            tokio::select! {
                biased;
                Ok(()) = self.added.changed() => {
                    sleep(GATHER).await;
                    self.added.mark_unchanged();
                    due_ms = 0;
                }
                () = sleep_until(self.view.next_beat(CHECK_CLOCK)) => {}
            }
        }
    }

    /// Does all tasks that are due. Returns the time of the next one.
    async fn rounds(&self, none_before: &mut u64) -> Result<u64, Fault> {
        while self.round(none_before).await? {}
        let until = self.stamps.wall_ms() + READ_ALL.as_millis() as u64;
        let next = dues(&*self.store, self.voter.id, (*none_before, until), 1)
            .map_err(crate::read::local_reads::storage)?;
        Ok(next.first().map_or(until, |due| due.ms))
    }

    /// Does the tasks that are due. Returns whether there were any.
    async fn round(&self, none_before: &mut u64) -> Result<bool, Fault> {
        let now = self.stamps.wall_ms();
        let found = dues(&*self.store, self.voter.id, (*none_before, now), ROUND)
            .map_err(crate::read::local_reads::storage)?;
        if found.is_empty() {
            *none_before = now.saturating_sub(LATE_MS);
            return Ok(false);
        }
        let done = join_all(found.into_iter().map(|due| self.finish(due))).await;
        let placement = self.view.placement();
        let shard = placement.shard(self.voter.id).ok_or(Code::Unavailable)?;
        self.router.propose(shard, done).await.map(|_| true)
    }

    /// Does a task. Returns the command that removes or postpones it.
    async fn finish(&self, due: Due) -> Command {
        let again_ms = match self.work_on(&due.task).await {
            Ok(()) => 0,
            Err(fault) => {
                let backoff_ms = AGAIN_MS.0 << due.task.attempts.min(20);
                let pause = retry::pause(
                    Duration::from_millis(backoff_ms.min(AGAIN_MS.1)),
                    Duration::from_millis(fault.retry_after_ms),
                    self.router.random.number(),
                );
                let what = match due.task.scheduled {
                    Some(_) => "a scheduled message",
                    None => "a payment for a red packet",
                };
                tracing::warn!(
                    code = fault.code.name(),
                    why = fault.detail,
                    attempts = due.task.attempts,
                    "{what} failed: trying again"
                );
                self.stamps.wall_ms() + pause.as_millis() as u64
            }
        };
        let done = DueDone {
            due_ms: due.ms,
            id: task_id(&due.task).into(),
            again_ms,
        };
        Command {
            group: Bytes::new(),
            op: Some(command::Op::DueDone(done)),
        }
    }

    async fn work_on(&self, task: &StoredDue) -> Result<(), Fault> {
        if let Some(send) = &task.scheduled {
            let (router, read_router) = (&self.router, &self.read_router);
            let now_ms = self.stamps.wall_ms();
            return scheduled_messages::send(router, read_router, &task.group, send, now_ms).await;
        }
        let Some(payment) = &task.payment else {
            return Ok(());
        };
        if task.ends {
            return self.settle(task, payment, PacketState::Ended).await;
        }
        let paid = self.ledger.pay(payment).await;
        if payment.step() != PaymentStep::Confirm {
            return paid;
        }
        match paid {
            Ok(()) => self.settle(task, payment, PacketState::Open).await,
            Err(fault) if fault.code == Code::TooLarge => {
                self.settle(task, payment, PacketState::Unpaid).await
            }
            Err(fault) => Err(fault),
        }
    }

    /// Changes the state of the packet at the current home of its group.
    async fn settle(
        &self,
        task: &StoredDue,
        payment: &Payment,
        state: PacketState,
    ) -> Result<(), Fault> {
        let group = GroupId::from_slice(&task.group)
            .map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
        let settle = SettlePacket {
            seq: task.seq,
            state: state as i32,
            payment: Some(payment.clone()),
        };
        let command = Command {
            group: group.to_bytes(),
            op: Some(command::Op::SettlePacket(settle)),
        };
        let (_, outcomes) = self.router.propose_of(&group, &[command]).await?;
        outcomes.into_iter().try_for_each(|o| judged(o).map(drop))
    }
}
