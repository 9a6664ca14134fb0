//! The uploaded files that only one node has, and that would leave the cluster with it.

use std::sync::Arc;

use folkmoot_node_core::boot::Running;
use folkmoot_node_core::questions;
use folkmoot_ports::media::RECORD;
use folkmoot_wire::{Code, Fault, NodeId};
use futures_util::stream::StreamExt;

use crate::words::counted;

const TOPIC: &str = "own_files";
/// The first words of a [`removal_warning`].
pub(super) const GIVES_UP: &str = "The removal gives up";
/// Counting ends here, so that the answer comes in time.
const COUNTED_MAX: usize = 1_000;

/// Tells other nodes from now on how many files only this one has.
pub(super) fn serve(running: &Arc<Running>) {
    let weak = Arc::downgrade(running);
    questions::serve(&running.node.cluster, TOPIC, move |(): ()| {
        let running = weak.upgrade();
        async move {
            let running = running.ok_or(Code::Unavailable)?;
            count(&running).await
        }
    });
}

async fn count(running: &Running) -> Result<usize, Fault> {
    let media = running.node.media.as_ref();
    let objects = media.map(|(media, _)| media.objects());
    let Some(objects) = objects.filter(|objects| !objects.is_shared()) else {
        return Ok(0);
    };
    let (mut all, mut files) = (objects.list(""), 0);
    while files < COUNTED_MAX
        && let Some(listed) = all.next().await
    {
        let listed = listed.map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
        files += usize::from(listed.name.ends_with(RECORD));
    }
    Ok(files)
}

/// Asks a node how many files only it has.
pub(super) async fn ask(running: &Running, node: NodeId) -> Result<usize, Fault> {
    questions::ask(&running.node.cluster, node, TOPIC, &(), questions::WAIT).await
}

/// Names the files that would leave with a node, by its answer. `None`: no file would.
pub(super) fn loss(
    running: &Running,
    node: NodeId,
    answer: &Result<usize, Fault>,
) -> Option<String> {
    let files = match answer {
        Ok(0) => return None,
        Ok(COUNTED_MAX..) => format!("{COUNTED_MAX} or more uploaded files"),
        Ok(count) => counted(*count, "uploaded file"),
        Err(_) if has_bucket(running, node) => return None,
        Err(_) => "any uploaded files (it does not say how many)".to_owned(),
    };
    Some(format!(
        "{files} in the folder of node {node}: without `s3_bucket`, only a backup has a copy"
    ))
}

/// A silent node is taken to keep its files as this one does. One without votes needs a bucket.
fn has_bucket(running: &Running, node: NodeId) -> bool {
    let placement = running.node.cluster.view.placement();
    let media = running.node.media.as_ref();
    placement.node(node).is_some_and(|record| record.no_votes)
        || media.is_none_or(|(media, _)| media.objects().is_shared())
}

/// The warning that the removal of a node gives up files. `None`: it gives up none.
pub(super) async fn removal_warning(running: &Running, node: NodeId) -> Option<String> {
    let loss = loss(running, node, &ask(running, node).await)?;
    Some(format!("{GIVES_UP} {loss}."))
}

/// Refuses a removal that would give up files.
pub(super) async fn check_none(running: &Running, node: NodeId) -> Result<(), Fault> {
    let Some(warning) = removal_warning(running, node).await else {
        return Ok(());
    };
    let detail = format!("{warning} Move them into a bucket first, or add --accept-loss");
    Err(Fault::new(Code::Invalid, detail))
}
