//! `node drain` and `node decommission`.

use std::time::Duration;

use anyhow::{Context, bail};
use clap::{Arg, ArgAction, ArgMatches, Command};
use serde_json::{Value, json};

use super::output::{json_lines, note, out};
use super::{dry_run, views};
use folkmoot_ops::AdminClient;

/// How often to ask how many shards are left.
const POLL: Duration = Duration::from_millis(500);
/// A shard may lack its majority for this many polls, as while a node restarts.
const STOPPED_POLLS: u32 = 40;
/// After this many polls without progress, the command says what it may wait for.
const SLOW_POLLS: u32 = 30;

pub(super) const ACCEPT_LOSS: &str = "accept-loss";

pub(super) fn accept_loss(help: &'static str) -> Arg {
    Arg::new(ACCEPT_LOSS)
        .long(ACCEPT_LOSS)
        .action(ArgAction::SetTrue)
        .help(help)
}

fn name() -> Arg {
    Arg::new("node")
        .required(true)
        .help("Number or name of the node")
}

pub(super) fn commands(node: Command) -> Command {
    node.subcommand(
        Command::new("drain")
            .about("Move all shards away from a node, which stays in the cluster")
            .long_about(
                "Move all shards away from a node, which stays in the cluster. The command waits until \
                 the node has none. If you interrupt the command, the cluster continues, and the same \
                 command waits again.",
            )
            .arg(name())
            .arg(
                Arg::new("undo")
                    .long("undo")
                    .action(ArgAction::SetTrue)
                    .help("Give the node its share of the shards again"),
            )
            .arg(dry_run::flag().conflicts_with("undo")),
    )
    .subcommand(
        Command::new("decommission")
            .about("Move all shards away from a node, and remove the node from the cluster for ever")
            .arg(name())
            .arg(accept_loss("Give up the uploaded files that only this node has").alias("yes"))
            .arg(dry_run::flag()),
    )
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => views::nodes(api).await,
        Some((command @ ("drain" | "decommission"), args)) if dry_run::is_wanted(args) => {
            let keep_files = command == "decommission" && !args.get_flag(ACCEPT_LOSS);
            let drain = json!({ "action": "drain", "node": node(args), "keep_files": keep_files });
            dry_run::show(api, &drain).await?;
            if command == "decommission" && !api.json {
                out!("This command then removes it for ever.")?;
            }
            Ok(())
        }
        Some(("drain", args)) => {
            let undo = args.get_flag("undo");
            let mut answer = drain(api, node(args), &json!({ "undo": undo })).await?;
            if !undo {
                wait(api, &answer["node"]).await?;
                answer["replicas"] = 0.into();
            }
            let what = if undo {
                "receives shards again"
            } else {
                "is drained"
            };
            tell(api, &answer, what)
        }
        Some(("decommission", args)) => {
            let accepts_loss = args.get_flag(ACCEPT_LOSS);
            let drained = drain(api, node(args), &json!({ "keep_files": !accepts_loss })).await?;
            let warnings = [&drained["removal_warning"], &drained["ca_warning"]];
            for warning in warnings.into_iter().filter_map(Value::as_str) {
                note!("{warning}");
            }
            let answer = remove(api, &drained["node"], accepts_loss).await?;
            tell(api, &answer, "is removed from the cluster")
        }
        _ => bail!("unknown command"),
    }
}

fn node(args: &ArgMatches) -> &str {
    args.get_one::<String>("node").map_or("", String::as_str)
}

async fn drain(api: &AdminClient, node: &str, request: &Value) -> anyhow::Result<Value> {
    api.post(&format!("/v1/nodes/{node}/drain"), request).await
}

/// Removes the draining node with this number, once it has no replica.
pub(super) async fn remove(
    api: &AdminClient,
    number: &Value,
    accepts_loss: bool,
) -> anyhow::Result<Value> {
    wait(api, number).await?;
    let path = format!("/v1/nodes/{number}/remove?accept_loss={accepts_loss}");
    let answer = api.post(&path, &json!({})).await;
    // The same command in another terminal may have been faster.
    if answer.is_err() && matches!(listed(api, number).await, Ok(None)) {
        return Ok(json!({ "node": number, "left": true }));
    }
    answer
}

/// The node with this number, unless it has left.
async fn listed(api: &AdminClient, number: &Value) -> anyhow::Result<Option<Value>> {
    let answer = api.get("/v1/nodes").await?;
    let nodes = answer["nodes"]
        .as_array()
        .context("the response has no list")?;
    Ok(nodes.iter().find(|node| node["node"] == *number).cloned())
}

/// Waits until the node has no replica, and prints how many are left.
async fn wait(api: &AdminClient, number: &Value) -> anyhow::Result<()> {
    let (mut last, mut same_polls, mut stopped_polls) = (None, 0, 0);
    loop {
        let found = listed(api, number).await?;
        let found = found.as_ref();
        // A node that is no longer listed has no replicas either.
        let left = found.map_or(0, |node| node["replicas"].as_u64().unwrap_or(0));
        if left == 0 {
            return Ok(());
        }
        let stopped = found.and_then(|node| node["replicas_without_majority"].as_u64());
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

fn tell(api: &AdminClient, answer: &Value, what: &str) -> anyhow::Result<()> {
    if api.json {
        return json_lines(answer);
    }
    out!("node {} {what}", answer["node"])
}
