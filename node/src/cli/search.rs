//! `search`: shows and rebuilds the search indexes.

use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_ops::AdminClient;
use serde_json::json;

use super::output::json_lines;
use super::table::{self, Column};

const INDEXES: &[Column] = &[
    ("node", "node"),
    ("region", "region"),
    ("state", "state"),
    ("shards", "shards"),
    ("messages", "messages"),
    ("bytes", "bytes"),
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
    let answer = match args.get_flag("rebuild") {
        true => api.post("/v1/indexes/rebuild", &json!({})).await?,
        false => api.get("/v1/indexes").await?,
    };
    if api.json {
        return json_lines(&answer);
    }
    let indexes = answer["indexes"].as_array();
    table::print(INDEXES, indexes.map_or(&[][..], Vec::as_slice))
}
