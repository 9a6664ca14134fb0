//! Probes `s3_bucket` at the start and at intervals. The bucket has the only copy of the uploaded
//! files and of the archive, and its failure would otherwise show only when somebody needs one of
//! them.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use folkmoot_backup::folder_copies::FOLDER;
use folkmoot_object_store::{ObjectError, Objects};
use folkmoot_ports::restored::is_paused;
use folkmoot_wire::{NodeId, text};
use futures_util::TryStreamExt;
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};

use crate::node::Node;

/// `PAUSE` is the delay after a successful probe, and `RETRY` the delay after a failed one.
const PAUSE: Duration = Duration::from_secs(30);
const RETRY: Duration = Duration::from_secs(5);
/// Only one in this many probes writes, because a versioned bucket keeps each object for a while.
const WRITE_EVERY: u32 = 10;
/// Timeout of one probe.
const WAIT: Duration = Duration::from_secs(20);
/// Maximum length of a failure's reason, in characters.
const REASON_MAX: usize = 400;

/// Whether the bucket of this node works.
#[derive(Default)]
pub struct BucketWatch {
    last: Mutex<Option<Result<(), String>>>,
}

impl BucketWatch {
    /// The result of the last probe; `None` if the node has no bucket or has only just started.
    #[must_use]
    pub fn last(&self) -> Option<Result<(), String>> {
        self.last.lock().clone()
    }

    /// Why the last probe failed.
    #[must_use]
    pub fn failure(&self) -> Option<String> {
        self.last()?.err()
    }

    /// Probes the bucket at intervals, until the future is dropped.
    pub(crate) async fn run(self: Arc<Self>, objects: Objects, node: Arc<Node>) {
        self.watch(&objects, || writer(&node)).await;
    }

    async fn watch(&self, objects: &Objects, writer: impl Fn() -> Option<NodeId>) {
        let mut successes = 0;
        loop {
            let node = writer().filter(|_| successes == 0);
            let result = try_out(objects, node).await;
            let pause = match result {
                Ok(()) => PAUSE,
                Err(_) => RETRY,
            };
            // After a failure, the next probe writes, because only a successful write proves that
            // the bucket has recovered.
            successes = match result {
                Ok(()) => (successes + 1) % WRITE_EVERY,
                Err(_) => 0,
            };
            self.note(result);
            sleep(pause).await;
        }
    }

    fn note(&self, result: Result<(), String>) {
        match (&result, self.failure()) {
            (Err(why), None) => tracing::warn!(
                %why,
                "`s3_bucket` fails, and so do uploads and downloads: check the bucket and its access key"
            ),
            (Ok(()), Some(_)) => tracing::info!("`s3_bucket` works again"),
            _ => {}
        }
        *self.last.lock() = Some(result);
    }
}

/// This node's id, if it may write to the bucket. A restored cluster and its original can share a
/// bucket, so this is `None` in a restored cluster that is not live yet, and in a replaced
/// original.
pub(crate) fn writer(node: &Node) -> Option<NodeId> {
    let is_guest = node.is_replaced() || is_paused(node.cluster.view.placement().state());
    (!is_guest).then_some(node.cluster.me())
}

/// Probes the bucket by listing objects. With a `writer`, also writes, reads and deletes the object
/// `runs/trial-NODE`.
///
/// # Errors
/// What this node cannot do, and why, such as "cannot write: …".
pub(crate) async fn try_out(objects: &Objects, writer: Option<NodeId>) -> Result<(), String> {
    match timeout(WAIT, requests(objects, writer)).await {
        Ok(result) => result,
        Err(_) => Err(format!("gets no answer within {} s", WAIT.as_secs())),
    }
}

async fn requests(objects: &Objects, writer: Option<NodeId>) -> Result<(), String> {
    let listed = objects.list(FOLDER).try_next().await;
    listed.map_err(|error| reason("list", &error))?;
    let Some(node) = writer else {
        return Ok(());
    };
    let name = format!("{FOLDER}/trial-{}", node.0);
    let written = objects.put(&name, "trial").await;
    written.map_err(|error| reason("write", &error))?;
    let read = objects.get(&name).await;
    let deleted = objects.delete(&name).await;
    match read {
        // A concurrent probe by this node may have deleted the object.
        Ok(_) | Err(ObjectError::NotFound) => deleted.map_err(|error| reason("delete", &error)),
        Err(error) => Err(reason("read", &error)),
    }
}

fn reason(what: &str, error: &ObjectError) -> String {
    let all = error.to_string();
    // Keep the response only up to its error code, because the rest can echo the request, including
    // a session token.
    let first = all.split_inclusive("</Code>").next().unwrap_or_default();
    format!("cannot {what}: {}", text::cut(first, REASON_MAX)).replace(char::is_control, " ")
}
