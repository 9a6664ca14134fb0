//! `group`: lists, creates and moves groups.

use std::time::Duration;

use anyhow::bail;
use clap::{Args, Subcommand};
use folkmoot_actions::people::PersonName;
use folkmoot_packs::convert::Origin;
use folkmoot_wire::{GroupId, limits};

use super::output::{json_lines, json_or_text, note, out};
use super::table::{self, Column};
use super::{dry_run, export, import};
use folkmoot_ops::api::groups::{
    BegunMove, CreatedGroup, GroupCopy, GroupCreation, GroupHome, GroupOrCopy, GroupSummary,
    MovePhase, Rehome,
};
use folkmoot_ops::api::plans::PlannedChange;
use folkmoot_ops::api::team::GroupFreeze;
use folkmoot_ops::{AdminClient, each_group, find_group};

const GROUPS: &[Column<GroupSummary>] = &[
    ("group", |row| table::text(&row.group)),
    ("name", |row| table::text(&row.name)),
    ("home", |row| table::text(&row.home)),
    ("members", |row| table::text(&row.members)),
    ("seq", |row| table::text(&row.head.seq)),
    ("messages", |row| table::text(&row.head.count)),
];

const GROUP: &[Column<GroupSummary>] = &[
    ("group", |row| table::text(&row.group)),
    ("name", |row| table::text(&row.name)),
    ("home", |row| table::text(&row.home)),
    ("shard", |row| table::text(&row.shard)),
    ("members", |row| table::text(&row.members)),
    ("member limit", |row| table::text(&row.member_cap)),
    ("open", |row| table::text(&row.open)),
    ("dissolved", |row| table::text(&row.dissolved)),
    ("seq", |row| table::text(&row.head.seq)),
    ("messages", |row| table::text(&row.head.count)),
    ("chain", |row| table::text(&row.head.chain)),
    ("rows", |row| table::text(&row.head.rows)),
    ("digest of rows", |row| table::text(&row.head.rows_digest)),
];

const COPY: &[Column<GroupCopy>] = &[
    ("group", |row| table::text(&row.group)),
    ("copy of node", |row| table::text(&row.node)),
    ("members", |row| table::text(&row.members_listed)),
    ("seq", |row| table::text(&row.head.seq)),
    ("messages", |row| table::text(&row.head.count)),
    ("chain", |row| table::text(&row.head.chain)),
    ("rows", |row| table::text(&row.head.rows)),
    ("digest of rows", |row| table::text(&row.head.rows_digest)),
    ("of members", |row| table::text(&row.digest_of_members)),
    ("of cursors", |row| table::text(&row.digest_of_cursors)),
    ("of the profile", |row| table::text(&row.digest_of_profile)),
];

/// Interval between two requests for the state of a move.
const POLL: Duration = Duration::from_millis(300);
/// Number of failed requests in a row after which the command gives up.
const FAILURES_MAX: u32 = 100;

pub(super) const NAME_HELP: &str = "Id or name of the group";

/// Groups
#[derive(Subcommand)]
pub(super) enum Action {
    /// List the groups of which the node has a replica
    Ls,
    /// Show one group
    #[group(skip)]
    Show {
        #[arg(value_name = None, help = NAME_HELP)]
        group: String,
        /// Show the replica on this node, given by number or name
        #[arg(long, value_name = "NODE", default_value = "")]
        at: String,
    },
    /// Create a group
    Create(CreateFlags),
    /// Let nobody post, react or join. Members can still read and leave
    #[group(skip)]
    Freeze {
        #[arg(value_name = None, help = NAME_HELP)]
        group: String,
        /// End the freeze
        #[arg(long)]
        undo: bool,
    },
    /// Move a group to another home region
    #[command(
        long_about = "Move a group to another home region, which then orders its messages. Users \
        can keep chatting; at the end of the move, messages are briefly delayed. The command waits \
        until the group has moved. If you interrupt the command, the move continues; run the \
        command again to keep waiting."
    )]
    #[group(skip)]
    Rehome {
        #[arg(value_name = None, help = NAME_HELP)]
        group: String,
        /// Name of the region
        #[arg(value_name = None)]
        region: String,
        #[arg(long, help = dry_run::HELP)]
        dry_run: bool,
    },
    /// Export a group with its members, messages and files as a ZIP archive
    #[group(skip)]
    Export {
        #[arg(value_name = None, help = NAME_HELP)]
        group: String,
        #[command(flatten)]
        output: export::Output,
    },
    /// Import a group from a file of `group export`; the group gets a new id
    Import(import::Flags),
}

#[derive(Args)]
#[group(skip)]
pub(super) struct CreateFlags {
    /// Name of the group
    #[arg(value_name = None)]
    name: String,
    /// Home region [default: the owner's region if that is in a jurisdiction, otherwise the node's
    /// region]
    #[arg(long, value_name = None, default_value = "")]
    region: String,
    /// The owner: an id, a sign-in name, mail:ADDRESS or sub:SUB. In a cluster without accounts, a
    /// plain name means the `sub` of a token [default: the built-in user `operator`]
    #[arg(long, value_name = None, default_value = "")]
    owner: String,
    /// The owner's nick in the group [default: their name]
    #[arg(long, value_name = None, default_value = "")]
    nick: String,
    /// Every user can join the group and read its history
    #[arg(long)]
    open: bool,
    /// Only those who are added or invited can join; this is the default
    #[arg(long = "closed", conflicts_with = "open")]
    _closed: bool,
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => list(api).await,
        Action::Export { group, output } => {
            let group = find_group(api, &group).await?;
            export::save(api, &format!("/v1/groups/{group}/export"), &[], &output).await
        }
        Action::Import(flags) => import::import(api, Origin::Folkmoot, flags).await,
        Action::Freeze { group, undo } => {
            let group = find_group(api, &group).await?;
            let (path, frozen) = (format!("/v1/groups/{group}/freeze"), !undo);
            let request = GroupFreeze { frozen };
            let reply = api.submit::<GroupFreeze>(&path, &request).await?;
            match (api.json, frozen) {
                (true, _) => json_lines(&reply.json),
                (false, true) => out!("The group is frozen. End this with --undo."),
                (false, false) => out!("The group is not frozen."),
            }
        }
        Action::Show { group, at } => {
            let group = find_group(api, &group).await?;
            let path = format!("/v1/groups/{group}?node={at}");
            let reply = api.read::<GroupOrCopy>(&path, &[]).await?;
            match &reply.body {
                _ if api.json => json_lines(&reply.json),
                GroupOrCopy::Group(group) => table::print_one(GROUP, group),
                GroupOrCopy::Copy(copy) => table::print_one(COPY, copy),
            }
        }
        Action::Create(flags) => {
            let owner = flags.owner.as_str();
            let is_plain = matches!(PersonName::parse(owner), Ok(PersonName::Plain(_)));
            let nick = match flags.nick.as_str() {
                "" if is_plain && owner.chars().count() <= limits::NICK_MAX => owner,
                nick => nick,
            };
            let new = GroupCreation {
                name: flags.name,
                region: flags.region,
                owner: owner.to_owned(),
                nick: nick.to_owned(),
                open: flags.open,
                member_cap: 0,
            };
            let reply = api.submit::<CreatedGroup>("/v1/groups", &new).await?;
            json_or_text(api.json, &reply.json, &reply.body.group)
        }
        Action::Rehome {
            group,
            region,
            dry_run,
        } => {
            let group = find_group(api, &group).await?;
            if dry_run {
                let group = group.to_string();
                return dry_run::show(api, &PlannedChange::Move { group, region }).await;
            }
            rehome(api, group, &region).await
        }
    }
}

async fn list(api: &AdminClient) -> anyhow::Result<()> {
    let (mut groups, mut json) = (Vec::new(), Vec::new());
    each_group(api, "", |group| {
        groups.push(group.body);
        json.push(group.json);
        Ok(())
    })
    .await?;
    match api.json {
        true => json_lines(&json),
        false => table::print(GROUPS, &groups),
    }
}

async fn rehome(api: &AdminClient, group: GroupId, region: &str) -> anyhow::Result<()> {
    let path = format!("/v1/groups/{group}/home");
    // Repeating a finished move is not an error.
    let now = api.read::<GroupHome>(&path, &[]).await?;
    if now.body.home == region && now.body.state == MovePhase::Here {
        let line = format!("group {group} already has its home in {region}");
        return json_or_text(api.json, &now.json, &line);
    }
    let region = region.to_owned();
    let reply = api.submit::<BegunMove>(&path, &Rehome { region }).await?;
    let (begun, mut last, mut failures) = (&reply.body, None, 0);
    loop {
        let now = match api.read::<GroupHome>(&path, &[]).await {
            Ok(now) => now.body,
            // Retry, because during the move there may briefly be no node that knows the home.
            Err(error) if failures < FAILURES_MAX => {
                failures += 1;
                note!("{error}; retrying");
                tokio::time::sleep(POLL).await;
                continue;
            }
            Err(error) => {
                return Err(error.context("cannot read the state of the move, which continues"));
            }
        };
        failures = 0;
        if now.shard == begun.to_shard {
            let (to, from) = (&begun.to, &begun.from);
            let line = format!("group {group} has moved to {to} (from {from})");
            return json_or_text(api.json, &reply.json, &line);
        }
        let ended = now.state == MovePhase::Here && now.shard == begun.from_shard;
        if ended && now.epoch >= begun.epoch {
            bail!(
                "the move failed, and the group stays in {}: see the log of the node that leads shard {}",
                begun.from,
                begun.from_shard,
            );
        }
        if last != Some(now.state) {
            note!("group {group}: {}", table::text(&now.state));
            last = Some(now.state);
        }
        tokio::time::sleep(POLL).await;
    }
}
