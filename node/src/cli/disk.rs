//! `disk`: the space on all nodes, and what takes it.

use clap::Command;
use folkmoot_backup::calendar::second;
use folkmoot_node_admin::admin::size;
use folkmoot_ops::AdminClient;
use serde_json::{Value, json};

use super::output::{json_lines, out};
use super::table::{self, Column};

const NODES: &[Column] = &[
    ("node", "node"),
    ("name", "name"),
    ("disk", "disk"),
    ("store", "store"),
    ("files and others", "others"),
    ("free", "free"),
    ("reserve", "reserve"),
    ("reserve reached", "full"),
];
const GROUPS: &[Column] = &[
    ("largest groups", "id"),
    ("name", "name"),
    ("entries", "entries"),
    ("size", "size"),
];

pub(super) fn command() -> Command {
    Command::new("disk").about("Show the disk space of all nodes, and the largest groups")
}

pub(super) async fn run(api: &AdminClient) -> anyhow::Result<()> {
    let storage = api.get("/v1/storage").await?;
    if api.json {
        return json_lines(&storage);
    }
    let rows = |key: &str, row: fn(&Value) -> Value| -> Vec<Value> {
        storage[key]
            .as_array()
            .into_iter()
            .flatten()
            .map(row)
            .collect()
    };
    table::print(NODES, &rows("nodes", node_row))?;
    let groups = rows("largest_groups", group_row);
    match groups.is_empty() {
        true => out!("There are no groups"),
        false => table::print(GROUPS, &groups),
    }
}

fn node_row(node: &Value) -> Value {
    let bytes = |key: &str| node[key].as_u64().unwrap_or(0);
    let (disk, free, store) = (
        bytes("disk_bytes"),
        bytes("free_bytes"),
        bytes("store_bytes"),
    );
    let full = match free < bytes("reserve_bytes") {
        true => Some("now: new messages wait".to_owned()),
        false => node["full_ms"].as_u64().map(second),
    };
    json!({
        "node": node["node"],
        "name": node["name"],
        "disk": size(disk),
        "store": size(store),
        "others": size(disk.saturating_sub(free + store)),
        "free": size(free),
        "reserve": size(bytes("reserve_bytes")),
        "full": full,
    })
}

fn group_row(group: &Value) -> Value {
    let mut row = group.clone();
    row["size"] = size(group["bytes"].as_u64().unwrap_or(0)).into();
    row
}
