//! `log`: prints the log of a group, from a running node or from the folder of a stopped one.

use std::time::Duration;

use clap::Args;
use folkmoot_node_core::config::expand_home;
use folkmoot_wire::limits;

use super::output::{json_line, note, out, printable};
use folkmoot_ops::api::groups::GroupLog;
use folkmoot_ops::{
    AdminClient, EntryLine, find_group, find_group_offline, open_offline, read_offline,
};

/// Interval between two requests for new entries with `--follow`.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(500);

/// Print the log of a group, from a running node or from the folder of a stopped one
#[derive(Args)]
#[group(skip)]
pub(super) struct Flags {
    /// Id or name of the group
    #[arg(value_name = None)]
    group: String,
    /// Read the replica on this node, given by number or name [default: the nearest replica]
    #[arg(long, value_name = "NODE", default_value = "")]
    at: String,
    /// Print only entries after this sequence number
    #[arg(long, value_name = "SEQ", default_value = "0")]
    after: u64,
    /// Keep printing new entries
    #[arg(long)]
    follow: bool,
    /// Why you read the group, for the audit log; needed except on the node's machine
    #[arg(long, value_name = None)]
    reason: Option<String>,
    /// Read the data folder of a stopped node
    #[arg(long, value_name = "DIR", conflicts_with_all = ["at", "follow"])]
    data: Option<String>,
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    let (group, at, mut after) = (flags.group.as_str(), flags.at.as_str(), flags.after);
    if let Some(data) = &flags.data {
        let data = expand_home(data);
        let store = open_offline(&data)?;
        // A clean stop deletes this file.
        if data.join("running.json").exists() {
            note!(
                "the node did not stop cleanly, so the entries of its last seconds may be missing here. Start and stop the node to see them"
            );
        }
        let group = find_group_offline(&store, group)?;
        let begins = read_offline(&store, &group, after, &mut |line| print(api.json, &line))?;
        if after < begins {
            note!(
                "this copy begins after entry {begins}; the home of the group or the archive has the older entries"
            );
        }
        return Ok(());
    }
    let group = find_group(api, group).await?;
    loop {
        let path = format!(
            "/v1/groups/{group}/log?after={after}&limit={}&node={at}",
            limits::PAGE_ENTRIES
        );
        let query = [("reason", flags.reason.as_deref().unwrap_or_default())];
        let page: GroupLog = api.read(&path, &query).await?.body;
        let archived = page.archived.unwrap_or(0);
        if !at.is_empty() && after < archived {
            note!("the entries up to {archived} are in the archive: leave out --at to read them");
        }
        for line in &page.entries {
            print(api.json, line)?;
            after = line.seq;
        }
        if after >= page.head || page.entries.is_empty() {
            if !flags.follow {
                return Ok(());
            }
            tokio::time::sleep(FOLLOW_INTERVAL).await;
        }
    }
}

fn print(json: bool, line: &EntryLine) -> anyhow::Result<()> {
    if json {
        return json_line(line);
    }
    let (nick, body) = (printable(&line.nick), printable(&line.body));
    let said = match line.kind.as_str() {
        "message" => format!("<{nick}> {body}"),
        "action" => format!("* {nick} {body}"),
        kind => format!("-- {kind} {nick} {body}"),
    };
    out!("{:>8}  {}  {said}", line.seq, line.hlc)
}
