//! `search`: shows and rebuilds the search indexes.

use clap::Args;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::nodes::{IndexList, NodeIndex};

use super::output::json_lines;
use super::table::{self, Column, text};

const INDEXES: &[Column<NodeIndex>] = &[
    ("node", |row| text(&row.node)),
    ("region", |row| text(&row.region)),
    ("state", |row| text(&row.state)),
    ("shards", |row| text(&row.shards)),
    ("messages", |row| text(&row.messages)),
    ("bytes", |row| text(&row.bytes)),
];

/// Show the search index of each node
#[derive(Args)]
#[group(skip)]
pub(super) struct Flags {
    /// Build new indexes in the background; searches use the old indexes meanwhile
    #[arg(long)]
    rebuild: bool,
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    let reply = match flags.rebuild {
        true => api.submit::<IndexList>("/v1/indexes/rebuild", &()).await?,
        false => api.read::<IndexList>("/v1/indexes", &[]).await?,
    };
    if api.json {
        return json_lines(&reply.json);
    }
    table::print(INDEXES, &reply.body.indexes)
}
