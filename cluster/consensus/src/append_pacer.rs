//! Delays appends that no commit waits for, so that fewer messages carry them.
//!
//! The engine sends each entry to each follower at once, and then each commit, in a message of its
//! own if there are no entries to send. Two kinds of these messages can wait:
//!
//! - A commit, if entries follow soon: they report it too.
//! - Small entries for the *spare follower*, without which the others commit quickly. It gets an
//!   entry together with its commit, and on a busy shard with the following entries, in one round
//!   trip and one sync.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::NodeId;
use futures_util::stream::{self, BoxStream};
use futures_util::{Stream, StreamExt};
use openraft::raft::AppendEntriesRequest;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout_at};

use crate::codec::entry_len;
use crate::types::{LogId, Types};

type Request = AppendEntriesRequest<Types>;

/// If two batches of entries are closer together than this, more are expected. A request then
/// waits this long for them, and the follower shows the entries that much later.
const MAX_DELAY: Duration = Duration::from_millis(10);
/// After a commit has needed the spare follower, no follower is spare for this long.
const SPARE_PAUSE: Duration = Duration::from_millis(100);
/// Size in bytes from which entries are sent at once instead of being held back.
const SEND_AT_ONCE_BYTES: usize = 16 * 1024;

/// Chooses the spare follower of a shard, which commits do not need: a follower that acknowledges
/// an entry after another follower has already acknowledged it quickly. A wrong choice delays one
/// commit by `commit_wait`.
#[derive(Clone)]
pub(crate) struct SpareFollower {
    /// If an entry is not committed within this time, it is sent to the spare follower after all.
    commit_wait: Duration,
    choice: Arc<Mutex<Choice>>,
}

#[derive(Default)]
struct Choice {
    spare: Option<NodeId>,
    /// The last entry that a follower has acknowledged within `commit_wait`, and this follower.
    quick: Option<(LogId, NodeId)>,
    paused_until: Option<Instant>,
}

impl SpareFollower {
    pub(crate) fn new(commit_wait: Duration) -> Self {
        Self {
            commit_wait,
            choice: Arc::default(),
        }
    }

    /// Notes that a follower has acknowledged new entries up to `last`, which it was sent at `sent`.
    pub(crate) fn acknowledged(&self, follower: NodeId, last: LogId, sent: Instant) {
        let now = Instant::now();
        let mut choice = self.choice.lock();
        match choice.quick {
            Some((entry, first)) if entry >= last && first != follower => {
                let may_choose = choice.paused_until.is_none_or(|until| until <= now);
                choice.spare = choice.spare.or(may_choose.then_some(follower));
            }
            _ if now <= sent + self.commit_wait => choice.quick = Some((last, follower)),
            _ => {}
        }
    }

    fn is(&self, follower: NodeId) -> bool {
        self.choice.lock().spare == Some(follower)
    }

    /// Clears the choice, so that no follower is spare for `SPARE_PAUSE`.
    pub(crate) fn dismiss(&self) {
        let mut choice = self.choice.lock();
        choice.spare = None;
        choice.paused_until = Some(Instant::now() + SPARE_PAUSE);
    }
}

struct Pacer<S> {
    requests: S,
    follower: NodeId,
    spare: SpareFollower,
    /// When the engine last produced a request with entries.
    last_entries: Option<Instant>,
    /// Whether the last two batches were closer together than `MAX_DELAY`.
    busy: bool,
}

/// Merges a stream of append requests into fewer requests with the same entries and commits. The
/// engine accepts the response to a request as the response to all earlier ones.
pub(crate) fn pace<S>(
    requests: S,
    follower: NodeId,
    spare: SpareFollower,
) -> BoxStream<'static, Request>
where
    S: Stream<Item = Request> + Send + Unpin + 'static,
{
    let pacer = Pacer {
        requests: requests.fuse(),
        follower,
        spare,
        last_entries: None,
        busy: false,
    };
    stream::unfold(pacer, |mut pacer| async move {
        let request = pacer.next().await?;
        Some((request, pacer))
    })
    .boxed()
}

impl<S: Stream<Item = Request> + Unpin> Pacer<S> {
    /// Returns the next request to send, after any delay. `None`: the stream has ended.
    async fn next(&mut self) -> Option<Request> {
        let mut request = self.receive().await?;
        let until = Instant::now() + MAX_DELAY;
        while self.busy && request.entries.is_empty() {
            match timeout_at(until, self.receive()).await {
                // None: this node lost the leadership, or the engine restarts the stream.
                Ok(next) => request = next?,
                Err(_) => break,
            }
        }
        if !request.entries.is_empty() && self.spare.is(self.follower) {
            self.hold(&mut request, until).await;
        }
        Some(request)
    }

    /// Takes the engine's next request, and updates `busy`.
    async fn receive(&mut self) -> Option<Request> {
        let request = self.requests.next().await?;
        if !request.entries.is_empty() {
            let now = Instant::now();
            let before = self.last_entries.replace(now);
            self.busy = before.is_some_and(|before| now < before + MAX_DELAY);
        }
        Some(request)
    }

    /// Merges the following requests into `held`, for as long as `held` can be delayed. This works
    /// because each request of a stream continues the previous one.
    async fn hold(&mut self, held: &mut Request, until: Instant) {
        let mut bytes: usize = held.entries.iter().map(entry_len).sum();
        // The entry whose commit must come next, and the deadline for that commit.
        let mut awaited = None;
        while bytes < SEND_AT_ONCE_BYTES {
            awaited = awaited.filter(|(entry, _)| held.leader_commit < *entry);
            if awaited.is_none() && held.leader_commit < held.last_log_id() {
                awaited = Some((held.last_log_id(), Instant::now() + self.spare.commit_wait));
            }
            let deadline = match awaited {
                Some((_, commit_due)) => commit_due.min(until),
                None if self.busy => until,
                None => return,
            };
            match timeout_at(deadline, self.receive()).await {
                Ok(Some(next)) => {
                    bytes += next.entries.iter().map(entry_len).sum::<usize>();
                    held.entries.extend(next.entries);
                    held.leader_commit = next.leader_commit;
                }
                Err(_) if deadline < until => return self.spare.dismiss(),
                Ok(None) | Err(_) => return,
            }
        }
    }
}
