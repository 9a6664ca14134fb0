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

/// Say whether the cluster is healthy, and show the state of the node
#[derive(Args)]
#[group(skip)]
#[command(
    long_about = "Say whether the cluster is healthy, and show the state of the node. The \
        exit code is 1 if something is wrong. With --json it is 0, and the field `healthy` has \
        the answer."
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
mod tests {
    use folkmoot_ops::api::status::NodeStatus;
    use serde_json::json;

    use super::describe;

    #[test]
    fn the_verdict_comes_first_and_each_fact_has_one_line() {
        let answer = json!({
            "healthy": true, "ready": true, "problems": [], "warnings": ["late"], "advice": [],
            "cluster": "c0", "kind": "cluster", "node": 1, "name": "a", "region": "eu",
            "version": "1", "uptime_ms": 9, "listen": "[::]:443", "certificate": "f0",
            "nodes": 2, "regions": 1, "shards": 4, "shards_voted": 4, "shards_led": 2,
            "sessions": { "quic": 3, "websocket": 5 }, "leader_changes": 0, "tentative": 0,
            "reached_through": [], "waits_to_vote": [], "meta_version": 7, "meta_voters": [1, 2],
            "not_survived": [],
        });
        let mut status: NodeStatus = serde_json::from_value(answer).expect("a status");
        let text = describe(&status);
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines[..3], ["healthy", "warning: late", ""]);
        // The four empty values have no line.
        assert!(lines.len() == 20 && lines[19].ends_with("  1, 2"), "{text}");
        assert!(text.contains("  quic 3, websocket 5\n"), "{text}");

        status.healthy = false;
        status.problems = vec!["a".to_owned(), "b".to_owned()];
        status.not_survived = vec!["x".to_owned(), "y".to_owned()];
        let text = describe(&status);
        assert!(text.starts_with("a\nb\nwarning: late\n\ncluster"), "{text}");
        assert_eq!(text.lines().last().map(str::trim), Some("y"));
    }
}
