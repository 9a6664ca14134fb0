//! `retention`, `hold add`, `hold ls`, `hold export` and `hold end`.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_ops::api::retention::{
    AddedHold, AgeLimits, AgeProposal, ArchiveAge, EndedHold, Hold, HoldList, NewHold,
    RetentionReport, RetentionSettings,
};
use folkmoot_ops::{AdminClient, find_group};
use serde_json::json;

use super::export;
use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::{self, list, text};

/// Reads one of the limits.
type Limit = fn(AgeLimits) -> u64;

/// The flags, with their limits and their help.
const LIMITS: [(&str, Limit, &str); 3] = [
    (
        "keep",
        |limits| limits.keep_seconds,
        "Delete messages of this age in all groups, such as 1y; `off`: keep them",
    ),
    (
        "at-least",
        |limits| limits.at_least_seconds,
        "Delete no message before this age, whatever its group or sender wants. A message with a timer is hidden on time, and deleted this much later. Recalls still erase at once; `off`: no such limit",
    ),
    (
        "dissolved",
        |limits| limits.dissolved_seconds,
        "Remove a dissolved group after this time, such as 30d, with its messages, members, name and files; `off`: keep it",
    ),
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

pub(super) fn command() -> Command {
    let limits = LIMITS.map(|(name, _, help)| {
        let arg = Arg::new(name).long(name).value_name("TIME").help(help);
        arg.value_parser(seconds_or_off).conflicts_with("enforce")
    });
    Command::new("retention")
        .about("Show or change how long the cluster keeps messages")
        .long_about(
            "Show or change how long the cluster keeps messages. New limits delete nothing at first: \
             the command only reports what they would delete. `folkmoot retention --enforce` then \
             makes them hold. Only a backup brings deleted messages back.",
        )
        .args(limits)
        .arg(
            Arg::new("archive")
                .long("archive")
                .value_name("TIME")
                .value_parser(seconds_or_off)
                .conflicts_with_all(["enforce", "keep", "at-least", "dissolved"])
                .help("Move messages older than this, such as 90d, into `s3_bucket`. They never move back, and leave the search, the inbox and the list of photos. `off`: stop moving messages. Takes effect without --enforce"),
        )
        .arg(
            Arg::new("enforce")
                .long("enforce")
                .action(ArgAction::SetTrue)
                .help("Enforce the proposed limits"),
        )
}

pub(super) fn hold_commands(hold: Command) -> Command {
    let name = Arg::new("name")
        .required(true)
        .help("Name of the hold: letters, digits, - and _");
    hold.subcommand(
        Command::new("add")
            .about("Keep the messages that expire or are recalled. Users do not see them any longer")
            .arg(name.clone())
            .arg(
                Arg::new("group")
                    .long("group")
                    .value_name("GROUP")
                    .action(ArgAction::Append)
                    .help("Only in the group with this id or name; can be repeated [default: all]"),
            )
            .arg(
                Arg::new("user")
                    .long("user")
                    .value_name("PERSON")
                    .action(ArgAction::Append)
                    .help("In the groups and direct chats of this person, whose erasure waits: an id, a sign-in name, mail:ADDRESS or sub:SUB; can be repeated"),
            ),
    )
    .subcommand(export::with_file(
        Command::new("export")
            .about("Write the held groups into a pack, with their expired and recalled messages")
            .arg(name.clone()),
    ))
    .subcommand(
        Command::new("end")
            .about("End a hold: nodes delete what only this hold has kept")
            .arg(name),
    )
}

pub(super) fn seconds_or_off(text: &str) -> Result<u64, String> {
    match (text, views::seconds(text)) {
        ("off", _) => Ok(0),
        (_, Ok(0)) => Err("use a longer time, or `off`".to_owned()),
        (_, seconds) => seconds.map_err(|help| format!("{help}, or `off`")),
    }
}

/// A time as the flags take it.
fn time_text(seconds: u64) -> String {
    let units = [("y", 365 * 86_400), ("d", 86_400), ("h", 3_600), ("m", 60)];
    let unit = units
        .into_iter()
        .find(|(_, length)| seconds.is_multiple_of(*length));
    match (seconds, unit.unwrap_or(("s", 1))) {
        (0, _) => "off".to_owned(),
        (_, (unit, length)) => format!("{}{unit}", seconds / length),
    }
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let seconds = |name: &str| args.get_one::<u64>(name).copied();
    if let Some(archive_seconds) = seconds("archive") {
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
        keep_seconds: seconds("keep"),
        at_least_seconds: seconds("at-least"),
        dissolved_seconds: seconds("dissolved"),
    };
    let mut reply = match given == AgeProposal::default() {
        true => api.read::<RetentionReport>("/v1/retention", &[]).await?,
        false => api.submit("/v1/retention", &given).await?,
    };
    if args.get_flag("enforce") {
        // Without a proposal, this repeats an attempt that not all shards have confirmed.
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
    let rows = LIMITS.map(|(name, limit, _)| {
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

fn hold_path(args: &ArgMatches) -> anyhow::Result<String> {
    let name = text(args, "name");
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    if name.is_empty() || !name.chars().all(is_plain) {
        bail!("there is no such hold: see `folkmoot hold ls`");
    }
    Ok(format!("/v1/holds/{name}"))
}

pub(super) async fn run_hold(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let (json, hold, line) = match args.subcommand() {
        Some(("ls", _)) => {
            return list(api, "/v1/holds", "holds", |all: HoldList| all.holds, HOLDS).await;
        }
        Some(("add", args)) => {
            let mut groups = Vec::new();
            for group in args.get_many::<String>("group").unwrap_or_default() {
                groups.push(find_group(api, group).await?.to_string());
            }
            let users = args.get_many::<String>("user").unwrap_or_default();
            let new = NewHold {
                name: text(args, "name").to_owned(),
                groups,
                users: users.cloned().collect(),
            };
            let reply = api.submit::<AddedHold>("/v1/holds", &new).await?;
            (reply.json, reply.body.hold, "is active on all shards")
        }
        Some(("export", args)) => {
            let path = format!("{}/export", hold_path(args)?);
            return export::save(api, &path, &[("reason", text(args, "reason"))], args).await;
        }
        Some(("end", args)) => {
            let path = format!("{}/end", hold_path(args)?);
            let reply = api.submit::<EndedHold>(&path, &()).await?;
            (reply.json, reply.body.hold, "has ended")
        }
        _ => bail!("unknown command"),
    };
    match api.json {
        true => json_lines(&json),
        false => out!("hold {hold} {line}"),
    }
}
