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
            .arg(dry_run::flag()),
    )
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => views::nodes(api).await,
        Some((command @ ("drain" | "decommission"), args)) if dry_run::is_wanted(args) => {
            dry_run::show(api, &json!({ "action": "drain", "node": node(args) })).await?;
            if command == "decommission" && !api.json {
                out!("This command then removes it for ever.")?;
            }
            Ok(())
        }
        Some(("drain", args)) => {
            let undo = args.get_flag("undo");
            let mut answer = drain(api, node(args), undo).await?;
            if !undo {
                wait(api, &answer).await?;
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
            let drained = drain(api, node(args), false).await?;
            let warnings = [&drained["removal_warning"], &drained["ca_warning"]];
            for warning in warnings.into_iter().filter_map(Value::as_str) {
                note!("{warning}");
            }
            wait(api, &drained).await?;
            let path = format!("/v1/nodes/{}/remove", drained["node"]);
            let answer = api.post(&path, &json!({})).await?;
            tell(api, &answer, "is removed from the cluster")
        }
        _ => bail!("unknown command"),
    }
}

fn node(args: &ArgMatches) -> &str {
    args.get_one::<String>("node").map_or("", String::as_str)
}

async fn drain(api: &AdminClient, node: &str, undo: bool) -> anyhow::Result<Value> {
    let path = format!("/v1/nodes/{node}/drain");
    api.post(&path, &json!({ "undo": undo })).await
}

/// Waits until the node has no replica, and prints how many are left.
async fn wait(api: &AdminClient, drained: &Value) -> anyhow::Result<()> {
    let mut last = None;
    loop {
        let answer = api.get("/v1/nodes").await?;
        let nodes = answer["nodes"]
            .as_array()
            .context("the response has no list")?;
        let found = nodes.iter().find(|node| node["node"] == drained["node"]);
        // A node that is no longer listed has no replicas either.
        let left = found.map_or(0, |node| node["replicas"].as_u64().unwrap_or(0));
        if left == 0 {
            return Ok(());
        }
        if last.replace(left) != Some(left) {
            note!("node {}: {left} shards left", drained["node"]);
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
