//! Tells followers of a commit together with the next entries, if these follow soon.
//!
//! The engine sends each commit at once, in a message of its own if there are no entries
//! to send. A busy shard would send twice as many messages, and new entries would wait
//! until the extra ones are answered.

#[cfg(test)]
mod tests;

use std::time::Duration;

use futures_util::stream::{self, BoxStream};
use futures_util::{Stream, StreamExt};
use openraft::raft::AppendEntriesRequest;
use tokio::time::{Instant, timeout_at};

use crate::types::Types;

type Request = AppendEntriesRequest<Types>;

/// If two batches of entries are closer together than this, more are expected. A commit
/// then waits this long for the next batch, and followers show the entries that much
/// later.
const MAX_DELAY: Duration = Duration::from_millis(10);

struct Piggyback<S> {
    requests: S,
    /// When entries were last sent.
    sent: Option<Instant>,
    /// Whether the last two batches were closer together than `MAX_DELAY`.
    busy: bool,
}

/// The same requests, without the commits that the next request reports too. The engine
/// accepts the answer to that request for all earlier ones.
pub(crate) fn piggyback_commits<S>(requests: S) -> BoxStream<'static, Request>
where
    S: Stream<Item = Request> + Send + Unpin + 'static,
{
    let piggyback = Piggyback {
        requests,
        sent: None,
        busy: false,
    };
    stream::unfold(piggyback, |mut piggyback| async move {
        let request = piggyback.next().await?;
        Some((request, piggyback))
    })
    .boxed()
}

impl<S: Stream<Item = Request> + Unpin> Piggyback<S> {
    async fn next(&mut self) -> Option<Request> {
        let mut request = self.requests.next().await?;
        let until = Instant::now() + MAX_DELAY;
        while self.busy && request.entries.is_empty() {
            match timeout_at(until, self.requests.next()).await {
                // None: this node lost the leadership, or the engine restarts the stream.
                Ok(next) => request = next?,
                Err(_) => break,
            }
        }
        if !request.entries.is_empty() {
            let now = Instant::now();
            let before = self.sent.replace(now);
            self.busy = before.is_some_and(|before| now < before + MAX_DELAY);
        }
        Some(request)
    }
}
