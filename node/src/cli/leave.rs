//! `node drain` and `node decommission`.

use std::time::Duration;

use anyhow::bail;
use clap::Subcommand;
use serde_json::Value;

use super::output::{json_or_text, note, out};
use super::{dry_run, offline, views};
use folkmoot_ops::api::nodes::{DrainRequest, ListedNode, NodeDrain, NodeList, RemovedNode};
use folkmoot_ops::api::plans::PlannedChange;
use folkmoot_ops::{AdminClient, Reply};

/// Interval between two requests for the number of shards that are left.
const POLL: Duration = Duration::from_millis(500);
/// Maximum number of consecutive polls for which a shard may lack its majority, such as while a
/// node restarts.
const STOPPED_POLLS: u32 = 40;
/// After this many polls without progress, the command prints a hint about what it may be waiting
/// for.
const SLOW_POLLS: u32 = 30;
/// After this many polls in which no file has left the node, the command stops waiting for them.
const STALLED_POLLS: u32 = 240;

const NODE_HELP: &str = "Number or name of the node";

/// The nodes of the cluster
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all nodes
    Ls,
    /// Move all shards away from a node, which stays in the cluster
    #[command(
        long_about = "Move all shards away from a node, which stays in the cluster. The command waits until the node has no shards. If you interrupt the command, the cluster continues; run the command again to keep waiting."
    )]
    #[group(skip)]
    Drain {
        #[arg(value_name = None, help = NODE_HELP)]
        node: String,
        /// Give the node its share of the shards again
        #[arg(long)]
        undo: bool,
        #[arg(long, help = dry_run::HELP, conflicts_with = "undo")]
        dry_run: bool,
    },
    /// Move all shards away from a node, and remove the node from the cluster permanently
    #[group(skip)]
    Decommission {
        #[arg(value_name = None, help = NODE_HELP)]
        node: String,
        /// Accept the loss of uploaded files that the node cannot transfer to other nodes
        #[arg(long)]
        accept_loss: bool,
        #[arg(long, help = dry_run::HELP)]
        dry_run: bool,
    },
    #[command(flatten)]
    Offline(offline::Action),
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => views::nodes(api).await,
        Action::Offline(action) => offline::run(api.json, action),
        Action::Drain {
            node,
            undo,
            dry_run,
        } => {
            if dry_run {
                return preview(api, node, false).await;
            }
            let request = DrainRequest {
                undo,
                keep_files: false,
            };
            let mut reply = drain(api, &node, &request).await?;
            if !undo {
                wait(api, reply.body.node).await?;
                reply.json["replicas"] = 0.into();
            }
            let line = match undo {
                true => format!("node {} receives shards again", reply.body.node),
                false => format!("node {} is drained", reply.body.node),
            };
            json_or_text(api.json, &reply.json, &line)
        }
        Action::Decommission {
            node,
            accept_loss,
            dry_run,
        } => {
            if dry_run {
                preview(api, node, !accept_loss).await?;
                if !api.json {
                    out!("This command then removes it for ever.")?;
                }
                return Ok(());
            }
            let request = DrainRequest {
                undo: false,
                keep_files: !accept_loss,
            };
            let drained = drain(api, &node, &request).await?.body;
            for warning in drained.removal_warning.iter().chain(&drained.ca_warning) {
                note!("{warning}");
            }
            let json = remove(api, drained.node, accept_loss).await?;
            let line = format!("node {} is removed from the cluster", drained.node);
            json_or_text(api.json, &json, &line)
        }
    }
}

async fn preview(api: &AdminClient, node: String, keep_files: bool) -> anyhow::Result<()> {
    dry_run::show(api, &PlannedChange::Drain { node, keep_files }).await
}

async fn drain(
    api: &AdminClient,
    node: &str,
    request: &DrainRequest,
) -> anyhow::Result<Reply<NodeDrain>> {
    api.submit(&format!("/v1/nodes/{node}/drain"), request)
        .await
}

/// Removes the draining node with this number, once it has no replica. Returns what `--json` prints.
pub(super) async fn remove(
    api: &AdminClient,
    node: u32,
    accepts_loss: bool,
) -> anyhow::Result<Value> {
    wait(api, node).await?;
    let path = format!("/v1/nodes/{node}/remove?accept_loss={accepts_loss}");
    let reply = api.submit::<RemovedNode>(&path, &()).await;
    // The same command in another terminal may have been faster.
    if reply.is_err() && matches!(find_node(api, node).await, Ok(None)) {
        return Ok(serde_json::to_value(RemovedNode { node, left: true })?);
    }
    Ok(reply?.json)
}

/// The node with this number, unless it has left.
async fn find_node(api: &AdminClient, number: u32) -> anyhow::Result<Option<ListedNode>> {
    let nodes = api.read::<NodeList>("/v1/nodes", &[]).await?.body.nodes;
    Ok(nodes.into_iter().find(|node| node.named.node == number))
}

/// Waits until the node has no replica, and prints how many are left.
async fn wait(api: &AdminClient, number: u32) -> anyhow::Result<()> {
    let (mut last, mut same_polls, mut stopped_polls) = (None, 0, 0);
    loop {
        let found = find_node(api, number).await?;
        let found = found.as_ref();
        // A node that is no longer listed has no replicas either.
        let left = found.map_or(0, |node| node.replicas);
        if left == 0 {
            return wait_for_files(api, number).await;
        }
        let stopped = found.and_then(|node| node.replicas_without_majority);
        let stopped = stopped.unwrap_or(0);
        stopped_polls = if stopped > 0 { stopped_polls + 1 } else { 0 };
        if stopped_polls > STOPPED_POLLS {
            bail!(
                "{stopped} of the shards cannot leave node {number}, because too few of their voters answer. \
                 Start the nodes that `folkmoot status` names, and repeat this command. If they are lost, \
                 restore the cluster, or give up their whole region with `folkmoot region remove`"
            );
        }
        same_polls += 1;
        if last.replace(left) != Some(left) {
            note!("node {number}: {left} shards left");
            same_polls = 0;
        } else if same_polls == SLOW_POLLS {
            note!(
                "A shard leaves once its new voter has copied it. If `folkmoot node ls` shows a dead \
                 node, the copy may wait for that one."
            );
        }
        tokio::time::sleep(POLL).await;
    }
}

/// Waits while the node hands over its uploaded files, and stops waiting if that stalls. The
/// removal then refuses to lose the remaining files.
async fn wait_for_files(api: &AdminClient, number: u32) -> anyhow::Result<()> {
    let (mut fewest, mut same_polls) = (usize::MAX, 0);
    while let Some(left @ 1..) = find_node(api, number)
        .await?
        .and_then(|node| node.files_to_hand_over)
    {
        same_polls += 1;
        if left < fewest {
            note!("node {number}: {left} uploaded files left");
            (fewest, same_polls) = (left, 0);
        } else if same_polls > STALLED_POLLS {
            note!(
                "The other nodes do not take these files. One may be down, or its disk may be full."
            );
            break;
        }
        tokio::time::sleep(POLL).await;
    }
    Ok(())
}
