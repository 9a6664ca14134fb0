//! `disk`: the space on all nodes, and what takes it.

use clap::Command;
use folkmoot_backup::calendar::format_rfc3339;
use folkmoot_node_admin::admin::size;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::overviews::{ClusterStorage, NodeStorage, SizedGroup};

use super::output::{json_lines, out};
use super::table::{self, Column, text};

const NODES: &[Column<NodeStorage>] = &[
    ("node", |row| text(&row.node)),
    ("name", |row| text(&row.name)),
    ("disk", |row| size(row.disk_bytes)),
    ("store", |row| size(row.store_bytes)),
    ("files and others", |row| {
        size(
            row.disk_bytes
                .saturating_sub(row.free_bytes + row.store_bytes),
        )
    }),
    ("free", |row| size(row.free_bytes)),
    ("reserve", |row| size(row.reserve_bytes)),
    ("reserve reached", reserve_reached),
];
const GROUPS: &[Column<SizedGroup>] = &[
    ("largest groups", |row| text(&row.group.id)),
    ("name", |row| text(&row.group.name)),
    ("entries", |row| text(&row.entries)),
    ("size", |row| size(row.bytes)),
];

pub(super) fn command() -> Command {
    Command::new("disk").about("Show the disk space of all nodes, and the largest groups")
}

pub(super) async fn run(api: &AdminClient) -> anyhow::Result<()> {
    let reply = api.read::<ClusterStorage>("/v1/storage", &[]).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    table::print(NODES, &reply.body.nodes)?;
    let groups = &reply.body.largest_groups;
    match groups.is_empty() {
        true => out!("There are no groups"),
        false => table::print(GROUPS, groups),
    }
}

fn reserve_reached(node: &NodeStorage) -> String {
    match node.free_bytes < node.reserve_bytes {
        true => "now".to_owned(),
        false => node.full_ms.map(format_rfc3339).unwrap_or_default(),
    }
}
