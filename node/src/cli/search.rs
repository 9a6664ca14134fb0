//! `search`: shows and rebuilds the search indexes.

use clap::{Arg, ArgAction, ArgMatches, Command};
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

pub(super) fn command() -> Command {
    Command::new("search")
        .about("Show the search index of each node")
        .arg(
            Arg::new("rebuild")
                .long("rebuild")
                .action(ArgAction::SetTrue)
                .help("Build new indexes in the background; the old ones answer until then"),
        )
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let reply = match args.get_flag("rebuild") {
        true => api.submit::<IndexList>("/v1/indexes/rebuild", &()).await?,
        false => api.read::<IndexList>("/v1/indexes", &[]).await?,
    };
    if api.json {
        return json_lines(&reply.json);
    }
    table::print(INDEXES, &reply.body.indexes)
}
