//! Runs the stored tasks of a shard when they are due, while this node leads it. A task that fails
//! is rescheduled, so it delays no other task.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::{Due, dues};
use folkmoot_consensus::Sequencer;
use folkmoot_wire::proto::{Command, StoredDue, command};
use folkmoot_wire::{Code, Fault, retry};
use futures_util::future::join_all;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};

use crate::read::local_reads::storage;
use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;

/// Maximum number of tasks in one round. They run concurrently.
const ROUND: usize = 64;
/// Delay between a notification of new tasks and reading them, so that a busy shard reads them less
/// often.
const GATHER: Duration = Duration::from_millis(20);
/// Interval at which the wall clock is read again, because it can jump.
const CHECK_CLOCK: Duration = Duration::from_secs(1);
/// The first and the maximum delay before a failed task is retried.
const RETRY_MS: (u64, u64) = (500, 30_000);
/// How far back a normal read looks for due tasks. A new task is rarely due longer ago than this.
const LATE_MS: u64 = 60_000;
/// Interval at which all tasks are read, including those that were due more than [`LATE_MS`] ago.
const READ_ALL_EVERY: Duration = Duration::from_mins(1);
/// The pause after a failure that [stops all tasks](Work::stops_all).
const STOPPED_PAUSE: Duration = Duration::from_secs(5);

/// A kind of task. Each kind is stored in its own range of due times, so that no kind waits for
/// another.
pub(crate) trait Work {
    /// The offset that is added to the due times of this kind of task when they are stored.
    const FIRST_MS: u64;

    /// Describes a task for log messages.
    fn describe(task: &StoredDue) -> &'static str;

    /// Whether the later tasks would fail with the same fault. If so, all tasks wait and keep their
    /// order.
    fn stops_all(_: &Fault) -> bool {
        false
    }

    /// Runs a task. The same task may already have run before.
    fn work_on(&self, task: &StoredDue) -> impl Future<Output = Result<(), Fault>> + Send;
}

/// Runs the tasks of one kind in one shard.
pub(crate) struct Tasks<W> {
    pub voter: LocalReplica,
    /// Changes when the shard may have new tasks.
    pub added: watch::Receiver<u64>,
    pub(crate) shared: Arc<Shared>,
    pub work: W,
}

impl<W: Work> Tasks<W> {
    /// The current time on the scale of the stored tasks, which includes [`Work::FIRST_MS`].
    fn now_ms(&self) -> u64 {
        W::FIRST_MS + self.shared.stamps.wall_ms()
    }

    /// Runs until the replica ends.
    pub async fn run(mut self) {
        loop {
            self.voter.raft.wait_until_leading().await;
            self.lead().await;
        }
    }

    /// Runs tasks as they become due while this node leads. Returns after [`READ_ALL_EVERY`] at the
    /// latest, so that the next call reads all tasks again: a task can be committed long after it
    /// was due.
    async fn lead(&mut self) {
        // No task is due before this time. Without this bound, each round would read the tombstones
        // of all earlier tasks.
        let mut none_before = W::FIRST_MS;
        // When the tasks must be read again.
        let mut due_ms = 0;
        let began = Instant::now();
        while self.voter.raft.status().is_leader && began.elapsed() < READ_ALL_EVERY {
            if due_ms <= self.now_ms() {
                due_ms = self.rounds(&mut none_before).await.unwrap_or_else(|fault| {
                    tracing::debug!(shard = self.voter.id.0, %fault, "cannot do the tasks of a shard now: trying again");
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
                () = sleep_until(self.shared.view.next_beat(CHECK_CLOCK)) => {}
            }
        }
    }

    /// Does all tasks that are due. Returns when to read the tasks again: the due time of the next
    /// one, but at most [`READ_ALL_EVERY`] from now.
    async fn rounds(&self, none_before: &mut u64) -> Result<u64, Fault> {
        while self.round(none_before).await? {}
        let until = self.now_ms() + READ_ALL_EVERY.as_millis() as u64;
        let next =
            dues(&*self.shared.store, self.voter.id, (*none_before, until), 1).map_err(storage)?;
        Ok(next.first().map_or(until, |due| due.ms))
    }

    /// Does up to [`ROUND`] tasks that are due, and returns whether the next round should follow at
    /// once. If there are none, advances `none_before`, the time at which reads of tasks begin.
    async fn round(&self, none_before: &mut u64) -> Result<bool, Fault> {
        let now = self.now_ms();
        let due_times = (*none_before, now);
        let found = dues(&*self.shared.store, self.voter.id, due_times, ROUND).map_err(storage)?;
        if found.is_empty() {
            *none_before = now.saturating_sub(LATE_MS).max(W::FIRST_MS);
            return Ok(false);
        }
        let count = found.len();
        let done = join_all(found.into_iter().map(|due| self.finish(due))).await;
        let done: Vec<Command> = done.into_iter().flatten().collect();
        let is_stopped = done.len() < count;
        if !done.is_empty() {
            let placement = self.shared.view.placement();
            let shard = placement.shard(self.voter.id).ok_or(Code::Unavailable)?;
            self.shared.router.propose(shard, done).await?;
        }
        if is_stopped {
            sleep(STOPPED_PAUSE).await;
        }
        Ok(!is_stopped)
    }

    /// Runs a task. Returns the command that removes or postpones it, or `None` if it must stay as
    /// it is.
    async fn finish(&self, due: Due) -> Option<Command> {
        let again_ms = match self.work.work_on(&due.task).await {
            Ok(()) => 0,
            Err(fault) if W::stops_all(&fault) => return None,
            Err(fault) => {
                let backoff_ms = RETRY_MS.0 << due.task.attempts.min(20);
                let pause = retry::pause(
                    Duration::from_millis(backoff_ms.min(RETRY_MS.1)),
                    Duration::from_millis(fault.retry_after_ms),
                    self.shared.random.number(),
                );
                let what = W::describe(&due.task);
                tracing::warn!(
                    code = fault.code.name(),
                    why = fault.detail,
                    attempts = due.task.attempts,
                    "{what} failed: trying again"
                );
                self.now_ms() + pause.as_millis() as u64
            }
        };
        Some(Command::for_shard(command::Op::DueDone(due.done(again_ms))))
    }
}
