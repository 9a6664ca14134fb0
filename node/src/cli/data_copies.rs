//! `where`: lists the copies of a group or a person, and fails if one rests abroad.

use anyhow::{anyhow, ensure};
use clap::Args;
use folkmoot_ops::api::residency::{DataCopies, DataCopy};
use folkmoot_ops::{AdminClient, Reply, find_group};
use folkmoot_wire::UserId;

use super::output::{json_lines, note, out};
use super::table::{self, Column, text};
use super::views::person_path;

const COPIES: &[Column<DataCopy>] = &[
    ("place", |row| text(&row.place)),
    ("region", |row| text(&row.region)),
    ("content", |row| text(&row.content).replace('_', " ")),
    ("medium", |row| text(&row.medium)),
    ("rests abroad", |row| {
        text(if row.rests_abroad { "yes" } else { "no" })
    }),
    ("detail", |row| text(&row.detail)),
];

const NOT_LISTED: &str = "Not listed: logs, earlier backups, what groups and users abroad keep, \
    and the other data that the manual's page on data residency names as outside the promise";

/// List every copy of a group or a person, and fail if one is outside its jurisdiction
#[derive(Args)]
#[group(skip)]
#[command(
    long_about = "List every copy of a group, or of a person's account and private data: on the nodes, in the bucket and in the backup. Even with --json, the exit code is 1 if a copy is stored outside its jurisdiction or a node does not answer."
)]
pub(super) struct Flags {
    /// The id or name of a group, or else a person: an id, a sign-in name, mail:ADDRESS or sub:SUB
    #[arg(value_name = "GROUP_OR_PERSON")]
    name: String,
}

/// A group's name comes first, because a person can also be named with a prefix.
async fn find(api: &AdminClient, name: &str) -> anyhow::Result<Reply<DataCopies>> {
    let of_person = format!("{}/copies", person_path(name));
    if name.parse::<UserId>().is_ok() {
        return api.read(&of_person, &[]).await;
    }
    match find_group(api, name).await {
        Ok(group) => api.read(&format!("/v1/groups/{group}/copies"), &[]).await,
        Err(no_group) => {
            let found = api.read(&of_person, &[]).await;
            found.map_err(|no_person| anyhow!("{no_group:#}\n{no_person:#}"))
        }
    }
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    let Reply { body, json } = find(api, &flags.name).await?;
    if api.json {
        json_lines(&json)?;
    } else {
        let (group, region) = (text(&body.group), text(&body.region));
        match &body.jurisdiction {
            Some(name) => out!(
                "{group} is at home in {region}, in jurisdiction {}",
                text(name)
            )?,
            None => out!("{group} is at home in {region}, which has no jurisdiction")?,
        }
        table::print(COPIES, &body.copies)?;
        if body.jurisdiction.is_some() {
            note!("{NOT_LISTED}");
        }
    }
    let mut problems = Vec::new();
    let abroad = body.copies.iter().filter(|copy| copy.rests_abroad);
    let mut places: Vec<&String> = abroad.map(|copy| &copy.place).collect();
    places.dedup();
    if !places.is_empty() {
        problems.push(format!("copies rest abroad: {}", text(&places)));
    }
    let silent: Vec<&String> = body.silent_nodes.iter().map(|node| &node.name).collect();
    if !silent.is_empty() {
        let silent = text(&silent);
        problems.push(format!(
            "these nodes did not answer, and may have copies: {silent}"
        ));
    }
    ensure!(problems.is_empty(), "{}", problems.join("; "));
    Ok(())
}
