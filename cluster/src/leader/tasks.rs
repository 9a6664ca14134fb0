//! Does the stored tasks of a shard when they are due, while this node leads it. A task that fails
//! gets a later time, so it delays no other task.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_chat::{Due, dues};
use folkmoot_consensus::Sequencer;
use folkmoot_storage::Store;
use folkmoot_wire::proto::{Command, StoredDue, command};
use folkmoot_wire::{Code, Fault, retry};
use futures_util::future::join_all;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

use crate::environment::Stamps;
use crate::replica::local_replica::LocalReplica;
use crate::view::ClusterView;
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
/// The pause after a failure that [stops all tasks](Work::stops_all).
const STOPPED: Duration = Duration::from_secs(5);

/// A kind of tasks. Each kind has its own range of times, so none waits for another.
pub(crate) trait Work {
    /// The stored time of a task that was due in 1970.
    const FIRST_MS: u64;

    /// What a task is, for the log.
    fn describe(task: &StoredDue) -> &'static str;

    /// Whether the later tasks would fail in the same way. All then wait in their order.
    fn stops_all(_: &Fault) -> bool {
        false
    }

    /// Does a task, which may have been done before.
    fn work_on(&self, task: &StoredDue) -> impl Future<Output = Result<(), Fault>> + Send;
}

/// Does one kind of the tasks of one shard.
pub(crate) struct Tasks<W> {
    pub voter: LocalReplica,
    /// Changes when the shard may have new tasks.
    pub added: watch::Receiver<u64>,
    pub store: Arc<dyn Store>,
    pub router: Arc<Router>,
    pub view: Arc<ClusterView>,
    pub stamps: Arc<Stamps>,
    pub work: W,
}

impl<W: Work> Tasks<W> {
    /// Runs until the replica ends.
    pub async fn run(self, stop: CancellationToken) {
        let _ = stop.run_until_cancelled(self.follow_leadership()).await;
    }

    /// The current time, as the tasks have it.
    fn now_ms(&self) -> u64 {
        W::FIRST_MS + self.stamps.wall_ms()
    }

    async fn follow_leadership(mut self) {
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
        let mut none_before = W::FIRST_MS;
        // When the tasks must be read again.
        let mut due_ms = 0;
        let began = Instant::now();
        while self.voter.raft.status().is_leader && began.elapsed() < READ_ALL {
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
                () = sleep_until(self.view.next_beat(CHECK_CLOCK)) => {}
            }
        }
    }

    /// Does all tasks that are due. Returns the time of the next one.
    async fn rounds(&self, none_before: &mut u64) -> Result<u64, Fault> {
        while self.round(none_before).await? {}
        let until = self.now_ms() + READ_ALL.as_millis() as u64;
        let next = dues(&*self.store, self.voter.id, (*none_before, until), 1)
            .map_err(crate::read::local_reads::storage)?;
        Ok(next.first().map_or(until, |due| due.ms))
    }

    /// Does the tasks that are due. Returns whether the next round should follow at once.
    async fn round(&self, none_before: &mut u64) -> Result<bool, Fault> {
        let now = self.now_ms();
        let found = dues(&*self.store, self.voter.id, (*none_before, now), ROUND)
            .map_err(crate::read::local_reads::storage)?;
        if found.is_empty() {
            *none_before = now.saturating_sub(LATE_MS).max(W::FIRST_MS);
            return Ok(false);
        }
        let count = found.len();
        let done = join_all(found.into_iter().map(|due| self.finish(due))).await;
        let done: Vec<Command> = done.into_iter().flatten().collect();
        let is_stopped = done.len() < count;
        if !done.is_empty() {
            let placement = self.view.placement();
            let shard = placement.shard(self.voter.id).ok_or(Code::Unavailable)?;
            self.router.propose(shard, done).await?;
        }
        if is_stopped {
            sleep(STOPPED).await;
        }
        Ok(!is_stopped)
    }

    /// Does a task. Returns the command that removes or postpones it; none if it keeps its place.
    async fn finish(&self, due: Due) -> Option<Command> {
        let again_ms = match self.work.work_on(&due.task).await {
            Ok(()) => 0,
            Err(fault) if W::stops_all(&fault) => return None,
            Err(fault) => {
                let backoff_ms = AGAIN_MS.0 << due.task.attempts.min(20);
                let pause = retry::pause(
                    Duration::from_millis(backoff_ms.min(AGAIN_MS.1)),
                    Duration::from_millis(fault.retry_after_ms),
                    self.router.random.number(),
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
        Some(Command {
            group: Bytes::new(),
            op: Some(command::Op::DueDone(due.done(again_ms))),
        })
    }
}
