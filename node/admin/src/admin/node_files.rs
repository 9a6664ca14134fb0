//! Asks the nodes about their uploaded files: which would not survive the loss of a node or region,
//! and which would be lost if a node were removed.

use std::sync::Arc;

use folkmoot_cluster::questions;
use folkmoot_media::{FilesAtRisk, Media};
use folkmoot_node_core::boot::Running;
use folkmoot_wire::{Code, Fault, NodeId};

use crate::report;
use crate::words::counted;

const OWN_FILES: &str = "own_files";
const AT_RISK: &str = "files_at_risk";
/// The first words of a [`removal_warning`].
pub(super) const GIVES_UP: &str = "The removal gives up";

fn media(running: &Running) -> Option<&Media> {
    running.node.media.as_ref().map(|(media, _)| &**media)
}

/// Registers the handlers that answer other nodes' requests about this node's files.
pub(super) fn serve(running: &Arc<Running>) {
    report::serve(running, OWN_FILES, |running, (): ()| {
        let count = media(running).map_or(Some(0), Media::files_to_hand_over);
        count.ok_or_else(|| Fault::from(Code::Unavailable))
    });
    report::serve(running, AT_RISK, |running, (): ()| {
        Ok(at_risk_here(running))
    });
}

/// Counts this node's files that the loss of a node or region would destroy.
pub(super) fn at_risk_here(running: &Running) -> FilesAtRisk {
    media(running).map(Media::files_at_risk).unwrap_or_default()
}

/// Sums [`at_risk_here`] over all nodes that answer.
pub(super) async fn at_risk(running: &Running) -> FilesAtRisk {
    let answers = questions::ask_all::<FilesAtRisk>(&running.node.cluster, AT_RISK, &()).await;
    let mut all = FilesAtRisk::default();
    for files in answers.into_values().flatten() {
        for (region, count) in files.on_one_node {
            *all.on_one_node.entry(region).or_default() += count;
        }
        for (region, count) in files.in_one_region {
            *all.in_one_region.entry(region).or_default() += count;
        }
    }
    all
}

/// Asks a node how many of its files it has yet to hand over to other nodes.
pub(super) async fn ask(running: &Running, node: NodeId) -> Result<usize, Fault> {
    questions::ask(&running.node.cluster, node, OWN_FILES, &(), questions::WAIT).await
}

/// Whether a drained node hands its files over to other nodes. Nodes of the previous release do
/// not.
pub(super) fn is_handover_supported(running: &Running) -> bool {
    media(running).is_none_or(Media::is_upgrade_complete)
}

/// Describes the files that removing `node` now would lose, given its `answer` to [`ask`]. Returns
/// `None` if no file would be lost.
fn describe_loss(running: &Running, node: NodeId, answer: &Result<usize, Fault>) -> Option<String> {
    let placement = running.placement();
    // A non-voting node must use a bucket from the start, so it has no files of its own.
    let has_no_files = placement.node(node).is_some_and(|record| record.no_votes)
        || media(running).is_none_or(|media| media.moved_nodes().contains(&node));
    match answer {
        Ok(0) => None,
        Ok(count) => Some(format!(
            "{} that node {node} has not handed over to other nodes",
            counted(*count, "uploaded file")
        )),
        Err(_) if has_no_files => None,
        // Only the node itself knows of the files that it has had no chance to copy.
        Err(_) => Some(format!(
            "any uploaded files that only node {node} has (it does not answer, so the cluster cannot know whether there are any)"
        )),
    }
}

/// Like [`describe_loss`], but only if a drain would not prevent the loss. For example, a node that
/// is down hands nothing over.
pub(super) fn loss_after_drain(
    running: &Running,
    node: NodeId,
    answer: &Result<usize, Fault>,
) -> Option<String> {
    let is_down = answer.is_err() && !running.node.cluster.reaches(node);
    describe_loss(running, node, answer).filter(|_| is_down || !is_handover_supported(running))
}

/// Returns a warning if removing `node` now would lose files.
pub(super) async fn removal_warning(running: &Running, node: NodeId) -> Option<String> {
    let loss = describe_loss(running, node, &ask(running, node).await)?;
    Some(format!("{GIVES_UP} {loss}."))
}

/// Returns a warning if removing `node` would lose files even after a drain.
pub(super) async fn drain_warning(running: &Running, node: NodeId) -> Option<String> {
    let loss = loss_after_drain(running, node, &ask(running, node).await)?;
    Some(format!("{GIVES_UP} {loss}."))
}

/// Refuses a drain if removing the node afterwards would still lose files.
pub(super) async fn check_drain_loses_none(running: &Running, node: NodeId) -> Result<(), Fault> {
    let advice = match running.node.cluster.reaches(node) {
        true => "Finish the upgrade of all nodes first",
        false => "Start the node so that it can hand them over",
    };
    refuse_if_warned(drain_warning(running, node).await, advice)
}

/// Refuses a removal that would lose files.
pub(super) async fn check_handed_over(running: &Running, node: NodeId) -> Result<(), Fault> {
    let advice = "Check that all nodes are up and have free disk space, and repeat the command";
    refuse_if_warned(removal_warning(running, node).await, advice)
}

fn refuse_if_warned(warning: Option<String>, advice: &str) -> Result<(), Fault> {
    let detail = warning.map(|warning| format!("{warning} {advice}, or add --accept-loss"));
    detail.map_or(Ok(()), |detail| Err(Fault::new(Code::Invalid, detail)))
}
