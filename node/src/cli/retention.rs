//! `retention`, `hold add`, `hold ls`, `hold export` and `hold end`.

use anyhow::bail;
use clap::{Args, Subcommand};
use folkmoot_ops::api::retention::{
    AddedHold, AgeLimits, AgeProposal, ArchiveAge, EndedHold, Hold, HoldList, NewHold,
    RetentionReport, RetentionSettings,
};
use folkmoot_ops::{AdminClient, find_group};
use serde_json::json;

use super::export;
use super::output::{json_lines, json_or_text, note, out};
use super::table::{self, Column};
use super::views::{self, list};

/// Reads one of the limits.
type Limit = fn(AgeLimits) -> u64;

/// The name of each flag, with the function that reads its limit.
const LIMITS: [(&str, Limit); 3] = [
    ("keep", |limits| limits.keep_seconds),
    ("at-least", |limits| limits.at_least_seconds),
    ("dissolved", |limits| limits.dissolved_seconds),
];
const SHOWN: &[Column<[String; 3]>] = &[
    ("limit", |row| row[0].clone()),
    ("enforced", |row| row[1].clone()),
    ("proposed", |row| row[2].clone()),
];
const HOLDS: &[Column<Hold>] = &[
    ("hold", |row| table::text(&row.hold)),
    ("all groups", |row| table::text(&row.all_groups)),
    ("groups", |row| table::text(&row.groups)),
    ("people", |row| table::text(&row.users)),
];

/// Show or change how long the cluster keeps messages
#[derive(Args)]
#[group(skip)]
#[command(
    long_about = "Show or change how long the cluster keeps messages. New limits delete nothing at \
        first: the command only reports what they would delete. `folkmoot retention --enforce` \
        then applies the limits. Deleted messages can be restored only from a backup."
)]
pub(super) struct Flags {
    /// In all groups, delete messages older than this, such as 1y; `off`: keep them
    #[arg(long, value_name = "TIME", value_parser = seconds_or_off)]
    keep: Option<u64>,
    /// Delete no message before this age, whatever its group or sender has set. A message with a
    /// timer is hidden when its timer ends, and deleted TIME after that. Recalls still erase at
    /// once; `off`: no such limit
    #[arg(long, value_name = "TIME", value_parser = seconds_or_off)]
    at_least: Option<u64>,
    /// Remove a dissolved group after this time, such as 30d, with its messages, members, name
    /// and files; `off`: keep it
    #[arg(long, value_name = "TIME", value_parser = seconds_or_off)]
    dissolved: Option<u64>,
    /// Move messages older than this, such as 90d, into `s3_bucket`. Archived messages never move
    /// back, and do not appear in searches, the inbox or the list of photos. `off`: stop moving
    /// messages. Takes effect without --enforce
    #[arg(long, value_name = "TIME", value_parser = seconds_or_off)]
    #[arg(conflicts_with_all = ["enforce", "keep", "at_least", "dissolved"])]
    archive: Option<u64>,
    /// Start deleting according to the limits that you have set
    #[arg(long, conflicts_with_all = ["keep", "at_least", "dissolved"])]
    enforce: bool,
}

/// Legal holds, which keep expired and recalled messages
#[derive(Subcommand)]
pub(super) enum HoldAction {
    /// List all legal holds
    Ls,
    /// Add a legal hold, which keeps expired and recalled messages but hides them from users
    #[group(skip)]
    Add {
        /// Name of the hold: letters, digits, - and _
        #[arg(value_name = None)]
        name: String,
        /// Only in the group with this id or name; can be repeated [default: all]
        #[arg(long)]
        group: Vec<String>,
        /// Only in the groups and direct chats of this person (an id, a sign-in name, mail:ADDRESS
        /// or sub:SUB); can be repeated. The hold postpones the person's erasure
        #[arg(long, value_name = "PERSON")]
        user: Vec<String>,
    },
    /// Export the groups under a legal hold, with their expired and recalled messages
    #[group(skip)]
    Export {
        /// Name of the hold: letters, digits, - and _
        #[arg(value_name = None)]
        name: String,
        #[command(flatten)]
        output: export::Output,
    },
    /// End a hold: nodes delete what only this hold has kept
    #[group(skip)]
    End {
        /// Name of the hold: letters, digits, - and _
        #[arg(value_name = None)]
        name: String,
    },
}

pub(super) fn seconds_or_off(text: &str) -> Result<u64, String> {
    match (text, views::seconds(text)) {
        ("off", _) => Ok(0),
        (_, Ok(0)) => Err("use a longer time, or `off`".to_owned()),
        (_, seconds) => seconds.map_err(|help| format!("{help}, or `off`")),
    }
}

/// Formats a duration in the form that the flags accept, such as `90d`, or `off` for 0.
fn time_text(seconds: u64) -> String {
    let mut units = views::UNITS.into_iter();
    let unit = units.rfind(|(_, length)| seconds.is_multiple_of(*length));
    match (seconds, unit.unwrap_or(("s", 1))) {
        (0, _) => "off".to_owned(),
        (_, (unit, length)) => format!("{}{unit}", seconds / length),
    }
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    if let Some(archive_seconds) = flags.archive {
        let age = ArchiveAge { archive_seconds };
        let reply = api
            .submit::<RetentionSettings>("/v1/retention/archive", &age)
            .await?;
        if archive_seconds > 0 {
            note!(
                "Archived messages leave the search, the inbox and the list of photos for good, and take no reaction or new pin. Members still scroll back to them"
            );
        }
        return match api.json {
            true => json_lines(&reply.json),
            false => print_archive(&reply.body),
        };
    }
    let given = AgeProposal {
        keep_seconds: flags.keep,
        at_least_seconds: flags.at_least,
        dissolved_seconds: flags.dissolved,
    };
    let mut reply = match given == AgeProposal::default() {
        true => api.read::<RetentionReport>("/v1/retention", &[]).await?,
        false => api.submit("/v1/retention", &given).await?,
    };
    if flags.enforce {
        // If nothing is proposed, enforce the current limits again: this retries an earlier attempt
        // that not all shards have confirmed.
        let settings = &reply.body.settings;
        let limits = settings.proposed.unwrap_or(settings.enforced);
        let mut enforced = api
            .submit::<RetentionSettings>("/v1/retention/enforce", &limits)
            .await?;
        enforced.json["expired"] = reply.json["expired"].take();
        (reply.body.settings, reply.json) = (enforced.body, enforced.json);
    }
    match api.json {
        true => json_lines(&reply.json),
        false => print(&reply.body),
    }
}

fn print_archive(settings: &RetentionSettings) -> anyhow::Result<()> {
    match settings.archive_seconds {
        None => out!("Archive: off"),
        Some(0) => out!("Archive: off. The messages that have moved still need `s3_bucket`"),
        Some(seconds) => out!(
            "Archive: after {}, messages move into `s3_bucket`",
            time_text(seconds)
        ),
    }
}

fn print(RetentionReport { settings, expired }: &RetentionReport) -> anyhow::Result<()> {
    let rows = LIMITS.map(|(name, limit)| {
        let time = |limits| time_text(limit(limits));
        let proposed = settings.proposed.map(time).unwrap_or_default();
        [format!("--{name}"), time(settings.enforced), proposed]
    });
    table::print(SHOWN, &rows)?;
    print_archive(settings)?;
    let is_proposed = settings.proposed.is_some();
    out!(
        "{}: {} messages ({} entries) in {} groups; {} dissolved groups go as a whole. Holds keep what has expired in {} more groups",
        if is_proposed {
            "The proposed limits would delete now"
        } else {
            "Expired, and about to be deleted"
        },
        expired.messages,
        expired.entries,
        expired.groups,
        expired.dissolved_groups,
        expired.held_groups
    )?;
    if !expired.missing_shards.is_empty() {
        note!(
            "These numbers leave out shards that did not answer: {}",
            json!(expired.missing_shards)
        );
    }
    if is_proposed {
        note!(
            "The proposed limits delete nothing yet. Make a backup, then run `folkmoot retention --enforce`"
        );
    }
    Ok(())
}

fn hold_path(name: &str) -> anyhow::Result<String> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    if name.is_empty() || !name.chars().all(is_plain) {
        bail!("there is no such hold: see `folkmoot hold ls`");
    }
    Ok(format!("/v1/holds/{name}"))
}

pub(super) async fn run_hold(api: &AdminClient, action: HoldAction) -> anyhow::Result<()> {
    let (json, hold, line) = match action {
        HoldAction::Ls => {
            return list(api, "/v1/holds", "holds", |all: HoldList| all.holds, HOLDS).await;
        }
        HoldAction::Add {
            name,
            group,
            user: users,
        } => {
            let mut groups = Vec::new();
            for group in &group {
                groups.push(find_group(api, group).await?.to_string());
            }
            let new = NewHold {
                name,
                groups,
                users,
            };
            let reply = api.submit::<AddedHold>("/v1/holds", &new).await?;
            (reply.json, reply.body.hold, "is active on all shards")
        }
        HoldAction::Export { name, output } => {
            let path = format!("{}/export", hold_path(&name)?);
            return export::save(api, &path, &[], &output).await;
        }
        HoldAction::End { name } => {
            let path = format!("{}/end", hold_path(&name)?);
            let reply = api.submit::<EndedHold>(&path, &()).await?;
            (reply.json, reply.body.hold, "has ended")
        }
    };
    let line = format!("hold {hold} {line}");
    json_or_text(api.json, &json, &line)
}
