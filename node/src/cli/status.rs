//! `status`: first whether the cluster is healthy, then the facts about the node.

use clap::Args;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::status::NodeStatus;

use super::output::{json_lines, out};
use super::table::{Column, text};

const STATUS: &[Column<NodeStatus>] = &[
    ("cluster", |row| text(&row.cluster)),
    ("kind", |row| text(&row.kind)),
    ("node", |row| text(&row.node)),
    ("name", |row| text(&row.name)),
    ("region", |row| text(&row.region)),
    ("version", |row| text(&row.version)),
    ("listens on", |row| text(&row.listen)),
    ("local HTTP", |row| text(&row.local_http)),
    ("certificate", |row| text(&row.certificate)),
    ("nodes", |row| text(&row.nodes)),
    ("regions", |row| text(&row.regions)),
    ("shards", |row| text(&row.shards)),
    ("shards that this node votes on", |row| {
        text(&row.shards_voted)
    }),
    ("shards that this node leads", |row| text(&row.shards_led)),
    ("sessions", |row| text(&row.sessions)),
    ("clock off by (ms)", |row| text(&row.clock_off_ms)),
    ("leader changes", |row| text(&row.leader_changes)),
    ("messages waiting for their home", |row| {
        text(&row.tentative)
    }),
    ("reached through a third region", |row| {
        sentences(&row.reached_through)
    }),
    ("voters of the meta shard", |row| text(&row.meta_voters)),
    ("not survived", |row| sentences(&row.not_survived)),
];

/// Error that makes the command exit with code 1, after it has already printed what is wrong.
#[derive(Debug, thiserror::Error)]
#[error("the cluster is not healthy")]
pub(super) struct Unhealthy;

/// Report whether the cluster is healthy, and show the state of the node
#[derive(Args)]
#[group(skip)]
#[command(
    long_about = "Report whether the cluster is healthy, and show the state of the node. The exit \
        code is 1 if something is wrong. With --json, the exit code is 0: read the field \
        `healthy`."
)]
pub(super) struct Flags {
    /// Exit with 1 only if this node cannot serve clients, as for a container's health check
    #[arg(long)]
    ready: bool,
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    let all_nodes = if flags.ready { "" } else { "true" };
    let query = [("all_nodes", all_nodes)];
    let reply = api.read::<NodeStatus>("/v1/status", &query).await?;
    match api.json {
        true => json_lines(&reply.json)?,
        false => out!("{}", describe(&reply.body))?,
    }
    let has_failed = match flags.ready {
        true => !reply.body.ready,
        false => !reply.body.healthy && !api.json,
    };
    match has_failed {
        true => Err(Unhealthy.into()),
        false => Ok(()),
    }
}

fn describe(status: &NodeStatus) -> String {
    let mut lines = match status.healthy {
        true => vec!["healthy".to_owned()],
        false => status.problems.iter().map(text).collect(),
    };
    let warnings = status.warnings.iter().map(text);
    lines.extend(warnings.map(|warning| format!("warning: {warning}")));
    let advice = status.advice.iter().map(text);
    lines.extend(advice.map(|advice| format!("advice: {advice}")));
    lines.push(String::new());
    let width = STATUS.iter().map(|(title, _)| title.len()).max();
    let width = width.unwrap_or(0);
    for (title, value) in STATUS {
        let mut title = *title;
        for item in value(status).lines() {
            lines.push(format!("{title:width$}  {item}"));
            title = "";
        }
    }
    lines.join("\n")
}

/// Formats a list of sentences, one on each line.
fn sentences(list: &[String]) -> String {
    Vec::from_iter(list.iter().map(text)).join("\n")
}

#[cfg(test)]
mod tests;
